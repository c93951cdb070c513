package cli

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
	"eddy/internal/workloadkit/runfiles"
	"eddy/testbench"
)

// expectNoVerdict checks that eddy check, eddy trace and eddy runs agree that the latest run of a store has not
// finished. Each pattern is for one of these commands.
func expectNoVerdict(t *testing.T, store, check, trace, runs string) {
	t.Helper()
	dir := filepath.Join(store, "latest")
	report, _, status := eddytest.Run(t, "check", dir)
	if status != testbench.ExitCouldNot {
		t.Errorf("eddy check exits with %d:\n%s", status, report)
	}
	eddytest.ExpectMatches(t, report, check)

	summary, warnings, _ := eddytest.Run(t, "trace", dir)
	eddytest.ExpectMatches(t, warnings+summary, trace)
	eddytest.ExpectNone(t, summary, "VALID")
	eddytest.ExpectMatches(t, eddytest.Output(t, "runs --store", store), runs)
}

func TestASimulationHasNoVerdictWhileItRunsOrAfterAKill(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	command := eddytest.Command(t, "sim", "lin-kv", "--rate", "100", "--time-limit", "3000", "--seed", "7",
		"--log-net-send", "--store", store)
	log, err := command.StderrPipe()
	if err == nil {
		err = command.Start()
	}
	if err != nil {
		t.Fatal(err)
	}

	// The simulation prints its messages, so it blocks once the test stops reading them.
	buffer := make([]byte, 64<<10)
	for history := []byte(nil); bytes.Count(history, []byte("\n")) < 10; {
		if _, err := log.Read(buffer); err != nil {
			t.Fatalf("the simulation has ended: %v", err)
		}
		history, _ = os.ReadFile(filepath.Join(store, "latest", stored.HistoryFile)) // It may not exist yet.
	}
	if made, _, err := runfiles.ReadManifest(filepath.Join(store, "latest")); err != nil || made.Seed != 7 {
		t.Errorf("the stored seed is %d, want 7: %v", made.Seed, err)
	}
	expectNoVerdict(t, store, "RUNNING: no verdict", "is still running", "running")

	if err := command.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = command.Wait() // It reports the kill.
	expectNoVerdict(t, store, "INTERRUPTED: no verdict", "was interrupted", "interrupted")
}

func TestCheckAcceptsARunThatContainsAnother(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	eddytest.Output(t, "sim echo --time-limit 1 --store", store)
	dir := filepath.Join(store, "latest")
	writeRun(t, dir, "", map[string]string{"traced-start/history.jsonl": ""})

	eddytest.ExpectMatches(t, eddytest.Output(t, "check", dir), "^VALID")
	eddytest.ExpectMatches(t, eddytest.Stderr(t, "check", filepath.Join(store, "echo")), "directory of runs")
}

// malformedEntries is what Maelstrom logs for a broadcast by a process, which gets a reply of the type "stored".
const malformedEntries = `2026-03-02 10:00:0%[1]d,000{GMT}	INFO	[jepsen worker 0] jepsen.util: %[1]d	:invoke	:broadcast	%[1]d
2026-03-02 10:00:0%[1]d,010{GMT}	WARN	[jepsen worker 0] jepsen.generator.interpreter: Process %[1]d crashed
clojure.lang.ExceptionInfo: Malformed RPC response. Maelstrom sent node n0 the following request:

{:type "broadcast", :message %[1]d, :msg_id 1}

And expected a response of the form:

{:type (eq "broadcast_ok"), {:k :msg_id} Int, :in_reply_to Int}

... but instead received

{:in_reply_to 1, :type "stored"}

This is malformed because:

{:type (not (= "broadcast_ok" "stored"))}

See doc/protocol.md for more guidance.
	at maelstrom.client$check_body.invoke(client.clj:181)
`

func TestAnInterruptedTestOfMaelstromReportsItsMalformedReplies(t *testing.T) {
	t.Parallel()
	var log strings.Builder
	log.WriteString("Command line:\nlein run test -w broadcast --bin ./node --node-count 1\n")
	for process := range 3 {
		fmt.Fprintf(&log, malformedEntries, process)
	}
	dir := filepath.Join(t.TempDir(), "broadcast", "20260302T100000.000Z")
	writeRun(t, dir, "", map[string]string{"jepsen.log": log.String(), "node-logs/n0.log": ""})

	report, _, status := eddytest.Run(t, "check", dir)
	if status != testbench.ExitCouldNot {
		t.Errorf("eddy check exits with %d", status)
	}
	eddytest.ExpectMatches(t, report, "INTERRUPTED", "3 unknown", "malformed reply to broadcast", "3 times", `"stored"`)
	eddytest.ExpectNone(t, report, "never ended|still pending")

	report, _, _ = eddytest.Run(t, "check", "broadcast", filepath.Join(dir, "jepsen.log"))
	eddytest.ExpectMatches(t, report, "INTERRUPTED", "malformed reply to broadcast")

	summary, warnings, _ := eddytest.Run(t, "trace", dir)
	eddytest.ExpectMatches(t, warnings+summary, "was interrupted", "malformed reply to broadcast")
}
