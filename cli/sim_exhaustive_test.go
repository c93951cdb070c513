package cli

import (
	"math"
	"strings"
	"testing"
	"time"

	"eddy/internal/cli/searches"
	"eddy/internal/sweeps/search"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
)

// scope returns the options for a small exhaustive search of a workload.
func scope(workload string, faults ...string) testbench.Options {
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.Seed, o.NodeCount, o.OperationCount, o.TimeLimit, o.Nemesis = workload, 1, searches.ScopeNodes, searches.ScopeOperations, searches.ScopeTime, faults
	return o
}

// firstFailure performs an exhaustive search until a run fails. Below the level deep, it limits the number of runs.
func firstFailure(s sim.Simulation, faults int) (failure string, e *search.Exhaustive, runs int) {
	e = search.NewExhaustive(faults)
	most := int(testscale.Size(200, 200, 1000, math.MaxInt64))
	for more := true; more && runs < most; more = e.Next() {
		runs++
		if failure = failureOf(s, e); failure != "" {
			return failure, e, runs
		}
	}
	return "", e, runs
}

// failureOf executes the current run of a search and returns a short description of its failure, or "" if it did not
// fail.
func failureOf(s sim.Simulation, e *search.Exhaustive) string {
	c := s.Config(nil)
	c.Choose = e.Choose
	out := sim.Run(s.Options, c)
	if e.Blocked() || sim.Vacuous(&out) {
		return ""
	}
	return sim.Failure(&out)
}

func TestAnExhaustiveSearchFindsARaceAndProvesItsMend(t *testing.T) {
	t.Parallel()
	s := eddytest.Simulation(t, scope("txn-list-append"), "--strategy chunks --bug blind-root")
	failure, e, runs := firstFailure(s, 0)
	if failure == "" {
		t.Fatalf("a lost update is not found in %d runs", runs)
	}
	o := s.Options
	o.Order = e.Order()
	found := s.With(o).Run()
	if sim.Failure(&found) != failure {
		t.Errorf("--order %s gives %q, not %q", o.Order, sim.Failure(&found), failure)
	}
	smallest, _ := searches.Shrink(s.With(o), failure, quiet)
	if out := smallest.Run(); sim.Failure(&out) != failure || len(smallest.Options.Order) > len(o.Order) {
		t.Errorf("--order %s was shrunk to %s, which gives %q", o.Order, smallest.Options.Order, sim.Failure(&out))
	}
	if failure, _, runs = firstFailure(eddytest.Simulation(t, scope("txn-list-append"), "--strategy chunks"), 0); failure != "" || runs < 10 {
		t.Errorf("without the bug: %q after %d runs", failure, runs)
	}
}

func TestAnExhaustiveSearchLosesAMessage(t *testing.T) {
	t.Parallel()
	const flags = "--strategy flood --ack none"
	if failure, _, runs := firstFailure(eddytest.Simulation(t, scope("broadcast", "loss"), flags), 1); failure != "values lost" {
		t.Errorf("%q after %d runs", failure, runs)
	}
	if failure, _, runs := firstFailure(eddytest.Simulation(t, scope("broadcast", "loss"), flags), 0); failure != "" {
		t.Errorf("without a fault: %q after %d runs", failure, runs)
	}
}

func TestADrawnOrderDependsOnTheSeedAlone(t *testing.T) {
	t.Parallel()
	o := scope("lin-kv", "loss", "kill", "duplicate", "latency")
	o.Concurrency, o.OperationCount, o.TimeLimit = "2n", 20, time.Second
	s := eddytest.Simulation(t, o, "")
	a, b := s.Run(), s.Run()
	if len(a.History) != len(b.History) || a.Run.Elapsed != b.Run.Elapsed {
		t.Error("a seed has two runs")
	}
	written := s.With(sim.Ordered(o, s.Config(nil))).Run()
	if len(a.History) != len(written.History) || a.Run.Elapsed != written.Run.Elapsed {
		t.Errorf("the order that was written down makes another run: %d entries and %d", len(a.History), len(written.History))
	}
}

func TestSearchWithoutAnEstimateSaysWhenItStops(t *testing.T) {
	t.Parallel()
	text := eddytest.Output(t, "sim echo --search exhaustive --stalls on --seeds 3 --seed 1 --no-store --quiet")
	if !strings.Contains(text, "no estimate of their number, and the search stops after 3 runs") {
		t.Errorf("want a note that there is no estimate and that the search stops after 3 runs, got:\n%s", text)
	}
}
