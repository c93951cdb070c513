package kernel

import (
	"slices"
	"time"
)

// This file holds the first half of a system's stop, which waits until all actors are idle. The second half terminates
// them; see lifecycle.go.
//
// From the beginning of the stop, no new work enters the system: timers do not become due, and senders outside the
// actors are turned away. The root then sends a query down the tree, in rounds. An actor reports to its parent when its children
// have reported and its mailbox is empty. The report says whether any of these actors has been active since its
// previous report.
//
// One round does not see all actors at the same moment, so a message can pass it unseen. But a round without activity
// proves that the system was idle when that round began: a message that was queued then would have come before the
// query, and a handler that was running then would have begun after the previous report.

const (
	// unpausedRounds is enough rounds for work that takes one hop. After each such series the root pauses, so that its
	// queries do not slow down the work for which it waits. It must not pause after every round, or a goroutine that
	// calls Send now and then would cause activity in all of them.
	unpausedRounds = 3
	minRoundPause  = 100 * time.Microsecond
	maxRoundPause  = 10 * time.Millisecond
)

// quiescence is the state of an actor that has received a query.
type quiescence struct {
	order *stopOrder // the stop of the system; actors share it, so it is never modified
	limit *stopOrder // when the root, or an actor with its own stop timeout, gives up on the current query; or nil

	isOpen     bool // the actor has yet to report on the current query
	pending    int  // number of children that have yet to report
	rechecking bool // an [idleRecheck] is queued

	// These fields show the activity since the previous report.
	isActive bool   // a child has reported activity, or the actor has done anything but handle messages
	received uint64 // the value of Actor.received at that report
	spawned  int    // the value of family.spawned at that report

	// These fields are used only by the root.
	rounds    int           // number of rounds since the most recent pause
	pause     time.Duration // the most recent pause
	nextRound time.Duration // the end of the current pause, or 0
}

// BeginStop lets the actors finish their work, and then terminates them, all within the timeout.
func (s *System) BeginStop(timeout time.Duration) {
	if timeout <= 0 {
		s.Terminate(timeout)
		return
	}

	order := newSystemStopOrder(s.exec.Clock(), timeout)
	if s.auditor != nil {
		s.auditor.BeginningStop(s, order.deadline)
	}
	s.renewStopWarnings()
	if s.stopWasCalled.set() {
		s.stopBegan = order.start
		s.closeInput()
	}
	<-s.Serving.Done() // A concurrent call may have set the flag.
	s.root.Deliver(&Signal{action: idleQuery{&order}})
}

// Terminate is the second half of BeginStop. Each actor handles the messages that are queued now, and no others.
func (s *System) Terminate(timeout time.Duration) {
	s.renewStopWarnings()
	order := newSystemStopOrder(s.exec.Clock(), timeout)
	s.root.Deliver(&Signal{action: stopRequest{&order}})
}

// IsStopping reports whether [System.BeginStop] has been called, for callers whose behaviour depends on the result.
func (s *System) IsStopping() bool { return Decide(s.exec, s.hasClosedInput) }

// hasStoppedBy reports whether [System.BeginStop] was called no later than the time at.
func (s *System) hasStoppedBy(at time.Duration) bool {
	return Decide(s.exec, func() bool { return s.hasClosedInput() && s.stopBegan <= at })
}

// hasClosedInput is like IsStopping, but a recording does not store the result.
func (s *System) hasClosedInput() bool {
	if s.auditor != nil {
		s.auditor.ReadingStop(s)
	}
	return s.Serving.Err() != nil
}

// IsIdleCheck reports whether the signal only serves to find out whether a system is idle. It may be delayed at will.
func (s *Signal) IsIdleCheck() bool {
	if s == nil {
		return false
	}
	switch s.action.(type) {
	case idleQuery, idleReport, idleRecheck:
		return true
	}
	return false
}

// idleQuery asks an actor to report when it and its descendants are idle. For the root, it begins the rounds.
type idleQuery struct{ order *stopOrder }

func (idleQuery) Name() string { return "idle-query" }

func (query idleQuery) Apply(a *Actor) {
	isRoot := a.parent == nil
	switch {
	case a.isTerminating() && isRoot:
		// The system has failed, or is stopping already. The new timeout may be shorter.
		a.stop(query.order, a.backlog())
	case a.isTerminating():
		// The parent takes the actor's termination for its report.
	case isRoot && a.quiescence != nil:
		order := *a.quiescence.order
		order.tighten(*query.order)
		a.quiescence.order = &order
		a.quiescence.limit = &order
	default:
		a.beginQuery(query.order)
	}
}

