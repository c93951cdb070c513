package contract_test

import (
	"fmt"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"eddy/actor"
)

// The histories of random programs have no times, so they cannot show that a sender has waited for too long. This test
// runs the live executor in virtual time, and compares it with the simulator.
func TestSendersWaitOnlyWhileAMailboxExceedsItsCapacity(t *testing.T) {
	const step = 10 * time.Millisecond

	// waits returns how long three senders in a row have waited, each after a backlog of excess messages.
	waits := func(on actor.Executor, capacity, excess int, options ...actor.Option) (waited []time.Duration) {
		_, isSimulated := on.(*actor.Simulator)
		sys := actor.NewSystem("s", on)
		defer sys.Stop(time.Hour)

		type request = actor.Reply[int]
		slow := actor.Spawn(sys, "slow", func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(*actor.Context[int], int) {
				if !isSimulated {
					time.Sleep(step)
				}
			})
		}, append(options, actor.Capacity(capacity), actor.ServiceTime(step))...)
		idle := actor.Spawn(sys, "idle", func(*actor.Context[request]) actor.Actor[request] {
			return actor.Func[request](func(_ *actor.Context[request], r request) { r.Send(0) })
		})

		count := capacity + excess
		for round := range 3 {
			for range count {
				slow.Send(0)
			}
			count = excess // The mailbox is still filled to its capacity in the later rounds.

			began := sys.Elapsed()
			if round == 1 {
				idle.SendWait(request{})
			} else if _, err := actor.Call(idle, time.Hour, func(r request) request { return r }); err != nil {
				t.Errorf("the call returned %v, want a reply", err)
			}
			waited = append(waited, sys.Elapsed()-began)
		}
		return waited
	}

	for _, c := range []struct{ capacity, excess int }{{8, 6}, {64, 6}, {64, 500}, {1000, 10}, {3000, 200}} {
		compare := func(mode string, waited []time.Duration) {
			for _, got := range waited {
				// A live mailbox also counts the few signals with which the runtime manages it.
				if want := time.Duration(c.excess) * step; (got - want).Abs() > 3*step {
					t.Errorf("%s, %d messages above a capacity of %d: senders wait for %v, want about %v",
						mode, c.excess, c.capacity, waited, want)
					return
				}
			}
		}

		compare("simulated", waits(actor.NewSimulator(1), c.capacity, c.excess))
		synctest.Test(t, func(*testing.T) {
			compare("live", waits(actor.Live(), c.capacity, c.excess))
			compare("on demand", waits(actor.Live(), c.capacity, c.excess, actor.OnDemand()))
			recording := actor.StartRecording(io.Discard, func(on actor.Executor) func([]byte) {
				compare("recorded", waits(on, c.capacity, c.excess))
				return nil
			}, actor.RecordingOptions{})
			_ = recording.Close()
		})
	}
}

// Each busy actor keeps its messages in circulation, so its mailbox stays congested. A lap is the time in which it
// handles them once.
func TestConcurrentSendersWaitForAtMostTwoLaps(t *testing.T) {
	const (
		busyActors = 8
		backlog    = 50
		step       = time.Millisecond
		lap        = backlog * step
	)
	synctest.Test(t, func(t *testing.T) {
		sys := actor.NewSystem("s", actor.Live())
		defer sys.Stop(time.Second) // The busy actors never finish their work, so they run for much of this time.

		type request = actor.Reply[int]
		idle := actor.Spawn(sys, "idle", func(*actor.Context[request]) actor.Actor[request] {
			return actor.Func[request](func(_ *actor.Context[request], r request) { r.Send(0) })
		})
		for i := range busyActors {
			busy := actor.Spawn(sys, fmt.Sprint("busy", i), func(*actor.Context[int]) actor.Actor[int] {
				return actor.Func[int](func(c *actor.Context[int], n int) {
					time.Sleep(step)
					c.Self().Send(n)
				})
			}, actor.Capacity(8))
			for n := range backlog {
				busy.Send(n)
			}
		}

		const senders = 3
		waits := make(chan time.Duration, senders)
		for range senders {
			time.Sleep(lap / 5)
			go func() {
				began := time.Now()
				if _, err := actor.Call(idle, time.Hour, func(r request) request { return r }); err != nil {
					t.Errorf("the call returned %v, want a reply", err)
				}
				waits <- time.Since(began)
			}()
		}

		for range senders {
			if waited := <-waits; waited < lap/2 || waited > 2*lap+3*step {
				t.Errorf("a sender has waited for %v, want one or two laps of %v", waited, lap)
			}
		}
	})
}
