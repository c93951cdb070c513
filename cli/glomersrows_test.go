package cli

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/mattn/go-shellwords"

	"eddy/cli/internal/command"
	"eddy/cli/program"
	"eddy/internal/test/testscale"
	"eddy/testbench/show/challenges"
	"eddy/workload/checker"
)

// glomersRows runs c, and returns its rows and its table.
func glomersRows(t *testing.T, c glomersCommand) ([]challenges.Row, string) {
	t.Helper()
	var table bytes.Buffer
	c.to = command.Outputs{JSON: filepath.Join(t.TempDir(), "rows.json"), Store: t.TempDir(), Quiet: true, Reports: &table}
	if err := c.placeBins(); err != nil {
		t.Fatal(err)
	}
	if err := c.run(); err != nil && !errors.As(err, new(command.ExitStatus)) {
		t.Fatal(err)
	}
	return decoded[struct{ Rows []challenges.Row }](t, fileText(t, c.to.JSON)).Rows, table.String()
}

// expectReproduced runs the command of a simulated row, and expects the row's verdict and metrics.
func expectReproduced(t *testing.T, p *program.Program, row challenges.Row, table string) {
	t.Helper()
	isExplained := row.Valid == checker.Valid && row.Failure == "" || strings.Contains(table, "\n  cause: "+row.Cause+"\n") // A row shows its missed targets.
	if !isExplained || !strings.Contains(table, "\n  reproduce: "+row.Command+"\n") || row.Cause == "" {
		t.Errorf("challenge %s has no cause or no command in\n%s", row.Challenge, table)
	}
	words, err := shellwords.Parse(row.Command)
	if err != nil || words[1] != "sim" {
		t.Fatalf("%s: %v", row.Command, err)
	}
	results := filepath.Join(t.TempDir(), "results.json")
	cmd := (&simCommand{program: p}).cobra()
	cmd.SilenceUsage, cmd.SilenceErrors = true, true
	cmd.SetArgs(append([]string{"--json", results, "--no-store", "--quiet"}, words[2:]...))
	quietly(t, func() { err = cmd.Execute() })
	var status command.ExitStatus
	if err != nil && !errors.As(err, &status) {
		t.Fatalf("%s: %v", row.Command, err)
	}
	if _, err := os.Stat(results); err != nil {
		if status != 2 || len(row.Measured) > 0 {
			t.Errorf("%s could not run, with status %d:\n%s", row.Command, status, table)
		}
		return
	}
	again, err := p.Workloads.Named(row.Workload)
	if err != nil {
		t.Fatal(err)
	}
	r, err := again.Checker.Decode(row.Workload, []byte(fileText(t, results)))
	if err != nil {
		t.Fatal(err)
	}
	want := command.ExitStatus(1)
	if r.Valid == checker.Valid && len(row.ChangedFlags) > 0 { // Its targets do not affect the status of eddy sim.
		want = 0
	}
	if status != want || r.Valid != row.Valid || float64(*r.Net.Servers.MsgsPerOp) != row.Measured["server-messages-per-op"] {
		t.Errorf("%s: status %d, %v, %v messages per op; the row is %+v", row.Command, status, r.Valid, *r.Net.Servers.MsgsPerOp, row)
	}
}

func TestCommandOfAFailedRowReproducesADeliberateBug(t *testing.T) {
	failed := 0
	for seed := range testscale.Sweep(1, 1, 1, 10) {
		random := rand.New(rand.NewPCG(seed, 0))
		for _, s := range eddy.Services {
			of := slices.DeleteFunc(slices.Clone(eddy.Challenges), func(c program.Challenge) bool {
				return c.Workload != s.Workload.Name || c.Number == "3a" || c.Number == "5a" || c.Number == "6a" // Few bugs show on one node.
			})
			if len(of) == 0 {
				continue
			}
			for _, bug := range testscale.Cases(s.Bugs, 1) {
				c, p := of[random.IntN(len(of))], *eddy
				c.Best.Flags = slices.Concat(bug.Flags, []string{"--bug", bug.Name})
				c.Flags = slices.Concat([]string{"time-limit=6", "rate=60", "nemesis-interval=2"}, c.Flags) // The first value counts.
				p.Challenges = []program.Challenge{c}
				rows, table := glomersRows(t, glomersCommand{program: &p, engine: "sim", seed: random.Uint64N(1000)})
				if row := rows[0]; !row.Met || row.Failure != "" {
					failed++
					expectReproduced(t, &p, row, table)
				}
			}
		}
	}
	if t.Logf("%d rows have failed", failed); failed == 0 {
		t.Error("no bug has failed a challenge")
	}
}

