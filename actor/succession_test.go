package actor_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"eddy/actor"
)

// summer adds up its messages. Each type argument makes another kind of actor.
type summer[Kind any] struct {
	sum     int
	stopped func(sum int)
}

func (s *summer[Kind]) Receive(_ *actor.Context[int], n int) { s.sum += n }
func (s *summer[Kind]) Stopped()                             { s.stopped(s.sum) }

func spawnSummer[Kind any](s actor.Scope, name string, stopped func(sum int), opts ...actor.Option) actor.Ref[int] {
	return actor.Spawn(s, name, func(*actor.Context[int]) actor.Actor[int] { return &summer[Kind]{stopped: stopped} }, opts...)
}

// passPlusOne returns a Stopped method that sends its sum and 1 to an actor.
func passPlusOne(to actor.Ref[int]) func(int) { return func(sum int) { to.Send(sum + 1) } }

// spawnChain spawns three kinds, each of which reports to the previous one. The first reports to last.
func spawnChain(s actor.Scope, last func(int), opts ...actor.Option) {
	first := spawnSummer[int8](s, "first", last, opts...)
	second := spawnSummer[int16](s, "second", passPlusOne(first), opts...)
	for i := range 20 {
		spawnSummer[int32](s, fmt.Sprint("third", i), passPlusOne(second), opts...)
	}
}

const chainSum = 21

// warnings is an observer that keeps the warnings about lost messages.
type warnings chan string

func (w warnings) Record(r *actor.Record) {
	if r.Text != "" && (r.Kind == actor.RecordDeadLetter || r.Kind == actor.RecordRejected) {
		w <- r.Path + ": " + r.Text
	}
}

// newQuietSystem returns a system that must not warn of any loss.
func newQuietSystem(t *testing.T, on actor.Executor, opts ...actor.SystemOption) *actor.System {
	w := make(warnings, 100)
	t.Cleanup(func() {
		if len(w) > 0 {
			t.Errorf("the system has warned: %s", <-w)
		}
	})
	return actor.NewSystem("s", on, append(opts, actor.WithObserver(w))...)
}

func mustStop(t *testing.T, sys *actor.System) {
	t.Helper()
	if err := sys.Stop(time.Minute); err != nil {
		t.Errorf("Stop returned %v, want nil", err)
	}
}

func TestLastMessagesArriveAlongAChainOfKinds(t *testing.T) {
	for name, end := range map[string]func(*actor.System, actor.Ref[int]){
		"the system stops": func(sys *actor.System, _ actor.Ref[int]) { sys.BeginStop(time.Minute) },
		"the parent stops": func(_ *actor.System, parent actor.Ref[int]) { parent.Stop() },
		"the parent fails": func(_ *actor.System, parent actor.Ref[int]) { parent.Send(0) },
	} {
		// Without a pause, the children's constructors may not have returned when the stop begins.
		for _, pause := range []time.Duration{0, time.Second} {
			t.Run(fmt.Sprint(name, " after ", pause), func(t *testing.T) {
				inVirtualTime(t, func(t *testing.T, on virtualTime) {
					sys := newQuietSystem(t, on.Executor)
					sums := make(chan int, 2)
					parent := actor.Spawn(sys, "parent", func(c *actor.Context[int]) actor.Actor[int] {
						spawnChain(c, func(sum int) { sums <- sum }, actor.OnDemand())
						return actor.Func[int](func(*actor.Context[int], int) { panic("as planned") })
					})
					if pause > 0 {
						on.run(pause)
					}

					end(sys, parent)
					on.run(time.Millisecond)
					if len(sums) != 1 || <-sums != chainSum {
						t.Errorf("the first kind has not stopped with the sum %d", chainSum)
					}
					mustStop(t, sys)
				})
			})
		}
	}
}

