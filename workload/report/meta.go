package report

import (
	"math"
	"strings"
	"time"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// Meta holds the information about a run that a report shows in addition to the results.
type Meta struct {
	Workload string
	Engine   string   // what ran the test, such as "built-in bench" or "Maelstrom"; empty for a stored history
	Flags    []string // flags as the user gave them, such as "--node-count", "25"
	Strategy []string // node flags that a challenge selected
	Replay   []string // arguments for eddy sim that reproduce a simulated run
	Dir      string   // directory of the run's files; empty if there are none
	Targets  []Target
	// ChangedFlags lists the flags that differ from the challenge's official flags. If there are any, a report still
	// compares the run with the targets, but [Missed] counts none.
	ChangedFlags  []string
	Warnings      []string // warnings for the user, one sentence each
	Errors        []string // summaries of the error replies to clients, one for each code
	Faults        []string // the faults with their times and nodes, one line each
	MessageFaults []string // summaries of network faults, such as "12 lost in partitions"
	Stalls        string   // describes the stalls of actors and the bursts of requests; empty if there were none

	// Busy, if not empty, explains that the machine was too busy for a meaningful run. The report begins with it.
	Busy string

	// Actors holds sentences about the panics, restarts and rejected messages of the nodes' actors, about input that
	// waited for them, and about the runtime's other warnings.
	Actors []string

	// Running is set together with Interrupted if the run has not ended yet.
	Running bool

	// Strict is set if the run was checked strictly, so that it may be invalid although Maelstrom accepts it.
	Strict bool

	// ShortRecovery is a clause that says that the final reads may begin before the nodes can have converged. It is
	// empty unless that is known. It becomes the doubt about a wrong history.
	ShortRecovery string

	// Logged is set if nodes in the simulator's own process wrote lines with package log or slog.
	Logged bool

	// PowerCuts holds a summary of the power cuts, followed by lines that list the lost writes. Disks is the directory
	// that holds the nodes' saved files; it is empty if they were not saved.
	PowerCuts []string
	Disks     string

	// Cause is a sentence that describes the first thing that went wrong, if it is known. Commands lists commands that
	// show more detail.
	Cause    string
	Commands []string

	// Next lists suggested follow-up commands that inspect the run's files.
	Next []Step

	// Check reruns the checker to recompute chart data that stored results omit; see [ChartSource]. It may be nil.
	Check func(history.History) (checker.Results, error)

	// Interrupted is set if the run was stopped early. Such a run has metrics, but no verdict.
	Interrupted bool

	// NodeOf returns the node of a client process. It is nil if that is not known.
	NodeOf func(process int) string
}

// Step is a command that a report suggests.
type Step struct {
	Purpose string // label of one or two words
	Command string // shell command line
}

// flagLine returns the command's arguments. It quotes those that a shell would split or expand.
func (m Meta) flagLine() string {
	words := make([]string, len(m.Flags))
	for i, arg := range m.Flags {
		words[i] = arg
		if arg == "" || strings.ContainsAny(arg, " \t;&|<>()$`\\\"'*?[{#") {
			words[i] = "'" + strings.ReplaceAll(arg, "'", `'\''`) + "'"
		}
	}
	return strings.Join(words, " ")
}

// Target is an upper bound for a metric. A missed target does not make a run invalid.
type Target struct {
	Name    string  // name of the metric, such as "server messages per op"
	Below   float64 // exclusive upper bound
	Unit    string  // unit of the metric, such as "ms"; may be empty
	Measure func(checker.Results) (metric float64, measured bool)
	// SetBy names who has set the target, if it is not an official one. AddedTo names the official challenge, such as
	// "Fly.io's challenge", if there is one that can be solved without meeting the target.
	SetBy, AddedTo string
	// Allowance is the number of messages or failed operations that a run may have in total, however few operations it
	// has. A slow machine starts fewer operations, which raises a ratio whose numerator depends on time, such as the
	// messages that are sent on a timer. It applies only to the targets of [ServerMessagesPerOp] and [NotOK], and only
	// while the metric is less than ten times its bound. The test bench gives a simulated run no allowance.
	Allowance int

	total func(checker.Results) int // returns the numerator of the metric; nil if Allowance does not apply
}

// allowedFactorMax is the factor by which an allowance may raise a bound. Without it, any node would meet a target in a
// run that is small enough.
const allowedFactorMax = 10

// Result returns the metric that decides whether a run meets the target. That is the one in
// [checker.Results.WithoutPauses] if there is one, and otherwise the run's own.
func (t Target) Result(r checker.Results) (metric float64, measured bool) {
	for _, m := range r.WithoutPauses {
		if m.Name == t.Name {
			return m.Value, true
		}
	}
	return t.Measure(r)
}

// Met reports whether the metric was measured, and is below the bound or within the allowance.
func (t Target) Met(r checker.Results) bool {
	metric, measured := t.Result(r)
	if !measured {
		return false
	}
	if metric < t.Below {
		return true
	}

	hasAllowance := t.Allowance > 0 && t.total != nil && metric < allowedFactorMax*t.Below
	return hasAllowance && t.total(r) <= t.Allowance
}

// IsLatency reports whether the target bounds a time, which pauses, stalls and a busy machine can increase. A workload
// declares such a target by giving it the unit "ms".
func (t Target) IsLatency() bool { return t.Unit == "ms" }

// ServerMessagesPerOp returns a target for the number of messages between nodes per operation.
func ServerMessagesPerOp(below float64) Target {
	return Target{Name: "server messages per op", Below: below, Measure: serverMessagesPerOp, total: serverMessages}
}

func serverMessagesPerOp(r checker.Results) (float64, bool) {
	if r.Net == nil || r.Net.Servers.MsgsPerOp == nil {
		return 0, false
	}
	return float64(*r.Net.Servers.MsgsPerOp), true
}

func serverMessages(r checker.Results) int {
	if r.Net == nil {
		return 0
	}
	return r.Net.Servers.MsgCount
}

// MedianStableLatency returns a target for the median stable latency of broadcast and g-set.
func MedianStableLatency(below time.Duration) Target {
	return stableLatency("median stable latency", below, func(q checker.Quantiles) int64 { return q.MedianMs })
}

// MaxStableLatency returns a target for the maximum stable latency.
func MaxStableLatency(below time.Duration) Target {
	return stableLatency("max stable latency", below, func(q checker.Quantiles) int64 { return q.MaxMs })
}

func stableLatency(name string, below time.Duration, quantile func(checker.Quantiles) int64) Target {
	measure := func(r checker.Results) (float64, bool) {
		q := stableLatencies(r)
		if q == nil {
			return 0, false
		}
		return float64(quantile(*q)), true
	}
	return Target{Name: name, Below: float64(below.Milliseconds()), Unit: "ms", Measure: measure}
}

// stableLatencies returns the quantiles of the stable latencies, or nil if the workload has none.
func stableLatencies(r checker.Results) *checker.Quantiles {
	if s, ok := r.Workload.(checker.StableLatencies); ok {
		return s.StableLatency()
	}
	return nil
}

// NotOK returns a target for the fraction of operations that did not succeed, in parts per million. It ignores
// operations that are allowed to fail, such as the client crashes in the kafka workload.
func NotOK(belowPPM float64) Target {
	return Target{Name: "share not ok", Below: belowPPM, Unit: "ppm", Measure: notOKShare, total: notOKCount}
}

func notOKShare(r checker.Results) (ppm float64, measured bool) {
	invoked, ok := promisedOperations(r)
	allPromised := invoked == r.Stats.Count+openOperations(r)
	if allPromised || invoked <= 0 {
		return 1e6 * (1 - float64(r.Availability.OKFraction)), true
	}
	return 1e6 * float64(invoked-ok) / float64(invoked), true
}

// notOKCount returns the number of operations that should have succeeded and did not. If none succeeded, the number of
// open operations is not known, so it returns a number that exceeds every allowance.
func notOKCount(r checker.Results) int {
	invoked, ok := promisedOperations(r)
	if ok == 0 {
		return math.MaxInt
	}
	return invoked - ok
}

// promisedOperations counts the operations that are not allowed to fail, and those among them that succeeded.
func promisedOperations(r checker.Results) (invoked, ok int) {
	invoked = r.Stats.Count + openOperations(r)
	ok = r.Stats.OKCount
	for _, f := range r.MayFail {
		invoked -= r.Stats.ByF[f].Count
		ok -= r.Stats.ByF[f].OKCount
	}
	return invoked, ok
}