// isTerminating reports whether the actor has begun its own stop, or has failed for good.
func (c *core) isTerminating() bool { return c.phase == Draining || c.phase == Ending }

// joinStop notes that the system is stopping with the given order.
func (a *Actor) joinStop(order *stopOrder) *quiescence {
	if a.quiescence == nil {
		// There is no previous report to compare with, so the first one shows activity. A check-out from before the stop
		// serves as well as a report, unless the actor may be recorded: a replay has no watchdog. A root runs no code.
		wasIdle := a.parent == nil || (a.box.watched.via == resting && a.hooks == nil)
		a.quiescence = &quiescence{isActive: !wasIdle, received: a.received, spawned: a.family.spawnCount()}
	}
	a.quiescence.order = order
	return a.quiescence
}

// beginQuery begins the actor's part in a round.
func (a *Actor) beginQuery(order *stopOrder) {
	q := a.joinStop(order)
	q.isOpen = true

	switch {
	case a.parent == nil:
		q.limit = q.order
	case a.limits.HasStopTimeout:
		q.limit = a.ownStopOrder()
	}
	a.queryChildren()

	// The timer of a simulated worker stands for the duration of its work, which the stop has cancelled.
	if a.box.isWorker && a.timers != nil {
		a.expireTimers(Never)
	}
}

func (a *Actor) queryChildren() {
	if a.family == nil {
		return
	}

	q := a.quiescence
	query := &Signal{action: idleQuery{q.order}}
	for _, child := range a.family.oldestFirst() {
		a.checkIn() // There may be millions of children.
		isCounted := q.countIfParked(child)
		if !isCounted {
			child.isQueried = true
			q.pending++
			child.inbox.Deliver(query)
		}
	}
}

// countIfParked makes the report of a child that is a parked leaf, without waking it, and reports whether it could.
func (q *quiescence) countIfParked(child *core) bool {
	leaf := child.borrowIdleLeaf()
	if leaf == nil {
		return false
	}
	defer leaf.parkAgain()
	if !leaf.mayReportNow(q.order) {
		return false
	}

	leaf.joinStop(q.order)
	wasActive := leaf.takeActivity()
	q.isActive = q.isActive || wasActive
	return true
}

// mayReportNow reports whether an idle leaf can respond to a query without the steps of [Actor.quiesce].
func (a *Actor) mayReportNow(order *stopOrder) bool {
	isOpen := a.quiescence != nil && a.quiescence.isOpen
	return !isOpen && !a.box.isWorker && !a.timers.hasDueBefore(order.start)
}

// reportIfIdle is a shortcut for a live actor that has taken sig from its mailbox. If that is a query, and the actor is
// an idle leaf, it returns the report. The general path would grow the stack of every idle actor.
func (a *Actor) reportIfIdle(sig *Signal) (report *Signal) {
	if sig.IsMessage() || a.hooks != nil || a.parent == nil {
		return nil
	}
	query, isQuery := sig.action.(idleQuery)
	if !isQuery || !a.isIdleLeaf() || !a.mayReportNow(query.order) {
		return nil
	}

	a.joinStop(query.order)
	return &Signal{action: idleReport{&a.core, a.takeActivity()}}
}

// takeActivity reports whether the actor or a descendant has been active since the previous call.
func (a *Actor) takeActivity() bool {
	q := a.quiescence
	spawned := a.family.spawnCount()
	isActive := q.isActive || q.received != a.received || q.spawned != spawned
	q.isActive = false
	q.received = a.received
	q.spawned = spawned
	return isActive
}

// idleReport is a child's response to an [idleQuery].
type idleReport struct {
	child    *core
	isActive bool
}

func (idleReport) Name() string     { return "idle-report" }
func (r idleReport) Apply(a *Actor) { a.quiescence.countReport(r.child, r.isActive) }

// countReport notes that a child has reported, or will never do so. q may be nil.
func (q *quiescence) countReport(child *core, isActive bool) {
	if child.isQueried {
		child.isQueried = false
		q.pending--
		q.isActive = q.isActive || isActive
	}
}

// noteActivity notes that the actor may have caused further work. q may be nil.
func (q *quiescence) noteActivity() {
	if q != nil {
		q.isActive = true
	}
}

// idleRecheck makes an actor look at its mailbox again when it has handled the entries that are queued now.
type idleRecheck struct{}

func (idleRecheck) Name() string   { return "idle-recheck" }
func (idleRecheck) Apply(a *Actor) { a.quiescence.rechecking = false }

// wakeAt returns when the actor must call [Actor.quiesce] even if it gets no signal. q may be nil.
func (q *quiescence) wakeAt() time.Duration {
	switch {
	case q == nil || q.limit == nil:
		return Never
	case q.nextRound != 0:
		return min(q.nextRound, q.limit.deadline)
	}
	return q.limit.deadline
}

