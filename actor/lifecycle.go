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
	began time.Duration // when the stop began, since the executor started
	by    time.Duration // when to abandon busy children, since the executor started
	grace time.Duration // how much longer to wait for children that are only waiting for their own children
}

func stopWithin(now, within time.Duration) *stopOrder {
	grace := within / 10
	return &stopOrder{began: now, by: now + within - grace, grace: grace}
}

// tighten shortens o's deadline and grace period to those of other, where they are shorter. It reports whether the
// deadline changed.
func (o *stopOrder) tighten(other stopOrder) bool {
	tighter := other.by < o.by
	o.by, o.grace = min(o.by, other.by), min(o.grace, other.grace)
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
	inbox  inbox // the actor's own inbox
	parent *core // nil for the root of a system
	limits *budget

	family   *family     // nil until the actor has children
	failure  *failure    // nil until the actor or a descendant fails
	watchers *watch      // head of a linked list
	trail    *trail      // nil if the system is not traced
	timers   *timerQueue // nil until the actor has a deadline
	order    *stopOrder  // deadline of the most recent stop or restart

	restarts int32
	queued   int32 // while draining: number of messages and signals left to handle
	slot     int32 // index in the parent's children; belongs to the parent
	deepest  int32 // largest number of messages that the mailbox has held

	phase     phase
	stopAsked bool
	isIdler   bool // the actor is an Idler
	waiting   bool // the actor is stopping and only waits for its children; belongs to the parent
}

// name returns the actor's name, which is unique among its siblings. It is the actor's path without the parent's path.
func (p *core) name() string {
	if above := len(p.parent.id.path); above > 0 {
		return p.id.path[above+1:]
	}
	return p.id.path
}

// elapsed reads the executor's clock for traces and statistics, which have no effect on what the actor does.
func (p *core) elapsed() time.Duration { return p.id.sys.exec.elapsed() }

// clock reads the executor's clock for a decision of the actor or its runtime.
func (p *core) clock() time.Duration { return p.id.sys.Elapsed() }

func (p *core) record(r Record) {
	r.Path = p.id.path
	p.id.sys.record(r)
	if p.trail != nil {
		r.At = p.elapsed()
		r.Type = cutTypeArguments(r.Type)
		if r.Err != nil {
			r.Text = r.Err.Error()
		}
		p.trail.note(r)
	}
}

// adopt adds a child. It returns an error if the name is taken or malformed. A slash inside a name, as in link/n7,
// groups children.
func (p *core) adopt(child *core) error {
	name := child.name()
	switch {
	case name == "" || strings.Trim(name, "/") != name:
		return fmt.Errorf("actor: spawn under %q: invalid name %q: a name must not be empty, or begin or end with a slash", p.id.path, name)
	case p.family.hasName(name):
		return fmt.Errorf("actor: spawn %q: an actor with this name already exists", strings.TrimPrefix(p.id.path+"/"+name, "/"))
	case !p.phase.adopts():
		return fmt.Errorf("actor: spawn %q under %q: %w", name, p.id.path, ErrStopped)
	}
	p.ensureFamily().add(child)
	if child.together() {
		child.limits.renewal.round, child.limits.renewal.done, child.limits.renewal.seen = p.family.round, p.family.round, p.family.round
	}
	if child.trail != nil {
		p.family.traced++
		if p.trail != nil {
			child.trail.place = p.trail.place
		}
		child.trail.place += strconv.Itoa(p.family.traced) + "."
	}
	return nil
}

// cause returns the reason why the actor terminates, or nil for an ordinary stop.
func (p *core) cause() error {
	if p.failure == nil {
		return nil
	}
	return p.failure.cause
}

func (p *core) ensureFailure() *failure {
	if p.failure == nil {
		p.failure = &failure{}
	}
	return p.failure
}

// handlesMessages reports whether the actor still handles queued messages.
func (p *core) handlesMessages() bool {
	return p.phase == running || p.phase == draining && p.clock() < p.order.by
}

