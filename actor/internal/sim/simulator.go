package sim

import (
	"fmt"
	"hash/fnv"
	"io"
	"math/rand/v2"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/eventqueue"
	"eddy/internal/actorkit/goroutine"
	"eddy/internal/actorkit/hosted"
	"eddy/internal/actorkit/stdlog"
)

// Simulator is the executor that runs actors in virtual time, in the goroutine that calls Step or Run.
type Simulator struct {
	kernel.Unrecorded
	seed         uint64
	random       *rand.Rand    // chooses the next actor; also returned by Rand
	source       *rand.PCG     // the generator behind random
	epoch        time.Time     // time of day at virtual time 0
	time         time.Duration // current virtual time
	events       eventQueue
	ready        []*queue                                // actors that can take a step
	pausedHosts  int                                     // number of paused hosts
	maxDelay     time.Duration                           // maximum scheduling delay; see [Simulator.Late]
	serviceTime  time.Duration                           // virtual time per message; see [Simulator.Busy]
	systems      map[string]*kernel.System               // the latest system with each name
	trace        io.Writer                               // see [Simulator.Trace]; may be nil
	running      *kernel.Actor                           // the actor that is taking a step; nil between steps
	waiting      *kernel.Actor                           // the actor whose blocked handler is running an event, or nil
	entering     *Host                                   // the host whose [Host.Enter] is running, or nil
	working      int                                     // number of goroutines that are running the work of actor.Do
	inEvent      bool                                    // an event is running
	inService    bool                                    // a node's service is running; see [Host.GuardService]
	rules        *ruleChecker                            // nil without CheckRules
	guard        *goroutine.Guard[kernel.StepInProgress] // nil outside of Guard
	steps        *stepLog                                // nil without OnStep
	invariants   *invariants                             // nil until one is declared
	reportBroken func(*Broken)                           // nil if invariants are ignored, or one is broken
	ordering     *ordering                               // nil if the seed chooses the steps
	stallFor     func(system, path string) time.Duration // nil unless the test bench stalls actors
	closers      []*closer                               // see [queue.OnClose]
	logSink      stdlog.Sink                             // nil unless the test bench captures package log
	strays       *strays                                 // nil if logSink is
	stops        stops                                   // see stop.go
	closed       bool                                    // the test bench has ended the run
	waited       bool                                    // a message from outside has been queued behind another one
	hasSlowActor bool                                    // an actor with its own service time has been spawned
}

// simulatorStream is the second PCG seed of the simulator's own generator. It keeps that generator's sequence distinct
// from those of the actors.
const simulatorStream = 0x9e3779b97f4a7c15

// New returns an empty simulator at virtual time 0.
func New(seed uint64) *Simulator {
	source := rand.NewPCG(seed, simulatorStream)
	return &Simulator{
		seed:    seed,
		random:  rand.New(source),
		source:  source,
		epoch:   hosted.Epoch,
		systems: make(map[string]*kernel.System),
	}
}

// Trace writes a line for each step to the writer, unless it is nil.
func (sim *Simulator) Trace(to io.Writer) { sim.trace = to }

// Rand returns the simulator's own generator.
func (sim *Simulator) Rand() *rand.Rand { return sim.random }

// Reseed reseeds the simulator's own generator.
func (sim *Simulator) Reseed(seed uint64) { sim.source.Seed(seed, simulatorStream) }

// At schedules an event.
func (sim *Simulator) At(t time.Duration, f func()) {
	sim.events.push(max(t, sim.time), event{run: f})
}

// cancellableAt is like At for an event that token can cancel. An event at the time never is not scheduled.
func (sim *Simulator) cancellableAt(t time.Duration, token *cancelToken, f func()) {
	if t != kernel.Never {
		sim.events.push(max(t, sim.time), event{run: f, token: token})
	}
}

// Late lets events that are up to d in the future overtake queued messages.
func (sim *Simulator) Late(d time.Duration) { sim.maxDelay = d }

// Busy sets the default service time.
func (sim *Simulator) Busy(d time.Duration) { sim.serviceTime = d }

// ServiceTime returns the default service time.
func (sim *Simulator) ServiceTime() time.Duration { return sim.serviceTime }

// eventRunsFirst decides at random whether the next event runs before the next message; see [Simulator.Late].
func (sim *Simulator) eventRunsFirst() bool {
	if sim.maxDelay == 0 || sim.random.IntN(4) > 0 {
		return false
	}
	at, found := sim.events.next()
	return found && at <= kernel.Later(sim.time, sim.maxDelay)
}

// Next returns the time of the next step, if there is one.
func (sim *Simulator) Next() (at time.Duration, ok bool) {
	if len(sim.ready) > 0 || sim.ordering.hasDue() {
		return sim.time, true
	}
	return sim.events.next()
}

