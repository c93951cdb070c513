package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
)

// commandIn returns the command in a report that invokes the given subcommand.
func commandIn(t *testing.T, text, subcommand string) string {
	t.Helper()
	for line := range strings.Lines(text) {
		if at := strings.Index(line, `'my tools/eddy' `+subcommand); at >= 0 {
			return strings.TrimSpace(line[at:])
		}
	}
	t.Fatalf("no command eddy %s in\n%s", subcommand, text)
	return ""
}

func TestCommandsOfAReportRunAsPrinted(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	const flags = " --node-count 2 --rate 50 --time-limit 1 --recovery 1s --actions '0s cut n0 n1' --quiet"
	report, status := run(`'my tools/eddy' sim lin-kv --seed 1` + flags)
	if status != 1 {
		t.Fatalf("exit status %d:\n%s", status, report)
	}
	if followed, status := run(commandIn(t, report, "trace --follow")); status != 0 || !strings.Contains(followed, " read from c") {
		t.Errorf("exit status %d:\n%s", status, followed)
	}
	if runs, _ := run(`'my tools/eddy' runs`); !strings.Contains(runs, "sim lin-kv --seed 1"+flags) {
		t.Errorf("eddy runs has no flags:\n%s", runs)
	}
	report, _ = run(`'my tools/eddy' sim lin-kv --seed 1 --no-store` + flags)
	if again, status := run(commandIn(t, report, "sim lin-kv")); status != 1 || !strings.Contains(again, "no leader has replied") {
		t.Errorf("exit status %d:\n%s", status, again)
	}
}

func TestAReportNamesTheStrategyOfItsChallengeAndATopologyWithoutEffect(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	if report, _ := run(`'my tools/eddy' sim --challenge 3d --time-limit 1 --seed 1 --no-store --quiet`); !strings.Contains(report, "--strategy paced") {
		t.Errorf("no strategy:\n%s", report)
	}
	for flags, warned := range map[string]bool{"": true, " -- --topology given": false} {
		report, _ := run(`'my tools/eddy' sim broadcast --topology line --node-count 3 --time-limit 1 --seed 1 --no-store --quiet` + flags)
		if strings.Contains(report, "--topology line has no effect") != warned {
			t.Errorf("%q: warned %v, want %v:\n%s", flags, !warned, warned, report)
		}
	}
}

func TestASweepOfSeedsJudgesTheTargetsOfItsChallenge(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t)
	run := eddytest.Shell(t)
	for _, c := range []struct {
		flags, says string
		status      int
	}{
		{"-- --interval 3s", "valid, 2 of 2 seeds, but 2 missed a target", 1},
		{"", "valid, 2 of 2 seeds\n", 0},
		{"--time-limit 5 -- --interval 3s", "valid, 2 of 2 seeds\n", 0},
	} {
		report, status := run(`'my tools/eddy' sim --challenge 3e --seed 1 --seeds 2 --no-store --quiet ` + c.flags)
		if status != c.status || !strings.Contains(report, c.says) || c.status == 1 != strings.Contains(report, "max stable latency < 2,000 ms: in 2 of 2 seeds, first in seed 1\n") {
			t.Errorf("%q: exit status %d:\n%s", c.flags, status, report)
		}
	}
}

func TestASweepOfProgramsThatNeverAnswerInitShrinksNothing(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It builds a program for the simulator.
	flood, err := filepath.Abs(floodNode)
	if err != nil {
		t.Fatal(err)
	}
	report, status := eddytest.Shell(t)(`'my tools/eddy' sim broadcast --bin ` + flood + ` --node-count 3 --seed 1 --seeds 2 --time-limit 1 --no-store --quiet -- -nonsense`)
	if status != testbench.ExitCouldNot || !strings.Contains(report, "before replying to init") || strings.Contains(report, "were tried") {
		t.Errorf("exit status %d:\n%s", status, report)
	}
}

func TestCommandOfAFailedRowOfProcessesRunsAsPrinted(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	table, status := run(`'my tools/eddy' glomers --engine builtin --quiet --bin "1=sh -c 'echo no luck >&2; exit 3'"`)
	eddytest.ExpectMatches(t, table, `could not run cause: node n0 exited with exit status 3 before replying to init.* no luck.* files: store/echo/`)
	report, again := run(commandIn(t, table, "test echo"))
	if status != 2 || again != 2 || !strings.Contains(report, "COULD NOT RUN: node n0 exited with exit status 3") {
		t.Errorf("status %d, then %d:\n%s", status, again, report)
	}
}
