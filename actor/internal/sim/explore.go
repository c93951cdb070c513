package sim

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/orders"
)

// Tester is the part of [testing.TB] that [Explore] uses.
type Tester interface {
	Helper()
	Name() string
	Failed() bool
	Errorf(format string, args ...any)
	Logf(format string, args ...any)
}

// Bounds has the fields of actor.Bounds.
type Bounds struct {
	Runs      int
	Steps     int
	Delay     time.Duration
	Unreduced bool
}

// Exploration has the fields of actor.Exploration.
type Exploration struct {
	Orders     int
	Runs       int
	NotCovered string
}

// Explore calls test for each distinct order of steps, until one fails. actor.Explore states the contract.
func Explore(t Tester, bounds Bounds, test func(*Simulator) error) Exploration {
	t.Helper()
	if bounds.Runs < 0 || bounds.Steps < 0 {
		t.Errorf("actor.Explore: Bounds.Runs is %d and Bounds.Steps is %d: "+
			"expected positive numbers, or 0 for the default", bounds.Runs, bounds.Steps)
		return Exploration{}
	}

	bounds.Runs = cmp.Or(bounds.Runs, defaultRuns)
	bounds.Steps = cmp.Or(bounds.Steps, defaultSteps)
	bounds.Delay = max(cmp.Or(bounds.Delay, defaultDelay), 0)

	e := &explorer{t: t, bounds: bounds, test: test, failedBefore: t.Failed()}
	defer e.pool.close()
	if text := os.Getenv(orderVariable); text != "" {
		e.replay(text)
		return e.result
	}

	passed := e.checkDeterminism() && e.search()
	switch {
	case !passed:
		e.result.NotCovered = ""
	case e.result.NotCovered != "":
		t.Logf("no order failed (%d in all), but the search is not complete: %s", e.result.Orders, e.result.NotCovered)
	case !e.failedBefore: // Otherwise an order may have failed t unnoticed.
		t.Logf("every order passed (%d in all), with timers overtaking a message by up to %v",
			e.result.Orders, bounds.Delay)
	}
	return e.result
}

const (
	defaultRuns  = 100_000
	defaultSteps = 1000
	defaultDelay = 100 * time.Millisecond

	stepsPerRun     = 100 // see [Bounds.Runs]
	determinismRuns = 4   // how often the default order is repeated

	// orderVariable is the environment variable that makes [Explore] run only one order.
	orderVariable = "EDDY_ORDER"
)

// explorer is the state of one call of [Explore]. Its methods return false after they have failed the test.
type explorer struct {
	t            Tester
	bounds       Bounds
	test         func(*Simulator) error
	failedBefore bool // t had failed before the call
	result       Exploration
	longest      int // the largest number of steps in a run of the systematic search
	pool         coroutines
}

// run calls the test function. If that fails t itself, even by ending the goroutine, run prints the order.
func (e *explorer) run(r *exploredRun) *exploredRun {
	e.t.Helper()
	defer func() {
		if !e.failedBefore && e.t.Failed() {
			e.t.Helper()
			e.failedBefore = true
			r.failedTest = true
			e.t.Logf("The test has failed in one order. "+
				"To see its steps and the simplest such order, return an error instead.\n%s", e.replayLine(r.order))
		}
	}()

	e.result.Runs++
	r.bounds = e.bounds
	r.run(e.test, &e.pool)
	return r
}

// passes reports whether a run has passed, and otherwise fails the test with the simplest failing order.
func (e *explorer) passes(r *exploredRun) bool {
	e.t.Helper()
	if r.err == nil || r.failedTest {
		return !r.failedTest
	}

	again := e.run(following(r.order))
	if again.err == nil {
		e.notDeterministic(fmt.Sprintf("an order has failed with %q, and has then passed", r.err))
		return false
	}

	simplest, proven := orders.Simplest(r.order, e.bounds.Runs/r.cost(), func(o orders.Order) ([]int, bool) {
		r := e.run(following(o))
		return r.choices, r.err != nil
	})
	e.report(simplest, proven)
	return false
}

// report fails the test with the steps of a failing order.
func (e *explorer) report(order orders.Order, simplest bool) {
	e.t.Helper()
	r := e.describe(order)

	which := "the default order"
	if n := len(order); n > 0 {
		which = fmt.Sprintf("an order that deviates from the default at %d of its steps, marked with *", n)
		if simplest {
			which += "; none with fewer deviations fails"
		}
	}
	e.t.Errorf("%v\nThis happens in %s:\n%s%s", r.err, which, r.story, e.replayLine(order))
}

// describe runs an order and writes down its steps. After a broken invariant, it runs it again to find what has
// changed.
func (e *explorer) describe(order orders.Order) *exploredRun {
	r := following(order)
	r.story = &story{}
	e.run(r)

	if broken := r.ordering.sim.broken(); broken != nil {
		r = following(order)
		r.story = &story{}
		r.inspected = &broken.Step
		e.run(r)
	}
	return r
}

func (e *explorer) replayLine(order orders.Order) string {
	parts := strings.Split(e.t.Name(), "/") // The flag -run takes one pattern for each part of a subtest's name.
	for i, part := range parts {
		parts[i] = "^" + strings.ReplaceAll(regexp.QuoteMeta(part), "'", `'\''`) + "$"
	}
	return fmt.Sprintf("replay: %s=%v go test -run '%s'", orderVariable, order, strings.Join(parts, "/"))
}

// replay runs only the order that the environment names.
func (e *explorer) replay(text string) {
	e.t.Helper()
	order, err := orders.ParseOrder(text)
	if err != nil {
		e.t.Errorf("%s: %v", orderVariable, err)
		return
	}

	r := following(order)
	r.story = &story{}
	e.run(r)
	if !slices.Equal(r.order, order) {
		e.t.Logf("%s=%v does not fit this test, which may have changed since, so it runs in the order %v",
			orderVariable, order, r.order)
	}

	if r.err != nil {
		const isSimplest = false
		e.report(order, isSimplest)
		return
	}

	e.result.NotCovered = "only the order of " + orderVariable + " was run"
	if !r.failedTest {
		e.result.Orders = 1
	}
	e.t.Logf("Only the order %v was run, because %s is set:\n%s", order, orderVariable, r.story)
}

// checkDeterminism repeats the default order and compares the steps, including the contents of their messages. The
// search itself notices only differences that change which steps are possible.
func (e *explorer) checkDeterminism() bool {
	e.t.Helper()
	var first *exploredRun
	for range determinismRuns {
		r := following(nil)
		r.checksums = []kernel.Step{}
		e.run(r)
		if r.failedTest {
			return false
		}

		first = cmp.Or(first, r)
		if difference := first.differenceFrom(r); difference != "" {
			e.notDeterministic(difference)
			return false
		}
		if r.steps > maxSteps {
			break
		}
	}
	return e.passes(first)
}

func (e *explorer) notDeterministic(evidence string) {
	e.t.Helper()
	e.t.Errorf("the test is not deterministic: %s. "+
		"The usual reasons are a variable that is kept from one call to the next, the iteration order of a map, "+
		"time.Now instead of Context.Now, math/rand instead of Context.Rand, and a goroutine.", evidence)
}
