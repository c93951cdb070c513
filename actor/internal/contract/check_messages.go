package contract

import (
	"errors"
	"slices"
	"time"

	"eddy/actor"
)

// This file checks the order and delivery of messages, and the capacities of mailboxes.

// checkHop checks that a request which is passed on is never refused, and is handled only if it was accepted.
func (x *index) checkHop(it *indexedItem) {
	d, _ := x.delivery(it)
	if it.first(refused) != absent || (d != actor.Accepted && it.first(handled) != absent) {
		x.report(noSilentLoss, "a forwarded request is refused, or handled although it was not accepted",
			it.first(returned))
	}
}

// checkSteps checks that the steps of an actor do not overlap, and belong to its current incarnation.
func (x *index) checkSteps(l *life) {
	current := -1
	for n, i := range l.steps {
		e := x.events[i]
		if (e.kind == left) != (n%2 == 1) {
			x.report(oneAtATime, "two steps of an actor overlap", l.steps[max(n-1, 0)], i)
			return
		}
		switch {
		case e.kind == left || e.kind == cleaned:
		case i > l.stopped || i > l.terminated:
			x.report(oneAtATime, "an actor takes a step after Stopped", i)
		case e.kind == constructed:
			current++
			if e.incarnation != current {
				x.report(supervision, "Context.Restarts is wrong", i)
			}
		case e.kind != stopped && (e.incarnation != current || i > l.ended(current)):
			x.report(oneAtATime, "an incarnation takes a step after its end", i)
		}
	}
}

// arrival is something that was sent to an actor and has been handled.
type arrival struct {
	from, until int // it entered the mailbox between these positions
	handled     int
}

// checkOrder checks that an actor handles messages, replies and notifications in the order in which they were sent.
func (x *index) checkOrder(l *life) {
	var all []arrival
	for _, i := range l.steps {
		e := x.events[i]
		switch it := x.byItem[e.item]; {
		case e.kind == handled:
			all = append(all, arrival{it.first(invoked), it.sent(), i})
		case e.kind != resolved:
		case it.kind == ask && (e.err == nil || e.err == errDeclined) && it.first(replying) != absent:
			all = append(all, arrival{it.first(replying), it.first(replied), i})
		case it.kind == watch && it.to != nil && x.lives[it.to].terminated != absent:
			all = append(all, arrival{x.lives[it.to].terminated, i, i})
		}
	}

	latest := arrival{from: -1} // the most recently sent arrival that has been handled
	for _, a := range all {
		if a.until < latest.from {
			x.report(order, "something is overtaken by what was sent later",
				a.until, latest.from, latest.handled, a.handled)
		}
		if a.from > latest.from {
			latest = a
		}
	}
}

// checkSend checks that what happened to a message agrees with the result of its send.
func (x *index) checkSend(it *indexedItem) {
	refusals := it.positions[refused]
	if len(refusals) > 1 {
		x.report(noSilentLoss, "a message is refused twice", refusals[0], refusals[1])
	}

	d, known := x.delivery(it)
	handledAt := it.first(handled)
	refusedAt := it.first(refused)
	var cause error
	if refusedAt != absent {
		cause = x.events[refusedAt].err
	}
	panicked := it.left != absent && !x.events[it.left].ok

	// Each case relies on the earlier ones not applying, and those from panicked on see only accepted messages. An
	// event that has not happened has the position absent, so in comparisons it comes after all others.
	switch {
	case !known: // The item is not a send, or its send has not returned, so there is no result to compare with.
	case it.to == nil:
		if d != actor.Stopped {
			x.report(noSilentLoss, "a send to the zero Ref does not return Stopped", it.first(returned))
		}
		if it.forwards != (cause == actor.ErrStopped) {
			x.report(noSilentLoss, "a message to the zero Ref is not refused exactly by Forward", it.first(returned))
		}
	case d != actor.Accepted && handledAt != absent:
		x.report(noSilentLoss, "a message is handled although it was not accepted", it.first(returned), handledAt)
	case d == actor.Rejected || d == actor.Dropped:
		if it.forwards && cause != actor.ErrFull {
			x.report(noSilentLoss, "Forward does not refuse a message for a full mailbox", it.first(returned))
		} else if !it.forwards && refusedAt != absent {
			x.report(noSilentLoss, "a message is refused although it was left with its sender", refusedAt)
		}
		mustAccept := it.waits || it.to.overflow == actor.DropOldest || it.to.overflow == actor.Grow
		if mustAccept || (d == actor.Rejected) != (it.to.overflow == actor.Reject) {
			x.report(backPressure, "the result of a send does not match the policy", it.first(returned))
		}
		x.checkWasFull(it, it.first(returned))
	case d == actor.Stopped:
		if it.tries && refusedAt != absent {
			x.report(noSilentLoss, "a message is refused although it was left with its sender", refusedAt)
		} else if !it.tries && !errors.Is(cause, actor.ErrStopped) {
			x.report(noSilentLoss, "a message to a terminated actor is not refused", it.first(returned))
		}
		isTurnedAway := it.blocks && x.systemStops < it.first(returned)
		if to := x.lives[it.to]; to.terminated > it.first(returned) && !x.neverStarts(to) && !isTurnedAway {
			x.report(noSilentLoss, "a send returns Stopped before the actor has terminated", it.first(returned))
		}
	case panicked:
		if x.lives[it.to].terminated < x.systemStopped && !errors.As(cause, new(*actor.PanicError)) {
			x.report(noSilentLoss, "a message is not refused when its handler fails", it.left)
		}
	case handledAt != absent && refusedAt != absent:
		x.report(noSilentLoss, "a message is both handled and refused", handledAt, refusedAt)
	case cause != nil:
		x.checkRefusal(it, refusedAt, cause)
	}
}

