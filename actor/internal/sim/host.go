package sim

import (
	"slices"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/stdlog"
)

// Host is a simulated machine: an executor that differs from its Simulator by its clock, and can be paused.
type Host struct {
	kernel.Executor
	kernel.Auditor
	log            func(*kernel.Actor, stdlog.Line) bool // may be nil
	simulator      *Simulator
	clockOffset    time.Duration // offset of the host's time of day from the simulator's
	paused         bool
	deferredActors []*queue // actors that became runnable during the pause
	deferredCalls  []func() // functions that were passed to Enter while the host was paused or its input was blocked
	blockedOn      int      // the number of mailboxes and barriers for which the host's input waits
}

// NewHost returns a running host.
func (sim *Simulator) NewHost() *Host { return &Host{Executor: sim, Auditor: sim, simulator: sim} }

// SetClock sets the offset of the host's time of day.
func (h *Host) SetClock(ahead time.Duration) {
	h.simulator.ordering.touchAll()
	h.clockOffset = ahead
}

// Pause suspends the host's actors and its input.
func (h *Host) Pause() {
	h.simulator.ordering.touchAll()
	if !h.paused {
		h.paused = true
		h.simulator.pausedHosts++
	}
}

// Resume ends a pause.
func (h *Host) Resume() {
	h.simulator.ordering.touchAll()
	if !h.paused {
		return
	}

	h.paused = false
	h.simulator.pausedHosts--

	h.simulator.ready = append(h.simulator.ready, h.deferredActors...)
	h.deferredActors = nil
	h.enterDeferred()
}

// enterDeferred calls the deferred functions, until one of them pauses the host or blocks its input.
func (h *Host) enterDeferred() {
	for len(h.deferredCalls) > 0 && !h.paused && h.blockedOn == 0 {
		call := h.deferredCalls[0]
		h.deferredCalls[0] = nil
		h.deferredCalls = h.deferredCalls[1:]
		h.Enter(call)
	}
}

// Paused reports whether the host is paused.
func (h *Host) Paused() bool { return h.paused }

// Enter calls f as the goroutine that reads the host's input, as soon as that is neither paused nor blocked.
func (h *Host) Enter(f func()) {
	if h.paused || h.blockedOn > 0 {
		h.deferredCalls = append(h.deferredCalls, f)
		return
	}

	sim := h.simulator
	defer func(outer *Host) { sim.entering = outer }(sim.entering)
	sim.entering = h
	f()
}

// blockedInput is the input of a host that waits for one mailbox.
type blockedInput struct {
	host  *Host
	ready func() bool
}

// blockInput defers the input of a host until ready returns true, which a step of the actor must bring about.
func (q *queue) blockInput(h *Host, ready func() bool) {
	h.blockedOn++
	q.blocked = append(q.blocked, blockedInput{h, ready})
}

// unblock ends one of the waits of the input, after the current step.
func (h *Host) unblock() {
	h.simulator.At(h.simulator.time, func() {
		h.blockedOn--
		h.enterDeferred()
	})
}

// releaseInput lets the hosts continue that no longer have to wait for q.
func (q *queue) releaseInput() {
	if len(q.blocked) == 0 {
		return
	}
	q.blocked = slices.DeleteFunc(q.blocked, func(b blockedInput) bool {
		if !b.ready() {
			return false
		}
		b.host.unblock()
		return true
	})
}

func (h *Host) Now() time.Time { return h.simulator.Now().Add(h.clockOffset) }

// deferIfPaused reports whether the actor's host is paused. If so, it defers the actor until the host resumes.
func (sim *Simulator) deferIfPaused(actor *queue) bool {
	h := actor.pausedHost()
	if h == nil {
		return false
	}
	h.deferredActors = append(h.deferredActors, actor)
	return true
}

// pausedHost returns the actor's host if it is paused, and otherwise nil.
func (q *queue) pausedHost() *Host {
	if h, _ := q.actor.System().Executor().(*Host); h != nil && h.paused {
		return h
	}
	return nil
}
