package kernel

import (
	"fmt"

	"eddy/internal/actorkit/goroutine"
)

// A farewell is a message that an actor sends from its method Stopped, such as its last batch. Two rules apply to it:
//
//   - An actor that only waits for its children still handles it. The same goes for the messages that the handlers of
//     a farewell send, as long as they stay within the same stop.
//   - If its receiver has terminated, the stop of the system returns an error.
//
// A plain Send does not know who calls it. So while any actor of a system runs such code, each send to the system looks
// up its goroutine in a table.

// farewell marks such messages.
type farewell struct {
	from     *Actor     // the actor whose Stopped has sent or caused the message
	scope    *stopScope // the stop that terminates that actor; nil if it terminates alone
	isDirect bool       // Stopped itself has sent the message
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

// mark returns the signal for a message that the calling goroutine is sending. It must follow the hooks.
func (all *farewells) mark(sig *Signal) *Signal {
	if !all.areRunning() || sig.IsTick() {
		return sig
	}
	f := all.current.Get()
	if f == nil {
		return sig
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
	a.id.sys.farewells.during(&farewell{from: a, scope: a.scope(), isDirect: true}, s.Stopped)
}

// receiveFarewell calls the handler with a farewell.
func (a *Actor) receiveFarewell(e Envelope) {
	f := e.Signal.farewell()
	if a.phase == Ending {
		defer func() { a.timers.clear() }() // As in Stopped, the handler's timers and requests never become due.
	}

	// A restart keeps the message for the next incarnation, which is no longer part of the stop.
	isRestarted := f.scope != nil && f.scope.top == &a.core && a.phase != Ending
	if isRestarted || !f.scope.covers(&a.core) {
		a.typed.receive(e.Message)
		return
	}
	a.id.sys.farewells.during(&farewell{from: f.from, scope: f.scope}, func() { a.typed.receive(e.Message) })
}

// runLastWork starts the work that late handlers have passed to actor.Do. It is called when the children are gone, and
// with them the earlier workers.
func (c *core) runLastWork() {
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
	explanation := fmt.Sprintf("%s sent it from Stopped, but %s", f.from.id.path, a.whyGone(f))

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
	case receiver == sender && a == f.from:
		return "an actor handles no message after that: call the method directly"
	case receiver == from:
		return "a child terminates before its parent's Stopped runs: spawn the receiver before the sender, as its " +
			"sibling, or let Stopped do the work itself"
	case a.cause() != nil:
		return "the receiver had failed or missed the deadline of its stop: remove the cause of that"
	case receiver == sender || !a.scope().covers(from):
		return "the receiver was stopped earlier: let it terminate after the sender, or send with TryForward if the " +
			"message is optional"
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
