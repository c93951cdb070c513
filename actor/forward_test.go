package actor_test

import (
	"errors"
	"fmt"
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
	_, err := actor.Call(to, testTimeout, identity)
	return err
}

func TestForwardedRequestFailsWithItsFinalReceiver(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, on virtualTime) {
		sys := actor.NewSystem("s", on.Executor, actor.WithObserver(nil))
		defer stop(t, sys)
		worker := spawnWith(sys, "worker", func(*actor.Context[routed], routed) { panic("bad job") },
			actor.Capacity(1), actor.WhenFull(actor.Reject), actor.Backoff(time.Hour, time.Hour))
		front := spawnRouter(sys, "front", spawnRouter(sys, "middle", worker))
		expectPanicError(t, callRouted(front), "bad job")

		worker.Send(routed{})
		on.run(time.Second)
		if err := callRouted(front); err != actor.ErrFull {
			t.Errorf("with a full mailbox, the call returned %v, want %v", err, actor.ErrFull)
		}

		worker.Stop()
		expectPanicError(t, worker.Await(time.Second), "bad job")
		if err := callRouted(front); err != actor.ErrStopped {
			t.Errorf("after the termination, the call returned %v, want %v", err, actor.ErrStopped)
		}
	})
}

func TestTraceFollowsForwardedRequestAndItsReply(t *testing.T) {
	bothWays(t, func(t *testing.T, live bool) {
		sys, records := traced(t, live, 1)
		worker := spawnWith(sys, "worker", func(_ *actor.Context[routed], r routed) { r.Send(1) })
		router := spawnRouter(sys, "router", worker)
		client := actor.Spawn(sys, "client", newStepper)
		client.Send(func(c *actor.Context[step]) {
			actor.AskFor(c, router, testTimeout, identity, func(actor.Answer[int]) { c.Stop() })
		})
		if err := client.Await(testTimeout); err != nil {
			t.Fatalf("Await returned %v, want nil", err)
		}

		all := records()
		received := func(path string, i int) actor.Record { return of(all, actor.RecordReceive, path)[i] }
		steps := []actor.Record{
			received("client", 0), received("router", 0), received("worker", 0), received("client", 1),
		}
		for i, r := range steps[1:] {
			if r.Cause != steps[i].ID {
				t.Errorf("the cause of %+v is %v, want %v", r, r.Cause, steps[i].ID)
			}
			if r.From != steps[i].Path {
				t.Errorf("the sender of %+v is %q, want %q", r, r.From, steps[i].Path)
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
			t.Errorf("for an actor that never started, Await returned %v, want %v", err, actor.ErrStopped)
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
			t.Errorf("reusing the name failed with %v, want no error", err)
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
	const calls = 10_000
	const bytesPerCallMax = 50
	sys := actor.NewSystem("s", actor.NewSimulator(1))
	defer stop(t, sys)
	target := actor.Spawn(sys, "target", newStepper)
	router := spawnWith(sys, "router", func(c *actor.Context[routed], r routed) {
		for range 2 {
			actor.Watch(c, target, func(actor.Ended) routed { return r })
		}
		if !actor.Unwatch(c, target) {
			t.Fatal("Unwatch of a pending watch returned false, want true")
		}
		if actor.Unwatch(c, target) {
			t.Fatal("the second Unwatch returned true, want false")
		}
		r.Keep(c)
		actor.Ref[routed]{}.Forward(r, r)
	})

	grown := heapGrowth(func() {
		for range calls {
			if err := callRouted(router); err != actor.ErrStopped {
				t.Fatalf("the call returned %v, want %v", err, actor.ErrStopped)
			}
			if err := target.Await(time.Second); err != actor.ErrTimeout {
				t.Fatalf("Await returned %v, want %v", err, actor.ErrTimeout)
			}
		}
	})
	if grown > calls*bytesPerCallMax {
		t.Errorf("the heap has grown by %d bytes, want at most %d", grown, calls*bytesPerCallMax)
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
		"Forward": {reported: true, route: func(j job, a, b, _ actor.Ref[job]) {
			a.Forward(j, j.reply)
			b.Forward(j, j.reply)
		}},
		"TryForward": {reported: true, route: func(j job, a, b, _ actor.Ref[job]) {
			a.TryForward(j, j.reply)
			b.TryForward(j, j.reply)
		}},
		"after a failure": {reported: true, route: func(j job, a, _, stopped actor.Ref[job]) {
			stopped.Forward(j, j.reply)
			a.Forward(j, j.reply)
		}},
		"after a rejected try": {reported: false, route: func(j job, a, _, stopped actor.Ref[job]) {
			stopped.TryForward(j, j.reply)
			a.Forward(j, j.reply)
		}},
		"without the requests": {reported: false, route: func(j job, a, b, _ actor.Ref[job]) {
			a.Forward(j, nil)
			b.Forward(job{}, nil)
		}},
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
		a := spawn("a", reply)
		b := spawn("b", reply)
		stopped := spawn("stopped", reply)
		stopped.Stop()
		sim.Run(time.Second)

		router := spawn("router", func(j job) { c.route(j, a, b, stopped) })
		for range 3 {
			_, _ = actor.Call(router, time.Second, func(r actor.Reply[int]) job { return job{r} })
		}

		found := sim.Violations()
		if reported := len(found) == 1; reported != c.reported {
			t.Fatalf("%s: the violations are %v, want one violation: %t", name, found, c.reported)
		}
		if c.reported {
			mustContain(t, found[0].Text, "AskFor")
			mustContain(t, found[0].Position, "forward_test.go")
		}
	}
}
