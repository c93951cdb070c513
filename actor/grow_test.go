package actor_test

import (
	"errors"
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
			test(t, virtualTime{actor.Live(), synctest.Sleep, time.Sleep})
		})
	})
	t.Run("simulated", func(t *testing.T) {
		simulator := actor.NewSimulator(1)
		test(t, virtualTime{simulator, simulator.Run, func(time.Duration) {}})
	})
}

func spawnWith[M any](s actor.Scope, name string, f func(*actor.Context[M], M), options ...actor.Option) actor.Ref[M] {
	return actor.Spawn(s, name, func(*actor.Context[M]) actor.Actor[M] { return actor.Func[M](f) }, options...)
}

func doNothing(*actor.Context[step]) {}

func TestLargeBurstsKeepTheirOrderAcrossRestarts(t *testing.T) {
	const senders, each = 4, 10_000
	type message struct{ sender, index int }
	for name, options := range map[string][]actor.Option{
		"grow":        nil,
		"on demand":   {actor.OnDemand(), actor.Capacity(1)},
		"large":       {actor.WhenFull(actor.Reject), actor.Capacity(senders * each)},
		"wait":        {actor.WhenFull(actor.Wait), actor.Capacity(2000)},
		"drop oldest": {actor.WhenFull(actor.DropOldest), actor.Capacity(senders * each)},
	} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T, on virtualTime) {
				sys := actor.NewSystem("s", on.Executor, actor.WithObserver(nil))
				var next [senders]int
				sink := spawnWith(sys, "sink", func(_ *actor.Context[message], m message) {
					if m.index == next[m.sender] {
						next[m.sender]++
					}
					if m.index == each/2 {
						panic("on purpose")
					}
				}, append(options, actor.Restarts(senders, time.Hour), actor.Backoff(time.Second, time.Second))...)

				for sender := range senders {
					actor.Spawn(sys, fmt.Sprint(sender), newStepper).Send(func(*actor.Context[step]) {
						for i := range each {
							sink.Send(message{sender, i})
						}
					})
				}
				on.run(time.Minute)
				stop(t, sys)

				if next != [senders]int{each, each, each, each} {
					t.Errorf("%v messages of each sender have arrived in order, want %d", next, each)
				}
			})
		})
	}
}

func TestLargeDropOldestMailboxKeepsTheNewest(t *testing.T) {
	const messages, capacity = 10_000, 3000
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor)
		next := messages - capacity
		ref := actor.Spawn(sys, "a", newStepper, actor.Capacity(capacity), actor.WhenFull(actor.DropOldest))

		do(t, ref, func(*actor.Context[step]) {
			for i := range messages {
				if i == capacity+500 {
					// A live mailbox takes one more message until the goroutine with its overflow queue's marker
					// has run.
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
		if next != messages {
			t.Errorf("the last message was %d, want %d", next-1, messages-1)
		}
	})
}

func TestBlockedSendersDoNotDisplaceMessagesFromADrain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := actor.NewSystem("s", actor.Live(), actor.WithObserver(nil))
		handled := false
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
	const each = 1000 // messages from each sender
	for round := range 50 {
		synctest.Test(t, func(t *testing.T) {
			sys := actor.NewSystem("s", actor.Live())
			var disposed atomic.Int64
			ref := spawnWith(sys, "a", func(c *actor.Context[countedMessage], _ countedMessage) {
				if disposed.Add(1) > int64(20*round) {
					c.Stop()
				}
			})

			sends := []func(countedMessage) actor.Delivery{ref.Send, ref.Send, ref.SendWait}
			var senders sync.WaitGroup
			for _, send := range sends {
				senders.Go(func() {
					for range each {
						send(countedMessage{&disposed})
					}
				})
			}
			senders.Wait()
			stop(t, sys)

			if got, want := disposed.Load(), int64(len(sends)*each); got != want {
				t.Fatalf("%d messages were handled or rejected, want %d", got, want)
			}
		})
	}
}

