package sim

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"eddy/internal/logformat/crash"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// CouldNotRun is the [Failure] of a run that could not be executed, for example because a node did not reply to
// init. Smaller runs of the same nodes fail in the same way, so there is nothing to shrink.
const CouldNotRun = "could not run"

// TooMuchWork is the [Failure] of a run that was stopped for doing too much work and had not failed in any other
// way; see [testbench.Storm].
const TooMuchWork = "the nodes did too much work"

// Blocked is the [Failure] of a run in which a handler has not returned. Each repetition of such a run would wait for
// seconds and leave a goroutine behind, so it is not shrunk.
const Blocked = brokenRule + checker.BlockedHandler

// brokenRule begins the [Failure] of a run that breaks a rule for actors.
const brokenRule = "an actor broke a rule: "

// Failure describes in a few words the most serious problem of a run. It is empty for a valid run. Runs with the same
// description fail in the same way.
func Failure(o *testbench.Outcome) string {
	r := o.Results.Regrouped()

	switch {
	case o.Err != nil:
		return CouldNotRun
	case r.Verdict() == checker.Valid:
		return ""
	case r.SharedVariable != "":
		return "the nodes share a variable"
	case len(r.Problems) > 0 && strings.HasPrefix(r.Problems[0].Kind, checker.InvariantPrefix):
		return r.Problems[0].Kind + " is broken"
	case r.Workload != nil && r.Workload.Verdict() == checker.Invalid:
		return r.Workload.FailureKind()
	case len(r.Problems) > 0 && r.Problems[0].BreaksActorRule():
		return brokenRule + r.Problems[0].Kind
	case len(r.Problems) > 0 && r.Problems[0].Kind == checker.Exit:
		return "a node exited"
	case len(r.Problems) > 0 && r.Problems[0].Kind == checker.NoProgress:
		return "a node made no progress"
	case len(r.Problems) > 0:
		return "a node broke the protocol: " + r.Problems[0].Kind
	case len(r.Failures) > 0 && r.Failures[0].Kind == checker.Panic:
		return "an actor panicked"
	case len(r.Failures) > 0 && r.Failures[0].BreaksActorRule():
		return brokenRule + r.Failures[0].Kind
	case len(r.Failures) > 0:
		return "a " + r.Failures[0].Kind
	case r.Stats.Valid == checker.Invalid:
		return stuck(&r)
	case r.Availability.Valid == checker.Invalid:
		return "too few operations succeeded"
	case r.Stopped:
		return TooMuchWork
	}
	return "nothing to judge"
}

// Origin distinguishes between failures that have the same [Failure] description, so that shrinking stays with the
// failure that it started from. The result is based on the reason for any node crash, on the position of a panic or of
// a send of shared memory that alone has failed the run, and on whether a wrong sum is too high or too low.
func Origin(o *testbench.Outcome) string {
	origin := ""
	if r := &o.Results; r.Valid == checker.Valid && len(r.Failures) > 0 {
		origin = r.Failures[0].About
	}
	for _, p := range o.Results.Problems {
		if p.Kind == checker.Exit {
			what, where, _ := strings.Cut(crash.Reason(p.Stderr), ", at ")
			origin = strings.Map(dropDigit, what) + where // The values in the message vary between runs.
			break
		}
	}

	w := o.Results.Witnesses
	if len(w) > 0 && w[0].Kind == checker.WrongSum && strings.Contains(w[0].Note, " more than ") {
		origin += " too high"
	}
	return origin
}

// dropDigit is a mapping for [strings.Map] that removes digits.
func dropDigit(r rune) rune {
	if r >= '0' && r <= '9' {
		return -1
	}
	return r
}

// Vacuous reports whether a run proved nothing: no check failed, but some kind of operation never succeeded, or too
// few operations succeeded for a verdict. This happens in short runs whose nodes are down or paused most of the
// time, and in runs that have few operations, such as ordered runs.
func Vacuous(o *testbench.Outcome) bool {
	r := o.Results
	if o.Err != nil || o.Interrupted || r.Stopped || r.Verdict() == checker.Valid || r.SharedVariable != "" {
		return false
	}

	faulty := len(o.Options.Nemesis) > 0 || o.Options.Loss > 0 || len(o.Options.Actions) > 0
	stalled := o.Run.Stalls.Count > 0 && !o.Run.CommonError.Persistent
	excused := faulty || o.Options.Ordered() || stalled || tooFew(&r)
	if !excused {
		return false
	}

	wrong := r.Workload != nil && r.Workload.Verdict() == checker.Invalid
	return !wrong && r.Availability.Valid != checker.Invalid && len(r.Problems)+len(r.Failures) == 0
}

// fewMax is the largest number of operations of one kind that is still considered too few for a verdict. In lin-kv,
// 50 compare-and-set operations with random values all fail in only one run in 100,000.
const fewMax = 50

// tooFew reports whether a small number of operations is the only reason why the run has no verdict or why some
// kind of operation never succeeded.
func tooFew(r *checker.Results) bool {
	w, ok := r.Workload.(interface{ TooFew() bool })
	if !ok || !w.TooFew() || r.Unjudged != "" {
		return false
	}

	for _, counts := range r.Stats.ByF {
		if counts.Count > fewMax && (counts.OKCount == 0 || r.Workload.Verdict() == checker.Unknown) {
			return false
		}
	}
	return true
}

// stuck returns the [Failure] of a run in which some kind of operation never succeeded.
func stuck(r *checker.Results) string {
	for _, f := range slices.Sorted(maps.Keys(r.Stats.ByF)) {
		if r.Stats.ByF[f].Valid == checker.Invalid && !slices.Contains(r.MayFail, f) {
			return "not one " + f + " succeeded"
		}
	}
	return "an operation never succeeded"
}

// LastMoment returns the time of the last operation or fault before the final reads. Final reads can reveal data
// loss, but cannot cause it.
func LastMoment(h history.History) time.Duration {
	var last time.Duration
	for _, op := range h {
		if !op.Final {
			last = max(last, op.Time)
		}
	}
	return last
}

// finalReads returns the index of the first final read. If the workload marks no operation as final, the final
// reads are taken to be the reads that follow the last operation of any other kind.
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

// misses reports whether value is missing from the last read of any client. The checker's verdict is not sufficient
// for this, because it may depend on which node is read last.
func misses(h history.History, value json.RawMessage) bool {
	isValue := func(v json.RawMessage) bool { return bytes.Equal(v, value) }
	missing := make(map[int]bool)
	for _, op := range h[finalReads(h):] {
		var shown []json.RawMessage
		if op.Type == history.OK && json.Unmarshal(op.Whole(), &shown) == nil {
			missing[op.Process] = !slices.ContainsFunc(shown, isValue)
		}
	}
	return slices.Contains(slices.Collect(maps.Values(missing)), true)
}

// sameFailure returns a function that reports whether an outcome fails in the same way as first, and a description
// of that failure. If first lost a value, the same value must be missing at the end. Otherwise both outcomes must
// have the same [Failure].
func sameFailure(first *testbench.Outcome) (same func(*testbench.Outcome) bool, description string) {
	failure := Failure(first)
	w := first.Results.FirstLost()
	if w == nil || !misses(first.History, w.Value) {
		return func(out *testbench.Outcome) bool { return Failure(out) == failure }, failure
	}

	same = func(out *testbench.Outcome) bool { return out.Err == nil && misses(out.History, w.Value) }
	return same, fmt.Sprintf("value %s is missing at the end", w.Value)
}
