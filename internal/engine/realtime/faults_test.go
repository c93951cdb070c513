package realtime

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/stored"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// withFaults returns options for a run of a few seconds in which the nemesis injects faults every 200 ms.
func withFaults(workload string, faults ...string) testbench.Options {
	o := quick("")
	o.Workload, o.TimeLimit, o.ClientTimeout = workload, 3*time.Second, 1500*time.Millisecond
	o.Nemesis, o.NemesisInterval, o.Concurrency = faults, 200*time.Millisecond, "2n"
	return o
}

// countStates counts the effects that the nemesis had on nodes, by kind.
func countStates(h history.History) map[string]int {
	count := map[string]int{}
	for _, op := range h {
		if op.Process == history.Nemesis {
			for _, state := range []string{"killed", "started", "paused", "resumed"} {
				count[state] += strings.Count(string(op.Value), `:"`+state+`"`)
			}
		}
	}
	return count
}

func TestKilledNodesRestartAndServeAgain(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	options := withFaults("g-set", "kill")
	options.ClientTimeout = 5 * time.Second
	out := measure(t, options)
	count := countStates(out.History)
	if count["killed"] < 3 || count["killed"] != count["started"] {
		t.Errorf("the nemesis did %v", count)
	}
	if len(out.Results.Problems) != 0 {
		t.Errorf("problems %+v", out.Results.Problems)
	}
	for process := range 6 { // Check the workers of all nodes.
		if !slices.ContainsFunc(out.History, func(op history.Op) bool {
			return op.Type == history.OK && op.Process%6 == process && op.Time > out.Options.TimeLimit
		}) {
			t.Errorf("worker %d was not served at the end", process)
		}
	}
}

func TestPausedNodesResumeWithTheirState(t *testing.T) {
	t.Parallel()
	options := withFaults("g-set", "pause")
	// With these settings the last fault pauses no node, so no client is left waiting at the end.
	options.TimeLimit, options.NemesisInterval, options.ClientTimeout, options.Recovery = 1300*time.Millisecond, 100*time.Millisecond, 5*time.Second, recovery
	out := measure(t, options)
	if count := countStates(out.History); count["paused"] < 3 || count["paused"] != count["resumed"] {
		t.Errorf("the nemesis did %v", count)
	}
	if out.Results.Valid != checker.Valid || len(out.Results.Problems) != 0 {
		t.Errorf("got %+v, want a valid run without problems", out.Results)
	}
}

// Process timing varies between runs, but must not affect the operations and faults that a seed produces.
func TestSeedRepeatsOperationsAndFaults(t *testing.T) {
	t.Parallel()
	var operations, faults [2][]string
	for run := range 2 {
		o := withFaults("broadcast", "partition")
		o.TimeLimit, o.NemesisInterval, o.Seed = time.Second, 50*time.Millisecond, 7
		for _, op := range measure(t, o).History {
			switch text := op.F + " " + string(op.Value); {
			case op.Process == history.Nemesis:
				faults[run] = append(faults[run], text)
			case op.Type == history.Invoke:
				operations[run] = append(operations[run], text)
			}
		}
	}
	for _, runs := range [][2][]string{operations, faults} {
		n := min(len(runs[0]), len(runs[1]), 10) // Later entries depend on how much fitted into the time limit.
		if n < 5 || !slices.Equal(runs[0][:n], runs[1][:n]) {
			t.Errorf("one run began with %q, the other with %q", runs[0][:n], runs[1][:n])
		}
	}
}

// The run ends while nodes are killed, paused or starting.
func TestRunMayEndInTheMiddleOfFaults(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	for range 3 {
		options := withFaults("echo", "kill", "pause")
		options.TimeLimit, options.NemesisInterval = 700*time.Millisecond, 30*time.Millisecond
		if out := measure(t, options); len(out.Results.Problems) != 0 {
			t.Errorf("problems %+v", out.Results.Problems)
		}
	}
}

func TestSkewAndDiskFaultsAreRefused(t *testing.T) {
	for fault, why := range map[string]string{"skew": "are processes", "disk": "use this machine's real disks"} {
		out := runIn(t, t.TempDir(), withFaults("echo", fault))
		if out.Err == nil || !strings.Contains(out.Err.Error(), "nemesis "+fault+": the nodes of the built-in engine "+why) || out.ExitStatus() != 2 {
			t.Errorf("got the error %v, want one that rejects %s because the nodes %s, and the exit status 2",
				out.Err, fault, why)
		}
	}
}

func TestAllIncarnationsAppendToOneLog(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	options := withFaults("echo", "kill")
	options.Args, options.Faults.Kill.Targets = []string{"child"}, []string{"all"}
	// Each incarnation must live long enough to write.
	options.TimeLimit, options.NemesisInterval = 5*time.Second, time.Second
	out := measure(t, options)
	text, err := os.ReadFile(filepath.Join(out.Meta.Dir, stored.LogDir, "n0.log"))
	if incarnations := strings.Count(string(text), "child "); err != nil || incarnations != 1+strings.Count(killsOf(out.History), `"n0":"started"`) {
		t.Errorf("the log has %d incarnations, %v; the nemesis did %s", incarnations, err, killsOf(out.History))
	}
}

func killsOf(h history.History) string {
	var all []string
	for _, op := range h {
		if op.Process == history.Nemesis {
			all = append(all, op.F+string(op.Value))
		}
	}
	return strings.Join(all, " ")
}
