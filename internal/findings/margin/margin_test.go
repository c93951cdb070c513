package margin

import (
	"strings"
	"testing"

	"eddy/internal/base/prose"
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
		{"built-in engine", prose.BuiltinEngine, "ms", 590, checker.Valid, false},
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

func TestWarningExplainsAnAllowanceAndPredictsNoMissWithinIt(t *testing.T) {
	for _, c := range []struct {
		messages, operations int
		want                 string // the start of the warning
	}{
		{410, 20_000, ""},
		{410, 4500, ""},
		{410, 2000, "The target for the server messages per op is met only by its allowance"},
		{1900, 20_000, "The server messages per op are close to the target"},
		{1900, 2000, ""},
	} {
		perOp := float32(c.messages) / float32(c.operations)
		r := checker.Results{Net: &checker.Net{Servers: checker.NetFigures{MsgCount: c.messages, MsgsPerOp: &perOp}}}
		r.Valid = checker.Valid
		target := report.ServerMessagesPerOp(0.1)
		target.Allowance = 1000

		got := Warning(r, []report.Target{target})
		if start := got[:strings.IndexAny(got+".", ".:")]; start != c.want {
			t.Errorf("%+v: got %q, want it to begin with %q", c, got, c.want)
		}

		r.Valid = checker.Invalid
		if got := Warning(r, []report.Target{target}); got != "" {
			t.Errorf("%+v: an invalid run gets %q, want no warning", c, got)
		}
	}
}

func TestMissedTargetSilencesTheAdviceAboutOthers(t *testing.T) {
	fixed := func(name, unit string, value, below float64) report.Target {
		measure := func(checker.Results) (float64, bool) { return value, true }
		return report.Target{Name: name, Unit: unit, Below: below, Measure: measure}
	}
	results := checker.Results{Valid: checker.Valid}
	tight := []report.Target{fixed(report.ServerMessagesPerOp(0).Name, "", 29, 30), fixed("max", "ms", 590, 600)}

	for median, wantsAdvice := range map[float64]bool{100: true, 400: false} {
		targets := append([]report.Target{fixed("median", "ms", median, 400)}, tight...)
		if got := Narrow(results, report.Meta{Engine: "simulator"}, targets); (got != nil) != wantsAdvice {
			t.Errorf("with a median of %v ms, the narrow latencies are %v", median, got)
		}
		if got := Warning(results, targets); (got != "") != wantsAdvice {
			t.Errorf("with a median of %v ms, the warning is %q", median, got)
		}
	}
}
