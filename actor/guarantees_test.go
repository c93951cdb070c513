package actor_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"eddy/actor"
)

// The random programs of internal/contract check the guarantees in general. These tests cover what they cannot: large
// numbers, long times and actors that hang.

// step is a message that runs itself in the actor.
type step func(c *actor.Context[step])

func newStepper(*actor.Context[step]) actor.Actor[step] {
	return actor.Func[step](func(c *actor.Context[step], m step) { m(c) })
}

// do runs f in an actor, and waits for it.
func do(t *testing.T, ref actor.Ref[step], f step) {
	t.Helper()
	_, err := actor.Call(ref, testTimeout, func(r actor.Reply[bool]) step {
		return func(c *actor.Context[step]) {
			f(c)
			r.Send(true)
		}
	})
	if err != nil {
		t.Fatalf("the call to %s returned %v, want a reply", ref.Path(), err)
	}
}

func TestManyRepliesKeepTheirOrder(t *testing.T) {
	const requests = 5000
	for _, policy := range []actor.Overflow{actor.Reject, actor.DropOldest} {
		onBoth(t, func(t *testing.T, on actor.Executor) {
			sys := actor.NewSystem("s", on)
			defer stop(t, sys)
			server := actor.Spawn(sys, "server", newStepper, actor.Capacity(requests+1))
			client := actor.Spawn(sys, "client", newStepper, actor.Capacity(1), actor.WhenFull(policy))

			result := make(chan []int, 1)
			client.Send(func(c *actor.Context[step]) {
				var got []int
				collect := func(a actor.Answer[int]) step {
					return func(*actor.Context[step]) { got = append(got, a.Value) }
				}
				actor.Watch(c, server, func(actor.Ended) step { return func(*actor.Context[step]) { result <- got } })
				for i := range requests {
					build := func(r actor.Reply[int]) step { return func(*actor.Context[step]) { r.Send(i) } }
					actor.Ask(c, server, testTimeout, build, collect)
				}
				server.Stop()
			})
			settle(on)

			got := <-result
			if len(got) != requests {
				t.Errorf("%d replies came before Ended, want %d", len(got), requests)
			}
			if !slices.IsSorted(got) {
				t.Error("the replies are not in the order of their requests")
			}
		})
	}
}

func TestTimerThatIsAlwaysDueDoesNotStarveMailbox(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("s", on)
		defer stop(t, sys)
		ref := actor.Spawn(sys, "poller", newStepper)
		ticks := 0
		var tick step
		tick = func(c *actor.Context[step]) {
			ticks++
			c.After(0, tick)
		}
		ref.Send(tick)

		for seen := 0; seen < 3; {
			if simulator, ok := on.(*actor.Simulator); ok {
				simulator.Step()
			}
			do(t, ref, func(*actor.Context[step]) { seen = ticks })
		}
	})
}

func TestSendWaitBlocksDuringRestart(t *testing.T) {
	const messages = 1000
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("s", on, actor.WithObserver(nil))
		ref := actor.Spawn(sys, "consumer", newStepper, actor.Backoff(20*time.Millisecond, time.Minute))
		ref.Send(func(*actor.Context[step]) { panic("once") })

		handled := 0
		for range messages {
			ref.SendWait(func(*actor.Context[step]) { handled++ })
		}

		stop(t, sys)
		if handled != messages {
			t.Errorf("%d messages were handled, want %d", handled, messages)
		}
	})
}

func TestRestartDoesNotWaitForSendersThatWaitForIt(t *testing.T) {
	fail := func(*actor.Context[step]) { panic("once") }
	for name, start := range map[string]func(sys *actor.System, flood func(actor.Ref[step])) actor.Ref[step]{
		"a sibling": func(sys *actor.System, flood func(actor.Ref[step])) actor.Ref[step] {
			sink := actor.Spawn(sys, "sink", newStepper,
				actor.Capacity(1), actor.WhenFull(actor.Wait), actor.OneForAll())
			actor.Spawn(sys, "sibling", newStepper, actor.OneForAll()).Send(func(*actor.Context[step]) { flood(sink) })
			return sink
		},

		"its own work": func(sys *actor.System, flood func(actor.Ref[step])) actor.Ref[step] {
			ref := actor.Spawn(sys, "reader", newStepper, actor.Capacity(1), actor.StopWithin(time.Hour))
			ref.Send(func(c *actor.Context[step]) {
				work := func(context.Context) (int, error) {
					flood(ref)
					return 0, nil
				}
				actor.Do(c, work, func(actor.Answer[int]) step { return nil })
			})
			return ref
		},
	} {
		t.Run(name, func(t *testing.T) {
			onBoth(t, func(t *testing.T, on actor.Executor) {
				sys := actor.NewSystem("s", on, actor.WithObserver(nil))
				defer stop(t, sys)

				handled := make(chan int, 50)
				start(sys, func(to actor.Ref[step]) {
					to.SendWait(fail)
					for i := range cap(handled) {
						to.SendWait(func(*actor.Context[step]) { handled <- i })
					}
				})
				settle(on)

				for want := range cap(handled) {
					select {
					case got := <-handled:
						if got != want {
							t.Fatalf("got message %d, want %d", got, want)
						}
					case <-time.After(testTimeout):
						t.Fatal("the restart does not complete")
					}
				}
			})
		})
	}
}

