package contract

import "eddy/actor"

// checkCleanups checks that the cleanups of an incarnation run once, in reverse order, after its other steps and its
// children, and before the next incarnation or the termination.
func (x *index) checkCleanups(l *life) {
	for n, i := range l.incarnations {
		isOver := n+1 < len(l.incarnations) || l.terminated != absent
		if isOver && len(i.cleanups) != l.cleanups {
			x.report(memory, "the cleanups of an incarnation do not all run once", i.constructed)
		}

		for k, at := range i.cleanups {
			e := x.events[at]
			isNext := e.incarnation == n && int(e.value) == l.cleanups-1-k
			if !isNext || at < l.ended(n) || at > l.terminated {
				x.report(memory, "a cleanup runs out of order", at)
			}
			for _, child := range l.children {
				gone := min(child.terminated, child.abandoned)
				if child.spawn.incarnation == n && !x.neverStarts(child) && gone > at {
					x.report(memory, "a cleanup runs before a child has terminated", child.path, at)
				}
			}
		}
	}
}

// checkStopResult checks that a termination has an error if the actor has panicked in Stopped or afterwards, or has not
// handled a message that was sent before its stop. The system's stop must then fail too.
func (x *index) checkStopResult(l *life) {
	if l.terminated == absent {
		return
	}
	if err := x.events[l.terminated].err; err != nil {
		bySystem := l.parent == nil && len(l.stops) == 0 && l.escalated == absent
		if bySystem && x.systemStopped != absent && x.events[x.systemStopped].err == nil {
			x.report(stopping, "the stop of the system hides a failure", l.terminated)
		}
		return
	}

	for _, i := range l.steps {
		if e := x.events[i]; i > l.stopped && e.kind == left && !e.ok {
			x.report(stopping, "a termination hides a panic", i, l.terminated)
		}
	}
	for _, it := range l.inbox {
		if at := it.first(refused); at != absent && x.events[at].err == actor.ErrStopped && it.sent() < x.mayStopAt(l) {
			x.report(stopping, "a termination hides that a message was not handled", at, l.terminated)
		}
	}
}

// checkWorkIsNotLost checks that work without a result is reported, and that an ordinary stop calls all queued work.
func (x *index) checkWorkIsNotLost(it *indexedItem) {
	l := x.lives[it.from]
	if it.first(resolved) != absent || l.terminated == absent || x.hurried {
		return
	}

	if !l.lostWork {
		x.report(noSilentLoss, "work is discarded without a report", it.first(invoked))
	}
	if it.first(invoked) < l.stopped && x.neverFailed(l) && it.first(worked) > l.terminated {
		x.report(stopping, "a stop does not finish the queued work", it.first(invoked), l.terminated)
	}
}

// checkThrottle checks that SendWait and Call, to any actor, do not send while the messages that were queued before
// them still exceed the capacity of a mailbox with the policy Grow, unless its actor has been abandoned. The bound on a
// backlog follows from this; see throttle.go in the kernel.
func (x *index) checkThrottle(l *life) {
	if !x.neverFailed(l) {
		return
	}
	limit := max(l.capacity, 1)
	if !x.sequential {
		// A live mailbox allows one entry for its marker, and its actor may have taken a message whose handler has not
		// begun yet.
		limit += 2
	}

	for _, it := range x.items {
		if !x.wasThrottled(it) {
			continue
		}
		// A live parent releases the senders before it records that it has abandoned the actor.
		sent := it.sent()
		mayBeAbandoned := !x.sequential && x.mayBeOverdue(l, sent)
		if l.abandoned < sent || mayBeAbandoned {
			continue
		}

		waiting := 0
		for _, other := range l.inbox {
			if h := other.first(handled); other.sent() < it.first(invoked) && h > sent && h != absent {
				waiting++
			}
		}
		if waiting > limit {
			x.report(backPressure, "SendWait or Call does not wait for a backlog", l.path, it.first(invoked), sent)
		}
	}
}

// wasThrottled reports whether an item has entered a mailbox, and had to wait for the system's backlog first. For a
// send to a sink, the history does not show whether the program has called SendWait.
func (x *index) wasThrottled(it *indexedItem) bool {
	if it.kind == call {
		return it.first(handled) != absent
	}
	d, known := x.delivery(it)
	return known && d == actor.Accepted && it.waits && !it.to.isSink() && !x.cannotWait(it)
}