// stop begins to stop the actor. The order comes from the parent, or is nil if [Ref.Stop] or [Context.Stop] requested
// the stop. The actor still handles the queued messages. A second order can only bring the deadline forward.
func (p *core) stop(order *stopOrder, queued int) {
	if p.phase == running && queued == 0 && p.family == nil && p.timers == nil {
		// There is nothing to wait for. The general path below needs a larger stack than an idle actor has.
		p.phase = finishing
		return
	}
	own := stopWithin(p.clock(), p.limits.stopWithin)
	if order == nil {
		order = own
	}
	switch p.phase {
	case running:
		p.order = own
		p.order.tighten(*order)
		p.phase, p.queued = draining, int32(queued)
		if queued == 0 {
			p.end(ending)
			return
		}
		p.arm()
	case restarting, renewing:
		if p.order.tighten(*order) {
			p.stopChildren()
		}
		p.phase = ending
		p.awaitChildren()
	case draining, ending:
		if p.order.tighten(*order) && p.phase == ending {
			p.stopChildren()
		}
		p.arm()
	}
}

// drained counts an envelope that was handled while draining. left is the number of envelopes that are still queued.
func (p *core) drained(left int) {
	if p.queued--; p.queued <= 0 || left == 0 {
		p.end(ending)
	}
}

// fail terminates the current incarnation. The actor restarts if its restart budget allows.
func (p *core) fail(cause error) {
	switch p.phase {
	case finishing, ended:
		return
	case draining, ending:
		if p.cause() == nil {
			p.ensureFailure().cause = cause
		}
		if p.phase == draining {
			p.end(ending)
		}
		return
	}
	if p.ensureFailure().allowsRestart(p.clock(), p.limits) {
		p.failure.resume = p.clock() + p.limits.renewal.pause(len(p.failure.failures))
		p.reportFailure(cause)
		p.restart(cause, fmt.Sprintf("%d of %d within %v", len(p.failure.failures), p.limits.restartsMax, p.limits.restartWindow))
		return
	}
	if p.limits.restartsMax > 0 {
		cause = &BudgetError{Path: p.id.path, Restarts: int(p.limits.restartsMax), Window: p.limits.restartWindow, Cause: cause}
	}
	p.failure.cause = cause
	p.order = stopWithin(p.clock(), p.limits.stopWithin)
	p.failure.escalates = p.limits.onExhausted == escalate
	p.record(Record{Kind: RecordEscalate, Err: cause})
	p.end(ending)
}

// restart terminates the current incarnation so that the next one can begin. why is the text of the trace record.
func (p *core) restart(cause error, why string) {
	p.order = stopWithin(p.clock(), p.limits.stopWithin)
	p.restarts++
	p.record(Record{Kind: RecordRestart, Err: cause, Count: int(p.restarts), Text: why})
	p.end(restarting)
}

// end terminates the current incarnation and stops its children. next is the phase in which the actor waits for them:
// ending or restarting.
func (p *core) end(next phase) {
	p.phase = next
	if p.timers != nil {
		p.timers.clear()
	}
	p.family.cancelWork()
	p.stopChildren()
	p.awaitChildren()
}

// stopChildren orders every child to stop by the actor's own deadline. If that has passed because the actor was busy,
// the children get one grace period from now.
func (p *core) stopChildren() {
	if len(p.family.members()) == 0 {
		return
	}
	if now := p.clock(); now >= p.order.by {
		p.order.by = now + p.order.grace
	}
	for _, child := range p.family.members() {
		order := *p.order
		child.inbox.deliver(&signal{action: stopRequest{&order}})
	}
}

// awaitChildren starts to wait for the children to terminate. If the actor is terminating and has children, it notifies
// the parent that it is only waiting for them.
func (p *core) awaitChildren() {
	if p.phase == ending && p.parent != nil && len(p.family.members()) > 0 {
		p.parent.inbox.deliver(&signal{action: childWaiting{p}})
	}
	p.arm()
	p.checkStop()
}

// stopDeadline returns the time at which the actor stops waiting for its queue to drain, for its children, or for its
// backoff. ok is false if it waits for none of these.
func (p *core) stopDeadline() (at time.Duration, ok bool) {
	switch {
	case p.phase == draining:
		return p.order.by, true
	case p.phase == restarting && len(p.family.members()) == 0:
		if p.failure == nil {
			return 0, false
		}
		return p.failure.resume, p.clock() < p.failure.resume
	case p.phase != ending && p.phase != restarting || len(p.family.members()) == 0:
		return 0, false
	case p.clock() >= p.order.by:
		return p.order.by + p.order.grace, true
	}
	return p.order.by, true
}

