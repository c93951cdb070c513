package actor

import (
	"time"

	"eddy/actor/internal/sim"
)

// Tester is the part of [testing.TB] that [Explore] uses.
type Tester interface {
	Helper()
	Name() string
	Failed() bool
	Errorf(format string, args ...any)
	Logf(format string, args ...any)
}

// Bounds limits the search of [Explore]. Fields with a zero value take their documented default.
type Bounds struct {
	// Runs is the maximum number of runs of the systematic search. A run counts once for every 100 steps that it
	// begins. Simple and random orders may each add a tenth. The default is 100,000.
	Runs int
	// Steps is the number of steps of a run whose order is varied. Later ones take the default order. The default is
	// 1,000.
	Steps int
	// Delay is how long each message may wait while time passes, so that timers overtake it. The default is 100 ms. If
	// it is negative, time passes only while all actors are idle.
	Delay time.Duration
	// Unreduced also runs the orders that only swap independent steps. A test needs that if its actors share variables,
	// such as a list of events to which all of them append.
	Unreduced bool
}

// Exploration is the result of [Explore].
type Exploration struct {
	Orders int // the number of distinct orders that have passed
	Runs   int // the number of calls of the test function, which includes some that repeat an order
	// NotCovered says which orders were left out because Bounds.Runs or Bounds.Steps was reached, or because two
	// timers of an actor could not be varied. It is empty if all orders have passed, and after a failure.
	NotCovered string
}

// Explore calls test for each distinct order in which the actors that it spawns can handle their messages and timers,
// until one order fails. Each call gets a new [Simulator], which the test drives as usual, with [Simulator.Run], [Call]
// or [System.Stop]. The test must be deterministic, and must keep nothing from one call to the next.
//
// The orders are those that live actors can produce. Other actors may run before each send or spawn of a handler or of
// the test, and a timer may fire while messages wait. Orders that only swap independent steps count as one, which
// assumes that actors share no variables, except in the work of [Do]. The test may read any variable right after it has
// waited.
//
// An order fails if test returns an error or panics, if an [Invariant] is broken, if actors wait for space in each
// other's mailboxes, or if an actor panics in a system that has no [WithObserver] option. Explore then fails t with a
// failing order that deviates as little as possible from the default order, as a list of steps, and with the command
// that replays it. If test fails t itself, Explore prints the current order.
//
// Unless the search is small, the orders with the fewest deviations and some random ones come early. If it is not
// complete, Explore logs what it has not covered.
//
// # Limits
//
// Ordinary terminations add no orders unless the program can observe them, as with Watch or Idle. The exception is a
// parent that stops or restarts while its children stop themselves, so call sim.Run before a final sys.Stop. Each timer
// within Delay multiplies the orders, so run a ticker for only a few periods. The waits of several messages add up only
// if a timer or an event ends each of them.
//
// The order of one actor's timers and timeouts depends on when it sets them, and Explore considers them in pairs. If
// the second is due up to Delay before the first, it tries both orders. It names the pair in NotCovered in these cases:
//
//   - The second is up to Delay shorter, and set by the same handler without a send in between. Set the shorter one
//     first.
//   - The second is shorter, and due less than Delay after the first, and no run has swapped them.
//   - They are equally long and set by two handlers at the same time, and a message might come between them.
//
// Otherwise, time passes only up to the next timer, and not between two readings of the clock without a send in
// between. So to test a deadline that actors only compare with Elapsed, add an event just after it with
// [Simulator.At]. Explore does not vary the values of Context.Rand, ignores service times, and does not look for shared
// memory. A handler that never returns runs into the timeout of go test.
func Explore(t Tester, bounds Bounds, test func(*Simulator) error) Exploration {
	t.Helper()
	run := func(s *sim.Simulator) error { return test(wrapSimulator(s)) }
	return Exploration(sim.Explore(t, sim.Bounds(bounds), run))
}
