package actor_test

import (
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
)

// determinismRuns is the number of runs with which Explore checks that a program is deterministic.
const determinismRuns = 4

// tester collects what Explore reports.
type tester struct {
	errors, logs []string
}

func (*tester) Helper()                   {}
func (*tester) Name() string              { return "TestSomething/a case" }
func (t *tester) Failed() bool            { return len(t.errors) > 0 }
func (t *tester) Logf(f string, a ...any) { t.logs = append(t.logs, fmt.Sprintf(f, a...)) }
func (t *tester) Errorf(f string, a ...any) {
	t.errors = append(t.errors, fmt.Sprintf(f, a...))
}

// failure explores a test that must fail, and returns the report.
func failure(t *testing.T, bounds actor.Bounds, test func(*actor.Simulator) error) string {
	t.Helper()
	var inner tester
	actor.Explore(&inner, bounds, test)
	if len(inner.errors) != 1 {
		t.Fatalf("Explore reported %d errors, want 1: %q; it logged %q", len(inner.errors), inner.errors, inner.logs)
	}
	return inner.errors[0]
}

func mustContain(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing from:\n%s", part, text)
		}
	}
}

// identity returns v. It is the argument of Ask, Call or Watch if the reply or the outcome is itself the message.
func identity[T any](v T) T { return v }

func spawnHandler[M any](s actor.Scope, name string, f func(*actor.Context[M], M), opts ...actor.Option) actor.Ref[M] {
	return actor.Spawn(s, name, func(*actor.Context[M]) actor.Actor[M] { return actor.Func[M](f) }, opts...)
}

// collector spawns an actor that appends its messages to a list.
func collector(s actor.Scope, name string, list *[]int, opts ...actor.Option) actor.Ref[int] {
	return spawnHandler(s, name, func(_ *actor.Context[int], n int) { *list = append(*list, n) }, opts...)
}

func forwarder(s actor.Scope, name string, to actor.Ref[int]) actor.Ref[int] {
	return spawnHandler(s, name, func(_ *actor.Context[int], n int) { to.Send(n) })
}

func TestSendersToOneActorGiveEveryPermutationOnce(t *testing.T) {
	permutations := 1
	for n := 1; n <= 6; n++ {
		permutations *= n
		seen := make(map[string]bool)
		result := actor.Explore(t, actor.Bounds{}, func(sim *actor.Simulator) error {
			sys := actor.NewSystem("s", sim)
			var got []int
			sink := collector(sys, "sink", &got)
			for i := range n {
				forwarder(sys, fmt.Sprint("sender", i), sink).Send(i)
			}
			sim.Run(time.Second)
			seen[fmt.Sprint(got)] = true
			return nil
		})

		if result.Orders != permutations {
			t.Errorf("%d senders give %d orders, want %d", n, result.Orders, permutations)
		}
		if len(seen) != permutations {
			t.Errorf("%d senders give %d permutations, want %d", n, len(seen), permutations)
		}
		if result.NotCovered != "" {
			t.Errorf("%d senders: NotCovered is %q, want a complete search", n, result.NotCovered)
		}
		if limit := permutations + determinismRuns; result.Runs > limit {
			t.Errorf("%d senders take %d runs, want at most %d", n, result.Runs, limit)
		}
	}
}

func TestIndependentPairsGiveOneOrder(t *testing.T) {
	type request struct{ reply actor.Reply[int] }
	result := actor.Explore(t, actor.Bounds{}, func(sim *actor.Simulator) error {
		sys := actor.NewSystem("s", sim)
		replies := make([]int, 12)
		for i := range replies {
			server := spawnHandler(sys, fmt.Sprint("server", i), func(_ *actor.Context[request], q request) {
				q.reply.Send(i + 1)
			})
			spawnHandler(sys, fmt.Sprint("client", i), func(c *actor.Context[int], n int) {
				replies[i] = n
				if n == 0 {
					actor.Ask(c, server, time.Second,
						func(r actor.Reply[int]) request { return request{r} },
						func(a actor.Answer[int]) int { return a.Value })
				}
			}).Send(0)
		}

		sim.Run(time.Minute)
		if slices.Contains(replies, 0) {
			return fmt.Errorf("the replies are %v, want one for each client", replies)
		}
		return nil
	})

	if result.Orders != 1 {
		t.Errorf("got %d orders, want 1", result.Orders)
	}
	if want := determinismRuns + 1; result.Runs != want {
		t.Errorf("got %d runs, want %d", result.Runs, want)
	}
}

