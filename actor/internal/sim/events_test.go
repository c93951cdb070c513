package sim

import (
	"testing"
	"time"

	"eddy/internal/actorkit/eventqueue"
)

func TestCancelledEventsDoNotAccumulate(t *testing.T) {
	var e eventQueue
	for i := range 10_000 {
		w := &cancelToken{}
		e.push(time.Hour, event{token: w})
		if i%100 == 0 {
			e.push(time.Duration(10_000-i), event{})
		}
		e.cancel(w)
	}
	if len(e.queue) > 300 {
		t.Errorf("%d events for 100 to come", len(e.queue))
	}
	last := time.Duration(0)
	for n := range 100 {
		at, ok := e.next()
		if !ok || at <= last {
			t.Fatalf("event %d is at %v, behind one at %v", n, at, last)
		}
		last = at
		eventqueue.Pop(&e.queue)
	}
	if _, ok := e.next(); ok {
		t.Error("a cancelled event came")
	}
}
