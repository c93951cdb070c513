package services

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/workload/checker"
)

// mailboxCases lists every service, with the strategies that differ in their actors or in their use of rpc.
var mailboxCases = []struct{ workload, strategy string }{
	{"echo", ""},
	{"unique-ids", ""},
	{"broadcast", ""},
	{"broadcast", "--strategy flood --topology given"},
	{"broadcast", "--strategy paced"},
	{"g-set", "--strategy paced --topology clusters:2 --data simulated"},
	{"g-counter", ""},
	{"g-counter", "--strategy seq-kv"},
	{"pn-counter", "--strategy seq-kv --read owners"},
	{"pn-counter", "--strategy seq-kv --write behind"},
	{"kafka", ""},
	{"kafka", "--strategy owner --data simulated"},
	{"kafka", "--strategy cas"},
	{"kafka", "--strategy fallback"},
	{"txn-rw-register", ""},
	{"txn-list-append", ""},
	{"txn-list-append", "--strategy chunks"},
	{"lin-kv", "--data simulated"},
	{"lock", ""},
}

// drawOverrides returns random mailbox settings for each of the actors.
func drawOverrides(rng *rand.Rand, paths []string) (all []string) {
	for _, path := range paths {
		all = append(all, fmt.Sprintf("%s:mailbox=%d,overflow=%s,service-time=%dus", path, []int{1, 1, 2, 3, 16}[rng.IntN(5)],
			[]string{"reject", "drop-newest", "drop-oldest"}[rng.IntN(3)], 500*rng.IntN(3)))
	}
	return all
}

// Requests may fail when mailboxes are full, but no reply may be wrong, and the service must keep working.
func TestNoMailboxSettingMakesAServiceWrong(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	for _, c := range mailboxCases {
		t.Run(c.workload+" "+c.strategy, func(t *testing.T) {
			t.Parallel()
			checkDrawnMailboxes(t, c.workload, c.strategy, testscale.Sweep(1, 1, 3, 8))
		})
	}
}

// checkDrawnMailboxes runs a service with the mailbox settings that each seed draws.
func checkDrawnMailboxes(t *testing.T, workload, strategy string, seeds iter.Seq[uint64]) {
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.NodeCount, o.Rate, o.TimeLimit = workload, 5, 40, 3*time.Second
	o.Concurrency, o.LatencyMs, o.Strict = "2n", 5, true
	if workload == "txn-rw-register" {
		o.ConsistencyModels = []string{"read-committed"}
	}

	paths := actorPaths(t, o, strategy)
	for seed := range seeds {
		o.Seed, o.Overrides = seed, drawOverrides(rand.New(rand.NewPCG(seed, 0)), paths)
		out := eddytest.Simulation(t, o, strategy).Run()
		stats := out.Results.Stats
		if out.Err != nil || out.Results.Valid != checker.Valid || stats.OKCount < stats.Count/8 {
			t.Errorf("seed %d with --actor %q: %v, valid: %v, %d of %d operations succeeded, %v",
				seed, o.Overrides, out.Err, out.Results.Valid, stats.OKCount, stats.Count, out.Results.Problems)
		}
	}
}

// In these runs, final acquires that are retried at a round interval would always find a tick in the replica's mailbox.
// With the first seed, most operations would fail, and with the second, a lock would seem to be stuck.
func TestFinalAcquiresDoNotKeepInStepWithATicker(t *testing.T) {
	t.Parallel()
	checkDrawnMailboxes(t, "lock", "", slices.Values([]uint64{2790002, 2790200}))
}

// In this run, probes sent at a round interval would always be evicted from the replica's mailbox by its ticker's
// messages.
func TestProgressProbesDoNotKeepInStepWithATicker(t *testing.T) {
	t.Parallel()
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.Seed, o.NodeCount, o.Rate, o.TimeLimit = "lock", 6, 5, 40, 3*time.Second
	o.Concurrency, o.LatencyMs, o.Strict = "2n", 5, true
	o.Overrides = []string{
		"locks:mailbox=1,overflow=reject,service-time=1ms", "replica:mailbox=1,overflow=drop-oldest,service-time=1ms",
		"rpc:mailbox=1,overflow=drop-oldest,service-time=500us", "ticker:mailbox=1,overflow=drop-oldest",
	}
	if results := eddytest.Simulate(t, o, "").Results; results.Valid != checker.Valid {
		t.Errorf("valid: %v, problems: %v", results.Valid, results.Problems)
	}
}

// actorPaths returns the paths of the actors that the nodes spawn in a run, except for stdout, whose policy is fixed.
func actorPaths(t *testing.T, o testbench.Options, strategy string) (paths []string) {
	for line := range strings.Lines(string(eddytest.Files(t, eddytest.Simulation(t, o, strategy))["trace"])) {
		if f := strings.Fields(line); len(f) > 3 && f[3] == "spawn" && f[2] != "stdout" {
			paths = append(paths, f[2])
		}
	}
	slices.Sort(paths)
	if len(paths) == 0 {
		t.Fatal("no actor was spawned")
	}
	return slices.Compact(paths)
}