func TestParentHandlesWhatItsChildrenSendWhenTheyStop(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := newQuietSystem(t, on.Executor)
		sums := make(chan int, 1)
		parent := actor.Spawn(sys, "parent", func(c *actor.Context[int]) actor.Actor[int] {
			self := c.Self()
			relay := spawnWith(c, "relay", func(_ *actor.Context[int], n int) { self.Send(100 * n) })
			spawnSummer[int8](c, "direct", passPlusOne(self))
			spawnSummer[int8](c, "relayed", passPlusOne(relay))
			return &summer[int]{stopped: func(sum int) { sums <- sum }}
		})

		parent.Stop()
		on.run(time.Second)
		if got := <-sums; got != 101 {
			t.Errorf("the parent has the sum %d, want 101", got)
		}
		mustStop(t, sys)
	})
}

func TestParentThatWaitsForItsChildrenRejectsOtherMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := actor.NewSystem("s", actor.Live(), actor.WithObserver(nil))
		sums := make(chan int, 1)
		parent := actor.Spawn(sys, "parent", func(c *actor.Context[int]) actor.Actor[int] {
			spawnSummer[int8](c, "slow", func(int) { time.Sleep(time.Second) })
			return &summer[int]{stopped: func(sum int) { sums <- sum }}
		})

		parent.Stop()
		synctest.Sleep(time.Millisecond)
		parent.Send(1)
		if got := <-sums; got != 0 {
			t.Errorf("the parent has the sum %d, want 0", got)
		}
		mustStop(t, sys)
	})
}

func TestParentMayStartWorkForALastMessage(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := newQuietSystem(t, on.Executor)
		var written []int // One worker at a time uses it.
		write := func(c *actor.Context[int], n int) {
			work := func(context.Context) (int, error) {
				written = append(written, n)
				return 0, nil
			}
			if n > 0 {
				actor.Do(c, work, func(actor.Answer[int]) int { return 0 })
			}
		}
		actor.Spawn(sys, "parent", func(c *actor.Context[int]) actor.Actor[int] {
			for i := range 3 {
				spawnSummer[int8](c, fmt.Sprint("child", i), passPlusOne(c.Self()))
			}
			return actor.Func[int](write)
		}, actor.Workers(1)).Send(7)

		mustStop(t, sys)
		if want := []int{7, 1, 1, 1}; !slices.Equal(written, want) {
			t.Errorf("the work has written %v, want %v", written, want)
		}
	})
}

// askingWriter asks a database for each unit of a batch in turn, as the owner of a journal does. A negative message is the
// reply. The writer continues with a message to itself.
func askingWriter(db actor.Ref[actor.Reply[int]], written *int) actor.Func[int] {
	left := 0
	return func(c *actor.Context[int], n int) {
		if n < 0 {
			*written++
			left--
			c.Self().Send(0)
			return
		}

		left += n
		if left > 0 {
			request := func(r actor.Reply[int]) actor.Reply[int] { return r }
			actor.Ask(c, db, time.Minute, request, func(a actor.Answer[int]) int { return a.Value })
		}
	}
}

func TestReceiverOfALastMessageGetsTheRepliesThatItNeeds(t *testing.T) {
	for _, relation := range []string{"sibling", "parent"} {
		t.Run(relation, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T, on virtualTime) {
				sys := newQuietSystem(t, on.Executor)
				db := spawnWith(sys, "db", func(_ *actor.Context[actor.Reply[int]], r actor.Reply[int]) {
					on.work(time.Millisecond)
					r.Send(-1)
				}, actor.ServiceTime(time.Millisecond))

				written := 0
				spawnBatcher := func(s actor.Scope, writer actor.Ref[int]) {
					spawnSummer[int8](s, "batcher", func(int) { writer.Send(5) })
				}
				writer := actor.Spawn(sys, "writer", func(c *actor.Context[int]) actor.Actor[int] {
					if relation == "parent" {
						spawnBatcher(c, c.Self())
					}
					return askingWriter(db, &written)
				})
				if relation == "sibling" {
					spawnBatcher(sys, writer)
				}

				mustStop(t, sys)
				if written != 5 {
					t.Errorf("the writer has written %d units, want 5", written)
				}
			})
		})
	}
}