// A goroutine that keeps waking another one is never durably blocked, so the fake clock would not advance.
func TestBlockedSenderLetsParkedActorSleep(t *testing.T) {
	const messages, backoff = 20, time.Hour
	synctest.Test(t, func(t *testing.T) {
		sys := actor.NewSystem("s", actor.Live(), actor.WithObserver(nil))
		ref := actor.Spawn(sys, "consumer", newStepper,
			actor.OnDemand(), actor.Capacity(1), actor.Backoff(backoff, backoff))
		ref.Send(func(*actor.Context[step]) { panic("once") })

		handled := 0
		for range messages {
			ref.SendWait(func(*actor.Context[step]) { handled++ })
		}
		stop(t, sys)

		if handled != messages {
			t.Errorf("%d messages were handled, want %d", handled, messages)
		}
		if sys.Elapsed() != backoff {
			t.Errorf("the messages took %v, want %v", sys.Elapsed(), backoff)
		}
	})
}

func TestSimulatedHandlerDoesNotWaitForBackoff(t *testing.T) {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("s", simulator, actor.WithObserver(nil))
	sink := actor.Spawn(sys, "sink", func(*actor.Context[step]) actor.Actor[step] { panic("down") },
		actor.WhenFull(actor.Wait), actor.Backoff(time.Minute, time.Minute))
	actor.Spawn(sys, "source", newStepper).Send(func(*actor.Context[step]) {
		for range 100 {
			sink.Send(nil)
		}
	})

	simulator.Run(time.Second)
	if simulator.Elapsed() != time.Second {
		t.Errorf("the run took %v, want 1s", simulator.Elapsed())
	}
}

func TestHugeCapacityTakesNoHugeMemory(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("s", on)
		defer stop(t, sys)
		do(t, actor.Spawn(sys, "large", newStepper, actor.Capacity(math.MaxInt)), func(*actor.Context[step]) {})
	})
}

func TestBackoffGrowsToItsMaximumAndStartsAgainAfterRecovery(t *testing.T) {
	const (
		backoffMin   = 2 * time.Second
		backoffMax   = time.Minute
		failedStarts = 7                                        // enough for two delays of backoffMax
		uptime       = actor.DefaultRestartWindow + time.Second // long enough to count as a recovery
	)
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("s", simulator, actor.WithObserver(nil))

	var began []time.Duration
	actor.Spawn(sys, "client", func(c *actor.Context[step]) actor.Actor[step] {
		began = append(began, c.Elapsed())
		if c.Restarts() != failedStarts {
			panic("the database is down")
		}
		c.After(uptime, func(*actor.Context[step]) { panic("down again") })
		return newStepper(c)
	}, actor.Backoff(backoffMin, backoffMax))
	simulator.Run(200 * time.Second)

	want := []time.Duration{0}
	for _, gap := range []time.Duration{
		backoffMin, 2 * backoffMin, 4 * backoffMin, 8 * backoffMin, 16 * backoffMin, // The backoff doubles,
		backoffMax, backoffMax, // stays at its maximum,
		uptime + backoffMin, 2 * backoffMin, // and starts again after the recovery.
	} {
		want = append(want, want[len(want)-1]+gap)
	}
	if !slices.Equal(began, want) {
		t.Errorf("the incarnations began at %v, want %v", began, want)
	}
}

func TestStopTakesEffectWhenItsHandlerReturns(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("s", on)
		handled := make(chan string, 2)
		ref := actor.Spawn(sys, "a", newStepper)
		do(t, ref, func(*actor.Context[step]) { // A live actor takes these two messages in one burst.
			ref.Send(func(c *actor.Context[step]) { c.Stop() })
			ref.Send(func(*actor.Context[step]) {
				handled <- "queued before the stop"
				ref.Send(func(*actor.Context[step]) { handled <- "sent after the stop" })
			})
		})

		stop(t, sys)
		if len(handled) != 1 {
			t.Errorf("%d messages were handled after Stop, want 1", len(handled))
		}
	})
}

func TestActorThatNeverStartsCanBeStopped(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("s", on, actor.WithObserver(nil))
		actor.Spawn(sys, "broken", func(*actor.Context[step]) actor.Actor[step] { panic("always") },
			actor.Restarts(math.MaxInt, time.Hour))
		stop(t, sys)
	})
}

