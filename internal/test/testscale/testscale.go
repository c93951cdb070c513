// Package testscale sets the size of long tests. There are four levels:
//
//	short  go test -short
//	usual  go test
//	check  EDDY_CHECK=1, the gate that .ci/run applies to every change: all tests, and a fixed sample of each sweep
//	deep   EDDY_CHECK=deep, the search that .ci/run deep performs: the sweeps at their full length
//
// EDDY_SEED_OFFSET=N adds N to the seeds of the sweeps, so that a search can try new ones. A seed that has found a bug
// belongs in a test that does not depend on the level or the offset.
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
	if Seeds(0, 0, 1) == 0 {
		t.Skip("slow test; set EDDY_CHECK=1 to run it")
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

// Cases returns n of the cases, evenly spread, or all of them at the levels check and deep.
func Cases[C any](all []C, n int) (chosen []C) {
	if Seeds(0, 0, 1) == 1 || n >= len(all) {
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