// checkStop moves to the next phase when all children have terminated or have been abandoned.
func (p *core) checkStop() {
	if p.phase == draining && p.clock() >= p.order.by {
		p.end(ending)
		return
	}
	if p.phase != ending && p.phase != restarting {
		return
	}
	if now := p.clock(); now >= p.order.by {
		for _, path := range p.family.abandon(now >= p.order.by+p.order.grace) {
			t := p.ensureFailure()
			t.hung = append(t.hung, path)
			p.id.sys.record(Record{Kind: RecordHung, Path: path})
		}
		if p.failure != nil {
			slices.Sort(p.failure.hung)
		}
	}
	if len(p.family.members()) > 0 {
		return
	}
	switch {
	case p.phase == ending:
		p.phase = finishing
	case p.failure != nil && p.clock() < p.failure.resume:
		p.arm()
	case p.mayStart():
		p.phase = renewing
	}
}

func (p *core) childEnded(child *core) {
	if !p.family.remove(child) {
		return // The child was abandoned earlier.
	}
	t := child.failure
	if t != nil && len(t.hung) > 0 {
		own := p.ensureFailure()
		own.hung = append(own.hung, t.hung...)
	}
	// If the actor is ending, the child failed before it received the order to stop.
	if t != nil && t.escalates && (p.phase.active() || p.phase == ending) {
		p.fail(child.cause())
	}
	p.checkRound()
	p.checkStop()
}

// recordEnd records the actor's termination. It is a separate function because a Record is large, and the stack of a
// short-lived actor is small.
func (p *core) recordEnd() {
	if t := p.failure; t != nil && len(t.hung) > 0 && t.cause == nil {
		t.cause = &HungError{Paths: t.hung, Within: p.clock() - p.order.began}
	}
	p.record(Record{Kind: RecordStop, Err: p.cause()})
}

// announceEnd notifies the parent and the watchers that the actor has terminated. The parent comes first, so that the
// actor's name is free by the time a watcher is notified.
func (p *core) announceEnd() {
	if p.parent == nil {
		p.id.sys.rootEnded(p.cause())
		return
	}
	p.parent.inbox.deliver(&signal{action: childExit{p}})
	for w := p.watchers; w != nil; w = w.next {
		w.target = p
		w.tell(Ended{Path: p.id.path, Err: p.cause()})
	}
}

func (p *core) ensureTimers() *timerQueue {
	if p.timers == nil {
		p.timers = &timerQueue{waker: p.id.sys.exec.newWaker()}
	}
	return p.timers
}

// setTimer schedules a deadline that can be cancelled, and stores its cause for a trace.
func (p *core) setTimer(d *deadline, cause *Source, after time.Duration) Timer {
	*cause = p.trail.current()
	p.schedule(d, max(after, 0))
	p.arm()
	return Timer{due: d, timers: p.timers}
}

func (p *core) schedule(d *deadline, within time.Duration) {
	p.ensureTimers().push(d, p.clock()+within)
}

// arm requests a wake-up at the actor's earliest deadline, which may be the deadline of its stop.
func (p *core) arm() {
	var first *deadline
	if p.timers != nil {
		first = p.timers.first()
	}
	if by, waits := p.stopDeadline(); waits && (first == nil || by < first.at) {
		p.ensureTimers().arm(p.inbox, by)
	} else if first != nil {
		p.timers.arm(p.inbox, first.at)
	}
}

// failure holds the state that an actor needs only after it or a descendant has failed.
type failure struct {
	failures []time.Duration // times of the failures within the budget's window, since the executor started
	hung     []string        // paths of descendants that did not terminate in time
	kept     []parcel        // messages that arrived during a restart
	cause    error           // why the actor terminates
	blamed   string          // the type of the message whose handler is panicking
	resume   time.Duration   // earliest time of the restart, since the executor started

	escalates bool // the actor's termination makes its parent fail
}

// allowsRestart counts a failure at now, and reports whether the budget allows a restart.
func (f *failure) allowsRestart(now time.Duration, b *budget) bool {
	f.failures = slices.DeleteFunc(f.failures, func(at time.Duration) bool { return now-at > b.restartWindow })
	f.failures = append(f.failures, now)
	return len(f.failures) <= int(b.restartsMax)
}
