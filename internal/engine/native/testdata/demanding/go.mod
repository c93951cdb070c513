module demanding

go 1.25
