module numbered

go 1.27.0
