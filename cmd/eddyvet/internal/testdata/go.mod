module example.org/testdata

go 1.26.0
