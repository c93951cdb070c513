module numbered

go 1.26
