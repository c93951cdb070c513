package actor

import (
	"fmt"
	"time"

	"eddy/actor/internal/ownership"
)

// simQueue is the [queue] of a simulated actor, together with the state that the Simulator needs to schedule it.
type simQueue struct {
	backlog
	actor          *loop
	simulator      *Simulator
	queued         int           // number of messages in the backlog
	serviceTime    time.Duration // the virtual time for each message, if hasServiceTime is set
	hasServiceTime bool
	ready          bool             // the actor is scheduled to take a step
	stepping       bool             // the actor is taking a step, in which other actors' steps may be nested
	holder         *ownership.Actor // the actor's entry in the shared-memory checker; created on first use
	outbox         outbox
	blocked        []*Host       // the hosts whose input waits for space
	ordered        *orderedActor // nil unless the simulator has an ordering
	invariants     []*invariant  // those that the actor has declared
	watched        *watchedActor // nil unless an invariant reads the actor's state
}

func (q *simQueue) len() int      { return q.kept.len() + q.entries.len() }
func (q *simQueue) messages() int { return q.queued }

func (q *simQueue) put(p parcel) bool {
	q.read(aspectLife)
	if q.actor.hasEnded() {
		return false
	}
	sim := q.simulator
	if sim.checksMemory() {
		sim.checkSend(q.actor, p)
	}
	if sim.steps != nil && sim.running != nil {
		sim.steps.addSend(q.actor, p.contents())
	}
	if q.queued > 0 && sim.running == nil && p.sig.isMessage() && q.actor.phase != starting && q.actor.box.overflow != Wait {
		sim.waited = true
	}
	effect{to: q, parcel: p}.send(sim)
	return true
}

// enqueue appends an entry whose send takes effect. If it was held back, the actor may have terminated since.
func (q *simQueue) enqueue(p parcel) {
	q.read(aspectLife)
	if q.actor.phase == ended && q.actor.hasEnded() {
		q.actor.discard(p, ErrStopped)
		return
	}
	if p.sig.isMessage() {
		q.queued++
	}
	q.entries.push(p)
	if q.ordered != nil {
		q.arrived(p)
	}
	q.makeReady()
}

// launch schedules the first step of a new actor.
func (q *simQueue) launch() {
	if q.ordered != nil {
		q.ordered.launched = q.simulator.ordering.now()
	}
	if q.hasWork() {
		q.makeReady()
	}
}

func (q *simQueue) evict() (p parcel, found bool) {
	q.touch(aspectState)
	q.touch(aspectTail)
	p, found = q.kept.evict()
	if !found {
		p, found = q.entries.evict()
	}
	if found {
		q.removed(p)
	}
	return p, found
}

// removed counts an entry that has left the queue.
func (q *simQueue) removed(p parcel) {
	if p.sig.isMessage() {
		q.queued--
		q.releaseInput()
	}
	if q.holder != nil {
		q.holder.Took()
	}
	if q.ordered != nil {
		q.left(p)
	}
}

func (q *simQueue) close() {
	q.outbox.flush(q.simulator)
	q.simulator.ordering.operate()
	q.touch(aspectLife)
	q.touch(aspectTail)
	close(q.actor.box.done)
	rest := q.backlog
	q.backlog, q.queued = backlog{}, 0
	q.releaseInput()
	q.actor.discardAll(rest.kept.all())
	q.actor.discardAll(rest.entries.all())
}

// wait runs the simulation for a moment, because a simulated sender cannot be suspended. If the receiver can take a
// step, it does so immediately, which models back-pressure without advancing virtual time. Where waiting is impossible,
// the mailbox takes the message beyond its capacity, so that nothing is lost. The input of a [Host] can wait, so it
// does not cut a service time short.
func (q *simQueue) wait(p parcel, s sender) (queued bool) {
	sim := q.simulator
	if o := sim.ordering; o.inHandler() || o.inTest() {
		return !o.awaitSpace(q, s) && q.put(p)
	}
	sim.ordering.touchAll()
	switch {
	case s.caller.checkExpiry():
	case q.stepping:
		sim.reportDeadlock(q.actor)
		return q.put(p)
	case q.pausedHost() != nil:
		return q.put(p)
	case s.blocks && sim.entering != nil && sim.running == nil && sim.ordering == nil && q.timePerMessage() > 0:
		q.blockInput(sim.entering)
		return q.put(p)
	case !q.outbox.isEmpty():
		q.outbox.flush(sim)
	case q.hasWork():
		q.step(false)
		if q.hasWork() {
			q.makeReady()
		}
	case sim.inEvent || sim.running != nil || !sim.Step(): // The receiver is restarting, and time must not pass inside a step.
		return q.put(p)
	}
	return false
}

