package stored

import (
	"fmt"
	"math"
	"strconv"

	"eddy/workload/checker"
	"eddy/workload/report"
)

// These are the names of a run's metrics.
const (
	Operations      = "operations"
	OKFraction      = "ok fraction"
	MessagesPerOp   = "server messages per op"
	StableMedianMs  = "median stable latency, ms"
	StableMaxMs     = "max stable latency, ms"
	RequestMedianMs = "median request latency, ms"
	RequestP99Ms    = "p99 request latency, ms"
	PerSecond       = "succeeded a second"

	StalenessMedianMs = "median staleness, ms"
	StalenessMaxMs    = "max staleness, ms"
)

// stalenessIsLowerBound is a key of [Entry.Figures] if the true staleness may be higher than the measured one.
const stalenessIsLowerBound = "staleness is a lower bound"

// metricNames lists the metrics in the order in which a comparison shows them.
var metricNames = []string{
	Operations, OKFraction, MessagesPerOp, StableMedianMs, StableMaxMs, StalenessMedianMs, StalenessMaxMs,
	RequestMedianMs, RequestP99Ms, PerSecond,
}

func metricsOf(r checker.Results) map[string]float64 {
	values := map[string]float64{
		Operations: float64(r.Stats.Count),
		OKFraction: math.Round(float64(r.Availability.OKFraction)*10000) / 10000,
	}

	targets := map[string]report.Target{
		MessagesPerOp:  report.ServerMessagesPerOp(0),
		StableMedianMs: report.MedianStableLatency(0),
		StableMaxMs:    report.MaxStableLatency(0),
	}
	for name, t := range targets {
		if value, known := t.Measure(r); known {
			values[name] = value
		}
	}

	if q := r.Staleness(); q != nil {
		values[StalenessMedianMs] = float64(q.MedianMs)
		values[StalenessMaxMs] = float64(q.MaxMs)
		if r.StalenessIsLowerBound() {
			values[stalenessIsLowerBound] = 1
		}
	}

	if all, known := r.Latencies.Combined(); known {
		values[RequestMedianMs] = all.MedianMs
		values[RequestP99Ms] = all.P99Ms
		if all.PerSecond > 0 {
			values[PerSecond] = all.PerSecond
		}
	}
	return values
}

// Figure formats the named metric, or returns "-" if the run does not have it. A lower bound begins with "≥".
func (r *Entry) Figure(name string) string {
	value, known := r.Figures[name]
	if !known {
		return "-"
	}

	prefix := ""
	if (name == StalenessMedianMs || name == StalenessMaxMs) && r.Figures[stalenessIsLowerBound] != 0 {
		prefix = "≥"
	}
	if value >= 1000 || value <= -1000 {
		return prefix + strconv.FormatFloat(value, 'f', 0, 64) // The 'g' format would give 1.002e+04.
	}
	return prefix + strconv.FormatFloat(value, 'g', 4, 64)
}

// Change holds one metric's formatted values in two runs, and the percentage by which it changed.
type Change struct{ Name, Before, After, Percent string }

// Compare returns a [Change] for each metric that at least one of the two runs has.
func Compare(a, b *Entry) []Change {
	var all []Change
	for _, name := range metricNames {
		before, inA := a.Figures[name]
		after, inB := b.Figures[name]
		if !inA && !inB {
			continue
		}

		change := Change{Name: name, Before: a.Figure(name), After: b.Figure(name)}
		if inA && inB && before != 0 {
			change.Percent = fmt.Sprintf("%+.1f %%", 100*(after-before)/before)
		}
		all = append(all, change)
	}
	return all
}
