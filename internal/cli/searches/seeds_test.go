package searches

import (
	"strings"
	"testing"

	"eddy/internal/sweeps"
	"eddy/workload/report"
)

func TestSweepSaysWhetherTheOfficialChallengeIsSolved(t *testing.T) {
	meta := report.Meta{Targets: []report.Target{{Name: "latency"}, {Name: "messages", AddedTo: "the challenge"}}}
	r := &sweeps.Result{All: []sweeps.Verdict{{}, {Missed: []string{"messages < 1"}}, {Missed: []string{"latency < 1"}}, {Failure: "lost"}}}
	var text strings.Builder
	if printSolved(&text, meta, r); !strings.HasSuffix(text.String(), "the challenge is solved in 2 of 4 seeds\n") {
		t.Errorf("want the challenge to be solved in 2 of 4 seeds, got:\n%s", text.String())
	}
	text.Reset()
	meta.ChangedFlags = []string{"--rate 1"}
	if printSolved(&text, meta, r); text.Len() > 0 {
		t.Errorf("with changed flags: %s", text.String())
	}
}

func TestSweepCallsNoLatencyNarrowIfASeedHasMissedAnotherTarget(t *testing.T) {
	meta := report.Meta{Targets: []report.Target{{Name: "latency", Below: 600}, {Name: "messages", Below: 30}}}
	r := &sweeps.Result{All: []sweeps.Verdict{{Narrow: map[string]float64{"latency": 590}}}}
	var text strings.Builder
	if printMarginalLatencies(&text, meta, r); !strings.Contains(text.String(), "narrow") {
		t.Errorf("without a miss: %q", &text)
	}

	text.Reset()
	r.Missed = []sweeps.Verdict{{Missed: []string{"messages < 30"}}}
	r.All = append(r.All, r.Missed...)
	if printMarginalLatencies(&text, meta, r); text.Len() > 0 {
		t.Errorf("with a miss: %s", &text)
	}
}
