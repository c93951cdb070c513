package actor_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
)

func stopSelf(c *actor.Context[int], _ int) { c.Stop() }

// spawnTree spawns idle actors, with the given number of children for each actor of each level.
func spawnTree(s actor.Scope, widths ...int) {
	for i := range widths[0] {
		actor.Spawn(s, fmt.Sprint("a", i), func(c *actor.Context[int]) actor.Actor[int] {
			if len(widths) > 1 {
				spawnTree(c, widths[1:]...)
			}
			return actor.Func[int](stopSelf)
		})
	}
}

// gather spawns a parent whose n children each send it a message and stop.
func gather(sys *actor.System, n int) {
	actor.Spawn(sys, "parent", func(parent *actor.Context[int]) actor.Actor[int] {
		for i := range n {
			spawnHandler(parent, fmt.Sprint("child", i), func(c *actor.Context[int], _ int) {
				parent.Self().Send(i)
				c.Stop()
			}).Send(0)
		}
		return actor.Func[int](func(*actor.Context[int], int) {})
	})
}

func TestExploreDoesNotMultiplyUnobservableTerminations(t *testing.T) {
	const extraRunsMax = 10 // runs that find no new order, such as those that check determinism
	for _, test := range []struct {
		name   string
		orders int
		spawn  func(*actor.System)
	}{
		{"idle actors", 1, func(sys *actor.System) { spawnTree(sys, 12) }},
		{"a tree", 1, func(sys *actor.System) { spawnTree(sys, 3, 3, 2) }},
		{"several kinds", 1, func(sys *actor.System) {
			spawnTree(sys, 9)
			for i := range 9 {
				actor.SpawnTicker(sys, fmt.Sprint("ticker", i), 0, 0)
			}
		}},
		{"some actors stop themselves", 1, func(sys *actor.System) {
			for i := range 9 {
				spawnHandler(sys, fmt.Sprint("brief", i), stopSelf).Send(0)
			}
			spawnTree(sys, 4)
		}},
		{"the test stops actors", 1, func(sys *actor.System) {
			for i := range 9 {
				spawnHandler(sys, fmt.Sprint("a", i), stopSelf).Stop()
			}
		}},
		{"children report and stop", 5 * 4 * 3 * 2, func(sys *actor.System) { gather(sys, 5) }},
		{"a parent restarts", 1, func(sys *actor.System) {
			actor.Spawn(sys, "parent", func(c *actor.Context[int]) actor.Actor[int] {
				spawnTree(c, 9)
				return actor.Func[int](func(*actor.Context[int], int) { panic("broken") })
			}).Send(0)
		}},
		{"workers", 1, func(sys *actor.System) {
			actor.Spawn(sys, "parent", func(c *actor.Context[int]) actor.Actor[int] {
				for i := range 6 {
					work := func(context.Context) (int, error) { return 0, nil }
					takes := actor.Takes(time.Duration(i) * time.Second)
					actor.Do(c, work, func(actor.Answer[int]) int { return 0 }, takes)
				}
				return actor.Func[int](func(*actor.Context[int], int) {})
			}, actor.Workers(6))
		}},
	} {
		result := actor.Explore(t, actor.Bounds{Runs: 1000}, func(sim *actor.Simulator) error {
			sys := actor.NewSystem("s", sim, actor.WithObserver(nil))
			test.spawn(sys)
			sim.Run(time.Minute)
			return sys.Stop(5 * time.Second)
		})

		if result.Orders != test.orders {
			t.Errorf("%s: got %d orders, want %d", test.name, result.Orders, test.orders)
		}
		if limit := test.orders + extraRunsMax; result.Runs > limit {
			t.Errorf("%s: got %d runs, want at most %d", test.name, result.Runs, limit)
		}
		if result.NotCovered != "" {
			t.Errorf("%s: NotCovered is %q, want a complete search", test.name, result.NotCovered)
		}
	}
}

func TestExploreHasOneOrderForAStopThatFollowsMessagesImmediately(t *testing.T) {
	result := actor.Explore(t, actor.Bounds{Runs: 20}, func(sim *actor.Simulator) error {
		sys := actor.NewSystem("s", sim)
		spawnTree(sys, 3, 2)
		for i := range 9 {
			collector(sys, fmt.Sprint("sink", i), new([]int)).Send(i)
		}
		return sys.Stop(5 * time.Second)
	})

	if result.Orders != 1 {
		t.Errorf("got %d orders, want 1", result.Orders)
	}
	if result.NotCovered != "" {
		t.Errorf("NotCovered is %q, want a complete search", result.NotCovered)
	}
}

