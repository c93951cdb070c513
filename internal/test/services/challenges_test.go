package services

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/internal/cli/cmdline"
	"eddy/internal/cluster/machine"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/workload/checker"
)

func TestEveryChallengeIsMetInVirtualTime(t *testing.T) {
	t.Parallel()
	testscale.DeepOnly(t) // TestEveryChallengeHasARowAndMeetsItsTargets tries one seed.
	for _, number := range eddy.ChallengeNumbers() {
		for seed := range uint64(3) {
			o, c := eddytest.ChallengeOptions(t, number, seed)
			outcome := eddytest.Simulate(t, o, strings.Join(c.StrategyOn(false), " "))
			if outcome.Results.Valid != checker.Valid {
				t.Errorf("challenge %s, seed %d: %+v", number, seed, outcome.Results)
			}
			for _, target := range c.Targets {
				metric, _ := target.Measure(outcome.Results)
				t.Logf("challenge %s, seed %d: %s %.4g", number, seed, target.Name, metric)
				if !target.Met(outcome.Results) {
					t.Errorf("challenge %s, seed %d: %s is %.4g, not below %g", number, seed, target.Name, metric, target.Below)
				}
			}
		}
	}
}

// A busy machine adds a few hundred milliseconds to the maximum latency, so meeting the targets is not enough.
func TestEfficientBroadcastKeepsItsMargin(t *testing.T) {
	t.Parallel()
	eddytest.Long(t)
	for number, bounds := range map[string][]float64{ // in the order of the targets: messages per op, median, maximum
		"3d": {3, 270, 300},
		"3e": {1, 700, 1400},
	} {
		for seed := range testscale.Sweep(1, 1, 3, 100) {
			o, c := eddytest.ChallengeOptions(t, number, seed)
			o.Jitter = machine.Jitter // The command gives a challenge a machine's timing.
			results := eddytest.Simulate(t, o, strings.Join(c.StrategyOn(false), " ")).Results
			if results.Valid != checker.Valid {
				t.Errorf("challenge %s, seed %d: %+v", number, seed, results)
			}

			for i, bound := range bounds {
				target := c.Targets[i]
				metric, measured := target.Measure(results)
				if !measured || metric >= bound {
					t.Errorf("challenge %s, seed %d: %s is %.4g, want less than %g", number, seed, target.Name, metric, bound)
				}
			}
		}
	}
}

// Stored runs and remote workers have only the arguments, so the run is made from those.
func TestKafkasChallengesAssignOnceInEightOperations(t *testing.T) {
	t.Parallel()
	for _, number := range []string{"5a", "5b", "5c"} {
		official, _ := eddytest.ChallengeOptions(t, number, 1)
		o, _, err := cmdline.Parse(eddy.Workloads, cmdline.Arguments(official, nil))
		if err != nil {
			t.Fatal(err)
		}
		o.Seed, o.TimeLimit = 1, 2*time.Second
		h, assigns := eddytest.Simulate(t, o, "").History, 0
		for _, op := range h {
			if op.F == "assign" {
				assigns++
			}
		}
		if assigns < len(h)/10 || assigns > len(h)/7 {
			t.Errorf("challenge %s: %d of %d entries are of assigns, want one in 8", number, assigns, len(h))
		}
	}
}

func TestSharedListsChangeNoRun(t *testing.T) {
	t.Parallel()
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.Seed, o.NodeCount, o.Rate, o.TimeLimit, o.LatencyMs = "broadcast", 3, 3, 50, 10*time.Second, 10
	// Kills matter here because a restarted node returns its values in a different order.
	o.Nemesis, o.NemesisInterval = []string{"kill"}, 3*time.Second
	whole := eddytest.Simulate(t, o, "")
	o.ShareLists = 20
	shared := eddytest.Simulate(t, o, "")
	if whole.History.HasLists() || !shared.History.HasLists() {
		t.Fatal("only the second run shares lists")
	}
	if fmt.Sprint(shared.History.Whole()) != fmt.Sprint(whole.History) {
		t.Error("the histories differ")
	}
	a, _ := json.Marshal(whole.Results)
	if b, _ := json.Marshal(shared.Results); !bytes.Equal(a, b) {
		t.Errorf("the results are %s with shared lists, else %s", b, a)
	}
}

func TestOneStarCostsLittle(t *testing.T) {
	t.Parallel()
	o, c := eddytest.ChallengeOptions(t, "3d", 5)
	outcome := eddytest.Simulate(t, o, "--strategy batch --topology star")
	for _, target := range c.Targets {
		if !target.Met(outcome.Results) {
			t.Errorf("%s: missed", target.Name)
		}
	}
	if metric := *outcome.Results.Net.Servers.MsgsPerOp; metric > 3 {
		t.Errorf("%.2f server messages per op, want at most 3", float64(metric))
	}
}
