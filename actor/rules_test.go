package actor_test

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
)

// shipment is a message with every kind of memory.
type shipment struct {
	counts map[string]int
	list   []int
	nested *struct{ n int }
	exempt map[string]int `eddy:"-"`
}

// scriptedActor is an actor that runs a script and keeps what the script stores in held.
type scriptedActor struct {
	held   shipment
	step   int
	script func(p *scriptedActor, c *actor.Context[shipment], m shipment)
}

func (p *scriptedActor) Receive(c *actor.Context[shipment], m shipment) {
	p.script(p, c, m)
	p.step++
}

// exchange runs a sender for three steps, a second apart, and returns the violations.
func exchange(
	t *testing.T, sender func(p *scriptedActor, send func(shipment)), receiver func(p *scriptedActor, m shipment),
) []actor.Violation {
	simulator := actor.NewSimulator(1)
	simulator.CheckRules()
	sys := actor.NewSystem("n1", simulator)
	spawn := func(name string, script func(*scriptedActor, *actor.Context[shipment], shipment)) actor.Ref[shipment] {
		return actor.Spawn(sys, name, func(*actor.Context[shipment]) actor.Actor[shipment] {
			return &scriptedActor{script: script}
		})
	}
	to := spawn("receiver", func(p *scriptedActor, _ *actor.Context[shipment], m shipment) { receiver(p, m) })
	from := spawn("sender", func(p *scriptedActor, c *actor.Context[shipment], _ shipment) {
		sender(p, func(m shipment) { to.Send(m) })
	})

	err := simulator.Guard(func() {
		for range 3 {
			from.Send(shipment{})
			simulator.Run(time.Second)
		}
	})
	if err != nil {
		t.Fatalf("Guard returned %v, want nil", err)
	}
	return simulator.Violations()
}

// onlyViolation checks that there is exactly one violation, and returns it.
func onlyViolation(t *testing.T, found []actor.Violation) actor.Violation {
	t.Helper()
	if len(found) != 1 {
		t.Fatalf("the violations are %v, want one", found)
	}
	return found[0]
}

func keepShipment(p *scriptedActor, m shipment) { p.held = m }

func TestSharedMemoryIsReported(t *testing.T) {
	for name, c := range map[string]struct {
		sender   func(*scriptedActor, func(shipment))
		receiver func(*scriptedActor, shipment)
		want     string // part of the violation's text, with @ for its position
	}{
		"the sender modifies a map later": {
			sender: func(p *scriptedActor, send func(shipment)) {
				if p.step == 0 {
					p.held.counts = map[string]int{"a": 0}
					send(p.held)
					return
				}
				p.held.counts["a"]++
			},
			receiver: keepShipment,
			want: "map actor_test.shipment.counts to receiver at @. " +
				"Then sender modified the map while receiver still held it",
		},

		"the receiver keeps a map in a tagged field": {
			sender: func(p *scriptedActor, send func(shipment)) {
				if p.step == 0 {
					p.held.counts = map[string]int{}
					send(p.held)
					return
				}
				p.held.counts["a"]++
			},
			receiver: func(p *scriptedActor, m shipment) { p.held.exempt = m.counts },
			want:     "send the memory in a field with the tag `eddy:\"-\"`",
		},

		"a buffer is reused": {
			sender: func(_ *scriptedActor, send func(shipment)) {
				buffer := []int{1}
				send(shipment{list: buffer})
				buffer[0] = 2
			},
			receiver: func(*scriptedActor, shipment) {},
			want: "slice actor_test.shipment.list to receiver at @. " +
				"Then sender modified the slice while the message was still in",
		},

		"the receiver modifies a pointer's target": {
			sender: func(p *scriptedActor, send func(shipment)) {
				p.held.nested = &struct{ n int }{}
				send(p.held)
			},
			receiver: func(_ *scriptedActor, m shipment) { m.nested.n++ },
			want:     "pointer actor_test.shipment.nested to receiver at @. Then receiver modified",
		},

		"the receiver appends to a prefix": {
			sender: func(p *scriptedActor, send func(shipment)) {
				p.held.list = []int{1, 2, 3}
				send(shipment{list: p.held.list[:1]})
			},
			receiver: func(_ *scriptedActor, m shipment) { _ = append(m.list, 9) },
			want:     "at @. Then receiver overwrote an element beyond the length",
		},
	} {
		found := exchange(t, c.sender, c.receiver)
		if len(found) != 1 {
			t.Errorf("%s: the violations are %v, want one", name, found)
			continue
		}
		mustContain(t, found[0].Position, "rules_test.go:")
		mustContain(t, found[0].Text, strings.Replace(c.want, "@", found[0].Position, 1))
	}
}

