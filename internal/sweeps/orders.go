package sweeps

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"

	"eddy/internal/actorkit/stalls"
	"eddy/internal/explain"
	"eddy/internal/sweeps/search"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/history"
	"eddy/workload/report"
)

// Orders is an exhaustive search over the message orders of an ordered run. It tries the orders with the fewest faults
// first, and stops at the first failure. If [testbench.Options.Stalls] is set, it also tries every order of the actors'
// steps.
type Orders struct {
	Base      sim.Simulation
	FaultsMax int // maximum number of faults in a run
	RunsMax   int
	// Run, if not nil, executes and checks each run instead of Base. It must take the Choose and Steps fields of its
	// configuration from the given search.
	Run func(*search.Exhaustive) Verdict
}

// Tried describes the progress or the result of an exhaustive search.
type Tried struct {
	Failure  string          // the failure that was found; empty if there was none
	Order    testbench.Order // the order of the failed run
	Runs     int
	Faults   int     // the highest limit on faults that the search has reached
	Differ   int     // number of distinct orders found at the full limit on faults
	Estimate float64 // estimated total number of runs
	Whole    bool    // every run within the bounds was executed
	Diverged bool    // the same choices gave two different runs, so the search could not continue
}

// Probes is the number of random runs that are executed first, to estimate the total number of runs.
const Probes = 100

// TooMany reports whether the estimated number of runs is so far above RunsMax that the search stops after the probes.
func (o Orders) TooMany(estimate float64) bool {
	const margin = 10 // Estimates for large searches are rough.
	return !o.OfActors() && estimate > margin*float64(o.RunsMax)
}

// OfActors reports whether the search also varies the order of the actors' steps. In that case the number of runs
// cannot be estimated.
func (o Orders) OfActors() bool {
	plan, _ := stalls.Parse(o.Base.Options.Stalls, o.Base.Options.Seed)
	return plan.Random
}

// NotVaried returns a note that lists the client operations, which the seed fixes and the search does not vary. It
// calls run to execute one run with the given options.
func (o Orders) NotVaried(run explain.Again) string {
	options := o.Base.Options
	options.Order = testbench.Order{0}

	var names []string
	for _, op := range run(options, testbench.Discard{}).History {
		if op.Type == history.Invoke && !op.Final && op.Process != history.Nemesis {
			names = append(names, report.OneLine(op.F))
		}
	}
	return fmt.Sprintf("Seed %d chose the operations %s. Other seeds choose different operations.",
		options.Seed, strings.Join(names, ", "))
}

// Explore performs the search and calls took after each run. It stops early if ctx is done.
func (o Orders) Explore(ctx context.Context, took func(*Tried)) (t Tried) {
	o.probe(ctx, &t)
	if t.Failure != "" || o.TooMany(t.Estimate) {
		return t
	}

	for t.Faults = range o.FaultsMax + 1 {
		t.Whole = false
		if ctx.Err() == nil {
			o.enumerate(ctx, &t, took)
		}
		if !t.Whole {
			return t
		}
	}
	return t
}

// probe executes [Probes] random runs, and sets t.Estimate from them.
func (o Orders) probe(ctx context.Context, t *Tried) {
	e := search.NewExhaustive(o.FaultsMax)
	random := rand.New(rand.NewPCG(o.Base.Options.Seed, 0))
	e.Probe(random)

	o.each(e, Probes, t, func() bool {
		t.Estimate += e.Estimate() / Probes
		e.Probe(random)
		return ctx.Err() == nil
	})
}

// enumerate executes the orders that have at most t.Faults faults. It sets t.Whole if it has executed all of them.
func (o Orders) enumerate(ctx context.Context, t *Tried, took func(*Tried)) {
	e := search.NewExhaustive(t.Faults)
	o.each(e, o.RunsMax-t.Runs, t, func() bool {
		t.Runs++
		t.Diverged = e.Steps().Diverged() && ctx.Err() == nil
		if t.Diverged {
			return false
		}

		if e.Steps().Restarts() {
			t.Differ = 0
		} else if !e.Blocked() && t.Faults == o.FaultsMax {
			t.Differ++
		}
		took(t)

		t.Whole = !e.Next()
		return !t.Whole && ctx.Err() == nil
	})
}

// each executes up to count runs in the orders that e chooses. It stops at the first failure, and calls next after
// every other run.
func (o Orders) each(e *search.Exhaustive, count int, t *Tried, next func() (goOn bool)) {
	runs := Runs{Plan: func(int) sim.Simulation { return o.Base }, Choose: e.Choose, Steps: e.Steps()}
	for range count {
		var v Verdict
		if o.Run != nil {
			v = o.Run(e)
		} else {
			v = runs.one(0)
		}

		if v.Failed() && !e.Blocked() {
			t.Failure = v.Failure
			t.Order = e.Order()
			return
		}
		if !next() {
			return
		}
	}
}
