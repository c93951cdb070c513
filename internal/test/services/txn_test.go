package services

import (
	"slices"
	"testing"

	"eddy/internal/test/eddytest"
	"eddy/internal/workloadkit/txn"
	"eddy/testbench"
	"eddy/workload/checker"
)

// faultyTransactions returns the options of a run with faults that do not erase a node's memory.
func faultyTransactions(seed uint64, models ...string) testbench.Options {
	o := eddytest.FaultyOptions("txn-rw-register", seed, "partition", "loss", "duplicate", "reorder", "pause")
	o.ConsistencyModels, o.Rate, o.Strict = models, 60, true
	return o
}

func TestTransactionsAreServedThroughPartitions(t *testing.T) {
	t.Parallel()
	for _, strategy := range []string{"transactions", "writes"} {
		o := eddytest.FaultyOptions("txn-rw-register", 1, "partition", "loss", "duplicate", "reorder")
		o.ConsistencyModels, o.Availability, o.Rate, o.NodeCount = []string{"read-uncommitted"}, "total", 60, 3
		outcome := eddytest.Simulate(t, o, "--strategy "+strategy)
		if outcome.Results.Valid != checker.Valid || outcome.Results.Availability.OKFraction != 1 {
			t.Errorf("%s: got %v, %v, want a valid run in which every operation succeeds",
				strategy, outcome.Results.Valid, outcome.Results.Availability)
		}
	}
}

// Applying writes one by one provides read uncommitted isolation. The checker must report the anomaly that violates
// read committed (G1b), whereas the level that Maelstrom officially checks in challenge 6b allows it.
func TestSingleWritesAreCaughtAsIntermediateReads(t *testing.T) {
	t.Parallel()
	caught := 0
	for seed := range uint64(3) {
		o := faultyTransactions(seed, "read-committed")
		o.NodeCount, o.Rate = 3, 40
		outcome := eddytest.Simulate(t, o, "--strategy writes")
		w := outcome.Results.Workload.(*txn.Results)
		if slices.Contains(w.AnomalyTypes, "G1b") {
			if caught++; caught == 1 {
				o.ConsistencyModels = []string{"read-uncommitted"}
				if again := eddytest.Simulate(t, o, "--strategy writes"); again.Results.Valid != checker.Valid {
					t.Errorf("seed %d, read uncommitted: %v", seed, again.Results.Valid)
				}
			}
		}
		for _, name := range w.AnomalyTypes {
			if name != "G1b" {
				t.Errorf("seed %d: %s", seed, name)
			}
		}
		if w.DivergedCount > 0 {
			t.Errorf("seed %d: %d keys diverged", seed, w.DivergedCount)
		}
	}
	if caught == 0 {
		t.Error("three seeds did not catch it")
	}
}

// Nodes that never communicate with each other pass all of Maelstrom's checks in challenges 6a and 6b.
func TestNodesThatKeepWritesToThemselvesAreFoundAfterRecovery(t *testing.T) {
	t.Parallel()
	o := faultyTransactions(1, "read-uncommitted")
	outcome := eddytest.Simulate(t, o, "--strategy local")
	w := outcome.Results.Workload.(*txn.Results)
	if outcome.Results.Valid != checker.Invalid || len(w.AnomalyTypes) != 0 || w.DivergedCount == 0 {
		t.Errorf("%v, %v, %d keys diverged", outcome.Results.Valid, w.AnomalyTypes, w.DivergedCount)
	}
	o.NodeCount, o.Nemesis, o.ConsistencyModels = 1, nil, nil
	if alone := eddytest.Simulate(t, o, "--strategy local"); alone.Results.Valid != checker.Valid {
		t.Errorf("alone it is not strictly serializable: %v", alone.Results.Workload)
	}
}

// Without a journal, a killed node loses the writes that it had not yet sent to any peer, but the nodes still agree on
// the remaining writes.
func TestNodesAgreeAfterKills(t *testing.T) {
	t.Parallel()
	for seed := range faultySeeds() {
		o := eddytest.FaultyOptions("txn-rw-register", seed, "kill", "partition", "loss", "duplicate", "reorder")
		o.ConsistencyModels, o.Rate = []string{"read-uncommitted"}, 60
		o.Faults.Kill.Targets = []string{"one"}
		outcome := eddytest.Simulate(t, o, "--strategy transactions")
		w := outcome.Results.Workload.(*txn.Results)
		if w.DivergedCount > 0 || outcome.Run.Net.Harm.LostWithNode == 0 {
			t.Errorf("seed %d: %d keys diverged, %+v", seed, w.DivergedCount, outcome.Run.Net.Harm)
		}
	}
}
