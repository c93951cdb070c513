module script

go 1.27.0
