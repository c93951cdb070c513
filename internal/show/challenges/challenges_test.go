package challenges

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"eddy/internal/findings/withheld"
	"eddy/testbench"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/report"
	"eddy/workload/set"
)

func TestEveryRowShowsTheWarningsOfItsRun(t *testing.T) {
	const warning = "The machine is too busy."
	for _, c := range []struct {
		verdict checker.Verdict
		latency float64
	}{{checker.Valid, 1}, {checker.Valid, 3}, {checker.Invalid, 1}} {
		target := report.Target{Name: "latency", Below: 2, Measure: func(checker.Results) (float64, bool) { return c.latency, true }}
		out := testbench.Outcome{Results: checker.Results{Valid: c.verdict}, Meta: report.Meta{Warnings: []string{warning}}}
		row := Of(workload.Challenge{Number: "1", Targets: []report.Target{target}}, "echo", &out)
		if !strings.Contains(formatted(row), warning) || !slices.Contains(row.Warnings, warning) {
			t.Errorf("%+v: the row is %+v", c, row)
		}
	}
}

func TestFailedRowShowsAWithheldVariableButNoUntestedFault(t *testing.T) {
	untested := []string{"No partition happened.", withheld.Warning([]string{"INTERVAL"})}
	out := testbench.Outcome{
		Results: checker.Results{Valid: checker.Invalid}, Meta: report.Meta{Warnings: untested}, Untested: untested,
	}

	row := Of(workload.Challenge{Number: "1"}, "echo", &out)
	if strings.Count(formatted(row), "$INTERVAL") != 1 || strings.Contains(formatted(row), "partition") {
		t.Errorf("the row is\n%s", formatted(row))
	}
}

func TestRowShowsTheFindingsOfItsRun(t *testing.T) {
	for want, results := range map[string]checker.Results{
		"n1 never replied.":                            {Valid: checker.Invalid, Problems: []checker.Problem{{Node: "n1", Text: "never replied."}}},
		"7 is missing. Maelstrom does not check this.": {Valid: checker.Valid, StrictFindings: []string{"7 is missing"}},
	} {
		row := Of(workload.Challenge{Number: "1"}, "echo", &testbench.Outcome{Results: results})
		if !strings.HasSuffix(formatted(row), "\n  finding: "+want) || !slices.Equal(row.Findings, []string{want}) {
			t.Errorf("the row is %+v", row)
		}
	}
}

func TestMetRowShowsWrongReplies(t *testing.T) {
	const replies = "error 13 (crash) 7 times from n0"
	out := testbench.Outcome{
		Results: checker.Results{Valid: checker.Valid, Workload: &set.Results{Repeated: checker.Multiplicities{{Value: []byte("4"), Times: 2}}}},
		Options: testbench.Options{Bin: "node"},
		Meta:    report.Meta{Errors: []string{replies}, Warnings: []string{"n1 sent a malformed reply."}},
	}
	row := Of(workload.Challenge{Number: "3a"}, "broadcast", &out)
	lines := strings.Split(unwrapped(row), "\n  ")
	if len(lines) != 4 || row.Status != 0 || lines[1] != "replies: "+replies || lines[2] != "warning: n1 sent a malformed reply." || len(row.Warnings) != 2 {
		t.Errorf("the row is\n%s", formatted(row))
	}
}

func TestRowShowsEqualFindingsOnce(t *testing.T) {
	out := testbench.Outcome{Meta: report.Meta{Cause: "n3 printed hello. The line was `hello`."}, Results: checker.Results{
		Valid: checker.Invalid, Problems: []checker.Problem{
			{Node: "n0", Text: "exited (index 7 out of range, at main.go:12) (at 0.950 s)."},
			{Node: "n1", Text: "exited (index 1,024 out of range, at main.go:12) (at 12.001 s)."},
			{Node: "n2", Text: "exited (index 7 out of range, at main.go:34) (at 3.000 s)."},
			{Node: "n3", Text: "printed hello."},
		},
	}}
	row := Of(workload.Challenge{Number: "1"}, "echo", &out)
	want := []string{"cause: " + out.Meta.Cause, "finding: " + row.Findings[0] + " (and 1 more like it)", "finding: " + row.Findings[2]}
	if !slices.Equal(strings.Split(unwrapped(row), "\n  ")[1:], want) || len(row.Findings) != 4 {
		t.Errorf("the row is\n%s", formatted(row))
	}
}