func TestCorrectSharingIsNotReported(t *testing.T) {
	settings := map[string]int{"size": 3}
	for name, c := range map[string]struct {
		sender   func(*scriptedActor, func(shipment))
		receiver func(*scriptedActor, shipment)
	}{
		"handing over": {func(_ *scriptedActor, send func(shipment)) {
			send(shipment{counts: map[string]int{}})
		}, func(p *scriptedActor, m shipment) {
			m.counts["a"]++
			p.held = m
		}},

		"an append-only log": {func(p *scriptedActor, send func(shipment)) {
			p.held.list = append(slices.Grow(p.held.list, 8), p.step+1)
			send(p.held)
		}, keepShipment},

		"settings": {func(p *scriptedActor, send func(shipment)) {
			p.held.counts = settings
			send(p.held)
		}, keepShipment},

		"a tagged field": {func(p *scriptedActor, send func(shipment)) {
			p.held.counts = map[string]int{}
			send(shipment{exempt: p.held.counts})
			p.held.counts["a"]++
		}, keepShipment},

		"a copy": {func(p *scriptedActor, send func(shipment)) {
			p.held.counts = map[string]int{}
			send(shipment{counts: maps.Clone(p.held.counts)})
			p.held.counts["a"]++
		}, keepShipment},
	} {
		if found := exchange(t, c.sender, c.receiver); len(found) > 0 {
			t.Errorf("%s: the violations are %v, want none", name, found)
		}
	}
}

func spawnFunc(sys *actor.System, name string, f func(*actor.Context[int], int)) actor.Ref[int] {
	return actor.Spawn(sys, name, func(*actor.Context[int]) actor.Actor[int] { return actor.Func[int](f) })
}

func callSum(to actor.Ref[sumMessage]) (int, error) {
	return actor.Call(to, testTimeout, func(r actor.Reply[int]) sumMessage { return sumMessage{sum: r} })
}

func TestCallIsReportedInHandlersOnly(t *testing.T) {
	simulator := actor.NewSimulator(1)
	simulator.CheckRules()
	sys := actor.NewSystem("n1", simulator)
	sum := actor.Spawn(sys, "sum", newSum)

	if _, err := callSum(sum); err != nil {
		t.Fatalf("the call returned %v, want a reply", err)
	}
	if found := simulator.Violations(); len(found) > 0 {
		t.Fatalf("after a call from outside, the violations are %v, want none", found)
	}

	spawnFunc(sys, "caller", func(*actor.Context[int], int) { _, _ = callSum(sum) }).Send(1)
	simulator.Run(time.Second)
	mustContain(t, onlyViolation(t, simulator.Violations()).Text, "a handler of caller calls actor.Call at ")
}

func TestInputDuringACallIsNotBlamedOnTheWaitingHandler(t *testing.T) {
	simulator := actor.NewSimulator(1)
	simulator.CheckRules()
	sys := actor.NewSystem("n1", simulator)
	idle := spawnFunc(sys, "idle", func(*actor.Context[int], int) {})
	relay := spawnFunc(sys, "relay", func(*actor.Context[int], int) { idle.SendWait(1) })
	spawnFunc(sys, "caller", func(c *actor.Context[int], n int) {
		if n == 1 {
			_, _ = actor.Call(c.Self(), time.Second, func(actor.Reply[int]) int { return 0 })
		}
	}).Send(1)

	simulator.At(time.Millisecond, func() { relay.SendWait(1) })
	simulator.Run(2 * time.Second)

	found := simulator.Violations()
	if len(found) != 2 {
		t.Fatalf("the violations are %v, want two", found)
	}
	mustContain(t, found[0].Text, "caller calls actor.Call")
	mustContain(t, found[1].Text, "relay calls SendWait")
}

