package actor

import (
	"context"
	"fmt"
	"hash/fnv"
	"io"
	"math/rand/v2"
	"time"

	"eddy/internal/actorkit/eventqueue"
	"eddy/internal/actorkit/goroutine"
)

// Simulator is the executor that runs actors in virtual time. One goroutine, the caller of Step or Run, steps every
// actor of every system in it. The seed determines which of the actors with queued messages runs next. Handling a
// message takes no virtual time, and when no message is queued, time jumps to the next event. A simulation is therefore
// deterministic: the same seed gives the same run, and a different seed gives a different interleaving. [Explore] tries
// all interleavings instead, including those in which an actor is slow.
//
// A Simulator and everything in it belong to one goroutine.
type Simulator struct {
	unrecorded
	seed        uint64
	random      *rand.Rand    // chooses the next actor; also returned by Rand
	source      *rand.PCG     // the generator behind random
	epoch       time.Time     // time of day at virtual time 0
	time        time.Duration // current virtual time
	events      eventQueue
	ready       []*simQueue                             // actors that can take a step
	pausedHosts int                                     // number of paused hosts
	maxDelay    time.Duration                           // maximum scheduling delay; see [Simulator.Late]
	serviceTime time.Duration                           // virtual time per message; see [Simulator.Busy]
	systems     map[string]*System                      // the latest system with each name
	trace       io.Writer                               // see [Simulator.Trace]; may be nil
	running     *loop                                   // the actor that is taking a step; nil between steps
	entering    *Host                                   // the host whose [Host.Enter] is running, or nil
	working     int                                     // number of calls of [Do] whose work is running, each in a goroutine of its own
	inEvent     bool                                    // an event is running
	rules       *ruleChecker                            // nil without CheckRules
	guard       *goroutine.Guard[stepInProgress]        // nil outside of Guard
	steps       *stepLog                                // nil without OnStep
	invariants  *invariants                             // nil until one is declared
	ordering    *ordering                               // nil if the seed chooses the steps
	stallFor    func(system, path string) time.Duration // nil unless the test bench stalls actors
	waited      bool                                    // a message from outside has been queued behind another one
}

// simulatorEpoch is the time of day at which every Simulator begins.
var simulatorEpoch = time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC)

// simulatorStream is the second PCG seed of the simulator's own generator. It keeps that generator's sequence distinct
// from those of the actors.
const simulatorStream = 0x9e3779b97f4a7c15

// NewSimulator returns an empty simulator at virtual time 0.
func NewSimulator(seed uint64) *Simulator {
	source := rand.NewPCG(seed, simulatorStream)
	return &Simulator{
		seed: seed, source: source, random: rand.New(source),
		epoch: simulatorEpoch, systems: make(map[string]*System),
	}
}

// Trace writes one line per record to the writer: the virtual time in nanoseconds, the system, the actor's path, the
// kind of record, the message's type, and the message's text if it is a fmt.Stringer. A nil writer turns the trace off.
func (sim *Simulator) Trace(to io.Writer) { sim.trace = to }

// Elapsed returns the virtual time since the simulator started.
func (sim *Simulator) Elapsed() time.Duration { return sim.time }

// Now returns the virtual time of day.
func (sim *Simulator) Now() time.Time { return sim.now() }

// Rand returns the simulator's own random number generator. Values drawn from it, such as latencies, are determined by
// the seed.
func (sim *Simulator) Rand() *rand.Rand { return sim.random }

// Reseed reseeds the simulator's own random number generator. The generators of actors are not affected.
func (sim *Simulator) Reseed(seed uint64) { sim.source.Seed(seed, simulatorStream) }

// At schedules f to run outside any actor at virtual time t, or at the current time if t has passed. Events with the
// same time run in the order in which they were scheduled.
func (sim *Simulator) At(t time.Duration, f func()) {
	sim.events.push(max(t, sim.time), event{run: f})
}

// cancellableAt is like At for an event that token can cancel. An event at the time never is not scheduled.
func (sim *Simulator) cancellableAt(t time.Duration, token *cancelToken, f func()) {
	if t != never {
		sim.events.push(max(t, sim.time), event{run: f, token: token})
	}
}