// overtaking fails if a forwarded message overtakes one that the same handler sends directly afterwards.
func overtaking(sim *actor.Simulator) error {
	sys := actor.NewSystem("s", sim)
	var got []int
	sink := collector(sys, "sink", &got)
	relay := forwarder(sys, "relay", sink)
	spawnHandler(sys, "source", func(*actor.Context[string], string) {
		relay.Send(2)
		sink.Send(1)
	}).Send("go")

	sim.Run(time.Second)
	if !slices.Equal(got, []int{1, 2}) {
		return fmt.Errorf("the sink got %v, want [1 2]", got)
	}
	return nil
}

func TestAFailureListsItsStepsAndCanBeReplayed(t *testing.T) {
	report := failure(t, actor.Bounds{}, overtaking)
	t.Log(report)
	mustContain(t, report, "the sink got [2 1]", "at 1 of its steps", "none with fewer deviations fails",
		`source handles string "go"; sends int to relay`,
		". relay handles int 2; sends int to sink",
		"source continues its handler; sends int to sink",
		` go test -run '^TestSomething$/^a case$'`)

	t.Setenv("EDDY_ORDER", regexp.MustCompile(`EDDY_ORDER=(\S+)`).FindStringSubmatch(report)[1])
	mustContain(t, failure(t, actor.Bounds{}, overtaking), "the sink got [2 1]")

	t.Setenv("EDDY_ORDER", "default")
	result := actor.Explore(t, actor.Bounds{}, overtaking)
	if result.Runs != 1 {
		t.Errorf("the replay of a passing order takes %d runs, want 1", result.Runs)
	}
	if result.NotCovered == "" {
		t.Error("the replay of a passing order claims to be complete, want a text in NotCovered")
	}

	t.Setenv("EDDY_ORDER", "3;1")
	mustContain(t, failure(t, actor.Bounds{}, overtaking), `"3;1" is not an order`)
}

func TestATimeoutOvertakesAReplyOnlyWithinTheDelay(t *testing.T) {
	const defaultDelay = 100 * time.Millisecond // the default of Bounds.Delay
	withTimeout := func(timeout time.Duration) func(*actor.Simulator) error {
		return func(sim *actor.Simulator) (err error) {
			sys := actor.NewSystem("s", sim)
			server := spawnHandler(sys, "server", func(_ *actor.Context[actor.Reply[int]], r actor.Reply[int]) {
				r.Send(1)
			})
			actor.Spawn(sys, "client", func(c *actor.Context[error]) actor.Actor[error] {
				actor.Ask(c, server, timeout, identity, func(a actor.Answer[int]) error { return a.Err })
				return actor.Func[error](func(_ *actor.Context[error], e error) { err = e })
			})
			sim.Run(time.Minute)
			return err
		}
	}

	mustContain(t, failure(t, actor.Bounds{}, withTimeout(defaultDelay)),
		"time passes until 100ms", "client handles the timeout of a request")
	mustContain(t, failure(t, actor.Bounds{Delay: time.Second}, withTimeout(time.Second)), actor.ErrTimeout.Error())

	actor.Explore(t, actor.Bounds{}, withTimeout(defaultDelay+time.Millisecond))
	actor.Explore(t, actor.Bounds{Delay: -1}, withTimeout(time.Nanosecond))
}

