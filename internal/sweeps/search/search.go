package search

import (
	"math/rand/v2"
	"strings"

	"eddy/internal/base/setting"
	"eddy/internal/findings/goroutines"
	"eddy/testbench"
)

// Search plans the runs of a sweep. A nil *Search behaves like a strategy that does not learn.
type Search struct {
	options testbench.Options // the base options, including the first seed
	plan    func(i int) testbench.Options
	learns  *corpus // nil if the strategy does not learn
}

// These are the names of the strategies.
const (
	Mixed      = "mixed"
	Random     = "random"
	Swarm      = "swarm"
	Priorities = "priorities"
	Coverage   = "coverage"
	// AllOrders names the exhaustive search, which [New] does not accept; see [Exhaustive].
	AllOrders = "exhaustive"
)

// Names returns the names of the strategies that [New] accepts.
func Names() []string { return []string{Mixed, Random, Swarm, Priorities, Coverage} }

// New returns the strategy with the given name. Its first run uses o.Seed.
func New(name string, o testbench.Options) (*Search, error) {
	s := &Search{options: o}
	switch name {
	case Random, "":
		s.plan = s.seeded
	case Mixed:
		s.plan = func(i int) testbench.Options { return mixed(paused(s.seeded(i)), i) }
	case Swarm:
		s.plan = func(i int) testbench.Options { return swarm(paused(s.seeded(i)), i) }
	case Priorities:
		s.plan = func(i int) testbench.Options { return preempted(paused(s.seeded(i))) }
	case Coverage:
		s.learns = newCorpus()
		s.plan = func(i int) testbench.Options { return s.learns.plan(paused(s.seeded(i)), i) }
	default:
		return nil, setting.Errorf("{search} %s: expected one of %s", name, strings.Join(Names(), ", "))
	}
	return s, nil
}

// Plan returns the options of run i. If the strategy learns, [Search.Learn] must already have been called for all runs
// of earlier generations.
func (s *Search) Plan(i int) testbench.Options { return s.plan(i) }

// Generation returns the number of runs that are planned before the strategy learns from their results, or 0 if it does
// not learn. Learning in batches keeps the plans deterministic; learning from each run as it finishes would make them
// depend on the machine.
func (s *Search) Generation() int {
	if s == nil || s.learns == nil {
		return 0
	}
	return generation
}

// Watch returns a recorder that observes one run for [Search.Learn], or nil if the strategy does not learn.
func (s *Search) Watch() *Seen {
	if s == nil || s.learns == nil {
		return nil
	}
	return newSeen()
}

// Learn updates the strategy with the observations of a run. The caller must pass runs in the order in which they were
// planned.
func (s *Search) Learn(o testbench.Options, seen *Seen) {
	if s != nil && s.learns != nil {
		s.learns.learn(o, seen)
	}
}

func (s *Search) seeded(i int) testbench.Options {
	o := s.options
	o.Seed += uint64(i)
	return o
}

// draws returns the source of randomness for planning a run. stream makes it independent of the sources that the run
// itself and other strategies use.
func draws(o *testbench.Options, stream uint64) *rand.Rand {
	return rand.New(rand.NewPCG(o.Seed, stream))
}

const (
	ofSwarm uint64 = 0x5eed_0001 + iota
	ofPriorities
	ofCoverage
	ofPauses
)

// preemptionsMax is the maximum number of links that a run delays. Most ordering bugs need only one or two.
const preemptionsMax = 4

// preempted chooses a random number of links to delay.
func preempted(o testbench.Options) testbench.Options {
	o.Preempt = 1 + draws(&o, ofPriorities).IntN(preemptionsMax)
	return o
}

// paused randomly chooses how the goroutines of simulated programs are paused, unless the user has changed the default.
// Eddy's own nodes are never paused in this way.
func paused(o testbench.Options) testbench.Options {
	if o.Pauses == goroutines.PausesOften {
		ways := [...]string{goroutines.PausesOften, goroutines.PausesRarely, goroutines.PausesByPriority}
		o.Pauses = ways[draws(&o, ofPauses).IntN(len(ways))]
	}
	return o
}