func TestCauseOfAMissedTargetIsShownOnlyIfItAddsToTheRow(t *testing.T) {
	const replies = "error 20 (key-does-not-exist) 30 times from n0"
	out := testbench.Outcome{Meta: report.Meta{Next: []report.Step{{Command: "eddy sim"}}}, Results: checker.Results{
		Valid: checker.Valid, MayFail: []string{"crash"},
		Stats: checker.Stats{Counts: checker.Counts{Count: 2042, OKCount: 2010}, ByF: map[string]checker.Counts{
			"assign": {Count: 40, OKCount: 10}, "crash": {Count: 2}, "send": {Count: 2000, OKCount: 2000},
		}},
	}}
	slow := report.Target{Name: "latency", Below: 2, Measure: func(checker.Results) (float64, bool) { return 3, true }}
	row := Of(workload.Challenge{Number: "3d", Targets: []report.Target{slow}}, "broadcast", &out)
	if !strings.HasSuffix(formatted(row), "valid, but missed\n  reproduce: eddy sim") || row.Cause != "latency is 3, not below 2." {
		t.Errorf("the row is %+v", row)
	}
	out.Meta.Errors = []string{replies}
	row = Of(workload.Challenge{Number: "5a", Targets: []report.Target{report.NotOK(500)}}, "kafka", &out)
	cause := "30 of 40 assign operations (list_committed_offsets) did not succeed. The clients got " + replies + "."
	if !strings.HasSuffix(unwrapped(row), "missed\n  cause: "+cause+"\n  reproduce: eddy sim") || !strings.HasSuffix(row.Cause, cause) {
		t.Errorf("the row is %+v", row)
	}
}

func TestCauseOfACompileErrorOmitsThePackage(t *testing.T) {
	out := testbench.Outcome{Err: errors.New("Output of go build:\n  # node\n  ./main.go:2:14: undefined: x")}
	if row := Of(workload.Challenge{Number: "1"}, "echo", &out); row.Cause != "Output of go build: ./main.go:2:14: undefined: x." {
		t.Errorf("the cause is %q", row.Cause)
	}
}

// unwrapped returns the lines of a row, with each note on one line.
func unwrapped(r Row) string { return strings.ReplaceAll(formatted(r), "\n    ", " ") }

// fixed returns a target whose metric has the given value.
func fixed(name string, value, below float64) report.Target {
	return report.Target{Name: name, Below: below, Measure: func(checker.Results) (float64, bool) { return value, true }}
}

func TestRowsOfOneRunHaveTheirOwnTargetsAndShareTheirFindings(t *testing.T) {
	out := testbench.Outcome{Results: checker.Results{Valid: checker.Valid, StrictFindings: []string{"7 is missing"}}}
	all := []workload.Challenge{
		{Number: "a", Targets: []report.Target{fixed(messages.Name, 19, 20)}},
		{Number: "b", Targets: []report.Target{fixed(messages.Name, 19, 30), fixed("bytes", 999.9, 500)}},
	}
	var table Table
	for _, c := range all {
		table.Fit(c, "broadcast")
	}
	got := table.Head()
	for _, c := range all {
		out.Meta.Next = []report.Step{{Command: "sim " + c.Number}, {Command: "sim " + c.Number + " --strict"}}
		got += "\n" + table.Format(new(Of(c, "broadcast", &out)))
	}
	const want = `   workload   target                measured  verdict
a  broadcast  messages per op < 20  19        met
  warning: The server messages per op are close to the target. Maelstrom may start up to 18 %
    fewer operations. If the nodes send on a timer, they may miss the target there.
  finding: 7 is missing. Maelstrom does not check this.
  reproduce: sim a --strict
b  broadcast  bytes < 500           1000      valid, but missed
              messages per op < 30  19        met
  reproduce: sim b
  finding: as in a
  reproduce: sim b --strict`
	if got != want {
		t.Errorf("the table is\n%s\nwant\n%s", got, want)
	}
}

func TestReferenceStandsForAllWarningsOfTheEarlierRow(t *testing.T) {
	var table Table
	for _, c := range []struct{ number, warnings, want string }{
		{"a", "narrow twice", "narrow,twice"},
		{"b", "twice", "twice"},
		{"c", "twice slow", "as in b,slow"},
		{"d", "narrow twice", "as in a"},
	} {
		out := testbench.Outcome{Results: checker.Results{Valid: checker.Valid}}
		out.Meta.Warnings = strings.Fields(c.warnings)
		text := table.Format(new(Of(workload.Challenge{Number: c.number}, "echo", &out)))
		if got := strings.Join(strings.Split(text, "\n  warning: ")[1:], ","); got != c.want {
			t.Errorf("the warnings of row %s are %q, want %q", c.number, got, c.want)
		}
	}
}

func TestOnlyMessagesAreCalledCloseToTheirTarget(t *testing.T) {
	out := testbench.Outcome{Results: checker.Results{Valid: checker.Valid}}
	if row := Of(workload.Challenge{Targets: []report.Target{fixed("elections", 19, 20)}}, "lin-kv", &out); len(row.Warnings) > 0 {
		t.Errorf("got %v, want no warnings", row.Warnings)
	}
}

