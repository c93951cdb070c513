package node

import (
	"runtime"
	"testing"
	"time"

	"eddy/actor/node/internal/admission"
)

// During an orderly stop, one goroutine passes replies to the admitter while the input's goroutine waits for one too.
func TestPassingRepliesDoesNotWaitForOneThatAnotherGoroutineHasTaken(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(4))
	signals := newInputSignals()
	a := &admitter{controller: admission.New(nil)}

	done := make(chan struct{})
	go func() {
		defer close(done)
		for range 200 {
			for range replyCapacity {
				signals.replied(admission.Reply{})
			}
			signals.passReplies(a)
		}
	}()

	hung := time.After(time.Minute)
	for {
		select {
		case <-signals.replies:
		case <-done:
			return
		case <-hung:
			t.Fatal("passReplies is blocked")
		}
	}
}
