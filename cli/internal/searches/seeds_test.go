package searches

import (
	"strings"
	"testing"

	"eddy/testbench/many"
	"eddy/workload/report"
)

func TestSweepSaysWhetherTheOfficialChallengeIsSolved(t *testing.T) {
	meta := report.Meta{Targets: []report.Target{{Name: "latency"}, {Name: "messages", AddedTo: "the challenge"}}}
	r := &many.Result{All: []many.Verdict{{}, {Missed: []string{"messages < 1"}}, {Missed: []string{"latency < 1"}}, {Failure: "lost"}}}
	var text strings.Builder
	if tellSolved(&text, meta, r); !strings.HasSuffix(text.String(), "the challenge is solved in 2 of 4 seeds\n") {
		t.Error(text.String())
	}
	text.Reset()
	meta.ChangedFlags = []string{"--rate 1"}
	if tellSolved(&text, meta, r); text.Len() > 0 {
		t.Errorf("with changed flags: %s", text.String())
	}
}
