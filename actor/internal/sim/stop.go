package sim

import (
	"slices"
	"time"

	"eddy/actor/internal/kernel"
)

// This file holds what a simulation adds to the stop of a system, which waits until the actors are idle.

// maxStopSteps is the number of steps that a stop may take without any time passing. Handlers take no virtual time, so
// the timeout of the stop would otherwise never end an actor that messages itself for ever.
const maxStopSteps = 10_000_000

// stops follows the systems that are stopping.
type stops struct {
	pending []pendingStop
	at      time.Duration // the time of the most recent step
	steps   int           // the number of steps at that time
	isStuck bool          // steps has reached its limit, and no deadline has come since
}

type pendingStop struct {
	system   *kernel.System
	deadline time.Duration
}

// BeginningStop implements [kernel.Auditor].
func (sim *Simulator) BeginningStop(s *kernel.System, deadline time.Duration) {
	sim.ordering.operate()
	rootOf(s).touch(aspectStop)
	sim.stops.pending = append(sim.stops.pending, pendingStop{s, deadline})
}

// ReadingStop implements [kernel.Auditor].
func (sim *Simulator) ReadingStop(s *kernel.System) {
	if sim.ordering != nil {
		rootOf(s).read(aspectStop)
	}
}

// stopNeedsTime is called before the step of an actor. It reports whether the next event must run first, so that time
// passes until the deadline of a stop.
func (sim *Simulator) stopNeedsTime() bool {
	s := &sim.stops
	if len(s.pending) == 0 {
		return false
	}

	before := len(s.pending)
	s.pending = slices.DeleteFunc(s.pending, func(p pendingStop) bool {
		return p.deadline <= sim.time || p.system.HasStopped()
	})
	if len(s.pending) < before || (s.at != sim.time && !s.isStuck) {
		*s = stops{pending: s.pending, at: sim.time}
	}

	s.steps++
	s.isStuck = s.steps > maxStopSteps
	if !s.isStuck {
		return false
	}
	at, found := sim.events.next()
	return found && !slices.ContainsFunc(s.pending, func(p pendingStop) bool { return p.deadline < at })
}

// holdUntilIdle delays a check for idleness until nothing else can happen. No program can observe its position among the
// messages, so a search need not try any other.
func (o *ordering) holdUntilIdle(to *kernel.Actor, e kernel.Envelope) {
	o.held = append(o.held, event{isCheck: true, run: func() { to.Admit(e, kernel.Sender{}) }})
}

// releaseHeld delivers the oldest check, in a step that could not have come any earlier in any order.
func (r *exploredRun) releaseHeld() {
	o := r.ordering
	o.events = append(o.events, o.held[0])
	o.held = o.held[1:]
	o.list()
	r.take()

	o.idles++
	o.search.AfterAll()
}

// isCheckNext reports whether the actor's next entry is a check for idleness.
func (q *queue) isCheckNext() bool {
	return q.Entries.Len() > 0 && q.Entries.All()[0].Signal.IsIdleCheck()
}