// outcomesOf explores a program, and returns its distinct results in ascending order.
func outcomesOf(
	t *testing.T, bounds actor.Bounds, program func(*actor.Simulator, *actor.System) any,
) (outcomes []string, notCovered string) {
	t.Helper()
	seen := make(map[string]bool)
	result := actor.Explore(t, bounds, func(sim *actor.Simulator) error {
		seen[fmt.Sprint(program(sim, actor.NewSystem("s", sim, actor.WithObserver(nil))))] = true
		return nil
	})
	return slices.Sorted(maps.Keys(seen)), result.NotCovered
}

// Each of these programs has two outcomes on a live system.
func TestExploreVariesObservableTerminations(t *testing.T) {
	for name, program := range map[string]func(*actor.Simulator, *actor.System) any{
		"a parent watches its children": func(sim *actor.Simulator, sys *actor.System) (last any) {
			actor.Spawn(sys, "parent", func(c *actor.Context[string]) actor.Actor[string] {
				for _, name := range []string{"a", "b"} {
					child := spawnHandler(c, name, stopSelf)
					actor.Watch(c, child, func(e actor.Ended) string { return e.Path })
					child.Send(0)
				}
				return actor.Func[string](func(_ *actor.Context[string], path string) { last = path })
			})
			sim.Run(time.Second)
			return last
		},

		"two actors fail during a stop": func(sim *actor.Simulator, sys *actor.System) any {
			for _, name := range []string{"ann", "bob"} {
				spawnHandler(sys, name, func(c *actor.Context[int], _ int) {
					c.Cleanup(func() { panic(name) })
				}).Send(0)
			}
			sim.Run(time.Second)
			return sys.Stop(time.Second)
		},

		"a name is used again": func(sim *actor.Simulator, sys *actor.System) (taken any) {
			spawnHandler(sys, "parent", func(c *actor.Context[int], left int) {
				defer func() { taken = recover() }()
				spawnHandler(c, "child", stopSelf).Send(0)
				if left > 0 {
					c.Self().Send(left - 1)
				}
			}).Send(1)
			sim.Run(time.Second)
			return taken
		},
	} {
		outcomes, notCovered := outcomesOf(t, actor.Bounds{}, program)
		if len(outcomes) != 2 {
			t.Errorf("%s: the outcomes are %q, want two", name, outcomes)
		}
		if notCovered != "" {
			t.Errorf("%s: NotCovered is %q, want a complete search", name, notCovered)
		}
	}
}

func TestExploreFindsAnEarlyDeviationInALargeSearch(t *testing.T) {
	const runsMax = 1200 // The ten senders alone have millions of orders.
	var runs, firstFailure int
	report := failure(t, actor.Bounds{}, func(sim *actor.Simulator) error {
		runs++
		err := overtaking(sim)

		sys := actor.NewSystem("crowd", sim)
		sink := collector(sys, "sink", new([]int))
		for i := range 10 {
			forwarder(sys, fmt.Sprint("sender", i), sink).Send(i)
		}
		sim.Run(time.Second)

		if err != nil && firstFailure == 0 {
			firstFailure = runs
		}
		return err
	})

	mustContain(t, report, "at 1 of its steps", "none with fewer deviations fails")
	if firstFailure > runsMax {
		t.Errorf("the first failure was in run %d, want at most %d", firstFailure, runsMax)
	}
}

// timersInTurn returns a program whose actor sets the timers a, b and so on, each in a handler of its own. The test
// waits for pause in between. The result is the order in which the timers fire.
func timersInTurn(pause time.Duration, lengths ...time.Duration) func(*actor.Simulator, *actor.System) any {
	return func(sim *actor.Simulator, sys *actor.System) any {
		fired := ""
		ref := spawnHandler(sys, "session", func(c *actor.Context[any], m any) {
			if i, sets := m.(int); sets {
				c.After(lengths[i], "abc"[i:i+1])
			} else {
				fired += m.(string)
			}
		})
		for i := range lengths {
			ref.Send(i)
			if pause > 0 {
				sim.Run(pause)
			}
		}
		sim.Run(time.Minute)
		return fired
	}
}