func TestEdgeWaitsForASlowActorTwoHopsAway(t *testing.T) {
	const queuedMax = 8 * actor.DefaultCapacity
	for name, send := range map[string]func(*testing.T, actor.Ref[step], step){
		"SendWait": func(_ *testing.T, to actor.Ref[step], m step) { to.SendWait(m) },
		"Call":     do,
	} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T, on virtualTime) {
				sys := actor.NewSystem("s", on.Executor)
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
					if queued := sent - handled.Load(); queued > queuedMax {
						t.Fatalf("%d messages are queued, want at most %d", queued, queuedMax)
					}
				}
				on.run(time.Second)
			})
		})
	}
}

func TestEdgeGetsPastABacklogThatSustainsItself(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("s", on)
		defer stop(t, sys)
		ref := actor.Spawn(sys, "a", newStepper)
		released := false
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

func TestBacklogInABackoffBlocksOnlyItsOwnSenders(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor, actor.WithObserver(nil))
		defer stop(t, sys)
		down := actor.Spawn(sys, "down", newStepper, actor.Backoff(time.Hour, time.Hour))
		down.Send(func(*actor.Context[step]) { panic("down") })
		for range 200 {
			down.Send(doNothing)
		}

		do(t, actor.Spawn(sys, "other", newStepper), doNothing)
		_, err := actor.Call(down, time.Second, func(actor.Reply[int]) step { return nil })
		if !errors.Is(err, actor.ErrTimeout) {
			t.Errorf("a call returned %v, want %v", err, actor.ErrTimeout)
		}

		down.SendWait(doNothing)
		if sys.Elapsed() != time.Hour {
			t.Errorf("SendWait returned after %v, want the backoff of an hour", sys.Elapsed())
		}
	})
}

func TestMemoryFollowsTheQueuedMessages(t *testing.T) {
	const bytesMax = 1 << 20
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor)
		defer stop(t, sys)
		grown := heapGrowth(func() {
			for _, policy := range []actor.Overflow{actor.Grow, actor.Reject} {
				options := []actor.Option{actor.WhenFull(policy), actor.Capacity(1_000_000)}
				ref := actor.Spawn(sys, fmt.Sprint(policy), newStepper, options...)
				do(t, ref, func(*actor.Context[step]) {
					for range 100_000 {
						ref.Send(doNothing)
					}
				})
			}
			on.run(time.Second)
		})
		if grown > bytesMax {
			t.Errorf("two empty mailboxes take %d bytes, want at most %d", grown, bytesMax)
		}
	})
}

func TestOnlyUnexpectedRejectionsWarnAndOnlyOnce(t *testing.T) {
	const messages, growLimit = 1000, 500
	for name, c := range map[string]struct {
		options  []actor.Option
		requests bool
		want     string // part of the warning, or empty for no warning
	}{
		"runaway": {
			options: []actor.Option{actor.GrowLimit(growLimit)},
			want:    "the limit of 500 messages",
		},
		"chosen":   {options: []actor.Option{actor.WhenFull(actor.Reject)}},
		"requests": {options: []actor.Option{actor.WhenFull(actor.Reject)}, requests: true},
	} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T, on virtualTime) {
				stderr := captureStderr(t)
				sys := actor.NewSystem("s", on.Executor)
				defer stop(t, sys)
				ref := actor.Spawn(sys, "a", newStepper, c.options...)

				do(t, ref, func(self *actor.Context[step]) {
					for range messages {
						if c.requests {
							build := func(actor.Reply[int]) step { return doNothing }
							actor.AskFor(self, ref, time.Second, build, func(actor.Answer[int]) {})
						} else {
							ref.Send(doNothing)
						}
					}
				})

				got := stderr()
				mustContain(t, got, c.want)
				if lines := min(len(c.want), 1); strings.Count(got, "\n") != lines {
					t.Errorf("standard error has %q, want %d lines", got, lines)
				}
				if rejected := sys.Stats()[0].Rejected; rejected < messages-growLimit {
					t.Errorf("%d messages were rejected, want at least %d", rejected, messages-growLimit)
				}
			})
		})
	}
}

