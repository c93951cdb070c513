// Package testscale sets the size of long tests: small with -short, moderate by default, and complete when EDDY_CHECK=1
// is set. Continuous integration sets that variable for every package, so it runs all the seeds that a test declares.
package testscale

import (
	"fmt"
	"os"
	"testing"
)

// CheckOnly skips a long test unless EDDY_CHECK=1 is set.
func CheckOnly(t testing.TB) {
	t.Helper()
	if Seeds(0, 0, 1) == 0 {
		t.Skip("slow test; set EDDY_CHECK=1 to run it")
	}
}

// Cases returns n of the cases, evenly spread, or all of them if EDDY_CHECK=1 is set.
func Cases[C any](all []C, n int) (chosen []C) {
	if Seeds(0, 0, 1) == 1 || n >= len(all) {
		return all
	}
	for i := range n {
		chosen = append(chosen, all[i*len(all)/n])
	}
	return chosen
}

// Seeds returns short for go test -short, check if EDDY_CHECK=1 is set, and usual otherwise. In every mode, it
// panics unless short <= usual <= check, so a test with sizes in the wrong order cannot pass.
func Seeds(short, usual, check uint64) uint64 {
	switch {
	case short > usual || usual > check:
		panic(fmt.Sprintf("testscale.Seeds(%d, %d, %d): the sizes for -short, the default and EDDY_CHECK=1 must not decrease",
			short, usual, check))
	case testing.Short():
		return short
	case os.Getenv("EDDY_CHECK") != "":
		return check
	}
	return usual
}
