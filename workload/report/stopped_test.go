package report

import (
	"testing"

	"eddy/workload/checker"
)

func TestRunThatWasStoppedEarlyMissesNoTarget(t *testing.T) {
	meta := Meta{Targets: []Target{NotOK(500)}}
	for name, c := range map[string]struct {
		results checker.Results
		missed  int
	}{
		"complete":         {checker.Results{}, 1},
		"stopped":          {checker.Results{Stopped: true}, 0},
		"interrupted":      {checker.Results{Interrupted: true}, 0},
		"broken invariant": {checker.Results{Problems: []checker.Problem{{Kind: checker.InvariantPrefix + "a"}}}, 0},
	} {
		c.results.Availability.OKFraction = 0.99
		if got := MissedTargets(c.results, meta); got != c.missed {
			t.Errorf("%s: %d targets are missed, want %d", name, got, c.missed)
		}
	}
}
