package sim

import (
	"cmp"
	"slices"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/eventqueue"
	"eddy/internal/actorkit/orders"
)

// ordering replaces the seed of a [Simulator] as the source of its decisions. It lists what can happen next, and
// reports to a search what each step touches; see package orders. The methods that the simulator calls do nothing on a
// nil ordering.
//
// The steps are finer than those of a seeded run. A handler takes one for each operation that other actors can observe
// (see suspend.go), and the expiry of a timer and the passing of time are steps too. The clock changes only in a step
// that depends on all others, so reading it creates no dependency.
type ordering struct {
	sim     *Simulator
	search  *orders.Search // nil if the order is not part of a search
	timers  []*queue       // actors whose timer is due
	events  []event        // other events that are due
	held    []event        // see holdUntilIdle
	choices []choice
	systems int // number of systems so far
	replied int // the depth of the step that has ended the test's actor.Call, or 0
	idles   int // number of moments so far at which nothing was left to do

	testID, eventID, clockID, outsideID orders.ID
	congestionID                        orders.ID // marked if a mailbox with the policy Grow can be congested

	pool        *coroutines
	current     *queue // the actor whose coroutine is running, or nil
	acted       bool   // the running code has made a visible operation in this step
	indivisible bool   // the running code is inside an operation
	finished    bool   // the run is over, and nothing is suspended any more

	exploring *exploredRun // nil if the test bench chooses the steps
}

// orderedActor is what an [ordering] knows about an actor.
type orderedActor struct {
	id, timerID orders.ID
	launched    arrival       // the step that has spawned the actor
	arrivals    []arrival     // the steps that have filled its mailbox, oldest first
	stepped     time.Duration // the time of its latest step
	timer       event         // its timer, while that is due
	timerAt     time.Duration

	coroutine *coroutine            // nil between its handlers
	step      kernel.StepInProgress // the step that the coroutine has begun
	ready     func() bool           // if not nil, the suspended handler can continue only while this returns true
	awaits    *queue                // the full mailbox for which it waits, or nil

	load, idles int // the messages that were sent to it since ordering.idles had that value

	notices    noticeState
	childPaths []string // the paths of all its children so far
	timerHistory
}

// arrival identifies a step that has given an actor something to do.
type arrival struct {
	depth int // see [orders.Search.Depth]
	at    time.Duration

	signal *kernel.Signal // the signal of the entry that has arrived
	notice bool           // see [kernel.Signal.IsNotice]
	hidden bool           // the entry is a notice that the search does not see
}

// These are the aspects of an actor that steps touch.
const (
	aspectState     uint8 = iota // everything that only its own steps use
	aspectTail                   // the end of its mailbox
	aspectLength                 // the number of its queued messages, if the mailbox can be full
	aspectLife                   // whether it has terminated
	aspectTimer                  // its scheduled wake-up
	aspectWork                   // the context of its calls of actor.Do
	aspectFamily                 // for a root: its children, which other actors and the test add to
	aspectStop                   // for a root: how far the stop of its system has come
	aspectInvariant              // for a root: whatever the invariants of its system read
)

// choice is something that can happen next.
type choice struct {
	kind  choiceKind
	actor *queue // for actorSteps and timerExpires
}

type choiceKind uint8

const (
	actorSteps choiceKind = iota
	timerExpires
	eventRuns
	testOperates  // the test makes its next visible operation
	testContinues // the test has waited for the actors, and may now look at anything
	timePasses
)

func newOrdering(sim *Simulator, search *orders.Search, pool *coroutines) *ordering {
	return &ordering{
		sim:          sim,
		search:       search,
		pool:         pool,
		testID:       search.Name(0, -1),
		eventID:      search.Name(0, -2),
		clockID:      search.Name(0, -3),
		outsideID:    search.Name(0, -4),
		congestionID: search.Name(0, -5),
	}
}

// offer returns the choice as the search knows it.
func (o *ordering) offer(c choice) orders.Choice {
	switch c.kind {
	case actorSteps:
		return orders.Choice{ID: c.actor.ordered.id}
	case timerExpires:
		return orders.Choice{ID: c.actor.ordered.timerID}
	case testOperates:
		return orders.Choice{ID: o.testID}
	case testContinues:
		return orders.Choice{ID: o.testID, Mask: orders.Everything}
	case eventRuns:
		return orders.Choice{ID: o.eventID, Mask: orders.Everything}
	}
	return orders.Choice{ID: o.clockID, Mask: orders.Everything, Eager: true}
}

// collectDue moves the events that are due out of the simulator's queue.
func (o *ordering) collectDue() {
	sim := o.sim
	for {
		at, found := sim.events.next()
		if !found || at > sim.time {
			break
		}

		e := eventqueue.Pop(&sim.events.queue).Value
		if e.token == nil || e.token.timerOf == nil {
			o.events = append(o.events, e)
			continue
		}
		q := e.token.timerOf
		q.ordered.timer = e
		q.ordered.timerAt = at
		if !slices.Contains(o.timers, q) {
			o.timers = append(o.timers, q)
		}
	}

	o.events = slices.DeleteFunc(o.events, event.isCancelled)
	o.timers = slices.DeleteFunc(o.timers, func(q *queue) bool { return q.ordered.timer.isCancelled() })
}

