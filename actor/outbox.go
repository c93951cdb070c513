package actor

import "time"

// A live handler can be descheduled between two of its sends, and other actors then react to the first message before
// the second one exists. A simulated handler cannot be suspended, so it runs to its end, and an outbox holds its later
// sends back. The actor takes no further step until they have taken effect, in their order.
//
// Only stalls and chosen orders hold sends back. In other simulations every outbox stays empty.

// outbox holds the effects of a step that have not happened yet. A nil outbox holds nothing back.
type outbox struct {
	effects []effect
	splits  bool          // the sends of the current step may be held back
	hasSent bool          // the current step has made a send
	since   time.Duration // when the step was taken
	stall   time.Duration // how long a stall holds the effects back
}

// effect is a send that is held back.
type effect struct {
	to     *simQueue // nil for the reply to a [Call]
	caller *caller
	parcel parcel
	then   []func() // what the step did after this send and before the next, such as setting a timer
}

// maxEffects bounds an outbox, because each send looks through it.
const maxEffects = 256

func (out *outbox) isEmpty() bool { return out == nil || len(out.effects) == 0 }

// sender returns the outbox of the code that is running, or nil if that is an event.
func (sim *Simulator) sender() *outbox {
	switch {
	case sim.running != nil:
		return &sim.running.box.queue.(*simQueue).outbox
	case sim.ordering != nil && !sim.inEvent:
		return &sim.ordering.test
	}
	return nil
}

// send makes a send take effect, now or later.
func (e effect) send(sim *Simulator) {
	if sim.ordering == nil && sim.stallFor == nil {
		e.apply(sim)
		return
	}
	if out := sim.sender(); out != nil && out.holdsNext(sim) {
		out.effects = append(out.effects, e)
		return
	}
	e.apply(sim)
}

// holdsNext reports whether the next send of the current step is held back.
func (out *outbox) holdsNext(sim *Simulator) bool {
	first := !out.hasSent
	if out.hasSent = true; len(out.effects) == 0 {
		out.since = sim.time
	}
	switch {
	case len(out.effects) > 0:
		return true
	case first || !out.splits:
		return false
	case sim.ordering != nil:
		return true
	}
	out.stall = sim.stallOf(sim.running)
	return out.stall > 0
}

func (e effect) apply(sim *Simulator) {
	if o := sim.ordering; o != nil && o.exploring != nil {
		o.exploring.story.sent(e)
	}
	if e.to != nil {
		e.to.enqueue(e.parcel)
	} else {
		sim.ordering.touchCaller()
		e.caller.receive(e.parcel.sig)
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

// applyFirst lets the oldest effect happen. Whatever that sends, such as a refusal, is not held back.
func (out *outbox) applyFirst(sim *Simulator) {
	e := out.effects[0]
	out.effects[0], out.effects = effect{}, out.effects[1:]
	running, inEvent := sim.running, sim.inEvent
	sim.running, sim.inEvent = nil, true
	e.apply(sim)
	sim.running, sim.inEvent = running, inEvent
}

// flush lets all effects happen.
func (out *outbox) flush(sim *Simulator) {
	for !out.isEmpty() {
		out.applyFirst(sim)
	}
}

// count returns the number of held entries for q, or of messages only.
func (out *outbox) count(q *simQueue, onlyMessages bool) (n int) {
	for i := range out.effects {
		if e := &out.effects[i]; e.to == q && (!onlyMessages || e.parcel.sig.isMessage()) {
			n++
		}
	}
	return n
}

// makeExact flushes the outbox if its messages could fill q, so that the overflow policy sees all of them.
func (out *outbox) makeExact(q *simQueue) {
	if !out.isEmpty() && (len(out.effects) >= maxEffects || q.queued+out.count(q, true) >= int(q.actor.box.capacity)) {
		out.flush(q.simulator)
	}
}

// stallOf returns how long an actor is stalled at this point. A system's root and a sink are never stalled.
func (sim *Simulator) stallOf(l *loop) time.Duration {
	if sim.stallFor == nil || l.parent == nil || l.box.overflow == Wait {
		return 0
	}
	return sim.stallFor(l.id.sys.name, l.id.path)
}
