package sim

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"eddy/internal/crash"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// CouldNotRun is the [Failure] of a run that could not be made, for example because a node did not answer init. Smaller
// runs of the same nodes fail like it, so there is nothing to shrink.
const CouldNotRun = "could not run"

// TooMuchWork is the [Failure] of a run that was stopped, and had not failed in another way; see [testbench.Storm].
const TooMuchWork = "the nodes did too much work"

// Failure describes in a few words the most serious problem of a run. It is empty for a valid run. Runs with the same
// description fail in the same way.
func Failure(o *testbench.Outcome) string {
	r := o.Results
	switch {
	case o.Err != nil:
		return CouldNotRun
	case r.Valid == checker.Valid:
		return ""
	case len(r.Problems) > 0 && strings.HasPrefix(r.Problems[0].Kind, checker.InvariantPrefix):
		return r.Problems[0].Kind + " is broken"
	case r.Workload != nil && r.Workload.Verdict() == checker.Invalid:
		return r.Workload.FailureKind()
	case len(r.Problems) > 0 && r.Problems[0].BreaksActorRule():
		return "an actor broke a rule: " + r.Problems[0].Kind
	case len(r.Problems) > 0 && r.Problems[0].Kind == checker.Exit:
		return "a node exited"
	case len(r.Problems) > 0 && r.Problems[0].Kind == checker.NoProgress:
		return "a node made no progress"
	case len(r.Problems) > 0:
		return "a node broke the protocol: " + r.Problems[0].Kind
	case r.Stats.Valid == checker.Invalid:
		return stuck(&r)
	case r.Availability.Valid == checker.Invalid:
		return "too few operations succeeded"
	case r.Stopped:
		return TooMuchWork
	}
	return "nothing to judge"
}

// Origin tells failures of one [Failure] apart, so that shrinking keeps to the one it began with: by the crash of a
// node before it, and by whether a sum is too high or too low.
func Origin(o *testbench.Outcome) string {
	origin := ""
	for _, p := range o.Results.Problems {
		if p.Kind == checker.Exit {
			what, where, _ := strings.Cut(crash.Reason(p.Stderr), ", at ")
			origin = strings.Map(func(r rune) rune {
				if r >= '0' && r <= '9' {
					return -1 // a value has many lengths
				}
				return r
			}, what) + where
			break
		}
	}
	if w := o.Results.Witnesses; len(w) > 0 && w[0].Kind == checker.WrongSum && strings.Contains(w[0].Note, " more than ") {
		origin += " too high"
	}
	return origin
}

// Vacuous reports whether a run proved nothing: no check failed, but no operation of some kind succeeded, or the
// successful ones are not enough for a verdict. This happens in short runs whose nodes are down or paused most of the
// time, in ordered runs, which have few operations, and in other runs with too few.
func Vacuous(o *testbench.Outcome) bool {
	r := o.Results
	return o.Err == nil && !o.Interrupted && !r.Stopped && r.Valid != checker.Valid &&
		(len(o.Options.Nemesis) > 0 || o.Options.Loss > 0 || len(o.Options.Actions) > 0 || o.Options.Ordered() || o.Run.Stalls.Count > 0 && !o.Run.CommonError.Persistent || tooFew(&r)) &&
		(r.Workload == nil || r.Workload.Verdict() != checker.Invalid) &&
		r.Availability.Valid != checker.Invalid && len(r.Problems) == 0
}

// fewMax is how many operations of a kind are too few for a verdict. Of 50 compare-and-sets of random values that
// lin-kv makes, all fail once in 100,000 runs.
const fewMax = 50

// tooFew reports whether the run has no verdict, or an operation never succeeded, only because there were few
// operations.
func tooFew(r *checker.Results) bool {
	w, knows := r.Workload.(interface{ TooFew() bool })
	if !knows || !w.TooFew() || r.Unjudged != "" {
		return false
	}
	for _, counts := range r.Stats.ByF {
		if counts.Count > fewMax && (counts.OKCount == 0 || r.Workload.Verdict() == checker.Unknown) {
			return false
		}
	}
	return true
}

func stuck(r *checker.Results) string {
	for _, f := range slices.Sorted(maps.Keys(r.Stats.ByF)) {
		if r.Stats.ByF[f].Valid == checker.Invalid && !slices.Contains(r.MayFail, f) {
			return "not one " + f + " succeeded"
		}
	}
	return "an operation never succeeded"
}

// LastMoment returns the time of the last operation or fault before the final reads. Final reads show what is lost, but
// cannot cause it.
func LastMoment(h history.History) time.Duration {
	var last time.Duration
	for _, op := range h {
		if !op.Final {
			last = max(last, op.Time)
		}
	}
	return last
}

// finalReads returns the index of the first final read. If the workload marks none as final, these are the reads after
// the last operation of another kind.
func finalReads(h history.History) int {
	if first := slices.IndexFunc(h, func(op history.Op) bool { return op.Final }); first >= 0 {
		return first
	}
	end := len(h)
	for end > 0 && h[end-1].F == h[len(h)-1].F {
		end--
	}
	return end
}

// misses reports whether a value is missing from the last read of any client. A checker's verdict is not enough: it may
// depend on which node is read last.
func misses(h history.History, value json.RawMessage) bool {
	missing := make(map[int]bool)
	for _, op := range h[finalReads(h):] {
		var shown []json.RawMessage
		if op.Type == history.OK && json.Unmarshal(op.Whole(), &shown) == nil {
			missing[op.Process] = !slices.ContainsFunc(shown, func(v json.RawMessage) bool { return bytes.Equal(v, value) })
		}
	}
	return slices.Contains(slices.Collect(maps.Values(missing)), true)
}

// SameFailure returns a function that reports whether an outcome fails like the first, and a description of the
// failure. If the first run lost a value, the same value must be missing at the end. Otherwise [Failure] must be the
// same.
func SameFailure(first *testbench.Outcome) (same func(*testbench.Outcome) bool, said string) {
	failure := Failure(first)
	w := first.Results.FirstLost()
	if w == nil || !misses(first.History, w.Value) {
		return func(out *testbench.Outcome) bool { return Failure(out) == failure }, failure
	}
	return func(out *testbench.Outcome) bool { return out.Err == nil && misses(out.History, w.Value) }, fmt.Sprintf("value %s is missing at the end", w.Value)
}
