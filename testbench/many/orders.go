package many

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"

	"eddy/internal/stalls"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/testbench/explain"
	"eddy/testbench/many/search"
	"eddy/workload/history"
	"eddy/workload/report"
)

// Orders makes every order of messages of an ordered run, those with few faults first, until one fails. If the run has
// [testbench.Options.Stalls], it also makes every order of the steps of its actors.
type Orders struct {
	Base      sim.Simulation
	FaultsMax int // in a run
	RunsMax   int
	// Run, if not nil, makes and judges each run in place of Base. It must take the Choose and Steps of its
	// configuration from the search.
	Run func(*search.Exhaustive) Verdict
}

// Tried is how far a search through all orders came.
type Tried struct {
	Failure  string          // of the run that failed; empty if none did
	Order    testbench.Order // of the run that failed
	Runs     int
	Faults   int     // most in one of these runs
	Differ   int     // orders that differ, of those with all faults
	Estimate float64 // of the number of runs that there are
	Whole    bool    // all runs were made
	Diverged bool    // the same choices have given two different runs, so the search could not continue
}

// Probes is how many runs are drawn first, to estimate how many there are.
const Probes = 100

// TooMany reports whether the search made no runs but the probes, because there are far more than it may make.
func (o Orders) TooMany(estimate float64) bool {
	const margin = 10 // estimates of large scopes are rough
	return !o.OfActors() && estimate > margin*float64(o.RunsMax)
}

// OfActors reports whether the search includes the steps of actors. The number of its runs cannot be estimated then.
func (o Orders) OfActors() bool {
	plan, _ := stalls.Parse(o.Base.Options.Stalls, o.Base.Options.Seed)
	return plan.Random
}

// NotVaried names the operations of the search, which its seed has fixed. run makes one run with the given options.
func (o Orders) NotVaried(run explain.Again) string {
	options := o.Base.Options
	options.Order = testbench.Order{0}
	var names []string
	for _, op := range run(options, testbench.Discard{}).History {
		if op.Type == history.Invoke && !op.Final && op.Process != history.Nemesis {
			names = append(names, report.OneLine(op.F))
		}
	}
	return fmt.Sprintf("Seed %d chose the operations %s. Other seeds choose others.", options.Seed, strings.Join(names, ", "))
}

// Make makes the runs until ctx ends, and calls took after each.
func (o Orders) Make(ctx context.Context, took func(*Tried)) (t Tried) {
	e := search.NewExhaustive(o.FaultsMax)
	random := rand.New(rand.NewPCG(o.Base.Options.Seed, 0))
	e.Probe(random)
	if o.each(e, Probes, &t, func() bool {
		t.Estimate += e.Estimate() / Probes
		e.Probe(random)
		return ctx.Err() == nil
	}); t.Failure != "" || o.TooMany(t.Estimate) {
		return t
	}
	for t.Faults = range o.FaultsMax + 1 {
		e, t.Whole = search.NewExhaustive(t.Faults), false
		if ctx.Err() == nil {
			o.each(e, o.RunsMax-t.Runs, &t, func() bool {
				t.Runs++
				if t.Diverged = e.Steps().Diverged() && ctx.Err() == nil; t.Diverged {
					return false
				}
				if e.Steps().Restarts() {
					t.Differ = 0
				} else if !e.Blocked() && t.Faults == o.FaultsMax {
					t.Differ++
				}
				took(&t)
				t.Whole = !e.Next()
				return !t.Whole && ctx.Err() == nil
			})
		}
		if !t.Whole {
			return t
		}
	}
	return t
}

// each makes runs in the orders that e chooses until one fails, and calls next after each valid one.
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
			t.Failure, t.Order = v.Failure, e.Order()
			return
		}
		if !next() {
			return
		}
	}
}
