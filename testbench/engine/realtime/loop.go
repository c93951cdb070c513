package realtime

import (
	"time"

	"eddy/internal/eventqueue"
)

// loop is the event loop that owns the state of a run. On one goroutine it calls the callbacks of the run's clock when
// they are due, and the functions that other goroutines send to events.
type loop struct {
	start   time.Time
	events  chan func()
	due     eventqueue.Queue[func()]
	calls   uint64
	stopped bool
	now     time.Duration // when the current callback began; 0 outside callbacks
	idle    time.Duration // the time spent waiting for something to do
}

// eventsMax is the number of events that may wait for the loop. Further senders block.
const eventsMax = 4096

// turnMax is the number of callbacks that the loop runs before it turns to events, and the reverse.
const turnMax = 128

func newLoop() *loop {
	return &loop{start: time.Now(), events: make(chan func(), eventsMax)}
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

// At runs f at time t. Callbacks of the same time run in the order of the calls. Only the loop's own goroutine may call
// it.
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
		since := l.elapsed()
		select {
		case event := <-l.events:
			now := l.elapsed()
			l.idle += now - since
			l.call(event, now)
		case <-timer.C:
			l.idle += l.elapsed() - since
		}
	}
}

func (l *loop) runDue() {
	for n := 0; n < turnMax && !l.stopped && len(l.due) > 0; n++ {
		now := l.elapsed()
		if l.due[0].At > now {
			return
		}
		l.call(eventqueue.Pop(&l.due).Value, now)
	}
}

func (l *loop) takeEvents() {
	for n := 0; n < turnMax && !l.stopped; n++ {
		select {
		case event := <-l.events:
			l.call(event, l.elapsed())
		default:
			return
		}
	}
}

func (l *loop) untilNext() time.Duration {
	if len(l.due) == 0 {
		return time.Hour
	}
	return max(0, l.due[0].At-l.elapsed())
}