func TestCommandOfAFailedRowReproducesAGoProgram(t *testing.T) {
	testscale.CheckOnly(t) // It builds programs for the simulator.
	const tutorial = "../docs/tutorial/"
	bins := []string{"broadcast=" + tutorial + "2-flood", "3e=" + tutorial + "4-acknowledge", "1=" + tutorial + "2-flood", "2=" + writeNode(t) + " 'an argument'"}
	for seed := range testscale.Sweep(1, 1, 1, 10) {
		c := glomersCommand{program: eddy, engine: "sim", seed: glomersSeed + seed, bins: bins, topology: "tree4", only: []string{"1", "2", "3c", "3d", "3e"}}
		rows, table := glomersRows(t, c)
		var failed []string
		for _, row := range rows {
			if !row.Met || row.Failure != "" {
				failed = append(failed, row.Challenge)
				expectReproduced(t, eddy, row, table)
			}
		}
		if seed > 0 {
			continue
		}
		// Flooding never retransmits, and meets 3d only with this topology.
		if fmt.Sprint(failed) != "[1 2 3c 3e]" || !strings.Contains(rows[4].Command, "4-acknowledge") {
			t.Errorf("the table is\n%s", table)
		}
		expectMatches(t, table, `met \(with --topology tree4\)`, `never retransmitted`, `differing from the official command: 3c, 3d, 3e$`)
	}
}

func TestGlomersFindsTheLostUpdateOfTheREADME(t *testing.T) {
	testscale.CheckOnly(t) // It builds a program for the simulator.
	bins := []string{"4=../examples/lostupdate"}
	_, table := glomersRows(t, glomersCommand{program: eddy, engine: "sim", seed: glomersSeed, bins: bins})
	expectMatches(t, table, `cause: .* overwrote .* in key "sum" of seq-kv`)
}

func TestCommandOfAFailedRowOfProcessesRunsAsPrinted(t *testing.T) {
	t.Parallel()
	run := inShell(t)
	table, status := run(`'my tools/eddy' glomers --engine builtin --quiet --bin "1=sh -c 'echo no luck >&2; exit 3'"`)
	expectMatches(t, table, `could not run cause: node n0 exited with exit status 3 before replying to init.* no luck.* files: store/echo/`)
	report, again := run(commandIn(t, table, "test echo"))
	if status != 2 || again != 2 || !strings.Contains(report, "COULD NOT RUN: node n0 exited with exit status 3") {
		t.Errorf("status %d, then %d:\n%s", status, again, report)
	}
}

func TestGlomersRejectsItsArgumentsBeforeAnyRun(t *testing.T) {
	for _, c := range []struct {
		glomersCommand
		want string
	}{
		{glomersCommand{engine: "sim", bins: []string{"1=.", "6c=./missing"}}, "--bin ./missing: there is no such file"},
		{glomersCommand{engine: "builtin", bins: []string{"1=sh", "6c=./missing"}}, "--bin ./missing: there is no such file"},
		{glomersCommand{engine: "sim", bins: []string{"sh node.sh"}}, "add --engine builtin"},
		{glomersCommand{engine: "sim", topology: "tre4"}, `unknown topology "tre4"`},
	} {
		var table bytes.Buffer
		c.program, c.to = eddy, command.Outputs{Quiet: true, Reports: &table}
		if err := c.placeBins(); err != nil {
			t.Fatal(err)
		}
		if err := c.run(); err == nil || !strings.Contains(err.Error(), c.want) || table.Len() > 0 {
			t.Errorf("%q: the error is %v, after\n%s", c.bins, err, &table)
		}
	}
}

func TestUnofficialFlagsAreComparedWithTheTargetsButKeepTheExitStatus(t *testing.T) {
	args := strings.Fields("sim --challenge 3d --topology line --time-limit 2 --seed 1 --no-store --quiet -- --strategy flood --topology given")
	report, status := capturedWithStatus(t, &os.Stdout, args...)
	if status != 0 {
		t.Errorf("status %d:\n%s", status, report)
	}
	expectMatches(t, report, `--topology line. The run differs from the official command`, `per op < 30 [\d.]+ met`, `< 600 ms [\d,]+ ms missed`,
		`valid, but 2 of 3 targets missed with flags that are not official$`)
}
