package kv

import (
	"testing"
	"time"

	"eddy/internal/services/kv/internal/kvstore"
)

func TestPendingRequestsAreBoundedInBytesAndReleased(t *testing.T) {
	q, value, rejected := newRequests(1, 1, ""), make([]byte, 1<<20), 0
	for range 100 {
		q.add(&request{command: kvstore.Command{To: value}, deadline: time.Second, reply: func(kvstore.Result) { rejected++ }})
	}
	if want := 100 - requestBytesMax/len(value); rejected != want {
		t.Errorf("%d requests are rejected, want %d", rejected, want)
	}
	q.expire(time.Second, "")
	q.tick(time.Second, 1, 1, 1)
	if q.bytes != 0 || len(q.queue) != 0 {
		t.Errorf("%d bytes and %d queued requests remain after their deadline", q.bytes, len(q.queue))
	}
}