// Late models scheduling delay, as on an overloaded machine: an event that is up to d in the future may run while
// actors still have queued messages. A timer or a message from outside can then arrive between two messages that the
// actors of one node send each other. With 0, the default, this never happens.
func (sim *Simulator) Late(d time.Duration) { sim.maxDelay = d }

// Busy sets the service time: each actor spends d of virtual time on a message before its handler has any effect.
// Meanwhile other messages queue in its mailbox, which may fill up. With 0, the default, handling takes no time.
func (sim *Simulator) Busy(d time.Duration) { sim.serviceTime = d }

// ServiceTime returns the time that was set with [Simulator.Busy].
func (sim *Simulator) ServiceTime() time.Duration { return sim.serviceTime }

// eventRunsFirst decides at random whether the next event runs before the next message; see [Simulator.Late].
func (sim *Simulator) eventRunsFirst() bool {
	if sim.maxDelay == 0 || sim.random.IntN(4) > 0 {
		return false
	}
	at, found := sim.events.next()
	return found && at <= later(sim.time, sim.maxDelay)
}

// Next returns the virtual time of the next step. ok is false if there is none.
func (sim *Simulator) Next() (at time.Duration, ok bool) {
	if len(sim.ready) > 0 || sim.ordering.hasDue() {
		return sim.time, true
	}
	return sim.events.next()
}

// Step handles one message of one actor or, if no message waits, runs the next event. It reports whether there was
// anything to do.
func (sim *Simulator) Step() bool {
	if sim.ordering != nil {
		return sim.ordering.exploring != nil && sim.ordering.exploring.stepOnce()
	}
	if len(sim.ready) > 0 && !sim.eventRunsFirst() {
		sim.stepActor()
	} else if at, found := sim.events.next(); found {
		sim.time = at
		sim.runEvent(eventqueue.Pop(&sim.events.queue).Value)
	} else {
		return false
	}
	sim.raiseBroken()
	return true
}

// explored returns the run of [Explore] to which the simulator belongs, or nil.
func (sim *Simulator) explored() *exploredRun {
	if sim.ordering == nil {
		return nil
	}
	return sim.ordering.exploring
}

func (sim *Simulator) runEvent(e event) {
	outer := sim.inEvent
	sim.inEvent = true
	e.run()
	sim.inEvent = outer
}

// stepActor picks a ready actor at random, and runs one of its steps after its service time and its stall.
func (sim *Simulator) stepActor() {
	i, last := sim.random.IntN(len(sim.ready)), len(sim.ready)-1
	actor := sim.ready[i]
	sim.ready[i] = sim.ready[last]
	sim.ready[last] = nil
	sim.ready = sim.ready[:last]
	if sim.pausedHosts > 0 && sim.deferIfPaused(actor) {
		return
	}
	busy := later(actor.timePerMessage(), sim.stallOf(actor.actor))
	if busy == 0 {
		actor.advance()
		return
	}
	sim.At(later(sim.time, busy), func() {
		if sim.pausedHosts == 0 || !sim.deferIfPaused(actor) {
			actor.advance()
		}
	})
}

// Run steps the simulator for d of virtual time.
func (sim *Simulator) Run(d time.Duration) {
	until := sim.time + min(d, never-sim.time)
	if r := sim.explored(); r != nil {
		r.drive(until, nil)
	}
	for at, found := sim.Next(); found && at <= until && sim.ordering == nil; at, found = sim.Next() {
		sim.Step()
	}
	sim.time = max(sim.time, until)
}

// RunWhile steps the simulator while cond holds and there is anything to do.
func (sim *Simulator) RunWhile(cond func() bool) {
	for cond() && sim.Step() {
	}
}

func (sim *Simulator) elapsed() time.Duration { return sim.time }
func (sim *Simulator) now() time.Time         { return sim.epoch.Add(sim.time) }
func (sim *Simulator) startTime() time.Time   { return sim.epoch }
func (sim *Simulator) clock() time.Duration   { return sim.time }
func (sim *Simulator) newWaker() waker        { return &simWaker{simulator: sim} }

