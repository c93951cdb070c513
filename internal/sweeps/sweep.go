package sweeps

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"eddy/internal/bench/ranking"
	"eddy/internal/sweeps/search"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
)

// Sweep runs a simulation with consecutive seeds, by default until one run fails.
type Sweep struct {
	Base      sim.Simulation
	First     uint64 // the first seed
	Count     int
	KeepGoing bool // continue after a failure
	Bounded   bool // see [Runs]
	On        Pool // nil means all cores of this machine
	// Alone executes the runs sequentially on the caller's goroutine, and lets the search learn from each run
	// immediately.
	Alone bool

	search *search.Search // nil if the runs differ only in their seeds
	// plans holds the options that were used for each seed. They are kept because a search that learns would plan a
	// different run if it were asked again.
	plans map[uint64]testbench.Options
}

// NewSweep returns a sweep of count runs, planned by the named search strategy and starting at the simulation's seed.
func NewSweep(s sim.Simulation, count int, strategy string) (Sweep, error) {
	chosen, err := search.New(strategy, s.Options)
	plans := make(map[uint64]testbench.Options)
	return Sweep{Base: s, First: s.Options.Seed, Count: count, search: chosen, plans: plans}, err
}

// Planned returns the simulation that the sweep runs for a seed.
func (s Sweep) Planned(seed uint64) sim.Simulation {
	if o, kept := s.plans[seed]; kept {
		return s.Base.With(o)
	}
	if s.search == nil {
		return s.Base.Seeded(seed)
	}
	return s.Base.With(s.search.Plan(int(seed - s.First)))
}

// Result holds the verdicts of a sweep. Each list is sorted by seed.
type Result struct {
	All         []Verdict
	Failures    []Verdict
	Vacuous     []Verdict
	Found       []Verdict // valid runs with a finding that Maelstrom does not check
	Missed      []Verdict // valid runs that missed a target of the challenge
	Valid       []ranking.Sample
	Interrupted bool // the sweep was interrupted before all runs had finished
}

// Run executes the runs and calls took after each one. It stops early if ctx is done. The result depends only on the
// seeds, not on the order in which the runs finish: a sweep that stops at the first failure contains the runs up to the
// lowest failing seed. If no run failed, Run returns an error for a pattern of --actor that matched no actor in any
// run.
func (s Sweep) Run(ctx context.Context, took func(made, failed int)) (r Result, err error) {
	failed := 0
	var patterns Patterns
	err = s.generations(ctx, &r, func(v Verdict) bool {
		if v.Interrupted && ctx.Err() != nil {
			return false
		}

		patterns.Take(&v)
		r.All = append(r.All, v)
		if v.Failed() {
			failed++
		}
		took(len(r.All), failed)
		return ctx.Err() == nil && (s.KeepGoing || failed == 0)
	})

	slices.SortFunc(r.All, bySeed)
	if first := slices.IndexFunc(r.All, Verdict.Failed); !s.KeepGoing && first >= 0 {
		r.All = r.All[:first+1]
	}
	r.classify()

	r.Interrupted = ctx.Err() != nil && len(r.All) < s.Count && (s.KeepGoing || len(r.Failures) == 0)
	if err == nil && len(r.Failures) == 0 && !r.Interrupted {
		err = patterns.Err()
	}
	return r, err
}

// Recheck tests a sweep without failures for determinism by rerunning its first valid run. If the second run differs,
// the run gets a finding or, with [testbench.Options.StrictActors], becomes a failure.
func (s Sweep) Recheck(ctx context.Context, r *Result) {
	i := slices.IndexFunc(r.All, func(v Verdict) bool { return v.Failure == "" })
	if i < 0 || len(r.Failures) > 0 || r.Interrupted || s.Base.Options.NoActorChecks {
		return
	}

	v := &r.All[i]
	v.Nondeterminism = Recheck(ctx, s.Planned(v.Seed), v.Digest)
	if v.Nondeterminism == "" {
		return
	}

	if s.Base.Options.StrictActors {
		v.Failure = checker.NotDeterministic
		v.Status = 1
	} else {
		v.Finding = checker.NotDeterministic + ": " + strings.TrimSuffix(v.Nondeterminism, ".")
	}
	r.classify()
}

// classify sorts the verdicts in All into the other lists.
func (r *Result) classify() {
	*r = Result{All: r.All, Interrupted: r.Interrupted}
	for _, v := range r.All {
		switch {
		case v.Vacuous:
			r.Vacuous = append(r.Vacuous, v)
		case v.Failure != "":
			r.Failures = append(r.Failures, v)
		default:
			r.Valid = append(r.Valid, v.Metrics)
			if len(v.Missed) > 0 {
				r.Missed = append(r.Missed, v)
			}
			if v.Finding != "" {
				r.Found = append(r.Found, v)
			}
		}
	}
}

// Status returns the exit status of the worst failure. It is at least 1 if a run missed a target, or if all runs are
// vacuous.
func (r *Result) Status() int {
	status := 0
	for _, f := range r.Failures {
		status = max(status, f.Status)
	}

	allVacuous := len(r.Valid) == 0 && len(r.Vacuous) > 0
	if allVacuous || len(r.Missed) > 0 {
		status = max(status, 1)
	}
	return status
}

func bySeed(a, b Verdict) int { return cmp.Compare(a.Seed, b.Seed) }

// generations executes the runs in a single batch or, if the search learns, one generation at a time.
func (s Sweep) generations(ctx context.Context, r *Result, take func(Verdict) (goOn bool)) error {
	size := cmp.Or(s.search.Generation(), s.Count)
	if s.Alone {
		s.On = InOrder
		size = cmp.Or(min(s.search.Generation(), 1), s.Count)
	}

	goOn := true
	for begun := 0; begun < s.Count && goOn; begun += size {
		runs := Runs{
			Count:   min(size, s.Count-begun),
			On:      s.On,
			Learner: s.search,
			Bounded: s.Bounded,
			Until:   ctx,
			Plan:    func(run int) sim.Simulation { return s.Planned(s.First + uint64(begun+run)) },
		}
		err := runs.Run(func(run int, v Verdict) bool {
			v.Seed = s.First + uint64(begun+run) // The planned run may use a different seed.
			goOn = take(v)
			return goOn
		})
		if err != nil {
			return err
		}

		if goOn && s.search.Generation() > 0 {
			s.learn(slices.SortedFunc(slices.Values(r.All[begun:]), bySeed))
		}
	}
	return nil
}

// learn passes a generation of runs to the search, in the order of their seeds.
func (s Sweep) learn(generation []Verdict) {
	for _, v := range generation {
		s.plans[v.Seed] = s.Planned(v.Seed).Options
	}
	for _, v := range generation {
		s.search.Learn(s.plans[v.Seed], v.seen)
	}
}
