package sim

import (
	"testing"
	"time"

	"eddy/internal/actorkit/eventqueue"
)

func TestCancelledEventsDoNotAccumulate(t *testing.T) {
	const cancelled, pending = 10_000, 100
	var e eventQueue
	for i := range cancelled {
		w := &cancelToken{}
		e.push(time.Hour, event{token: w})
		if i%(cancelled/pending) == 0 {
			e.push(time.Duration(cancelled-i), event{})
		}
		e.cancel(w)
	}
	if len(e.queue) > 3*pending {
		t.Errorf("the queue has %d entries for %d pending events, want at most %d", len(e.queue), pending, 3*pending)
	}

	last := time.Duration(0)
	for n := range pending {
		at, ok := e.next()
		if !ok {
			t.Fatalf("the queue is empty after %d events, want %d", n, pending)
		}
		if at <= last {
			t.Fatalf("event %d is at %v, want it after %v", n, at, last)
		}
		last = at
		eventqueue.Pop(&e.queue)
	}
	if at, ok := e.next(); ok {
		t.Errorf("got a cancelled event at %v, want no more events", at)
	}
}
