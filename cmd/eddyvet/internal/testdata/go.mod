module example.org/testdata

go 1.27.0
