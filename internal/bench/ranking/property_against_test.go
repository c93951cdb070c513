package ranking_test

// This file has the property tests of the comparison of two benchmarks.

import (
	"math/rand/v2"
	"strings"
	"testing"

	"eddy/internal/bench/ranking"
	"eddy/internal/test/testscale"
)

func TestTwoSamplesOfOneDistributionAreRarelyWorse(t *testing.T) {
	draws := map[bool]int{} // by whether the nodes are processes
	worse := map[bool]int{}
	for seed := range testscale.Sweep(600, 2000, 2000, 50_000) {
		rng := rand.New(rand.NewPCG(seed, 1))
		before := drawBenchmark(rng)

		// An invalid run or a finding is no noise: if the earlier benchmark had none, a single one counts.
		before.failures = 0
		before.findings = 0

		after := before
		after.sample = 1
		after.runs = pick(rng, before.runs, before.runs, 1+rng.IntN(8), 40)
		if rng.IntN(2) == 0 {
			before, after = after, before
		}

		draws[before.processes]++
		if strings.HasPrefix(after.sweep().Against(before.sweep()), "Got worse") {
			worse[before.processes]++
		}
	}

	for processes, n := range draws {
		t.Logf("processes %v: %d of %d comparisons got worse", processes, worse[processes], n)
		if 20*worse[processes] > n {
			t.Error("want at most 5 %")
		}
	}
}

func TestDoubledLatencyIsFoundWithThreeSimulatedRunsAgainstAHundred(t *testing.T) {
	for seed := range testscale.Sweep(50, 200, 200, 2000) {
		rng := rand.New(rand.NewPCG(seed, 2))
		before := benchmark{seed: rng.Uint64(), runs: 3, noise: pick(rng, 0.002, 0.05, 0.1)}
		after := before
		after.sample = 1
		after.runs = 100
		if rng.IntN(2) == 0 {
			before, after = after, before
		}

		runs := after.runsOf(nil)
		firstSeed := pick[uint64](rng, 1, 1000) // The benchmarks may have no seed in common.
		for n := range runs {
			runs[n].Seed = firstSeed + uint64(n)
			runs[n].Metrics[ranking.MedianMs] *= 2
		}

		doubled := ranking.Sweep{Rows: []ranking.Row{ranking.Collect(nil, runs)}}
		text := doubled.Against(before.sweep())
		if first, _, _ := strings.Cut(text, "."); !strings.HasPrefix(first, "Got worse") || !strings.Contains(first, "median latency") {
			t.Errorf("seed %d: want the median latency to get worse, got:\n%s", seed, text)
		}
	}
}
