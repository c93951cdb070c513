package contract

import (
	"errors"
	"slices"
	"time"

	"eddy/actor"
)

// This file checks restarts and stops.

// checkRestarts checks the restart budget, the backoff, and the order in which incarnations start.
func (x *index) checkRestarts(l *life) {
	var own []*incarnation // the incarnations that ended by their own failure or a child's
	quick := 0             // consecutive failures of incarnations that cannot have outlived the window
	maybeQuick := 0        // the same, if the time of their constructors does not count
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
			maybeQuick = 0
			continue
		}

		own = append(own, i)
		x.checkBudget(l, own, end)

		quick++
		if i.started != absent && x.time(end)-x.time(i.constructed) > max(l.window, 0) {
			quick = 1
		}
		maybeQuick++
		if i.started != absent && x.time(end)-x.time(i.started) > max(l.window, 0) {
			maybeQuick = 1
		}
		if n+1 < len(l.incarnations) {
			x.checkBackoff(l, i, l.incarnations[n+1], quick, maybeQuick)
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

// checkBackoff checks that the delay before an incarnation has doubled with each quick failure. There have been at
// least quick of those, and in virtual time exactly maybeQuick.
func (x *index) checkBackoff(l *life, failed, next *incarnation, quick, maybeQuick int) {
	if l.staysDown() {
		x.report(supervision, "an actor restarts before its backoff has passed", next.constructed)
		return
	}

	delayAfter := func(failures int) time.Duration {
		return min(max(l.firstBackoff, 0)<<min(failures-1, 20), l.maxBackoff)
	}
	delay := delayAfter(quick)
	from := min(failed.failed, failed.restarted)
	if failed.failed == from && x.time(next.constructed)-x.time(from) < delay {
		x.report(supervision, "an actor restarts before its backoff has passed", delay, from, next.constructed)
	}

	isOwnWait := func(it *indexedItem) bool { return it.from == l.spec && it.waits }
	waitsForOthers := x.restartMayAwaitOthers(l) || slices.ContainsFunc(x.items, isOwnWait)
	if !x.punctual || x.hasServiceTime(l) || waitsForOthers {
		return
	}
	delay = delayAfter(maybeQuick)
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
	for _, it := range l.stops {
		if i := it.first(returned); i != absent && !x.events[i].ok && l.terminated > i && !x.neverStarts(l) {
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
