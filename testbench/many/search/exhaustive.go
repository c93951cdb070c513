package search

import (
	"math/rand/v2"
	"slices"

	"eddy/internal/orders"
	"eddy/testbench"
)

// Exhaustive enumerates the ordered runs within bounds, depth first. Each run starts from the beginning. Orders that
// differ only in swapped independent steps lead to the same states, so it makes only one of them; see package orders.
//
// What the delivery of a message or a fault touches is known beforehand, and each is tried wherever it is possible.
// Losing and copying a message are independent of everything and are tried first, so they come right after it was sent.
// What the step of an actor touches is known only afterwards, so the run must report it to [Exhaustive.Steps].
type Exhaustive struct {
	faultsMax int
	steps     orders.Search
	names     map[choiceName]orders.ID

	// These fields belong to the current run.
	faults  int
	order   testbench.Order
	allowed []int // the indexes of the choices within the bounds
	offers  []orders.Choice
}

// choiceName identifies a choice in all runs.
type choiceName struct {
	step         testbench.Step
	src, dest    string
	number, copy int
}

// NewExhaustive returns the search through all runs with at most faultsMax faults.
func NewExhaustive(faultsMax int) *Exhaustive {
	return &Exhaustive{faultsMax: faultsMax, names: make(map[choiceName]orders.ID)}
}

// Steps is the Steps of [eddy/testbench/engine/sim.Config] for the current run.
func (e *Exhaustive) Steps() *orders.Search { return &e.steps }

// Choose is the Choose of [eddy/testbench/engine/sim.Config] for the current run.
func (e *Exhaustive) Choose(choices []testbench.Choice) int {
	e.allowed, e.offers = e.allowed[:0], e.offers[:0]
	for i := range choices {
		if !choices[i].Fault() || e.faults < e.faultsMax {
			e.allowed = append(e.allowed, i)
		}
	}
	slices.SortStableFunc(e.allowed, func(i, j int) int { return choices[i].Compare(&choices[j]) })
	for _, i := range e.allowed {
		e.offers = append(e.offers, e.offer(&choices[i]))
	}
	chosen := e.steps.Choose(e.offers)
	if chosen < 0 {
		return -1
	}
	i := e.allowed[chosen]
	if choices[i].Fault() {
		e.faults++
	}
	if len(choices) > 1 {
		e.order = append(e.order, i)
	}
	return i
}

func (e *Exhaustive) offer(c *testbench.Choice) orders.Choice {
	if c.Step == testbench.StepActor {
		return orders.Choice{ID: orders.ID(c.Number)}
	}
	name := choiceName{c.Step, c.Src, c.Dest, c.Number, c.Copy}
	id, known := e.names[name]
	if !known {
		id = ^orders.ID(len(e.names)) // The IDs of actors count up from 1.
		e.names[name] = id
	}
	return orders.Choice{ID: id, Eager: true, Mask: c.Touches}
}

// Blocked reports whether the current run was interrupted because every continuation is equivalent to another run.
func (e *Exhaustive) Blocked() bool { return e.steps.Blocked() }

// Order returns the order of the current run. It is never empty, since an empty one means a random order.
func (e *Exhaustive) Order() testbench.Order {
	if order := e.order.Trimmed(); len(order) > 0 {
		return slices.Clone(order)
	}
	return testbench.Order{0}
}

// Next moves to the next run, and reports whether there is one.
func (e *Exhaustive) Next() bool {
	e.faults, e.order = 0, e.order[:0]
	return e.steps.Next()
}

// Probe moves to a random run.
func (e *Exhaustive) Probe(random *rand.Rand) {
	e.faults, e.order = 0, e.order[:0]
	e.steps.Probe(random)
}

// Estimate returns an estimate of the number of runs after a probe. The mean over many probes converges to that number,
// unless the steps of actors are among the choices.
func (e *Exhaustive) Estimate() float64 { return e.steps.Estimate() }
