package sim

import (
	"errors"
	"runtime"
	"slices"
	"sort"
	"time"

	"eddy/internal/base/pool"
	"eddy/testbench"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// Futures explores the forks of a failed run, which the output of eddy cause calls futures. A fork is identical to the
// original run up to a given time, and then continues with different random numbers. Futures skips runs whose results
// it already knows, and stops a run as soon as it is certain to fail.
type Futures struct {
	options testbench.Options
	config  func() Config
	same    func(*testbench.Outcome) bool
	events  []time.Duration // times of the run's events; all branch points between two events give the same forks
	known   map[fork]bool   // whether each fork that has been run failed

	lasting  *workload.Workload // the workload, if a prefix of the history can prove the failure; otherwise nil
	provenAt time.Duration      // when the original run's failure became certain
}

// fork identifies the nth fork that branches off at a given time.
type fork struct {
	at  time.Duration
	nth int
}

// FuturesOf returns the forks of the failed run first, and a description of its failure. The function config must
// return a new configuration on each call.
func FuturesOf(first *testbench.Outcome, config func() Config) (f *Futures, description string) {
	f = &Futures{options: first.Options, config: config, known: make(map[fork]bool)}
	f.same, description = sameFailure(first)

	w, err := f.options.Workloads.Named(f.options.Workload)
	if err != nil || !w.Checker.Lasting {
		return f, description
	}
	if first.Results.Workload == nil || Failure(first) != first.Results.Workload.FailureKind() {
		return f, description
	}

	f.lasting = w
	n := sort.Search(len(first.History)+1, func(n int) bool { return f.failed(first.History[:n]) })
	if n > len(first.History) {
		f.lasting = nil // The history alone does not prove the failure.
		return f, description
	}
	f.provenAt = first.History[n-1].Time
	return f, description
}

// CertainFrom returns a time after which every fork fails, or 0 if no such time is known.
func (f *Futures) CertainFrom() time.Duration { return f.provenAt }

// From evaluates up to n forks that branch off at the given time. For each one, it calls yield with whether the
// fork fails in the same way as the original run. It stops early if yield returns false.
func (f *Futures) From(at time.Duration, n int, yield func(fails bool) (goOn bool)) {
	at = f.nextEvent(at)

	var open []int
	for nth := range n {
		fails, known := f.known[fork{at, nth}]
		if !known && f.lasting != nil && at > f.provenAt {
			fails = true
			known = true
		}
		if !known {
			open = append(open, nth)
		} else if !yield(fails) {
			return
		}
	}

	run := func(i int) bool { return f.fails(at, open[i]) }
	pool.Do(len(open), runtime.GOMAXPROCS(0), run, func(i int, fails bool) bool {
		f.known[fork{at, open[i]}] = fails
		return yield(fails)
	})
}

// nextEvent returns the time of the run's first event at or after the given time.
func (f *Futures) nextEvent(at time.Duration) time.Duration {
	// In these runs, an event can affect what happens before it.
	if f.options.Jitter > 0 || !planOf(&f.options).IsZero() || f.options.Ordered() {
		return at
	}

	if f.events == nil {
		f.events = []time.Duration{0}
		if s, err := Begin(f.options, f.config()); err == nil {
			for s.Step() && (f.lasting == nil || s.Now() <= f.provenAt) {
				if now := s.Now(); now > f.events[len(f.events)-1] {
					f.events = append(f.events, now)
				}
			}
			s.Close()
		}
	}

	if next, _ := slices.BinarySearch(f.events, at); next < len(f.events) {
		return f.events[next]
	}
	return at
}

// forkSeed is the seed of the first fork.
const forkSeed = 1

// fails runs the nth fork that branches off at the given time, and reports whether it fails like the original run.
func (f *Futures) fails(at time.Duration, nth int) bool {
	o := f.options
	c := f.config()
	earlier := slices.DeleteFunc(slices.Clone(o.Branches), func(b testbench.Branch) bool { return b.At >= at })
	o.Branches = append(earlier, testbench.Branch{At: at, Seed: forkSeed + uint64(nth)})
	if f.lasting == nil {
		out := Run(o, c)
		return f.same(&out)
	}

	w := &watch{forks: f, from: at}
	c.Recorder = w
	c.Always = w.end
	out := Run(o, c)
	return w.failed || f.same(&out)
}

// failed reports whether h is invalid regardless of how it continues.
func (f *Futures) failed(h history.History) bool {
	r, err := f.lasting.Check(h, checker.Options{
		NodeOf:            f.options.NodeOf(),
		ConsistencyModels: f.options.ConsistencyModels,
		Strict:            f.options.Strict,
		Lenient:           f.options.Lenient,
	})
	return err == nil && r.Workload.Verdict() == checker.Invalid
}

// watch is a recorder that stops a run as soon as its failure is certain.
type watch struct {
	testbench.Discard
	forks   *Futures
	from    time.Duration
	history history.History
	due     int // length of the history at which the next check is due
	failed  bool
}

func (w *watch) Op(op history.Op) {
	w.history = append(w.history, op)
	if op.Time < w.from || len(w.history) < w.due || op.Type == history.Invoke {
		return
	}

	w.failed = w.forks.failed(w.history)
	w.due = len(w.history) + max(4, len(w.history)/8) // This keeps the total cost to a few times the last check's.
}

var errFailed = errors.New("the run is already certain to fail")

func (w *watch) end() (string, error) {
	if w.failed {
		return "", errFailed
	}
	return "", nil
}
