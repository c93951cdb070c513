package services

import (
	"slices"
	"testing"
	"time"

	"eddy/internal/cluster/nemesis"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
	"eddy/workload/set"
	"eddy/workload/uniqueids"
)

func faultySeeds() uint64 { return testscale.Size(1, 1, 2, 4) }

// This is the purpose of --ack cumulative: a node that restarts with no state is sent everything again, so the only
// values that are lost are those that no other node had.
func TestCumulativeAcknowledgementKeepsWhatOutlivesAKill(t *testing.T) {
	t.Parallel()
	forgotten, killed := 0, int64(0)
	for _, strategy := range []string{
		"--strategy flood --topology tree:3 --ack cumulative", "--strategy origin --ack cumulative", "--strategy detour --ack cumulative", "--strategy batch",
		"--strategy batch --topology line --interval 100ms", "--strategy batch --topology clusters:3 --batch-bytes 8", "--strategy batch --topology mesh --mailbox 1",
	} {
		t.Run(strategy, func(t *testing.T) {
			for seed := range 2 * faultySeeds() {
				o := eddytest.FaultyOptions("broadcast", seed, "kill", "partition", "loss", "duplicate", "reorder")
				o.Faults.Kill.Targets, o.KillsForget = []string{nemesis.TargetOne, nemesis.TargetMinority}, true
				// With two nodes, two kills within one partition destroy every copy, which leaves nothing to check.
				o.NodeCount = max(o.NodeCount, 3)
				outcome := eddytest.Simulate(t, o, strategy)
				set := outcome.Results.Workload.(*set.Results)
				if outcome.Results.Valid != checker.Valid {
					t.Errorf("seed %d, %d nodes: %v, %d lost, %d forgotten of %d, problems %+v", seed, o.NodeCount, outcome.Results.Valid, set.LostCount, set.ForgottenCount, set.AttemptCount, outcome.Results.Problems)
				}
				forgotten += set.ForgottenCount
				killed += outcome.Run.Net.Harm.LostWithNode
			}
		})
	}
	if forgotten == 0 || killed == 0 {
		t.Errorf("the kills took %d values and %d messages along: they were no test", forgotten, killed)
	}
}

// A node may restart when no client will send it a request and no neighbour has anything new. It must then send the
// first message itself, or it never gets its values back. The runs with these seeds end in that situation.
func TestANodeThatComesBackToSilenceIsGivenEverything(t *testing.T) {
	t.Parallel()
	for _, seed := range []uint64{195, 201, 208, 211, 271} {
		o := testbench.Defaults(eddy.Workloads)
		o.Workload, o.Seed, o.NodeCount, o.Concurrency = "broadcast", seed, 2, "2n"
		o.Rate, o.TimeLimit, o.LatencyMs = 20, 15*time.Second, 20
		o.Nemesis, o.NemesisInterval, o.KillsForget = []string{"kill"}, 3*time.Second, true
		o.Faults.Kill.Targets = []string{nemesis.TargetOne, nemesis.TargetMinority}
		outcome := eddytest.Simulate(t, o, "--strategy batch")
		set := outcome.Results.Workload.(*set.Results)
		if outcome.Results.Valid != checker.Valid || set.ForgottenCount == set.AttemptCount {
			t.Errorf("seed %d: %v, %d lost, %d forgotten of %d", seed, outcome.Results.Valid, set.LostCount, set.ForgottenCount, set.AttemptCount)
		}
	}
}

// Nodes compare their sets after a restart, whatever their acknowledgements.
func TestKillsLoseNoSharedValueWithoutCumulativeAcknowledgements(t *testing.T) {
	t.Parallel()
	for seed := range 2 * faultySeeds() {
		o := eddytest.FaultyOptions("broadcast", seed, "kill")
		o.Faults.Kill.Targets, o.KillsForget = []string{nemesis.TargetOne}, true
		for _, strategy := range []string{"--strategy batch --ack each", "--strategy flood --topology line --ack none"} {
			if valid := eddytest.Simulate(t, o, strategy).Results.Valid; valid != checker.Valid {
				t.Errorf("%s, seed %d: %v", strategy, seed, valid)
			}
		}
	}
}

func TestUniqueIDsSurviveWrongClocksAndKills(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		strategy string
		faults   []string
	}{
		{"--strategy counter", []string{"skew", "kill", "pause", "partition"}},
		{"--strategy snowflake", []string{"skew", "pause", "partition"}},
		{"--strategy snowflake", []string{"kill", "pause"}},
		{"--strategy snowflake --data simulated", []string{"skew", "kill", "disk", "pause", "partition"}},
	} {
		vacuous, seeds := uint64(0), 3*faultySeeds()
		for seed := range seeds {
			o := eddytest.FaultyOptions("unique-ids", seed, c.faults...)
			o.Rate, o.NemesisInterval, o.Faults.Skew.Max = 200, 500*time.Millisecond, 5*time.Second
			outcome := eddytest.Simulation(t, o, c.strategy).Run()
			ids := outcome.Results.Workload.(*uniqueids.Results)
			if slices.Contains(c.faults, nemesis.FaultDisk) && sim.Vacuous(&outcome) && ids.DuplicatedCount == 0 {
				vacuous++ // A failed disk blocks a node until it is killed.
				continue
			}
			if outcome.Results.Valid != checker.Valid || ids.AcknowledgedCount < 50 {
				t.Errorf("%s, seed %d: %v, %d ids, %d twice, problems %+v", c.strategy, seed, outcome.Results.Valid, ids.AcknowledgedCount, ids.DuplicatedCount, outcome.Results.Problems)
			}
		}
		if vacuous > seeds/4 {
			t.Errorf("%s: %d of %d seeds proved nothing", c.strategy, vacuous, seeds)
		}
	}
}

// Every network fault that loses messages must expose a strategy that has no acknowledgements.
func TestFaultsFindWhatDoesNotRetransmit(t *testing.T) {
	t.Parallel()
	for _, fault := range []string{"partition", "loss"} {
		found := false
		for seed := uint64(0); seed < 20 && !found; seed++ {
			o := eddytest.FaultyOptions("broadcast", seed, fault)
			found = eddytest.Simulate(t, o, "--strategy flood --topology line --ack none").Results.Valid == checker.Invalid
		}
		if !found {
			t.Errorf("%s: not found in 20 seeds", fault)
		}
	}
}
