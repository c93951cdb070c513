package glomers

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mattn/go-shellwords"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/cli/builtin"
	"eddy/internal/base/prose"
	"eddy/internal/cli/command"
	"eddy/internal/cli/program"
	"eddy/internal/cli/simcmd"
	"eddy/internal/show/challenges"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/workload/checker"
)

// glomersRows runs c, and returns its rows and its table.
func glomersRows(t *testing.T, c glomersCommand) ([]challenges.Row, string) {
	t.Helper()
	var table bytes.Buffer
	c.to = command.Outputs{JSON: filepath.Join(t.TempDir(), "rows.json"), Store: t.TempDir(), Quiet: true, Reports: &table}
	if err := c.assignBins(); err != nil {
		t.Fatal(err)
	}
	if err := c.run(); err != nil && !errors.As(err, new(command.ExitStatus)) {
		t.Fatal(err)
	}
	return eddytest.Decoded[struct{ Rows []challenges.Row }](t, eddytest.FileText(t, c.to.JSON)).Rows, table.String()
}

// expectReproduced runs the command of a simulated row, and expects the row's verdict, metrics, cause and warnings.
func expectReproduced(t *testing.T, p *program.Program, row challenges.Row, table string) {
	t.Helper()
	unwrapped := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	// The node of [eddytest.WriteNode] puts the real time into its message IDs on purpose, and reports quote its messages.
	timeless := func(text string) string {
		return regexp.MustCompile(`\b\d{16}\b`).ReplaceAllString(unwrapped(text), "TIME")
	}
	hasFailed := !row.Met || row.Failure != ""
	isExplained := row.Failure == "" || strings.Contains(unwrapped(table), " cause: "+row.Cause+" ") // A row shows its missed targets.
	if hasFailed && (!isExplained || !strings.Contains(table, "\n  reproduce: "+row.Command+"\n") || row.Cause == "") {
		t.Errorf("challenge %s has no cause or no command in\n%s", row.Challenge, table)
	}
	words, err := shellwords.Parse(row.Command)
	if err != nil || words[1] != "sim" {
		t.Fatalf("got the command %q and the error %v, want a command of eddy sim", row.Command, err)
	}
	results := filepath.Join(t.TempDir(), "results.json")
	cmd := simcmd.Command(p)
	cmd.SilenceUsage, cmd.SilenceErrors = true, true
	cmd.SetArgs(append([]string{"--json", results, "--store", t.TempDir(), "--quiet"}, words[2:]...))
	full := stdoutOf(t, func() { err = cmd.Execute() })
	for _, warning := range regexp.MustCompile(`(?m)^  warning: (.*(?:\n    .*)*)`).FindAllStringSubmatch(full, -1) {
		if text := timeless(warning[1]); !strings.Contains(timeless(strings.Join(row.Warnings, " ")), text) {
			t.Errorf("%s warns %q, but the row does not:\n%s", row.Command, text, table)
		}
	}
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
	r, err := again.Checker.Decode(row.Workload, []byte(eddytest.FileText(t, results)))
	if err != nil {
		t.Fatal(err)
	}
	if cause := timeless(prose.ShortParagraph(r.Cause)); !strings.Contains(timeless(table), cause) || hasFailed && !strings.HasSuffix(timeless(row.Cause), cause) {
		t.Errorf("%s gives the cause %q, but the table is\n%s", row.Command, r.Cause, table)
	}
	want := command.ExitStatus(1)
	if !hasFailed || r.Valid == checker.Valid && len(row.ChangedFlags) > 0 { // Its targets do not affect the status of eddy sim.
		want = 0
	}
	if status != want || r.Valid != row.Valid || float64(*r.Net.Servers.MsgsPerOp) != row.Measured["server-messages-per-op"] {
		t.Errorf("%s: status %d, %v, %v messages per op; the row is %+v", row.Command, status, r.Valid, *r.Net.Servers.MsgsPerOp, row)
	}
}

func TestCommandOfAFailedRowReproducesADeliberateBug(t *testing.T) {
	// Not parallel, because it replaces the standard output.
	testscale.CheckOnly(t) // It sweeps over all services.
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
			for _, bug := range s.Bugs {
				c, p := of[random.IntN(len(of))], *eddy
				c.Best.Flags = slices.Concat(bug.Flags, []string{"--bug", bug.Name})
				c.Flags = slices.Concat([]string{"time-limit=6", "rate=60"}, c.Flags) // The first value counts.
				if setsFlag(c, "nemesis") {
					c.Flags = append(c.Flags, "nemesis-interval=2")
				}
				p.Challenges = []program.Challenge{c}
				rows, table := glomersRows(t, glomersCommand{program: &p, engine: "sim", seed: random.Uint64N(1000)})
				expectReproduced(t, &p, rows[0], table)
				if !rows[0].Met || rows[0].Failure != "" {
					failed++
				}
			}
		}
	}
	if t.Logf("%d rows have failed", failed); failed == 0 {
		t.Error("no bug has failed a challenge")
	}
}