// hasDue reports whether a step can happen without the simulator's ready list or event queue knowing of it.
func (o *ordering) hasDue() bool {
	if o == nil {
		return false
	}
	o.collectDue()
	return len(o.timers)+len(o.events) > 0
}

// list sets o.choices to the steps that can happen at the current time. In the default order, which comes first, a step
// is not interrupted, actors take turns, and timers wait for them.
func (o *ordering) list() {
	o.collectDue()

	o.choices = o.choices[:0]
	for _, q := range o.sim.ready {
		if o.canStep(q) {
			o.choices = append(o.choices, choice{actorSteps, q})
		}
	}
	for _, q := range o.timers {
		o.choices = append(o.choices, choice{timerExpires, q})
	}
	if len(o.events) > 0 {
		o.choices = append(o.choices, choice{kind: eventRuns})
	}
}

// canStep reports whether an actor in the simulator's ready list can begin or continue a step now.
func (o *ordering) canStep(q *queue) bool {
	a := q.ordered
	isRunning := q == o.current || (q.stepping && a.coroutine == nil)
	if isRunning {
		return false
	}

	isWaiting := a.ready != nil && !a.ready()
	return !isWaiting && q.pausedHost() == nil
}

// waitingSince returns the time since which the oldest of the listed steps has been possible.
func (o *ordering) waitingSince() time.Duration {
	since := o.sim.time
	for _, c := range o.choices {
		switch {
		case c.kind == timerExpires:
			since = min(since, c.actor.ordered.timerAt)
		case c.kind == actorSteps:
			a := c.actor.ordered
			phase := c.actor.actor.Phase()
			if phase == kernel.Starting {
				since = min(since, a.launched.at)
			} else if a.coroutine != nil || c.actor.Kept.Len() > 0 {
				since = min(since, a.stepped)
			}

			// Whether a notice is queued behind a running handler depends on an order that the search does not vary.
			oldest := slices.IndexFunc(a.arrivals, func(e arrival) bool { return !e.notice || a.coroutine == nil })
			if oldest >= 0 && phase != kernel.Restarting {
				since = min(since, a.arrivals[oldest].at)
			}
		}
	}
	return since
}

// take takes a step.
func (o *ordering) take(c choice) {
	sim := o.sim
	switch q := c.actor; c.kind {
	case actorSteps:
		o.run(q)
		sim.ready = slices.DeleteFunc(sim.ready, func(other *queue) bool { return other == q })
		q.ready = q.ordered.coroutine != nil
		if q.ready {
			sim.ready = slices.Insert(sim.ready, 0, q)
		} else if q.hasWork() {
			q.makeReady()
		}
	case timerExpires:
		o.timers = slices.DeleteFunc(o.timers, func(other *queue) bool { return other == q })
		q.touch(aspectTimer)
		sim.runEvent(q.ordered.timer)
	case eventRuns:
		e := o.events[0]
		o.events = o.events[1:]
		sim.runEvent(e)
	case testOperates, testContinues:
		o.acted = false
	case timePasses:
		sim.time, _ = o.nextTime()
	}

	sim.raiseBroken()
}

// identify gives a new actor its IDs.
func (o *ordering) identify(q *queue) {
	if o == nil {
		return
	}

	actor := q.actor
	a := q.ordered
	if actor.Parent() == nil {
		o.systems++
		a.id = o.search.Name(0, o.systems)
	} else {
		a.id = o.search.Name(queueOf(actor.Parent()).ordered.id, actor.Serial())
		queueOf(actor.Parent()).spawned(actor)
	}
	a.timerID = o.search.Name(a.id, 0)

	if r := o.exploring; r != nil {
		r.actors = append(r.actors, q)
	}
}

// now identifies the current step.
func (o *ordering) now() arrival { return arrival{depth: o.search.Depth(), at: o.sim.time} }

// touch notes that the current step writes an aspect of the actor, and read that it reads one.
func (q *queue) touch(aspect uint8) {
	if q.ordered != nil {
		q.simulator.ordering.search.Write(q.ordered.id, aspect)
	}
}

func (q *queue) read(aspect uint8) {
	if q.ordered != nil {
		q.simulator.ordering.search.Read(q.ordered.id, aspect)
	}
}

// touchAll makes the current step depend on all others.
func (o *ordering) touchAll() {
	if o != nil {
		o.search.TouchMask(orders.Everything)
	}
}

// touchOutside notes that the current step may use files or anything else that no actor owns.
func (o *ordering) touchOutside() {
	if o != nil {
		o.search.Write(o.outsideID, aspectState)
		if a := o.sim.running; a != nil && a.IsWorker() {
			queueOf(a.Parent()).read(aspectWork)
			o.sim.ReadingStop(a.System())
		}
	}
}

