package contract_test

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"eddy/actor"
	"eddy/internal/test/testscale"
)

// Random programs have few senders and short bursts. The tests in this file check the bound on a backlog that the
// documentation of actor.Grow states, with many senders that keep a live system overloaded.

// job passes through a pipeline. The first stage replies to it, so that a Call does not wait for the later ones.
type job struct {
	number int // selects the actor of each stage
	reply  actor.Reply[int]
}

// entrances are the ways in which code outside the actors can wait for a backlog.
var entrances = map[string]func(to actor.Ref[job], number int){
	"SendWait": func(to actor.Ref[job], number int) { to.SendWait(job{number: number}) },
	"SendFrom": func(to actor.Ref[job], number int) { to.SendFrom(job{number: number}, &actor.Source{}) },
	"Call": func(to actor.Ref[job], number int) {
		_, _ = actor.Call(to, time.Hour, func(r actor.Reply[int]) job { return job{number, r} })
	},
	"CallContext": func(to actor.Ref[job], number int) {
		_, _ = actor.CallContext(context.Background(), to, func(r actor.Reply[int]) job { return job{number, r} })
	},
}

// spawnPipeline starts a stage for each width, and returns the actors of the first. Those of the last call finish.
func spawnPipeline(sys *actor.System, widths []int, finish func(), options ...actor.Option) []actor.Ref[job] {
	var next []actor.Ref[job]
	if len(widths) > 1 {
		next = spawnPipeline(sys, widths[1:], finish, options...)
	}
	construct := func(*actor.Context[job]) actor.Actor[job] {
		return actor.Func[job](func(_ *actor.Context[job], j job) {
			j.reply.Send(0)
			if next == nil {
				finish()
				return
			}
			next[j.number%len(next)].Send(job{number: j.number})
		})
	}

	stage := make([]actor.Ref[job], widths[0])
	for i := range stage {
		stage[i] = actor.Spawn(sys, fmt.Sprint(len(widths), "/", i), construct, options...)
	}
	return stage
}

func TestBacklogIsBoundedWithConcurrentSenders(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(16)) // With more threads than cores, senders are often descheduled.

	for name, c := range map[string]struct {
		widths            []int
		senders, capacity int
		onDemand          bool
	}{
		"one actor":    {widths: []int{1}, senders: 16, capacity: 64},
		"two stages":   {widths: []int{1, 1}, senders: 16, capacity: 64},
		"six stages":   {widths: []int{1, 1, 1, 1, 1, 1}, senders: 16, capacity: 8},
		"fan-in":       {widths: []int{8, 1}, senders: 16, capacity: 1},
		"fan-out":      {widths: []int{1, 4}, senders: 16, capacity: 8},
		"on demand":    {widths: []int{2, 4, 1}, senders: 16, capacity: 2, onDemand: true},
		"many senders": {widths: []int{1, 1}, senders: 200, capacity: 8},
		"large":        {widths: []int{1, 1}, senders: 16, capacity: 1100},
	} {
		options := []actor.Option{actor.WhenFull(actor.Grow), actor.Capacity(c.capacity)}
		if c.onDemand {
			options = append(options, actor.OnDemand())
		}
		for entrance, enter := range entrances {
			t.Run(name+"/"+entrance, func(t *testing.T) {
				checkBacklog(t, c.widths, c.senders, c.capacity, enter, options)
			})
		}
	}
}

// checkBacklog overloads a pipeline, and checks the number of jobs that are in it after each send.
func checkBacklog(
	t *testing.T, widths []int, senders, capacity int, enter func(actor.Ref[job], int), options []actor.Option,
) {
	bound := 0
	for _, width := range widths {
		bound += width * (capacity + senders + 2)
	}

	var admitted, finished atomic.Int64
	sys := actor.NewSystem("s", actor.Live())
	first := spawnPipeline(sys, widths, func() {
		finished.Add(1)
		for began := time.Now(); time.Since(began) < time.Microsecond; {
		}
	}, options...)

	jobs := int(testscale.Size(4000, 20_000, 40_000, 400_000))
	var group sync.WaitGroup
	for sender := range senders {
		group.Go(func() {
			for i := range jobs / senders {
				enter(first[(sender+i)%len(first)], i)
				if backlog := admitted.Add(1) - finished.Load(); backlog > int64(bound) {
					t.Errorf("the pipeline holds %d jobs, want at most %d", backlog, bound)
					return
				}
			}
		})
	}
	group.Wait()

	for deadline := time.Now().Add(*timeout); finished.Load() < admitted.Load(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("%d of %d jobs have finished", finished.Load(), admitted.Load())
		}
	}
	if err := sys.Stop(*timeout); err != nil {
		t.Errorf("Stop returned %v, want nil", err)
	}
}

