package actor_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/actor"
)

// routed is a request that is its own Reply.
type routed = actor.Reply[int]

func spawnRouter(s actor.Scope, name string, to actor.Ref[routed]) actor.Ref[routed] {
	return spawnWith(s, name, func(_ *actor.Context[routed], r routed) { to.Forward(r, r) })
}

func callRouted(to actor.Ref[routed]) error {
	_, err := actor.Call(to, testTimeout, func(r routed) routed { return r })
	return err
}

func TestForwardedRequestFailsWithItsFinalReceiver(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor, actor.WithObserver(nil))
		defer stop(t, sys)
		worker := spawnWith(sys, "worker", func(*actor.Context[routed], routed) { panic("bad job") },
			actor.Capacity(1), actor.Backoff(time.Hour, time.Hour))
		front := spawnRouter(sys, "front", spawnRouter(sys, "middle", worker))
		expectPanicError(t, callRouted(front), "bad job")
		worker.Send(routed{})
		on.run(time.Second)
		if err := callRouted(front); err != actor.ErrFull {
			t.Errorf("with a full mailbox: %v", err)
		}
		worker.Stop()
		expectPanicError(t, worker.Await(time.Second), "bad job")
		if err := callRouted(front); err != actor.ErrStopped {
			t.Errorf("after the termination: %v", err)
		}
	})
}

func TestTraceFollowsForwardedRequestAndItsReply(t *testing.T) {
	bothWays(t, func(t *testing.T, live bool) {
		sys, records := traced(t, live, 1)
		router := spawnRouter(sys, "router", spawnWith(sys, "worker", func(_ *actor.Context[routed], r routed) { r.Send(1) }))
		client := actor.Spawn(sys, "client", newStepper)
		client.Send(func(c *actor.Context[step]) {
			actor.AskFor(c, router, testTimeout, func(r routed) routed { return r }, func(actor.Answer[int]) { c.Stop() })
		})
		if err := client.Await(testTimeout); err != nil {
			t.Fatal(err)
		}
		all := records()
		received := func(path string, i int) actor.Record { return of(all, actor.RecordReceive, path)[i] }
		steps := []actor.Record{received("client", 0), received("router", 0), received("worker", 0), received("client", 1)}
		for i, r := range steps[1:] {
			if r.Cause != steps[i].ID || r.From != steps[i].Path {
				t.Errorf("%+v is not caused by %+v", r, steps[i])
			}
		}
	})
}

func TestAwaitReturnsFailureOfConstructor(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor, actor.WithObserver(nil))
		ref := actor.Spawn(sys, "broken", func(*actor.Context[int]) actor.Actor[int] { panic("no port") })
		expectPanicError(t, ref.Await(time.Second), "no port")
		on.run(time.Second) // The failure terminates the system.
		expectPanicError(t, ref.Await(0), "no port")
		if err := actor.Spawn(sys, "late", newStepper).Await(time.Second); err != actor.ErrStopped {
			t.Errorf("for an actor that never started: %v", err)
		}
	})
}

func TestNameIsFreeAfterAwait(t *testing.T) {
	reuse := func(on actor.Executor, times int) (err error) {
		sys := actor.NewSystem("s", on)
		for range times {
			ref := actor.Spawn(sys, "again", newStepper)
			ref.Stop()
			err = errors.Join(err, ref.Await(time.Second))
		}
		return errors.Join(err, sys.Stop(time.Second))
	}
	actor.Explore(t, actor.Bounds{}, func(sim *actor.Simulator) error { return reuse(sim, 2) })
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		if err := reuse(on.Executor, 200); err != nil {
			t.Error(err)
		}
	})
}

func TestStopDoesNotReportAFailureThatWasAwaitedBefore(t *testing.T) {
	actor.Explore(t, actor.Bounds{}, func(sim *actor.Simulator) error {
		sys := actor.NewSystem("s", sim, actor.WithObserver(nil))
		ref := actor.Spawn(sys, "worker", func(*actor.Context[int]) actor.Actor[int] { return failsToStop{} })
		ref.Stop()
		if ref.Await(time.Second) == nil {
			return errors.New("Await does not report the failure")
		}
		return sys.Stop(time.Second)
	})
}

type failsToStop struct{}

func (failsToStop) Receive(*actor.Context[int], int) {}
func (failsToStop) Stopped()                         { panic("cannot stop") }

