package actor

import (
	"context"
	"fmt"
	"hash/fnv"
	"io"
	"math/rand/v2"
	"time"

	"eddy/internal/eventqueue"
)

// Simulator is the executor that runs actors in virtual time. One goroutine, the caller of Step or Run, steps every
// actor of every system in it. The seed determines which of the actors with queued messages runs next. Handling a
// message takes no virtual time, and when no message is queued, time jumps to the next event. A simulation is therefore
// deterministic: the same seed gives the same run, and a different seed gives a different interleaving.
//
// A Simulator and everything in it belong to one goroutine.
type Simulator struct {
	seed         uint64
	random       *rand.Rand
	source       *rand.PCG // the generator behind random
	epoch        time.Time
	clock        time.Duration
	events       events
	ready        []*loop
	paused       int            // number of paused hosts
	late         time.Duration  // see Late
	busy         time.Duration  // see Busy
	incarnations map[string]int // systems started so far, by name
	observer     Observer       // receives the records of all systems; may be nil
	running      *loop          // the actor that is taking a step; nil between steps
	rules        *rules         // nil without CheckRules
	guard        *guard         // nil outside of Guard
	steps        *stepLog       // nil without OnStep
}

// simulatorEpoch is the time of day at which every Simulator begins.
var simulatorEpoch = time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC)

// simulatorStream separates the simulator's random numbers from those of its actors.
const simulatorStream = 0x9e3779b97f4a7c15

// NewSimulator returns an empty simulator at virtual time 0.
func NewSimulator(seed uint64) *Simulator {
	source := rand.NewPCG(seed, simulatorStream)
	return &Simulator{
		seed: seed, source: source, random: rand.New(source),
		epoch: simulatorEpoch, incarnations: make(map[string]int),
	}
}

// Trace writes one line per record to the writer: the virtual time in nanoseconds, the system, the actor's path, the
// kind of record, the message's type, and the message's text if it is a fmt.Stringer. A nil writer turns the trace off.
func (w *Simulator) Trace(to io.Writer) {
	if w.observer = nil; to != nil {
		w.observer = &lines{to: to}
	}
}

// Elapsed returns the virtual time since the simulator started.
func (w *Simulator) Elapsed() time.Duration { return w.clock }

// Now returns the virtual time of day.
func (w *Simulator) Now() time.Time { return w.now() }

// Rand returns the simulator's own random number generator. Values drawn from it, such as latencies, are determined by
// the seed.
func (w *Simulator) Rand() *rand.Rand { return w.random }

// Reseed reseeds the simulator's own random number generator. The generators of actors are not affected.
func (w *Simulator) Reseed(seed uint64) { w.source.Seed(seed, simulatorStream) }

// At schedules f to run outside any actor at virtual time t, or at the current time if t has passed. Events with the
// same time run in the order in which they were scheduled.
func (w *Simulator) At(t time.Duration, f func()) { w.events.push(max(t, w.clock), event{run: f}) }

// Late models scheduling delay, as on an overloaded machine: an event that is up to d in the future may run while
// actors still have queued messages. A timer or a message from outside can then arrive between two messages that the
// actors of one node send each other. With 0, the default, this never happens.
func (w *Simulator) Late(d time.Duration) { w.late = d }

// Busy sets the service time: each actor spends d of virtual time on a message before its handler has any effect.
// Meanwhile other messages queue in its mailbox, which may fill up. With 0, the default, handling takes no time.
func (w *Simulator) Busy(d time.Duration) { w.busy = d }

// ServiceTime returns the time that was set with [Simulator.Busy].
func (w *Simulator) ServiceTime() time.Duration { return w.busy }

// overtaken decides at random whether the next event runs before the next message; see Late.
func (w *Simulator) overtaken() bool {
	if w.late == 0 || w.random.IntN(4) > 0 {
		return false
	}
	at, found := w.events.next()
	return found && at <= w.clock+w.late
}

// Next returns the virtual time of the next step. ok is false if there is none.
func (w *Simulator) Next() (at time.Duration, ok bool) {
	if len(w.ready) > 0 {
		return w.clock, true
	}
	return w.events.next()
}

// Step handles one message of one actor or, if no message waits, runs the next event. It reports whether there was
// anything to do.
func (w *Simulator) Step() bool {
	if len(w.ready) > 0 && !w.overtaken() {
		w.stepActor()
		return true
	}
	at, found := w.events.next()
	if !found {
		return false
	}
	w.clock = at
	eventqueue.Pop(&w.events.queue).Value.run()
	return true
}

func (w *Simulator) stepActor() {
	i, last := w.random.IntN(len(w.ready)), len(w.ready)-1
	actor := w.ready[i]
	w.ready[i] = w.ready[last]
	w.ready[last] = nil
	w.ready = w.ready[:last]
	if w.paused > 0 && w.holds(actor) {
		return
	}
	busy := actor.box.sim.busy()
	if busy == 0 {
		w.advance(actor)
		return
	}
	actor.box.sim.ready = true // Messages that arrive in the meantime must not schedule it again.
	w.At(w.clock+busy, func() {
		if w.paused == 0 || !w.holds(actor) {
			w.advance(actor)
		}
	})
}