// Many mailboxes exceed their capacities at the same time, and the last one is the slowest.
func TestSenderWaitsForAnyNumberOfMailboxes(t *testing.T) {
	const mailboxes, backlog, leftMax = 600, 10, 3
	synctest.Test(t, func(t *testing.T) {
		sys := actor.NewSystem("s", actor.Live())
		defer sys.Stop(time.Hour)

		var handled atomic.Int64 // by the last actor
		for i := range mailboxes {
			ref := actor.Spawn(sys, fmt.Sprint(i), func(*actor.Context[int]) actor.Actor[int] {
				return actor.Func[int](func(*actor.Context[int], int) {
					time.Sleep(time.Millisecond)
					if i == mailboxes-1 {
						handled.Add(1)
						time.Sleep(time.Second)
					}
				})
			}, actor.Capacity(1))
			for range backlog {
				ref.Send(0)
			}
		}
		spawnPipeline(sys, []int{1}, func() {})[0].SendWait(job{})

		if left := backlog - handled.Load(); left > leftMax {
			t.Errorf("SendWait has returned while the last actor had %d messages left, want at most %d", left, leftMax)
		}
	})
}

// Senders wait in several places: for a barrier, or for space in the receiver's channel.
func TestStopsReleaseAllWaitingSenders(t *testing.T) {
	stopFirst := func(_ *actor.System, first actor.Ref[job]) { first.Stop() }
	stopSystem := func(sys *actor.System, _ actor.Ref[job]) { _ = sys.Stop(time.Second) }

	for name, c := range map[string]struct {
		widths []int
		step   time.Duration // the time of a handler in the last stage
		stop   func(*actor.System, actor.Ref[job])
	}{
		"the receiver stops":                {[]int{1}, time.Millisecond, stopFirst},
		"the first stage stops":             {[]int{1, 1}, time.Millisecond, stopFirst},
		"the system stops":                  {[]int{1, 1}, time.Millisecond, stopSystem},
		"the system abandons a later stage": {[]int{1, 1}, time.Hour, stopSystem},
	} {
		for entrance, enter := range entrances {
			t.Run(name+"/"+entrance, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					sys := actor.NewSystem("s", actor.Live(), actor.WithObserver(nil))
					first := spawnPipeline(sys, c.widths, func() { time.Sleep(c.step) }, actor.Capacity(2))[0]

					var waiting atomic.Int64
					for range 16 {
						waiting.Add(1)
						go func() {
							defer waiting.Add(-1)
							for i := range 100 {
								enter(first, i)
							}
						}()
					}
					time.Sleep(10 * time.Millisecond)
					c.stop(sys, first)
					time.Sleep(time.Minute)

					if n := waiting.Load(); n > 0 {
						t.Errorf("%d senders are still waiting, want 0", n)
					}
					_ = sys.Stop(time.Second)
					time.Sleep(10_000 * time.Hour) // An abandoned actor runs on until it reaches its stop.
				})
			})
		}
	}
}

// The end of the system releases a Call to an actor that hangs. SendWait has no result for an actor that is still
// alive, so it must go on waiting: a loop that feeds the actor would otherwise fill the memory.
func TestSendersToAnAbandonedActorAfterTheSystemHasStopped(t *testing.T) {
	const capacity = 2
	synctest.Test(t, func(t *testing.T) {
		sys := actor.NewSystem("s", actor.Live(), actor.WithObserver(nil))
		release := make(chan struct{})
		defer close(release)
		to := spawnPipeline(sys, []int{1}, func() { <-release }, actor.Capacity(capacity))[0]

		var accepted atomic.Int64
		go func() {
			for accepted.Load() < 1000 && to.SendWait(job{}) == actor.Accepted {
				accepted.Add(1)
			}
		}()
		synctest.Wait()
		before := accepted.Load()

		called := make(chan error, 1)
		go func() {
			_, err := actor.Call(to, time.Hour, func(r actor.Reply[int]) job { return job{reply: r} })
			called <- err
		}()
		synctest.Wait()
		_ = sys.Stop(time.Second)

		if err := <-called; err != actor.ErrStopped {
			t.Errorf("Call has returned %v, want ErrStopped", err)
		}
		synctest.Wait()
		if n := accepted.Load() - before; n > 0 {
			t.Errorf("SendWait has queued %d more messages, want 0", n)
		}
	})
}

// A restart waits for a child, whose cleanup waits for the goroutine that feeds the parent. That goroutine is
// slowed down, but blocking it would be a deadlock until the child is abandoned.
func TestRestartThatAwaitsAChildDoesNotBlockItsSenders(t *testing.T) {
	const capacity, messages = 8, 1000
	synctest.Test(t, func(t *testing.T) {
		sys := actor.NewSystem("s", actor.Live(), actor.WithObserver(nil))

		fed := make(chan struct{})
		newChild := func(c *actor.Context[int]) actor.Actor[int] {
			c.Cleanup(func() { <-fed })
			return actor.Func[int](func(*actor.Context[int], int) {})
		}
		var handled atomic.Int64
		parent := actor.Spawn(sys, "parent", func(c *actor.Context[int]) actor.Actor[int] {
			actor.Spawn(c, "child", newChild)
			return actor.Func[int](func(_ *actor.Context[int], n int) {
				if n < 0 {
					panic("negative")
				}
				handled.Add(1)
			})
		}, actor.Capacity(capacity))
		parent.Send(-1)
		synctest.Wait()

		go func() {
			defer close(fed)
			for i := range messages {
				parent.SendWait(i)
			}
		}()
		synctest.Sleep(messages * time.Millisecond)

		if n := handled.Load(); n != messages {
			t.Errorf("the new incarnation has handled %d messages, want %d", n, messages)
		}
		if err := sys.Stop(time.Second); err != nil {
			t.Errorf("Stop returned %v, want nil", err)
		}
	})
}
