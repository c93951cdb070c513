package realtime

import (
	"cmp"
	"slices"
	"time"

	"eddy/internal/actorkit/eventqueue"
)

// loop is the event loop that owns the state of a run. On a single goroutine, it runs the clock's callbacks when
// they are due, and the functions that other goroutines send on the events channel.
type loop struct {
	start  time.Time
	events chan func()
	// urgent carries the events that let deliveries continue. They overtake the others, because a node would otherwise
	// get no input until the loop has read all its earlier output.
	urgent chan func()
	due    eventqueue.Queue[func()]
	// soon[first:] holds the callbacks that were scheduled for the current time, in order. Most callbacks are, and this
	// queue is cheaper than the heap.
	soon    []eventqueue.Event[func()]
	first   int
	calls   uint64
	stopped bool
	now     time.Duration // when the current callback began; 0 outside callbacks
	idle    time.Duration // total time spent waiting for work
}

// eventsMax is the maximum number of events that can be queued for the loop. Further senders block.
const eventsMax = 4096

// turnMax is the maximum number of callbacks that the loop runs before it switches to events, and vice versa.
const turnMax = 128

func newLoop() *loop {
	return &loop{start: time.Now(), events: make(chan func(), eventsMax), urgent: make(chan func(), eventsMax)}
}

// Now returns the time at which the current callback began, which saves a dozen readings of the clock per operation.
// Only the loop's own goroutine may call it.
func (l *loop) Now() time.Duration {
	if l.now == 0 {
		return l.elapsed()
	}
	return l.now
}

// elapsed reads the clock. Any goroutine may call it.
func (l *loop) elapsed() time.Duration { return time.Since(l.start) }

func (l *loop) call(f func(), now time.Duration) {
	l.now = now
	f()
	l.now = 0
}

// At schedules f to run at time t. Callbacks with the same time run in the order in which they were scheduled. At
// must be called only from the loop's goroutine.
func (l *loop) At(t time.Duration, f func()) {
	l.calls++
	e := eventqueue.Event[func()]{At: t, Order: l.calls, Value: f}
	if t != l.now || t == 0 {
		eventqueue.Push(&l.due, e)
		return
	}

	if l.first > len(l.soon)/2 {
		l.soon = slices.Delete(l.soon, 0, l.first)
		l.first = 0
	}
	l.soon = append(l.soon, e)
}

// next removes an urgent event or the earliest callback that is due, or returns nil.
func (l *loop) next(now time.Duration) func() {
	if len(l.urgent) > 0 {
		return <-l.urgent
	}

	if l.first < len(l.soon) {
		e := &l.soon[l.first]
		if len(l.due) == 0 || cmp.Or(cmp.Compare(e.At, l.due[0].At), cmp.Compare(e.Order, l.due[0].Order)) < 0 {
			l.first++
			return e.Value
		}
	}

	if len(l.due) > 0 && l.due[0].At <= now {
		return eventqueue.Pop(&l.due).Value
	}
	return nil
}

// stop makes run return after the current callback.
func (l *loop) stop() { l.stopped = true }

func (l *loop) run() {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()

	for !l.stopped {
		l.runDue()
		l.takeEvents()
		if l.stopped {
			return
		}

		wait := l.untilNext()
		if wait == 0 {
			continue
		}

		timer.Reset(wait)
		since := l.elapsed()
		var event func()
		select {
		case event = <-l.events:
		case event = <-l.urgent:
		case <-timer.C:
		}

		now := l.elapsed()
		l.idle += now - since
		if event != nil {
			l.call(event, now)
		}
	}
}

func (l *loop) runDue() {
	for n := 0; n < turnMax && !l.stopped; n++ {
		now := l.elapsed()
		f := l.next(now)
		if f == nil {
			return
		}
		l.call(f, now)
	}
}

// yield runs the callbacks that are due, in the middle of a long event.
func (l *loop) yield() {
	l.runDue()
	l.now = l.elapsed()
}

// takeEvents handles waiting events, until they have scheduled enough callbacks for a turn.
func (l *loop) takeEvents() {
	for n := 0; n < turnMax && !l.stopped && len(l.soon)-l.first < turnMax/2; n++ {
		select {
		case event := <-l.events:
			l.call(event, l.elapsed())
		default:
			return
		}
	}
}

func (l *loop) untilNext() time.Duration {
	if l.first < len(l.soon) {
		return 0
	}
	if len(l.due) == 0 {
		return time.Hour
	}
	return max(0, l.due[0].At-l.elapsed())
}
