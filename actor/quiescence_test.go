package actor_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"eddy/actor"
)

// These tests cover the part of System.Stop that waits until the actors are idle.

// stopImmediately stops a system, and checks that this succeeds within the given virtual time.
func stopImmediately(t *testing.T, sys *actor.System, within time.Duration) {
	t.Helper()
	began := sys.Elapsed()
	stop(t, sys)
	if took := sys.Elapsed() - began; took > within {
		t.Errorf("Stop took %v, want at most %v", took, within)
	}
}

// spawnSlow starts an actor that takes the given time for each message.
func spawnSlow(s actor.Scope, name string, on virtualTime, d time.Duration, options ...actor.Option) actor.Ref[step] {
	return spawnWith(s, name, func(c *actor.Context[step], m step) {
		on.work(d)
		m(c)
	}, append(options, actor.ServiceTime(d))...)
}

// valueOf is the argument of Ask or Do for a result that is itself the next step.
func valueOf(a actor.Answer[step]) step {
	if a.Err != nil {
		panic(a.Err)
	}
	return a.Value
}

func TestStopFinishesTheWorkThatAcceptedMessagesCause(t *testing.T) {
	const jobs = 200

	// Each route leads from the first actor, by way of the other one, to the step finish.
	type route func(c *actor.Context[step], other actor.Ref[step], finish step)
	var rally func(hops int) route
	rally = func(hops int) route {
		return func(c *actor.Context[step], other actor.Ref[step], finish step) {
			if hops == 0 {
				finish(c)
				return
			}
			self := c.Self()
			other.Send(func(c *actor.Context[step]) { rally(hops-1)(c, self, finish) })
		}
	}

	for name, begin := range map[string]route{
		"Send":           rally(1),
		"back and forth": rally(6),
		"Ask": func(c *actor.Context[step], other actor.Ref[step], finish step) {
			build := func(r actor.Reply[step]) step { return func(*actor.Context[step]) { r.Send(finish) } }
			actor.Ask(c, other, time.Minute, build, valueOf)
		},
		"Do twice": func(c *actor.Context[step], _ actor.Ref[step], finish step) {
			second := func(c *actor.Context[step]) {
				actor.Do(c, func(context.Context) (step, error) { return finish, nil }, valueOf)
			}
			actor.Do(c, func(context.Context) (step, error) { return second, nil }, valueOf, actor.Takes(time.Hour))
		},
		"a child that stops": func(c *actor.Context[step], _ actor.Ref[step], finish step) {
			child := actor.Spawn(c, fmt.Sprint("child", c.Rand().Uint64()), newStepper)
			actor.Watch(c, child, func(actor.Ended) step { return finish })
			child.Stop()
		},
		"a new top-level actor": func(c *actor.Context[step], _ actor.Ref[step], finish step) {
			actor.Spawn(c.System(), fmt.Sprint("new", c.Rand().Uint64()), newStepper).Send(finish)
		},
	} {
		for _, relation := range []string{"sibling", "child"} {
			t.Run(name+"/"+relation, func(t *testing.T) {
				inVirtualTime(t, func(t *testing.T, on virtualTime) {
					sys := actor.NewSystem("s", on.Executor)
					first := spawnSlow(sys, "first", on, time.Millisecond)
					var other actor.Ref[step]
					do(t, first, func(c *actor.Context[step]) {
						parent := map[string]actor.Scope{"sibling": sys, "child": c}[relation]
						other = spawnSlow(parent, "other", on, 2*time.Millisecond)
					})

					var finished atomic.Int64
					finish := func(*actor.Context[step]) { finished.Add(1) }
					for range jobs {
						first.Send(func(c *actor.Context[step]) { begin(c, other, finish) })
					}
					stop(t, sys)
					if finished.Load() != jobs {
						t.Errorf("%d jobs have finished, want %d", finished.Load(), jobs)
					}
				})
			})
		}
	}
}

// batcher passes its messages on whenever its mailbox is empty, even if it has none.
type batcher struct {
	batch []int
	to    actor.Ref[[]int]
}

