package realtime

import (
	"time"

	"eddy/internal/eventqueue"
)

// loop is the event loop that owns the state of a run. On a single goroutine, it runs the clock's callbacks when
// they are due, and the functions that other goroutines send on the events channel.
type loop struct {
	start   time.Time
	events  chan func()
	due     eventqueue.Queue[func()]
	calls   uint64
	stopped bool
	idle    time.Duration // total time spent waiting for work
}

// eventsMax is the maximum number of events that can be queued for the loop. Further senders block.
const eventsMax = 4096

// turnMax is the maximum number of callbacks that the loop runs before it switches to events, and vice versa.
const turnMax = 128

func newLoop() *loop {
	return &loop{start: time.Now(), events: make(chan func(), eventsMax)}
}

func (l *loop) Now() time.Duration { return time.Since(l.start) }

// At schedules f to run at time t. Callbacks with the same time run in the order in which they were scheduled. At
// must be called only from the loop's goroutine.
func (l *loop) At(t time.Duration, f func()) {
	l.calls++
	eventqueue.Push(&l.due, eventqueue.Event[func()]{At: t, Order: l.calls, Value: f})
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
		since := l.Now()
		select {
		case event := <-l.events:
			l.idle += l.Now() - since
			event()
		case <-timer.C:
			l.idle += l.Now() - since
		}
	}
}

func (l *loop) runDue() {
	for n := 0; n < turnMax && !l.stopped && len(l.due) > 0 && l.due[0].At <= l.Now(); n++ {
		eventqueue.Pop(&l.due).Value()
	}
}

func (l *loop) takeEvents() {
	for n := 0; n < turnMax && !l.stopped; n++ {
		select {
		case event := <-l.events:
			event()
		default:
			return
		}
	}
}

func (l *loop) untilNext() time.Duration {
	if len(l.due) == 0 {
		return time.Hour
	}
	return max(0, l.due[0].At-l.Now())
}
