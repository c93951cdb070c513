package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"eddy/internal/bench/ranking"
	"eddy/internal/engine/maelstrom"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

func TestALightLoadIsFollowedByACommandThatTellsTheSettingsApart(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	text, status := run("'my tools/eddy' bench broadcast --node-count 3 --time-limit 1 --seeds 2 --quiet --vary 'gossip/link/*:mailbox=2,1024' -- --strategy flood")
	if status != 0 || !strings.Contains(text, "The load was too light") {
		t.Fatalf("exit status %d\n%s", status, text)
	}
	if text, status = run(commandIn(t, text, "bench")); status != 0 || !strings.Contains(text, "Use mailbox=2 for gossip/link/*. Its maximum latency is") {
		t.Errorf("exit status %d\n%s", status, text)
	}
}

func TestBenchFindsOutWhichSettingIsTheDefault(t *testing.T) {
	// Not parallel, because the nodes of its last case run in real time.
	for _, flags := range testscale.Cases([]string{
		"--vary gossip/link/*:mailbox=64,256",
		"--vary mailbox=64,256",
		"--engine builtin --vary gossip/link/*:mailbox=64,256",
	}, 2) {
		t.Run(flags, func(t *testing.T) {
			t.Parallel()
			text, _ := eddytest.Shell(t)("set -f; 'my tools/eddy' bench broadcast --node-count 2 --time-limit 1 --recovery 1s --seeds 1 --quiet " +
				"--vary rate=10,20 --csv b.csv " + flags + " && cat b-seeds.csv")
			if !regexp.MustCompile(`(?m)^10,256,.*:mailbox=256(,|$)`).MatchString(text) || regexp.MustCompile(`(?m)^10,64,.*:mailbox=64`).MatchString(text) {
				t.Errorf("want mailbox=256 in the command of its row, and no mailbox=64 in that of the default, "+
					"got:\n%s", text)
			}
		})
	}
}

func TestAPatternFailsASweepOnlyIfItMatchesInNoRun(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	const links = " --time-limit 1 --seeds 2 --quiet --actor 'gossip/link/*:mailbox=8'"
	for command, want := range map[string]int{
		"bench broadcast --vary node-count=1,2" + links:            0,
		"bench broadcast --node-count 1" + links:                   2,
		"sim broadcast --seed 1 --no-store --node-count 1" + links: 2,
	} {
		if text, status := run("'my tools/eddy' " + command); status != want || strings.Contains(text, "matched no actor") != (want == 2) {
			t.Errorf("%s: exit status %d\n%s", command, status, text)
		}
	}
}

func TestTheThroughputGoalExplainsWhyThereAreNoLinks(t *testing.T) {
	t.Parallel()
	text, status := eddytest.Shell(t)("'my tools/eddy' bench broadcast --engine builtin --goal 'throughput, p99 < 20ms' --vary 'gossip/link/*:mailbox=1,256' --quiet")
	if status != 2 || !strings.Contains(text, "uses one node by default") || !strings.Contains(text, "--node-count") {
		t.Errorf("exit status %d\n%s", status, text)
	}
}

func TestABudgetAddsSeedsWithoutAGoal(t *testing.T) {
	t.Parallel()
	s, _ := swept(t, "broadcast", "--node-count", "3", "--time-limit", "1", "--rate", "50", "--seeds", "1", "--budget", "600", "--vary", "strategy=batch,flood")
	if s.Rows[0].Runs < 2 {
		t.Errorf("one seed leaves the ranks uncertain, but there is only %d run", s.Rows[0].Runs)
	}
}

