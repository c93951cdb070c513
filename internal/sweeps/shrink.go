package sweeps

import (
	"context"
	"time"

	"eddy/internal/explain"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
)

// These limits keep shrinking cheap.
const (
	shrinkTriesMax = 200
	decideTriesMax = 600
	exactSeedsMax  = 100
	ShrinkTimeMax  = time.Minute
)

// Shrink looks for a smaller run that fails in the same way and for the same reason. It first reduces the options. Then
// it rewrites the faults as actions, if that is possible, and removes the stalls, actions and pauses that the failure
// does not need. It also returns the number of runs tried, and calls trying before each of them.
//
// Shrink stops after [ShrinkTimeMax] or when ctx is done, interrupting the run in progress.
func Shrink(
	ctx context.Context, s sim.Simulation, failure string, trying func(tries int, o *testbench.Options),
) (smallest sim.Simulation, tries int) {
	// Every attempt would run until it reached a limit.
	if failure == sim.CouldNotRun || failure == sim.TooMuchWork || failure == sim.Blocked {
		return s, 0
	}

	ctx, cancel := context.WithTimeout(ctx, ShrinkTimeMax)
	defer cancel()
	deadline, _ := ctx.Deadline()
	until := deadline // when the current phase must stop
	over := func() bool { return ctx.Err() != nil || time.Now().After(until) }

	config := func(o testbench.Options) sim.Config {
		c := s.With(o).Config(nil)
		c.Attend = func(run *testbench.Runner) {
			if over() {
				run.Interrupt()
			}
		}
		return c
	}
	run := func(o testbench.Options, to testbench.Recorder) testbench.Outcome {
		c := config(o)
		c.Recorder = to
		return sim.Run(o, c)
	}

	same := explain.SameCause(s.Options, run)
	fails := func(o testbench.Options) bool {
		if over() {
			return false
		}
		tries++
		trying(tries, &o)
		return same(o, func(out *testbench.Outcome) bool {
			return sim.Failure(out) == failure && !sim.Vacuous(out) && !out.Interrupted
		})
	}

	if s.Options.Ordered() {
		return s.With(sim.ShrinkOrder(s.Options, config(s.Options), decideTriesMax, fails)), tries
	}

	// Each phase leaves part of the remaining time for the later phases.
	until = deadline.Add(-time.Until(deadline) / 2)
	smaller, _ := sim.Shrink(sim.WithoutPauses(s.Options, fails), shrinkTriesMax, fails)
	if exact, found := withoutJitter(s.Options, smaller, fails); found {
		exact, _ = sim.Shrink(exact, shrinkTriesMax, fails)
		if !over() { // Otherwise it may still be large.
			smaller = exact
		}
	}

	until = deadline
	if s.Programs != nil {
		until = deadline.Add(-time.Until(deadline) / 3)
	}
	smaller = sim.WithoutPauses(smaller, fails)
	current := func() sim.Config { return config(smaller) }
	if !over() {
		smaller = sim.ShrinkStalls(smaller, current, decideTriesMax, fails)
	}
	if !over() {
		if decided, found := sim.Decide(smaller, current, decideTriesMax, fails); found {
			smaller = decided
		}
	}

	until = deadline
	if s.Programs != nil && !over() {
		smaller = sim.ShrinkPauses(smaller, current, decideTriesMax, fails)
	}
	return s.With(smaller), tries
}

// withoutJitter looks for a seed with which the original run fails with exact timing, if the shrunk run has kept both
// its jitter and its random faults. Without jitter, these faults hit other messages, so one seed does not show that the
// failure needs it.
func withoutJitter(
	original, shrunk testbench.Options, fails func(testbench.Options) bool,
) (o testbench.Options, found bool) {
	hasRandomFaults := len(shrunk.Nemesis) > 0 || shrunk.Loss != 0
	if shrunk.Jitter == 0 || !hasRandomFaults {
		return o, false
	}

	o = original
	o.Jitter = 0
	for range exactSeedsMax {
		if fails(o) {
			return o, true
		}
		o.Seed++
	}
	return o, false
}
