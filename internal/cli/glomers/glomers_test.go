package glomers

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/cli/builtin"
	"eddy/cli/service"
	"eddy/internal/base/prose"
	"eddy/internal/cli/command"
	"eddy/internal/cli/program"
	"eddy/internal/show/challenges"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/report"
)

func TestEveryChallengeHasARowAndMeetsItsTargets(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t)
	path := filepath.Join(t.TempDir(), "rows.json")
	if err := (&glomersCommand{program: eddy, engine: "sim", seed: glomersSeed, to: command.Outputs{JSON: path, Quiet: true}}).run(); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var written struct {
		Rows []struct {
			Challenge string
			Valid     bool `json:"valid?"`
			Met       bool
			Untested  []string
			Findings  []string
			Targets   map[string]float64
			Measured  map[string]float64
		}
	}
	if err := json.Unmarshal(text, &written); err != nil {
		t.Fatal(err)
	}
	var numbers []string
	for _, row := range written.Rows {
		numbers = append(numbers, row.Challenge)
		if !row.Valid || !row.Met || len(row.Untested)+len(row.Findings) > 0 {
			t.Errorf("row %+v", row)
		}
		for key, bound := range row.Targets {
			if measured, known := row.Measured[key]; !known || measured >= bound {
				t.Errorf("challenge %s: %s is %v, known %v, of at most %v", row.Challenge, key, measured, known, bound)
			}
		}
	}
	if strings.Join(numbers, " ") != strings.Join(eddy.ChallengeNumbers(), " ") {
		t.Errorf("rows of %v", numbers)
	}
}

func TestMissedTargetIsNotMet(t *testing.T) {
	t.Parallel()
	c, err := eddy.Challenge("3d")
	if err != nil {
		t.Fatal(err)
	}
	c.Targets = []report.Target{report.ServerMessagesPerOp(0.01)}
	glomers := &glomersCommand{program: eddy, engine: "sim", seed: 1}
	a, err := glomers.attemptAt(c)
	if err != nil {
		t.Fatal(err)
	}
	out := glomers.simulate(a, nil)
	if row := challenges.Of(c.Challenge, c.Workload, &out); row.Met || row.Valid != checker.Valid || row.Status != 1 ||
		!strings.HasPrefix(row.Cause, "server messages per op is ") || !strings.HasSuffix(row.Cause, ", not below 0.01.") {
		t.Errorf("the row is %+v", row)
	}
	failed := testbench.Outcome{Err: os.ErrNotExist}
	if row := challenges.Of(c.Challenge, c.Workload, &failed); row.Met || row.Status != testbench.ExitCouldNot || row.Failure != os.ErrNotExist.Error() {
		t.Errorf("the row of what could not run is %+v", row)
	}
}

func TestDefaultSeedCutsLinksForSeveralSecondsInEveryChallengeWithPartitions(t *testing.T) {
	t.Parallel()
	c, tested := &glomersCommand{program: eddy, engine: "sim", seed: glomersSeed}, 0
	for _, of := range eddy.Challenges {
		a, err := c.attemptAt(of)
		if err != nil {
			t.Fatal(err)
		}
		o := a.options
		if len(o.Nemesis) == 0 {
			continue
		}
		o.Rate = 1 // The faults do not depend on the operations.
		s, err := eddy.NewSimulation(o, of.StrategyOn(false), report.Meta{})
		if err != nil {
			t.Fatal(err)
		}
		var began, longest time.Duration
		cutting := false
		for _, op := range s.Run().History {
			if op.F == "start-partition" && strings.Contains(string(op.Value), `:["n`) {
				began, cutting = op.Time, true
			} else if op.F == "stop-partition" && cutting {
				longest, cutting = max(longest, op.Time-began), false
			}
		}
		if tested++; longest < 10*time.Second {
			t.Errorf("challenge %s: the longest partition that cuts a link lasts %v", of.Number, longest)
		}
	}
	if tested < 5 {
		t.Errorf("only %d challenges have partitions", tested)
	}
}

func TestRowSaysWhatTheRunDidNotTest(t *testing.T) {
	t.Parallel()
	const untested = "The run does not test --nemesis partition, which affected no message."
	out := testbench.Outcome{Results: checker.Results{Valid: checker.Valid}, Untested: []string{untested}}
	row := challenges.Of(workload.Challenge{Number: "3c"}, "broadcast", &out)
	if row.Status != 0 || !strings.HasSuffix(new(challenges.Table).Format(&row), "met, but not fully tested\n  warning: "+untested) {
		t.Errorf("the row is %+v", row)
	}
	if summary := challenges.Summary([]challenges.Row{row}, 1); !strings.HasSuffix(summary, "not fully tested: 3c") {
		t.Errorf(`got %q, want a summary that ends with "not fully tested: 3c"`, summary)
	}
}

func TestEddysTargetIsMarkedAndDoesNotDecideTheOfficialChallenge(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		number        string
		verdict       checker.Verdict
		marked        bool
		aboutOfficial string
	}{
		{"5c", checker.Valid, true, "Fly.io's challenge is solved"},
		{"5c", checker.Invalid, true, "Fly.io's challenge is not solved"},
		{"lin-kv", checker.Valid, true, ""},
		{"3d", checker.Valid, false, ""},
	} {
		of, err := eddy.Challenge(c.number)
		if err != nil {
			t.Fatal(err)
		}
		out := testbench.Outcome{Results: checker.Results{Valid: c.verdict}} // No operation has succeeded.
		var text strings.Builder
		if err := report.Terminal(&text, out.Results, report.Meta{Targets: of.Targets}); err != nil {
			t.Fatal(err)
		}
		if got := text.String(); strings.Contains(got, "(Eddy's target)") != c.marked || !strings.Contains(got, c.aboutOfficial) ||
			strings.Contains(got, "Fly.io") != (c.aboutOfficial != "") {
			t.Errorf("%s, %v: want the mark of Eddy's target to be %v, and %q about the official challenge, got:\n%s",
				c.number, c.verdict, c.marked, c.aboutOfficial, got)
		}
		row, solved := challenges.Of(of.Challenge, of.Workload, &out), strings.HasSuffix(c.aboutOfficial, "is solved")
		if row.Status != 1 || row.Solved != solved || strings.Contains(new(challenges.Table).Format(&row), "is solved") != solved || strings.Contains(new(challenges.Table).Format(&row), " Eddy's: ") != c.marked {
			t.Errorf("%s, %v: the row is %+v", c.number, c.verdict, row)
		}
	}
}

