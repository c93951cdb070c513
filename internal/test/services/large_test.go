package services

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/set"
)

// large returns the options of a short run with 300 nodes. That is too many for the default topology to be a star, and
// more than the bench initialises at one time.
func large(seed uint64) testbench.Options {
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.Seed, o.NodeCount = "broadcast", seed, 300
	o.Rate, o.TimeLimit, o.LatencyMs = 100, 5*time.Second, 100
	return o
}

// Each of the 300 nodes is sent a batch every 500 ms and acknowledges every third one. That is about 800 messages per
// second, for 100 operations. The values themselves, their hops between the 17 hubs, and the acknowledgements of those
// hops add more messages. The 300 final reads also count as operations.
func TestAClusterOfHundredsTakesFewMessagesByDefault(t *testing.T) {
	t.Parallel()
	eddytest.Long(t)
	for seed := range testscale.Size(1, 1, 1, 2) {
		outcome := eddytest.Simulate(t, large(seed), "")
		set := outcome.Results.Workload.(*set.Results)
		if outcome.Results.Valid != checker.Valid || set.StableCount != set.AttemptCount || set.AttemptCount < 200 {
			t.Errorf("seed %d: %v, %d of %d values everywhere", seed, outcome.Results.Valid, set.StableCount, set.AttemptCount)
		}
		if metric := *outcome.Results.Net.Servers.MsgsPerOp; metric > 11 {
			t.Errorf("seed %d: %.2f server messages per op, want at most 11", seed, float64(metric))
		}
		if longest := set.StableLatencies.MaxMs; longest > 900 {
			t.Errorf("seed %d: %d ms until the last value is everywhere, want at most three hops and two intervals, 100 and 500 ms", seed, longest)
		}
	}
}

func TestClustersOfHubsLoseNothingToFaultsThatSpareMemory(t *testing.T) {
	t.Parallel()
	for _, c := range testscale.Cases([]struct {
		nodes    int
		strategy string
	}{{36, "--topology clusters:6"}, {300, ""}}, 1) {
		t.Run(fmt.Sprintf("%d nodes %s", c.nodes, c.strategy), func(t *testing.T) {
			seeds := faultySeeds()
			if c.nodes > 100 {
				seeds = 1
			}
			for seed := range seeds {
				o := eddytest.FaultyOptions("broadcast", seed, "partition", "loss", "duplicate", "reorder", "pause")
				o.NodeCount, o.Concurrency = c.nodes, "1n"
				outcome := eddytest.Simulate(t, o, c.strategy)
				set := outcome.Results.Workload.(*set.Results)
				if outcome.Results.Valid != checker.Valid || set.StableCount != set.AttemptCount || set.AttemptCount < 50 {
					t.Errorf("seed %d: %v, %d of %d values everywhere", seed, outcome.Results.Valid, set.StableCount, set.AttemptCount)
				}
			}
		})
	}
}

// A hub that has lost its state is sent everything again, by its own nodes and by the other hubs, and its nodes lose
// nothing.
func TestAHubThatWasKilledIsToldWhatAnybodyHas(t *testing.T) {
	t.Parallel()
	for seed := range faultySeeds() {
		o := eddytest.FaultyOptions("broadcast", seed, "kill", "partition")
		o.NodeCount, o.Concurrency, o.KillsForget = 16, "1n", true
		o.Faults.Kill.Targets = []string{"minority"} // killing all nodes would leave no value to check
		outcome := eddytest.Simulate(t, o, "--topology clusters:4")
		set := outcome.Results.Workload.(*set.Results)
		if outcome.Results.Valid != checker.Valid || set.StableCount < 50 {
			t.Errorf("seed %d: %v, %d of %d values everywhere", seed, outcome.Results.Valid, set.StableCount, set.AttemptCount)
		}
	}
}

func TestASeedFixesALargeCluster(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t)
	o := large(7)
	o.TimeLimit, o.Recovery = time.Second, 2*time.Second
	one, again := eddytest.Files(t, eddytest.Simulation(t, o, "")), eddytest.Files(t, eddytest.Simulation(t, o, ""))
	for name, text := range one {
		if string(text) != string(again[name]) {
			t.Errorf("%s differs from run to run", name)
		}
	}
	if text := string(one[stored.MessagesFile]); strings.Count(text, `"type":"topology"`) != o.NodeCount {
		t.Errorf("the topology was sent %d times, want once to each of %d nodes", strings.Count(text, `"type":"topology"`), o.NodeCount)
	}
}
