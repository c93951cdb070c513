package contract

import (
	"errors"

	"eddy/actor"
)

// This file checks that the stop of a system admits no new work, and finishes the work that it has accepted.

// checkStopAdmitsNothing checks that no deadline expires during the stop, and that blocking senders are turned away.
func (x *index) checkStopAdmitsNothing(it *indexedItem) {
	if x.stopHasBegun == absent {
		return
	}

	began := it.first(invoked)
	isInput := it.blocks || it.kind == call
	if isInput && began > x.stopHasBegun && it.first(handled) != absent {
		x.report(stopping, "a stopping system accepts SendWait or Call from outside", began, it.first(handled))
	}

	at := it.first(resolved)
	hasExpired := at != absent && (it.kind == timer || (it.kind == ask && x.events[at].err == actor.ErrTimeout))
	if hasExpired && (began > x.stopHasBegun || x.time(x.stopHasBegun)-x.time(began) < it.delay) {
		x.report(stopping, "a deadline expires during the stop of the system", began, x.stopHasBegun, at)
	}
}

// checkStopFinishesWork checks that the messages, replies and results which the accepted work causes reach their
// handlers, unless the receiver has a reason of its own to stop.
func (x *index) checkStopFinishesWork() {
	if x.systemStopped == absent {
		return
	}

	isOwed := x.owedEvents()
	for _, it := range x.items {
		if !isOwed[it.first(invoked)] {
			continue
		}

		if it.kind == work && it.first(resolved) == absent && x.stopsOnlyWithSystem(it.from, it.incarnation) {
			x.report(stopping, "the stop of the system discards the result of work", it.first(invoked))
		}
		if at := it.first(refused); at != absent && errors.Is(x.events[at].err, actor.ErrStopped) {
			x.checkReceiverHadAReason(it, at)
		}
		if it.kind == ask && len(it.route) == 1 && it.first(handled) == absent && it.first(resolved) == absent {
			x.checkRequestWasNotDropped(it)
		}
	}

	for _, it := range x.items {
		hasReply := it.kind == ask && isOwed[it.first(replying)]
		if hasReply && it.first(resolved) == absent && x.stopsOnlyWithSystem(it.from, it.incarnation) {
			x.report(stopping, "the stop of the system discards a reply", it.first(replying))
		}
	}
}

// checkReceiverHadAReason checks that the system's stop is not why a message was refused at the position at.
func (x *index) checkReceiverHadAReason(it *indexedItem, at int) {
	if it.to != nil && x.stopsOnlyWithSystem(it.to, len(x.lives[it.to].incarnations)-1) {
		x.report(stopping, "the stop of the system discards a message", it.first(invoked), at)
	}
}

// checkRequestWasNotDropped is called for a request that was neither handled nor failed. Its failure would have reached
// a requester that was still running.
func (x *index) checkRequestWasNotDropped(it *indexedItem) {
	if x.stopsOnlyWithSystem(it.from, it.incarnation) {
		x.checkReceiverHadAReason(it, absent)
	}
}

// stopsOnlyWithSystem reports whether an incarnation has started, and nothing but the stop of the system can have ended
// it: no failure, no call of Stop, and no stop timeout, whether its own or an ancestor's.
func (x *index) stopsOnlyWithSystem(s *spec, incarnation int) bool {
	l := x.lives[s]
	if incarnation < 0 || incarnation >= len(l.incarnations) || x.mayBeOverdue(l, x.systemStopped) {
		return false
	}

	i := l.incarnations[incarnation]
	if len(l.stops) > 0 || min(i.failed, i.restarted, l.escalated) != absent {
		return false
	}
	return l.parent == nil || x.stopsOnlyWithSystem(l.parent, l.spawn.incarnation)
}

// owedEvents returns the positions of the calls and replies that the stop of the system must follow to their end. Those
// are the ones that were complete before it, and the ones that their handlers make. A watch does not pass this on,
// because the termination of the system fires it too.
func (x *index) owedEvents() map[int]bool {
	isOwed := make(map[int]bool)
	inOwedStep := make(map[*spec]bool)

	for i, e := range x.events {
		if x.isAbandonedAt(e.actor, i) { // It runs on, but no stop waits for it.
			continue
		}

		it := x.byItem[e.item]
		switch e.kind {
		case invoked:
			isOwed[i] = it.first(returned) < x.systemStops || inOwedStep[e.actor]
		case replying:
			isOwed[i] = it.first(replied) < x.systemStops || inOwedStep[e.actor]
		case handled:
			inOwedStep[e.actor] = i < x.systemStops || isOwed[it.first(invoked)]
		case resolved:
			isResult := it.kind == work && isOwed[it.first(invoked)]
			isReply := it.kind == ask && e.err == nil && isOwed[it.first(replying)]
			inOwedStep[e.actor] = i < x.systemStops || isResult || isReply
		case constructed:
			isSpawnOwed := e.incarnation == 0 && isOwed[x.lives[e.actor].spawn.first(invoked)]
			inOwedStep[e.actor] = i < x.systemStops || isSpawnOwed
		case left:
			inOwedStep[e.actor] = false
		}
	}
	return isOwed
}

// isAbandonedAt reports whether an actor or one of its ancestors was abandoned before a position. s may be nil.
func (x *index) isAbandonedAt(s *spec, at int) bool {
	return s != nil && (x.lives[s].abandoned < at || x.isAbandonedAt(s.parent, at))
}