// Step takes one step, and reports whether there was one.
func (sim *Simulator) Step() bool {
	if sim.ordering != nil {
		return sim.ordering.exploring != nil && sim.ordering.exploring.stepOnce()
	}

	if len(sim.ready) > 0 && !sim.eventRunsFirst() && !sim.stopNeedsTime() {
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
	inEvent := sim.inEvent
	waiting := sim.waiting

	sim.inEvent = true
	sim.waiting = sim.running
	e.run()

	sim.inEvent = inEvent
	sim.waiting = waiting
}

// acting returns the actor whose own code is executing, or nil. A handler that blocks runs the simulation meanwhile,
// but is not responsible for what the events do.
func (sim *Simulator) acting() *kernel.Actor {
	if sim.running == sim.waiting {
		return nil
	}
	return sim.running
}

// stepActor picks a ready actor at random, and runs one of its steps after its service time and its stall.
func (sim *Simulator) stepActor() {
	i := sim.random.IntN(len(sim.ready))
	last := len(sim.ready) - 1
	actor := sim.ready[i]
	sim.ready[i] = sim.ready[last]
	sim.ready[last] = nil
	sim.ready = sim.ready[:last]

	if sim.pausedHosts > 0 && sim.deferIfPaused(actor) {
		return
	}

	actor.busy = kernel.Later(actor.busy, actor.timePerMessage())
	busy := kernel.Later(actor.timePerMessage(), sim.stallOf(actor.actor))
	if busy == 0 {
		actor.advance()
		return
	}
	sim.At(kernel.Later(sim.time, busy), func() {
		if sim.pausedHosts == 0 || !sim.deferIfPaused(actor) {
			actor.advance()
		}
	})
}

// Run takes the steps of the next d of virtual time.
func (sim *Simulator) Run(d time.Duration) {
	until := sim.time + min(d, kernel.Never-sim.time)
	if r := sim.explored(); r != nil {
		r.drive(until, nil)
	}

	for {
		at, found := sim.Next()
		if !found || at > until || sim.ordering != nil {
			break
		}
		sim.Step()
	}
	sim.time = max(sim.time, until)
}

// RunWhile takes steps while cond holds.
func (sim *Simulator) RunWhile(cond func() bool) {
	for cond() && sim.Step() {
	}
}

func (sim *Simulator) Elapsed() time.Duration { return sim.time }
func (sim *Simulator) Now() time.Time         { return sim.epoch.Add(sim.time) }
func (sim *Simulator) StartTime() time.Time   { return sim.epoch }
func (sim *Simulator) Clock() time.Duration   { return sim.time }
func (sim *Simulator) NewWaker() kernel.Waker { return &simWaker{simulator: sim} }

func (sim *Simulator) Prepare(a *kernel.Actor, o kernel.Options) kernel.Queue {
	q := &queue{actor: a, simulator: sim, serviceTime: o.ServiceTime, hasServiceTime: o.HasServiceTime}
	sim.hasSlowActor = sim.hasSlowActor || o.ServiceTime > 0
	if sim.ordering != nil {
		q.ordered = &orderedActor{}
	}
	return q
}

func (sim *Simulator) Launch(a *kernel.Actor) {
	q := queueOf(a)
	if a.Parent() == nil {
		sim.addSystem(a.System())
	} else if a.Parent().Parent() != nil { // For a top-level actor, the operation has begun with adopt.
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

func (sim *Simulator) addSystem(s *kernel.System) {
	if earlier := sim.systems[s.Name()]; earlier != nil {
		rootOf(earlier).replaced = true
	}
	sim.systems[s.Name()] = s
	if r := sim.explored(); r != nil && !s.IsObserved() {
		s.Observe(r.observe)
	}
}

func (sim *Simulator) Send(to *kernel.Actor, e kernel.Envelope, s kernel.Sender) kernel.Delivery {
	if sim.isStray() || isStrayCall(s.Caller) {
		return sim.sendForStray(to, e)
	}
	if s.Blocks && to.Overflow() != kernel.Wait {
		sim.checkBlocking(describeSendWait)
	}
	if sim.invariants != nil && sim.invariants.checking != nil {
		panic("it has sent a message, but may only read")
	}

	if sim.explored() != nil && e.Signal.IsIdleCheck() {
		sim.ordering.holdUntilIdle(to, e)
		return kernel.Accepted
	}

	sim.ordering.operate()
	// In a search, admission control sees no backlog; see queue.Length.
	s.Admitted = s.Admitted && sim.ordering == nil
	q := queueOf(to)
	if e.Signal.IsMessage() && (sim.ordering != nil || sim.stallFor != nil) {
		q.admitting(e.Signal.IsTick())
		sim.sender().makeExact(q)
	}

	return to.Admit(e, s)
}

// Backlog counts the entries that the actor has sent to itself, even if they are held back.
func (sim *Simulator) Backlog(a *kernel.Actor) int {
	q := queueOf(a)
	sim.ordering.operate()
	q.touch(aspectTail) // A read would be independent of the arrival of a notice.
	return q.Len() + q.outbox.count(q, false)
}

func (sim *Simulator) External(_ any, f func()) error {
	sim.ordering.operate()
	sim.ordering.touchOutside()
	f()
	return nil
}

// NextIncarnation counts the incarnations of a system, so that a restarted node gets different random numbers than
// before.
func (sim *Simulator) NextIncarnation(name string) int {
	if earlier := sim.systems[name]; earlier != nil {
		return earlier.Incarnation() + 1
	}
	return 0
}

func (sim *Simulator) Seeds(a *kernel.Actor) (uint64, uint64) {
	h := fnv.New64a()
	fmt.Fprintf(h, "%s\x00%d\x00%s\x00%d", a.System().Name(), a.System().Incarnation(), a.Path(), a.Restarts())
	return sim.seed, h.Sum64()
}

func (sim *Simulator) Adopt(root, child *kernel.Actor) error {
	if o := sim.ordering; o != nil {
		o.operate()
		queueOf(root).touch(aspectFamily)
		o.indivisible = true
		defer func() { o.indivisible = false }()
	}
	return root.Adopt(child)
}

func (sim *Simulator) Census(target *kernel.Actor) *kernel.Census {
	q := queueOf(target)
	sim.ordering.touchAll()
	q.noteInterest(kernel.DistinguishesNotices)

	c := target.CensusWithView()
	c.Unsettled = c.Unsettled || q.stepping || !q.outbox.isEmpty() // A live actor would respond only after its step.
	return c
}
