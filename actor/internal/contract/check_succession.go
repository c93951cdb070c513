package contract

import (
	"errors"
	"slices"
	"time"

	"eddy/actor"
)

// This file checks the order in which siblings terminate, and what their Stopped methods can rely on.

// followFarewells marks the calls that a Stopped method makes or causes. e is the event at a position, and steps holds
// the latest step of each actor.
func (x *index) followFarewells(at int, e *event, steps map[*spec]*event) {
	switch step := steps[e.actor]; {
	case slices.Contains([]eventKind{constructed, handled, resolved, idled, stopped, cleaned}, e.kind):
		steps[e.actor] = e
	case step == nil:
	case step.kind == stopped && e.kind == invoked:
		x.byItem[e.item].fromStopped = true
	case step.kind == resolved && step.item.kind == ask: // Any request since the first such message counts.
		x.causedByStopped[at] = x.lives[e.actor].hasHandledFarewell
	case step.kind == handled:
		cause := x.byItem[step.item]
		x.causedByStopped[at] = cause.fromStopped || x.causedByStopped[cause.first(invoked)]
		if x.causedByStopped[at] {
			x.lives[e.actor].hasHandledFarewell = true
		}
	}
}

// mayBeLate reports whether the event at a position may belong to a handler that runs while its actor only waits for its
// children. Such a handler can neither spawn nor set timers.
func (x *index) mayBeLate(at int) bool {
	return x.causedByStopped[at] && x.mayStopAt(x.lives[x.events[at].actor]) < at
}

// kind stands for the type of an actor's first incarnation.
func (l *life) kind() string {
	switch {
	case len(l.incarnations) == 0 || l.incarnations[0].started == absent:
		return "none"
	case l.idler:
		return "idler"
	}
	return "member"
}

// areSiblings reports whether one incarnation of an actor, or the system, has spawned both.
func areSiblings(a, b *life) bool {
	return a.parent == b.parent && (a.parent == nil || a.spawn.incarnation == b.spawn.incarnation)
}

// stopsByOrder reports whether only an order of its parent can have terminated the actor, and in good time.
func (x *index) stopsByOrder(l *life) bool {
	if x.hurried || len(l.stops) > 0 || l.escalated != absent || l.terminated == absent {
		return false
	}

	// This is less than a quarter of the shortest timeout, after which all kinds stop together.
	began := x.mayStopAt(l)
	return began < l.terminated && x.time(l.terminated)-x.time(began) < time.Second
}

// waitsForKind reports whether an actor must outlive its sibling, because its kind was certainly spawned first.
func (x *index) waitsForKind(l, sibling *life) bool {
	inReverse := x.root.reverse
	if l.parent != nil {
		inReverse = l.parent.reverse
	}
	if inReverse || !areSiblings(l, sibling) || l.kind() == sibling.kind() || !x.stopsByOrder(l) {
		return false
	}

	ownFirst := absent
	otherFirst := absent
	for _, other := range x.actors {
		switch {
		case !areSiblings(l, other) || len(other.incarnations) == 0:
		case other.kind() == l.kind():
			ownFirst = min(ownFirst, other.spawn.first(returned))
		case other.kind() == sibling.kind():
			otherFirst = min(otherFirst, other.spawn.first(invoked))
		}
	}
	return ownFirst < otherFirst && len(sibling.incarnations) > 0
}

// checkKinds checks that an actor terminates after the siblings of each later kind.
func (x *index) checkKinds(l *life) {
	isLate := func(sibling *life) bool { return l.stopped < sibling.terminated && x.waitsForKind(l, sibling) }
	if i := slices.IndexFunc(x.actors, isLate); i >= 0 {
		x.report(stopping, "kinds do not stop in reverse order", l.stopped, x.actors[i].path, x.actors[i].terminated)
	}
}

// checkFarewell checks that the parent and the earlier kinds handle what Stopped sends, unless they fail.
func (x *index) checkFarewell(it *indexedItem) {
	at := it.first(refused)
	if !it.fromStopped || it.to == nil || at == absent || !errors.Is(x.events[at].err, actor.ErrStopped) {
		return
	}

	from := x.lives[it.from]
	to := x.lives[it.to]
	isHealthy := to.terminated != absent && x.events[to.terminated].err == nil && x.neverFailed(to)
	if isHealthy && !x.hurried && (from.parent == to.spec || x.waitsForKind(to, from)) {
		x.report(stopping, "a message from Stopped is not handled", it.first(invoked), at)
	}
}

// checkStopSendsNoEnded checks that an actor does not learn of a sibling that their parent's stop terminates.
func (x *index) checkStopSendsNoEnded(it *indexedItem) {
	if it.to == nil || it.first(resolved) == absent {
		return
	}

	target := x.lives[it.to]
	isInTime := it.first(returned) < x.mayStopAt(target)
	if isInTime && areSiblings(x.lives[it.from], target) && x.stopsByOrder(target) {
		x.report(stopping, "a stop sends Ended to an actor that it terminates", it.first(resolved))
	}
}
