package sim

import (
	"cmp"
	"fmt"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/actor/internal/method"
	"eddy/actor/internal/ownership"
)

// queue is the [kernel.Queue] of a simulated actor, together with the state that the Simulator needs to schedule it.
type queue struct {
	kernel.Backlog
	actor          *kernel.Actor
	simulator      *Simulator
	queued         int           // number of messages in the backlog
	serviceTime    time.Duration // the virtual time for each message, if hasServiceTime is set
	hasServiceTime bool
	busy           time.Duration    // the sum of the service times so far
	taken          uint64           // number of messages that have left the backlog
	pauses         int              // number of times that the current restart has made a sender pause
	listed         bool             // the actor is in the list congested of its root
	ready          bool             // the actor is scheduled to take a step
	stepping       bool             // the actor is taking a step, in which other actors' steps may be nested
	holder         *ownership.Actor // the actor's entry in the shared-memory checker; created on first use
	outbox         outbox
	forwards       forwards       // see [Simulator.Forwarded]
	blocked        []blockedInput // the hosts whose input waits for this actor
	watcher        func()         // see [kernel.Gauge]; may be nil
	watchedTakes   int            // number of calls of a watcher
	ordered        *orderedActor  // nil unless the simulator has an ordering
	invariants     []*invariant   // those that the actor has declared
	watched        *watchedActor  // nil unless an invariant reads the actor's state

	// These fields are used only for the root of a system.
	systemInvariants []*invariant // those that the system itself has declared
	congested        []*queue     // the mailboxes that may be congested
	replaced         bool         // a later system has the same name
}

// queueOf returns the queue of a simulated actor.
func queueOf(a *kernel.Actor) *queue { return a.Queue().(*queue) }

// rootOf returns the queue of the root of a simulated system.
func rootOf(s *kernel.System) *queue { return queueOf(s.Root()) }

// ServiceTimeOf returns the virtual time that an actor takes for each message, if it is simulated.
func ServiceTimeOf(a *kernel.Actor) (d time.Duration, simulated bool) {
	if q, ok := a.Queue().(*queue); ok {
		return q.timePerMessage(), true
	}
	return 0, false
}

func (q *queue) Len() int        { return q.Kept.Len() + q.Entries.Len() }
func (q *queue) PassedOver() int { return q.Kept.Len() }
func (q *queue) Messages() int   { return q.queued }

func (q *queue) Put(e kernel.Envelope) bool {
	q.read(aspectLife)
	if q.actor.HasEnded() {
		return false
	}

	sim := q.simulator
	if sim.checksMemory() {
		sim.checkSend(q.actor, e)
	}
	if sim.steps != nil && sim.running != nil {
		sim.steps.addSend(q.actor, e.Contents())
	}
	isFromOutside := sim.running == nil && e.Signal.IsMessage()
	if isFromOutside && q.queued > 0 && q.actor.Phase() != kernel.Starting && q.actor.Overflow() != kernel.Wait {
		sim.waited = true
	}

	effect{to: q, envelope: e}.send(sim)
	return true
}

// enqueue appends an entry whose send takes effect. If it was held back, the actor may have terminated since.
func (q *queue) enqueue(e kernel.Envelope) {
	q.read(aspectLife)
	if q.actor.Phase() == kernel.Terminated && q.actor.HasEnded() {
		q.actor.Discard(e, kernel.ErrStopped)
		return
	}

	if e.Signal.IsMessage() {
		q.queued++
		q.listIfCongested()
	}
	q.Entries.Push(e)
	if q.ordered != nil {
		q.arrived(e)
	}

	q.makeReady()
}

// launch schedules the first step of a new actor.
func (q *queue) launch() {
	if q.ordered != nil {
		q.ordered.launched = q.simulator.ordering.now()
	}
	if q.hasWork() {
		q.makeReady()
	}
}

func (q *queue) Evict() (e kernel.Envelope, found bool) {
	q.touch(aspectState)
	q.touch(aspectTail)
	e, found = q.Backlog.Evict()
	if found {
		q.removed(e)
	}
	return e, found
}

// removed counts an entry that has left the queue.
func (q *queue) removed(e kernel.Envelope) {
	if e.Signal.IsMessage() {
		q.queued--
		q.taken++
		q.releaseInput()
	}
	q.wakeWatcher()
	if q.holder != nil {
		q.holder.Took()
	}
	if q.ordered != nil {
		q.left(e)
	}
}

func (q *queue) Close() {
	q.outbox.flush(q.simulator)
	q.simulator.ordering.operate()
	q.touch(aspectLife)
	q.touch(aspectTail)
	q.actor.MarkEnded()

	rest := q.Backlog
	q.Backlog = kernel.Backlog{}
	q.queued = 0
	q.releaseInput()
	q.wakeWatcher()
	q.actor.DiscardAll(rest.Kept.All())
	q.actor.DiscardAll(rest.Entries.All())
}

// Wait runs the simulation for a moment, because a simulated sender cannot be suspended. If the receiver can take a
// step, it does so immediately, which models back-pressure without advancing virtual time. Where waiting is impossible,
// the mailbox takes the message beyond its capacity, so that nothing is lost. The input of a [Host] can wait, so it
// does not cut a service time short.
func (q *queue) Wait(e kernel.Envelope, s kernel.Sender) (queued bool) {
	sim := q.simulator
	if o := sim.ordering; o.inHandler() || o.inTest() {
		mayRetry := o.awaitSpace(q, s)
		if mayRetry {
			return false
		}
		return q.Put(e)
	}

	sim.ordering.touchAll()
	isHostInput := sim.entering != nil && sim.running == nil && sim.ordering == nil
	switch {
	case checkExpiry(s.Caller):
	case q.stepping:
		sim.reportDeadlock(q.actor)
		return q.Put(e)
	case q.pausedHost() != nil:
		return q.Put(e)
	case s.Blocks && isHostInput && q.timePerMessage() > 0:
		q.blockInput(sim.entering, func() bool { return q.queued <= q.actor.Capacity() })
		return q.Put(e)
	case q.progressForSender():
	case sim.inEvent || sim.running != nil: // The receiver is restarting, and time must not pass inside a step.
		return q.Put(e)
	default:
		stepped := sim.Step()
		if !stepped {
			return q.Put(e)
		}
	}
	return false
}