func (b *batcher) Receive(_ *actor.Context[int], n int) { b.batch = append(b.batch, n) }

func (b *batcher) Idle() {
	b.to.Send(b.batch)
	b.batch = nil
}

func TestStopDeliversWhatIdleSends(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor)
		var got []int
		sink := spawnWith(sys, "sink", func(_ *actor.Context[[]int], batch []int) { got = append(got, batch...) })
		ref := actor.Spawn(sys, "batcher", func(*actor.Context[int]) actor.Actor[int] { return &batcher{to: sink} })
		ref.Send(1)
		ref.Send(2)

		stopImmediately(t, sys, time.Millisecond)
		if !slices.Equal(got, []int{1, 2}) {
			t.Errorf("the sink got %v, want [1 2]", got)
		}
	})
}

func TestStopWaitsForARestartThatMessagesWaitFor(t *testing.T) {
	for _, backsOff := range []bool{false, true} {
		inVirtualTime(t, func(t *testing.T, on virtualTime) {
			sys := actor.NewSystem("s", on.Executor, actor.WithObserver(nil))
			handled := false
			spawnRestarting(sys, on, time.Second, backsOff).Send(func(*actor.Context[step]) { handled = true })

			stop(t, sys)
			if !handled {
				t.Errorf("with a backoff: %v; the message was not handled", backsOff)
			}
		})
	}
}

func TestStopDoesNotWaitForABackoffWithoutMessages(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor, actor.WithObserver(nil))
		spawnRestarting(sys, on, time.Second, true)
		stopImmediately(t, sys, 0)
	})
}

func TestTimersDoNotFireDuringAStop(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor)
		fail := func(*actor.Context[step]) { t.Error("a timer has fired during the stop") }
		parent := spawnSlow(sys, "parent", on, time.Second)
		do(t, parent, func(c *actor.Context[step]) {
			child := actor.Spawn(c, "child", newStepper)
			child.Send(func(c *actor.Context[step]) { c.After(time.Millisecond, fail) })
			actor.SpawnTicker(c, "ticker", time.Millisecond, fail, child)
		})

		parent.Send(doNothing) // The stop reaches the child only after this message.
		stop(t, sys)
	})
}

func TestStopHandlesTheTimersAndTicksThatWereDueBefore(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor)
		var got []string
		note := func(what string) step { return func(*actor.Context[step]) { got = append(got, what) } }
		ref := spawnSlow(sys, "a", on, time.Second)
		do(t, ref, func(c *actor.Context[step]) {
			c.After(time.Millisecond, note("first timer"))
			c.After(2*time.Millisecond, note("second timer"))
			actor.SpawnTicker(sys, "fast", 3*time.Millisecond, note("fast tick"), ref)
			actor.SpawnTicker(sys, "slow", 7*time.Millisecond, note("slow tick"), ref)
			ref.Send(doNothing)
		})
		on.run(10 * time.Millisecond)

		if err := sys.Stop(time.Minute); err != nil {
			t.Errorf("Stop returned %v, want nil", err)
		}
		slices.Sort(got)
		if want := []string{"fast tick", "first timer", "second timer", "slow tick"}; !slices.Equal(got, want) {
			t.Errorf("the actor has handled %q, want %q", got, want)
		}
	})
}

// The reports of the children overflow their parent's channel, which leaves a marker in it. A parent that never finds
// its mailbox empty keeps the virtual time from passing, so the test then hangs.
func TestStopOfManyChildrenEnds(t *testing.T) {
	for children := 60; children < 400; children += 5 {
		synctest.Test(t, func(t *testing.T) {
			sys := actor.NewSystem("s", actor.Live())
			do(t, actor.Spawn(sys, "parent", newStepper, actor.Capacity(4)), func(c *actor.Context[step]) {
				for i := range children {
					actor.Spawn(c, fmt.Sprint(i), newStepper)
				}
			})
			stop(t, sys)
		})
	}
}