// timePerMessage returns the virtual time that the actor takes for each message.
func (q *simQueue) timePerMessage() time.Duration {
	if q.hasServiceTime {
		return q.serviceTime
	}
	return q.simulator.serviceTime
}

// hasWork reports whether the actor can take a step.
func (q *simQueue) hasWork() bool {
	return q.actor.phase == starting || q.actor.phase == finishing || q.entries.len() > 0 || q.kept.len() > 0 && q.actor.phase != restarting
}

// makeReady schedules the actor to take a step, unless it is already scheduled.
func (q *simQueue) makeReady() {
	if !q.ready {
		q.ready = true
		q.simulator.ready = append(q.simulator.ready, q)
	}
}

// advance takes the step for which the actor was scheduled, and schedules it again if it has more to do.
func (q *simQueue) advance() {
	if q.stepping { // A sender has run the actor out of turn, and schedules it again afterwards.
		q.ready = false
		return
	}
	q.step(true)
	if q.outbox.isEmpty() {
		q.endTurn()
		return
	}
	q.simulator.At(later(q.simulator.time, q.outbox.stall), func() {
		q.outbox.flush(q.simulator)
		q.endTurn()
	})
}

func (q *simQueue) endTurn() {
	q.ready = false
	if q.hasWork() {
		q.makeReady()
	}
}

// step starts the actor, makes it handle its next entry, or terminates it. splits says whether sends may be held back.
func (q *simQueue) step(splits bool) {
	sim, l := q.simulator, q.actor
	q.outbox.splits, q.outbox.hasSent = splits, false
	if q.ordered != nil {
		q.beginOrderedStep()
	}
	if sim.checksMemory() {
		sim.rules.memory.Before(l.holder())
	}
	s := stepInProgress{actor: l, parcel: parcel{sig: startSignal}, at: sim.time}
	if l.phase == finishing {
		s.parcel.sig = finishSignal
	} else if l.phase != starting {
		l.noteDepth(q.len())
		var found bool
		s.parcel, found = q.pop(l.phase == restarting)
		if !found {
			return
		}
		q.removed(s.parcel)
	}
	sim.observe(s)
	if q.ordered != nil {
		q.ordered.step = s
	}
	sim.invariants.beginStep(s)
	defer q.endStep(s, sim.running)
	if sim.guard != nil && sim.running == nil {
		sim.guard.Begin(s)
	}
	sim.running, q.stepping = l, true
	if l.isWorker() {
		sim.working++
	}
	if l.phase != finishing {
		l.handle(s.parcel)
		l.settle()
	}
	// Others must not see that the actor has terminated before its sends have taken effect.
	if l.phase == finishing && (s.parcel.sig == finishSignal || q.outbox.isEmpty()) {
		l.finish()
	}
	l.hooks.idle()
}

// finishSignal stands for the step in which a simulated actor terminates, if that is not part of its previous step.
var finishSignal = &signal{action: finish{}}

type finish struct{ poke }

func (finish) name() string { return "finish" }

// endStep runs the checks that follow a step. outer is the actor in whose handler the step was nested, or nil.
func (q *simQueue) endStep(s stepInProgress, outer *loop) {
	sim, l := q.simulator, q.actor
	sim.running, q.stepping = outer, false
	if l.isWorker() {
		sim.working--
	}
	if sim.checksMemory() {
		sim.rules.memory.After(l.holder())
		if l.phase == ended {
			l.holder().Terminated()
		}
	}
	if sim.steps != nil {
		sim.steps.finishStep(s.describe())
	}
	sim.invariants.endStep(q, s, outer != nil)
	if sim.guard != nil && outer == nil { // The guard covers the checks of invariants too.
		sim.guard.End()
	}
}

// observe reports a step to the writer of [Simulator.Trace], if there is one.
func (sim *Simulator) observe(s stepInProgress) {
	if sim.trace == nil {
		return
	}
	l, kind, typ, text := s.actor, RecordSpawn, "", ""
	if s.parcel.sig.isMessage() {
		kind, typ = RecordReceive, l.typeName()
		if m, ok := s.parcel.message.(fmt.Stringer); ok {
			text = m.String()
		}
	} else if s.parcel.sig != startSignal {
		kind, typ = RecordSignal, s.parcel.sig.action.name()
	}
	if text != "" {
		text = " " + text
	}
	_, _ = fmt.Fprintf(sim.trace, "%d %s %s %s %s%s\n", sim.time, l.id.sys.name, l.id.path, kind, typ, text) // An error must not stop the simulator.
}
