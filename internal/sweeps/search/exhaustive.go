package search

import (
	"math/rand/v2"
	"slices"

	"eddy/internal/actorkit/orders"
	"eddy/testbench"
)

// Exhaustive enumerates the ordered runs within bounds, depth first. Each run starts from the beginning. Orders that
// differ only by swapping independent steps lead to the same states, so only one of them is executed; see package
// orders.
//
// The state that a message delivery or a fault touches is known in advance, and each such step is tried at every point
// where it is possible. Dropping and duplicating a message are independent of all other steps and are tried first, so
// they come directly after the message is sent. The state that an actor's step touches is known only afterwards, so the
// run must report it to [Exhaustive.Steps].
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

// choiceName identifies a choice across runs.
type choiceName struct {
	step         testbench.Step
	src, dest    string
	number, copy int
}

// NewExhaustive returns a search over all runs that have at most faultsMax faults.
func NewExhaustive(faultsMax int) *Exhaustive {
	return &Exhaustive{faultsMax: faultsMax, names: make(map[choiceName]orders.ID)}
}

// Steps returns the value for the Steps field of the current run's [eddy/testbench/engine/sim.Config].
func (e *Exhaustive) Steps() *orders.Search { return &e.steps }

// Choose is the function for the Choose field of the current run's [eddy/testbench/engine/sim.Config].
func (e *Exhaustive) Choose(choices []testbench.Choice) int {
	e.allowed = e.allowed[:0]
	for i := range choices {
		if !choices[i].Fault() || e.faults < e.faultsMax {
			e.allowed = append(e.allowed, i)
		}
	}
	slices.SortStableFunc(e.allowed, func(i, j int) int { return choices[i].Compare(&choices[j]) })

	e.offers = e.offers[:0]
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
		id = ^orders.ID(len(e.names)) // Actor IDs count up from 1, so these cannot collide with them.
		e.names[name] = id
	}
	return orders.Choice{ID: id, Eager: true, Mask: c.Touches}
}

// Blocked reports whether the current run was interrupted because every continuation is equivalent to another run.
func (e *Exhaustive) Blocked() bool { return e.steps.Blocked() }

// Order returns the order of the current run. It is never empty, because an empty order selects a random one.
func (e *Exhaustive) Order() testbench.Order {
	if order := e.order.Trimmed(); len(order) > 0 {
		return slices.Clone(order)
	}
	return testbench.Order{0}
}

// Next advances to the next run and reports whether there is one.
func (e *Exhaustive) Next() bool {
	e.beginRun()
	return e.steps.Next()
}

// Probe makes the next run a randomly chosen one.
func (e *Exhaustive) Probe(random *rand.Rand) {
	e.beginRun()
	e.steps.Probe(random)
}

// beginRun resets the state that belongs to the current run.
func (e *Exhaustive) beginRun() {
	e.faults = 0
	e.order = e.order[:0]
}

// Estimate returns the total number of runs, as estimated by the latest probe. The mean over many probes converges to
// the true number, unless the choices include the steps of actors.
func (e *Exhaustive) Estimate() float64 { return e.steps.Estimate() }
