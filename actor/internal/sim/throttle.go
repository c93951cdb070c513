package sim

import (
	"slices"

	"eddy/actor/internal/kernel"
)

// This file holds the back-pressure of simulated mailboxes with the policy Grow. The kernel's throttle.go explains it.

func (q *queue) isCongested() bool {
	return q.actor.Overflow() == kernel.Grow && q.queued > q.actor.Capacity() && !q.actor.IsAbandoned()
}

// listIfCongested makes a congested mailbox known to the edge.
func (q *queue) listIfCongested() {
	if !q.listed && q.isCongested() {
		root := rootOf(q.actor.System())
		q.listed, root.congested = true, append(root.congested, q)
	}
}

// startLap returns a function that reports whether a sender to receiver has waited long enough for q.
func (q *queue) startLap(receiver *queue) (isOver func() bool) {
	end, over := q.taken+uint64(q.queued), false
	return func() bool {
		isExempt := q.actor.Phase() == kernel.Restarting && (q != receiver || !q.actor.BacksOff())
		over = over || q.taken >= end || !q.isCongested() || isExempt
		return over
	}
}

// Throttle runs the simulation for a sender that drives it. The input of a host passes this message, and waits before
// its next one. Other events and steps cannot wait.
func (q *queue) Throttle(caller *kernel.Caller) (expired bool) {
	sim, root := q.simulator, rootOf(q.actor.System())
	sim.ordering.readCongestion()
	root.congested = slices.DeleteFunc(root.congested, func(other *queue) bool {
		other.listed = other.isCongested()
		return !other.listed
	})
	if len(root.congested) == 0 || sim.running != nil || q.pausedHost() != nil || q.actor.HasEnded() {
		return false
	}
	sim.ordering.touchAll()
	var laps []func() bool
	for _, other := range root.congested {
		other.throttling()
		switch isOver := other.startLap(q); {
		case isOver():
		case sim.entering != nil && sim.ordering == nil:
			other.blockInput(sim.entering, isOver)
		case !sim.inEvent:
			laps = append(laps, isOver)
		}
	}
	for _, isOver := range laps {
		if !isOver() {
			sim.runUntil(func() bool { return isOver() || checkExpiry(caller) })
			q.resumeSend()
		}
	}
	return len(laps) > 0 && checkExpiry(caller)
}

// AwaitWork defers the next input of the host until the lap ends or makes no progress.
func (h *Host) AwaitWork(lap *kernel.WorkLap) {
	sim := h.simulator
	if sim.entering != h || sim.ordering != nil {
		return
	}
	h.blockedOn++
	patience := &cancelToken{}
	lap.OnDone = func() {
		lap.OnDone = nil
		sim.events.cancel(patience)
		h.unblock()
	}
	var wait func()
	wait = func() {
		sim.cancellableAt(kernel.Later(sim.time, kernel.WorkPatience), patience, func() {
			if lap.HasAdvanced() {
				wait()
			} else {
				lap.OnDone()
			}
		})
	}
	wait()
}