func TestOnlyTheContextOfAnotherActorIsReported(t *testing.T) {
	type ctx = *actor.Context[int]
	idle := func(ctx) actor.Actor[int] { return actor.Func[int](func(ctx, int) {}) }
	inChild := func(c ctx, f func(own ctx)) {
		actor.Spawn(c, "child", func(own ctx) actor.Actor[int] {
			f(own)
			return idle(own)
		})
	}
	inWorker := func(c ctx, f func()) {
		work := func(context.Context) (int, error) {
			f()
			return 0, nil
		}
		actor.Do(c, work, func(actor.Answer[int]) int { return 0 })
	}

	for want, start := range map[string]func(c ctx){
		"the constructor of parent/child used the Context of parent to set a timer": func(c ctx) {
			inChild(c, func(ctx) { c.After(time.Second, 0) })
		},
		"the constructor of parent/child used the Context of parent to start an actor": func(c ctx) {
			inChild(c, func(ctx) { actor.Spawn(c, "grandchild", idle) })
		},
		"a handler of other used the Context of parent to start an actor or a worker": func(c ctx) {
			spawnFunc(c.System(), "other", func(ctx, int) { inWorker(c, func() {}) }).Send(0)
		},
		"a function that was passed to actor.Do used the Context of parent to set a timer": func(c ctx) {
			inWorker(c, func() { c.After(time.Second, 0) })
		},
		"": func(c ctx) {
			inWorker(c, func() { c.Self().Send(0) })
			inChild(c, func(own ctx) {
				own.After(time.Second, 0)
				actor.Spawn(own, "grandchild", idle)
				actor.Spawn(c.System(), "sibling", idle)
				c.Self().Send(0)
			})
		},
	} {
		simulator := actor.NewSimulator(1)
		simulator.CheckRules()
		spawnFunc(actor.NewSystem("n1", simulator), "parent", func(c ctx, m int) {
			if m == 1 {
				start(c)
			}
		}).Send(1)
		simulator.Run(time.Minute)

		found := simulator.Violations()
		if want == "" {
			if len(found) > 0 {
				t.Errorf("the violations are %v, want none", found)
			}
			continue
		}
		if len(found) != 1 {
			t.Errorf("the violations are %v, want only %q", found, want)
			continue
		}
		if !strings.HasPrefix(found[0].Text, want) {
			t.Errorf("got %q, want the prefix %q", found[0].Text, want)
		}
		mustContain(t, found[0].Position, "rules_test.go:")
	}
}

// longSleep is the shortest sleep that the guard reports.
const longSleep = 50 * time.Millisecond

// violationsOfSleeps lets a guarded handler sleep once for each duration, and returns the violations.
func violationsOfSleeps(t *testing.T, sleeps []time.Duration) []actor.Violation {
	t.Helper()
	simulator := actor.NewSimulator(1)
	simulator.CheckRules()
	sleeper := spawnFunc(actor.NewSystem("n1", simulator), "sleeper", func(_ *actor.Context[int], i int) {
		time.Sleep(sleeps[i])
	})

	err := simulator.Guard(func() {
		for i := range sleeps {
			sleeper.Send(i)
			simulator.Run(time.Second)
		}
	})
	if err != nil {
		t.Fatalf("Guard returned %v, want nil", err)
	}
	return simulator.Violations()
}

// The guard sees most of these sleeps, as it sees one of a microsecond on a busy machine.
func TestShortSleepsAreNeverReported(t *testing.T) {
	t.Parallel()
	found := violationsOfSleeps(t, slices.Repeat([]time.Duration{longSleep - time.Millisecond}, 5))
	if len(found) > 0 {
		t.Errorf("got %v, want no violations", found)
	}
}

