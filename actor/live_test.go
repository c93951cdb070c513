package actor_test

import (
	"errors"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"eddy/actor"
)

// Consecutive calls share a timer, which may be set for an earlier or a later time than the current deadline.
func TestEachCallHasItsOwnDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := actor.NewSystem("s", actor.Live())
		type request struct {
			wantsReply bool
			reply      actor.Reply[int]
		}
		ref := actor.Spawn(sys, "a", func(*actor.Context[request]) actor.Actor[request] {
			return actor.Func[request](func(_ *actor.Context[request], r request) {
				if r.wantsReply {
					r.reply.Send(1)
				}
			})
		})
		call := func(timeout time.Duration, wantsReply bool) error {
			_, err := actor.Call(ref, timeout, func(r actor.Reply[int]) request { return request{wantsReply, r} })
			return err
		}

		const timeout = time.Minute
		const withReply, withoutReply = true, false
		for _, earlier := range []time.Duration{time.Second, timeout, time.Hour} {
			for _, pause := range []time.Duration{0, 2 * time.Second} {
				if err := call(earlier, withReply); err != nil {
					t.Fatalf("a call with a timeout of %v returned %v, want a reply", earlier, err)
				}
				time.Sleep(pause)

				began := time.Now()
				if err := call(timeout, withoutReply); !errors.Is(err, actor.ErrTimeout) {
					t.Errorf("%v after a call with a timeout of %v: got %v, want a timeout", pause, earlier, err)
				}
				if took := time.Since(began); took != timeout {
					t.Errorf("%v after a call with a timeout of %v: took %v, want %v", pause, earlier, took, timeout)
				}
			}
		}

		if err := sys.Stop(time.Second); err != nil {
			t.Fatalf("Stop returned %v, want nil", err)
		}
	})
}

func spawnIdle(sys *actor.System, name string) actor.Ref[int] {
	return actor.Spawn(sys, name, func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(*actor.Context[int], int) {})
	})
}

func TestActorThatIsSpawnedDuringAStopDoesNotOutliveItsSystem(t *testing.T) {
	for range 200 {
		sys := actor.NewSystem("s", actor.Live())
		spawnIdle(sys, "first")
		sys.BeginStop(testTimeout)
		late := spawnIdle(sys, "late")
		<-sys.Done()

		if delivery := late.Send(1); delivery != actor.Stopped {
			t.Fatalf("after the stop, a message is %v, want stopped", delivery)
		}
		if err := sys.Err(); err != nil {
			t.Fatalf("the system's error is %v, want nil", err)
		}
	}
}

func TestOnlyOneConcurrentSpawnGetsAName(t *testing.T) {
	for range 100 {
		sys := actor.NewSystem("s", actor.Live())
		var spawners sync.WaitGroup
		var spawned atomic.Int32
		for range 8 {
			spawners.Go(func() {
				defer func() { _ = recover() }()
				spawnIdle(sys, "same")
				spawned.Add(1)
			})
		}
		spawners.Wait()

		if err := sys.Stop(testTimeout); err != nil {
			t.Fatalf("Stop returned %v, want nil", err)
		}
		if n := spawned.Load(); n != 1 {
			t.Fatalf("%d actors got the name, want 1", n)
		}
	}
}

// sleeper counts how often it becomes idle.
type sleeper struct{ idled *atomic.Int32 }

func (sleeper) Receive(*actor.Context[int], int) {}
func (s sleeper) Idle()                          { s.idled.Add(1) }

func TestMetricsDoNotWakeAnIdleActor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var handled []int64
		metering := actor.MeterTo(time.Second, func(_ time.Duration, all []actor.Metrics) {
			handled = append(handled, all[0].Handled)
		})
		sys := actor.NewSystem("s", actor.Live(), actor.WithMetering(metering))
		idled := new(atomic.Int32)
		ref := actor.Spawn(sys, "a", func(*actor.Context[int]) actor.Actor[int] { return sleeper{idled} })

		time.Sleep(1500 * time.Millisecond)
		ref.Send(1)
		time.Sleep(3 * time.Second)
		if n := idled.Load(); n != 2 {
			t.Errorf("the actor became idle %d times, expected once after its start and once after the message", n)
		}

		if err := sys.Stop(time.Second); err != nil {
			t.Fatalf("Stop returned %v, want nil", err)
		}
		metering.Close()
		if want := []int64{0, 1, 0, 0, 0}; !slices.Equal(handled, want) {
			t.Errorf("the intervals have %v messages, want %v", handled, want)
		}
	})
}

// nowhere is a Tracer that discards its records.
type nowhere struct{}

func (nowhere) Trail(string) actor.Trail { return nowhere{} }
func (nowhere) Record(*actor.Record)     {}
func (nowhere) Flush()                   {}

// A channel that was created in a bubble must not be used outside it, so traces cannot share any.
func TestTracesWorkInsideAndOutsideABubble(t *testing.T) {
	run := func(t *testing.T) {
		sys := actor.NewSystem("s", actor.Live(), actor.WithTracing(actor.TraceTo(nowhere{}, 1)))
		for i := range 200 {
			spawnIdle(sys, strconv.Itoa(i)).Send(1)
		}
		stop(t, sys)
	}
	synctest.Test(t, run)
	run(t)
}
