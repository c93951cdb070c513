package sim

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/orders"
	"eddy/internal/base/panicsite"
)

// exploredRun is one call of the test function of [Explore]. Its steps are chosen by search or priorities if one of
// them is set, and otherwise by follows.
type exploredRun struct {
	bounds     Bounds
	search     *orders.Search
	priorities *priorities
	follows    orders.Order

	timerRaces timerRaces    // receives the races between timers; may be nil
	story      *story        // receives the steps; may be nil
	inspected  *kernel.Step  // see [invariants]; may be nil
	checksums  []kernel.Step // receives the results of [Simulator.OnStep] unless it is nil

	ordering    *ordering
	actors      []*queue // all that were spawned
	offers      []orders.Choice
	resumableAt time.Duration // since when the waiting test could continue, or never

	order       orders.Order // the choices that were made
	choices     []int        // the number of choices at each step
	steps       int
	waits       int   // how often the test has waited for the actors
	err         error // why the run has failed
	countsSteps bool  // the test has called [Simulator.Step], and so can observe any step
	failedTest  bool  // the test function has failed its Tester
}

// following returns a run of the given order.
func following(order orders.Order) *exploredRun { return &exploredRun{follows: order} }

// cost returns how much of [Bounds.Runs] the run has used.
func (r *exploredRun) cost() int { return 1 + r.steps/stepsPerRun }

// maxSteps ends a run whose actors never become idle.
const maxSteps = 1_000_000

// errRunFailed unwinds the test function once its run has failed.
var errRunFailed = errors.New("actor: this order has failed")

func (r *exploredRun) run(test func(*Simulator) error, pool *coroutines) {
	sim := New(1)
	r.ordering = newOrdering(sim, r.search, pool)
	r.ordering.exploring = r
	sim.ordering = r.ordering
	defer sim.releaseCoroutines()
	defer r.ordering.finishSteps()

	if r.inspected != nil {
		sim.ensureInvariants().inspected = &kernel.Step{
			At:     r.inspected.At,
			System: r.inspected.System,
			Path:   r.inspected.Path,
		}
	}
	if r.checksums != nil {
		sim.OnStep(func(s kernel.Step) { r.checksums = append(r.checksums, s) })
	}

	defer func() {
		value := recover()
		if err, ok := value.(error); ok && sim.broken() != nil {
			r.fail(err)
		} else if value != nil {
			r.fail(fmt.Errorf("the test panicked: %v%s", value, panicsite.Here()))
		}
	}()
	r.fail(test(sim))
	if r.ordering.systems == 0 || r.waits == 0 {
		r.fail(errors.New("the test has not run any actor. " +
			"Create its system on the Simulator that it is given, and wait with Run or Call"))
	}
}

// fail makes the run fail, unless err is nil. The first failure counts.
func (r *exploredRun) fail(err error) {
	if r.err == nil {
		r.err = err
	}
}

// observe fails the run if an actor panics. It replaces the default observer of a system.
func (r *exploredRun) observe(event kernel.Event) {
	if failure := event.Panic; failure != nil {
		r.fail(fmt.Errorf("actor %s panicked at %s: %v\n"+
			"If the test expects panics, create its system with actor.WithObserver(nil)",
			event.Path, failure.Place, failure.Value))
	}
}

// drive takes steps on behalf of the test, which waits. The test continues when nothing is left to do before the time
// until, or at any point after resumable, which may be nil, has begun to return true.
func (r *exploredRun) drive(until time.Duration, resumable func() bool) {
	r.resumableAt = kernel.Never
	r.ordering.replied = 0
	r.waits++

	for r.step(until, resumable) {
	}
}

// pause takes steps until the test makes its next operation, which it does immediately in the default order.
func (r *exploredRun) pause() {
	o := r.ordering
	paused := o.sim.time
	for {
		o.list()
		since := min(o.waitingSince(), paused)
		o.choices = slices.Insert(o.choices, 0, choice{kind: testOperates})
		if at, found := o.nextTime(); found && at <= kernel.Later(since, r.bounds.Delay) {
			o.choices = append(o.choices, choice{kind: timePasses})
		}

		taken := r.take()
		if taken == testOperates {
			return
		}
	}
}

// stepOnce implements [Simulator.Step]. The test may look at anything afterwards.
func (r *exploredRun) stepOnce() bool {
	r.resumableAt = kernel.Never
	r.waits++
	r.countsSteps = true

	stepped := r.step(kernel.Never, nil)
	if stepped && r.ordering.inTest() {
		r.ordering.choices = append(r.ordering.choices[:0], choice{kind: testContinues})
		r.take()
	}
	return stepped
}

