module habits

go 1.25
