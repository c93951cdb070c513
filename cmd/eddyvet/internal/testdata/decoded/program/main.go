package main

import (
	"eddy/actor/node"
	"example.org/testdata/decoded/library" // want `the assertion to float64 fails at library.go:11, in package library`
)

func main() { _ = node.Run(library.Serve, node.Options{}) }
