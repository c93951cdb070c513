module script

go 1.25