func (sim *Simulator) prepare(a *loop, o options) {
	q := &simQueue{actor: a, simulator: sim, serviceTime: o.serviceTime, hasServiceTime: o.hasServiceTime}
	a.box.queue = q
	if sim.ordering != nil {
		q.ordered = &orderedActor{}
	}
}

func (sim *Simulator) launch(a *loop) {
	q := a.simQueue()
	if a.parent == nil {
		sim.addSystem(a.id.sys)
	} else if a.parent.parent != nil { // For a top-level actor, the operation has begun with adopt.
		sim.ordering.operate()
	}
	sim.ordering.identify(q)
	sim.invariants.launch(q)
	out := sim.sender()
	if !out.isEmpty() {
		out.after(q.launch)
		return
	}
	q.launch()
	if out != nil {
		out.hasSent = true
	}
}

func (sim *Simulator) addSystem(s *System) {
	if earlier := sim.systems[s.name]; earlier != nil {
		earlier.extras.replaced = true
	}
	sim.systems[s.name] = s
	if r := sim.explored(); r != nil && s.failuresOnly {
		s.observer = r
	}
}

func (sim *Simulator) send(to *loop, p parcel, s sender) Delivery {
	if s.blocks && to.box.overflow != Wait {
		sim.checkBlocking("SendWait", "Use Send, and retry later if the message is rejected")
	}
	if sim.invariants != nil && sim.invariants.checking != nil {
		panic("it has sent a message, but may only read")
	}
	sim.ordering.operate()
	if q := to.simQueue(); p.sig.isMessage() && (sim.ordering != nil || sim.stallFor != nil) {
		q.admitting()
		sim.sender().makeExact(q)
	}
	return to.admit(p, s)
}

// backlog counts the entries that the actor has sent to itself, even if they are held back.
func (sim *Simulator) backlog(l *loop) int {
	q := l.simQueue()
	sim.ordering.operate()
	q.read(aspectTail)
	return q.len() + q.outbox.count(q, false)
}

func (sim *Simulator) external(_ any, f func()) {
	sim.ordering.operate()
	sim.ordering.touchOutside()
	f()
}

// nextIncarnation counts the incarnations of a system, so that a restarted node gets different random numbers than
// before.
func (sim *Simulator) nextIncarnation(name string) int {
	if earlier := sim.systems[name]; earlier != nil {
		return earlier.incarnation + 1
	}
	return 0
}

func (sim *Simulator) seeds(id *identity, incarnation int) (uint64, uint64) {
	h := fnv.New64a()
	fmt.Fprintf(h, "%s\x00%d\x00%s\x00%d", id.sys.name, id.sys.incarnation, id.path, incarnation)
	return sim.seed, h.Sum64()
}

func (sim *Simulator) beginCall(ctx context.Context, s *System, timeout time.Duration) *caller {
	sim.checkBlocking("actor.Call", remedyForCall)
	c, token := newCaller(s), &cancelToken{}
	sim.cancellableAt(later(sim.time, timeout), token, c.expire)
	c.sim, c.ctx, c.disarm = sim, ctx, func() bool { sim.events.cancel(token); return true }
	return c
}

func (sim *Simulator) await(c *caller) (got *signal) {
	expired := false
	sim.runUntil(func() bool {
		if got == nil && !expired {
			got = c.poll()
			expired = got == nil && c.checkExpiry()
		}
		return got != nil || expired
	})
	return got
}

// runUntil runs the simulation for a caller that is blocked until done returns true. Once it has, it must keep doing
// so.
func (sim *Simulator) runUntil(done func() bool) {
	sim.sender().flush(sim) // A handler that blocks cannot leave its request held back.
	if o := sim.ordering; o.inHandler() {
		o.suspend(done)
		o.touchAll()
	} else if r := sim.explored(); r != nil {
		r.drive(never, done)
	} else if o == nil {
		sim.RunWhile(func() bool { return !done() })
	}
}

func (sim *Simulator) endCall(c *caller) { c.disarm() }

