package sim

import (
	"testing"

	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/linkv"
)

func TestFewOperationsThatNodesWereRightToRefuseProveNothing(t *testing.T) {
	for _, c := range []struct {
		rejected int
		replied  float32
		want     bool
	}{{50, 1, true}, {51, 1, false}, {50, 0.99, false}} {
		out := testbench.Outcome{Results: checker.Results{
			Valid: checker.Invalid, Workload: &linkv.Results{Valid: checker.Valid, AnsweredFraction: &c.replied},
			Stats: checker.Stats{Counts: checker.Counts{Valid: checker.Invalid}, ByF: map[string]checker.Counts{"cas": {Valid: checker.Invalid, Count: c.rejected}}},
		}}
		if Vacuous(&out) != c.want {
			t.Errorf("%d refused, %v answered: vacuous is %v", c.rejected, c.replied, !c.want)
		}
	}
}

func TestFailuresOfOneKindHaveDifferentOrigins(t *testing.T) {
	crash := func(reason string) *testbench.Outcome {
		return &testbench.Outcome{Results: checker.Results{Problems: []checker.Problem{{Kind: checker.Exit, Stderr: []string{reason, "goroutine 1 [running]:", "main.add()", "\t/src/main.go:14 +0x3"}}}}}
	}
	sum := func(note string) *testbench.Outcome {
		return &testbench.Outcome{Results: checker.Results{Witnesses: []checker.Witness{{Kind: checker.WrongSum, Note: note}}}}
	}
	for _, c := range []struct {
		a, b *testbench.Outcome
		same bool
	}{
		{crash("panic: no room for 17"), crash("panic: no room for 3"), true},
		{crash("panic: no room for 17"), crash("panic: no leader"), false},
		{crash("panic: no leader"), &testbench.Outcome{}, false},
		{sum("2 more than the 5 acknowledged"), sum("9 more than the 15 acknowledged"), true},
		{sum("2 more than the 5 acknowledged"), sum("2 less than the 5 acknowledged"), false},
	} {
		if a, b := Origin(c.a), Origin(c.b); (a == b) != c.same {
			t.Errorf("%q and %q", a, b)
		}
	}
}
