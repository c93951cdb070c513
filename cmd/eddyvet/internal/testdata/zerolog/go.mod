module github.com/rs/zerolog

go 1.27.0
