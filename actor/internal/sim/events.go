package sim

import (
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/eventqueue"
)

// simWaker is the [kernel.Waker] of a simulated actor. It schedules wake-ups in the simulator's event queue.
type simWaker struct {
	simulator *Simulator
	owner     *queue        // nil until the first wake-up is scheduled
	next      *cancelToken  // the scheduled wake-up, or nil
	at        time.Duration // its time
}

func (s *simWaker) Wake(to kernel.Inbox, at time.Duration) {
	s.owner = queueOf(to.(*kernel.Actor))
	token := &cancelToken{timerOf: s.owner}
	s.next = token
	s.at = at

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
	s.owner.actor.Deliver(kernel.WakeSignal)
}

func (s *simWaker) Cancel() bool {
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
	run     func()
	isCheck bool         // see [ordering.holdUntilIdle]
	token   *cancelToken // nil if the event cannot be cancelled
}

// cancelToken lets the owner of an event cancel it.
type cancelToken struct {
	cancelled bool
	timerOf   *queue // the actor that the event wakes; nil for other events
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
