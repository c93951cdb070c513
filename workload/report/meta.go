package report

import (
	"strings"
	"time"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// Meta is what a report says about a run besides its results.
type Meta struct {
	Workload string
	Engine   string   // "built-in bench", "Maelstrom"; empty for a stored history
	Flags    []string // as given, such as "--node-count", "25"
	Strategy []string // flags of the nodes that a challenge chose
	Replay   []string // arguments of eddy sim that repeat a simulated run
	Dir      string   // directory of the run's files; empty if there are none
	Targets  []Target
	// ChangedFlags are flags that differ from those of the challenge. The targets then do not apply.
	ChangedFlags  []string
	Warnings      []string // sentences
	Errors        []string // error replies to clients, by code
	MessageFaults []string // such as "12 lost in partitions"

	// Cause says what went wrong first, in a sentence, if that is known. Commands show more.
	Cause    string
	Commands []string

	// Next lists commands that inspect the files of the run.
	Next []Step

	// Check checks the history again, for charts of stored results; see [ChartSource]. It may be nil.
	Check func(history.History) (checker.Results, error)

	// Interrupted says that the run was interrupted. It has figures, but no verdict.
	Interrupted bool

	// NodeOf returns the node of a client process. It is nil if that is not known.
	NodeOf func(process int) string
}

// Step is a command that a report suggests.
type Step struct {
	Purpose string // one or two words
	Command string // for a shell
}

func (m Meta) flagLine() string { return strings.Join(m.Flags, " ") }

// Target is an upper bound for a figure. A missed target does not make a run invalid.
type Target struct {
	Name    string  // "server messages per op"
	Below   float64 // the bound, exclusive
	Unit    string  // "ms", or nothing
	Measure func(checker.Results) (figure float64, measured bool)
}

// Met reports whether the figure was measured and is below the bound.
func (t Target) Met(r checker.Results) bool {
	figure, measured := t.Measure(r)
	return measured && figure < t.Below
}

// ServerMessagesPerOp is a target for the messages between nodes per operation.
func ServerMessagesPerOp(below float64) Target {
	return Target{Name: "server messages per op", Below: below, Measure: func(r checker.Results) (float64, bool) {
		if r.Net == nil || r.Net.Servers.MsgsPerOp == nil {
			return 0, false
		}
		return float64(*r.Net.Servers.MsgsPerOp), true
	}}
}

// MedianStableLatency is a target for the median stable latency of broadcast and g-set.
func MedianStableLatency(below time.Duration) Target {
	return stableLatency("median stable latency", below, func(q checker.Quantiles) int64 { return q.MedianMs })
}

// MaxStableLatency is a target for the longest stable latency.
func MaxStableLatency(below time.Duration) Target {
	return stableLatency("max stable latency", below, func(q checker.Quantiles) int64 { return q.MaxMs })
}

func stableLatency(name string, below time.Duration, quantile func(checker.Quantiles) int64) Target {
	return Target{Name: name, Below: float64(below.Milliseconds()), Unit: "ms", Measure: func(r checker.Results) (float64, bool) {
		q := stableLatencies(r)
		if q == nil {
			return 0, false
		}
		return float64(quantile(*q)), true
	}}
}

// stableLatencies returns the quantiles of the stable latencies, or nil if the workload has none.
func stableLatencies(r checker.Results) *checker.Quantiles {
	if s, ok := r.Workload.(checker.StableLatencies); ok {
		return s.StableLatency()
	}
	return nil
}

// NotOK is a target for the share of operations that did not succeed, in parts per million. Operations that need not
// succeed do not count, such as the crashes of kafka's clients.
func NotOK(belowPPM float64) Target {
	return Target{Name: "share not ok", Below: belowPPM, Unit: "ppm", Measure: func(r checker.Results) (float64, bool) {
		promised, unpromised := r.Stats.Counts, 0
		for _, f := range r.MayFail {
			unpromised += r.Stats.ByF[f].Count
			promised.OKCount -= r.Stats.ByF[f].OKCount
		}
		completed := r.Stats.Count - unpromised
		if unpromised == 0 || completed <= 0 {
			return 1e6 * (1 - float64(r.Availability.OKFraction)), true
		}
		return 1e6 * float64(completed-promised.OKCount) / float64(completed), true
	}}
}
