package contract

import (
	"errors"
	"slices"
	"time"

	"eddy/actor"
)

// Check returns the violations of the guarantees in the history.
func (h *History) Check() []Violation {
	x := h.index()

	for _, l := range x.actors {
		x.checkSteps(l)
		x.checkOrder(l)
		x.checkCapacity(l)
		x.checkTimers(l)
		x.checkWorkers(l)
		x.checkRestarts(l)
		x.checkRounds(l)
		x.checkStop(l)
		x.checkDeadlines(l)
		x.checkCounters(l)
		x.checkCleanups(l)
		x.checkStopResult(l)
	}

	for _, f := range x.items {
		x.checkOutcome(f)
		switch f.kind {
		case send:
			x.checkSend(f)
		case ask, call:
			x.checkRequest(f)
		case watch:
			x.checkWatch(f)
			x.checkUnwatch(f)
		case hop:
			x.checkHop(f)
		case await:
			x.checkAwait(f)
		case work:
			x.checkWork(f)
			x.checkWorkIsNotLost(f)
		case spawn, respawn:
			if i := f.first(returned); i != absent && x.events[i].err != nil {
				x.report(endedIsFinal, "Spawn panics although the name is free", i)
			}
		}
	}

	x.checkSystemStop()
	return slices.Concat(x.violations, h.overdue)
}

