package sweeps

import (
	"cmp"
	"context"
	"errors"
	"runtime"
	"strings"
	"time"

	"eddy/internal/actorkit/orders"
	"eddy/internal/base/pool"
	"eddy/internal/base/setting"
	"eddy/internal/bench/ranking"
	"eddy/internal/findings/margin"
	"eddy/internal/nodekit/overrides"
	"eddy/internal/sweeps/search"
	"eddy/internal/workloadkit/caveat"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// Verdict is the summary that is kept of a run. Its JSON form is exchanged only between machines that run the same
// build.
type Verdict struct {
	Seed        uint64           `json:"seed"`
	Failure     string           `json:"failure,omitempty"`  // empty for a valid run
	Trouble     string           `json:"trouble,omitempty"`  // why the run could not be executed
	Vacuous     bool             `json:"vacuous,omitempty"`  // too few requests succeeded for a verdict
	Finding     string           `json:"finding,omitempty"`  // first finding of a valid run
	Missed      []string         `json:"missed,omitempty"`   // targets that a valid run missed
	Untested    []string         `json:"untested,omitempty"` // see [testbench.Outcome]
	Actors      []string         `json:"actors,omitempty"`   // see [report.Meta]
	Status      int              `json:"status,omitempty"`
	Busiest     string           `json:"busiest,omitempty"` // set if any mailbox overflowed; see [ranking.Run]
	Metrics     ranking.Sample   `json:"figures"`           // the metrics of the run
	Extra       ranking.Extra    `json:"extra,omitempty"`
	Types       map[string]int64 `json:"types,omitempty"` // see [testbench.Run]
	Interrupted bool             `json:"-"`
	Elapsed     time.Duration    `json:"-"` // virtual time, or real time for processes

	// Narrow holds the simulated latencies that only just met their targets, in milliseconds, by the targets' names.
	Narrow map[string]float64 `json:"narrow,omitempty"`

	WithoutPauses []checker.Metric `json:"without_pauses,omitempty"` // see [checker.Results]

	Caveats []string `json:"caveats,omitempty"` // see package [caveat]

	Error testbench.CommonError `json:"error,omitzero"` // set only for a vacuous run

	Hottest   string  `json:"hottest,omitempty"` // see [testbench.Actors]
	BusyShare float64 `json:"busy_share,omitempty"`
	Imbalance string  `json:"imbalance,omitempty"`

	Rejecting      string `json:"rejecting,omitempty"` // see [testbench.Actors]
	DeepestWatched int    `json:"deepest_watched,omitempty"`
	Defaults       string `json:"defaults,omitempty"`

	// Unmatched is set if the run failed only because patterns of --actor matched no actor. See [Patterns].
	Unmatched *Unmatched `json:"unmatched,omitempty"`

	Stalled bool `json:"stalled,omitempty"` // the run had stalls of actors or bursts of requests
	Waited  bool `json:"waited,omitempty"`  // see [testbench.Actors]

	Digest uint64 `json:"digest,omitempty"` // see [testbench.Run]
	// Nondeterminism describes how a second run with the same seed differed from this one; see [Sweep.Recheck].
	Nondeterminism string `json:"-"`

	seen *search.Seen // nil unless the search learns from its runs

	// NotStarted is the whole error, with the last output of the node, if the run failed before its first operation.
	NotStarted string `json:"not_started,omitempty"`

	// BadOverride is set if Trouble is due to a value of the flag --actor.
	BadOverride bool `json:"bad_override,omitempty"`
}

// VerdictOf summarises the outcome of the run with the given seed.
func VerdictOf(seed uint64, out *testbench.Outcome) Verdict {
	actors := &out.Run.Actors
	v := Verdict{
		Seed:           seed,
		Failure:        sim.Failure(out),
		Caveats:        caveat.Of(out.Results, out.Meta.Busy),
		Vacuous:        sim.Vacuous(out),
		Status:         out.ExitStatus(),
		Types:          out.Run.Types,
		Metrics:        ranking.Measure(out),
		Extra:          ranking.MeasureExtra(out),
		Interrupted:    out.Interrupted,
		Elapsed:        out.Run.Elapsed,
		Digest:         out.Run.Digest,
		Untested:       out.Untested,
		Stalled:        out.Meta.Stalls != "",
		Actors:         out.Meta.Actors,
		Unmatched:      unmatchedOf(out.Err),
		Waited:         actors.Waited,
		Hottest:        actors.Hottest,
		BusyShare:      actors.BusyShare,
		Imbalance:      actors.Imbalance,
		Rejecting:      actors.Rejecting,
		DeepestWatched: actors.DeepestWatched,
		Defaults:       actors.Defaults,
	}

	if v.Failure == "" || v.Unmatched != nil {
		if len(out.Results.StrictFindings) > 0 {
			v.Finding = out.Results.StrictFindings[0]
		}
		v.Missed = report.Missed(out.Results, out.Meta)
		v.Narrow = narrowOf(out)
		v.WithoutPauses = out.Results.WithoutPauses
	}
	if v.Vacuous {
		v.Error = out.Run.CommonError
	}
	if actors.Refused > 0 {
		v.Busiest = actors.Busiest
	}

	if out.Err != nil {
		// The summary has one line, which includes the first line of a node's standard error.
		text := strings.Replace(setting.Flags(out.Err).Error(), "stderr:\n ", "stderr:", 1)
		v.Trouble, _, _ = strings.Cut(text, "\n")
		v.BadOverride = errors.Is(out.Err, overrides.ErrFlag)
	}
	if out.Err != nil && len(out.History) == 0 && !out.Interrupted && v.Unmatched == nil {
		v.NotStarted = setting.Flags(out.Err).Error()
	}
	return v
}

// Conclude is like [VerdictOf] for a run of s, but first calls [sim.Simulation.RemeasureTargets] if a missed target
// would count in a sweep. attend may be nil.
func Conclude(seed uint64, s sim.Simulation, out *testbench.Outcome, attend func(*testbench.Runner)) Verdict {
	if out.ExitStatus() == 0 && len(out.Meta.ChangedFlags) == 0 {
		s.RemeasureTargets(out, attend)
	}
	return VerdictOf(seed, out)
}

// narrowOf returns the value of [Verdict.Narrow].
func narrowOf(out *testbench.Outcome) map[string]float64 {
	latencies := margin.Narrow(out.Results, out.Meta, out.Meta.Targets)
	if len(latencies) == 0 || len(out.Meta.ChangedFlags) > 0 { // With other flags, a sweep ignores the targets.
		return nil
	}

	byName := make(map[string]float64)
	for _, l := range latencies {
		byName[l.Name] = l.Value
	}
	return byName
}

// Recheck reruns a simulation and describes the difference if the run does not have the given digest. If digest is 0,
// it runs the simulation twice and compares the two runs. It returns "" if the runs are equal or if ctx is cancelled.
func Recheck(ctx context.Context, s sim.Simulation, digest uint64) string {
	config := func() sim.Config {
		c := s.Config(nil)
		c.Attend = func(run *testbench.Runner) {
			if ctx.Err() != nil {
				run.Interrupt()
			}
		}
		return c
	}

	if digest == 0 {
		digest = sim.Run(s.Options, config()).Run.Digest
	}
	return sim.Recheck(digest, s.Options, config)
}

// Failed reports whether the run failed. Vacuous and interrupted runs do not count as failures.
func (v Verdict) Failed() bool { return v.Failure != "" && !v.Vacuous && !v.Interrupted }

// Pool executes jobs, locally or on other machines, and passes their verdicts to take in the same way as [pool.Do].
type Pool func(jobs int, work func(job int) Verdict, take func(job int, v Verdict) (goOn bool)) error

// Cores returns a pool that uses the given number of cores of this machine, or all if n is 0.
func Cores(n int) Pool {
	workers := cmp.Or(n, runtime.GOMAXPROCS(0))
	return func(jobs int, work func(int) Verdict, take func(int, Verdict) bool) error {
		pool.Do(jobs, workers, work, take)
		return nil
	}
}

// InOrder is a [Pool] that executes jobs sequentially on the caller's goroutine.
func InOrder(jobs int, work func(int) Verdict, take func(int, Verdict) bool) error {
	for job := range jobs {
		if !take(job, work(job)) {
			break
		}
	}
	return nil
}

// Runs describes a batch of simulated runs, numbered from 0.
type Runs struct {
	Count int
	Plan  func(run int) sim.Simulation
	On    Pool // nil means all cores of this machine

	Choose  func([]testbench.Choice) int // decides the order of messages; see [sim.Config]
	Steps   *orders.Search               // see [sim.Config]; may be nil
	Learner *search.Search               // learns from the runs; may be nil
	// Bounded interrupts runs that do not finish, because buggy nodes may exchange messages forever.
	Bounded bool
	Until   context.Context // interrupts the runs when it is done; may be nil
}

// Run executes the runs and passes each verdict to take. It stops when take returns false.
func (r Runs) Run(take func(run int, v Verdict) (goOn bool)) error {
	if r.On == nil {
		r.On = Cores(0)
	}
	return r.On(r.Count, r.one, take)
}

// one executes the run with the given number.
func (r Runs) one(run int) Verdict {
	s := r.Plan(run)
	seen := r.Learner.Watch()

	c := s.Config(nil)
	c.Choose = r.Choose
	c.Steps = r.Steps
	if seen != nil {
		c.Recorder = seen
	}

	looks := 0
	c.Attend = func(run *testbench.Runner) {
		looks++
		exceedsBound := r.Bounded && looks == looksMax
		isCancelled := r.Until != nil && r.Until.Err() != nil
		if exceedsBound || isCancelled {
			run.Interrupt()
		}
	}

	if r.Bounded {
		c.PrintedMax = PrintedMax
		// The actor checks would move the run off the thread whose CPU time a hunt measures.
		c.Actors = false
	}

	out := sim.Run(s.Options, c)
	if r.Bounded && out.Interrupted {
		out = checkPrefix(out)
	}
	v := Conclude(s.Options.Seed, s, &out, c.Attend)
	v.seen = seen
	return v
}

// checkPrefix checks the partial history of an interrupted run. If the history is invalid no matter how the run would
// have continued, it returns an outcome with that verdict. Otherwise it returns out unchanged.
func checkPrefix(out testbench.Outcome) testbench.Outcome {
	if w, err := out.Options.Workloads.Named(out.Options.Workload); err != nil || !w.Checker.Lasting {
		return out
	}

	prefix := out.Run
	prefix.Interrupted = false
	checked := testbench.Check(out.Options, prefix, out.Meta)
	if checked.Err != nil || checked.Results.Workload.Verdict() != checker.Invalid {
		return out
	}
	return checked
}

// These are the limits of a bounded run. Both are several times what a soak test run needs. looksMax limits the calls
// of Attend, which occur every few thousand steps. PrintedMax limits the bytes that nodes print, because two leaders of
// the same term send each other ever longer logs.
const (
	looksMax   = 100
	PrintedMax = 64 << 20
)