func TestStopFindsTheGapsBetweenSendsFromOutside(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		on := virtualTime{work: time.Sleep}
		sys := actor.NewSystem("s", actor.Live(), actor.WithObserver(nil))
		quick := actor.Spawn(sys, "quick", newStepper)
		go func() {
			for quick.Send(doNothing) == actor.Accepted {
				time.Sleep(time.Millisecond)
			}
		}()

		// This chain of messages takes so many rounds that the pause between them grows beyond those gaps.
		players := []actor.Ref[step]{spawnSlow(sys, "a", on, time.Millisecond), spawnSlow(sys, "b", on, time.Millisecond)}
		var ball func(hops int) step
		ball = func(hops int) step {
			return func(*actor.Context[step]) {
				if hops > 0 {
					players[hops%2].Send(ball(hops - 1))
				}
			}
		}
		quick.Send(ball(200))

		stopImmediately(t, sys, 250*time.Millisecond)
		time.Sleep(time.Second)
	})
}

func TestStopSkipsTheTicksThatHavePiledUp(t *testing.T) {
	const handlerTime = 100 * time.Millisecond
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor)
		actor.SpawnTicker(sys, "ticker", time.Millisecond, doNothing, spawnSlow(sys, "slow", on, handlerTime))
		on.run(time.Second)

		// The current tick and one more are handled. A simulated actor also takes its service time for two signals.
		stopImmediately(t, sys, 4*handlerTime)
	})
}

func TestStopEndsWorkThatIsStartedAgainAfterEachResult(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		stderr := captureStderr(t)
		sys := actor.NewSystem("s", on.Executor)
		var poll step
		poll = func(c *actor.Context[step]) {
			actor.Do(c, func(ctx context.Context) (int, error) {
				<-ctx.Done()
				return 0, fmt.Errorf("polling: %w", ctx.Err())
			}, func(actor.Answer[int]) step { return poll }, actor.Takes(time.Hour))
		}
		do(t, actor.Spawn(sys, "a", newStepper), poll)
		on.run(time.Second)

		stopImmediately(t, sys, 0)
		if got := stderr(); got != "" {
			t.Errorf("standard error has %q, want nothing", got)
		}
	})
}

func TestStopDoesNotWaitForAStoredRequest(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor)
		silent := actor.Spawn(sys, "silent", newStepper)
		do(t, actor.Spawn(sys, "asker", newStepper), func(c *actor.Context[step]) {
			actor.Ask(c, silent, time.Second, func(actor.Reply[step]) step { return doNothing }, valueOf)
		})
		stopImmediately(t, sys, 0)
	})
}

func TestStopTurnsAwayClientsButNotTheWorkOfDo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := actor.NewSystem("s", actor.Live(), actor.WithObserver(nil))
		var accepted, handled atomic.Int64
		count := func(*actor.Context[step]) { handled.Add(1) }
		server := spawnSlow(sys, "server", virtualTime{work: time.Sleep}, time.Millisecond)
		call := func() error {
			_, err := actor.Call(server, time.Minute, func(r actor.Reply[int]) step {
				return func(c *actor.Context[step]) {
					count(c)
					r.Send(0)
				}
			})
			return err
		}

		var clients sync.WaitGroup
		for range 4 {
			clients.Go(func() {
				for server.SendWait(count) == actor.Accepted {
					accepted.Add(1)
				}
			})
			clients.Go(func() {
				for call() == nil {
					accepted.Add(1)
				}
			})
		}
		do(t, actor.Spawn(sys, "a", newStepper), func(c *actor.Context[step]) {
			actor.Do(c, func(ctx context.Context) (step, error) {
				<-ctx.Done()
				accepted.Add(2)
				server.SendWait(count)
				return doNothing, call()
			}, valueOf)
		})
		time.Sleep(time.Second)

		stopImmediately(t, sys, 100*time.Millisecond)
		clients.Wait()
		if handled.Load() != accepted.Load() {
			t.Errorf("%d messages were handled, want the %d that were accepted", handled.Load(), accepted.Load())
		}
	})
}

