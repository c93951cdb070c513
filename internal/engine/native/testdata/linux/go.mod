module linux

go 1.27.0
