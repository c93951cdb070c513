package actor_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"eddy/actor"
)

func expectPanicError(t *testing.T, err error, value string) {
	t.Helper()
	p, ok := errors.AsType[*actor.PanicError](err)
	if !ok {
		t.Errorf("got %v, want a PanicError with the value %q", err, value)
		return
	}
	if p.Value != value {
		t.Errorf("the panic has the value %v, want %q", p.Value, value)
	}
}

func ignoreResult(actor.Answer[int]) step { return doNothing }

func TestOverloadDoesNotStarveTicks(t *testing.T) {
	const interval, wantTicks = 100 * time.Millisecond, 10
	for _, policy := range []actor.Overflow{actor.Reject, actor.DropNewest, actor.DropOldest, actor.Grow} {
		inVirtualTime(t, func(t *testing.T, on virtualTime) {
			sys := actor.NewSystem("s", on.Executor)
			ticks := 0
			ref := spawnWith(sys, "a", func(_ *actor.Context[bool], isTick bool) {
				on.work(time.Millisecond)
				if isTick {
					ticks++
				}
			}, actor.WhenFull(policy), actor.Capacity(8), actor.ServiceTime(time.Millisecond))
			actor.SpawnTicker(sys, "ticker", interval+time.Microsecond, true, ref)

			for sys.Elapsed() < wantTicks*interval+interval/2 {
				if policy == actor.Grow {
					ref.SendWait(false)
				} else {
					ref.Send(false)
				}
				on.run(100 * time.Microsecond)
			}

			stop(t, sys)
			if ticks != wantTicks {
				t.Errorf("with the policy %d, %d ticks have arrived, want %d", policy, ticks, wantTicks)
			}
		})
	}
}

func TestTicksDoNotPileUpInAGrowingMailbox(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor)
		defer stop(t, sys)
		const serviceTime = 10 * time.Millisecond
		handle := func(*actor.Context[int], int) { on.work(serviceTime) }
		ref := spawnWith(sys, "a", handle, actor.ServiceTime(serviceTime))
		actor.SpawnTicker(sys, "ticker", time.Millisecond, 0, ref)
		on.run(5 * time.Second)

		s := sys.Stats()[0]
		if s.Path != "a" {
			t.Fatalf("the first actor is %q, want a", s.Path)
		}
		if limit := actor.DefaultCapacity + 4; s.Deepest > limit {
			t.Errorf("the mailbox has held %d messages, want at most %d", s.Deepest, limit)
		}
	})
}

func TestStopCallsQueuedWork(t *testing.T) {
	const jobs = 50
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		stderr := captureStderr(t)
		sys := actor.NewSystem("s", on.Executor)
		var calls atomic.Int64
		do(t, actor.Spawn(sys, "a", newStepper), func(c *actor.Context[step]) {
			for range jobs {
				actor.Do(c, func(ctx context.Context) (int, error) {
					<-ctx.Done()
					calls.Add(1)
					return 0, ctx.Err()
				}, ignoreResult, actor.Takes(time.Hour))
			}
		})
		stopImmediately(t, sys, 10*time.Millisecond) // The stop pauses briefly between its checks for idleness.

		if calls.Load() != jobs {
			t.Errorf("%d functions were called, want %d", calls.Load(), jobs)
		}
		if want := "context canceled"; strings.Count(stderr(), want) != 1 {
			t.Errorf("standard error has %q, want %q once", stderr(), want)
		}
	})
}

func TestLossesAreReportedWithoutAnObserver(t *testing.T) {
	work := func(context.Context) (int, error) { return 0, nil }
	for want, m := range map[string]step{
		"left 12 of the functions": func(c *actor.Context[step]) {
			for range actor.DefaultWorkers + 12 {
				actor.Do(c, work, ignoreResult)
			}
			panic("on purpose")
		},
		"do the work directly": func(c *actor.Context[step]) { c.Cleanup(func() { actor.Do(c, work, ignoreResult) }) },
		"a/child has not handled actor_test.step: it has stopped": func(c *actor.Context[step]) {
			child := actor.Spawn(c, "child", newStepper)
			c.Cleanup(func() {
				child.Send(doNothing)
				child.Send(doNothing)
			})
		},
	} {
		inVirtualTime(t, func(t *testing.T, on virtualTime) {
			stderr := captureStderr(t)
			sys := actor.NewSystem("s", on.Executor)
			actor.Spawn(sys, "a", newStepper).Send(m)
			on.run(time.Second)
			stop(t, sys)

			if strings.Count(stderr(), want) != 1 {
				t.Errorf("expected %q once, but standard error has %q", want, stderr())
			}
		})
	}
}

func TestStopReturnsAPanicFromDeepInTheTree(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor, actor.WithObserver(nil))
		do(t, actor.Spawn(sys, "a", newStepper), func(c *actor.Context[step]) {
			actor.Spawn(c, "b", newStepper).Send(func(c *actor.Context[step]) {
				c.Cleanup(func() { panic("no flush") })
			})
		})
		expectPanicError(t, sys.Stop(time.Second), "no flush")
	})
}

func TestCleanupRunsBeforeTheBackoff(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor, actor.WithObserver(nil))
		var log []string
		actor.Spawn(sys, "a", func(c *actor.Context[step]) actor.Actor[step] {
			log = append(log, fmt.Sprint("open at ", c.Elapsed()))
			c.Cleanup(func() { log = append(log, fmt.Sprint("close at ", c.Elapsed())) })
			if c.Restarts() == 0 {
				panic("on purpose")
			}
			return newStepper(c)
		}, actor.Backoff(time.Second, time.Second))

		on.run(2 * time.Second)
		stop(t, sys)
		if got, want := strings.Join(log, ", "), "open at 0s, close at 0s, open at 1s, close at 2s"; got != want {
			t.Errorf("the log is %q, want %q", got, want)
		}
	})
}

func TestStopOfAnActorReportsEachKindOfFailureOfQueuedWork(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		stderr := captureStderr(t)
		sys := actor.NewSystem("s", on.Executor)
		defer sys.BeginStop(0)
		ref := actor.Spawn(sys, "a", newStepper, actor.Workers(2))
		do(t, ref, func(c *actor.Context[step]) {
			for i := range 10 {
				actor.Do(c, func(ctx context.Context) (int, error) {
					<-ctx.Done()
					switch i {
					case 0:
						on.work(time.Minute) // The other worker must take all remaining jobs.
					case 7:
						return 0, errors.New("disk full")
					case 8:
						panic("torn page")
					}
					return 0, ctx.Err()
				}, ignoreResult, actor.Takes(time.Hour))
			}
		})

		ref.Stop()
		expectPanicError(t, ref.Await(time.Minute), "torn page")
		mustContain(t, stderr(), "disk full")
		on.run(time.Hour)
	})
}
