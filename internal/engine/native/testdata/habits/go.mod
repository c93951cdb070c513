module habits

go 1.27.0
