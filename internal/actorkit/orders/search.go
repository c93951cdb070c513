// Package orders enumerates the orders in which the steps of a deterministic concurrent program can happen, and skips
// those that only swap independent steps. Both [eddy/actor.Explore] and the exhaustive search of the test bench use it.
//
// The search keeps no state of the program. Each run starts from the beginning, and asks [Search.Choose] for every
// step. While a step runs, the program reports what it touches. Two steps are independent if neither writes anything
// that the other touches.
//
// The reduction is dynamic partial-order reduction with source sets (Abdulla, Aronis, Jonsson, Sagonas: Optimal dynamic
// partial order reduction, POPL 2014). An alternative is tried only if a run has shown two dependent steps that could
// have happened the other way round. Sleep sets (Godefroid: Partial-order methods for the verification of concurrent
// systems, 1996) ensure that no two complete runs are equivalent. A run that could continue only as an earlier one did
// is called blocked.
package orders

import (
	"math/rand/v2"
	"slices"
)

// ID identifies a source of steps, such as an actor, or something that steps touch. It must be the same in all runs;
// see [Search.Name].
type ID uint32

// Choice is a step that can happen next.
type Choice struct {
	// ID is the source of the step. Steps with the same ID depend on each other.
	ID ID
	// Eager makes the search try the step wherever it is offered. It is needed for a step that may never happen in a
	// run that does not choose it, such as a fault, because no run would then show what the step depends on.
	Eager bool
	// Mask has a bit for each thing that the step is known to write. [Search.TouchMask] adds more.
	Mask uint64
}

// Search is a depth-first search through the orders of a program. Its zero value is ready for the first run. The
// methods that describe the current step do nothing on a nil Search.
type Search struct {
	path     []point
	depth    int  // number of steps so far in the current run
	replayed int  // number of steps that the current run repeats from the previous one
	open     bool // the current step is new, and has not been analysed yet
	blocked  bool
	diverged bool
	random   *rand.Rand // nil unless the run is a probe

	names   map[[2]ID]ID
	marked  map[ID]bool
	restart bool // the current run has changed marked

	contention map[ID]int // the number of runs that the races for each thing have called for
}

// point is a step of the current run, with its alternatives.
type point struct {
	options []option
	taken   int    // index in options
	ways    int    // number of options that were not asleep
	causes  []int  // earlier steps that made this one possible
	last    bool   // all earlier steps are causes
	before  bitset // all earlier steps that must precede this one
}

func (p *point) step() *option { return &p.options[p.taken] }

func (p *point) find(id ID) *option {
	for i := range p.options {
		if p.options[i].id == id {
			return &p.options[i]
		}
	}
	return nil
}

// option is a choice at a point.
type option struct {
	id      ID
	status  status
	touched footprint // complete if the status is covered, and the option is not the current step
}

type status uint8

const (
	unwanted status = iota // no run has shown that this option leads anywhere new
	wanted                 // a later run will take it
	covered                // a run has taken it here, or earlier with only independent steps in between
)

// want makes a later run take the option, unless it is covered.
func (o *option) want() { o.status = max(o.status, wanted) }

// Choose ends the current step, and returns the index of the next one. It returns -1 if the run is blocked or has
// diverged. Choices are tried in the order in which they are given.
func (s *Search) Choose(choices []Choice) int {
	if s.blocked || s.diverged {
		return -1
	}

	s.endStep(choices)
	if s.depth == len(s.path) && !s.extend(choices) {
		s.blocked = true
		return -1
	}

	p := &s.path[s.depth]
	if !slices.EqualFunc(p.options, choices, func(o option, c Choice) bool { return o.id == c.ID }) {
		s.diverged = true
		return -1
	}

	s.open = s.depth >= s.replayed
	if s.open {
		p.step().status = covered
		p.step().touched = footprint{mask: choices[p.taken].Mask}
		p.causes = p.causes[:0]
		p.last = false
	}
	s.depth++
	return p.taken
}

// extend adds a point to the path. It returns false if all choices are asleep.
func (s *Search) extend(choices []Choice) bool {
	s.path = slices.Grow(s.path, 1)
	p := &s.path[:s.depth+1][s.depth] // This reuses the memory of an earlier run's point.
	p.options = p.options[:0]
	p.ways = 0
	p.taken = -1

	for i, c := range choices {
		o := option{id: c.ID}
		if earlier := s.asleep(c.ID); earlier != nil {
			o = *earlier
		} else {
			p.ways++
			if s.takesLatest(p) {
				p.taken = i
			}
		}
		if c.Eager {
			o.want()
		}
		p.options = append(p.options, o)
	}
	if p.taken < 0 {
		return false
	}

	i := slices.IndexFunc(p.options, func(o option) bool { return o.status == unwanted })
	if i >= 0 && choices[p.taken].Eager && s.random == nil {
		p.options[i].want() // Some run must postpone all eager choices, because others may be offered only then.
	}

	for i := range p.options[:p.taken] { // A probe skips the runs that the search would have made first.
		if o := &p.options[i]; o.status == wanted {
			o.status = covered
			o.touched = footprint{mask: choices[i].Mask}
		}
	}
	s.path = s.path[:s.depth+1]
	return true
}

