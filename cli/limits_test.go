package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLargeStoreIsReportedWithACommandThatPrunesIt(t *testing.T) {
	run, store := inShell(t), t.TempDir()
	const old = "echo/20200101T000000.000Z"
	simulate := "'my tools/eddy' sim echo --seed 1 --time-limit 1 --store " + store
	if out, _ := run(simulate); strings.Contains(out, "prune") {
		t.Errorf("a small store is reported:\n%s", out)
	}
	writeRun(t, store, old, map[string]string{"history.jsonl": ""})
	if err := os.Truncate(filepath.Join(store, old, "history.jsonl"), largeStoreBytes+1); err != nil { // a sparse file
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
	for _, name := range eddy.Services.Names() {
		if out := captured(t, &os.Stderr, "serve", name, "--mailbox", "1000000000000"); !strings.Contains(out, "1048576") {
			t.Errorf("%s: %s", name, out)
		}
	}
}

func TestTraceEndsAtTheStoreLimitAndSaysSo(t *testing.T) {
	t.Parallel()
	run, store := inShell(t), t.TempDir()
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
	out := eddyOutput(t, "trace --state n0 --at 2s", tracedRun(t, "broadcast", "--data simulated"))
	if strings.Contains(out, "inode") || strings.Contains(out, "Faults") || !strings.Contains(out, " bytes\"") {
		t.Errorf("the state is:\n%s", out)
	}
}
