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

func TestReasonsDoNotCallTheDataCorrectIfNoUpdateSucceeded(t *testing.T) {
	r := checker.Results{Valid: checker.Invalid, Workload: &counter.Results{Valid: checker.Valid}}
	r.Stats.Valid, r.Stats.OKCount = checker.Invalid, 3
	r.Stats.ByF = map[string]checker.Counts{"add": {Valid: checker.Invalid, Count: 7}}
	if got, want := report.Reasons(r), "0 of 7 add operations succeeded; the operations that succeeded show no anomaly"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