// checkExpiry reports whether a simulated call must give up. A simulation does not start goroutines to notice that.
func (c *caller) checkExpiry() bool {
	if c != nil && (c.ctx.Err() != nil || c.sys.hasStopped()) {
		c.expire()
	}
	return c.hasGivenUp()
}

func (sim *Simulator) awaitDone(done <-chan struct{}) {
	sim.runUntil(func() bool {
		select {
		case <-done:
			return true
		default:
			return false
		}
	})
}

func (sim *Simulator) adopt(root *loop, child *core) error {
	if o := sim.ordering; o != nil {
		o.operate()
		root.simQueue().touch(aspectFamily)
		o.indivisible = true
		defer func() { o.indivisible = false }()
	}
	return root.adopt(child)
}

func (sim *Simulator) census(target *loop) *census {
	sim.ordering.touchAll()
	return target.censusWithView()
}

// simWaker is the [waker] of a simulated actor. It schedules wake-ups in the simulator's event queue.
type simWaker struct {
	simulator *Simulator
	owner     *simQueue     // nil until the first wake-up is scheduled
	next      *cancelToken  // the scheduled wake-up, or nil
	at        time.Duration // its time
}

func (s *simWaker) wake(to inbox, at time.Duration) {
	s.owner = to.(*loop).simQueue()
	token := &cancelToken{timerOf: s.owner}
	s.next, s.at = token, at
	if out := s.simulator.sender(); !out.isEmpty() {
		out.after(func() { s.schedule(token, at) })
	} else {
		s.schedule(token, at)
	}
}

func (s *simWaker) schedule(token *cancelToken, at time.Duration) {
	if o := s.simulator.ordering; o != nil {
		s.owner.touch(aspectTimer)
		o.acted = true // The timer may expire before the handler's next send.
	}
	s.simulator.cancellableAt(at, token, s.expire)
}

func (s *simWaker) expire() {
	s.next = nil
	s.owner.actor.deliver(wakeSignal)
}

func (s *simWaker) cancel() bool {
	if s.owner != nil {
		s.owner.touch(aspectTimer)
	}
	if s.next != nil {
		s.simulator.ordering.cancelling(s.at)
		s.simulator.events.cancel(s.next)
	}
	return s.next != nil
}

// event is a function call that is scheduled for a virtual time.
type event struct {
	run   func()
	token *cancelToken // nil if the event cannot be cancelled
}

// cancelToken lets the owner of an event cancel it.
type cancelToken struct {
	cancelled bool
	timerOf   *simQueue // the actor that the event wakes; nil for other events
}

func (e event) isCancelled() bool { return e.token != nil && e.token.cancelled }

// eventQueue is the event queue of a Simulator. Events of the same time run in insertion order.
type eventQueue struct {
	queue     eventqueue.Queue[event]
	pushed    uint64 // number of events pushed so far; breaks ties between equal times
	cancelled int    // cancellations since the last purge; some of those events may have left the queue
}

func (e *eventQueue) push(at time.Duration, ev event) {
	e.pushed++
	eventqueue.Push(&e.queue, eventqueue.Event[event]{At: at, Order: e.pushed, Value: ev})
}

// next returns the time of the next event; ok is false if there is none.
func (e *eventQueue) next() (at time.Duration, ok bool) {
	for len(e.queue) > 0 && isCancelled(e.queue[0]) {
		eventqueue.Pop(&e.queue)
	}
	if len(e.queue) == 0 {
		return 0, false
	}
	return e.queue[0].At, true
}

// cancel marks an event as cancelled. Cancelled events would otherwise stay in the queue until they are due, so cancel
// purges them all whenever they may make up half of the queue.
func (e *eventQueue) cancel(token *cancelToken) {
	token.cancelled = true
	e.cancelled++
	if e.cancelled < 64 || 2*e.cancelled < len(e.queue) {
		return
	}
	e.cancelled = 0
	eventqueue.DeleteFunc(&e.queue, isCancelled)
}

func isCancelled(e eventqueue.Event[event]) bool { return e.Value.isCancelled() }
