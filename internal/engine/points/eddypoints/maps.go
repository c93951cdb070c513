//go:build eddywasi && (goexperiment.swissmap || go1.26) && !go1.28

package eddypoints

// See the type Map in package internal/runtime/maps. Compare it before you add a version of Go to the constraint.
func init() { writingOffset = 34 }