func TestEveryFindingIsInTheTextTheKeysAndTheSummary(t *testing.T) {
	out := testbench.Outcome{Results: checker.Results{Valid: checker.Valid, StrictFindings: []string{"7 is missing", "a read is stale"}}}
	out.Meta.Next = []report.Step{{Command: "sim"}, {Command: "sim --strict"}}
	row := Of(workload.Challenge{Number: "3d"}, "broadcast", &out)
	row.AddFurther("It races.", "sim --seed 9")
	row.Add("slow", "It retries.", "sim --latency 150")
	if len(row.Findings) != 4 || row.Findings[3] != "It races." || row.FindingCommand != "sim --seed 9" ||
		!slices.Equal(row.Evidence, []string{"sim --strict", "sim --latency 150"}) ||
		!strings.HasSuffix(oneLine(formatted(row)), "finding: It retries. reproduce: sim --latency 150 finding: It races. reproduce: sim --seed 9") {
		t.Errorf("the row is %+v", row)
	}
	if got := Summary([]Row{row}, 1); !strings.HasSuffix(got, "targets; findings that Maelstrom does not check: 3d; slow: 3d; a further seed fails: 3d") {
		t.Errorf("got %q, want a summary that lists 3d for its findings, as slow, and for a further seed that fails",
			got)
	}
}

func TestChallengeThatMissesOnlyAnAddedTargetIsCalledSolved(t *testing.T) {
	added := fixed(messages.Name, 7, 0.1)
	added.SetBy, added.AddedTo = "Eddy", "Fly.io's challenge"
	out := testbench.Outcome{Results: checker.Results{Valid: checker.Valid}}
	row := Of(workload.Challenge{Number: "5c", Targets: []report.Target{added}}, "kafka", &out)
	const want = "glomers: 1 of 1 challenges solved; missed only an unofficial target (Eddy's: messages per op < 0.1): 5c"
	if got := Summary([]Row{row}, 1); got != want || row.Status != 1 {
		t.Errorf("status %d: %s", row.Status, got)
	}
}

func TestRowKeepsWhatItsCallerHasSet(t *testing.T) {
	row := Row{Challenge: "5c", Solved: true, Status: 1, Findings: []string{"It is stale."}, Evidence: []string{"sim --strict"}}
	row.AddFurther("It races.", "sim --seed 9")
	if !slices.Equal(row.Findings, []string{"It is stale.", "It races."}) || !slices.Equal(row.Evidence, []string{"sim --strict"}) {
		t.Errorf("the row is %+v", row)
	}
	if got := Summary([]Row{row}, 1); !strings.Contains(got, "unofficial target: 5c") {
		t.Errorf(`got %q, want a summary with "unofficial target: 5c"`, got)
	}
}

func TestASimulatedRowWarnsOnceOfANarrowLatency(t *testing.T) {
	latency := fixed("max latency", 590, 600)
	latency.Unit = "ms"
	c := workload.Challenge{Number: "3d", Targets: []report.Target{latency}}
	out := testbench.Outcome{Meta: report.Meta{Engine: "simulator"}, Results: checker.Results{Valid: checker.Valid}}
	out.Meta.Warnings = Of(c, "broadcast", &out).Warnings // A run that has the targets itself has the warning too.

	row := Of(c, "broadcast", &out)
	if n := strings.Count(unwrapped(row), "narrow: the simulated max latency (590 of 600 ms)"); n != 1 {
		t.Errorf("got %d warnings, want 1:\n%s", n, formatted(row))
	}
	if !row.Met || row.Status != 0 {
		t.Errorf("got met %t and status %d, want true and 0", row.Met, row.Status)
	}
}

func TestRowOfARunThatStoppedEarlyHasNoMetrics(t *testing.T) {
	var out testbench.Outcome
	out.Results.Valid = checker.Invalid
	out.Results.Stats.Count = 1000
	out.Results.Stats.OKCount = 999
	c := workload.Challenge{Number: "5a", Targets: []report.Target{report.NotOK(500)}}
	if row := Of(c, "kafka", &out); len(row.Measured) == 0 {
		t.Fatal("the whole run has no metrics")
	}

	out.Run.Storm.Early = true
	row := Of(c, "kafka", &out)
	if len(row.Measured) > 0 || len(row.missed) > 0 {
		t.Errorf("the row has the metrics %v, and misses %d targets", row.Measured, len(row.missed))
	}
}

// formatted returns a row as it appears in a table that fits all of Eddy's challenges.
func formatted(r Row) string { return (&Table{widths: [...]int{11, 15, 30, 11}}).Format(&r) }

func TestRowSaysIfMaelstromWouldAcceptItsRun(t *testing.T) {
	for verdict, want := range map[checker.Verdict]bool{checker.Valid: true, checker.Invalid: false} {
		results := checker.Results{Valid: verdict, Failures: []checker.Problem{{Kind: checker.Panic}}}
		row := Of(workload.Challenge{Number: "1"}, "echo", &testbench.Outcome{Results: results})
		if text := formatted(row); strings.Contains(text, "caveat: Maelstrom overlooks this (--lenient") != want {
			t.Errorf("with Maelstrom's verdict %v, the row is\n%s", verdict, text)
		}
	}
}
