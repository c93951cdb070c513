package contract

import (
	"eddy/actor"
	"slices"
)

// outstanding returns what must still happen. The run waits until there is nothing, so whatever remains after a long
// wait is a violation.
func (h *History) outstanding() []Violation {
	x := h.index()
	for _, it := range x.items {
		x.itemOutstanding(it)
	}
	for _, l := range x.actors {
		x.actorOutstanding(l)
	}
	return x.violations
}

func (x *index) itemOutstanding(it *indexedItem) {
	to := x.lives[it.lastHop().to]
	down := to != nil && to.isDown()
	hasTerminated := it.kind == watch && (to == nil || to.terminated != absent || x.neverStarts(to))

	switch {
	case it.first(returned) == absent:
		x.report(progress, "a call of the runtime does not return", it.first(invoked))
	case it.kind == send:
		if d, _ := x.delivery(it); d == actor.Accepted && !down && min(it.first(handled), it.first(refused)) == absent {
			x.report(noSilentLoss, "an accepted message is neither handled nor refused", it.first(returned))
		}
	case it.kind == hop: // Its request accounts for it.
	case it.first(working) != absent && it.first(worked) == absent:
		x.report(progress, "work does not return", it.first(working))
	case it.first(resolved) != absent || x.callerEnded(it) != absent:
	case it.kind == timer && it.delay != forever && it.first(cancelled) == absent:
		x.report(progress, "a timer does not fire", it.first(invoked))
	case it.kind == work:
		x.report(requestsEnd, "work has no result", it.first(invoked))
	case hasTerminated && it.first(cancelled) == absent:
		x.report(endedIsFinal, "a watch does not report the termination", it.first(invoked))
	case it.kind != ask:
	case it.delay != forever:
		x.report(requestsEnd, "a request does not time out", it.first(invoked))
	case it.lastHop().first(handled) == absent && !down:
		x.report(requestsEnd, "a request is neither handled nor failed", it.first(invoked))
	case it.first(replied) != absent:
		x.report(requestsEnd, "a reply does not arrive", it.first(replied))
	case x.panicked(it) != absent:
		x.report(requestsEnd, "a request does not fail when its handler does", x.panicked(it))
	case it.first(kept) != absent && to.ended(x.events[it.first(kept)].incarnation) != absent:
		x.report(requestsEnd, "a kept request does not fail when the incarnation ends", it.first(kept))
	}
}

func (x *index) actorOutstanding(l *life) {
	if len(l.incarnations) == 0 {
		if !x.neverStarts(l) {
			x.report(progress, "an actor does not start", l.spawn.first(invoked))
		}
		return
	}
	if l.terminated != absent {
		return
	}

	last := l.incarnations[len(l.incarnations)-1]
	step := l.steps[len(l.steps)-1]
	switch {
	case x.events[step].kind != left:
		x.report(progress, "a step does not end", step)
	case x.mayStopAt(l) != absent || l.escalated != absent:
		x.report(stopping, "an actor does not terminate", l.path, x.mayStopAt(l), l.escalated)
	case min(last.failed, last.restarted) != absent && !l.isDown():
		x.report(supervision, "an actor does not restart", min(last.failed, last.restarted))
	case l.isDown() || l.ticker:
	case l.idler && x.events[l.steps[len(l.steps)-2]].kind != idled && len(l.steps) > 2:
		x.report(progress, "Idle is not called for an empty mailbox", step)
	}

	for _, child := range l.children {
		escalates := child.escalated != absent && !child.endsAlone && child.abandoned == absent
		if escalates && l.ended(child.spawn.incarnation) == absent {
			x.report(supervision, "a failure does not escalate to the parent", child.escalated)
		}
	}

	for _, sibling := range x.actors {
		restartTogether := l.oneForAll && sibling.oneForAll && sibling.parent == l.parent && sibling != l
		if !restartTogether || x.mayStopAt(sibling) != absent {
			continue
		}
		for _, i := range sibling.incarnations {
			if i.failed != absent && i.restarted != absent && last.constructed < i.failed && last.restarted == absent {
				x.report(supervision, "an actor does not restart with its sibling", l.path, i.failed)
			}
		}
	}
}

// unreleased returns the incarnations that have been replaced or have terminated, but whose memory is still reachable.
func (h *History) unreleased() []Violation {
	x := h.index()
	for _, l := range x.actors {
		replaced := l.terminated != absent
		for _, incarnation := range slices.Backward(l.incarnations) {
			if replaced && x.events[incarnation.constructed].state.Value() != nil {
				x.report(memory, "an incarnation is retained after its end", incarnation.constructed)
			}
			replaced = replaced || incarnation.started != absent
		}
	}
	return x.violations
}
