package sim

import (
	"slices"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/orders"
)

// Each child that terminates sends its parent a notice. If notices were ordinary entries, n children would multiply the
// orders by at least n!, although few programs can observe any difference. So the search assumes the lowest
// [kernel.Interest] that no run has refuted:
//
//   - If the parent ignores notices, they are hidden from the search. Their arrival touches nothing, and the parent
//     takes each as soon as it is first in the mailbox, in a step that the search does not see.
//   - If it counts them, their arrivals are independent of each other, but not of other arrivals.
//
// An assumption holds for one parent and one period, which lasts until nothing is left to do, so a final stop does not
// affect what precedes it. A run that refutes an assumption marks that, and the search starts again. None of this
// changes which steps are possible, so an order can be replayed without the search.

// noticeState is what a run has shown about one parent in one period.
type noticeState struct {
	period   int             // the value of ordering.idles
	arrived  bool            // a notice has arrived
	interest kernel.Interest // the highest so far
}

// reducesNotices reports whether the run makes any assumptions about notices.
func (o *ordering) reducesNotices() bool {
	return o != nil && o.search != nil && o.exploring != nil && !o.exploring.bounds.Unreduced
}

// currentNotices returns the actor's state for the current period.
func (q *queue) currentNotices() *noticeState {
	n := &q.ordered.notices
	if period := q.simulator.ordering.idles; n.period != period {
		*n = noticeState{period: period}
	}
	return n
}

// interestID returns the ID that is marked if the actor has the given interest in the current period.
func (q *queue) interestID(interest kernel.Interest) orders.ID {
	o := q.simulator.ordering
	return o.search.Name(o.search.Name(q.ordered.id, -int(interest)), o.idles)
}

// assumedInterest returns the highest interest that the actor has had in the current period of any run.
func (q *queue) assumedInterest() kernel.Interest {
	o := q.simulator.ordering
	interest := kernel.DistinguishesNotices
	for o.reducesNotices() && interest > kernel.IgnoresNotices && !o.search.Marked(q.interestID(interest)) {
		interest--
	}
	return interest
}

// noteInterest notes that the run depends on the actor's notices as far as its state implies, and at least as given.
func (q *queue) noteInterest(least kernel.Interest) {
	o := q.simulator.ordering
	if !o.reducesNotices() {
		return
	}

	n := q.currentNotices()
	n.interest = max(n.interest, least, q.actor.Interest())
	if q.ordered.ready != nil || q.pausedHost() != nil { // Its notices may stay queued until a later period.
		n.interest = kernel.DistinguishesNotices
	}
	if o.exploring.countsSteps {
		n.interest = kernel.DistinguishesNotices
	}

	if n.arrived && n.interest > q.assumedInterest() {
		o.search.Mark(q.interestID(n.interest))
	}
}

// noticeArrived notes that the current step has put a notice into the mailbox, and reports whether it is hidden.
func (q *queue) noticeArrived(notice *kernel.Signal) (hidden bool) {
	q.currentNotices().arrived = true
	if q.actor.IsExpected(notice) {
		q.noteInterest(kernel.IgnoresNotices)
	} else { // The notice of an abandoned child, or of one that is early, does not count like the others.
		q.noteInterest(kernel.DistinguishesNotices)
	}

	switch q.assumedInterest() {
	case kernel.IgnoresNotices:
		return true
	case kernel.CountsNotices:
		q.read(aspectTail)
	default:
		q.touch(aspectTail)
	}
	return false
}

// spawned notes the name of a new child. A name that is used again is free if the parent has taken the notice of its
// previous holder, and otherwise requires a look at that actor.
func (q *queue) spawned(child *kernel.Actor) {
	a := q.ordered
	if !slices.Contains(a.childPaths, child.Path()) {
		a.childPaths = append(a.childPaths, child.Path())
	} else if q.actor.Parent() == nil { // Others spawn under a root, between any two of its steps.
		q.noteInterest(kernel.DistinguishesNotices)
	} else {
		q.noteInterest(kernel.CountsNotices)
	}
}

// isHidden reports whether the step takes a notice that is hidden from the search.
func (c choice) isHidden() bool {
	if c.kind != actorSteps {
		return false
	}
	a := c.actor.ordered
	return a.coroutine == nil && len(a.arrivals) > 0 && a.arrivals[0].hidden
}
