package actor_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"eddy/actor"
)

func TestSendWaitInHandlerWaitsForItsReceiverAlone(t *testing.T) {
	const messages, capacity = 3000, 8
	for name, stopAfter := range map[string]time.Duration{"running": time.Minute, "stopping": time.Second / 10} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var seen recordKeeper
				var stored, deepest atomic.Int64
				sys := actor.NewSystem("app", actor.Live(), actor.WithObserver(&seen))
				store := spawnStage(sys, "store", func(int) {
					time.Sleep(time.Millisecond)
					stored.Add(1)
				}, actor.Capacity(capacity))
				parse := spawnStage(sys, "parse", func(n int) {
					store.SendWait(n)
					deepest.Store(max(deepest.Load(), int64(n)-stored.Load()))
				})
				for n := range messages { // The handler's own mailbox is congested.
					parse.Send(n)
				}

				time.Sleep(stopAfter)
				if got := deepest.Load(); got > capacity+3 {
					t.Errorf("the receiver's backlog reached %d, want at most %d", got, capacity+3)
				}
				if err := sys.Stop(time.Minute); err != nil {
					t.Error(err)
				}
				if got := stored.Load(); got != messages {
					t.Errorf("stored %d messages, want %d", got, messages)
				}

				calls := seen.ofKind(actor.RecordBlockingCall)
				if len(calls) != 1 || calls[0].Path != "parse" {
					t.Fatalf("got the blocking calls %v, want one of parse", calls)
				}
				for _, want := range []string{"calls SendWait at ", "sendwait_handler_test.go", "Use Send"} {
					if !strings.Contains(calls[0].Err.Error(), want) {
						t.Errorf("got %q, want %q in it", calls[0].Err, want)
					}
				}
			})
		})
	}
}

func TestSimulatedSendWaitInHandlerWaitsForItsReceiver(t *testing.T) {
	const messages, capacity = 100, 8
	sim := actor.NewSimulator(1)
	sys := actor.NewSystem("app", sim)
	stored, deepest := 0, 0
	store := spawnStage(sys, "store", func(int) { stored++ }, actor.Capacity(capacity))
	spawnStage(sys, "parse", func(int) {
		for n := 1; n <= messages; n++ {
			store.SendWait(n)
			deepest = max(deepest, n-stored)
		}
	}).Send(0)
	for sim.Step() {
	}

	if stored != messages {
		t.Errorf("stored %d messages, want %d", stored, messages)
	}
	if deepest > capacity+1 {
		t.Errorf("the receiver's backlog reached %d, want at most %d", deepest, capacity+1)
	}
}

func TestSendWaitInWorkWaitsForEveryBacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var seen recordKeeper
		var backlog, deepest atomic.Int64
		sys := actor.NewSystem("app", actor.Live(), actor.WithObserver(&seen))
		store := spawnStage(sys, "store", func(int) {
			time.Sleep(time.Millisecond)
			deepest.Store(max(deepest.Load(), backlog.Add(-1)))
		})
		parse := spawnStage(sys, "parse", func(n int) { store.Send(n) })
		read := func(context.Context) (int, error) {
			for n := range 2000 {
				backlog.Add(1)
				parse.SendWait(n)
			}
			return 0, nil
		}
		actor.Spawn(sys, "reader", func(c *actor.Context[int]) actor.Actor[int] {
			actor.Do(c, read, func(actor.Answer[int]) int { return 0 })
			return actor.Func[int](func(*actor.Context[int], int) {})
		})
		time.Sleep(time.Minute)
		if err := sys.Stop(time.Second); err != nil {
			t.Error(err)
		}

		if got := deepest.Load(); got == 0 || got > 200 {
			t.Errorf("the backlog reached %d, want 1 to 200", got)
		}
		if calls := seen.ofKind(actor.RecordBlockingCall); len(calls) > 0 {
			t.Errorf("got the blocking calls %v, want none", calls)
		}
	})
}

func TestWatchdogNamesDeadlockInSendWait(t *testing.T) {
	for name, paths := range map[string][]string{"own mailbox": {"a"}, "two actors": {"a", "b"}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var seen recordKeeper
				sys := actor.NewSystem("app", actor.Live(), actor.WithObserver(&seen))
				ring := make([]actor.Ref[int], len(paths))
				start := make(chan struct{})
				for i, path := range paths {
					ring[i] = spawnStage(sys, path, func(n int) {
						<-start
						if n == 0 {
							ring[(i+1)%len(ring)].SendWait(1)
						}
					}, actor.Capacity(1))
					for n := range 10 {
						ring[i].Send(n)
					}
				}
				close(start)
				time.Sleep(10 * time.Second)

				records := seen.ofKind(actor.RecordBlocked)
				if len(records) != len(paths) {
					t.Errorf("got %v, want a record for each of %v", records, paths)
				}
				for _, r := range records {
					blocked, ok := errors.AsType[*actor.BlockedError](r.Err)
					if !ok || blocked.State != "deadlock of full mailboxes in SendWait" {
						t.Errorf("got %v, want a deadlock in SendWait", r.Err)
					}
				}

				// A stop ends the wait for a congested mailbox.
				if err := sys.Stop(time.Second); err != nil {
					t.Error(err)
				}
			})
		})
	}
}
