package challenges

import (
	"slices"
	"strings"
	"testing"

	"eddy/testbench"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/report"
)

func TestOnlyAFailedChallengeShowsTheWarningsOfItsRun(t *testing.T) {
	const warning = "The machine is too busy."
	for _, c := range []struct {
		verdict checker.Verdict
		latency float64
		shown   bool
	}{{checker.Valid, 1, false}, {checker.Valid, 3, true}, {checker.Invalid, 1, true}} {
		target := report.Target{Name: "latency", Below: 2, Measure: func(checker.Results) (float64, bool) { return c.latency, true }}
		out := testbench.Outcome{Results: checker.Results{Valid: c.verdict}, Meta: report.Meta{Warnings: []string{warning}}}
		row := Of(workload.Challenge{Number: "1", Targets: []report.Target{target}}, "echo", &out)
		if strings.Contains(row.Line, warning) != c.shown || slices.Contains(row.Warnings, warning) != c.shown {
			t.Errorf("%+v: the row is %+v", c, row)
		}
	}
}

func TestRowShowsTheFindingsOfItsRun(t *testing.T) {
	for want, results := range map[string]checker.Results{
		"n1 never replied.":                            {Valid: checker.Invalid, Problems: []checker.Problem{{Node: "n1", Text: "never replied."}}},
		"7 is missing. Maelstrom does not check this.": {Valid: checker.Valid, StrictFindings: []string{"7 is missing"}},
	} {
		row := Of(workload.Challenge{Number: "1"}, "echo", &testbench.Outcome{Results: results})
		if !strings.HasSuffix(row.Line, "\n  finding: "+want) || !slices.Equal(row.Findings, []string{want}) {
			t.Errorf("the row is %+v", row)
		}
	}
}
