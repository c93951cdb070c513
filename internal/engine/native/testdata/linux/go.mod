module linux

go 1.25
