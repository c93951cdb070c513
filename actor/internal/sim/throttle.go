package sim

import (
	"slices"

	"eddy/actor/internal/kernel"
)

// This file holds the back-pressure of simulated mailboxes with the policy Grow. The kernel's throttle.go explains it.

func (q *queue) isCongested() bool {
	return q.actor.Overflow() == kernel.Grow && q.queued > q.actor.Capacity() && !q.actor.IsAbandoned()
}

// listIfCongested makes a congested mailbox known to the senders outside the actors.
func (q *queue) listIfCongested() {
	if !q.listed && q.isCongested() {
		root := rootOf(q.actor.System())
		root.congested = append(root.congested, q)
		q.listed = true
	}
}

// startBarrier returns a function that reports whether a sender to receiver has waited long enough for q.
func (q *queue) startBarrier(receiver *queue) (isOver func() bool) {
	end := q.taken + uint64(q.queued)
	over := false
	return func() bool {
		over = over || q.taken >= end || !q.isCongested() || q.onlySlowsDown(receiver)
		return over
	}
}

// onlySlowsDown reports whether q is restarting, and a sender to receiver cannot wait for the end of that.
func (q *queue) onlySlowsDown(receiver *queue) bool {
	return q.actor.Phase() == kernel.Restarting && (q != receiver || !q.actor.BacksOff())
}

// pause runs the simulation for a sender that a restart slows down.
func (sim *Simulator) pause(caller *kernel.Caller) {
	isOver := false
	sim.At(kernel.Later(sim.time, kernel.RestartPause), func() { isOver = true })
	sim.runUntil(func() bool { return isOver || checkExpiry(caller) })
}

// Throttle runs the simulation for a sender that drives it. The input of a host passes this message, and waits before
// its next one. A handler in SendWait waits for its receiver alone. Other events and steps cannot wait.
func (q *queue) Throttle(caller *kernel.Caller) (expired bool) {
	sim := q.simulator
	isHandler := sim.acting() != nil && !sim.acting().IsWorker()
	if caller == nil && isHandler && sim.ordering == nil { // A search must choose each step itself.
		q.throttleHandler()
		return false
	}

	sim.ordering.readCongestion()
	congested := q.congestedQueues()
	if len(congested) == 0 || sim.running != nil || q.pausedHost() != nil || q.actor.HasEnded() {
		return false
	}

	sim.ordering.touchAll()
	type barrier struct {
		of     *queue
		isOver func() bool
	}
	var barriers []barrier
	for _, other := range congested {
		other.throttling()
		isOver := other.startBarrier(q)
		switch {
		case sim.entering != nil && sim.ordering == nil:
			if !isOver() {
				other.blockInput(sim.entering, isOver)
			}
		case !sim.inEvent:
			barriers = append(barriers, barrier{other, isOver})
		}
	}

	var restarting *queue
	for _, b := range barriers {
		caller.HeldUpBy(b.of.actor)
		if !b.isOver() {
			sim.runUntil(func() bool { return b.isOver() || checkExpiry(caller) })
			q.resumeSend()
		}
		if checkExpiry(caller) {
			return true
		}
		if b.of.onlySlowsDown(q) && b.of.queued-b.of.actor.Capacity() > b.of.pauses {
			b.of.pauses++
			restarting = b.of
		}
	}

	if restarting == nil {
		return false
	}
	caller.HeldUpBy(restarting.actor)
	sim.pause(caller)
	q.resumeSend()
	return checkExpiry(caller)
}

// throttleHandler lets the actor of a congested mailbox take steps while a handler waits for it in SendWait.
func (q *queue) throttleHandler() {
	isOver := q.startBarrier(q)

	// An actor that is in a step is the sender, or waits for it. Live actors would deadlock, and CheckRules has reported
	// the call. Nor can the sender wait for a paused host or a restart, because time must not pass inside a step.
	for !isOver() && !q.stepping && q.pausedHost() == nil {
		if !q.progressForSender() {
			return
		}
	}
}

// progressForSender runs the actor for a moment while a sender waits for it, and reports whether it had anything to do.
func (q *queue) progressForSender() bool {
	switch {
	case !q.outbox.isEmpty():
		q.outbox.flush(q.simulator)
	case q.hasWork():
		q.step(wholeStep)
		if q.hasWork() {
			q.makeReady()
		}
	default:
		return false
	}
	return true
}

func (q *queue) Owner() *kernel.Actor { return q.actor }

// Length hides the backlog if a search chooses the steps, because the search does not see a node read it.
func (q *queue) Length() int {
	if q.ordered != nil {
		return 0
	}
	return q.Len()
}

func (q *queue) Watch(wake func()) { q.watcher = wake }
func (q *queue) Taken() int        { return q.watchedTakes }

// wakeWatcher is called when the queue has become shorter.
func (q *queue) wakeWatcher() {
	if wake := q.watcher; wake != nil {
		q.watcher = nil
		q.watchedTakes++
		wake()
	}
}

func (q *queue) Congested(to []kernel.Gauge) []kernel.Gauge {
	if q.ordered != nil {
		return to
	}
	for _, other := range q.congestedQueues() {
		if other.actor.Phase() != kernel.Restarting || !other.actor.BacksOff() {
			to = append(to, other)
		}
	}
	return to
}

// congestedQueues returns the congested mailboxes of the actor's system, and removes the others from the list.
func (q *queue) congestedQueues() []*queue {
	root := rootOf(q.actor.System())
	root.congested = slices.DeleteFunc(root.congested, func(other *queue) bool {
		other.listed = other.isCongested()
		return !other.listed
	})
	return root.congested
}
