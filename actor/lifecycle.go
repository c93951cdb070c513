package actor

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// stopOrder holds the deadline of a stop, which is the same for all levels of a tree of actors.
//
// At the deadline, each actor abandons its children that are still busy. It keeps a child that is only waiting for its
// own children: that child has the same deadline, so it abandons the busy ones, terminates, and thereby passes their
// paths up the tree. The grace period, which is the last tenth of the stop's timeout, allows time for this. After the
// grace period, actors abandon all remaining children.
type stopOrder struct {
	start    time.Duration // when the stop began, since the executor started
	deadline time.Duration // when to abandon busy children, since the executor started
	grace    time.Duration // how much longer to wait for children that are only waiting for their own children
}

// newStopOrder returns a stopOrder that starts at now. The last tenth of the timeout is the grace period.
func newStopOrder(now, timeout time.Duration) *stopOrder {
	grace := timeout / 10
	return &stopOrder{start: now, deadline: now + timeout - grace, grace: grace}
}

// tighten lowers o's deadline and grace period so that neither exceeds other's. It reports whether the deadline
// changed.
func (o *stopOrder) tighten(other stopOrder) bool {
	tighter := other.deadline < o.deadline
	o.deadline, o.grace = min(o.deadline, other.deadline), min(o.grace, other.grace)
	return tighter
}

// core is the part of an actor that does not depend on its message type: its position in the tree and its life cycle.
// It is a state machine that never sees messages; [phase] lists its transitions. The loop reports events to it and acts
// on its phase. It sends signals to other actors through their inboxes.
//
// A core belongs to the actor's goroutine. The exceptions are id and inbox, which never change, and the fields that are
// marked as belonging to the parent.
//
// An idle actor should cost little more than its goroutine, so state that most actors never need is behind pointers.
type core struct {
	id     identity
	inbox  inbox   // the actor's own inbox
	parent *core   // nil for the root of a system
	limits *budget // restart and stop limits; actors that use the defaults share one budget

	family   *family       // nil until the actor has children
	failure  *failureState // nil until the actor or a descendant fails
	watchers *watch        // head of a linked list
	trail    *trail        // tracing state; nil if the system is not traced
	timers   *timerQueue   // nil until the actor has a deadline
	order    *stopOrder    // deadline of the most recent stop or restart

	restarts   int32 // number of restarts so far, which also identifies the incarnation
	drainLeft  int32 // while draining: number of messages and signals left to handle
	childIndex int32 // index in the parent's list of children; owned by the parent
	maxDepth   int32 // largest number of messages that the mailbox has held

	phase          phase
	stopRequested  bool // the actor has called [Context.Stop]
	isIdler        bool // the actor is an Idler
	awaitsChildren bool // the actor is only waiting for its children to stop; owned by the parent
}

// name returns the actor's name, which is unique among its siblings. It is the actor's path without the parent's path.
func (c *core) name() string {
	if prefixLen := len(c.parent.id.path); prefixLen > 0 {
		return c.id.path[prefixLen+1:]
	}
	return c.id.path
}

// elapsed reads the executor's clock for traces and statistics, which have no effect on what the actor does.
func (c *core) elapsed() time.Duration { return c.id.sys.exec.elapsed() }

// clock reads the executor's clock. Use it instead of elapsed when the value affects the actor's behaviour, because a
// [Recording] stores the value for replay.
func (c *core) clock() time.Duration { return c.id.sys.Elapsed() }

// record passes r to the system's observer and to the actor's trace.
func (c *core) record(r Record) {
	r.Path = c.id.path
	c.id.sys.record(r)
	if c.trail != nil {
		r.At = c.elapsed()
		r.Type = cutTypeArguments(r.Type)
		if r.Err != nil {
			r.Text = r.Err.Error()
		}
		c.trail.recordEvent(r)
	}
}

// adopt adds a child. It returns an error if the name is taken or malformed. A slash inside a name, as in link/n7,
// groups children.
func (c *core) adopt(child *core) error {
	name := child.name()
	switch {
	case name == "" || strings.Trim(name, "/") != name:
		return fmt.Errorf("actor: spawn under %q: invalid name %q: a name must not be empty, or begin or end with a slash", c.id.path, name)
	case c.family.hasName(name):
		return fmt.Errorf("actor: spawn %q: an actor with this name already exists", strings.TrimPrefix(c.id.path+"/"+name, "/"))
	case !c.phase.acceptsChildren():
		return fmt.Errorf("actor: spawn %q under %q: %w", name, c.id.path, ErrStopped)
	}
	c.ensureFamily().add(child)
	if child.isOneForAll() {
		child.limits.restart.round, child.limits.restart.doneRound, child.limits.restart.seenRound = c.family.round, c.family.round, c.family.round
	}
	if child.trail != nil {
		c.family.tracedCount++
		if c.trail != nil {
			child.trail.position = c.trail.position
		}
		child.trail.position += strconv.Itoa(c.family.tracedCount) + "."
	}
	return nil
}

