package actor_test

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"eddy/actor"
)

// virtualTime is an executor whose time passes only while all actors wait.
type virtualTime struct {
	actor.Executor
	run  func(time.Duration) // lets the actors run
	work func(time.Duration) // takes time in a handler; a simulated actor needs a service time instead
}

// inVirtualTime runs a test on the simulator, and on the live executor under package synctest. The latter also fails if
// any goroutine outlives the test.
func inVirtualTime(t *testing.T, test func(*testing.T, virtualTime)) {
	t.Run("live", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			test(t, virtualTime{actor.Live(), func(d time.Duration) { time.Sleep(d); synctest.Wait() }, time.Sleep})
		})
	})
	t.Run("simulated", func(t *testing.T) {
		simulator := actor.NewSimulator(1)
		test(t, virtualTime{simulator, simulator.Run, func(time.Duration) {}})
	})
}

func newGrowingSystem(on actor.Executor, options ...actor.SystemOption) *actor.System {
	sys := actor.NewSystem("s", on, options...)
	sys.DefaultOverflow(actor.Grow)
	return sys
}

func spawnWith[M any](s actor.Scope, name string, f func(*actor.Context[M], M), options ...actor.Option) actor.Ref[M] {
	return actor.Spawn(s, name, func(*actor.Context[M]) actor.Actor[M] { return actor.Func[M](f) }, options...)
}

func doNothing(*actor.Context[step]) {}

func TestLargeBurstsKeepTheirOrderAcrossRestarts(t *testing.T) {
	const senders, each = 4, 10_000
	for name, options := range map[string][]actor.Option{
		"grow":        nil,
		"on demand":   {actor.OnDemand(), actor.Capacity(1)},
		"large":       {actor.WhenFull(actor.Reject), actor.Capacity(senders * each)},
		"wait":        {actor.WhenFull(actor.Wait), actor.Capacity(2000)},
		"drop oldest": {actor.WhenFull(actor.DropOldest), actor.Capacity(senders * each)},
	} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T, on virtualTime) {
				sys := newGrowingSystem(on.Executor, actor.WithObserver(nil))
				var next [senders]int
				sink := spawnWith(sys, "sink", func(_ *actor.Context[[2]int], m [2]int) {
					if m[1] == next[m[0]] {
						next[m[0]]++
					}
					if m[1] == each/2 {
						panic("on purpose")
					}
				}, append(options, actor.Restarts(senders, time.Hour), actor.Backoff(time.Second, time.Second))...)
				for sender := range senders {
					actor.Spawn(sys, fmt.Sprint(sender), newStepper).Send(func(*actor.Context[step]) {
						for i := range each {
							sink.Send([2]int{sender, i})
						}
					})
				}
				on.run(time.Minute)
				stop(t, sys)
				if next != [senders]int{each, each, each, each} {
					t.Errorf("%v of %d messages have arrived in order", next, each)
				}
			})
		})
	}
}

func TestLargeDropOldestMailboxKeepsTheNewest(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := newGrowingSystem(on.Executor)
		next := 7000
		ref := actor.Spawn(sys, "a", newStepper, actor.Capacity(3000), actor.WhenFull(actor.DropOldest))
		do(t, ref, func(*actor.Context[step]) {
			for i := range 10_000 {
				if i == 3500 {
					// A live mailbox takes one more message until the goroutine with its spillway's marker has run.
					on.work(time.Millisecond)
				}
				ref.Send(func(*actor.Context[step]) {
					if i != next {
						t.Errorf("got message %d instead of %d", i, next)
					}
					next = i + 1
				})
			}
		})
		stop(t, sys)
		if next != 10_000 {
			t.Errorf("the last message was %d", next-1)
		}
	})
}

func TestBlockedSendersDoNotDisplaceMessagesFromADrain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, handled := newGrowingSystem(actor.Live(), actor.WithObserver(nil)), false
		ref := actor.Spawn(sys, "a", newStepper, actor.Capacity(1))
		ref.Send(func(c *actor.Context[step]) {
			time.Sleep(time.Second)
			ref.Send(func(*actor.Context[step]) { handled = true })
			c.Stop()
		})
		for range 10 {
			go ref.SendWait(doNothing)
		}
		time.Sleep(time.Minute)
		stop(t, sys)
		if !handled {
			t.Error("a message that was sent before the stop was not handled")
		}
	})
}

type countedMessage struct{ disposed *atomic.Int64 }

func (m countedMessage) Refuse(error) { m.disposed.Add(1) }

func TestBacklogIsHandledOrRefusedAtATermination(t *testing.T) {
	for round := range 50 {
		synctest.Test(t, func(t *testing.T) {
			sys := newGrowingSystem(actor.Live())
			var disposed atomic.Int64
			ref := spawnWith(sys, "a", func(c *actor.Context[countedMessage], _ countedMessage) {
				if disposed.Add(1) > int64(20*round) {
					c.Stop()
				}
			})
			var senders sync.WaitGroup
			for _, send := range []func(countedMessage) actor.Delivery{ref.Send, ref.Send, ref.SendWait} {
				senders.Go(func() {
					for range 1000 {
						send(countedMessage{&disposed})
					}
				})
			}
			senders.Wait()
			stop(t, sys)
			if disposed.Load() != 3000 {
				t.Fatalf("%d of 3000 messages were handled or refused", disposed.Load())
			}
		})
	}
}

