package actor

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The stop of a tree has one deadline for all levels. At the deadline, each actor gives up the children that are busy.
// It keeps a child that only waits for its own children: that child has the same deadline, gives up the busy ones,
// ends, and so passes their names up the tree. This may take the grace, the last tenth of the time for the stop. After
// it, actors give up all remaining children.

type stopOrder struct {
	began time.Duration // since the executor started
	by    time.Duration // when to give up busy children, since the executor started
	grace time.Duration // how much longer to wait for children that only wait for their own
}

func stopWithin(now, within time.Duration) *stopOrder {
	grace := within / 10
	return &stopOrder{began: now, by: now + within - grace, grace: grace}
}

// tighten applies another order if its deadline is earlier, and reports whether it is.
func (o *stopOrder) tighten(other stopOrder) bool {
	tighter := other.by < o.by
	o.by, o.grace = min(o.by, other.by), min(o.grace, other.grace)
	return tighter
}

// core is the part of an actor that does not depend on its message type: its place in the tree, and how its
// incarnations end. It is a state machine without messages: the loop tells it what happened and obeys its phase, and
// orders to other actors leave through their inboxes.
//
// It belongs to the actor's goroutine, except id and inbox, which never change, and the fields that are the parent's.
//
// An idle actor should cost little more than its goroutine, so whatever most actors never need is behind a pointer.
type core struct {
	id     identity
	inbox  inbox // of this actor
	parent *core // nil for the root of a system
	limits *budget

	family   *family    // nil without children
	failure  *failure   // nil without failures
	watchers *watch     // the first of a list
	trail    *trail     // nil without a trace
	agenda   *agenda    // nil without deadlines
	order    *stopOrder // of the stop or restart that began last

	restarts int32
	queued   int32 // during a stop: messages to handle before the end
	slot     int32 // index in the parent's children; belongs to the parent
	deepest  int32 // most messages in the mailbox at once

	phase     phase
	stopAsked bool
	idles     bool // the actor is an Idler
	waiting   bool // its stop only waits for its children; belongs to the parent
}

// name returns the actor's name, unique among its siblings: its path without that of its parent.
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
		return fmt.Errorf("actor: spawn under %q: invalid name %q: it must not be empty, nor begin or end with a slash", p.id.path, name)
	case p.family.knows(name):
		return fmt.Errorf("actor: spawn %q: an actor of this name exists", strings.TrimPrefix(p.id.path+"/"+name, "/"))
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

// cause returns why the actor ends, or nil for an ordinary stop.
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

// takes reports whether the actor handles the messages that wait.
func (p *core) takes() bool {
	return p.phase == running || p.phase == draining && p.clock() < p.order.by
}

// stop begins to stop the actor, on the order of its parent, or because [Ref.Stop] or [Context.Stop] asked (order is
// nil). The actor still handles the queued messages. A second order can only shorten the time.
func (p *core) stop(order *stopOrder, queued int) {
	if p.phase == running && queued == 0 && p.family == nil && p.agenda == nil {
		p.phase = finishing // nothing to wait for. The way below needs a larger stack than an idle actor has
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

// drained counts an envelope that was handled during the stop. left is the number of those that wait.
func (p *core) drained(left int) {
	if p.queued--; p.queued <= 0 || left == 0 {
		p.end(ending)
	}
}

// fail ends this incarnation. The next one begins if the budget allows.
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

// restart ends this incarnation, after which the next begins. why is for people.
func (p *core) restart(cause error, why string) {
	p.order = stopWithin(p.clock(), p.limits.stopWithin)
	p.restarts++
	p.record(Record{Kind: RecordRestart, Err: cause, Count: int(p.restarts), Text: why})
	p.end(restarting)
}

// end ends this incarnation and stops the children. After them comes the next phase: the end or the restart.
func (p *core) end(next phase) {
	p.phase = next
	if p.agenda != nil {
		p.agenda.clear()
	}
	p.family.endWork()
	p.stopChildren()
	p.awaitChildren()
}

// stopChildren orders every child to stop by the actor's own deadline. If that has passed, because the actor was busy,
// the children get the grace.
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

// awaitChildren tells the parent that this stop only waits for children, if there are any.
func (p *core) awaitChildren() {
	if p.phase == ending && p.parent != nil && len(p.family.members()) > 0 {
		p.parent.inbox.deliver(&signal{action: childWaiting{p}})
	}
	p.arm()
	p.checkStop()
}

// stopDeadline returns when to give up children, or the queued messages. ok is false if the actor waits for neither.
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

// checkStop moves to the next phase when all children have ended or were given up.
func (p *core) checkStop() {
	if p.phase == draining && p.clock() >= p.order.by {
		p.end(ending)
		return
	}
	if p.phase != ending && p.phase != restarting {
		return
	}
	if now := p.clock(); now >= p.order.by {
		for _, path := range p.family.giveUp(now >= p.order.by+p.order.grace) {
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
		return // it was given up
	}
	t := child.failure
	if t != nil && len(t.hung) > 0 {
		own := p.ensureFailure()
		own.hung = append(own.hung, t.hung...)
	}
	if t != nil && t.escalates && (p.phase.active() || p.phase == ending) { // if ending, it failed before it heard of the stop
		p.fail(child.cause())
	}
	p.checkRound()
	p.checkStop()
}

// recordEnd is a function of its own because a Record is large, and the stack of a short-lived actor small.
func (p *core) recordEnd() {
	if t := p.failure; t != nil && len(t.hung) > 0 && t.cause == nil {
		t.cause = &HungError{Paths: t.hung, Within: p.clock() - p.order.began}
	}
	p.record(Record{Kind: RecordStop, Err: p.cause()})
}

// announceEnd tells the parent first, so that the name is free when a watcher learns of the end.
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

func (p *core) ensureAgenda() *agenda {
	if p.agenda == nil {
		p.agenda = &agenda{waker: p.id.sys.exec.newWaker()}
	}
	return p.agenda
}

// setTimer schedules a deadline that can be cancelled, and stores its cause for a trace.
func (p *core) setTimer(d *deadline, cause *Source, after time.Duration) Timer {
	*cause = p.trail.current()
	p.schedule(d, max(after, 0))
	p.arm()
	return Timer{due: d, agenda: p.agenda}
}

func (p *core) schedule(d *deadline, within time.Duration) {
	p.ensureAgenda().push(d, p.clock()+within)
}

// arm requests a wake-up for when the actor must check its clock: at its first deadline, or at the deadline of its stop.
func (p *core) arm() {
	var first *deadline
	if p.agenda != nil {
		first = p.agenda.first()
	}
	if by, waits := p.stopDeadline(); waits && (first == nil || by < first.at) {
		p.ensureAgenda().arm(p.inbox, by)
	} else if first != nil {
		p.agenda.arm(p.inbox, first.at)
	}
}

type failure struct {
	failures []time.Duration // within the budget's window, since the executor started
	hung     []string        // descendants that did not end in time
	kept     []parcel        // messages that arrived during a restart
	cause    error           // why the actor ends
	blamed   string          // the type of the message whose handler is panicking
	resume   time.Duration   // when to restart, at the earliest; since the executor started

	escalates bool // the end of the actor is a failure of the parent
}

// allowsRestart counts a failure at now, and reports whether the budget allows a restart.
func (f *failure) allowsRestart(now time.Duration, b *budget) bool {
	f.failures = slices.DeleteFunc(f.failures, func(at time.Duration) bool { return now-at > b.restartWindow })
	f.failures = append(f.failures, now)
	return len(f.failures) <= int(b.restartsMax)
}