func TestStopFailsIfTheReplyForALastMessageDoesNotCome(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor, actor.WithObserver(nil))
		db := spawnWith(sys, "db", func(*actor.Context[actor.Reply[int]], actor.Reply[int]) {})
		writer := actor.Spawn(sys, "writer", func(*actor.Context[int]) actor.Actor[int] { return askingWriter(db, new(int)) })
		spawnSummer[int8](sys, "batcher", passPlusOne(writer))

		err := sys.Stop(time.Minute)
		if hung, ok := errors.AsType[*actor.HungError](err); !ok || !slices.Equal(hung.Paths, []string{"writer"}) {
			t.Errorf("Stop returned %v, want a HungError for the writer", err)
		}
		if got := sys.Elapsed().Round(time.Second); got != 15*time.Second {
			t.Errorf("the stop took %v, want a quarter of its timeout", got)
		}
	})
}

func TestParentDoesNotWaitForAMessageToItselfThatWasRejected(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor, actor.WithObserver(nil))
		parent := actor.Spawn(sys, "parent", func(c *actor.Context[int]) actor.Actor[int] {
			spawnSummer[int8](c, "child", passPlusOne(c.Self()))
			return actor.Func[int](func(c *actor.Context[int], n int) {
				if n > 0 {
					on.work(time.Millisecond) // The child terminates meanwhile.
					c.Self().Send(0)
					c.Self().Send(0) // The mailbox is full.
					c.Self().Stop()  // This keeps the mailbox from being empty after the first message.
				}
			})
		}, actor.Capacity(1), actor.WhenFull(actor.Reject))

		parent.Stop()
		if err := parent.Await(time.Second); err != nil {
			t.Errorf("Await returned %v, want nil", err)
		}
		mustStop(t, sys)
	})
}

func TestKindKeepsThePositionOfItsFirstSpawn(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := newQuietSystem(t, on.Executor)
		var writer actor.Ref[int]
		spawnSummer[int8](sys, "old writer", func(int) {}).Stop()
		spawnSummer[int16](sys, "batcher", func(int) { writer.Send(1) })
		on.run(time.Second)

		sums := make(chan int, 1)
		writer = spawnSummer[int8](sys, "new writer", func(sum int) { sums <- sum })
		mustStop(t, sys)
		if got := <-sums; got != 1 {
			t.Errorf("the writer has the sum %d, want 1", got)
		}
	})
}

func TestRemainingKindsStopTogetherAfterAQuarterOfTheTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newQuietSystem(t, actor.Live())
		began := time.Now()
		times := make(chan time.Duration, 5)
		slow := func(int) {
			times <- time.Since(began)
			time.Sleep(10 * time.Second)
		}
		spawnSummer[int8](sys, "a", slow)
		spawnSummer[int16](sys, "b", slow)
		spawnSummer[int32](sys, "c", slow)
		spawnSummer[int64](sys, "d1", slow)
		spawnSummer[int64](sys, "d2", slow)

		mustStop(t, sys)
		for _, want := range []time.Duration{0, 0, 10 * time.Second, 15 * time.Second, 15 * time.Second} {
			if got := (<-times).Round(time.Second); got != want {
				t.Errorf("an actor has begun to stop after %v, want %v", got, want)
			}
		}
	})
}

func TestStopSendsEndedOnlyToActorsThatSurviveIt(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := newQuietSystem(t, on.Executor)
		notified := make(chan string, 2)
		spawnWatcher := func(s actor.Scope, name string) actor.Ref[actor.Ref[int]] {
			return spawnWith(s, name, func(c *actor.Context[actor.Ref[int]], target actor.Ref[int]) {
				if target.IsZero() {
					notified <- name
					return
				}
				actor.Watch(c, target, func(actor.Ended) actor.Ref[int] { return actor.Ref[int]{} })
			})
		}
		outside := spawnWatcher(sys, "outside")
		parent := actor.Spawn(sys, "parent", func(c *actor.Context[int]) actor.Actor[int] {
			inside := spawnWatcher(c, "inside")
			target := spawnWith(c, "target", func(*actor.Context[int], int) {}, actor.OnDemand())
			inside.Send(target)
			outside.Send(target)
			return actor.Func[int](func(*actor.Context[int], int) {})
		})

		on.run(time.Second)
		parent.Stop()
		on.run(time.Second)
		if len(notified) != 1 || <-notified != "outside" {
			t.Error("not exactly the watcher outside the parent has got Ended")
		}
		mustStop(t, sys)
	})
}

