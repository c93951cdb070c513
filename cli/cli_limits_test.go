package cli

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"eddy/internal/cli/command"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

func TestLargeStoreIsReportedWithACommandThatPrunesIt(t *testing.T) {
	t.Parallel()
	run, store := eddytest.Shell(t), t.TempDir()
	const old = "echo/20200101T000000.000Z"
	simulate := "'my tools/eddy' sim echo --seed 1 --time-limit 1 --store " + store
	if out, _ := run(simulate); strings.Contains(out, "prune") {
		t.Errorf("a small store is reported:\n%s", out)
	}
	writeRun(t, store, old, map[string]string{"history.jsonl": ""})
	if err := os.Truncate(filepath.Join(store, old, "history.jsonl"), command.LargeStoreBytes+1); err != nil { // a sparse file
		t.Fatal(err)
	}
	out, _ := run(simulate)
	if err := os.Truncate(filepath.Join(store, old, "history.jsonl"), 0); err != nil {
		t.Fatal(err)
	}
	if pruned, status := run(commandIn(t, out, "runs prune")); status != 0 || !strings.Contains(pruned, "3 kept") {
		t.Errorf("exit status %d:\n%s", status, pruned)
	}
}

func TestEveryServiceRejectsAMailboxThatCannotFit(t *testing.T) {
	t.Parallel()
	for _, name := range eddy.Services.Names() {
		if out := eddytest.Stderr(t, "serve", name, "--mailbox", "1000000000000"); !strings.Contains(out, "1048576") {
			t.Errorf("%s: got %q, want an error that names the limit 1048576", name, out)
		}
	}
}

func TestTraceEndsAtTheStoreLimitAndSaysSo(t *testing.T) {
	t.Parallel()
	run, store := eddytest.Shell(t), t.TempDir()
	const node = `yes '{"time":1,"event":"receive","node":"n0","actor":"a","type":"t"}' | head -n 50000 >&2; echo last words >&2; exec "my tools/eddy" serve echo`
	script := filepath.Join(t.TempDir(), "node.sh")
	if err := os.WriteFile(script, []byte(node), 0o644); err != nil {
		t.Fatal(err)
	}
	out, _ := run("'my tools/eddy' test echo --engine builtin --node-count 1 --time-limit 1 --trace full --store-max 1 --store " + store + " --bin sh -- " + script)
	log, err := os.ReadFile(filepath.Join(store, "latest", "node-logs", "n0.log"))
	if err != nil || len(log) > 1<<20 || !strings.Contains(string(log), "}\nlast words\n") || !strings.Contains(out, "The trace of n0 ends early") {
		t.Errorf("the log has %d bytes (%v):\n%s", len(log), err, out)
	}
	if out, _ := run("'my tools/eddy' trace --store " + store); !strings.Contains(out, "Records are missing from n0.log") {
		t.Errorf("trace does not report the gap:\n%s", out)
	}
}

func TestStateShowsAFileOfTheSimulatedDiskAsItsNameAndSize(t *testing.T) {
	t.Parallel()
	out := eddytest.Output(t, "trace --state n0 --at 2s --actor journal*", eddytest.TracedRun(t, "broadcast", "--data simulated"))
	if strings.Contains(out, "inode") || strings.Contains(out, "Faults") || !strings.Contains(out, " bytes\"") {
		t.Errorf("the state is:\n%s", out)
	}
}

func TestTraceOfTheSimulatorEndsAtTheStoreLimit(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	out := eddytest.Output(t, "sim echo --node-count 1 --seed 1 --rate 1000 --time-limit 3 --trace full --store-max 1 --store "+store)
	checkTraceEnded(t, filepath.Join(store, "latest"), out)
}

// Maelstrom writes the logs itself, so the node must stop its own trace at the limit. The stand-in for Maelstrom keeps
// its default limit.
func TestTraceUnderMaelstromEndsAtTheStoreLimit(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	run, store := eddytest.Shell(t), t.TempDir()
	out, _ := run(`ln -s "my tools/eddy" maelstrom && MAELSTROM=$PWD/maelstrom 'my tools/eddy' test echo --node-count 1 ` +
		"--concurrency 10 --rate 900 --time-limit 10 --trace full --store-max 1 --store " + store)
	checkTraceEnded(t, filepath.Join(store, "latest"), out)
}