// quiesce is called after each signal of an actor that has had a query, and advances the round as far as possible.
func (a *Actor) quiesce() {
	q := a.quiescence
	for q.isOpen && (a.phase == Running || a.phase == Restarting) {
		now := a.clock()
		isPaused := q.nextRound != 0

		switch {
		case !isPaused && !a.isBusy():
			a.endRound(now)
		case q.limit != nil && now >= q.limit.deadline:
			a.cutShort(now)
		case isPaused && now >= q.nextRound:
			q.nextRound = 0
			a.queryChildren()
		default:
			a.armTimer()
			return
		}
	}
}

// isBusy reports whether the actor's report must wait. If so, a later signal makes the actor look again.
func (a *Actor) isBusy() bool {
	q := a.quiescence
	switch {
	case q.pending > 0 || a.timers.hasDueBefore(q.order.start):
		return true
	case a.phase == Restarting && a.failure.restartAt >= q.order.deadline:
		// The backoff outlasts the stop, so waiting would not help its messages. The termination reports them.
		return false
	case a.backlog() == 0:
		return false
	}

	// The actor does not call quiesce after a message, so it needs a signal behind the messages. A restart ends with
	// a signal of its own.
	if a.phase == Running && !q.rechecking {
		q.rechecking = true
		a.Deliver(&Signal{action: idleRecheck{}})
	}
	return true
}

// endRound is called when the actor and its descendants have been found idle. The root then terminates the system or
// schedules the next round, and any other actor reports to its parent.
func (a *Actor) endRound(now time.Duration) {
	q := a.quiescence
	isActive := a.takeActivity()

	switch {
	case a.parent != nil:
		q.isOpen = false
		q.limit = nil
		a.parent.inbox.Deliver(&Signal{action: idleReport{&a.core, isActive}})
	case !isActive:
		a.terminateBy(*q.order, now)
	case q.rounds < unpausedRounds:
		q.rounds++
		a.queryChildren()
	default:
		q.rounds = 0
		q.pause = min(max(2*q.pause, minRoundPause), maxRoundPause)
		q.nextRound = Later(now, q.pause)
	}
}

// cutShort terminates an actor that is still busy, or has busy descendants, at the limit of its query.
func (a *Actor) cutShort(now time.Duration) {
	sys := a.id.sys
	if sys.auditor != nil {
		sys.auditor.BeginningStop(sys, now)
	}
	sys.wasCutShort.set()

	limit := *a.quiescence.limit
	a.noteExpiry(limit.limitOf)
	a.terminateBy(limit, now)
}

// terminateBy begins the second half of a stop. However long the first half has taken, the actors get half of the grace
// period to terminate.
func (a *Actor) terminateBy(order stopOrder, now time.Duration) {
	if earliest := Later(now, order.grace/2); earliest > order.deadline {
		order.deadline = earliest
		order.grace /= 2
	}
	order.coversTree = true
	stopRequest{&order}.Apply(a)
}

// NoteUnfinished is called, by any goroutine, when a message or a result for the actor is discarded. If a timeout has
// cut the system's stop short, the error of that stop names the actor.
func (a *Actor) NoteUnfinished() {
	sys := a.id.sys
	isNews := Decide(sys.exec, func() bool {
		return sys.hasClosedInput() && sys.wasCutShort.isSet() && a.box.ensureLazyPart().unfinished.set()
	})
	if isNews {
		sys.root.Deliver(&Signal{action: stopFailure{hung: []string{a.id.path}}})
	}
}

// stopFailure brings the root a part of the error of the system's stop. It is for failures that no termination of a
// parent passes up the tree.
type stopFailure struct {
	cause   error // may be nil
	hung    []string
	limitOf string // see failureState
}

func (stopFailure) Name() string { return "stop-failure" }

func (s stopFailure) Apply(root *Actor) {
	f := root.ensureFailure()
	f.hung = append(f.hung, s.hung...)
	root.noteExpiry(s.limitOf)
	if s.cause != nil {
		root.failStop(s.cause)
	}
}

// reportStopFailure is called by an actor that terminates. If that is during the stop of the system, a failure of its own
// stop counts for the system's too. Its parent would pass it on only while it is terminating itself.
func (c *core) reportStopFailure() {
	f := c.failure
	hasFailed := f.stopCause != nil || len(f.hung) > 0 || f.limitOf != ""
	if hasFailed && c.parent != nil && c.id.sys.IsStopping() {
		c.id.sys.root.Deliver(&Signal{action: stopFailure{f.stopCause, slices.Clone(f.hung), f.limitOf}})
	}
}