// touchCaller notes that the current step ends the test's actor.Call.
func (o *ordering) touchCaller() {
	if o != nil {
		o.search.Write(o.testID, aspectTail)
		o.replied = cmp.Or(o.replied, o.search.Depth())
	}
}

// cancelling notes that the current step cancels a timer that is due at the given time. If that timer could expire
// before this step, no run that makes this step early would show it.
func (o *ordering) cancelling(at time.Duration) {
	if o == nil || o.exploring == nil {
		return
	}
	if at > o.sim.time && at <= kernel.Later(o.sim.time, o.exploring.bounds.Delay) {
		o.touchAll()
	}
}

// touchLength notes that the current step reads or changes the number of queued messages. That matters only if the
// mailbox can be full, in this order or in any other.
func (q *queue) touchLength() {
	if q.ordered != nil && q.simulator.ordering.search.Marked(q.ordered.id) {
		q.touch(aspectLength)
	}
}

// admitting notes that the current step is about to send a message to the actor. With the policy Grow, the length of
// the mailbox matters only to a tick, and to a sender that is throttled.
func (q *queue) admitting(isTick bool) {
	a := q.ordered
	o := q.simulator.ordering
	if a == nil {
		return
	}

	q.read(aspectLife)
	if a.idles != o.idles {
		a.idles = o.idles
		a.load = q.queued
	}
	a.load++

	if a.load > q.actor.Capacity() {
		grows := q.actor.Overflow() == kernel.Grow
		if grows {
			o.search.Mark(o.congestionID)
		}
		if !grows || isTick {
			o.search.Mark(a.id)
		}
	}
	q.touchLength()
}

// readCongestion notes that the current step depends on which mailboxes are congested, in this order or in any other.
func (o *ordering) readCongestion() {
	if o != nil && o.search.Marked(o.congestionID) {
		o.touchAll()
	}
}

// throttling notes that the current step waits for the actor's mailbox to become shorter.
func (q *queue) throttling() {
	if q.ordered != nil {
		q.simulator.ordering.search.Mark(q.ordered.id)
	}
}

// resumeSend notes that a send to the actor, which has waited for a congested mailbox, belongs to the current step.
func (q *queue) resumeSend() {
	if q.ordered != nil {
		q.simulator.ordering.acted = true
		const isTick = false
		q.admitting(isTick)
	}
}

// arrived notes that the current step has put env into the mailbox.
func (q *queue) arrived(env kernel.Envelope) {
	entry := q.simulator.ordering.now()
	entry.signal = env.Signal
	entry.notice = env.Signal.IsNotice()
	if entry.notice {
		entry.hidden = q.noticeArrived(env.Signal)
	} else {
		q.touch(aspectTail)
	}

	if env.Signal.IsMessage() {
		q.touchLength()
	}
	q.ordered.arrivals = append(q.ordered.arrivals, entry)
}

// left notes that the current step has taken env out of the mailbox. Entries with the same signal leave in order.
func (q *queue) left(env kernel.Envelope) {
	a := q.ordered
	if env.Signal.IsMessage() {
		q.touchLength()
	}
	i := slices.IndexFunc(a.arrivals, func(e arrival) bool { return e.signal == env.Signal })
	copy(a.arrivals[1:], a.arrivals[:i])
	a.arrivals = a.arrivals[1:]
}

// beginOrderedStep notes what a step of the actor touches, whatever its handler does.
func (q *queue) beginOrderedStep() {
	a := q.actor
	o := q.simulator.ordering

	q.touch(aspectState)
	if a.Parent() == nil && a.Phase() != kernel.Starting {
		q.touch(aspectFamily)
	}
	if a.Phase() != kernel.Starting && a.Capacity() < kernel.DefaultCapacity {
		o.acted = true // Another sender may need the slot that this step frees.
	}
	if o.exploring != nil {
		q.ordered.handlers++
		o.exploring.checkTimerRaces(q)
	}

	switch {
	case a.Phase() == kernel.Starting:
		o.search.After(q.ordered.launched.depth)
	case a.Phase() == kernel.Restarting && q.Entries.Len() > 0 && !q.Entries.All()[0].Signal.IsMessage():
		o.search.After(q.ordered.arrivals[q.Kept.Len()].depth)
	case a.Phase() == kernel.Restarting: // It looks through the mailbox for a signal.
		q.touch(aspectTail)
	case len(q.ordered.arrivals) > 0:
		o.search.After(q.ordered.arrivals[0].depth)
	}
}

// CancellingWork notes that the current step cancels the context of the actor's calls of actor.Do.
func CancellingWork(a *kernel.Actor) {
	if q, simulated := a.Queue().(*queue); simulated {
		q.touch(aspectWork)
	}
}

// ReadingLife notes that the current step depends on whether the actor has terminated.
func (sim *Simulator) ReadingLife(a *kernel.Actor) {
	sim.ordering.operate()
	queueOf(a).read(aspectLife)
}
