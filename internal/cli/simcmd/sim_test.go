package simcmd

import (
	"slices"
	"strings"
	"testing"

	"eddy/workload/report"
)

func TestAFlagOfAFaultThatARunLacksIsAWarningOfItsReport(t *testing.T) {
	t.Parallel()
	own := simCommand{program: eddy}
	cmd := own.cobra()
	if err := cmd.ParseFlags([]string{"--loss-rate", "0.1", "--trace", "full", "--no-store"}); err != nil {
		t.Fatal(err)
	}
	own.options.Workload = "broadcast"
	unused := own.unused(cmd.Flags())
	if len(unused) != 2 || !strings.Contains(unused[0], "--nemesis loss") || !strings.Contains(unused[1], "--no-store") {
		t.Errorf("got %q, want two warnings, about --nemesis loss and --no-store", unused)
	}
	s, err := eddy.NewSimulation(own.options, nil, report.Meta{Warnings: unused})
	if err != nil {
		t.Fatal(err)
	}
	if out := s.Run(); !slices.Equal(out.Meta.Warnings[:len(unused)], unused) {
		t.Errorf("the report warns of %q", out.Meta.Warnings)
	}
}
