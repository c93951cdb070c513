// Package testscale sets the size of long tests. There are five levels:
//
//	short  go test -short
//	usual  go test
//	check  EDDY_CHECK=1, the gate that .ci/run applies to every change: a fixed sample of each sweep
//	wide   EDDY_CHECK=wide, for .ci/run wide: the cases that the gate leaves out, at the gate's sizes
//	deep   EDDY_CHECK=deep, the search that .ci/run deep performs: all cases, and the sweeps at their full length
//
// EDDY_SEED_OFFSET=N adds N to the seeds of the sweeps, so that a search can try new ones. A seed that has found a bug
// belongs in a test that does not depend on the level or the offset.
//
// No other package may read EDDY_CHECK. The gate runs a package at the level check only if its tests import this one,
// or if the build tag check adds files to it.
package testscale

import (
	"fmt"
	"iter"
	"os"
	"slices"
	"strconv"
	"testing"

	"eddy/internal/test/inputs"
)

// CheckOnly skips a long test below the level check. Such tests build programs, so it also makes the cached result
// depend on the whole module; see package inputs.
func CheckOnly(t testing.TB) {
	t.Helper()
	if !IsLong() {
		t.Skip("slow test; set EDDY_CHECK=1 to run it")
	}
	inputs.Module()
}

// IsLong reports whether the level is check or a higher one.
func IsLong() bool { return Seeds(0, 0, 1) == 1 }

// WideOnly skips a test below the level wide. It is for combinations whose parts the gate has each tried.
//
// The call must be in the text of a test function, and not in a helper, because .ci/run wide finds its tests that way.
func WideOnly(t testing.TB) {
	t.Helper()
	WideUnless(t, false)
}

// WideUnless is like [WideOnly] for one case of a test. If isInGate is true, it instead skips the case only at the level
// wide, so that no case runs in both sets.
func WideUnless(t testing.TB, isInGate bool) {
	t.Helper()
	level := os.Getenv("EDDY_CHECK")
	switch {
	case isInGate && level == "wide":
		t.Skip("the gate runs this case; set EDDY_CHECK=1 to run it")
	case isInGate:
		return
	case testing.Short(), level != "wide" && level != "deep":
		t.Skip("slow test; set EDDY_CHECK=wide to run it")
	}
	inputs.Module()
}

// DeepOnly skips a test below the level deep. It is for tests that repeat a check of the gate at a larger size.
func DeepOnly(t testing.TB) {
	t.Helper()
	if Size(0, 0, 0, 1) == 0 {
		t.Skip("slow test; set EDDY_CHECK=deep to run it")
	}
	inputs.Module()
}

// Cases returns n of the cases, evenly spread, or all of them from the level check on.
func Cases[C any](all []C, n int) (chosen []C) {
	if IsLong() || n >= len(all) {
		return all
	}
	for i := range n {
		chosen = append(chosen, all[i*len(all)/n])
	}
	return chosen
}

// Size returns the argument for the current level. At every level, it panics if the sizes decrease, so a test with
// sizes in the wrong order cannot pass.
func Size(short, usual, check, deep uint64) uint64 {
	if sizes := []uint64{short, usual, check, deep}; !slices.IsSorted(sizes) {
		panic(fmt.Sprintf("testscale: the sizes %d for the levels short, usual, check and deep must not decrease",
			sizes))
	}

	switch level := os.Getenv("EDDY_CHECK"); {
	case testing.Short():
		return short
	case level == "":
		return usual
	case level == "deep":
		return deep
	}
	return check
}

// Seeds is [Size] for a test that is no larger at the level deep than in the gate.
func Seeds(short, usual, check uint64) uint64 { return Size(short, usual, check, check) }

// Sweep returns [Size] consecutive seeds, starting with [Offset]. It is for tests that must pass with any seed.
func Sweep(short, usual, check, deep uint64) iter.Seq[uint64] {
	first := Offset()
	count := Size(short, usual, check, deep)
	return func(yield func(uint64) bool) {
		for i := range count {
			if !yield(first + i) {
				return
			}
		}
	}
}

// Offset returns the number that a sweep adds to its seeds: the value of EDDY_SEED_OFFSET, or 0 if that is not set.
func Offset() uint64 {
	text := os.Getenv("EDDY_SEED_OFFSET")
	if text == "" {
		return 0
	}
	offset, err := strconv.ParseUint(text, 10, 64)
	if err != nil || offset > maxOffset {
		panic(fmt.Sprintf("testscale: EDDY_SEED_OFFSET is %q: expected a number from 0 to %d", text, maxOffset))
	}
	return offset
}

// maxOffset keeps seeds within the range of int on 32-bit systems.
const maxOffset = 999_999_999
