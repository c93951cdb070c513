package sim

import (
	"errors"
	"runtime"
	"slices"
	"sort"
	"time"

	"eddy/internal/pool"
	"eddy/testbench"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// Futures makes futures of a failed run. Up to a time they are the same run; then they continue with other random
// numbers. It makes no run whose result it knows, and ends one as soon as its failure is certain.
type Futures struct {
	options testbench.Options
	config  func() Config
	same    func(*testbench.Outcome) bool
	events  []time.Duration // when something happens in the run; between two of them all futures are the same
	known   map[future]bool // whether they fail

	lasting  *workload.Workload // nil if only a whole run tells whether it fails
	provenAt time.Duration      // when the failed run had failed for certain
}

// future is the nth future from an event on.
type future struct {
	at  time.Duration
	nth int
}

// FuturesOf takes the outcome of the failed run, and a function that returns a configuration for each run. It also
// returns a description of the failure.
func FuturesOf(first *testbench.Outcome, config func() Config) (f *Futures, said string) {
	f = &Futures{options: first.Options, config: config, known: make(map[future]bool)}
	f.same, said = SameFailure(first)
	w, err := f.options.Workloads.Named(f.options.Workload)
	if err != nil || !w.Checker.Lasting || first.Results.Workload == nil || Failure(first) != first.Results.Workload.FailureKind() {
		return f, said
	}
	f.lasting = w
	n := sort.Search(len(first.History)+1, func(n int) bool { return f.failed(first.History[:n]) })
	if n > len(first.History) {
		f.lasting = nil // the operations alone do not prove it
		return f, said
	}
	f.provenAt = first.History[n-1].Time
	return f, said
}

// CertainFrom is a time from which every future fails, 0 if that is not known.
func (f *Futures) CertainFrom() time.Duration { return f.provenAt }

// From tells of up to n futures from a time on whether they fail in the same way, until tell returns false.
func (f *Futures) From(at time.Duration, n int, tell func(fails bool) (goOn bool)) {
	at = f.nextEvent(at)
	var open []int
	for nth := range n {
		fails, known := f.known[future{at, nth}]
		if !known && f.lasting != nil && at > f.provenAt {
			fails, known = true, true
		}
		if !known {
			open = append(open, nth)
		} else if !tell(fails) {
			return
		}
	}
	pool.Do(len(open), runtime.GOMAXPROCS(0), func(i int) bool { return f.fails(at, open[i]) }, func(i int, fails bool) bool {
		f.known[future{at, open[i]}] = fails
		return tell(fails)
	})
}

// nextEvent returns the time of the first event of the run at a time or later.
func (f *Futures) nextEvent(at time.Duration) time.Duration {
	if f.options.Jitter > 0 || !planOf(&f.options).IsZero() || f.options.Ordered() { // there, an event can change what happens before it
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

// futureSeed is the seed of the first future.
const futureSeed = 1

func (f *Futures) fails(at time.Duration, nth int) bool {
	o, c := f.options, f.config()
	o.Branches = append(slices.DeleteFunc(slices.Clone(o.Branches), func(b testbench.Branch) bool { return b.At >= at }),
		testbench.Branch{At: at, Seed: futureSeed + uint64(nth)})
	if f.lasting == nil {
		out := Run(o, c)
		return f.same(&out)
	}
	w := &watch{futures: f, from: at}
	c.Recorder, c.Always = w, w.end
	out := Run(o, c)
	return w.failed || f.same(&out)
}

// failed reports whether a history has failed, however it continues.
func (f *Futures) failed(h history.History) bool {
	nodeOf := f.options.NodeOf()
	r, err := f.lasting.Check(h, checker.Options{NodeOf: nodeOf, ConsistencyModels: f.options.ConsistencyModels, Strict: f.options.Strict})
	return err == nil && r.Workload.Verdict() == checker.Invalid
}

// watch ends a run that has failed.
type watch struct {
	testbench.Discard
	futures *Futures
	from    time.Duration
	history history.History
	due     int // the length of the history at the next check
	failed  bool
}

func (w *watch) Op(op history.Op) {
	if w.history = append(w.history, op); op.Time < w.from || len(w.history) < w.due || op.Type == history.Invoke {
		return
	}
	w.failed = w.futures.failed(w.history)
	w.due = len(w.history) + max(4, len(w.history)/8) // all checks together cost a few times what the last one does
}

var errFailed = errors.New("the run is already certain to fail")

func (w *watch) end() (string, error) {
	if w.failed {
		return "", errFailed
	}
	return "", nil
}
