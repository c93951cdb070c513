package actor

import "time"

// Host is a simulated machine: an [Executor] inside a [Simulator]. The systems on a host share a clock, which can be
// skewed, and can be paused together. Systems that are created on the Simulator itself never have these faults.
//
// Like its Simulator, a Host belongs to one goroutine. Its methods must be called between the Simulator's steps, either
// from an event ([Simulator.At]) or by the caller of Step or Run.
type Host struct {
	executor
	simulator      *Simulator
	clockOffset    time.Duration // offset of the host's time of day from the simulator's
	paused         bool
	deferredActors []*simQueue // actors that became runnable during the pause
	deferredCalls  []func()    // functions that were passed to Enter while the host was paused or its input was blocked
	blockedOn      *simQueue   // the full mailbox for which the host's input waits, or nil
}

// executor is embedded instead of the Simulator, so that the Simulator's own methods are not promoted to Host.
type executor = Executor

// NewHost returns a running host with the Simulator's time of day.
func (sim *Simulator) NewHost() *Host { return &Host{executor: sim, simulator: sim} }

// SetClock sets the host's time of day ahead of the Simulator's, or behind it for a negative value. It changes Now
// only: Elapsed and timers use the monotonic clock.
func (h *Host) SetClock(ahead time.Duration) {
	h.simulator.ordering.touchAll()
	h.clockOffset = ahead
}

// Pause suspends the host as SIGSTOP suspends a process. Until [Host.Resume] is called, none of its actors handles a
// message and none of their timers fires. Messages to its actors are queued.
func (h *Host) Pause() {
	h.simulator.ordering.touchAll()
	if !h.paused {
		h.paused = true
		h.simulator.pausedHosts++
	}
}

// Resume ends a pause. Actors receive the queued messages in order of arrival, and the timers that became due. The
// functions that were passed to [Host.Enter] during the pause run immediately.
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
	for len(h.deferredCalls) > 0 && !h.paused && h.blockedOn == nil {
		call := h.deferredCalls[0]
		h.deferredCalls[0], h.deferredCalls = nil, h.deferredCalls[1:]
		h.Enter(call)
	}
}

// Paused reports whether the host is paused.
func (h *Host) Paused() bool { return h.paused }

// Enter calls f immediately or, if the host is paused, when it resumes. Use it to deliver external input, such as a
// network message, to the host. Deferred functions run in the order in which they were passed to Enter.
//
// The functions stand for one goroutine that reads the host's input. If f calls [Ref.SendWait] on a full mailbox whose
// actor has a service time, the mailbox takes that message, and later functions are deferred until the actor has made
// space for it.
func (h *Host) Enter(f func()) {
	if h.paused || h.blockedOn != nil {
		h.deferredCalls = append(h.deferredCalls, f)
		return
	}
	sim := h.simulator
	defer func(outer *Host) { sim.entering = outer }(sim.entering)
	sim.entering = h
	f()
}

// blockInput defers the input of a host until the mailbox of q no longer exceeds its capacity.
func (q *simQueue) blockInput(h *Host) {
	if h.blockedOn == nil {
		h.blockedOn, q.blocked = q, append(q.blocked, h)
	}
}

// releaseInput lets the hosts that are blocked on q continue, if its mailbox has space for their messages.
func (q *simQueue) releaseInput() {
	if len(q.blocked) == 0 || q.queued > int(q.actor.box.capacity) {
		return
	}
	for _, h := range q.blocked {
		q.simulator.At(q.simulator.time, func() {
			h.blockedOn = nil
			h.enterDeferred()
		})
	}
	q.blocked = nil
}

func (h *Host) now() time.Time { return h.executor.now().Add(h.clockOffset) }

// deferIfPaused reports whether the actor's host is paused. If so, it defers the actor until the host resumes.
func (sim *Simulator) deferIfPaused(actor *simQueue) bool {
	h := actor.pausedHost()
	if h == nil {
		return false
	}
	h.deferredActors = append(h.deferredActors, actor)
	return true
}

// pausedHost returns the actor's host if it is paused, and otherwise nil.
func (q *simQueue) pausedHost() *Host {
	if h, _ := q.actor.id.sys.exec.(*Host); h != nil && h.paused {
		return h
	}
	return nil
}