func TestBenchAlternatesUnderMaelstromAndKeepsFinishedRunsAfterAnInterrupt(t *testing.T) {
	// Not parallel, because it sets an environment variable.
	dir := standIn(t)
	calls, file := filepath.Join(dir, "calls"), filepath.Join(dir, "sweep.csv")
	// The fourth run interrupts bench, and then waits until bench forwards the interrupt to it.
	script := "#!/bin/sh\necho \"$*\" >>'" + calls + "'\nif [ $(wc -l <'" + calls + "') = 4 ]; then\n" +
		"trap 'exit 130' INT; kill -INT $(cat '" + dir + "/pid'); while :; do sleep 0.1; done; fi\n" +
		"exec '" + os.Getenv(maelstrom.Variable) + "' \"$@\"\n"
	if err := os.WriteFile(filepath.Join(dir, "maelstrom"), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv(maelstrom.Variable, dir)
	run := eddytest.Shell(t)
	text, status := run("echo $$ >'" + dir + "/pid'; exec 'my tools/eddy' bench broadcast --engine maelstrom --vary interval=50ms,1s --quiet --csv '" + file + "'")
	if status != 2 || !strings.Contains(text, "Running under Maelstrom, 5 runs of each configuration, about") || !strings.Contains(text, "interrupted after 1 run") {
		t.Fatalf("exit status %d\n%s", status, text)
	}
	if !strings.Contains(text, "bytes/op is unknown") {
		t.Errorf("nothing explains the missing bytes:\n%s", text)
	}
	called, _ := os.ReadFile(calls)
	var order []string
	for line := range strings.Lines(string(called)) {
		_, value, _ := strings.Cut(strings.TrimSpace(line), "--interval=")
		order = append(order, value)
	}
	s, err := ranking.ReadFile(file)
	if err != nil || strings.Join(order, " ") != "50ms 1s 50ms 1s" || s.Rows[0].Runs != 2 || s.Rows[1].Runs != 1 || s.Rows[1].Metrics[ranking.RequestP99Ms].N == 0 {
		t.Errorf("Maelstrom ran %q, and the file has %+v: %v", order, s.Rows, err)
	}
	if text, status := run("'my tools/eddy' bench broadcast --engine maelstrom --recovery 1s"); status != 2 || !strings.Contains(text, "Maelstrom always waits") {
		t.Errorf("exit status %d\n%s", status, text)
	}
	if text, status := run("'my tools/eddy' bench broadcast --engine maelstrom --goal bytes/op"); status != 2 || !strings.Contains(text, "--goal: Maelstrom does not count the bytes between nodes") {
		t.Errorf("exit status %d\n%s", status, text)
	}
}

func TestBenchExplainsWhatItDoesWithItsFlags(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	for flags, want := range map[string]string{
		"--challenge 3d --node-count 3 --vary interval=100ms,2s": "add --goal 'messages-per-op, median < 400ms, max < 600ms'",
		"--vary gossip:mailbox=0,1":                              "--vary gossip:mailbox=0: expected a number",
		"--vary gossip:mailbox=1,2 --vary '**:mailbox=8'":        "--vary gossip:mailbox cannot have any effect",
		"--vary interval=100ms,1s --goal request-p99":            "To run the configuration in the first row:\n",
	} {
		if text, _ := run("'my tools/eddy' bench broadcast --time-limit 1 --seeds 1 --quiet " + flags); !strings.Contains(text, want) {
			t.Errorf("%s: expected %q in\n%s", flags, want, text)
		}
	}
}

func TestTableComesBeforeSearchForHeavierLoad(t *testing.T) {
	t.Parallel()
	text, _ := eddytest.Shell(t)("'my tools/eddy' bench echo --node-count 1 --time-limit 1 --seeds 1 --quiet --vary 'echo:mailbox=8,16'")
	if table := strings.Index(text, "\nrank "); table < 0 || strings.Index(text, "with heavier loads") < table {
		t.Errorf("want the table before the search with heavier loads, got:\n%s", text)
	}
}

// Echo has no final reads, so its run ends together with the load.
func TestTheThroughputGoalWorksInTheSimulator(t *testing.T) {
	t.Parallel()
	text, status := eddytest.Shell(t)("'my tools/eddy' bench echo --seeds 1 --time-limit 10 --goal 'throughput, p99 < 500ms' --actor 'echo:service-time=10ms' --quiet")
	if status != 0 || !strings.Contains(text, "limited by the node's actor echo") || !regexp.MustCompile(`(?m)^\s*(9\d(\.\d)?|10\d)\s`).MatchString(text) {
		t.Errorf("an actor that takes 10 ms serves about 100 requests a second; exit status %d\n%s", status, text)
	}
}
