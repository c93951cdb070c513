module demanding

go 1.27.0