// takesLatest reports whether the run takes the latest option of p that is not asleep, instead of an earlier one. A
// search takes the first such option, and a probe takes each with the same probability.
func (s *Search) takesLatest(p *point) bool {
	if p.taken < 0 {
		return true
	}
	return s.random != nil && s.random.IntN(p.ways) == 0
}

// asleep returns the option with that ID at the previous point, if it is covered there and independent of the step that
// was taken instead. Otherwise it returns nil.
func (s *Search) asleep(id ID) *option {
	if s.depth == 0 {
		return nil
	}
	previous := &s.path[s.depth-1]
	if o := previous.find(id); o != nil && o.status == covered && !o.dependsOn(previous.step()) {
		return o
	}
	return nil
}

// Barrier makes what happens next a step without alternatives that depends on all others.
func (s *Search) Barrier() {
	if s != nil {
		s.Choose([]Choice{{Mask: Everything}})
		s.AfterAll()
	}
}

// Blocked reports whether every continuation of the current run is equivalent to another run.
func (s *Search) Blocked() bool { return s.blocked }

// Diverged reports whether the program, given the same choices as in an earlier run, has behaved differently. It is
// valid after the run. The search cannot continue then.
func (s *Search) Diverged() bool {
	stoppedEarly := !s.blocked && s.depth < len(s.path)
	return s.diverged || stoppedEarly
}

// Depth returns the number of steps so far in the current run.
func (s *Search) Depth() int {
	if s == nil {
		return 0
	}
	return s.depth
}

// Next ends the current run, and reports whether another one is needed.
func (s *Search) Next() bool {
	s.endStep(nil)
	s.depth = 0
	s.blocked = false
	s.diverged = false
	if s.restart {
		s.path = s.path[:0]
		s.replayed = 0
		s.restart = false
		return true
	}

	for ; len(s.path) > 0; s.path = s.path[:len(s.path)-1] {
		last := &s.path[len(s.path)-1]
		if i := slices.IndexFunc(last.options, func(o option) bool { return o.status == wanted }); i >= 0 {
			last.taken = i
			s.replayed = len(s.path) - 1
			return true
		}
	}
	return false
}

// Probe prepares a random run. It forgets all earlier runs.
func (s *Search) Probe(random *rand.Rand) { *s = Search{random: random} }

// Estimate returns, after a probe, the product of the alternatives at its points. If all choices are eager, the mean
// over many probes converges to the number of runs (Knuth: Estimating the efficiency of backtrack programs, 1975).
func (s *Search) Estimate() float64 {
	product := 1.0
	for i := range s.path {
		product *= float64(s.path[i].ways)
	}
	return product
}

// Name returns the ID of the nth thing that belongs to parent, which is 0 or another result of Name. The result is
// never 0, except on a nil Search. Unlike a counter, it does not depend on the order in which a run creates things.
func (s *Search) Name(parent ID, n int) ID {
	if s == nil {
		return 0
	}

	key := [2]ID{parent, ID(n)}
	id, known := s.names[key]
	if !known {
		if s.names == nil {
			s.names = make(map[[2]ID]ID)
		}
		id = ID(len(s.names) + 1)
		s.names[key] = id
	}
	return id
}

// Mark notes that id has a property, in some run, that makes more steps dependent than the program had assumed. The
// search starts again after this run, and [Search.Marked] then lets the program report the additional dependencies.
func (s *Search) Mark(id ID) {
	if s == nil || s.marked[id] {
		return
	}
	if s.marked == nil {
		s.marked = make(map[ID]bool)
	}
	s.marked[id] = true
	s.restart = true
}

// Marked reports whether any run has called [Search.Mark] for id.
func (s *Search) Marked(id ID) bool { return s != nil && len(s.marked) > 0 && s.marked[id] }

// Restarts reports whether the search will start again after the current run.
func (s *Search) Restarts() bool { return s.restart }

// FirstOpen returns the number of steps before the earliest one with an alternative that is still to be tried. It is
// valid after [Search.Next] has returned true.
func (s *Search) FirstOpen() int {
	return max(0, slices.IndexFunc(s.path, func(p point) bool {
		return slices.ContainsFunc(p.options, func(o option) bool { return o.status == wanted })
	}))
}