func TestLongSleepsAreReportedOnce(t *testing.T) {
	t.Parallel()
	short := slices.Repeat([]time.Duration{30 * time.Millisecond}, 3)
	for name, sleeps := range map[string][]time.Duration{
		"the shortest long sleeps":      slices.Repeat([]time.Duration{longSleep}, 10),
		"a long sleep after short ones": append(short, 400*time.Millisecond),
	} {
		found := violationsOfSleeps(t, sleeps)
		if len(found) != 1 {
			t.Fatalf("%s: got %v, want one violation", name, found)
		}
		if want := "a handler of sleeper calls time.Sleep at "; !strings.HasPrefix(found[0].Text, want) {
			t.Errorf("%s: got %q, want the prefix %q", name, found[0].Text, want)
		}
	}
}

func TestGuardReturnsWhenAHandlerBlocks(t *testing.T) {
	t.Parallel()
	simulator := actor.NewSimulator(1)
	never := make(chan int)
	spawnFunc(actor.NewSystem("n3", simulator), "set", func(*actor.Context[int], int) { <-never }).Send(7)

	err := simulator.Guard(func() { simulator.Run(time.Second) })
	blocked, ok := errors.AsType[*actor.BlockedError](err)
	if !ok {
		t.Fatalf("Guard returned %v, want a BlockedError", err)
	}
	const want = "actor set of n3 has not returned from int 7 (chan receive at "
	if !strings.HasPrefix(blocked.Error(), want) {
		t.Errorf("got %q, want the prefix %q", blocked, want)
	}
	mustContain(t, blocked.Stack, "rules_test.go:")
}

func TestGuardPropagatesPanics(t *testing.T) {
	const want = "outside any actor"
	defer func() {
		if value := recover(); value != want {
			t.Errorf("Guard panicked with %v, want %q", value, want)
		}
	}()
	_ = actor.NewSimulator(1).Guard(func() { panic(want) })
}

// recordChannel is an observer that passes the watchdog's records on.
type recordChannel chan actor.Record

func newRecordChannel() recordChannel { return make(recordChannel, 1000) }

func (c recordChannel) Record(r *actor.Record) {
	if strings.Contains(string(r.Kind), "block") {
		c <- *r
	}
}

func (c recordChannel) await(t *testing.T, kind actor.RecordKind, path string) actor.Record {
	t.Helper()
	for timeout := time.After(testTimeout); ; {
		select {
		case r := <-c:
			if r.Kind == kind && r.Path == path {
				return r
			}
		case <-timeout:
			t.Fatalf("no %s record of %s", kind, path)
		}
	}
}

func TestWatchdogReportsBlockAndRecovery(t *testing.T) {
	records := newRecordChannel()
	release := make(chan int)
	entered := make(chan int)
	sys := actor.NewSystem("n1", actor.Live(), actor.WithObserver(records), actor.WithWatchdog(300*time.Millisecond))
	defer sys.Stop(testTimeout)

	ref := spawnFunc(sys, "set", func(*actor.Context[int], int) {
		close(entered)
		<-release
	})
	ref.Send(1)
	<-entered

	r := records.await(t, actor.RecordBlocked, "set")
	if blocked, ok := errors.AsType[*actor.BlockedError](r.Err); ok {
		mustContain(t, blocked.Position, "rules_test.go:")
	} else {
		t.Errorf("the record has the error %v, want a BlockedError", r.Err)
	}

	close(release)
	records.await(t, actor.RecordUnblocked, "set")
}

func TestWatchdogReportsCallOnlyInHandlers(t *testing.T) {
	for _, inHandler := range []bool{true, false} {
		records := newRecordChannel()
		done := make(chan int, 1)
		sys := actor.NewSystem("n1", actor.Live(), actor.WithObserver(records), actor.WithWatchdog(time.Hour))
		sum := actor.Spawn(sys, "sum", newSum)
		spawnFunc(sys, "caller", func(c *actor.Context[int], m int) {
			switch {
			case m == 0:
				done <- 0
			case inHandler:
				_, _ = callSum(sum)
				done <- 0
			default:
				work := func(context.Context) (int, error) { return callSum(sum) }
				actor.Do(c, work, func(actor.Answer[int]) int { return 0 })
			}
		}).Send(1)
		<-done

		if reported := len(records) > 0; reported != inHandler {
			t.Errorf("in a handler: %t; the call was reported: %t, want %t", inHandler, reported, inHandler)
		}
		stop(t, sys)
	}
}
