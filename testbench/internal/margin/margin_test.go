package margin

import (
	"testing"

	"eddy/internal/text/enginename"
	"eddy/workload/checker"
	"eddy/workload/report"
)

func TestOnlyAMetLatencyOfAValidSimulationIsNarrow(t *testing.T) {
	for _, c := range []struct {
		name, engine, unit string
		value              float64
		verdict            checker.Verdict
		want               bool
	}{
		{"narrow", "simulator", "ms", 590, checker.Valid, true},
		{"wide", "simulator", "ms", 510, checker.Valid, false},
		{"missed", "simulator", "ms", 600, checker.Valid, false},
		{"messages", "simulator", "", 590, checker.Valid, false},
		{"invalid", "simulator", "ms", 590, checker.Invalid, false},
		{"built-in engine", enginename.Builtin, "ms", 590, checker.Valid, false},
		{"Maelstrom", "Maelstrom", "ms", 590, checker.Valid, false},
	} {
		measure := func(checker.Results) (float64, bool) { return c.value, true }
		targets := []report.Target{{Name: "metric", Below: 600, Unit: c.unit, Measure: measure}}
		got := Narrow(checker.Results{Valid: c.verdict}, report.Meta{Engine: c.engine}, targets)
		if (got != nil) != c.want {
			t.Errorf("%s: got %v, want narrow: %t", c.name, got, c.want)
		}
	}
}