func TestEdgeDoesNotWaitForAnAbandonedActor(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor, actor.WithObserver(nil))
		defer stop(t, sys)
		parent := actor.Spawn(sys, "parent", newStepper)
		parent.Send(func(c *actor.Context[step]) {
			hang := func(*actor.Context[int], int) { on.work(time.Minute) }
			hung := spawnWith(c, "hung", hang, actor.ServiceTime(time.Minute))
			for i := range 100 {
				hung.Send(i)
			}
			panic("on purpose")
		})
		on.run(time.Second)

		do(t, parent, doNothing)
		if sys.Elapsed() > actor.DefaultStopWithin {
			t.Errorf("the call returned after %v, want at most %v", sys.Elapsed(), actor.DefaultStopWithin)
		}
		on.run(2 * time.Hour)
	})
}

func TestDefaultMailboxTakesABurst(t *testing.T) {
	const messages = 1000
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor)
		var got []int
		ref := collector(sys, "a", &got)
		for i := range messages {
			ref.Send(i)
		}

		stop(t, sys)
		if len(got) != messages {
			t.Errorf("the actor has handled %d messages, want %d", len(got), messages)
		}
	})
}

func TestRestartSlowsDownTheSendersThatFillItsMailbox(t *testing.T) {
	const restartTime, sendsMax = 2 * time.Second, 3000
	for _, waitsFor := range []string{"child", "backoff"} {
		for _, hops := range []int{0, 2} {
			t.Run(fmt.Sprint(waitsFor, "/", hops, " hops"), func(t *testing.T) {
				inVirtualTime(t, func(t *testing.T, on virtualTime) {
					sys := actor.NewSystem("s", on.Executor, actor.WithObserver(nil))
					defer stop(t, sys)
					ref := spawnRestarting(sys, on, restartTime, waitsFor == "backoff")
					for i := range hops {
						next := ref
						ref = spawnWith(sys, fmt.Sprint("hop", i), func(_ *actor.Context[step], m step) { next.Send(m) })
					}

					for sends := 0; sys.Elapsed() < restartTime; sends++ {
						if sends > sendsMax {
							t.Fatalf("SendWait has returned %d times in %v of the restart", sends, sys.Elapsed())
						}
						ref.SendWait(doNothing)
					}
				})
			})
		}
	}
}

// spawnRestarting starts an actor whose restart takes the given time, because of a backoff or of a busy child.
func spawnRestarting(sys *actor.System, on virtualTime, d time.Duration, backsOff bool) actor.Ref[step] {
	var options []actor.Option
	if backsOff {
		options = append(options, actor.Backoff(d, d))
	}

	ref := actor.Spawn(sys, "restarting", newStepper, options...)
	ref.Send(func(c *actor.Context[step]) {
		if !backsOff {
			spawnWith(c, "child", func(*actor.Context[int], int) { on.work(d) }, actor.ServiceTime(d/2)).Send(0)
		}
		panic("on purpose")
	})
	on.run(0)
	return ref
}

func TestBackoffDelaysOtherSendersOnlyOnceForEachExcessMessage(t *testing.T) {
	const excess = 100
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor, actor.WithObserver(nil))
		defer sys.BeginStop(0)
		down := spawnRestarting(sys, on, time.Hour, true)
		for range actor.DefaultCapacity + excess {
			down.Send(doNothing)
		}
		on.run(0)

		other := actor.Spawn(sys, "other", newStepper)
		for range 10 * excess {
			do(t, other, doNothing)
		}
		if want := excess * time.Millisecond; sys.Elapsed() != want {
			t.Errorf("the calls took %v, want %v", sys.Elapsed(), want)
		}
	})
}

func TestTimeoutOfAThrottledCallNamesTheFullMailbox(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor)
		idle := actor.Spawn(sys, "idle", newStepper)
		slow := spawnWith(sys, "slow", func(*actor.Context[int], int) { on.work(time.Second) },
			actor.ServiceTime(time.Second))
		for i := range 100 {
			slow.Send(i)
		}

		_, err := actor.Call(idle, time.Second, func(actor.Reply[int]) step { return doNothing })
		if !errors.Is(err, actor.ErrTimeout) {
			t.Fatalf("the call returned %v, want %v", err, actor.ErrTimeout)
		}
		mustContain(t, err.Error(), "the mailbox of slow is full")

		if err := sys.Stop(time.Hour); err != nil {
			t.Errorf("Stop returned %v, want nil", err)
		}
	})
}
