package actor_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"eddy/actor"
)

func TestBackoffGrowsWithEachFailure(t *testing.T) {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", simulator)
	var began, received []time.Duration
	ref := actor.Spawn(sys, "flaky", func(c *actor.Context[string]) actor.Actor[string] {
		began = append(began, c.Elapsed())
		if len(began) < 5 {
			panic("no connection")
		}
		return actor.Func[string](func(c *actor.Context[string], _ string) { received = append(received, c.Elapsed()) })
	}, actor.Restarts(10, time.Hour), actor.Backoff(time.Second, 3*time.Second))

	ref.Send("kept")
	simulator.Run(time.Minute)

	if got, want := fmt.Sprint(began), "[0s 1s 3s 6s 9s]"; got != want {
		t.Errorf("the incarnations began at %s, want %s", got, want)
	}
	if got, want := fmt.Sprint(received), "[9s]"; got != want {
		t.Errorf("the message was received at %s, want %s", got, want)
	}
}

func TestStopInterruptsBackoff(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		ref := spawnEchoActor(sys, "parrot", actor.Backoff(time.Hour, time.Hour))
		_ = callError(ref, "panic")
		stop(t, sys)
	})
}

func TestOneForAllRestartsOnlyParticipatingSiblings(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on, actor.WithObserver(nil))
		connection := spawnEchoActor(sys, "connection", actor.OneForAll())
		reader := spawnEchoActor(sys, "reader", actor.OneForAll())
		log := spawnEchoActor(sys, "log")
		for _, ref := range []actor.Ref[query]{connection, reader, log} {
			mustCall(t, ref, "before")
		}

		if err := callError(connection, "panic"); !errors.As(err, new(*actor.PanicError)) {
			t.Errorf("the request that panicked failed with %v, want a PanicError", err)
		}
		got := mustCall(t, connection, "heard") + mustCall(t, reader, "heard") + mustCall(t, log, "heard")
		if got != "before" {
			t.Errorf("after the restart, the three remember %q; only the log should remember anything", got)
		}

		reader.Stop()
		if err := callError(connection, "panic"); !errors.As(err, new(*actor.PanicError)) {
			t.Errorf("the request that panicked failed with %v, want a PanicError", err)
		}
		if got := mustCall(t, connection, "restarts"); got != "2" {
			t.Errorf("got %s restarts, want 2: a sibling that has terminated does not count", got)
		}
		stop(t, sys)
	})
}

// ball is a message between players, which restart together.
type ball struct {
	incarnation int // the sender's incarnation
	left        int // remaining throws
	panics      bool
}

// Three siblings throw balls at each other while they fail, sometimes simultaneously. Because they restart together,
// they are always in the same incarnation.
func TestOneForAllIncarnationsNeverOverlap(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on, actor.WithObserver(nil))
		const players, failuresEach = 3, 20
		refs := make(chan [players]actor.Ref[ball], 1)
		out := make(chan int, players)

		construct := func(c *actor.Context[ball]) actor.Actor[ball] {
			team := <-refs
			refs <- team
			if c.Restarts()%4 == 3 && c.Self() == team[0] && c.Rand().IntN(2) == 0 {
				panic("in the constructor")
			}
			actor.Spawn(c, "child", newIdle)
			team[c.Rand().IntN(players)].Send(ball{incarnation: c.Restarts(), left: 5})
			return actor.Func[ball](func(c *actor.Context[ball], b ball) {
				switch {
				case b.incarnation > c.Restarts():
					t.Errorf("%s: incarnation %d has a ball of incarnation %d", c.Path(), c.Restarts(), b.incarnation)
				case b.left < 0:
					out <- c.Restarts()
				case b.panics:
					panic("hit")
				case b.left > 0:
					team[c.Rand().IntN(players)].Send(ball{incarnation: c.Restarts(), left: b.left - 1})
				}
			})
		}

		var team [players]actor.Ref[ball]
		for i := range team {
			options := []actor.Option{actor.OneForAll(), actor.Restarts(1000, time.Hour), actor.Capacity(1000)}
			if i == 1 {
				options = append(options, actor.OnDemand())
			}
			team[i] = actor.Spawn(sys, fmt.Sprint("p", i), construct, options...)
		}
		refs <- team

		for i := range players * failuresEach {
			team[i%players].SendWait(ball{panics: true})
			team[i%2].SendWait(ball{left: 3})
		}

		var restarts [players]int
		for range 2 { // A failed player replies after all have restarted, so round two sees no restart.
			for _, ref := range team {
				ref.SendWait(ball{left: -1})
			}
			settle(on)
			for i := range restarts {
				restarts[i] = <-out
			}
		}

		if restarts[0] < failuresEach {
			t.Errorf("got %d restarts, want at least %d, one for each failure of a player", restarts[0], failuresEach)
		}
		if restarts[1] != restarts[0] || restarts[2] != restarts[0] {
			t.Errorf("the restarts are %v, want the same number for all", restarts)
		}
		stop(t, sys)
	})
}
