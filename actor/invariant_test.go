package actor_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
)

// account adds each message to its balance, and panics for 0.
type account struct{ balance int }

func (a *account) Receive(_ *actor.Context[int], n int) {
	if n == 0 {
		panic("zero")
	}
	a.balance += n
}

func newAccount(*actor.Context[int]) actor.Actor[int] { return &account{} }

// spawnAuditor spawns an actor whose invariant is that an account of another system is not overdrawn.
func spawnAuditor(sys *actor.System, checks *int) actor.Ref[int] {
	return actor.Spawn(sys, "auditor", func(c *actor.Context[int]) actor.Actor[int] {
		actor.Invariant(c, "no overdraft", func() error {
			*checks++
			if a, found := actor.StateOf[*account](c, "bank", "accounts/a"); found && a.balance < 0 {
				return fmt.Errorf("the balance is %d", a.balance)
			}
			return nil
		})
		return &account{}
	})
}

func watchInvariants(sim *actor.Simulator) *[]*actor.InvariantError {
	var broken []*actor.InvariantError
	sim.CheckInvariants(func(e *actor.InvariantError) { broken = append(broken, e) })
	return &broken
}

func TestAnInvariantFailsAtTheStepOfTheActorThatItReads(t *testing.T) {
	sim := actor.NewSimulator(1)
	broken := watchInvariants(sim)
	checks := 0
	office := actor.NewSystem("office", sim)
	spawnAuditor(office, &checks)
	other := actor.Spawn(office, "other", newAccount)
	sim.Run(time.Second)

	for range 2 { // The account does not exist at first, and is later replaced together with its system.
		a := actor.Spawn(actor.NewSystem("bank", sim), "accounts/a", newAccount)
		a.Send(5)
		sim.Run(time.Second)

		before := checks
		other.Send(-1)
		sim.Run(0)
		if checks != before {
			t.Fatalf("a step of an unrelated actor caused %d checks, want 0", checks-before)
		}
		if len(*broken) > 0 {
			t.Fatalf("the broken invariants are %v, want none", *broken)
		}

		if sim.Elapsed() > 2*time.Second {
			a.Send(-7)
			a.Send(-1)
			a.Send(10)
		}
	}
	sim.Run(time.Second)

	want := `invariant "no overdraft" is broken at 3.000 s, ` +
		`after accounts/a of bank has handled int -7: the balance is -2`
	if len(*broken) != 1 {
		t.Fatalf("got %v, want only %s", *broken, want)
	}
	if got := (*broken)[0].Error(); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAnInvariantEndsWithItsIncarnation(t *testing.T) {
	sim := actor.NewSimulator(1)
	broken := watchInvariants(sim)
	checks := 0
	auditor := spawnAuditor(actor.NewSystem("office", sim, actor.WithObserver(nil)), &checks)
	a := actor.Spawn(actor.NewSystem("bank", sim), "accounts/a", newAccount)
	auditor.Send(0)
	sim.Run(time.Second)

	checks = 0
	a.Send(1)
	sim.Run(time.Second)
	if checks != 1 {
		t.Errorf("one step after a restart caused %d checks, want 1", checks)
	}

	auditor.Stop()
	sim.Run(time.Second)
	a.Send(-5)
	sim.Run(time.Second)
	if len(*broken) > 0 {
		t.Errorf("after the auditor has stopped, the broken invariants are %v, want none", *broken)
	}
}

func TestABrokenInvariantPanicsUnlessItIsHandledOrIgnored(t *testing.T) {
	run := func(sim *actor.Simulator, check func() error) (value any) {
		defer func() { value = recover() }()
		sys := actor.NewSystem("s", sim)
		actor.Invariant(sys, "never", check)
		actor.Spawn(sys, "a", newAccount)
		sim.Run(time.Second)
		return nil
	}

	cause := errors.New("it does not hold")
	if err, _ := run(actor.NewSimulator(1), func() error { return cause }).(error); !errors.Is(err, cause) {
		t.Errorf("Run panicked with %v, want %v", err, cause)
	}

	value := run(actor.NewSimulator(1), func() error { panic("oops") })
	mustContain(t, fmt.Sprint(value), "its check panicked: oops at ")

	sending := actor.NewSimulator(1)
	other := actor.Spawn(actor.NewSystem("other", sending), "a", newAccount)
	value = run(sending, func() error {
		other.Send(1)
		return nil
	})
	mustContain(t, fmt.Sprint(value), "may only read")

	sim := actor.NewSimulator(1)
	sim.CheckInvariants(nil)
	if value := run(sim, func() error { return cause }); value != nil {
		t.Errorf("with ignored invariants, Run panicked with %v, want no panic", value)
	}
}

func TestStatesCanBeReadOnlyBetweenSimulatedSteps(t *testing.T) {
	live := actor.NewSystem("bank", actor.Live())
	defer live.Stop(time.Minute)
	actor.Invariant(live, "never", func() error { panic("a live invariant was checked") })
	actor.Spawn(live, "a", newAccount)
	if _, found := actor.StateOf[*account](live, "bank", "a"); found {
		t.Error("the state of a live actor was read")
	}

	sim := actor.NewSimulator(1)
	sys := actor.NewSystem("bank", sim, actor.WithObserver(nil))
	actor.Spawn(sys, "a", newAccount).Send(3)
	peeker := spawnHandler(sys, "peeker", func(c *actor.Context[actor.Reply[int]], _ actor.Reply[int]) {
		actor.StateOf[*account](c, "bank", "a")
	})
	_, err := actor.Call(peeker, time.Second, identity)
	sim.Run(0)
	mustContain(t, fmt.Sprint(err), "Use Ask instead")

	a, found := actor.StateOf[*account](sys, "bank", "a")
	if !found {
		t.Fatal("the state of the account was not found")
	}
	if a.balance != 3 {
		t.Errorf("the balance is %d, want 3", a.balance)
	}

	if _, found := actor.StateOf[*account](sys, "bank", "peeker"); found {
		t.Error("a state of another type was found")
	}
	defer func() { mustContain(t, fmt.Sprint(recover()), "use StateOf[*actor_test.account]") }()
	actor.StateOf[account](sys, "bank", "a")
}

// A handler is suspended between its sends, where its state may be inconsistent.
func TestExploreChecksNoInvariantInTheMiddleOfAHandler(t *testing.T) {
	actor.Explore(t, actor.Bounds{}, func(sim *actor.Simulator) error {
		sys := actor.NewSystem("bank", sim)
		sink := collector(sys, "sink", new([]int))
		state := &account{}
		even := func() error {
			if state.balance%2 != 0 {
				return errors.New("a half of a transfer is visible")
			}
			return nil
		}

		actor.Invariant(sys, "of the system", even)
		teller := actor.Spawn(sys, "teller", func(c *actor.Context[actor.Reply[int]]) actor.Actor[actor.Reply[int]] {
			actor.Invariant(c, "of the actor", func() error {
				actor.StateOf[any](c, "bank", "sink")
				return even()
			})
			return actor.Func[actor.Reply[int]](func(_ *actor.Context[actor.Reply[int]], r actor.Reply[int]) {
				state.balance++
				r.Send(1)
				sink.Send(1)
				sink.Send(2)
				state.balance++
			})
		})

		_, _ = actor.Call(teller, time.Second, identity)
		actor.StateOf[any](sys, "bank", "teller")
		return even()
	})
}

// The two deposits are independent, so only the invariant makes their order matter.
func TestExploreFindsTheOrderThatBreaksAnInvariant(t *testing.T) {
	report := failure(t, actor.Bounds{}, func(sim *actor.Simulator) error {
		sys := actor.NewSystem("bank", sim)
		first := actor.Spawn(sys, "first", newAccount)
		second := actor.Spawn(sys, "second", newAccount)
		actor.Spawn(sys, "auditor", func(c *actor.Context[int]) actor.Actor[int] {
			actor.Invariant(c, "first leads", func() error {
				a, _ := actor.StateOf[*account](c, "bank", "first")
				b, _ := actor.StateOf[*account](c, "bank", "second")
				if a != nil && b != nil && b.balance > a.balance {
					return errors.New("second is ahead")
				}
				return nil
			})
			return &account{}
		})

		sim.Run(0)
		first.Send(1)
		second.Send(1)
		sim.Run(time.Second)
		return nil
	})

	mustContain(t, report,
		`invariant "first leads" is broken`, "after second of bank has handled int 1", "balance: 0 → 1")

	const lastStep = "second handles int 1"
	lines := strings.Split(report, "\n")
	if !slices.ContainsFunc(lines[len(lines)-2:], func(l string) bool { return strings.HasSuffix(l, lastStep) }) {
		t.Errorf("want the list of steps to end with %q:\n%s", lastStep, report)
	}
}