func TestRowAgreesWithItsCommandHoweverTheRunEnds(t *testing.T) {
	// Not parallel, because it replaces the standard output.
	type text struct {
		Echo string `json:"echo"`
	}
	type request = node.Request[text, text]
	// faulty returns an echo service that makes a mistake instead of replying to its third request.
	faulty := func(mistake func(*node.Node)) node.Service {
		return func(n *node.Node) error {
			requests := 0
			ref := actor.Spawn(n, "echo", func(*actor.Context[request]) actor.Actor[request] {
				return actor.Func[request](func(_ *actor.Context[request], r request) {
					requests++
					if requests == 3 || r.From == n.ID() {
						mistake(n)
					} else {
						r.Reply(r.Body)
					}
				})
			})
			node.Handle(n, "echo", ref, func(r request) request { return r })
			return nil
		}
	}
	for want, nodes := range map[string]node.Service{
		`could not run cause: `:                func(*node.Node) error { return errors.New("no configuration") },
		`warning: 1 panic at `:                 faulty(func(*node.Node) { panic("the third request") }),
		` met cause: .* finding: .* --strict `: faulty(func(*node.Node) {}),
		`too much work cause: `: faulty(func(n *node.Node) {
			n.Send(n.ID(), "echo", text{})
			n.Send(n.ID(), "echo", text{})
		}),
	} {
		p := projectOf(t, builtin.Echo(), nodes)
		p.Challenges[0].Lenient = true
		rows, table := glomersRows(t, glomersCommand{program: p, engine: "sim", seed: glomersSeed})
		eddytest.ExpectMatches(t, table, want)
		expectReproduced(t, p, rows[0], table)
	}
}

func TestRowAgreesWithItsCommandForFaultyPrograms(t *testing.T) {
	// Not parallel, because it replaces the standard output.
	testscale.WideOnly(t) // It builds programs for the simulator.
	bins := []string{"4=../../../examples/lostupdate", "3b=../../../cli/testdata/unlocked"}
	for habit := range strings.FieldsSeq("hub exit silent error field print") {
		bins = append(bins, "3c=../../test/released/testdata/habits "+habit)
	}
	for _, bin := range bins {
		rows, table := glomersRows(t, glomersCommand{program: eddy, engine: "sim", seed: glomersSeed, bins: []string{bin}})
		expectReproduced(t, eddy, rows[0], table)
	}
}

func TestCommandOfAFailedRowReproducesAGoProgram(t *testing.T) {
	// Not parallel, because it replaces the standard output.
	testscale.WideOnly(t) // It builds programs for the simulator.
	const tutorial = "../../../docs/tutorial/"
	bins := []string{"broadcast=" + tutorial + "2-flood", "3e=" + tutorial + "4-acknowledge", "1=" + tutorial + "2-flood", "2=" + eddytest.WriteNode(t) + " 'an argument'"}
	p := *eddy
	p.Challenges = slices.Clone(eddy.Challenges)
	for i, c := range p.Challenges {
		if c.Number != "3c" { // That one needs the time to meet a partition.
			p.Challenges[i].Flags = slices.Concat([]string{"time-limit=3"}, c.Flags) // The first value counts.
		}
	}
	for seed := range testscale.Sweep(1, 1, 1, 10) {
		c := glomersCommand{program: &p, engine: "sim", seed: glomersSeed + seed, bins: bins, topology: "tree4", only: []string{"1", "2", "3c", "3d", "3e"}}
		rows, table := glomersRows(t, c)
		var failed []string
		for _, row := range rows {
			if !row.Met || row.Failure != "" {
				failed = append(failed, row.Challenge)
				expectReproduced(t, &p, row, table)
			}
		}
		if seed > 0 {
			continue
		}
		// Flooding never retransmits, and meets 3d only with this topology.
		if fmt.Sprint(failed) != "[1 2 3c 3e]" || !strings.Contains(rows[4].Command, "4-acknowledge") {
			t.Errorf("the table is\n%s", table)
		}
		eddytest.ExpectMatches(t, table, `met \(with --topology tree4\)`, `never retransmitted`, `differing from the official command: 3c, 3d, 3e$`)
	}
}

func TestGlomersFindsTheLostUpdateOfTheREADME(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It builds a program for the simulator.
	bins := []string{"4=../../../examples/lostupdate"}
	_, table := glomersRows(t, glomersCommand{program: eddy, engine: "sim", seed: glomersSeed, bins: bins})
	eddytest.ExpectMatches(t, table, `cause: .* overwrote .* in key "sum" of seq-kv`)
}

func TestGlomersRejectsItsArgumentsBeforeAnyRun(t *testing.T) {
	t.Parallel()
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
		if err := c.assignBins(); err != nil {
			t.Fatal(err)
		}
		if err := c.run(); err == nil || !strings.Contains(err.Error(), c.want) || table.Len() > 0 {
			t.Errorf("%q: the error is %v, after\n%s", c.bins, err, &table)
		}
	}
}

func TestUnofficialFlagsAreComparedWithTheTargetsButKeepTheExitStatus(t *testing.T) {
	t.Parallel()
	args := strings.Fields("sim --challenge 3d --topology line --time-limit 2 --seed 1 --no-store --quiet -- --strategy flood --topology given")
	report, _, status := eddytest.Run(t, args...)
	if status != 0 {
		t.Errorf("status %d:\n%s", status, report)
	}
	eddytest.ExpectMatches(t, report, `--topology line. The run differs from the official command`, `per op < 30 [\d.]+ met`, `< 600 ms [\d,]+ ms missed`,
		`valid, but 2 of 3 targets missed with flags that are not official$`)
}

// stdoutOf calls f and returns its standard output. It is for programs that exist only in this process.
func stdoutOf(t *testing.T, f func()) (stdout string) {
	t.Helper()
	file, err := os.Create(filepath.Join(t.TempDir(), "stdout"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	defer func(old *os.File) { os.Stdout = old }(os.Stdout)
	os.Stdout = file
	f()
	return eddytest.FileText(t, file.Name())
}
