package kernel

import (
	"fmt"
	"slices"
	"time"

	"eddy/internal/actorkit/goroutine"
)

// A farewell is a message that an actor sends from its method Stopped, such as its last batch. So is whatever the handler
// of a farewell sends, if the same stop terminates that actor. These rules apply:
//
//   - An actor that only waits for its children still handles a farewell.
//   - An actor that has handled one terminates only when it has the outcomes of the requests that it has made since, and
//     has handled the farewells that it has sent to itself. It waits until [stopOrder.together] at most.
//   - If the receiver of a farewell has terminated, the stop of the system returns an error.
//
// A plain Send does not know who calls it. So while any actor of a system runs such code, each send to the system looks
// up its goroutine in a table.

// farewell marks such messages.
type farewell struct {
	from   *Actor     // the sender
	origin *Actor     // the actor whose Stopped has sent or caused the message
	scope  *stopScope // the stop that terminates origin; nil if it terminates alone
}

// lastWork is the state of an actor that has handled a farewell, and that the same stop terminates.
type lastWork struct {
	mark       farewell // for what the actor sends because of that
	since      uint64   // the sequence number of the actor's last earlier deadline
	sentToSelf int      // number of farewells that the actor has sent to itself, and has yet to take
}

// farewells holds the goroutines of a system whose sends are farewells.
type farewells struct {
	running counter // the number of those goroutines
	current goroutine.Local[farewell]
	wasLost flag // the root has been notified of a loss
}

func newFarewells() farewells {
	return farewells{running: newCounter(), current: goroutine.NewLocal[farewell](), wasLost: newFlag()}
}

func (all *farewells) areRunning() bool { return len(all.running) > 0 }

// during calls code, and marks the messages that it sends with f.
func (all *farewells) during(f *farewell, code func()) {
	outer := all.current.Swap(f) // A simulation can nest steps.
	all.running.increment()
	defer func() {
		all.running.decrement()
		all.current.Swap(outer)
	}()
	code()
}

// markFarewell returns the signal for a message that the calling goroutine is sending to the actor. It must follow the
// hooks.
func (a *Actor) markFarewell(sig *Signal) *Signal {
	all := &a.id.sys.farewells
	if !all.areRunning() || sig.IsTick() {
		return sig
	}
	f := all.current.Get()
	if f == nil {
		return sig
	}
	if f.from == a && a.lastWork() != nil {
		a.lastWork().sentToSelf++
	}

	note := WithNote(sig)
	note.farewell = f
	return note.Signal()
}

// farewell returns the mark of the message that s accompanies, or nil.
func (s *Signal) farewell() *farewell {
	if s == nil || s.note == nil {
		return nil
	}
	return s.note.farewell
}

// hearsFarewells reports whether the actor has ended its incarnation in order, and is waiting for its children.
func (c *core) hearsFarewells() bool {
	return c.phase == Ending && c.family != nil && c.family.hearsFarewells
}

// IsInLateHandler reports whether the calling handler runs after the end of its incarnation, for a farewell.
func (a *Actor) IsInLateHandler() bool { return a.hearsFarewells() }

// sayFarewell calls the method Stopped.
func (a *Actor) sayFarewell(s stopper) {
	a.id.sys.farewells.during(&farewell{from: a, origin: a, scope: a.scope()}, s.Stopped)
}

// HandlesResult reports whether the actor passes what a signal brings to a handler; see [IsForHandler].
func (a *Actor) HandlesResult(sig *Signal) bool {
	return a.phase.Active() || (a.lastWork() != nil && sig.Request() != nil)
}

// handlesFarewells reports whether the actor still handles a farewell.
func (c *core) handlesFarewells() bool {
	return c.phase == Running || (c.phase == Draining && c.clock() < c.order.deadline) || c.hearsFarewells()
}

// receiveFarewell calls the handler with a farewell.
func (a *Actor) receiveFarewell(e Envelope) {
	f := e.Signal.farewell()
	receive := func() { a.typed.receive(e.Message) }

	// A restart keeps the message for the next incarnation, which is no longer part of the stop.
	isPartOfStop := f.scope.covers(&a.core) && f.scope.top != &a.core
	if !isPartOfStop && a.phase != Ending {
		receive()
		return
	}

	timers := a.ensureTimers()
	if timers.lastWork == nil {
		timers.lastWork = &lastWork{mark: farewell{a, f.origin, f.scope}, since: timers.seq}
	}
	if f.from == a {
		timers.lastWork.sentToSelf--
	}
	a.continueLastWork(receive)
}

// lastWork returns nil unless the incarnation has handled a farewell of its own stop.
func (c *core) lastWork() *lastWork {
	if c.timers == nil {
		return nil
	}
	return c.timers.lastWork
}