func TestNextIncarnationLearnsOfTheEndOfAnAbandonedChild(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := actor.NewSystem("s", actor.Live(), actor.WithObserver(nil))
		var child actor.Ref[int]
		ended := make(chan int, 1)
		actor.Spawn(sys, "parent", func(c *actor.Context[int]) actor.Actor[int] {
			if c.Restarts() == 0 {
				// The child is abandoned, and takes the watch while it drains its mailbox.
				child = spawnWith(c, "slow", func(*actor.Context[int], int) { time.Sleep(time.Minute) })
				child.Send(0)
				panic("as planned")
			}
			actor.Watch(c, child, func(actor.Ended) int { return 1 })
			return actor.Func[int](func(_ *actor.Context[int], n int) { ended <- n })
		})

		synctest.Sleep(2 * time.Minute)
		if len(ended) != 1 {
			t.Error("the parent has not got Ended")
		}
		mustStop(t, sys)
	})
}

func TestLostLastMessageFailsTheStopWithARemedy(t *testing.T) {
	ignore := func(int) {}
	for remedy, spawn := range map[string]func(*actor.System, virtualTime){
		"a child terminates before its parent's Stopped": func(sys *actor.System, _ virtualTime) {
			actor.Spawn(sys, "sender", func(c *actor.Context[int]) actor.Actor[int] {
				return &summer[int]{stopped: passPlusOne(spawnSummer[int8](c, "receiver", ignore))}
			})
		},
		"spawn receiver before sender": func(sys *actor.System, _ virtualTime) {
			var receiver actor.Ref[int]
			spawnSummer[int8](sys, "sender", func(int) { receiver.Send(1) })
			receiver = spawnSummer[int16](sys, "receiver", ignore)
		},
		"use the option actor.WithStopInReverse": func(sys *actor.System, _ virtualTime) {
			spawnSummer[int8](sys, "another", ignore)
			receiver := spawnSummer[int16](sys, "receiver", ignore)
			spawnSummer[int8](sys, "sender", passPlusOne(receiver))
		},
		"because of a message from the Stopped of batcher": func(sys *actor.System, _ virtualTime) {
			var receiver actor.Ref[int]
			sender := spawnWith(sys, "sender", func(_ *actor.Context[int], n int) { receiver.Send(n) })
			spawnSummer[int8](sys, "batcher", passPlusOne(sender))
			receiver = spawnSummer[int16](sys, "receiver", ignore)
		},
		"the receiver was stopped earlier": func(sys *actor.System, on virtualTime) {
			receiver := spawnSummer[int8](sys, "receiver", ignore)
			receiver.Stop()
			on.run(time.Second)
			spawnSummer[int16](sys, "sender", passPlusOne(receiver)).Stop()
			on.run(time.Second)
		},
	} {
		t.Run(remedy, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T, on virtualTime) {
				sys := actor.NewSystem("s", on.Executor, actor.WithObserver(nil))
				spawn(sys, on)

				err := sys.Stop(time.Minute)
				if !errors.Is(err, actor.ErrStopped) {
					t.Fatalf("Stop returned %v, want an error that wraps ErrStopped", err)
				}
				for _, want := range []string{"receiver has not handled int", "sender sent it", remedy} {
					if !strings.Contains(err.Error(), want) {
						t.Errorf("Stop returned %q, want %q in it", err, want)
					}
				}
			})
		})
	}
}

type refusableNote struct{ refused chan<- error }

func (n refusableNote) Refuse(cause error) { n.refused <- cause }