// checkRefusal checks that the runtime had a reason not to handle a message or a request.
func (x *index) checkRefusal(it *indexedItem, at int, cause error) {
	to := x.lives[it.to]
	switch {
	case errors.Is(cause, actor.ErrFull):
		losesNothing := it.to.isSink() || it.to.overflow == actor.Grow
		if losesNothing || (it.kind == send && it.to.overflow != actor.DropOldest) {
			x.report(backPressure, "an accepted message is thrown away", at)
		}
		x.checkWasFull(it, at)
		if it.to.overflow == actor.DropOldest {
			x.checkWasOldest(it, at)
		}
	case !errors.Is(cause, actor.ErrStopped):
		x.report(noSilentLoss, "a message is refused with an unknown cause", at)
	case min(x.mayStopAt(to), to.escalated) > at && !x.neverStarts(to):
		x.report(noSilentLoss, "an actor that is not stopping refuses a message", at)
	case it.sent() < x.mayStopAt(to) && !x.mayBeOverdue(to, at) && x.neverFailed(to):
		x.report(stopping, "a message that was sent before the stop is not handled", it.sent(), x.mayStopAt(to), at)
	}
}

// neverFailed reports whether an actor has started, and neither it nor one of its children has failed.
func (x *index) neverFailed(l *life) bool {
	if len(l.incarnations) != 1 {
		return false
	}
	only := l.incarnations[0]
	return min(only.failed, only.restarted, l.escalated, x.childFailed(l)) == absent
}

// checkWasFull checks that the mailbox can have been full when a message was rejected or dropped, at or before the
// position at.
func (x *index) checkWasFull(it *indexedItem, at int) {
	to := x.lives[it.to]
	since := it.first(invoked)
	for _, other := range to.inbox {
		if to.overflow == actor.DropOldest && other.first(returned) > it.first(invoked) {
			// This send may have found the mailbox full, and evicted the item later.
			since = min(since, other.first(invoked))
		}
	}

	others := 0
	for _, other := range to.inbox {
		d, _ := x.delivery(other)
		mayHaveEntered := (d == actor.Accepted || d == actor.Stopped) && other.first(invoked) < at
		hadLeft := min(other.first(handled), other.first(refused)) <= since
		if other != it && mayHaveEntered && !hadLeft {
			others++
		}
	}
	if others < max(to.capacity, 1) && !to.ticker {
		x.report(backPressure, "a mailbox that is not full rejects a message", at)
	}
}

// checkWasOldest checks that no older message was waiting when a message was dropped. A live actor may have taken
// one message whose handler has not begun yet, and no history can tell that message from one that is still queued.
func (x *index) checkWasOldest(it *indexedItem, at int) {
	var older []any
	for _, other := range x.lives[it.to].inbox {
		if h := other.first(handled); other.sent() < it.first(invoked) && h > at && h != absent {
			older = append(older, h)
		}
	}
	if len(older) > 1 || (len(older) > 0 && x.sequential) {
		x.report(backPressure, "DropOldest drops a message that is not the oldest", append(older, at)...)
	}
}

// reservedSlots is the number of messages by which senders that wait can exceed a mailbox's capacity.
const reservedSlots = 4