// cause returns the reason why the actor terminates, or nil for an ordinary stop.
func (c *core) cause() error {
	if c.failure == nil {
		return nil
	}
	return c.failure.cause
}

func (c *core) ensureFailure() *failureState {
	if c.failure == nil {
		c.failure = &failureState{}
	}
	return c.failure
}

// handlesMessages reports whether the actor still handles queued messages.
func (c *core) handlesMessages() bool {
	return c.phase == running || c.phase == draining && c.clock() < c.order.deadline
}

// stop begins stopping the actor, which still handles its queued messages. order holds the parent's deadline, and is
// nil if [Ref.Stop] or [Context.Stop] requested the stop. A second call can only make the deadline earlier.
func (c *core) stop(order *stopOrder, queued int) {
	if c.phase == running && queued == 0 && c.family == nil && c.timers == nil {
		// Fast path: there is nothing to wait for. The general path would grow an idle actor's stack.
		c.phase = finishing
		return
	}
	own := newStopOrder(c.clock(), c.limits.stopTimeout)
	if order == nil {
		order = own
	}
	switch c.phase {
	case running:
		c.order = own
		c.order.tighten(*order)
		c.phase, c.drainLeft = draining, int32(queued)
		if queued == 0 {
			c.endIncarnation(ending)
			return
		}
		c.armTimer()
	case restarting, renewing:
		if c.order.tighten(*order) {
			c.stopChildren()
		}
		c.phase = ending
		c.awaitChildren()
	case draining, ending:
		if c.order.tighten(*order) && c.phase == ending {
			c.stopChildren()
		}
		c.armTimer()
	}
}

// countDrained counts an envelope that was handled while draining. left is the number of envelopes that are still
// queued.
func (c *core) countDrained(left int) {
	if c.drainLeft--; c.drainLeft <= 0 || left == 0 {
		c.endIncarnation(ending)
	}
}

// fail terminates the current incarnation. The actor restarts if its restart budget allows.
func (c *core) fail(cause error) {
	switch c.phase {
	case finishing, ended:
		return
	case draining, ending:
		if c.cause() == nil {
			c.ensureFailure().cause = cause
		}
		if c.phase == draining {
			c.endIncarnation(ending)
		}
		return
	}
	if c.ensureFailure().allowsRestart(c.clock(), c.limits) {
		c.failure.restartAt = c.clock() + c.limits.restart.backoff(len(c.failure.times))
		c.reportFailure(cause)
		c.restart(cause, fmt.Sprintf("%d of %d within %v", len(c.failure.times), c.limits.maxRestarts, c.limits.restartWindow))
		return
	}
	if c.limits.maxRestarts > 0 {
		cause = &BudgetError{Path: c.id.path, Restarts: int(c.limits.maxRestarts), Window: c.limits.restartWindow, Cause: cause}
	}
	c.failure.cause = cause
	c.order = newStopOrder(c.clock(), c.limits.stopTimeout)
	c.failure.escalates = c.limits.onExhausted == escalate
	c.record(Record{Kind: RecordEscalate, Err: cause})
	c.endIncarnation(ending)
}

// restart terminates the current incarnation so that the next one can begin. reason is the text of the trace record.
func (c *core) restart(cause error, reason string) {
	c.order = newStopOrder(c.clock(), c.limits.stopTimeout)
	c.restarts++
	c.record(Record{Kind: RecordRestart, Err: cause, Count: int(c.restarts), Text: reason})
	c.endIncarnation(restarting)
}

// endIncarnation terminates the current incarnation and stops its children. next is the phase in which the actor waits
// for them: ending or restarting.
func (c *core) endIncarnation(next phase) {
	c.phase = next
	if c.timers != nil {
		c.timers.clear()
	}
	c.family.cancelWork()
	c.stopChildren()
	c.awaitChildren()
}

// stopChildren tells every child to stop by the actor's own deadline. If the deadline has already passed because the
// actor was busy, the children get one grace period from now.
func (c *core) stopChildren() {
	if len(c.family.members()) == 0 {
		return
	}
	if now := c.clock(); now >= c.order.deadline {
		c.order.deadline = now + c.order.grace
	}
	for _, child := range c.family.members() {
		order := *c.order
		child.inbox.deliver(&signal{action: stopRequest{&order}})
	}
}

// awaitChildren starts to wait for the children to terminate. If the actor is terminating and has children, it notifies
// the parent that it is only waiting for them.
func (c *core) awaitChildren() {
	if c.phase == ending && c.parent != nil && len(c.family.members()) > 0 {
		c.parent.inbox.deliver(&signal{action: childWaiting{c}})
	}
	c.armTimer()
	c.checkStop()
}

