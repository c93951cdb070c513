package actor_test

import (
	"runtime"
	"strconv"
	"sync"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/test/testscale"
)

func TestIdleOnDemandActorHasNoGoroutine(t *testing.T) {
	sys := actor.NewSystem("n1", actor.Live())
	const n = 1000
	before := runtime.NumGoroutine()
	var refs []actor.Ref[sumMessage]
	for i := range n {
		name := string(rune('a'+i%26)) + "/" + time.Duration(i).String()
		refs = append(refs, actor.Spawn(sys, name, newSum, actor.OnDemand()))
	}

	for until := time.Now().Add(testTimeout); runtime.NumGoroutine() > before+n/10; time.Sleep(time.Millisecond) {
		if time.Now().After(until) {
			t.Fatalf("%d idle actors have %d goroutines, want at most %d", n, runtime.NumGoroutine()-before, n/10)
		}
	}

	for round := 1; round <= 3; round++ {
		for _, ref := range refs {
			ref.Send(sumMessage{add: 1})
			sum, err := actor.Call(ref, testTimeout, func(r actor.Reply[int]) sumMessage { return sumMessage{sum: r} })
			if err != nil {
				t.Fatalf("the call returned %v, want a reply", err)
			}
			if sum != round {
				t.Fatalf("the sum is %d, want %d", sum, round)
			}
		}
	}

	stop(t, sys)
}

// A lost wake-up leaves a message in the mailbox of a parked actor. Each round trip here races with the parking that
// follows the previous one, and no later message would hide the loss.
func TestOnDemandNeverLosesAWakeUp(t *testing.T) {
	sys := actor.NewSystem("n1", actor.Live())
	defer sys.Stop(testTimeout)
	rounds := int(testscale.Size(5_000, 50_000, 100_000, 500_000))

	var senders sync.WaitGroup
	for i := range 4 {
		handled := make(chan int, 1)
		ref := actor.Spawn(sys, strconv.Itoa(i), func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(_ *actor.Context[int], n int) { handled <- n })
		}, actor.OnDemand())

		senders.Go(func() {
			timeout := time.NewTimer(testTimeout)
			for round := range rounds {
				ref.Send(round)
				for spins := round % 512; spins > 0 && len(handled) == 0; spins-- { // Vary the timing of the next send.
				}
				timeout.Reset(testTimeout)
				select {
				case <-handled:
				case <-timeout.C:
					t.Errorf("message %d to actor %d was never handled", round, i)
					return
				}
			}
		})
	}
	senders.Wait()
}

type sumMessage struct {
	add int
	sum actor.Reply[int]
}

func newSum(*actor.Context[sumMessage]) actor.Actor[sumMessage] {
	sum := 0
	return actor.Func[sumMessage](func(_ *actor.Context[sumMessage], m sumMessage) {
		sum += m.add
		m.sum.Send(sum)
	})
}
