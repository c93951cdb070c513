package alike

import (
	"fmt"
	"slices"
	"testing"
)

func TestGroupsKeepTheOrderAndDoNotGrowByChaining(t *testing.T) {
	// Each of 100, 140 and 200 is like the next, but 200 is not like 100.
	counts := []int64{1000, 100, 140, 200, 1100, 90}
	got := fmt.Sprint(slices.Collect(Groups(counts, Counts)))
	if want := "[[1000 1100] [100 140 90] [200]]"; got != want {
		t.Errorf("the groups are %s, want %s", got, want)
	}
}

func TestOneFailureIsNotLikeNone(t *testing.T) {
	if !Counts(0, 1) {
		t.Error("the counts 0 and 1 differ, want them alike")
	}
	if Failures(0, 1) {
		t.Error("0 and 1 failures are alike, want them to differ")
	}
}

func TestErrorsMayDifferInNumbersButNotInTheirSourceLine(t *testing.T) {
	const first = "panic: index out of range [24] with length 12, at main.go:54"
	for other, want := range map[string]bool{
		"panic: index out of range [3] with length 2, at main.go:54":    true,
		"panic: index out of range [24] with length 12, at main.go:61":  false,
		"panic: index out of range [24] with length 12, at store.go:54": false,
		"panic: assignment to entry in nil map, at main.go:54":          false,
	} {
		if got := Errors(first, other); got != want {
			t.Errorf("%q is like %q: %t, want %t", other, first, got, want)
		}
	}
}

func TestNamesAreSortedNaturallyIntoRanges(t *testing.T) {
	got := Names([]string{"n10", "n2", "n9", "n8", "n2"})
	if want := "n2, n8..n10"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