func TestTimeoutOfStopAppliesToTheWholeTree(t *testing.T) {
	for name, c := range map[string]struct {
		parentOptions []actor.Option
		want          string // part of the error; empty for none
	}{
		"default":    {},
		"own longer": {parentOptions: []actor.Option{actor.StopWithin(time.Hour)}},
		"own shorter": {
			parentOptions: []actor.Option{actor.StopWithin(time.Second)},
			want:          "orders/writer (the limit is the StopWithin of orders)",
		},
	} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T, on virtualTime) {
				sys := actor.NewSystem("s", on.Executor, actor.WithObserver(nil))
				var written, sent atomic.Int64
				sibling := spawnSlow(sys, "sibling", on, 100*time.Millisecond)
				do(t, actor.Spawn(sys, "orders", newStepper, c.parentOptions...), func(c *actor.Context[step]) {
					writer := spawnSlow(c, "writer", on, 100*time.Millisecond, actor.Capacity(100))
					for range 70 {
						writer.Send(func(*actor.Context[step]) { written.Add(1) })
					}
					for range 30 {
						sibling.Send(func(*actor.Context[step]) { sent.Add(1) })
					}
				})

				err := sys.Stop(30 * time.Second)
				switch {
				case sent.Load() != 30:
					t.Errorf("the sibling has handled %d messages, want 30", sent.Load())
				case c.want != "":
					expectHung(t, err, "orders/writer")
					mustContain(t, err.Error(), c.want)
				case err != nil || written.Load() != 70:
					t.Errorf("Stop returned %v after %d orders, want nil after 70", err, written.Load())
				}
				on.run(time.Minute)
			})
		})
	}
}

// slowStopper takes a while in Stopped.
type slowStopper struct{ actor.Func[int] }

func (slowStopper) Stopped() { time.Sleep(7 * time.Second) }

func TestTimeoutOfStopAppliesToTheTerminationOfAChild(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := actor.NewSystem("s", actor.Live(), actor.WithObserver(nil))
		do(t, actor.Spawn(sys, "parent", newStepper), func(c *actor.Context[step]) {
			actor.Spawn(c, "child", func(*actor.Context[int]) actor.Actor[int] { return slowStopper{} })
		})
		if err := sys.Stop(30 * time.Second); err != nil {
			t.Errorf("Stop returned %v, want nil", err)
		}
	})
}

func TestStopNamesTheActorWhoseWorkItCutsShort(t *testing.T) {
	var loop, loopInWork step
	loop = func(c *actor.Context[step]) { c.Self().Send(loop) }
	loopInWork = func(c *actor.Context[step]) {
		actor.Do(c, func(context.Context) (step, error) { return loopInWork, nil }, valueOf)
	}

	for name, first := range map[string]step{"messages": loop, "work": loopInWork} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T, on virtualTime) {
				sys := actor.NewSystem("s", on.Executor, actor.WithObserver(nil))
				actor.Spawn(sys, "idle", newStepper)
				spawnSlow(sys, "loop", on, time.Millisecond).Send(first)

				expectHung(t, sys.Stop(time.Second), "loop")
				if sys.Elapsed() > time.Second {
					t.Errorf("Stop took %v, want at most its timeout of 1s", sys.Elapsed())
				}
			})
		})
	}
}

func TestStopAddsNoOrdersForItsWait(t *testing.T) {
	count := func(wait func(*actor.Simulator)) int {
		return actor.Explore(t, actor.Bounds{}, func(sim *actor.Simulator) error {
			sys := actor.NewSystem("s", sim)
			var got []int
			sink := collector(sys, "sink", &got)
			for i := range 3 {
				forwarder(sys, fmt.Sprint("relay", i), sink).Send(i)
			}

			wait(sim)
			err := sys.Stop(time.Minute)
			if len(got) != 3 {
				return fmt.Errorf("the sink got %v, want three numbers", got)
			}
			return err
		}).Orders
	}

	busy := count(func(*actor.Simulator) {})
	idle := count(func(sim *actor.Simulator) { sim.Run(0) })
	if busy != idle {
		t.Errorf("the stop of a busy system has %d orders, want the %d of one that is idle by then", busy, idle)
	}
}
