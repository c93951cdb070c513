package contract

import (
	"errors"
	"slices"

	"eddy/actor"
)

// This file checks the outcomes of requests, watches and calls of Await.

// checkOutcome checks that an item has at most one outcome, which reaches the incarnation that created it.
func (x *index) checkOutcome(f *fate) {
	for _, kind := range []eventKind{handled, resolved, working} {
		if all := f.positions[kind]; len(all) > 1 {
			x.report(noSilentLoss, "something is delivered twice", all[0], all[1])
		}
	}

	i := f.first(resolved)
	if i != absent && (x.events[i].actor != f.from || x.events[i].incarnation != f.incarnation) {
		x.report(supervision, "an outcome reaches a later incarnation", f.first(invoked), i)
	}
}

// checkRequest checks that the outcome of a request is true.
func (x *index) checkRequest(f *fate) {
	at := f.outcome()
	if at == absent {
		return
	}

	last := f.lastHop()
	e := x.events[at]
	to := x.lives[last.to]
	keeperEnds := absent // the first position at which the incarnation that has kept the request may have ended
	if i := f.first(kept); i != absent {
		keeperEnds = min(to.ended(x.events[i].incarnation), x.mayStopAt(to), x.childFailed(to))
	}

	switch {
	case f.to == nil:
		if !errors.Is(e.err, actor.ErrStopped) && !errors.Is(e.err, actor.ErrTimeout) {
			x.report(requestsEnd, "a request to the zero Ref does not fail", at)
		}
	case e.err == nil || e.err == errDeclined:
		isWrong := (e.err == nil) == (f.seed%8 == 0) || (e.err == nil && e.value != f.seed)
		if f.first(replying) > at || isWrong {
			x.report(requestsEnd, "a request gets a reply that was not sent", at)
		}
	case e.err == actor.ErrTimeout:
		if e.at-x.time(f.first(invoked)) < f.delay {
			x.report(requestsEnd, "a request times out early", f.first(invoked), at)
		}
		if f.kind == ask {
			x.checkPunctual(f, at)
			x.checkNoTimelyReply(f, at)
		}
	case f.kind == call && e.err == actor.ErrStopped && x.systemStops < at:
	case errors.As(e.err, new(*actor.PanicError)) && last != f && x.panicked(f) < at:
	case keeperEnds < at:
		if f.first(replied) < keeperEnds {
			x.report(requestsEnd, "a kept request fails although it was answered", f.first(replied), at)
		}
	case errors.As(e.err, new(*actor.PanicError)):
		if x.panicked(f) > at {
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
func (x *index) checkWatch(f *fate) {
	at := f.first(resolved)
	if at == absent {
		return
	}

	e := x.events[at]
	to := x.lives[f.to]
	switch {
	case e.value != f.seed:
		x.report(endedIsFinal, "Ended has the wrong path", at)
	case to == nil || x.neverStarts(to):
		if e.err != actor.ErrStopped {
			x.report(endedIsFinal, "Ended has the wrong error", at)
		}
	case to.terminated > at:
		x.report(endedIsFinal, "Ended is reported before the termination", at)
	case e.err != actor.ErrStopped && (e.err == nil) != (x.events[to.terminated].err == nil):
		x.report(endedIsFinal, "Ended has the wrong error", to.terminated, at)
	case e.err == actor.ErrStopped && (f.withSpawn || f.first(returned) < x.lastStep(to)):
		x.report(endedIsFinal, "Ended has ErrStopped for an actor that was alive or had just been spawned",
			f.first(returned), at)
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
func (x *index) checkUnwatch(f *fate) {
	at := f.first(cancelled)
	fired := f.first(resolved)
	if at >= fired {
		return
	}

	wasNotFound := !x.events[at].ok && x.callerEnded(f) > at
	if fired != absent || wasNotFound {
		x.report(endedIsFinal, "Unwatch does not cancel a watch", at, fired)
	}
}

// checkAwait checks that Await returns the reason of a termination that has happened, or else times out.
func (x *index) checkAwait(f *fate) {
	at := f.first(returned)
	if at == absent {
		return
	}

	e := x.events[at]
	to := x.lives[f.to]
	switch {
	case to == nil:
		if e.err != actor.ErrStopped {
			x.report(endedIsFinal, "Await has the wrong error", at)
		}
	case e.err == actor.ErrTimeout:
		isEarly := e.at-x.time(f.first(invoked)) < f.delay && to.abandoned > at
		if isEarly || x.mustFindTerminated(f, to) {
			x.report(endedIsFinal, "Await times out early, or after the termination", f.first(invoked), at)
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
func (x *index) mustFindTerminated(f *fate, l *life) bool {
	at := f.first(returned)
	switch {
	case l.terminated > at:
		return false
	case x.sequential:
		return true
	case x.punctual && x.time(l.terminated) < x.time(at):
		return true
	}

	return slices.ContainsFunc(x.items, func(other *fate) bool {
		return other.to == l.spec && x.sawTermination(other) < f.first(invoked)
	})
}

// sawTermination returns the position at which a watch, a call of Await or a send has found its target terminated.
func (x *index) sawTermination(f *fate) int {
	at := f.first(returned)
	switch d, known := x.delivery(f); {
	case f.kind == watch:
		return f.first(resolved)
	case f.kind == await && at != absent && x.events[at].err != actor.ErrTimeout:
		return at
	case known && d == actor.Stopped:
		return at
	}
	return absent
}

// lastStep returns the position of the end of an actor's last step.
func (x *index) lastStep(l *life) int { return l.steps[len(l.steps)-1] }