// step takes one step, and reports whether the test still waits.
func (r *exploredRun) step(until time.Duration, resumable func() bool) bool {
	o := r.ordering
	o.list()
	if len(o.choices) == 0 && len(o.held) > 0 && (resumable == nil || !resumable()) {
		r.releaseHeld()
		return true
	}

	idle := len(o.choices) == 0
	since := o.waitingSince()
	if resumable != nil && resumable() {
		r.resumableAt = min(r.resumableAt, o.sim.time)
		idle = false
		since = min(since, r.resumableAt)
		o.choices = append(o.choices, choice{kind: testContinues})
	}

	at, found := o.nextTime()
	isDue := found && at <= until
	soon := isDue && at <= kernel.Later(since, r.bounds.Delay)
	if soon || (idle && isDue) {
		o.choices = append(o.choices, choice{kind: timePasses})
	} else if idle {
		o.choices = append(o.choices, choice{kind: testContinues})
	}

	taken := r.take()
	if taken == testContinues && !idle {
		o.search.After(o.replied)
	} else if idle && !soon { // In no order could this step have come any earlier.
		o.idles++
		o.search.AfterAll()
	}
	return taken != testContinues
}

// take chooses one of the listed steps and takes it.
func (r *exploredRun) take() choiceKind {
	o := r.ordering
	if !o.inTest() { // An event has blocked, which makes all of this one step.
		o.touchAll()
		c := o.choices[0]
		if c.kind != testContinues {
			o.take(c)
		}
		return c.kind
	}

	i := r.choose()
	r.steps++
	r.choices = append(r.choices, len(o.choices))
	if i > 0 {
		r.order = append(r.order, orders.Deviation{Step: r.steps, Choice: i})
	}

	c := o.choices[i]
	r.story.add(o, c, i > 0)
	search := o.search
	if c.isHidden() {
		o.search = nil
	}
	o.take(c)
	o.search = search

	if r.steps > maxSteps {
		r.fail(fmt.Errorf("the test has not ended after %d steps, at %v of virtual time", maxSteps, o.sim.time))
	}
	if r.err != nil {
		panic(errRunFailed)
	}
	return c.kind
}

// choose returns the index of the next step.
func (r *exploredRun) choose() int {
	o := r.ordering
	if r.search == nil && r.priorities == nil {
		return r.follows.At(r.steps+1, len(o.choices))
	}
	if r.priorities != nil {
		return r.priorities.choose(o.choices)
	}

	if r.steps >= r.bounds.Steps {
		o.touchAll()
		o.search = nil
		return 0
	}
	if i := slices.IndexFunc(o.choices, choice.isHidden); i >= 0 {
		return i
	}

	r.offers = r.offers[:0]
	for _, c := range o.choices {
		offer := o.offer(c)
		if r.bounds.Unreduced {
			offer.Eager = true
			offer.Mask = orders.Everything
		}
		r.offers = append(r.offers, offer)
	}
	return max(r.search.Choose(r.offers), 0) // A run that the search has no use for still goes on to its end.
}

// differenceFrom describes the first difference between two runs of the same order. It is empty if there is none.
func (r *exploredRun) differenceFrom(other *exploredRun) string {
	for i, s := range r.checksums {
		if i >= len(other.checksums) || s != other.checksums[i] {
			return fmt.Sprintf("two runs of the same order first differ where %s handles %s, at %v",
				s.Path, s.Message, s.At)
		}
	}

	switch {
	case len(r.checksums) != len(other.checksums):
		return fmt.Sprintf("two runs of the same order took %d and %d steps", r.steps, other.steps)
	case (r.err == nil) != (other.err == nil):
		return fmt.Sprintf("the same order has both passed and failed, with %q", errors.Join(r.err, other.err))
	}
	return ""
}

// priorities chooses a random order. It gives each source of steps a random priority, takes the step with the highest,
// and draws that priority again at a few random steps. Unlike a uniform choice, this often leaves one actor far behind
// (Burckhardt, Kothari, Musuvathi, Nagarakatte: A randomized scheduler with probabilistic guarantees, ASPLOS 2010).
type priorities struct {
	random *rand.Rand
	of     map[choice]float64
	redraw float64 // the probability for each step
}

func newPriorities(random *rand.Rand, steps int) *priorities {
	return &priorities{
		random: random,
		of:     make(map[choice]float64),
		redraw: float64(int(1)<<random.IntN(6)) / float64(steps+1),
	}
}

func (p *priorities) choose(choices []choice) int {
	for _, c := range choices {
		if _, known := p.of[c]; !known {
			p.of[c] = p.random.Float64()
		}
	}

	first := slices.MaxFunc(choices, func(a, b choice) int {
		if p.of[a] < p.of[b] {
			return -1
		}
		return 1
	})

	if p.random.Float64() < p.redraw {
		p.of[first] *= p.random.Float64()
	}
	return slices.Index(choices, first)
}