// timePerMessage returns the virtual time that the actor takes for its next message.
func (q *queue) timePerMessage() time.Duration {
	d := q.simulator.serviceTime
	if q.hasServiceTime {
		d = q.serviceTime
	}
	if d > 0 && q.IsNextFree() {
		return 0
	}
	return d
}

// hasWork reports whether the actor can take a step.
func (q *queue) hasWork() bool {
	phase := q.actor.Phase()
	if phase == kernel.Starting || phase == kernel.Finishing {
		return true
	}
	return q.Entries.Len() > 0 || (q.Kept.Len() > 0 && phase != kernel.Restarting)
}

// makeReady schedules the actor to take a step, unless it is already scheduled.
func (q *queue) makeReady() {
	if !q.ready {
		q.ready = true
		q.simulator.ready = append(q.simulator.ready, q)
	}
}

// advance takes the step for which the actor was scheduled, and schedules it again if it has more to do.
func (q *queue) advance() {
	if q.stepping { // A sender has run the actor out of turn, and schedules it again afterwards.
		q.ready = false
		return
	}

	q.step(splitStep)
	if q.outbox.isEmpty() {
		q.endTurn()
		return
	}
	q.simulator.At(kernel.Later(q.simulator.time, q.outbox.stall), func() {
		q.outbox.flush(q.simulator)
		q.endTurn()
	})
}

func (q *queue) endTurn() {
	q.ready = false
	if q.hasWork() {
		q.makeReady()
	}
}

// The arguments of [queue.step].
const (
	wholeStep = false
	splitStep = true
)

// step starts the actor, makes it handle its next entry, or terminates it. If splits is set, sends may be held back.
func (q *queue) step(splits bool) {
	sim := q.simulator
	a := q.actor
	q.outbox.splits = splits
	q.outbox.hasSent = false
	if q.ordered != nil {
		q.beginOrderedStep()
	}
	if sim.checksMemory() {
		sim.rules.memory.Before(holderOf(a))
	}

	s := kernel.StepInProgress{Actor: a, Envelope: kernel.Envelope{Signal: kernel.StartSignal}, At: sim.time}
	if a.Phase() == kernel.Finishing {
		s.Envelope.Signal = finishSignal
	} else if a.Phase() != kernel.Starting {
		a.NoteDepth(q.Len())
		var found bool
		s.Envelope, found = q.Pop(a.Phase() == kernel.Restarting)
		if !found {
			return
		}
		q.removed(s.Envelope)
	}

	sim.observe(s)
	if q.ordered != nil {
		q.ordered.step = s
	}
	sim.invariants.beginStep(s)
	defer q.endStep(s, sim.running)
	if sim.running == nil {
		sim.beginGuarded(s)
	}
	sim.running = a
	q.stepping = true
	if a.IsWorker() {
		sim.working++
	}

	if a.Phase() != kernel.Finishing {
		a.Step(s.Envelope)
	}
	// Others must not see that the actor has terminated before its sends have taken effect.
	if a.Phase() == kernel.Finishing && (s.Envelope.Signal == finishSignal || q.outbox.isEmpty()) {
		a.Finish()
	}
	a.Pause()
}

// finishSignal stands for the step in which a simulated actor terminates, if that is not part of its previous step.
var finishSignal = kernel.NewSignal(finish{})

type finish struct{}

func (finish) Apply(*kernel.Actor) {}
func (finish) Name() string        { return "finish" }

// endStep runs the checks that follow a step. outer is the actor in whose handler the step was nested, or nil.
func (q *queue) endStep(s kernel.StepInProgress, outer *kernel.Actor) {
	sim := q.simulator
	a := q.actor
	sim.running = outer
	q.stepping = false
	if a.IsWorker() {
		sim.working--
	}

	if sim.checksMemory() {
		sim.rules.memory.After(holderOf(a))
		if a.Phase() == kernel.Terminated {
			holderOf(a).Terminated()
		}
	}
	if sim.steps != nil {
		sim.steps.finishStep(s.Describe())
	}
	if q.actor.Phase() == kernel.Restarting {
		q.releaseInput()
	} else {
		q.pauses = 0
	}

	sim.invariants.endStep(q, s, outer != nil)
	if outer == nil { // The guard covers the checks of invariants too.
		sim.endGuarded()
	}
}

// observe reports a step to the writer of [Simulator.Trace], if there is one.
func (sim *Simulator) observe(s kernel.StepInProgress) {
	if sim.trace == nil {
		return
	}

	a := s.Actor
	kind := "spawn"
	var typ, text string
	if s.Envelope.Signal.IsMessage() {
		kind = "receive"
		typ = cmp.Or(method.NameOf(s.Envelope.Message), a.TypeName())
		for m := range method.Implementing[fmt.Stringer](s.Envelope.Message) {
			if shown := m.String(); shown != "" {
				text += " " + shown
			}
		}
	} else if s.Envelope.Signal != kernel.StartSignal {
		kind = "signal"
		typ = s.Envelope.Signal.Name()
	}

	// An error must not stop the simulator.
	_, _ = fmt.Fprintf(sim.trace, "%d %s %s %s %s%s\n", sim.time, a.System().Name(), a.Path(), kind, typ, text)
}
