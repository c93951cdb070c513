package contract

import (
	"errors"
	"slices"

	"eddy/actor"
)

// This file checks the outcomes of requests, watches and calls of Await.

// checkOutcome checks that an item has at most one outcome, which reaches the incarnation that created it.
func (x *index) checkOutcome(it *indexedItem) {
	for _, kind := range []eventKind{handled, resolved, working} {
		if all := it.positions[kind]; len(all) > 1 {
			x.report(noSilentLoss, "something is delivered twice", all[0], all[1])
		}
	}

	i := it.first(resolved)
	if i != absent && (x.events[i].actor != it.from || x.events[i].incarnation != it.incarnation) {
		x.report(supervision, "an outcome reaches a later incarnation", it.first(invoked), i)
	}
}

// checkRequest checks that the outcome of a request is true.
func (x *index) checkRequest(it *indexedItem) {
	at := it.outcome()
	if at == absent {
		return
	}

	last := it.lastHop()
	e := x.events[at]
	to := x.lives[last.to]
	keeperEnds := absent // the first position at which the incarnation that has kept the request may have ended
	if i := it.first(kept); i != absent {
		keeperEnds = min(to.ended(x.events[i].incarnation), x.mayStopAt(to), x.childFailed(to))
	}

	switch {
	case it.to == nil:
		if !errors.Is(e.err, actor.ErrStopped) && !errors.Is(e.err, actor.ErrTimeout) {
			x.report(requestsEnd, "a request to the zero Ref does not fail", at)
		}
	case e.err == nil || e.err == errDeclined:
		isWrong := (e.err == nil) == (it.seed%8 == 0) || (e.err == nil && e.value != it.seed)
		if it.first(replying) > at || isWrong {
			x.report(requestsEnd, "a request gets a reply that was not sent", at)
		}
	case errors.Is(e.err, actor.ErrTimeout):
		if e.at-x.time(it.first(invoked)) < it.delay {
			x.report(requestsEnd, "a request times out early", it.first(invoked), at)
		}
		if it.kind == ask {
			x.checkPunctual(it, at)
			x.checkNoTimelyReply(it, at)
		}
	case it.kind == call && e.err == actor.ErrStopped && x.systemStops < at:
	case errors.As(e.err, new(*actor.PanicError)) && last != it && x.panicked(it) < at:
	case keeperEnds < at:
		if it.first(replied) < keeperEnds {
			x.report(requestsEnd, "a kept request fails although it was answered", it.first(replied), at)
		}
	case errors.As(e.err, new(*actor.PanicError)):
		if x.panicked(it) > at {
			x.report(requestsEnd, "a request fails with a panic that did not happen", at)
		}
	case last.first(handled) != absent || last.first(invoked) > at:
		x.report(requestsEnd, "a request is handled or passed on, and yet fails",
			last.first(invoked), last.first(handled), at)
	case to == nil:
		if e.err != actor.ErrStopped {
			x.report(requestsEnd, "a request to the zero Ref does not fail", at)
		}
	default:
		x.checkRefusal(last, at, e.err)
	}
}

// childFailed returns the first position at which one of an actor's children has exhausted its budget.
func (x *index) childFailed(l *life) int {
	at := absent
	for _, child := range l.children {
		at = min(at, child.escalated)
	}
	return at
}

// checkWatch checks that Ended is reported only for an actor that has terminated, and that the actor accepts nothing
// afterwards.
func (x *index) checkWatch(it *indexedItem) {
	at := it.first(resolved)
	if at == absent {
		return
	}

	e := x.events[at]
	to := x.lives[it.to]
	switch {
	case e.value != it.seed:
		x.report(endedIsFinal, "Ended has the wrong path", at)
	case to == nil || x.neverStarts(to):
		if e.err != actor.ErrStopped {
			x.report(endedIsFinal, "Ended has the wrong error", at)
		}
	case to.terminated > at:
		x.report(endedIsFinal, "Ended is reported before the termination", at)
	case e.err != actor.ErrStopped && (e.err == nil) != (x.events[to.terminated].err == nil):
		x.report(endedIsFinal, "Ended has the wrong error", to.terminated, at)
	case e.err == actor.ErrStopped && (it.withSpawn || it.first(returned) < x.lastStep(to)):
		x.report(endedIsFinal, "Ended has ErrStopped for an actor that was alive or had just been spawned",
			it.first(returned), at)
	default:
		x.checkAcceptsNothing(to, at)
	}
}

// checkAcceptsNothing checks the sends to an actor after the position at which its termination was reported.
func (x *index) checkAcceptsNothing(l *life, at int) {
	for _, later := range l.inbox {
		if d, known := x.delivery(later); known && later.first(invoked) > at && d != actor.Stopped {
			x.report(endedIsFinal, "a send after Ended does not return Stopped", at, later.first(returned))
		}
	}
}

// checkUnwatch checks that Unwatch finds a pending watch, which then reports nothing.
func (x *index) checkUnwatch(it *indexedItem) {
	at := it.first(cancelled)
	fired := it.first(resolved)
	if at >= fired {
		return
	}

	wasNotFound := !x.events[at].ok && x.callerEnded(it) > at
	if fired != absent || wasNotFound {
		x.report(endedIsFinal, "Unwatch does not cancel a watch", at, fired)
	}
}

// checkAwait checks that Await returns the reason of a termination that has happened, or else times out.
func (x *index) checkAwait(it *indexedItem) {
	at := it.first(returned)
	if at == absent {
		return
	}

	e := x.events[at]
	to := x.lives[it.to]
	switch {
	case to == nil:
		if e.err != actor.ErrStopped {
			x.report(endedIsFinal, "Await has the wrong error", at)
		}
	case e.err == actor.ErrTimeout:
		isEarly := e.at-x.time(it.first(invoked)) < it.delay && to.abandoned > at
		if isEarly || x.mustFindTerminated(it, to) {
			x.report(endedIsFinal, "Await times out early, or after the termination", it.first(invoked), at)
		}
	case to.terminated > at:
		x.report(endedIsFinal, "Await returns before the termination", at)
	case e.err != x.events[to.terminated].err:
		x.report(endedIsFinal, "Await has the wrong error", to.terminated, at)
	default:
		x.checkAcceptsNothing(to, at)
	}
}

// mustFindTerminated reports whether an actor has terminated in time for a call of Await. A live actor records its
// termination before it closes its mailbox, so there the record alone proves nothing.
func (x *index) mustFindTerminated(it *indexedItem, l *life) bool {
	at := it.first(returned)
	switch {
	case l.terminated > at:
		return false
	case x.sequential:
		return true
	case x.punctual && x.time(l.terminated) < x.time(at):
		return true
	}

	return slices.ContainsFunc(x.items, func(other *indexedItem) bool {
		return other.to == l.spec && x.sawTermination(other) < it.first(invoked)
	})
}

// sawTermination returns the position at which a watch, a call of Await or a send has found its target terminated.
func (x *index) sawTermination(it *indexedItem) int {
	at := it.first(returned)
	switch d, known := x.delivery(it); {
	case it.kind == watch:
		return it.first(resolved)
	case it.kind == await && at != absent && x.events[at].err != actor.ErrTimeout:
		return at
	case it.blocks && x.systemStops < at:
		// A stopping system turns SendWait away with Stopped, even if the receiver is alive.
	case known && d == actor.Stopped:
		return at
	}
	return absent
}

// lastStep returns the position of the end of an actor's last step.
func (x *index) lastStep(l *life) int { return l.steps[len(l.steps)-1] }
