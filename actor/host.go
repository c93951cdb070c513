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
	deferredCalls  []func()    // functions that were passed to Enter during the pause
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
	if h.simulator.ordering.touchAll(); !h.paused {
		h.paused = true
		h.simulator.pausedHosts++
	}
}

// Resume ends a pause. Actors receive the queued messages in order of arrival, and the timers that became due. The
// functions that were passed to [Host.Enter] during the pause run immediately.
func (h *Host) Resume() {
	if h.simulator.ordering.touchAll(); !h.paused {
		return
	}
	h.paused = false
	h.simulator.pausedHosts--
	h.simulator.ready = append(h.simulator.ready, h.deferredActors...)
	calls := h.deferredCalls
	h.deferredActors, h.deferredCalls = nil, nil
	for _, call := range calls {
		h.Enter(call)
	}
}

// Paused reports whether the host is paused.
func (h *Host) Paused() bool { return h.paused }

// Enter calls f immediately or, if the host is paused, when it resumes. Use it to deliver external input, such as a
// network message, to the host. Deferred functions run in the order in which they were passed to Enter.
func (h *Host) Enter(f func()) {
	if h.paused {
		h.deferredCalls = append(h.deferredCalls, f)
		return
	}
	f()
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
