//go:build check

package planted

import (
	"context"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster/action"
	"eddy/internal/explain/again"
	"eddy/internal/explain/claim"
	"eddy/internal/sweeps"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
)

func (s *scenario) simulation(o testbench.Options) sim.Simulation {
	return sim.Simulation{Programs: s.program}.With(o)
}

func TestShrinkingKeepsALostUpdateApartFromAStaleRead(t *testing.T) {
	s, shrunk := scenario{workload: "g-counter", program: racyCounter}, 0
	for seed := range uint64(4) {
		o := s.options(seed + 1)
		if both, _, failed := s.explanations(t, o); !failed || both[1].Cause.Mechanism != claim.LostUpdate {
			continue
		}
		smallest, _ := sweeps.Shrink(t.Context(), s.simulation(o), "wrong sums", func(int, *testbench.Options) {})
		if both, _, _ := s.explanations(t, smallest.Options); both[1].Cause.Mechanism != claim.LostUpdate {
			t.Errorf("seed %d: the shrunk run has another cause: %s", o.Seed, both[1])
		}
		if smallest.Options.TimeLimit < o.TimeLimit {
			shrunk++
		}
	}
	if shrunk == 0 {
		t.Error("no run with a lost update was shrunk")
	}
}

// With two nodes the run would take hours, so Shrink returns only if it interrupts that run.
func TestShrinkingInterruptsARunAtItsDeadline(t *testing.T) {
	s := scenario{workload: "g-counter", program: func(n *node) func(*message) {
		if len(n.nodes) == 2 {
			n.every(time.Nanosecond, func() {})
		}
		return storedCounter(n)
	}}
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	smallest, _ := sweeps.Shrink(ctx, s.simulation(s.options(1)), "wrong sums", func(int, *testbench.Options) {})
	if smallest.Options.NodeCount == 2 {
		t.Error("an interrupted run was accepted")
	}
}

func TestShrunkRunNamesOnlyTheFaultsThatItNeeds(t *testing.T) {
	s := scenario{workload: "g-set", program: centralSet}
	o := s.options(1)
	actions, err := action.Parse("1s kill n0; 1.2s restart n0; 3s kill n1; 3.2s restart n1")
	if err != nil {
		t.Fatal(err)
	}
	o.Actions, o.IndependentStreams, o.ClientTimeout = actions, true, 500*time.Millisecond
	if text := again.Decisions(s.simulation(o)); !strings.Contains(text, "n0") || strings.Contains(text, "n1") {
		t.Errorf("want only the kill of n0, got %q", text)
	}
	both, _, _ := s.explanations(t, o)
	both[0].expect(t, want{rule: "needed kill", mechanism: claim.Kill, facts: `n0 \D+ 1\.000 s`})
	both[1].expect(t, want{})
}

func TestFaultThatOnlyChangesTheAnomaliesIsNoCause(t *testing.T) {
	s := scenario{workload: "txn-list-append", program: forgetfulLists, nodes: 1}
	without := s.options(1)
	without.IndependentStreams = true
	with := without
	var err error
	if with.Actions, err = action.Parse("1s kill n0; 1.2s restart n0"); err != nil {
		t.Fatal(err)
	}
	a, b := s.simulation(with).Run(), s.simulation(without).Run()
	if first, second := sim.Failure(&a), sim.Failure(&b); first == second || second == "" {
		t.Fatalf("the runs must fail in different ways, not as %q and %q", first, second)
	}
	if text := again.Decisions(s.simulation(with)); strings.Contains(text, "n0") {
		t.Errorf("got %q, want no mention of n0", text)
	}
}