func checkTraceEnded(t *testing.T, run, report string) {
	t.Helper()
	log, err := os.ReadFile(filepath.Join(run, "node-logs", "n0.log"))
	if err != nil || len(log) > 1<<20 || len(log) < 1<<19 || !strings.Contains(string(log), "the trace has reached --store-max") ||
		!strings.Contains(report, "The trace of n0 ends early") {
		t.Errorf("the log has %d bytes (%v):\n%s", len(log), err, report)
	}
}

func TestCommandsRejectWorkThatCannotFit(t *testing.T) {
	t.Parallel()
	const huge, values = " 1000000000", "=1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17,18,19,20"
	for line, want := range map[string]string{
		"bench broadcast --node-count" + huge:                     "from 1 to 100000",
		"bench broadcast --seeds 100000000":                       "use fewer seeds",
		"bench broadcast --seeds 1000000 --vary mailbox" + values: "use fewer seeds",
		"bench broadcast --vary mailbox" + values + " --vary-test rate" + values + " --vary-test latency" + values +
			" --vary-test node-count" + values: "160000 configurations",
		"bench broadcast --time-limit 100000000 --rate 100000":            "choose a smaller run",
		"test echo --engine builtin --time-limit 100000000 --rate 100000": "choose a smaller run",
		"sim kafka --node-count 100000":                                   "--node-count 100000 is a large cluster",
		"bench txn-rw-register --vary-test node-count=3,100000":           "--node-count 100000 is a large cluster",
		"play broadcast --export none --concurrency" + huge:               "clients in total",
		"mutate broadcast --seeds" + huge:                                 "expected at most",
		"worker --cores" + huge:                                           "expected at most",
	} {
		if out := eddytest.Stderr(t, strings.Fields(line)...); !strings.Contains(out, want) {
			t.Errorf("%s: got %q, want an error that contains %q", line, out, want)
		}
	}
}

func TestTimesOfCenturiesDoNotWrapAround(t *testing.T) {
	t.Parallel()
	const longest = "2562047h47m16s"
	for _, c := range []struct {
		flags string
		want  []string // patterns for the report
	}{
		{"--rate 1e-11", []string{`operations +4 ok`}}, // These are the first operation and the final reads.
		{"--rate 1.5e-10 --stalls random,bursts=4", []string{`broadcast +[12] ok`}},
		{"--rate 1e-9 --time-limit " + longest, []string{`operations +\d\d ok`, "broadcast: valid"}},
		{"--recovery " + longest, []string{"broadcast: valid"}},
		{"--nemesis partition --nemesis-interval " + longest, []string{"broadcast: valid"}},
		{"--nemesis roll --nemesis-interval " + longest, []string{"broadcast: valid"}},
		{"-- --data simulated --disk-latency " + longest, []string{`broadcast +0 ok`}},
	} {
		flags := strings.Fields("sim broadcast --seed 1 --node-count 3 --time-limit 2 --no-store --quiet " + c.flags)
		stdout, stderr, _ := eddytest.Run(t, flags...)
		eddytest.ExpectMatches(t, stdout+stderr, c.want...)
		eddytest.ExpectNone(t, stdout, "panic")
	}
}

func TestSimulationThatOutgrowsItsEstimateStopsWithAnError(t *testing.T) {
	testscale.CheckOnly(t) // It fills a gigabyte.
	if runtime.GOOS != "linux" {
		t.Skip("only Linux limits the memory")
	}
	t.Parallel()
	out, status := eddytest.Shell(t)("ulimit -v 3000000 && GOMAXPROCS=2 'my tools/eddy' sim broadcast " +
		"--topology total --node-count 20000 --time-limit 1 --seed 1 --no-store --quiet")
	if status != 2 || !strings.Contains(out, "the simulation needs more memory") || strings.Contains(out, "goroutine") {
		t.Errorf("exit status %d:\n%.1000s", status, out)
	}
}
