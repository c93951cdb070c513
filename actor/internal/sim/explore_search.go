package sim

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"eddy/internal/actorkit/orders"
)

// The systematic search is depth-first, so a large one spends all its runs on the last few steps. Most bugs need only a
// few deviations, at any step. A search that is not over after a few runs therefore pauses for all orders with one
// deviation, and then takes turns with those that have more. A random order accompanies each of these samples.

const (
	smallSearch = 1000 // a search that is complete after this many runs needs no samples
	sampleShare = 10   // each kind of sample may add one run for this many of Bounds.Runs
)

// samples is the state of the orders that are run apart from the systematic search.
type samples struct {
	simple                 *orders.BreadthFirst
	random                 int // the number of random orders so far
	simpleLeft, randomLeft int // the runs that each kind may still use
}

func newSamples(runs int) *samples {
	return &samples{simple: orders.NewBreadthFirst(runs), simpleLeft: runs, randomLeft: runs}
}

func (s *samples) hasSimple() bool { return s.simpleLeft > 0 && s.simple.More() }

func (s *samples) String() string {
	text := fmt.Sprintf("%d random orders passed as well", s.random)
	if n := s.simple.Covered(); n > 0 {
		text += fmt.Sprintf(", and so did every order that deviates from the default at up to %d of its steps", n)
	}
	return text
}

// sample runs the next simple order and a random one, as far as their budgets allow.
func (e *explorer) sample(s *samples) bool {
	e.t.Helper()
	if s.hasSimple() {
		r := e.run(following(s.simple.Order()))
		if !e.passes(r) {
			return false
		}
		s.simple.Advance(r.choices)
		s.simpleLeft -= r.cost()
	}

	if s.randomLeft <= 0 {
		return true
	}
	random := rand.New(rand.NewPCG(uint64(s.random), 0))
	r := e.run(&exploredRun{priorities: newPriorities(random, e.longest)})
	s.random++
	s.randomLeft -= r.cost()
	return e.passes(r)
}

// search runs the orders.
func (e *explorer) search() bool {
	e.t.Helper()
	var search orders.Search
	var r exploredRun
	var gaps []string
	samples := newSamples(e.bounds.Runs/sampleShare + 1)
	races := make(timerRaces)
	spent := 0
	for {
		mustSample := spent >= smallSearch
		for mustSample {
			if !e.sample(samples) {
				return false
			}
			mustSample = samples.hasSimple() && samples.simple.Covered() < 1
		}

		r = exploredRun{
			search:     &search,
			timerRaces: races,
			actors:     r.actors[:0],
			offers:     r.offers,
			order:      r.order[:0],
			choices:    r.choices[:0],
		}
		if !e.searchOnce(&r) {
			return false
		}
		spent += r.cost()

		more := search.Next()
		if !more {
			break
		}
		if spent >= e.bounds.Runs {
			gap := fmt.Sprintf("Bounds.Runs (%d) ended it before it had tried the alternatives at step %d of %d%s",
				e.bounds.Runs, search.FirstOpen()+1, r.steps, r.contention())
			gaps = append(gaps, gap)
			break
		}
	}

	if e.longest > e.bounds.Steps {
		gap := fmt.Sprintf("runs took up to %d steps, and only the first %d (Bounds.Steps) were varied",
			e.longest, e.bounds.Steps)
		gaps = append(gaps, gap)
	}
	if len(gaps) == 0 {
		// The systematic search has tried every order, so samples would only repeat some of them. What may be left are
		// races between the timers of one actor, which no choice of steps covers; see explore_timers.go.
		e.result.NotCovered = races.gap()
		return true
	}

	for samples.hasSimple() || samples.randomLeft > 0 {
		if !e.sample(samples) {
			return false
		}
	}

	e.result.NotCovered = fmt.Sprintf("%s. %v", strings.Join(gaps, ", and "), samples)
	if gap := races.gap(); gap != "" {
		e.result.NotCovered += ". Also, " + gap
	}
	return true
}

// contention names the actor that has made the search large, if there is one.
func (r *exploredRun) contention() string {
	id := r.search.MostContended()
	for _, q := range r.actors {
		if q.ordered.id == id {
			return fmt.Sprintf(" (the most frequent race was for %s)", nameOf(q.actor))
		}
	}
	return ""
}

// searchOnce makes one run of the systematic search.
func (e *explorer) searchOnce(r *exploredRun) bool {
	e.t.Helper()
	e.run(r)
	if !e.passes(r) {
		return false
	}

	switch {
	case r.search.Diverged():
		e.notDeterministic(fmt.Sprintf("two runs took the same %d steps, and then different steps were possible",
			r.search.Depth()))
		return false
	case r.search.Restarts():
		e.result.Orders = 0
	case !r.search.Blocked():
		e.result.Orders++
	}
	e.longest = max(e.longest, r.steps)
	return true
}