func TestCallTimesOutWhileItWaitsForSpace(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("s", on, actor.WithObserver(nil))
		ref := actor.Spawn(sys, "sink", newStepper,
			actor.Capacity(1), actor.WhenFull(actor.Wait), actor.Backoff(time.Hour, time.Hour))
		ref.Send(func(*actor.Context[step]) { panic("down") })

		for range 10 {
			_, err := actor.Call(ref, time.Millisecond, func(actor.Reply[int]) step { return nil })
			if err != actor.ErrTimeout {
				t.Fatalf("the call returned %v, want %v", err, actor.ErrTimeout)
			}
		}
		expectPanicError(t, sys.Stop(testTimeout), "down")
	})
}

func TestReverseStopContinuesAfterHungChild(t *testing.T) {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("s", simulator, actor.WithStopInReverse())
	stopped := make(chan string, 1)
	actor.Spawn(sys, "store", func(*actor.Context[query]) actor.Actor[query] { return &echoActor{stopped: stopped} })
	actor.Spawn(sys, "writer", newStepper, actor.ServiceTime(time.Hour))

	expectHung(t, sys.Stop(time.Second), "writer")
	if len(stopped) != 1 {
		t.Errorf("Stopped of the store ran %d times, want once", len(stopped))
	}
	if simulator.Elapsed() > time.Second {
		t.Errorf("the stop took %v, want at most its timeout of 1s", simulator.Elapsed())
	}
}

// expectHung checks that err is a HungError that names only the given actor.
func expectHung(t *testing.T, err error, path string) {
	t.Helper()
	hung, ok := errors.AsType[*actor.HungError](err)
	if !ok {
		t.Fatalf("Stop returned %v, want a HungError", err)
	}
	if !slices.Equal(hung.Paths, []string{path}) {
		t.Errorf("the hung actors are %q, want only %q", hung.Paths, path)
	}
}

// heapGrowth returns the bytes that remain allocated after f.
func heapGrowth(f func()) int64 {
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	f()
	runtime.GC()
	runtime.ReadMemStats(&after)
	return int64(after.HeapAlloc) - int64(before.HeapAlloc)
}

func TestLongLivedActorsDoNotAccumulateMemory(t *testing.T) {
	const rounds = 10_000
	const bytesPerRoundMax = 20
	for name, round := range map[string]func(sys *actor.System, server actor.Ref[step]){
		"watchers that terminate": func(sys *actor.System, server actor.Ref[step]) {
			actor.Spawn(sys, "watcher", newStepper).Send(func(c *actor.Context[step]) {
				actor.Watch(c, server, func(actor.Ended) step { return nil })
				c.Stop()
			})
		},

		"watched actors that terminate": func(_ *actor.System, server actor.Ref[step]) {
			server.Send(func(c *actor.Context[step]) {
				child := actor.Spawn(c, "child", newStepper)
				actor.Watch(c, child, func(actor.Ended) step { return func(*actor.Context[step]) {} })
				child.Stop()
			})
		},

		"kept requests that get a reply": func(_ *actor.System, server actor.Ref[step]) {
			_, _ = actor.Call(server, time.Hour, func(r actor.Reply[int]) step {
				return func(c *actor.Context[step]) {
					r.Keep(c)
					r.Send(1)
				}
			})
		},
	} {
		simulator := actor.NewSimulator(1)
		sys := actor.NewSystem("s", simulator)
		server := actor.Spawn(sys, "server", newStepper)

		grown := heapGrowth(func() {
			for range rounds {
				round(sys, server)
				simulator.Run(0)
			}
		})
		if grown > bytesPerRoundMax*rounds {
			t.Errorf("%s: %d bytes remain for each, want at most %d", name, grown/rounds, bytesPerRoundMax)
		}
		stop(t, sys)
	}
}

func TestSimulatorReportsDeadlockOfWaitMailboxes(t *testing.T) {
	simulator := actor.NewSimulator(1)
	simulator.CheckRules()
	startDeadlock(actor.NewSystem("s", simulator), func() {})
	simulator.Run(time.Second)

	found := onlyViolation(t, simulator.Violations())
	mustContain(t, found.Text, "deadlock")
	mustContain(t, found.Position, "guarantees_test.go:")
}

// startDeadlock makes two actors with the policy Wait fill each other's mailboxes, after each has called ready.
func startDeadlock(sys *actor.System, ready func()) {
	a := actor.Spawn(sys, "a", newStepper, actor.WhenFull(actor.Wait))
	b := actor.Spawn(sys, "b", newStepper, actor.WhenFull(actor.Wait))
	for _, pair := range [][2]actor.Ref[step]{{a, b}, {b, a}} {
		pair[0].Send(func(*actor.Context[step]) {
			ready()
			for range 1000 {
				pair[1].Send(func(*actor.Context[step]) {})
			}
		})
	}
}