func TestLastMessageWhoseSenderLearnsOfItsFateFailsNoStop(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := newQuietSystem(t, on.Executor)
		refused := make(chan error, 1)
		actor.Spawn(sys, "parent", func(c *actor.Context[int]) actor.Actor[int] {
			child := spawnWith(c, "child", func(*actor.Context[any], any) {})
			ticker := actor.SpawnTicker(c, "ticker", time.Hour, 0)
			return &summer[int]{stopped: func(int) {
				child.Send(refusableNote{refused})
				child.TryForward(1, nil)
				ticker.Send(actor.Pace{})
				actor.Ref[int]{}.Send(1)
				actor.Ask(c, child, time.Second, func(r actor.Reply[int]) any { return r }, func(actor.Answer[int]) int { return 0 })
			}}
		})

		mustStop(t, sys)
		if len(refused) != 1 {
			t.Error("Refuse was not called")
		}
	})
}

func TestTickerTerminatesWithItsLastReceiver(t *testing.T) {
	for _, period := range []time.Duration{0, time.Millisecond, time.Hour} {
		for _, order := range [][]int{{0, 1}, {1, 0}} {
			t.Run(fmt.Sprint(period, order), func(t *testing.T) {
				inVirtualTime(t, func(t *testing.T, on virtualTime) {
					sys := newQuietSystem(t, on.Executor)
					ignore := func(*actor.Context[int], int) {}
					to := []actor.Ref[int]{spawnWith(sys, "a", ignore), spawnWith(sys, "b", ignore), {}}
					ticker := actor.SpawnTicker(sys, "ticker", period, 0, to...)
					idle := actor.SpawnTicker(sys, "without receivers", period, 0)
					on.run(time.Second)

					for i, want := range []error{actor.ErrTimeout, nil} {
						to[order[i]].Stop()
						if err := ticker.Await(time.Second); err != want {
							t.Errorf("after %d receivers have stopped, Await returns %v, want %v", i+1, err, want)
						}
					}
					if err := actor.SpawnTicker(sys, "late", period, 0, to...).Await(time.Second); err != nil {
						t.Errorf("for a ticker whose receivers had stopped before, Await returns %v, want nil", err)
					}
					if err := idle.Await(time.Second); err != actor.ErrTimeout {
						t.Errorf("the ticker without receivers has terminated with %v", err)
					}

					ticker.Send(actor.Pace{Every: time.Second})
					mustStop(t, sys)
				})
			})
		}
	}
}

// An actor checks out by itself only a few times in a round, and the watchdog checks out one that is parked.
func TestWatchdogReportsAnActorThatBlocksAfterBeingIdle(t *testing.T) {
	for _, option := range []actor.Option{actor.OnDemand(), actor.OwnGoroutine()} {
		for _, messages := range []int{0, 1, 4, 5, 20} {
			synctest.Test(t, func(t *testing.T) {
				blocked := make(chan string, 10)
				sys := actor.NewSystem("s", actor.Live(), actor.WithObserver(blockedPaths(blocked)))
				ref := spawnWith(sys, "a", func(_ *actor.Context[time.Duration], d time.Duration) { time.Sleep(d) }, option)
				synctest.Sleep(5 * time.Second)
				for range messages {
					ref.Send(0)
					synctest.Wait()
				}

				synctest.Sleep(10 * time.Second)
				if len(blocked) > 0 {
					t.Errorf("after %d messages, the idle actor is reported", messages)
				}
				ref.Send(10 * time.Second)
				synctest.Sleep(5 * time.Second)
				if len(blocked) != 1 {
					t.Errorf("after %d messages, the handler is reported %d times, want once", messages, len(blocked))
				}
				mustStop(t, sys)
			})
		}
	}
}

// blockedPaths is an observer that keeps the paths of the actors that the watchdog reports.
type blockedPaths chan<- string

func (b blockedPaths) Record(r *actor.Record) {
	if r.Kind == actor.RecordBlocked {
		b <- r.Path
	}
}
