package sim

import (
	"slices"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/goroutine"
	"eddy/internal/actorkit/imbalance"
	"eddy/internal/actorkit/orders"
	"eddy/internal/actorkit/schedule"
	"eddy/internal/actorkit/stdlog"
)

// Control returns the controls through which the test bench schedules the actors.
func (sim *Simulator) Control() schedule.Control { return &control{sim: sim} }

// control implements [schedule.Control], through which the test bench schedules a simulator's actors.
type control struct {
	sim   *Simulator
	steps []schedule.Step
}

func (c *control) Stall(delay func(system, path string) time.Duration) { c.sim.stallFor = delay }
func (c *control) Order(search *orders.Search) {
	c.sim.ordering = newOrdering(c.sim, search, new(coroutines))
}
func (c *control) Take(i int)   { c.sim.ordering.take(c.sim.ordering.choices[i]) }
func (c *control) Waited() bool { return c.sim.waited }

func (c *control) TakesTime() bool { return c.sim.serviceTime > 0 || c.sim.hasSlowActor }

func (c *control) Loads(system string) (all []imbalance.Load) {
	s := c.sim.systems[system]
	if s == nil {
		return nil
	}

	pending := s.Root().Children()
	for len(pending) > 0 {
		a := pending[0]
		all = append(all, imbalance.Load{
			Node:    system,
			Path:    a.Path(),
			Handled: int64(a.Received()),
			Busy:    queueOf(a).busy,
		})
		pending = append(pending[1:], a.Children()...)
	}
	return all
}

func (c *control) CaptureLog() stdlog.Sink {
	stdlog.Capture()
	c.sim.logSink = c.sim.logLine
	c.sim.strays = &strays{creator: goroutine.Current(), helpers: goroutine.NewLocal[Simulator]()}
	return c.sim.logSink
}

func (c *control) Close() {
	c.sim.closed = true
	if o := c.sim.ordering; o != nil && o.current == nil { // Otherwise a handler is still blocked.
		o.finishSteps()
		o.pool.close()
	}
	c.sim.releaseCoroutines()
}

func (c *control) Inspect(at time.Duration, system, path string) {
	c.sim.ensureInvariants().inspected = &kernel.Step{At: at, System: system, Path: path}
}

func (c *control) Steps() []schedule.Step {
	o := c.sim.ordering
	automatic := func(c choice) bool {
		return c.kind == eventRuns || (c.kind == actorSteps && c.actor.actor.Overflow() == kernel.Wait)
	}
	for {
		o.list()
		i := slices.IndexFunc(o.choices, automatic)
		if i < 0 {
			break
		}
		o.take(o.choices[i])
	}

	c.steps = c.steps[:0]
	for _, next := range o.choices {
		a := next.actor.actor
		c.steps = append(c.steps, schedule.Step{
			ID:     o.offer(next).ID,
			System: a.System().Name(),
			Path:   a.Path(),
			What:   next.describe(omitContents),
		})
	}
	return c.steps
}

func (c *control) PassTime() bool {
	o := c.sim.ordering
	_, found := c.sim.events.next()
	if found {
		o.idles++
		o.take(choice{kind: timePasses})
	}
	return found
}
