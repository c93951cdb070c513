package recheck

import (
	"slices"
	"testing"

	"eddy/internal/workloadkit/runfiles"
	"eddy/testbench"
	"eddy/workload/checker"
)

func TestNewCheckKeepsTheCauseOnlyOfTheSameFailure(t *testing.T) {
	const cause = "n1 stopped replying."
	failure := func(reason string) checker.Results { return checker.Results{Valid: checker.Invalid, Unjudged: reason} }
	earlier := earlierCheck{results: failure("a read is stale")}
	earlier.results.Cause = cause

	for name, c := range map[string]struct {
		results checker.Results
		want    string
	}{
		"the same failure": {failure("a read is stale"), cause},
		"another failure":  {failure("a write is lost"), ""},
		"no failure":       {checker.Results{Valid: checker.Valid}, ""},
	} {
		out := testbench.Outcome{Results: c.results}
		earlier.addTo(&out)
		if out.Results.Cause != c.want || out.Meta.Cause != c.want {
			t.Errorf("%s: the causes are %q and %q, want %q", name, out.Results.Cause, out.Meta.Cause, c.want)
		}
	}
}

func TestNewCheckDropsOnlyTheStoredWarningsAboutWhoseVerdictCounts(t *testing.T) {
	const busy = "The machine was too busy."
	r := Checker{manifest: &runfiles.Manifest{Warnings: []string{whoseVerdict + "Eddy's.", busy, ownVerdict + "valid."}}}
	if got := r.storedWarnings(); !slices.Equal(got, []string{busy}) {
		t.Errorf("the warnings are %q, want only %q", got, busy)
	}
}
