package play

import (
	"errors"
	"iter"
	"time"

	"eddy/internal/explain"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// SeekResult reports the progress of a search for a failing seed.
type SeekResult struct {
	Tried   int      `json:"tried"`
	Seed    *uint64  `json:"seed,omitempty,string"` // the first failing seed; omitted if none was found
	At      int64    `json:"at"`                    // when the failure occurred; 0 if unknown
	Reasons []string `json:"reasons"`
}

// searchFor is how long a search runs before it replies. The page repeats the
// request until the search is over, and can do other work in between.
const searchFor = time.Second

// seek tries consecutive seeds with the request's actions, starting at r.Seed,
// until one fails, all have been tried, or time runs out.
func (b *Bench) seek(r *Request) (any, error) {
	if r.Count < 1 {
		return nil, errors.New("a search needs a number of seeds: specify a count of at least 1")
	}

	found := SeekResult{Reasons: []string{}}
	begun := time.Now()
	for ; found.Tried < r.Count && (found.Tried == 0 || time.Since(begun) < searchFor); found.Tried++ {
		attempt := *r
		attempt.Seed = r.Seed + uint64(found.Tried)
		s, err := b.simulation(&attempt)
		if err != nil {
			return nil, err
		}

		out := sim.Run(s.Options, s.Config(nil))
		if out.Err != nil {
			return nil, out.Err
		}
		if out.Results.Verdict() == checker.Invalid {
			found.Seed = &attempt.Seed
			found.At = int64(wrongFrom(out.Results))
			found.Reasons = []string{report.Reasons(out.Results)}
			found.Tried++
			break
		}
	}
	return found, nil
}

// wrongFrom returns the time of the first operation that proves a failure, such
// as the acknowledgement of a lost value, or 0 if that is unknown.
func wrongFrom(r checker.Results) time.Duration {
	var first time.Duration
	for i := range r.Witnesses {
		at := time.Duration(0)
		switch w := &r.Witnesses[i]; {
		case w.Known != nil:
			at = w.Known.Time
		case len(w.Events) > 0:
			at = w.Events[0].Time
		case w.Invoked != nil:
			at = w.Invoked.Time
		}
		if at > 0 && (first == 0 || at < first) {
			first = at
		}
	}
	return first
}

// Cause reports the moment from which every fork of a failed run fails. Text
// is empty while the search is in progress; repeating the request continues the
// search.
type Cause struct {
	At      int64  `json:"at"` // the earliest such moment found so far, or 0
	Text    string `json:"text"`
	Futures int    `json:"futures"` // number of forked runs tried so far
}

// causeSearch is a search for the cause of a run's failure. It may span several
// requests.
type causeSearch struct {
	run  *recordedRun
	next func() (Cause, bool)
	stop func()
}

// cause finds the moment from which every fork of a failed run fails, as
// `eddy cause` does.
func (b *Bench) cause(r *Request) (any, error) {
	made, err := b.run(r)
	if err != nil {
		return nil, err
	}

	switch {
	case made.outcome.Results.Verdict() != checker.Invalid:
		return nil, errors.New("this run does not fail, so there is nothing to explain: find a failing run first")
	case sim.Vacuous(&made.outcome):
		return nil, errors.New("this run is vacuous (it had nothing to check), and did not fail: " +
			"find a failing run first")
	}
	if made.failure.Text != "" {
		return made.failure, nil
	}

	if b.search.run != made {
		if b.search.run != nil {
			b.search.stop()
		}
		b.search = made.searchCause()
	}

	for begun := time.Now(); ; {
		c, more := b.search.next()
		if more {
			made.failure = c
		}
		if !more || time.Since(begun) > searchFor {
			return made.failure, nil
		}
	}
}

// searchCause starts the search. The search yields its progress after each
// fork, and finally the moment that it found.
func (r *recordedRun) searchCause() causeSearch {
	forks, failure := sim.FuturesOf(&r.outcome, func() sim.Config { return r.simulation.Config(nil) })
	next, stop := iter.Pull(func(yield func(Cause) bool) {
		known := Cause{At: int64(forks.CertainFrom())}
		stopped := false
		tryForks := func(at time.Duration, n int, onResult func(bool) bool) {
			if stopped {
				return
			}

			all := true
			forks.From(at, n, func(fails bool) bool {
				known.Futures++
				all = all && fails
				stopped = stopped || !yield(known)
				return onResult(fails) && !stopped
			})
			if all && (known.At == 0 || int64(at) < known.At) {
				known.At = int64(at)
			}
		}

		found := explain.FindInevitable(sim.LastMoment(r.outcome.History), true, tryForks)
		if !stopped {
			yield(Cause{At: int64(found.From.At), Text: failure + ". " + found.String(), Futures: known.Futures})
		}
	})
	return causeSearch{r, next, stop}
}