func (w *Simulator) advance(actor *loop) {
	if actor.advance() {
		w.ready = append(w.ready, actor)
	}
}

// Run steps the simulator for d of virtual time.
func (w *Simulator) Run(d time.Duration) {
	until := w.clock + d
	for {
		at, found := w.Next()
		if !found || at > until {
			break
		}
		w.Step()
	}
	w.clock = max(w.clock, until)
}

// RunWhile steps the simulator while cond holds and there is anything to do.
func (w *Simulator) RunWhile(cond func() bool) {
	for cond() && w.Step() {
	}
}

func (w *Simulator) elapsed() time.Duration { return w.clock }
func (w *Simulator) now() time.Time         { return w.epoch.Add(w.clock) }
func (w *Simulator) began() time.Time       { return w.epoch }
func (w *Simulator) launch(a *loop)         { a.simulate(w) }
func (w *Simulator) newWaker() waker        { return &simWaker{simulator: w} }

// initialCapacity keeps a simulated queue small at first, because most actors never have more than a few queued
// messages.
func (w *Simulator) initialCapacity(capacity int) int { return min(capacity, 2) }

// enter counts the incarnations of a system, so that a restarted node gets different random numbers than before.
func (w *Simulator) enter(name string) int {
	w.incarnations[name]++
	return w.incarnations[name] - 1
}

func (w *Simulator) seeds(of *identity, incarnation int) (uint64, uint64) {
	h := fnv.New64a()
	fmt.Fprintf(h, "%s\x00%d\x00%s\x00%d", of.sys.name, of.sys.incarnation, of.path, incarnation)
	return w.seed, h.Sum64()
}

func (w *Simulator) caller() *caller {
	w.checkBlocking("actor.Call", remedyForCall)
	return newCaller()
}

func (w *Simulator) await(c *caller, within time.Duration) (got *signal) {
	timedOut := false
	w.At(w.clock+within, func() { timedOut = true })
	w.RunWhile(func() bool {
		got = c.poll()
		return got == nil && !timedOut
	})
	return got
}

func (w *Simulator) awaitContext(ctx context.Context, c *caller) (got *signal) {
	w.RunWhile(func() bool {
		got = c.poll()
		return got == nil && ctx.Err() == nil
	})
	return got
}

func (w *Simulator) awaitEnd(done <-chan struct{}) {
	w.RunWhile(func() bool {
		select {
		case <-done:
			return false
		default:
			return true
		}
	})
}

func (w *Simulator) adopt(root *loop, child *core) error { return root.adopt(child) }

func (w *Simulator) census(of inbox) *census { return of.(*loop).censusWithView() }

type simWaker struct {
	simulator *Simulator
	next      *wakeup
}

func (s *simWaker) wake(to inbox, at time.Duration) {
	s.cancel()
	s.next = &wakeup{}
	s.simulator.events.push(max(at, s.simulator.clock), event{run: func() { to.deliver(wakeSignal) }, wakeup: s.next})
}

func (s *simWaker) cancel() {
	if s.next != nil {
		s.simulator.events.cancel(s.next)
	}
}

// event is a function call that is scheduled for a virtual time.
type event struct {
	run    func()
	wakeup *wakeup // nil if the event cannot be cancelled
}

// wakeup lets the owner of an event cancel it.
type wakeup struct{ cancelled bool }

// events is the event queue of a Simulator. Events of the same time run in the order of push.
type events struct {
	queue     eventqueue.Queue[event]
	pushed    uint64
	cancelled int // cancellations since the last purge; some of those events may have left the queue
}

func (e *events) push(at time.Duration, ev event) {
	e.pushed++
	eventqueue.Push(&e.queue, eventqueue.Event[event]{At: at, Order: e.pushed, Value: ev})
}

// next returns the time of the next event; ok is false if there is none.
func (e *events) next() (at time.Duration, ok bool) {
	for len(e.queue) > 0 && isCancelled(e.queue[0]) {
		eventqueue.Pop(&e.queue)
	}
	if len(e.queue) == 0 {
		return 0, false
	}
	return e.queue[0].At, true
}

// cancel marks an event as cancelled. It would stay in the queue until its time, which may be an hour away, so cancel
// purges all cancelled events once they may make up half of the queue.
func (e *events) cancel(w *wakeup) {
	w.cancelled = true
	e.cancelled++
	if e.cancelled < 64 || 2*e.cancelled < len(e.queue) {
		return
	}
	e.cancelled = 0
	eventqueue.DeleteFunc(&e.queue, isCancelled)
}

func isCancelled(e eventqueue.Event[event]) bool {
	return e.Value.wakeup != nil && e.Value.wakeup.cancelled
}