// Each of these programs has two outcomes on a live system.
func TestExploreReachesTheOutcomesOfADescheduledSender(t *testing.T) {
	for name, program := range map[string]func(*actor.Simulator, *actor.System) any{
		"a new actor gets ahead of its spawner": func(sim *actor.Simulator, sys *actor.System) any {
			var got []int
			sink := collector(sys, "sink", &got)
			spawnHandler(sys, "parent", func(c *actor.Context[int], _ int) {
				actor.Spawn(c, "child", func(*actor.Context[int]) actor.Actor[int] {
					sink.Send(1)
					return &account{}
				})
				sink.Send(2)
			}).Send(0)
			sim.Run(time.Second)
			return got
		},

		"an actor terminates between two sends": func(sim *actor.Simulator, sys *actor.System) any {
			ref := spawnHandler(sys, "a", func(c *actor.Context[int], _ int) { c.Stop() })
			ref.Send(1)
			defer sim.Run(time.Second)
			return ref.Send(2)
		},

		"a mailbox empties between two sends": func(sim *actor.Simulator, sys *actor.System) (second any) {
			sink := collector(sys, "sink", new([]int), actor.Capacity(1), actor.WhenFull(actor.Reject))
			spawnHandler(sys, "a", func(*actor.Context[int], int) {
				sink.Send(1)
				second = sink.Send(2)
			}).Send(0)
			sim.Run(time.Second)
			return second
		},

		"a blocked sender is overtaken": func(sim *actor.Simulator, sys *actor.System) any {
			var got []int
			sink := collector(sys, "sink", &got, actor.Capacity(1), actor.WhenFull(actor.Wait))
			sink.Send(1)
			forwarder(sys, "relay", sink).Send(2)
			sink.Send(3)
			sim.Run(time.Second)
			return got
		},

		"an event lets a deadline pass": func(sim *actor.Simulator, sys *actor.System) (late any) {
			sim.At(2*time.Millisecond, func() {})
			spawnHandler(sys, "a", func(c *actor.Context[time.Duration], deadline time.Duration) {
				late = c.Elapsed() > deadline
			}).Send(time.Millisecond)
			sim.Run(time.Second)
			return late
		},
	} {
		outcomes := make(map[string]bool)
		actor.Explore(t, actor.Bounds{}, func(sim *actor.Simulator) error {
			outcomes[fmt.Sprint(program(sim, actor.NewSystem("s", sim)))] = true
			return nil
		})
		if len(outcomes) != 2 {
			t.Errorf("%s: the outcomes are %v, want two", name, outcomes)
		}
	}
}

func TestExploreReportsADeadlockAndATestThatRunsNothing(t *testing.T) {
	mustContain(t, failure(t, actor.Bounds{}, func(sim *actor.Simulator) error {
		sys := actor.NewSystem("s", sim)
		refs := make([]actor.Ref[int], 2)
		for i := range refs {
			refs[i] = spawnHandler(sys, fmt.Sprint("a", i), func(_ *actor.Context[int], n int) {
				for range n {
					refs[1-i].Send(0)
				}
			}, actor.Capacity(1), actor.WhenFull(actor.Wait))
		}
		refs[0].Send(2)
		refs[1].Send(2)
		sim.Run(time.Second)
		return nil
	}), "deadlock: a", "waits for space in the mailbox of")

	stacks := make([]byte, 1<<20)
	if strings.Contains(string(stacks[:runtime.Stack(stacks, true)]), "actor.(*coroutines)") {
		t.Error("a coroutine has outlived the search")
	}

	mustContain(t, failure(t, actor.Bounds{}, func(sim *actor.Simulator) error {
		collector(actor.NewSystem("s", sim), "a", new([]int)).Send(1)
		return nil
	}), "has not run any actor")
}

func TestExploreSaysWhatItHasNotCovered(t *testing.T) {
	crowd := func(sim *actor.Simulator) error {
		sys := actor.NewSystem("s", sim)
		sink := collector(sys, "sink", new([]int))
		for i := range 6 {
			forwarder(sys, fmt.Sprint("sender", i), sink).Send(i)
		}
		sim.Run(time.Second)
		return nil
	}

	var inner tester
	result := actor.Explore(&inner, actor.Bounds{Runs: 50}, crowd)
	mustContain(t, result.NotCovered, "Bounds.Runs (50)", "race was for sink", "6 random orders")
	result = actor.Explore(&inner, actor.Bounds{Steps: 5, Runs: 1000}, crowd)
	mustContain(t, result.NotCovered, "only the first 5 (Bounds.Steps)")
	if len(inner.errors) > 0 {
		t.Errorf("Explore reported %q, want no errors", inner.errors)
	}
	if len(inner.logs) != 2 {
		t.Fatalf("Explore logged %q, want one entry for each search", inner.logs)
	}
	mustContain(t, inner.logs[0], "not complete")

	for runs, covered := range map[int]bool{50: false, 5000: true} {
		text := actor.Explore(&inner, actor.Bounds{Steps: 1, Runs: runs}, crowd).NotCovered
		const claim = "at up to 1 of its steps"
		if got := strings.Contains(text, claim); got != covered {
			t.Errorf("with %d runs, %q contains %q: %t, want %t", runs, text, claim, got, covered)
		}
	}

	mustContain(t, failure(t, actor.Bounds{Runs: -1}, crowd), "expected positive numbers")
}