// stopDeadline returns the time at which the actor stops waiting for its queue to drain, for its children, or for its
// backoff. ok is false if it waits for none of these.
func (c *core) stopDeadline() (at time.Duration, ok bool) {
	switch {
	case c.phase == draining:
		return c.order.deadline, true
	case c.phase == restarting && len(c.family.members()) == 0:
		if c.failure == nil {
			return 0, false
		}
		return c.failure.restartAt, c.clock() < c.failure.restartAt
	case c.phase != ending && c.phase != restarting || len(c.family.members()) == 0:
		return 0, false
	case c.clock() >= c.order.deadline:
		return c.order.deadline + c.order.grace, true
	}
	return c.order.deadline, true
}

// checkStop moves to the next phase when all children have terminated or have been abandoned.
func (c *core) checkStop() {
	if c.phase == draining && c.clock() >= c.order.deadline {
		c.endIncarnation(ending)
		return
	}
	if c.phase != ending && c.phase != restarting {
		return
	}
	if now := c.clock(); now >= c.order.deadline {
		for _, path := range c.family.abandon(now >= c.order.deadline+c.order.grace) {
			f := c.ensureFailure()
			f.hung = append(f.hung, path)
			c.id.sys.record(Record{Kind: RecordHung, Path: path})
		}
		if c.failure != nil {
			slices.Sort(c.failure.hung)
		}
	}
	if len(c.family.members()) > 0 {
		return
	}
	switch {
	case c.phase == ending:
		c.phase = finishing
	case c.failure != nil && c.clock() < c.failure.restartAt:
		c.armTimer()
	case c.mayStart():
		c.phase = renewing
	}
}

// childEnded removes a child that has terminated. The actor inherits the child's hung descendants, and fails if the
// child's failure escalates.
func (c *core) childEnded(child *core) {
	if !c.family.remove(child) {
		return // The child was abandoned earlier.
	}
	f := child.failure
	if f != nil && len(f.hung) > 0 {
		own := c.ensureFailure()
		own.hung = append(own.hung, f.hung...)
	}
	// If the actor is ending, the child failed before it received the order to stop.
	if f != nil && f.escalates && (c.phase.active() || c.phase == ending) {
		c.fail(child.cause())
	}
	c.checkRound()
	c.checkStop()
}

// recordTermination records the actor's termination. It is a separate function to keep the large Record out of its
// caller's stack frame, so that a short-lived actor does not have to grow its stack.
func (c *core) recordTermination() {
	if f := c.failure; f != nil && len(f.hung) > 0 && f.cause == nil {
		f.cause = &HungError{Paths: f.hung, Within: c.clock() - c.order.start}
	}
	c.record(Record{Kind: RecordStop, Err: c.cause()})
}

// notifyTermination notifies the parent and the watchers that the actor has terminated. The parent comes first, so that
// the actor's name is free by the time a watcher is notified.
func (c *core) notifyTermination() {
	if c.parent == nil {
		c.id.sys.rootEnded(c.cause())
		return
	}
	c.parent.inbox.deliver(&signal{action: childExit{c}})
	for w := c.watchers; w != nil; w = w.next {
		w.target = c
		w.fire(Ended{Path: c.id.path, Err: c.cause()})
	}
}

func (c *core) ensureTimers() *timerQueue {
	if c.timers == nil {
		c.timers = &timerQueue{waker: c.id.sys.exec.newWaker()}
	}
	return c.timers
}

// setTimer schedules a deadline that can be cancelled, and stores its cause for a trace.
func (c *core) setTimer(d *deadline, cause *Source, after time.Duration) Timer {
	*cause = c.trail.current()
	c.schedule(d, max(after, 0))
	c.armTimer()
	return Timer{due: d, timers: c.timers}
}

// schedule adds d to the actor's deadlines, due after delay. The caller must then call armTimer.
func (c *core) schedule(d *deadline, delay time.Duration) {
	c.ensureTimers().push(d, c.clock()+delay)
}

// armTimer requests a wake-up at the actor's earliest deadline, which may be the deadline of its stop.
func (c *core) armTimer() {
	var first *deadline
	if c.timers != nil {
		first = c.timers.first()
	}
	if by, waits := c.stopDeadline(); waits && (first == nil || by < first.at) {
		c.ensureTimers().arm(c.inbox, by)
	} else if first != nil {
		c.timers.arm(c.inbox, first.at)
	}
}

// failureState holds the state that an actor needs only after it or a descendant has failed.
type failureState struct {
	times            []time.Duration // times of the failures within the budget's window, since the executor started
	hung             []string        // paths of descendants that did not terminate before the stop deadline
	stashed          []parcel        // messages that arrived during a restart
	cause            error           // the error that caused the actor to terminate
	panicMessageType string          // the type of the message whose handler is panicking
	restartAt        time.Duration   // earliest time of the restart, since the executor started

	escalates bool // the actor's termination makes its parent fail
}

// allowsRestart counts a failure at now, and reports whether the budget allows a restart.
func (f *failureState) allowsRestart(now time.Duration, b *budget) bool {
	f.times = slices.DeleteFunc(f.times, func(at time.Duration) bool { return now-at > b.restartWindow })
	f.times = append(f.times, now)
	return len(f.times) <= int(b.maxRestarts)
}
