package actor_test

import (
	"fmt"
	"testing"
	"time"

	"eddy/actor"
)

// A booking requests a seat. The reply reports whether it has got one.
type booking struct{ reply actor.Reply[bool] }

// hall owns the seats.
type hall struct{ free int }

func (h *hall) Receive(_ *actor.Context[booking], m booking) {
	m.reply.Send(h.free > 0)
	h.free = max(h.free-1, 0)
}

// guest books a seat when it starts.
type guest struct{ seated bool }

func (g *guest) Receive(_ *actor.Context[bool], seated bool) { g.seated = seated }

func spawnGuest(sys *actor.System, name string, to actor.Ref[booking]) {
	actor.Spawn(sys, name, func(c *actor.Context[bool]) actor.Actor[bool] {
		book := func(r actor.Reply[bool]) booking { return booking{r} }
		actor.Ask(c, to, time.Second, book, func(a actor.Answer[bool]) bool { return a.Value })
		return &guest{}
	})
}

func seated(s actor.Scope, name string) bool {
	g, found := actor.StateOf[*guest](s, "theatre", name)
	return found && g.seated
}

func newHall(c *actor.Context[booking]) actor.Actor[booking] {
	h := &hall{free: 1}
	actor.Invariant(c, "a guest's seat is not free", func() error {
		if g, found := actor.StateOf[*guest](c, "theatre", "ann"); found && g.seated && h.free > 0 {
			return fmt.Errorf("ann is seated, but %d seats are free", h.free)
		}
		return nil
	})
	return h
}

func TestOneGuestGetsTheLastSeat(t *testing.T) {
	actor.Explore(t, actor.Bounds{}, func(sim *actor.Simulator) error {
		sys := actor.NewSystem("theatre", sim)
		hall := actor.Spawn(sys, "hall", newHall)
		spawnGuest(sys, "ann", hall)
		spawnGuest(sys, "bob", hall)
		sim.Run(time.Minute)
		if seated(sys, "ann") == seated(sys, "bob") {
			return fmt.Errorf("both guests have the same result: %v", seated(sys, "ann"))
		}
		return nil
	})
}

// printer stands in for the *testing.T of a test.
type printer struct{}

func (printer) Helper()                           {}
func (printer) Name() string                      { return "TestAnnIsFirst" }
func (printer) Failed() bool                      { return false }
func (printer) Errorf(format string, args ...any) { fmt.Printf(format+"\n", args...) }
func (printer) Logf(format string, args ...any)   { fmt.Printf(format+"\n", args...) }

// This test wrongly assumes that the guest who is spawned first also books first.
func ExampleExplore() {
	var t printer
	actor.Explore(t, actor.Bounds{}, func(sim *actor.Simulator) error {
		sys := actor.NewSystem("theatre", sim)
		hall := actor.Spawn(sys, "hall", newHall)
		spawnGuest(sys, "ann", hall)
		spawnGuest(sys, "bob", hall)

		sim.Run(time.Minute)
		if !seated(sys, "ann") {
			return fmt.Errorf("ann has no seat")
		}
		return nil
	})
	// Output:
	// ann has no seat
	// This happens in an order that deviates from the default at 1 of its steps, marked with *; none with fewer deviations fails:
	// *   1. bob starts; sends actor_test.booking to hall
	//     2. ann starts; sends actor_test.booking to hall
	//     3. hall handles actor_test.booking; replies to bob
	//     4. bob handles the reply true
	//     5. hall handles actor_test.booking; replies to ann
	//     6. ann handles the reply false
	//     7. time passes until 1s
	//     8. the test continues
	// replay: EDDY_ORDER=5:1 go test -run '^TestAnnIsFirst$'
}

func ExampleInvariant() {
	sim := actor.NewSimulator(1)
	sim.CheckInvariants(func(broken *actor.InvariantError) { fmt.Println(broken) })
	sys := actor.NewSystem("house", sim)
	ref := actor.Spawn(sys, "thermostat", func(c *actor.Context[message]) actor.Actor[message] {
		t := &thermostat{degrees: 20}
		actor.Invariant(c, "no frost", func() error {
			if t.degrees <= 0 {
				return fmt.Errorf("it has %d degrees", t.degrees)
			}
			return nil
		})
		return t
	})
	ref.Send(set{1})
	sim.Run(time.Hour)
	// Output: invariant "no frost" is broken at 60.000 s, after thermostat of house has handled timer: it has 0 degrees
}

func ExampleStateOf() {
	sim := actor.NewSimulator(1)
	sys := actor.NewSystem("house", sim)
	actor.Spawn(sys, "thermostat", newThermostat).Send(set{21})
	sim.Run(time.Hour)
	t, found := actor.StateOf[*thermostat](sys, "house", "thermostat")
	fmt.Println(t.degrees, found)
	// Output: 20 true
}