// checkHop checks that a request which is passed on is never refused, and is handled only if it was accepted.
func (x *index) checkHop(f *fate) {
	d, _ := x.delivery(f)
	if f.first(refused) != absent || (d != actor.Accepted && f.first(handled) != absent) {
		x.report(noSilentLoss, "a forwarded request is refused, or handled although it was not accepted",
			f.first(returned))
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
		switch f := x.fates[e.item]; {
		case e.kind == handled:
			all = append(all, arrival{f.first(invoked), f.sent(), i})
		case e.kind != resolved:
		case f.kind == ask && (e.err == nil || e.err == errDeclined) && f.first(replying) != absent:
			all = append(all, arrival{f.first(replying), f.first(replied), i})
		case f.kind == watch && f.to != nil && x.lives[f.to].terminated != absent:
			all = append(all, arrival{x.lives[f.to].terminated, i, i})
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
func (x *index) checkSend(f *fate) {
	refusals := f.positions[refused]
	if len(refusals) > 1 {
		x.report(noSilentLoss, "a message is refused twice", refusals[0], refusals[1])
	}

	d, known := x.delivery(f)
	handledAt := f.first(handled)
	refusedAt := f.first(refused)
	var cause error
	if refusedAt != absent {
		cause = x.events[refusedAt].err
	}
	panicked := f.left != absent && !x.events[f.left].ok

	switch {
	case !known:
	case f.to == nil:
		if d != actor.Stopped {
			x.report(noSilentLoss, "a send to the zero Ref does not return Stopped", f.first(returned))
		}
		if f.forwards != (cause == actor.ErrStopped) {
			x.report(noSilentLoss, "a message to the zero Ref is not refused exactly by Forward", f.first(returned))
		}
	case d != actor.Accepted && handledAt != absent:
		x.report(noSilentLoss, "a message is handled although it was not accepted", f.first(returned), handledAt)
	case d == actor.Rejected || d == actor.Dropped:
		if f.forwards && cause != actor.ErrFull {
			x.report(noSilentLoss, "Forward does not refuse a message for a full mailbox", f.first(returned))
		} else if !f.forwards && refusedAt != absent {
			x.report(noSilentLoss, "a message is refused although it was left with its sender", refusedAt)
		}
		mustAccept := f.waits || f.to.overflow == actor.DropOldest || f.to.overflow == actor.Grow
		if mustAccept || (d == actor.Rejected) != (f.to.overflow == actor.Reject) {
			x.report(backPressure, "the result of a send does not match the policy", f.first(returned))
		}
		x.checkWasFull(f, f.first(returned))
	case d == actor.Stopped:
		if f.tries && refusedAt != absent {
			x.report(noSilentLoss, "a message is refused although it was left with its sender", refusedAt)
		} else if !f.tries && !errors.Is(cause, actor.ErrStopped) {
			x.report(noSilentLoss, "a message to a terminated actor is not refused", f.first(returned))
		}
		if to := x.lives[f.to]; to.terminated > f.first(returned) && !x.neverStarts(to) {
			x.report(noSilentLoss, "a send returns Stopped before the actor has terminated", f.first(returned))
		}
	case panicked:
		if x.lives[f.to].terminated < x.systemStopped && !errors.As(cause, new(*actor.PanicError)) {
			x.report(noSilentLoss, "a message is not refused when its handler fails", f.left)
		}
	case handledAt != absent && refusedAt != absent:
		x.report(noSilentLoss, "a message is both handled and refused", handledAt, refusedAt)
	case cause != nil:
		x.checkRefusal(f, refusedAt, cause)
	}
}

// checkRefusal checks that the runtime had a reason not to handle a message or a request.
func (x *index) checkRefusal(f *fate, at int, cause error) {
	to := x.lives[f.to]
	switch {
	case errors.Is(cause, actor.ErrFull):
		losesNothing := f.to.isSink() || f.to.overflow == actor.Grow
		if losesNothing || (f.kind == send && f.to.overflow != actor.DropOldest) {
			x.report(backPressure, "an accepted message is thrown away", at)
		}
		x.checkWasFull(f, at)
		if f.to.overflow == actor.DropOldest {
			x.checkWasOldest(f, at)
		}
	case !errors.Is(cause, actor.ErrStopped):
		x.report(noSilentLoss, "a message is refused with an unknown cause", at)
	case min(x.mayStopAt(to), to.escalated) > at && !x.neverStarts(to):
		x.report(noSilentLoss, "an actor that is not stopping refuses a message", at)
	case f.sent() < x.mayStopAt(to) && !x.mayBeOverdue(to, at) && x.neverFailed(to):
		x.report(stopping, "a message that was sent before the stop is not handled", f.sent(), x.mayStopAt(to), at)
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
func (x *index) checkWasFull(f *fate, at int) {
	to := x.lives[f.to]
	since := f.first(invoked)
	for _, other := range to.inbox {
		if to.overflow == actor.DropOldest && other.first(returned) > f.first(invoked) {
			since = min(since, other.first(invoked)) // This send may have found the mailbox full, and evicted f later.
		}
	}

	others := 0
	for _, other := range to.inbox {
		d, _ := x.delivery(other)
		mayHaveEntered := (d == actor.Accepted || d == actor.Stopped) && other.first(invoked) < at
		hadLeft := min(other.first(handled), other.first(refused)) <= since
		if other != f && mayHaveEntered && !hadLeft {
			others++
		}
	}
	if others < max(to.capacity, 1) && !to.ticker {
		x.report(backPressure, "a mailbox that is not full rejects a message", at)
	}
}

// checkWasOldest checks that no older message was waiting when a message was dropped. A live actor may have taken
// one message whose handler has not begun yet, and no history can tell that message from one that is still queued.
func (x *index) checkWasOldest(f *fate, at int) {
	var older []any
	for _, other := range x.lives[f.to].inbox {
		if h := other.first(handled); other.sent() < f.first(invoked) && h > at && h != absent {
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

	for _, f := range l.inbox {
		if d, known := x.delivery(f); !known || d != actor.Accepted || x.cannotWait(f) {
			continue
		}
		now := f.first(returned)

		// These messages were sent one after the other, so the last one has found all others in the mailbox.
		var last *fate
		waiting := 0
		for _, other := range l.inbox {
			h := other.first(handled)
			isQueued := other.sent() <= now && h > now && h != absent
			if isQueued && !x.overlapsAnother(l, other) && !x.mayHaveLostPatience(l, other) && !x.cannotWait(other) {
				last = other
				waiting++
			}
		}

		limit := max(l.capacity, 1)
		if !x.sequential && waiting > limit {
			limit += 2 + x.signalsInTransit(l, last)
			hasWaited := func(other *fate) bool { return other.waits && other.first(invoked) < now }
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
func (x *index) signalsInTransit(l *life, send *fate) int {
	n := 0
	count := func(from, until int) {
		if from < send.sent() && until > send.first(invoked) {
			n++
		}
	}

	firstCall := absent
	for _, f := range x.items {
		if f.to == l.spec && (f.kind == stop || f.kind == watch || f.kind == await) {
			count(f.first(invoked), f.first(returned))
		}
		if f.from != l.spec {
			continue
		}
		firstCall = min(firstCall, f.first(invoked))
		switch to := x.lives[f.to]; {
		case f.kind == ask && f.first(repeated) != absent:
			count(f.first(replying), f.first(repeated))
		case f.kind == ask && f.first(replying) != absent:
			count(f.first(replying), f.first(replied))
		case f.kind == ask: // The runtime may fail the request at any time.
			count(f.first(invoked), f.first(resolved))
		case f.kind == work:
			count(f.first(worked), f.first(resolved))
		case f.kind == watch && to != nil:
			count(to.terminated, f.first(resolved))
		}
	}
	count(firstCall, absent) // the actor's own goroutine, or that of its timer

	for _, child := range l.children {
		count(min(x.mayStopAt(child), child.escalated), absent)
	}
	count(x.mayStopAt(l), absent) // the parent's order to stop
	return n
}

// cannotWait reports whether a sender may have exceeded the capacity, because it would have had to wait inside a step.
func (x *index) cannotWait(f *fate) bool {
	return x.sequential && f.waits && (f.from != nil || f.inWork)
}

// mayHaveLostPatience reports whether a sender has waited for so long that a restart can have let its message in.
func (x *index) mayHaveLostPatience(l *life, f *fate) bool {
	if !f.waits || x.sequential || len(l.incarnations) == 0 || l.incarnations[0].restarted >= f.sent() {
		return false
	}
	return x.restartMayAwaitOthers(l) && x.time(f.sent())-x.time(f.first(invoked)) >= time.Millisecond
}

// restartMayAwaitOthers reports whether a restart of an actor may have to wait for siblings, children or workers.
func (x *index) restartMayAwaitOthers(l *life) bool {
	isOwnWork := func(f *fate) bool { return f.from == l.spec && f.kind == work }
	return l.oneForAll || len(l.children) > 0 || slices.ContainsFunc(x.items, isOwnWork)
}

// overlapsAnother reports whether a send was concurrent with another send to the same actor.
func (x *index) overlapsAnother(l *life, f *fate) bool {
	from := f.first(invoked)
	until := f.sent()
	return slices.ContainsFunc(l.inbox, func(other *fate) bool {
		return other != f && other.first(invoked) < until && other.sent() > from
	})
}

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

// checkTimers checks that timers fire in order and not early, and that they do not starve the mailbox.
func (x *index) checkTimers(l *life) {
	var fired []*fate
	for _, i := range l.steps {
		if e := x.events[i]; e.kind == resolved && e.item.kind == timer {
			fired = append(fired, x.fates[e.item])
		}
	}

	for n, f := range fired {
		at := f.first(resolved)
		if x.time(at)-x.time(f.first(invoked)) < f.delay {
			x.report(progress, "a timer fires early", f.first(invoked), at)
		}
		x.checkPunctual(f, at)

		for _, later := range fired[n+1:] {
			if x.isDueBefore(later, f) {
				x.report(progress, "timers fire out of order", at, later.first(resolved))
			}
		}

		if f.after == nil || f.after.after == nil {
			continue
		}
		for _, m := range l.inbox {
			if h := m.first(handled); m.sent() < x.fates[f.after.after].first(resolved) && h > at && h != absent {
				x.report(progress, "a message waits for three rounds of timers", m.sent(), at, h)
			}
		}
	}

	for _, f := range x.items {
		if f.from == l.spec && f.kind == timer {
			x.checkCancel(f)
		}
	}
}

// isDueBefore reports whether the timer a was certainly due before b, which has fired.
func (x *index) isDueBefore(a, b *fate) bool {
	if a.first(invoked) < b.first(invoked) && a.delay <= b.delay {
		return true
	}
	if a.first(invoked) >= b.first(resolved) {
		return false
	}
	return x.time(a.first(returned))+max(a.delay, 0) < x.time(b.first(invoked))+max(b.delay, 0)
}

// checkCancel checks that Timer.Cancel succeeds exactly for a timer that is pending, which then does not fire.
func (x *index) checkCancel(f *fate) {
	for n, i := range f.positions[cancelled] {
		pending := n == 0 && f.first(resolved) > i
		var isWrong bool
		if x.events[i].ok {
			isWrong = !pending || f.first(resolved) != absent
		} else {
			isWrong = pending && x.callerEnded(f) > i
		}
		if isWrong {
			x.report(progress, "the result of Timer.Cancel is wrong", i, f.first(resolved))
		}
	}
}

// checkPunctual checks that a deadline expires on time, or as soon as the actor's previous step has ended.
func (x *index) checkPunctual(f *fate, at int) {
	l := x.lives[f.from]
	previous := l.steps[slices.Index(l.steps, at)-1]
	if !x.punctual || x.hasServiceTime(l) {
		return
	}

	deadline := x.time(f.first(invoked)) + max(f.delay, 0)
	if x.time(at) > max(deadline, x.time(previous)) {
		x.report(progress, "a deadline expires late", f.first(invoked), at)
	}
}

// checkNoTimelyReply checks that a request which has timed out had no reply queued before its deadline. A simulated
// reply is queued only when the step that sends it has taken its service time.
func (x *index) checkNoTimelyReply(f *fate, at int) {
	i := f.first(replied)
	if i >= at || x.hasServiceTime(x.lives[f.lastHop().to]) {
		return
	}
	if x.time(i)-x.time(f.first(invoked)) < f.delay {
		x.report(requestsEnd, "a request times out although its reply was queued in time", i, at)
	}
}

// checkWork checks the result of a call of Do.
func (x *index) checkWork(f *fate) {
	if at := f.first(working); at != absent {
		l := x.lives[f.from]
		e := x.events[at]
		if e.ok && min(x.callerEnded(f), x.mayStopAt(l)) > at {
			x.report(requestsEnd, "work is cancelled although its actor is running", at)
		}
		if l.terminated < x.systemStopped && x.systemStopped != absent && e.ctx.Err() == nil {
			x.report(memory, "work is not cancelled when its incarnation ends", at)
		}
	}

	if at := f.first(resolved); at != absent {
		e := x.events[at]
		fails := f.seed%8 < 2
		isWrong := fails != errors.As(e.err, new(*actor.PanicError)) || (!fails && e.value != f.seed)
		if f.first(worked) > at || isWrong {
			x.report(requestsEnd, "work has the wrong result", at)
		}
	}
}

// checkWorkers checks that an incarnation runs no more work concurrently than its limit allows.
func (x *index) checkWorkers(l *life) {
	running := make(map[int]int) // by incarnation
	for i, e := range x.events {
		switch {
		case e.item == nil || e.item.from != l.spec:
		case e.kind == worked:
			running[e.item.incarnation]--
		case e.kind == working:
			running[e.item.incarnation]++
			if running[e.item.incarnation] > max(l.workers, 1) {
				x.report(backPressure, "more work runs than Workers allows", i)
			}
		}
	}
}

// checkRestarts checks the restart budget, the backoff, and the order in which incarnations start.
func (x *index) checkRestarts(l *life) {
	var own []*incarnation // the incarnations that ended by their own failure or a child's
	quick := 0             // consecutive failures of incarnations that cannot have outlived the window
	for n, i := range l.incarnations {
		end := i.restarted
		if n == len(l.incarnations)-1 {
			end = min(end, l.escalated)
		}
		if end == absent {
			continue
		}

		if i.failed > end && x.childFailed(l) > end && !l.oneForAll {
			x.report(supervision, "an incarnation ends without a failure", end)
		}
		if l.oneForAll && i.failed > end {
			quick = 0 // The history does not say whether a sibling or a child has caused the restart.
			continue
		}

		own = append(own, i)
		x.checkBudget(l, own, end)

		quick++
		if i.started != absent && x.time(end)-x.time(i.constructed) > max(l.window, 0) {
			quick = 1
		}
		if n+1 < len(l.incarnations) {
			x.checkBackoff(l, i, l.incarnations[n+1], quick)
		}
	}

	for _, child := range l.children {
		next := child.spawn.incarnation + 1
		if next >= len(l.incarnations) || x.neverStarts(child) {
			continue
		}
		if at := l.incarnations[next].constructed; min(child.terminated, child.abandoned) > at {
			x.report(supervision, "an actor restarts before its child has terminated", child.path, at)
		}
	}
}

// checkBudget checks that the last of an actor's failures, which was recorded at the position end, restarts the actor
// if and only if the budget allows it.
func (x *index) checkBudget(l *life, failures []*incarnation, end int) {
	last := failures[len(failures)-1]
	earliest := func(i *incarnation) time.Duration {
		if i.failed < min(i.restarted, end) {
			return x.time(i.failed)
		}
		return x.time(i.constructed)
	}

	// Count the failures that certainly lie within the window, and those that possibly do.
	certain := 1
	possible := 1
	for _, i := range failures[:len(failures)-1] {
		if x.time(end)-earliest(i) <= l.window {
			certain++
		}
		if earliest(last)-x.time(i.restarted) <= l.window {
			possible++
		}
	}

	if end == last.restarted && certain > l.restarts {
		x.report(supervision, "an actor restarts beyond its budget", end)
	}
	if end == l.escalated && possible <= l.restarts && (!l.oneForAll || x.childFailed(l) > end) {
		x.report(supervision, "a failure escalates within the budget", end)
	}
}

// checkBackoff checks that the delay before an incarnation has doubled with each quick failure.
func (x *index) checkBackoff(l *life, failed, next *incarnation, quick int) {
	if l.staysDown() {
		x.report(supervision, "an actor restarts before its backoff has passed", next.constructed)
		return
	}

	delay := min(max(l.firstBackoff, 0)<<min(quick-1, 20), l.maxBackoff)
	from := min(failed.failed, failed.restarted)
	if failed.failed == from && x.time(next.constructed)-x.time(from) < delay {
		x.report(supervision, "an actor restarts before its backoff has passed", delay, from, next.constructed)
	}

	isOwnWait := func(f *fate) bool { return f.from == l.spec && f.waits }
	waitsForOthers := x.restartMayAwaitOthers(l) || slices.ContainsFunc(x.items, isOwnWait)
	if !x.punctual || x.hasServiceTime(l) || waitsForOthers {
		return
	}
	if x.time(next.constructed)-x.time(failed.restarted) > max(delay, 0) {
		x.report(supervision, "an actor restarts later than its backoff requires",
			delay, failed.restarted, next.constructed)
	}
}

// checkRounds checks that an actor with the option OneForAll starts again only after its siblings have ended their
// incarnations, and that it restarts only if one of them has failed.
func (x *index) checkRounds(l *life) {
	if !l.oneForAll {
		return
	}
	siblings := slices.DeleteFunc(slices.Clone(x.actors), func(other *life) bool {
		return !other.oneForAll || other == l || other.parent != l.parent ||
			other.spawn.incarnation != l.spawn.incarnation
	})

	for n, i := range l.incarnations {
		hasFailed := func(other *life) bool { return x.firstFailure(other) < i.restarted }
		if i.restarted < min(i.failed, x.childFailed(l)) && !slices.ContainsFunc(siblings, hasFailed) {
			x.report(supervision, "an incarnation ends without a failure", i.restarted)
		}
		if i.failed == absent || n+1 == len(l.incarnations) {
			continue
		}

		next := l.incarnations[n+1].constructed
		for _, other := range siblings {
			for m, o := range other.incarnations {
				if o.constructed < i.failed && other.ended(m) > next && other.abandoned > next {
					x.report(supervision, "an actor starts again before its sibling's incarnation has ended",
						other.path, i.failed, next)
				}
			}
		}
	}
}

// firstFailure returns the first position at which an actor has panicked, or a child has exhausted its budget.
func (x *index) firstFailure(l *life) int {
	at := x.childFailed(l)
	for _, i := range l.incarnations {
		at = min(at, i.failed)
	}
	return at
}

// mayBeOverdue reports whether the deadline of an actor's stop can have passed at a position. The deadline is nine
// tenths of the shortest timeout of the actor and its ancestors.
func (x *index) mayBeOverdue(l *life, at int) bool {
	timeout := forever
	for s := l.spec; s != nil; s = s.parent {
		timeout = min(timeout, s.stopWithin)
	}
	began := x.mayStopAt(l)
	return began < at && x.time(at)-x.earliestStart(began) >= timeout-timeout/10
}

// earliestStart returns the earliest time from which the deadline of a stop that an event has caused can be counted. An
// actor reads the clock before it records a restart or an escalation, and a live one can be descheduled in between. The
// reading is then only known to follow its previous step.
func (x *index) earliestStart(at int) time.Duration {
	if e := x.events[at]; !x.sequential && (e.kind == restarted || e.kind == escalated) {
		for _, earlier := range slices.Backward(x.events[:at]) {
			if earlier.kind == left && earlier.actor.path == e.path {
				return earlier.at
			}
		}
	}
	return x.time(at)
}

// checkDeadlines checks that an actor is abandoned only after the deadline, that its parent reports it, and that a busy
// child does not delay its parent beyond the deadline.
func (x *index) checkDeadlines(l *life) {
	parent := x.lives[l.parent]
	if l.abandoned != absent && !x.mayBeOverdue(l, l.abandoned) {
		x.report(stopping, "an actor is abandoned before the deadline", l.abandoned)
	}
	if parent == nil || x.neverStarts(l) {
		return
	}

	isOfLastIncarnation := l.spawn.incarnation == len(parent.incarnations)-1
	parentSucceeded := parent.terminated != absent && x.events[parent.terminated].err == nil
	if l.abandoned != absent && isOfLastIncarnation && parentSucceeded {
		x.report(stopping, "a stop succeeds although an actor was abandoned", l.abandoned, parent.terminated)
	}

	began := min(parent.incarnations[l.spawn.incarnation].restarted, parent.escalated)
	gone := min(l.terminated, l.abandoned)
	if !x.punctual || x.hasServiceTime(parent) {
		return
	}
	if began < gone && gone != absent && x.time(gone)-x.time(began) > max(parent.stopWithin, 0) {
		x.report(stopping, "an actor waits for its child beyond the deadline", began, gone)
	}
}

// checkStop checks that an actor terminates only for a reason, after its children, and after Stopped.
func (x *index) checkStop(l *life) {
	for _, f := range l.stops {
		if i := f.first(returned); i != absent && !x.events[i].ok && l.terminated > i && !x.neverStarts(l) {
			x.report(stopping, "Ref.Stop returns false for an actor that is alive", i)
		}
	}
	if l.terminated == absent {
		return
	}

	if min(x.mayStopAt(l), l.escalated) > l.terminated {
		x.report(stopping, "an actor terminates without a reason", l.terminated)
	}
	started := slices.ContainsFunc(l.incarnations, func(i *incarnation) bool { return i.started != absent })
	if started != (l.stopped != absent) {
		x.report(stopping, "Stopped is not called exactly for actors that have started", l.terminated)
	}

	for _, child := range l.children {
		if !x.neverStarts(child) && min(child.terminated, child.abandoned) > min(l.stopped, l.terminated) {
			x.report(stopping, "an actor terminates before its child", child.path, l.terminated)
		}
	}
	if l.reverse {
		x.checkReverse(l.children)
	}
}

// checkReverse checks that a child which only its parent has stopped terminates after the siblings that were spawned
// later.
func (x *index) checkReverse(siblings []*life) {
	for n, older := range siblings {
		if x.hurried || len(older.stops) > 0 || older.escalated != absent {
			continue
		}
		for _, younger := range siblings[n+1:] {
			isYounger := older.spawn.first(returned) < younger.spawn.first(invoked)
			stopTogether := younger.spawn.incarnation == older.spawn.incarnation &&
				younger.spawn.first(returned) < x.mayStopAt(older)
			if isYounger && stopTogether && older.stopped < younger.terminated {
				x.report(stopping, "siblings do not stop in reverse order",
					older.stopped, younger.path, younger.terminated)
			}
		}
	}
}

// checkSystemStop checks that no actor outlives its system.
func (x *index) checkSystemStop() {
	if x.systemStopped == absent {
		return
	}

	var top []*life
	for _, l := range x.actors {
		if l.parent == nil && !x.neverStarts(l) {
			top = append(top, l)
			if min(l.terminated, l.abandoned) > x.systemStopped {
				x.report(stopping, "the system stops before its actors", l.path)
			}
		}
	}
	if x.root.reverse {
		x.checkReverse(slices.DeleteFunc(top, func(l *life) bool { return l.spawn.first(returned) > x.systemStops }))
	}

	err := x.events[x.systemStopped].err
	isExpected := errors.As(err, new(*actor.PanicError)) || (x.hurried && errors.As(err, new(*actor.HungError)))
	if err != nil && !isExpected {
		x.report(stopping, "an ordinary stop returns an error", x.systemStopped)
	}
}

// checkCounters compares an actor's Stats with the history. The actor may still have been busy, so the counters must
// lie between what had certainly happened before and what has happened in all.
func (x *index) checkCounters(l *life) {
	if l.stats == absent || l.ticker {
		return
	}
	quiet := slices.IndexFunc(x.events, func(e *event) bool { return e.kind == settled })
	if l.spawn.kind == respawn && l.spawn.first(returned) > quiet {
		return // Counters are identified by a path, so these may have been read from the actor's predecessor.
	}

	stats := x.events[l.stats].stats
	late, asking := x.countRequests(l, quiet)
	restarts := span{x.restarts(l, l.stats), x.restarts(l, l.stats)}
	if !x.sequential { // A live actor may restart after it has reported its counters, and before they are logged.
		restarts.least = x.restarts(l, quiet)
	}
	if !late.contains(int(stats.Late)) || stats.Asking > asking || !restarts.contains(stats.Restarts) {
		x.report(requestsEnd, "Stats does not agree with the requests and restarts", l.path, *stats, late)
	}

	received, rejected := x.countMessages(l, quiet)
	if !received.contains(int(stats.Received)) || !rejected.contains(stats.Rejected) {
		x.report(noSilentLoss, "Stats does not agree with the history", l.path, *stats, received, rejected)
	}
}

// span is the range of the values that a counter may have.
type span struct{ least, most int }

func (s span) contains(n int) bool { return s.least <= n && n <= s.most }

// countMessages returns how many messages an actor had handled and rejected when its counters were read. That was
// after the position quiet.
func (x *index) countMessages(l *life, quiet int) (received, rejected span) {
	for _, i := range l.steps {
		if kind := x.events[i].kind; (kind == handled || kind == resolved) && i < l.stats {
			received.most++
			if i < quiet {
				received.least++
			}
		}
	}

	for _, f := range l.inbox {
		d, _ := x.delivery(f)
		isUnhandled := f.first(invoked) < l.stats && f.first(handled) > l.stats
		isLeftWithSender := f.tries && d == actor.Stopped
		if isUnhandled && !isLeftWithSender {
			rejected.most++
			if (d != actor.Accepted && f.first(returned) < quiet) || f.first(refused) < quiet {
				rejected.least++
			}
		}
	}
	return received, rejected
}

// countRequests returns how many late replies an actor had received when its counters were read, and the most requests
// that were outstanding then.
func (x *index) countRequests(l *life, quiet int) (late span, asking int) {
	// Only an actor that is running counts late replies.
	wasRunning := len(l.incarnations) > 0 && min(l.ended(0), x.mayStopAt(l)) > l.stats

	for _, f := range x.items {
		if f.kind != ask || f.from != l.spec {
			continue
		}

		at := f.first(resolved)
		if f.first(handled) != absent || at == absent || x.events[at].err == actor.ErrTimeout {
			late.most += 2 + len(f.route) // two replies and a panic on each hop, all after the timeout
		}
		hasLateReply := f.first(repeated) < quiet || (at < f.first(replying) && f.first(replied) < quiet)
		if wasRunning && !x.hasServiceTime(l) && at < quiet && hasLateReply {
			late.least++
		}
		if f.delay != forever && f.first(invoked) < l.stats && min(at, x.callerEnded(f)) > quiet {
			asking++
		}
	}
	return late, asking
}

// restarts returns the number of restarts of an actor before a position.
func (x *index) restarts(l *life, before int) (n int) {
	for _, i := range l.incarnations {
		if i.restarted < before {
			n++
		}
	}
	return n
}