func TestExploreReportsAProgramThatIsNotDeterministic(t *testing.T) {
	for name, from := range map[string]int{"in the first runs": 2, "during the search": determinismRuns + 3} {
		calls := 0
		report := failure(t, actor.Bounds{}, func(sim *actor.Simulator) error {
			sys := actor.NewSystem("s", sim)
			sink := collector(sys, "sink", new([]int))
			calls++
			if calls >= from {
				collector(sys, "extra", new([]int))
			}
			for i := range 3 {
				forwarder(sys, fmt.Sprint("sender", i), sink).Send(i)
			}
			sim.Run(time.Second)
			return nil
		})
		if want := "not deterministic"; !strings.Contains(report, want) {
			t.Errorf("%s: the report is %q, want it to contain %q", name, report, want)
		}
	}
}

func TestExploreReportsPanics(t *testing.T) {
	panicking := func(opts ...actor.SystemOption) func(*actor.Simulator) error {
		return func(sim *actor.Simulator) error {
			sys := actor.NewSystem("s", sim, opts...)
			spawnHandler(sys, "a", func(*actor.Context[int], int) { panic("broken") }).Send(1)
			sim.Run(time.Second)
			return nil
		}
	}

	mustContain(t, failure(t, actor.Bounds{}, panicking()), "actor a panicked at", "broken", "the default order")
	actor.Explore(t, actor.Bounds{}, panicking(actor.WithObserver(nil)))

	report := failure(t, actor.Bounds{}, func(*actor.Simulator) error { panic("in the test") })
	mustContain(t, report, "the test panicked: in the test", "explore_test.go")
}

func TestATestThatFailsItselfGetsItsOrder(t *testing.T) {
	for _, fatal := range []bool{false, true} {
		var inner tester
		done := make(chan struct{})
		go func() {
			defer close(done)
			actor.Explore(&inner, actor.Bounds{}, func(sim *actor.Simulator) error {
				if err := overtaking(sim); err != nil {
					inner.Errorf("%v", err)
					if fatal {
						runtime.Goexit()
					}
				}
				return nil
			})
		}()
		<-done

		if len(inner.errors) != 1 {
			t.Errorf("fatal %t: the errors are %q, want only the test's own", fatal, inner.errors)
		}
		if len(inner.logs) != 1 {
			t.Fatalf("fatal %t: Explore logged %q, want one entry", fatal, inner.logs)
		}
		mustContain(t, inner.logs[0], "EDDY_ORDER=")
	}
}

// BenchmarkExplore searches a program of three actors and ten messages. With -cpu 1, its rate is that per CPU second.
func BenchmarkExplore(b *testing.B) {
	const each = 4 // messages from each of the two senders
	program := func(sim *actor.Simulator) error {
		sys := actor.NewSystem("s", sim)
		var got []int
		sink := collector(sys, "sink", &got)
		for _, name := range []string{"left", "right"} {
			spawnHandler(sys, name, func(_ *actor.Context[int], first int) {
				for i := range each {
					sink.Send(first + i)
				}
			}).Send(len(name) * 10)
		}

		sim.Run(time.Second)
		if len(got) != 2*each {
			return fmt.Errorf("the sink got %v, want %d messages", got, 2*each)
		}
		return nil
	}

	orders := 0
	for b.Loop() {
		var inner tester
		orders += actor.Explore(&inner, actor.Bounds{}, program).Orders
		if inner.Failed() {
			b.Fatalf("Explore reported %q, want no errors", inner.errors)
		}
	}
	b.ReportMetric(float64(orders)/b.Elapsed().Seconds(), "orders/s")
}
