//go:build check

package released

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// outcome holds the measurements of one simulation.
type outcome struct {
	// These fields are read from the results.
	Valid          checker.Verdict `json:"valid?"`
	StrictFindings []string        `json:"stricter-than-maelstrom"`
	Failures       []checker.Problem
	Net            struct {
		Servers struct {
			PerOperation float64 `json:"msgs-per-op"`
		}
	}
	Workload struct {
		Stable checker.Quantiles `json:"stable-latencies"`
		Lags   checker.Quantiles `json:"realtime-lags"`

		Overlooked any // nil unless the history has a violation that earlier releases report as a finding
	}

	// These fields are computed from the history.
	operations, unanswered, indefinite int
	latencies                          []time.Duration // one for each success, in ascending order
}

// simulate runs a setting with the given eddy program.
func simulate(t *testing.T, eddy string, s setting, seed uint64) *outcome {
	t.Helper()
	command := exec.CommandContext(t.Context(), eddy, slices.Insert(s.args(seed), 1, "--quiet", "--json", "results.json")...)
	command.Dir = t.TempDir()
	defer os.RemoveAll(command.Dir)
	report, exit := command.CombinedOutput() // An invalid run fails too, so the files show whether there is a result.
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s has no result for %s: %v (%v)\n%s", eddy, s.command(seed), err, exit, report)
		}
	}
	var o outcome
	results, err := os.ReadFile(filepath.Join(command.Dir, "results.json"))
	check(err)
	check(json.Unmarshal(results, &o))
	h, _, err := history.ReadFileSharing(filepath.Join(command.Dir, "store", "latest", "history.jsonl"))
	check(err)
	o.count(h)
	return &o
}

// count classifies the operations that are not marked as final. A failed precondition is a correct reply, so it counts
// as a success.
func (o *outcome) count(h history.History) {
	invocations := map[int]history.Op{}
	for _, op := range h {
		if op.Type == history.Invoke {
			invocations[op.Process] = op
		}
		invocation := invocations[op.Process]
		if op.Type == history.Invoke || op.Process == history.Nemesis || invocation.Final {
			continue
		}
		o.operations++
		hasError := func(name string) bool { return bytes.Contains(op.Error, []byte(name)) }
		if op.Type == history.OK || hasError("precondition-failed") || hasError("key-does-not-exist") {
			o.latencies = append(o.latencies, op.Time-invocation.Time)
		}
		if hasError("net-timeout") {
			o.unanswered++
		}
		if op.Type == history.Info {
			o.indefinite++
		}
	}
	slices.Sort(o.latencies)
}

func (o *outcome) percent(count int) float64 {
	return 100 * float64(count) / float64(max(o.operations, 1))
}

// metric is a number for which less is better. It is clearly worse if it exceeds factor times the other value, plus
// the margin.
type metric struct {
	name           string
	factor, margin float64
	of             func(o, other *outcome) float64
}

func (m metric) isWorse(o, other *outcome) bool {
	return m.of(o, other) > m.factor*m.of(other, o)+m.margin
}

var metrics = []metric{
	{verdict, 1, 0, func(o, _ *outcome) float64 {
		return float64(slices.Index([]checker.Verdict{checker.Valid, checker.Unknown, checker.Invalid}, o.Valid))
	}},
	{"findings of --strict", 1, 0, func(o, _ *outcome) float64 {
		findings := len(o.StrictFindings) + len(o.Failures)
		if o.Workload.Overlooked != nil {
			findings++
		}
		return float64(findings)
	}},
	{"failures in %", 1.1, 1, func(o, _ *outcome) float64 { return o.percent(o.operations - len(o.latencies)) }},
	// Clients that wait start fewer operations, which the share of failures does not show.
	{"missing successes in %", 1, 10, func(o, other *outcome) float64 {
		most := max(len(o.latencies), len(other.latencies), 1)
		return 100 * float64(most-len(o.latencies)) / float64(most)
	}},
	{unanswered, 1.2, 2, func(o, _ *outcome) float64 { return float64(o.unanswered) }},
	{"indefinite results in %", 1.3, 0.5, func(o, _ *outcome) float64 { return o.percent(o.indefinite) }},
	{"median latency in ms", 1.3, 2, latency(0.5)},
	{"p99 latency in ms", 1.5, 20, latency(0.99)},
	{"median staleness in ms", 1.3, 20, func(o, _ *outcome) float64 {
		return float64(max(o.Workload.Stable.MedianMs, o.Workload.Lags.MedianMs))
	}},
	{"messages per operation", 1.2, 0.1, func(o, _ *outcome) float64 { return o.Net.Servers.PerOperation }},
}

const (
	verdict    = "verdict (0 is valid, 1 unknown, 2 invalid)"
	unanswered = "unanswered requests"
)

// latency returns the function of a metric for a quantile of the latencies. It takes the same rank in both runs, so
// that a slow success does not count as worse than a failure.
func latency(quantile float64) func(o, other *outcome) float64 {
	return func(o, other *outcome) float64 {
		count := min(len(o.latencies), len(other.latencies))
		if count == 0 {
			return 0
		}
		return o.latencies[int(quantile*float64(count))].Seconds() * 1000
	}
}