// The two actors never recover, so their goroutines outlive the test.
func TestWatchdogReportsDeadlockOfWaitMailboxes(t *testing.T) {
	records := newRecordChannel()
	both := make(chan struct{})
	sys := actor.NewSystem("s", actor.Live(), actor.WithObserver(records), actor.WithWatchdog(30*time.Millisecond))
	defer sys.BeginStop(0)

	startDeadlock(sys, func() {
		select {
		case both <- struct{}{}:
		case <-both:
		}
	})

	for !strings.Contains(records.await(t, actor.RecordBlocked, "b").Err.Error(), "deadlock") {
	}
}

type mailer struct{ release chan struct{} }

//go:noinline
func (m mailer) sendWaitingMail() { <-m.release }

func TestWatchdogBlamesSinkButNotItsSender(t *testing.T) {
	const threshold = 300 * time.Millisecond
	records := newRecordChannel()
	m := mailer{make(chan struct{})}
	sys := actor.NewSystem("s", actor.Live(), actor.WithObserver(records), actor.WithWatchdog(threshold))
	defer stop(t, sys)

	sink := actor.Spawn(sys, "sink", newStepper, actor.WhenFull(actor.Wait))
	actor.Spawn(sys, "sender", newStepper).Send(func(*actor.Context[step]) {
		for range 1000 {
			sink.Send(func(*actor.Context[step]) { m.sendWaitingMail() })
		}
	})

	first := <-records
	time.Sleep(threshold)
	if first.Path != "sink" {
		t.Errorf("the watchdog reported %q, want sink", first.Path)
	}
	if len(records) > 0 {
		t.Errorf("the watchdog made %d more reports, want none", len(records))
	}
	close(m.release)
}

func TestWatchdogDoesNotReportBacklog(t *testing.T) {
	t.Parallel()
	// Each handler stays far below the threshold, but each backlog as a whole exceeds it.
	const threshold, handlerTime, backlog = 600 * time.Millisecond, 20 * time.Millisecond, 50
	records := newRecordChannel()
	sys := actor.NewSystem("s", actor.Live(), actor.WithObserver(records), actor.WithWatchdog(threshold))
	ref := actor.Spawn(sys, "busy", newStepper)
	slow := func(*actor.Context[step]) { time.Sleep(handlerTime) }

	do(t, ref, func(c *actor.Context[step]) {
		for range backlog {
			c.After(0, slow) // One round of timers.
		}
	})

	for range backlog {
		ref.Send(slow)
	}

	stop(t, sys)
	if len(records) > 0 {
		t.Errorf("the watchdog reported %v, want no report", (<-records).Err)
	}
}

func ExampleReply_Keep() {
	sys := actor.NewSystem("office", actor.NewSimulator(1))
	clerk := actor.Spawn(sys, "clerk", func(*actor.Context[actor.Reply[string]]) actor.Actor[actor.Reply[string]] {
		var waiting []actor.Reply[string]
		return actor.Func[actor.Reply[string]](func(c *actor.Context[actor.Reply[string]], r actor.Reply[string]) {
			r.Keep(c)
			waiting = append(waiting, r) // to reply later
			c.Stop()
		})
	})
	request := func(r actor.Reply[string]) actor.Reply[string] { return r }
	_, err := actor.CallContext(context.Background(), clerk, request)
	fmt.Println(err)
	// Output: actor: the actor has stopped
}

func ExampleWithStopInReverse() {
	sys := actor.NewSystem("shop", actor.NewSimulator(1), actor.WithStopInReverse())
	saved := 0
	store := spawnFunc(sys, "store", func(*actor.Context[int], int) { saved++ })
	writer := spawnFunc(sys, "writer", func(_ *actor.Context[int], n int) { store.Send(n) })
	for n := range 10 {
		writer.Send(n)
	}
	err := sys.Stop(time.Second) // The store stops only after the writer has terminated.
	fmt.Println(saved, err)
	// Output: 10 <nil>
}

func ExampleStopInReverse() {
	sys := actor.NewSystem("shop", actor.NewSimulator(1))
	actor.Spawn(sys, "orders", func(c *actor.Context[int]) actor.Actor[int] {
		for _, name := range []string{"database", "cache", "server"} {
			actor.Spawn(c, name, func(*actor.Context[query]) actor.Actor[query] {
				return &echoActor{onStop: func() { fmt.Println(name, "has stopped") }}
			})
		}
		return actor.Func[int](func(*actor.Context[int], int) {})
	}, actor.StopInReverse())
	_ = sys.Stop(time.Second)
	// Output:
	// server has stopped
	// cache has stopped
	// database has stopped
}
