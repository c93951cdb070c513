package contract

import (
	"errors"
	"slices"

	"eddy/actor"
)

// This file checks timers, and the work that actors hand to their workers.

// checkTimers checks that timers fire in order and not early, and that they do not starve the mailbox.
func (x *index) checkTimers(l *life) {
	var fired []*indexedItem
	for _, i := range l.steps {
		if e := x.events[i]; e.kind == resolved && e.item.kind == timer {
			fired = append(fired, x.byItem[e.item])
		}
	}

	for n, it := range fired {
		at := it.first(resolved)
		if x.time(at)-x.time(it.first(invoked)) < it.delay {
			x.report(progress, "a timer fires early", it.first(invoked), at)
		}
		x.checkPunctual(it, at)

		for _, later := range fired[n+1:] {
			if x.isDueBefore(later, it) {
				x.report(progress, "timers fire out of order", at, later.first(resolved))
			}
		}

		if it.after == nil || it.after.after == nil {
			continue
		}
		for _, m := range l.inbox {
			if h := m.first(handled); m.sent() < x.byItem[it.after.after].first(resolved) && h > at && h != absent {
				x.report(progress, "a message waits for three rounds of timers", m.sent(), at, h)
			}
		}
	}

	for _, it := range x.items {
		if it.from == l.spec && it.kind == timer {
			x.checkCancel(it)
		}
	}
}

// isDueBefore reports whether the timer a was certainly due before b, which has fired.
func (x *index) isDueBefore(a, b *indexedItem) bool {
	if a.first(invoked) < b.first(invoked) && a.delay <= b.delay {
		return true
	}
	if a.first(invoked) >= b.first(resolved) {
		return false
	}
	return x.time(a.first(returned))+max(a.delay, 0) < x.time(b.first(invoked))+max(b.delay, 0)
}

// checkCancel checks that Timer.Cancel succeeds exactly for a timer that is pending, which then does not fire.
func (x *index) checkCancel(it *indexedItem) {
	for n, i := range it.positions[cancelled] {
		pending := n == 0 && it.first(resolved) > i
		var isWrong bool
		if x.events[i].ok {
			isWrong = !pending || it.first(resolved) != absent
		} else {
			isWrong = pending && x.callerEnded(it) > i && !x.mayBeLate(i)
		}
		if isWrong {
			x.report(progress, "the result of Timer.Cancel is wrong", i, it.first(resolved))
		}
	}
}

// checkPunctual checks that a deadline expires on time, or as soon as the actor's previous step has ended.
func (x *index) checkPunctual(it *indexedItem, at int) {
	l := x.lives[it.from]
	previous := l.steps[slices.Index(l.steps, at)-1]
	if !x.punctual || x.hasServiceTime(l) {
		return
	}

	deadline := x.time(it.first(invoked)) + max(it.delay, 0)
	if x.time(at) > max(deadline, x.time(previous)) {
		x.report(progress, "a deadline expires late", it.first(invoked), at)
	}
}

// checkNoTimelyReply checks that a request which has timed out had no reply queued before its deadline. A simulated
// reply is queued only when the step that sends it has taken its service time.
func (x *index) checkNoTimelyReply(it *indexedItem, at int) {
	i := it.first(replied)
	if i >= at || x.hasServiceTime(x.lives[it.lastHop().to]) {
		return
	}
	if x.time(i)-x.time(it.first(invoked)) < it.delay {
		x.report(requestsEnd, "a request times out although its reply was queued in time", i, at)
	}
}

// checkWork checks the result of a call of Do.
func (x *index) checkWork(it *indexedItem) {
	if at := it.first(working); at != absent {
		l := x.lives[it.from]
		e := x.events[at]
		if e.ok && min(x.callerEnded(it), x.mayStopAt(l)) > at {
			x.report(requestsEnd, "work is cancelled although its actor is running", at)
		}
		if l.terminated < x.systemStopped && x.systemStopped != absent && e.ctx.Err() == nil {
			x.report(memory, "work is not cancelled when its incarnation ends", at)
		}
	}

	if at := it.first(resolved); at != absent {
		e := x.events[at]
		fails := it.seed%8 < 2
		isWrong := fails != errors.As(e.err, new(*actor.PanicError)) || (!fails && e.value != it.seed)
		if it.first(worked) > at || isWrong {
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