func TestAwaitInHandlerIsReported(t *testing.T) {
	sim := actor.NewSimulator(1)
	sim.CheckRules()
	sys := actor.NewSystem("s", sim)
	other := actor.Spawn(sys, "other", newStepper)
	do(t, actor.Spawn(sys, "waiter", newStepper), func(*actor.Context[step]) { _ = other.Await(0) })
	mustContain(t, fmt.Sprint(sim.Violations()), "calls Ref.Await", "Use actor.Watch")
}

func TestCancelledWatchesAndFailedHopsAreReleased(t *testing.T) {
	sys := actor.NewSystem("s", actor.NewSimulator(1))
	defer stop(t, sys)
	target := actor.Spawn(sys, "target", newStepper)
	router := spawnWith(sys, "router", func(c *actor.Context[routed], r routed) {
		for range 2 {
			actor.Watch(c, target, func(actor.Ended) routed { return r })
		}
		if !actor.Unwatch(c, target) || actor.Unwatch(c, target) {
			t.Fatal("Unwatch does not report whether a watch was pending")
		}
		r.Keep(c)
		actor.Ref[routed]{}.Forward(r, r)
	})
	grown := heapGrowth(func() {
		for range 10_000 {
			if failure, timeout := callRouted(router), target.Await(time.Second); failure != actor.ErrStopped || timeout != actor.ErrTimeout {
				t.Fatal(failure, timeout)
			}
		}
	})
	if grown > 500_000 {
		t.Errorf("the heap has grown by %d bytes", grown)
	}
}

// ErrStopped promises that a request had no effect, so a keeper must not report it for a request that it has passed on.
func TestForwardEndsKeep(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor, actor.WithObserver(nil))
		defer stop(t, sys)
		var held routed
		slow := spawnWith(sys, "slow", func(c *actor.Context[routed], r routed) {
			if r == (routed{}) {
				held.Send(1)
				return
			}
			held = r
			c.After(time.Millisecond, routed{})
		})
		for i, want := range []error{nil, actor.ErrStopped} {
			to := []actor.Ref[routed]{slow, {}}[i] // A request that is not accepted stays with its keeper.
			keeper := spawnWith(sys, fmt.Sprint("keeper", i), func(c *actor.Context[routed], r routed) {
				r.Keep(c)
				c.Cleanup(func() { to.TryForward(r, r) })
				c.Stop()
			})
			if err := callRouted(keeper); err != want {
				t.Errorf("got %v, want %v", err, want)
			}
		}
	})
}

func TestSimulatorReportsARequestThatIsForwardedTwice(t *testing.T) {
	type job struct{ reply actor.Reply[int] }
	for name, c := range map[string]struct {
		route    func(j job, a, b, stopped actor.Ref[job])
		reported bool
	}{
		"Forward":              {func(j job, a, b, _ actor.Ref[job]) { a.Forward(j, j.reply); b.Forward(j, j.reply) }, true},
		"TryForward":           {func(j job, a, b, _ actor.Ref[job]) { a.TryForward(j, j.reply); b.TryForward(j, j.reply) }, true},
		"after a failure":      {func(j job, a, _, stopped actor.Ref[job]) { stopped.Forward(j, j.reply); a.Forward(j, j.reply) }, true},
		"after a refused try":  {func(j job, a, _, stopped actor.Ref[job]) { stopped.TryForward(j, j.reply); a.Forward(j, j.reply) }, false},
		"without the requests": {func(j job, a, b, _ actor.Ref[job]) { a.Forward(j, nil); b.Forward(job{}, nil) }, false},
	} {
		sim := actor.NewSimulator(1)
		sim.CheckRules()
		sys := actor.NewSystem("s", sim, actor.WithObserver(nil))
		spawn := func(name string, handle func(job)) actor.Ref[job] {
			return actor.Spawn(sys, name, func(*actor.Context[job]) actor.Actor[job] {
				return actor.Func[job](func(_ *actor.Context[job], j job) { handle(j) })
			})
		}
		reply := func(j job) { j.reply.Send(1) }
		a, b, stopped := spawn("a", reply), spawn("b", reply), spawn("stopped", reply)
		stopped.Stop()
		sim.Run(time.Second)
		router := spawn("router", func(j job) { c.route(j, a, b, stopped) })
		for range 3 {
			_, _ = actor.Call(router, time.Second, func(r actor.Reply[int]) job { return job{r} })
		}
		found := sim.Violations()
		if c.reported != (len(found) == 1) || c.reported && !(strings.Contains(found[0].Text, "AskFor") && strings.Contains(found[0].Position, "forward_test.go")) {
			t.Errorf("%s: %v", name, found)
		}
	}
}
