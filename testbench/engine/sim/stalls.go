package sim

import (
	"fmt"
	"slices"
	"time"

	"eddy/internal/actorkit/stalls"
	"eddy/testbench"
)

// stall makes the session's simulator stall its actors according to plan.
func (s *Session) stall(plan stalls.Plan) {
	s.staller = stalls.NewStaller(plan, s.seed, s.runner.LongestStall())
	s.control.Stall(func(node, path string) time.Duration {
		d := s.staller.Delay(s.simulator.Elapsed(), node, path, s.runner.StallsFor())
		if d > 0 {
			s.runner.Stalled(d)
		}
		return d
	})
}

// reseedAtNewTime makes the order in which actors run at each moment independent of earlier moments, so that removing a
// stall does not change the rest of the run.
func (s *Session) reseedAtNewTime() {
	if at, more := s.simulator.Next(); more && at > s.simulator.Elapsed() {
		s.simulator.Reseed(s.seed ^ uint64(at))
	}
}

// noteStalls adds the session's stalls to its result.
func (s *Session) noteStalls(run *testbench.Run) {
	run.Actors.Waited = s.control.Waited()
	if s.staller == nil {
		return
	}

	run.Stalls = testbench.Stalls{Made: s.staller.Made, Count: s.staller.Count, Longest: s.staller.Longest}
	for _, unused := range s.staller.Unused() {
		if !run.Interrupted && s.broken == nil {
			warning := fmt.Sprintf("The stall of %s on %s had no effect: no matching actor ran enough steps after %v.",
				unused.Path, unused.Node, unused.From)
			run.Warnings = append(run.Warnings, warning)
		}
	}
}

// planOf returns the plan of stalls and bursts for o, which must be valid.
func planOf(o *testbench.Options) stalls.Plan {
	plan, _ := stalls.Parse(o.Stalls, o.Seed)
	return plan
}

// withPlan returns o with a different plan of stalls and bursts. The operations and faults keep their random numbers.
func withPlan(o testbench.Options, plan stalls.Plan) testbench.Options {
	o.Stalls = plan.String()
	o.IndependentStreams = o.IndependentStreams || plan.IsZero()
	return o
}

// fewerStalls returns variants of o with neither stalls nor bursts, with only one of the two, and with smaller bursts.
func fewerStalls(o testbench.Options) (all []testbench.Options) {
	plan := planOf(&o)
	if plan.IsZero() {
		return nil
	}

	plain := o
	plain.Stalls = stalls.Off
	all = append(all, plain, withPlan(o, stalls.Plan{}))
	if plan.Burst > 0 && (plan.Random || len(plan.Listed) > 0) {
		onlyBursts := stalls.Plan{Burst: plan.Burst}
		onlyStalls := stalls.Plan{Random: plan.Random, Listed: plan.Listed}
		all = append(all, withPlan(o, onlyBursts), withPlan(o, onlyStalls))
	}
	if plan.Burst > 2 {
		smallerBursts := stalls.Plan{Random: plan.Random, Listed: plan.Listed, Burst: max(2, plan.Burst/2)}
		all = append(all, withPlan(o, smallerBursts))
	}
	return all
}

// stallsMax is the maximum number of stalls that a shrunk run lists. A run with more is described by its seed instead.
const stallsMax = 12

// ShrinkStalls searches for the smallest set of actor stalls with which a run still fails, and lists them in the
// returned options. It calls fails at most triesMax times, and calls config for each run that it executes itself.
func ShrinkStalls(
	o testbench.Options, config func() Config, triesMax int, fails func(testbench.Options) bool,
) testbench.Options {
	plan := planOf(&o)
	hasStalls := plan.Random || len(plan.Listed) > 0
	if !hasStalls || o.Ordered() {
		return o
	}

	tries := 0
	try := limited(triesMax, &tries, fails)
	with := func(list []stalls.Stall) testbench.Options {
		return withPlan(o, stalls.Plan{Burst: plan.Burst, Listed: list})
	}
	failsWith := func(list []stalls.Stall) bool { return try(with(list)) }

	kept := Run(o, config()).Run.Stalls.Made
	if len(kept) == 0 || !failsWith(kept) {
		return o
	}
	kept = minimal(kept, failsWith)

	// A stall may matter only because it delays the later ones.
	for i := 0; i < len(kept) && len(kept) <= 2*stallsMax; i++ {
		rest := slices.Delete(slices.Clone(kept), i, i+1)
		for j := i; j < len(rest); j++ {
			if rest[j].From > kept[i].From {
				rest[j].From = max(kept[i].From, rest[j].From-kept[i].For)
			}
		}
		if len(rest) > 0 && failsWith(rest) {
			kept = rest
			i--
		}
	}
	if len(kept) > stallsMax {
		return o
	}

	for i := range kept {
		for _, simplify := range []func(*stalls.Stall){
			func(s *stalls.Stall) { s.For = min(s.For, time.Millisecond) },
			func(s *stalls.Stall) { s.From = s.From.Truncate(time.Millisecond) },
		} {
			next := slices.Clone(kept)
			simplify(&next[i])
			if next[i] != kept[i] && failsWith(next) {
				kept = next
			}
		}
	}
	return with(kept)
}