func TestEdgeWaitsForASlowActorTwoHopsAway(t *testing.T) {
	for name, send := range map[string]func(*testing.T, actor.Ref[step], step){
		"SendWait": func(_ *testing.T, to actor.Ref[step], m step) { to.SendWait(m) },
		"Call":     do,
	} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T, on virtualTime) {
				sys := newGrowingSystem(on.Executor)
				defer stop(t, sys)
				var handled atomic.Int64
				slow := spawnWith(sys, "slow", func(*actor.Context[int], int) {
					on.work(time.Millisecond)
					handled.Add(1)
				}, actor.ServiceTime(time.Millisecond))
				middle := spawnWith(sys, "middle", func(_ *actor.Context[int], m int) { slow.Send(m) })
				front := actor.Spawn(sys, "front", newStepper)
				for sent := range int64(5000) {
					send(t, front, func(*actor.Context[step]) { middle.Send(0) })
					if queued := sent - handled.Load(); queued > 8*actor.DefaultCapacity {
						t.Fatalf("%d messages are queued", queued)
					}
				}
				on.run(time.Second)
			})
		})
	}
}

func TestEdgeGetsPastABacklogThatSustainsItself(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := newGrowingSystem(on)
		defer stop(t, sys)
		ref, released := actor.Spawn(sys, "a", newStepper), false
		var retry step
		retry = func(*actor.Context[step]) {
			if !released {
				ref.Send(retry)
			}
		}
		for range 1000 {
			ref.Send(retry)
		}
		ref.SendWait(doNothing)
		do(t, ref, func(*actor.Context[step]) { released = true })
	})
}

func TestBacklogInABackoffDelaysOnlyItsOwnSenders(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := newGrowingSystem(on.Executor, actor.WithObserver(nil))
		defer stop(t, sys)
		down := actor.Spawn(sys, "down", newStepper, actor.Backoff(time.Hour, time.Hour))
		down.Send(func(*actor.Context[step]) { panic("down") })
		for range 200 {
			down.Send(doNothing)
		}
		do(t, actor.Spawn(sys, "other", newStepper), doNothing)
		if _, err := actor.Call(down, time.Second, func(actor.Reply[int]) step { return nil }); err != actor.ErrTimeout {
			t.Errorf("a call returns %v", err)
		}
		down.SendWait(doNothing)
		if sys.Elapsed() != time.Hour {
			t.Errorf("SendWait returns after %v", sys.Elapsed())
		}
	})
}

func TestMemoryFollowsTheQueuedMessages(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := newGrowingSystem(on.Executor)
		defer stop(t, sys)
		grown := heapGrowth(func() {
			for _, policy := range []actor.Overflow{actor.Grow, actor.Reject} {
				ref := actor.Spawn(sys, fmt.Sprint(policy), newStepper, actor.WhenFull(policy), actor.Capacity(1_000_000))
				do(t, ref, func(*actor.Context[step]) {
					for range 100_000 {
						ref.Send(doNothing)
					}
				})
			}
			on.run(time.Second)
		})
		if grown > 1<<20 {
			t.Errorf("two empty mailboxes take %d bytes", grown)
		}
	})
}

func TestOnlyUnexpectedRejectionsWarnAndOnlyOnce(t *testing.T) {
	for name, c := range map[string]struct {
		options  []actor.Option
		requests bool
		want     string
	}{
		"default":  {want: "actor s/a has not handled actor_test.step: its mailbox is full at a capacity of 64. To lose no messages, call DefaultOverflow(actor.Grow)"},
		"runaway":  {options: []actor.Option{actor.WhenFull(actor.Grow), actor.GrowLimit(500)}, want: "the limit of 500 messages"},
		"chosen":   {options: []actor.Option{actor.WhenFull(actor.Reject)}},
		"requests": {requests: true},
	} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T, on virtualTime) {
				stderr, sys := captureStderr(t), actor.NewSystem("s", on.Executor)
				defer stop(t, sys)
				ref := actor.Spawn(sys, "a", newStepper, c.options...)
				do(t, ref, func(self *actor.Context[step]) {
					for range 1000 {
						if c.requests {
							actor.AskFor(self, ref, time.Second, func(actor.Reply[int]) step { return doNothing }, func(actor.Answer[int]) {})
						} else {
							ref.Send(doNothing)
						}
					}
				})
				if got := stderr(); !strings.Contains(got, c.want) || strings.Count(got, "\n") != min(len(c.want), 1) || sys.Stats()[0].Rejected < 500 {
					t.Errorf("standard error has %q, and the counters are %+v", got, sys.Stats())
				}
			})
		})
	}
}

func TestEdgeDoesNotWaitForAnAbandonedActor(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := newGrowingSystem(on.Executor, actor.WithObserver(nil))
		defer stop(t, sys)
		parent := actor.Spawn(sys, "parent", newStepper)
		parent.Send(func(c *actor.Context[step]) {
			hung := spawnWith(c, "hung", func(*actor.Context[int], int) { on.work(time.Minute) }, actor.ServiceTime(time.Minute))
			for i := range 100 {
				hung.Send(i)
			}
			panic("on purpose")
		})
		on.run(time.Second)
		do(t, parent, doNothing)
		if sys.Elapsed() > actor.DefaultStopWithin {
			t.Errorf("the call has returned after %v", sys.Elapsed())
		}
		on.run(2 * time.Hour)
	})
}
