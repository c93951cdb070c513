package report_test

import (
	"testing"

	"eddy/workload/checker"
	"eddy/workload/counter"
	"eddy/workload/report"
)

func TestReasonsBeginWithWhatEndedARunAndSayEachFactOnce(t *testing.T) {
	r := checker.Results{
		Valid: checker.Invalid, Workload: &counter.Results{Valid: checker.Unknown},
		Unjudged: "no final read succeeded, so the final state is unknown", Problems: []checker.Problem{{Node: "n0", Kind: checker.Exit}},
	}
	if got, want := report.Reasons(r), "1 node exited; no final read succeeded, so the run proves nothing"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