func TestExploreSwapsTheTimersOfOneActorOrSaysThatItHasNot(t *testing.T) {
	const ms = time.Millisecond
	followed := func(sim *actor.Simulator, sys *actor.System) any {
		fired := ""
		ref := spawnHandler(sys, "session", func(c *actor.Context[string], m string) {
			if timer, sets := strings.CutPrefix(m, "set "); sets {
				c.After(1000*ms, timer)
				return
			}
			fired += m
			if m == "a" {
				c.Self().Send("m")
			}
		})
		ref.Send("set a")
		ref.Send("set b")
		sim.Run(time.Minute)
		return fired
	}

	oneStep := func(sim *actor.Simulator, sys *actor.System) any {
		fired := ""
		actor.Spawn(sys, "session", func(c *actor.Context[string]) actor.Actor[string] {
			c.After(1000*ms, "a")
			c.After(995*ms, "b")
			return actor.Func[string](func(_ *actor.Context[string], m string) { fired += m })
		})
		sim.Run(time.Minute)
		return fired
	}

	for _, test := range []struct {
		name          string
		delay         time.Duration
		program       func(*actor.Simulator, *actor.System) any
		outcomes, gap string
	}{
		{"a little shorter", 0, timersInTurn(0, 1000*ms, 995*ms), "ab ba", ""},
		{"shorter by the delay", 0, timersInTurn(0, 1000*ms, 900*ms), "ab ba", ""},
		{"shorter by more", 0, timersInTurn(0, 1000*ms, 899*ms), "ba", ""},
		{"with a longer delay", 200 * ms, timersInTurn(0, 1000*ms, 899*ms), "ab ba", ""},
		{"without a delay", -1, timersInTurn(0, 1000*ms, 995*ms), "ba", ""},
		{"longer", 0, timersInTurn(0, 1000*ms, 1005*ms), "ab", ""},
		{"three timers", 0, timersInTurn(0, 1000*ms, 990*ms, 980*ms), "abc acb bac bca cab cba", ""},
		{"set much later", 0, timersInTurn(500*ms, 1000*ms, 495*ms), "ab ba", ""},
		{
			"the first would have to wait", 0, timersInTurn(500*ms, 1000*ms, 505*ms),
			"ab", "session sets a timer of 1s and later one of 505ms",
		},
		{"equal", 0, timersInTurn(0, 1000*ms, 1000*ms), "ab", ""},
		{"equal, and a message follows", 0, followed, "abm", "session sets two timers of 1s"},
		{"set in one step", 0, oneStep, "ba", "session sets a timer of 1s and later one of 995ms"},
	} {
		outcomes, notCovered := outcomesOf(t, actor.Bounds{Delay: test.delay}, test.program)
		if got := strings.Join(outcomes, " "); got != test.outcomes {
			t.Errorf("%s: the outcomes are %q, want %q", test.name, got, test.outcomes)
		}
		if gap, _, _ := strings.Cut(notCovered, ","); gap != test.gap {
			t.Errorf("%s: NotCovered is %q, want %q as its first clause", test.name, notCovered, test.gap)
		}
	}
}

func TestExploreLetsATimerOvertakeAShorterTimeout(t *testing.T) {
	mustContain(t, failure(t, actor.Bounds{}, func(sim *actor.Simulator) (last error) {
		sys := actor.NewSystem("s", sim)
		silent := spawnHandler(sys, "silent", func(*actor.Context[actor.Reply[int]], actor.Reply[int]) {})
		sendRequest := errors.New("ask")
		actor.Spawn(sys, "client", func(c *actor.Context[error]) actor.Actor[error] {
			c.After(time.Second, nil)
			return actor.Func[error](func(c *actor.Context[error], m error) {
				last = m
				if m == sendRequest {
					wrap := func(a actor.Answer[int]) error { return a.Err }
					actor.Ask(c, silent, 990*time.Millisecond, identity, wrap)
				}
			})
		}).Send(sendRequest)
		sim.Run(time.Minute)
		return last
	}), actor.ErrTimeout.Error(), "time passes until 10.000001ms", "at 1 of its steps")
}

func TestExploreLetsAnotherMailboxThrottleACall(t *testing.T) {
	outcomes, _ := outcomesOf(t, actor.Bounds{}, func(sim *actor.Simulator, sys *actor.System) any {
		sink := collector(sys, "sink", new([]int), actor.Capacity(1), actor.WhenFull(actor.Grow))
		source := spawnHandler(sys, "source", func(*actor.Context[int], int) {
			sink.Send(1)
			sink.Send(2)
		})
		arrived := false
		server := spawnHandler(sys, "server", func(*actor.Context[actor.Reply[int]], actor.Reply[int]) {
			arrived = true
		})
		sim.Run(0)

		source.Send(0)
		_, _ = actor.Call(server, 50*time.Millisecond, identity)
		sim.Run(time.Second)
		return arrived
	})
	if len(outcomes) != 2 {
		t.Errorf("the request has arrived: %v; expected that it can also expire while it is throttled", outcomes)
	}
}

func TestExploreIgnoresTheCapacityOfAGrowingMailbox(t *testing.T) {
	result := actor.Explore(t, actor.Bounds{}, func(sim *actor.Simulator) error {
		sys := actor.NewSystem("s", sim)
		sink := collector(sys, "sink", new([]int), actor.Capacity(1), actor.WhenFull(actor.Grow))
		for i := range 4 {
			spawnHandler(sys, fmt.Sprint(i), func(*actor.Context[int], int) { sink.Send(i) }).Send(0)
		}
		sim.Run(time.Second)
		return nil
	})
	if result.Orders != 24 {
		t.Errorf("four senders give %d orders, want 24", result.Orders)
	}
}
