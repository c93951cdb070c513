package sim

import (
	"time"

	"eddy/actor/internal/kernel"
)

// A live handler can be descheduled between two of its sends, and other actors then react to the first message before
// the second one exists. When the test bench stalls an actor there, the handler still runs to its end, so that the
// checks of rules and invariants see whole steps, and an outbox holds its later sends back. The actor takes no further
// step until they have taken effect, in their order. Without stalls, every outbox stays empty.

// outbox holds the effects of a step that have not happened yet. A nil outbox holds nothing back.
type outbox struct {
	effects []effect
	splits  bool          // the sends of the current step may be held back
	hasSent bool          // the current step has sent a message or spawned an actor
	stall   time.Duration // how long a stall holds the effects back
}

// effect is a send that is held back.
type effect struct {
	to       *queue // nil for the reply to an actor.Call
	caller   *kernel.Caller
	envelope kernel.Envelope
	then     []func() // what the step did after this send and before the next, such as setting a timer
}

// maxEffects bounds an outbox, because each send looks through it.
const maxEffects = 256

func (out *outbox) isEmpty() bool { return out == nil || len(out.effects) == 0 }

// sender returns the outbox of the running actor, or nil if there is none or actors are not stalled.
func (sim *Simulator) sender() *outbox {
	if sim.running == nil || sim.stallFor == nil {
		return nil
	}
	return &queueOf(sim.running).outbox
}

// send makes a send take effect, now or later.
func (e effect) send(sim *Simulator) {
	if out := sim.sender(); out != nil && out.holdsNext(sim) {
		out.effects = append(out.effects, e)
	} else {
		e.apply(sim)
	}
}

// holdsNext reports whether the next send of the current step is held back.
func (out *outbox) holdsNext(sim *Simulator) bool {
	if len(out.effects) == 0 && out.hasSent && out.splits {
		out.stall = sim.stallOf(sim.running)
		return out.stall > 0
	}
	out.hasSent = true
	return len(out.effects) > 0
}

func (e effect) apply(sim *Simulator) {
	if o := sim.ordering; o != nil && o.exploring != nil {
		o.exploring.story.sent(e)
	}

	if e.to != nil {
		e.to.enqueue(e.envelope)
	} else {
		sim.ordering.touchCaller()
		e.caller.Receive(e.envelope.Signal)
	}

	for _, f := range e.then {
		f()
	}
}

// after makes f follow the sends that are held back. There must be some.
func (out *outbox) after(f func()) {
	last := &out.effects[len(out.effects)-1]
	last.then = append(last.then, f)
}

// flush lets all effects happen. Whatever they send, such as a rejection, is not held back.
func (out *outbox) flush(sim *Simulator) {
	if out.isEmpty() {
		return
	}

	effects := out.effects
	out.effects = nil

	running := sim.running
	sim.running = nil
	for _, e := range effects {
		e.apply(sim)
	}
	sim.running = running
}

// count returns the number of held entries for q, or of messages only.
func (out *outbox) count(q *queue, onlyMessages bool) (n int) {
	for i := range out.effects {
		if e := &out.effects[i]; e.to == q && (!onlyMessages || e.envelope.Signal.IsMessage()) {
			n++
		}
	}
	return n
}

// makeExact flushes the outbox if its messages could fill q, so that the overflow policy sees all of them.
func (out *outbox) makeExact(q *queue) {
	const onlyMessages = true
	if !out.isEmpty() && (len(out.effects) >= maxEffects || q.queued+out.count(q, onlyMessages) >= q.actor.Capacity()) {
		out.flush(q.simulator)
	}
}

// stallOf returns how long an actor is stalled at this point. A system's root and a sink are never stalled.
func (sim *Simulator) stallOf(a *kernel.Actor) time.Duration {
	if sim.stallFor == nil || a.Parent() == nil || a.Overflow() == kernel.Wait {
		return 0
	}
	return sim.stallFor(a.System().Name(), a.Path())
}