// checkCapacity checks that a mailbox never accepts more messages than it can hold. A live mailbox may exceed its
// capacity by one message for each send that is concurrent with another, by the message that the actor is just taking,
// and by one for each signal that is in transit: the mailbox's own marker, and those of [index.signalsInTransit].
func (x *index) checkCapacity(l *life) {
	if l.overflow == actor.Grow {
		x.checkThrottle(l)
		return
	}

	for _, it := range l.inbox {
		if d, known := x.delivery(it); !known || d != actor.Accepted || x.cannotWait(it) {
			continue
		}
		now := it.first(returned)

		// These messages were sent one after the other, so the last one has found all others in the mailbox.
		var last *indexedItem
		waiting := 0
		for _, other := range l.inbox {
			h := other.first(handled)
			isQueued := other.sent() <= now && h > now && h != absent
			if isQueued && !x.overlapsAnother(l, other) && !x.mayHaveTimedOut(l, other) && !x.cannotWait(other) {
				last = other
				waiting++
			}
		}

		limit := max(l.capacity, 1)
		if !x.sequential && waiting > limit {
			limit += 2 + x.signalsInTransit(l, last)
			hasWaited := func(other *indexedItem) bool { return other.waits && other.first(invoked) < now }
			if slices.ContainsFunc(l.inbox, hasWaited) {
				limit += reservedSlots
			}
		}
		if waiting > limit {
			x.report(backPressure, "a mailbox holds more messages than its capacity", now)
		}
	}
}

// signalsInTransit returns how many signals may have been counted by a live mailbox, but not queued in it, during a
// send. Each goroutine can hold one, and it makes the mailbox seem shorter by one message. If the history does not show
// when a signal was queued, it counts for as long as it can have been in transit.
func (x *index) signalsInTransit(l *life, send *indexedItem) int {
	n := 0
	count := func(from, until int) {
		if from < send.sent() && until > send.first(invoked) {
			n++
		}
	}

	firstCall := absent
	for _, it := range x.items {
		if it.to == l.spec && (it.kind == stop || it.kind == watch || it.kind == await) {
			count(it.first(invoked), it.first(returned))
		}
		if it.from != l.spec {
			continue
		}
		firstCall = min(firstCall, it.first(invoked))
		switch to := x.lives[it.to]; {
		case it.kind == ask && it.first(repeated) != absent:
			count(it.first(replying), it.first(repeated))
		case it.kind == ask && it.first(replying) != absent:
			count(it.first(replying), it.first(replied))
		case it.kind == ask: // The runtime may fail the request at any time.
			count(it.first(invoked), it.first(resolved))
		case it.kind == work:
			count(it.first(worked), it.first(resolved))
		case it.kind == watch && to != nil:
			count(to.terminated, it.first(resolved))
		}
	}
	count(firstCall, absent) // the actor's own goroutine, or its timer's

	for _, child := range l.children {
		count(min(x.mayStopAt(child), child.escalated), absent)
	}
	count(x.mayStopAt(l), absent) // the parent's order to stop
	return n
}

// cannotWait reports whether a sender may have exceeded the capacity, because it would have had to wait inside a step.
func (x *index) cannotWait(it *indexedItem) bool {
	return x.sequential && it.waits && (it.from != nil || it.inWork)
}

// mayHaveTimedOut reports whether a sender has waited so long that a restart can have let its message in.
func (x *index) mayHaveTimedOut(l *life, it *indexedItem) bool {
	if !it.waits || x.sequential || len(l.incarnations) == 0 || l.incarnations[0].restarted >= it.sent() {
		return false
	}
	return x.restartMayAwaitOthers(l) && x.time(it.sent())-x.time(it.first(invoked)) >= time.Millisecond
}

// restartMayAwaitOthers reports whether a restart of an actor may have to wait for siblings, children or workers.
func (x *index) restartMayAwaitOthers(l *life) bool {
	isOwnWork := func(it *indexedItem) bool { return it.from == l.spec && it.kind == work }
	return l.oneForAll || len(l.children) > 0 || slices.ContainsFunc(x.items, isOwnWork)
}

// overlapsAnother reports whether a send was concurrent with another send to the same actor.
func (x *index) overlapsAnother(l *life, it *indexedItem) bool {
	from := it.first(invoked)
	until := it.sent()
	return slices.ContainsFunc(l.inbox, func(other *indexedItem) bool {
		return other != it && other.first(invoked) < until && other.sent() > from
	})
}