// continueLastWork calls a handler whose sends are farewells.
func (a *Actor) continueLastWork(handler func()) {
	a.id.sys.farewells.during(&a.lastWork().mark, handler)
}

// lastWorkDue returns when the actor must look at its last work again, or 0 if it need not wait for it.
func (c *core) lastWorkDue() time.Duration {
	w := c.lastWork()
	if w == nil {
		return 0
	}
	limit := min(c.order.together, c.order.deadline)
	if w.sentToSelf > 0 && c.actor().backlog() > 0 { // A full mailbox may have dropped the messages.
		return limit
	}

	// The stop of a system freezes timeouts, so a request that is past its timeout may still be pending. One without a
	// timeout might never end.
	now := c.clock()
	for _, d := range slices.Backward(c.timers.all()) {
		_, isRequest := d.owner.(pendingRequest)
		if isRequest && d.seq > w.since && now < d.at && d.at != Never {
			return min(d.at, limit)
		}
	}
	return 0
}

// awaitsLastWork reports whether the actor's termination must wait for its last work. If the time for that is up, the
// stop fails.
func (c *core) awaitsLastWork() bool {
	due := c.lastWorkDue()
	if due == 0 {
		return false
	}
	if c.clock() >= min(c.order.together, c.order.deadline) {
		c.missDeadline()
		return false
	}

	c.armTimer()
	return true
}

// runLateJobs starts the work that late handlers have passed to actor.Do. It is called when the children are gone, and
// with them the earlier workers.
func (c *core) runLateJobs() {
	if c.family == nil || c.family.work == nil {
		return
	}

	c.family.endWork(c.order.deadline)
	c.stopChildren()
	c.armTimer()
}

// reportLostFarewell makes the stop of the system fail, because the actor will never handle a farewell. It returns the
// explanation. The actor has terminated, or this is its own goroutine.
func (a *Actor) reportLostFarewell(f *farewell, e Envelope) string {
	sys := a.id.sys
	source := "from Stopped"
	if f.origin != f.from {
		source = "because of a message from the Stopped of " + f.origin.id.path
	}
	explanation := fmt.Sprintf("%s sent it %s, but %s. If the message is optional, send it with TryForward",
		f.from.id.path, source, a.whyGone(f))

	isFirst := Decide(sys.exec, sys.farewells.wasLost.set)
	if isFirst {
		err := lostFarewellError(fmt.Sprintf("actor %s has not handled %s: %s",
			a.id.path, a.SafeMessageName(e.Message), explanation))
		sys.root.Deliver(&Signal{action: err})
	}
	return explanation
}

// whyGone returns why the actor could not handle a farewell, and the remedy.
func (a *Actor) whyGone(f *farewell) string {
	from := &f.from.core
	receiver, sender := branches(&a.core, from)
	switch {
	case a.cause() != nil:
		return "the receiver had failed or missed the deadline of its stop: remove the cause of that"
	case a == f.from:
		return "an actor handles no message after that: call the method directly"
	case receiver == from:
		return "a child terminates before its parent's Stopped runs: spawn the receiver before the sender, as its " +
			"sibling, or let the sender do the work itself"
	case receiver == sender || !a.scope().covers(from):
		return "the receiver was stopped earlier: let it terminate after the sender"
	}

	option := "the option actor.StopInReverse on " + receiver.parent.id.path
	if receiver.parent.parent == nil {
		option = "the option actor.WithStopInReverse on the system"
	}
	if receiver.serial > sender.serial {
		return fmt.Sprintf("the receiver did not wait for it: spawn %s before %s, and if their states have the same "+
			"type, use %s", receiver.id.path, sender.id.path, option)
	}
	return fmt.Sprintf("the receiver did not wait for it, because of the types of their states or a slow stop: use %s",
		option)
}

// branches returns the ancestors of two actors that are siblings, where each actor counts as its own ancestor. If one
// actor is an ancestor of the other, both results are that actor.
func branches(a, b *core) (*core, *core) {
	for a.depth() > b.depth() {
		a = a.parent
	}
	for b.depth() > a.depth() {
		b = b.parent
	}
	for a.parent != b.parent {
		a = a.parent
		b = b.parent
	}
	return a, b
}

// depth returns the number of the actor's ancestors.
func (c *core) depth() (n int) {
	for ; c.parent != nil; c = c.parent {
		n++
	}
	return n
}

// lostFarewellError is a part of the error of a system's stop. As an action, it brings itself to the root.
type lostFarewellError string

func (e lostFarewellError) Error() string     { return string(e) }
func (lostFarewellError) Unwrap() error       { return ErrStopped }
func (lostFarewellError) Name() string        { return "lost-farewell" }
func (e lostFarewellError) Apply(root *Actor) { root.ensureFailure().lostFarewell = e }