func TestOnlyRefusesWhatIsNoChallenge(t *testing.T) {
	t.Parallel()
	err := (&glomersCommand{program: eddy, engine: "sim", only: []string{"3d", "7z"}, to: command.Outputs{Quiet: true}}).run()
	if err == nil || !strings.Contains(err.Error(), "7z") || !strings.Contains(err.Error(), "3e") {
		t.Errorf("got the error %v, want one that names 7z and lists challenges such as 3e", err)
	}
	if err := (&glomersCommand{program: eddy, engine: "abacus"}).run(); err == nil || !strings.Contains(err.Error(), "abacus") {
		t.Errorf("got the error %v, want one that names the engine abacus", err)
	}
}

func TestGlomersOfWorkloadsWithoutChallengesSaysSo(t *testing.T) {
	t.Parallel()
	echo := builtin.Echo()
	echo.Workload.Challenges = nil
	p, err := newProgram([]service.Service{echo}, "")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := (&glomersCommand{program: p}).chosen(); err == nil || !strings.Contains(err.Error(), "no challenges: none of the workloads echo defines any") {
		t.Errorf("got the error %v, want one that says that echo defines no challenges", err)
	}
}

func TestStrictRunDoesNotCallTheOfficialChallengeUnsolved(t *testing.T) {
	t.Parallel()
	of, err := eddy.Challenge("5c")
	if err != nil {
		t.Fatal(err)
	}
	for _, strict := range []bool{false, true} {
		o := testbench.Defaults(eddy.Workloads)
		o.Workload, o.Strict = of.Workload, strict
		out := testbench.Check(o, testbench.Run{}, report.Meta{Targets: of.Targets})
		var text strings.Builder
		if err := report.Terminal(&text, out.Results, out.Meta); err != nil || strings.Contains(text.String(), "is not solved") == strict {
			t.Errorf("strict %t: %v\n%s", strict, err, &text)
		}
	}
}

func TestOnlyProcessesGetTheAllowanceOfATarget(t *testing.T) {
	t.Parallel()
	of, err := eddy.Challenge("5c")
	if err != nil {
		t.Fatal(err)
	}

	// At this rate, the batches of Eddy's node exceed the target, but stay within its allowance.
	o, _ := eddytest.ChallengeOptions(t, of.Number, 1)
	o.Rate = 50
	run := eddytest.Simulate(t, o, "").Run

	for engine, wantMet := range map[string]bool{prose.BuiltinEngine: true, prose.SimulatorEngine: false} {
		out := testbench.Check(o, run, report.Meta{Engine: engine, Targets: of.Targets})
		if met := report.MissedTargets(out.Results, out.Meta) == 0; met != wantMet {
			t.Errorf("%s: the report has met = %t, want %t", engine, met, wantMet)
		}
		if row := challenges.Of(of.Challenge, of.Workload, &out); row.Met != wantMet {
			t.Errorf("%s: the row has met = %t, want %t", engine, row.Met, wantMet)
		}
	}
}

func TestGlomersNeedsNoTemporaryDirectory(t *testing.T) {
	// Not parallel, because it sets an environment variable.
	t.Setenv("TMPDIR", filepath.Join(t.TempDir(), "missing"))
	if rows, table := glomersRows(t, glomersCommand{program: eddy, engine: "sim", seed: glomersSeed, only: []string{"1"}}); !rows[0].Solved {
		t.Errorf("want challenge 1 to be solved, got:\n%s", table)
	}
}

func TestRowOf5bShowsTheMessagesThat5cMustReduce(t *testing.T) {
	t.Parallel()
	of, err := eddy.Challenge("5b")
	if err != nil {
		t.Fatal(err)
	}
	of.Flags = append([]string{"time-limit=1", "rate=100"}, of.Flags...) // The first value counts.
	p := *eddy
	p.Challenges = []program.Challenge{of}
	_, table := glomersRows(t, glomersCommand{program: &p, engine: "sim", seed: glomersSeed})
	eddytest.ExpectMatches(t, table, ` met messages per op [\d.]+ `)
}

func TestGlomersPassesWASMAndJitterToItsSimulations(t *testing.T) {
	t.Parallel()
	c := &glomersCommand{program: eddy, programs: map[string][]string{"": {"./node"}}}
	flags := c.cobra().Flags()
	if err := flags.Parse(strings.Fields("--bin ./node --wasm --jitter 0")); err != nil {
		t.Fatal(err)
	}
	if err := c.passFlags(flags); err != nil {
		t.Fatal(err)
	}
	for _, purpose := range []command.Purpose{command.Predict, command.Provoke} {
		a, err := c.attemptWith(eddy.Challenges[0], purpose, nil)
		if err != nil || !a.options.WASM || a.options.Jitter != 0 || !slices.Contains(a.meta.Flags, "--wasm") {
			t.Errorf("the run is %q: %v", a.meta.Flags, err)
		}
	}
}
