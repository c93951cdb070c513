package cluster

import (
	"fmt"
	"time"

	"eddy/internal/actorkit/histogram"
	"eddy/workload/report"
)

// This file measures how far the test bench falls behind its schedule, because such delays distort the metrics of
// a run.

// DelayMeter collects delays. The zero value is empty.
type DelayMeter struct{ counts *histogram.Histogram } // counts is nil until it is first used

func (l *DelayMeter) delays() *histogram.Histogram {
	if l.counts == nil {
		l.counts = new(histogram.Histogram)
	}
	return l.counts
}

// Add records a delay. A negative delay counts as 0.
func (l *DelayMeter) Add(late time.Duration) { l.delays().Add(late) }

// Merge adds the delays of another collection.
func (l *DelayMeter) Merge(other *DelayMeter) { l.delays().Merge(other.delays()) }

// Delays holds the metrics that summarise a collection of delays. P50 and P99 are accurate to within 6%.
type Delays struct {
	Count              int64
	Sum, P50, P99, Max time.Duration
}

// Delays above these bounds distort the metrics of a network whose latencies are in the range of milliseconds.
const (
	latenessP99Max = 10 * time.Millisecond
	latenessMaxMax = 100 * time.Millisecond
)

// Excessive reports whether the delays are large enough to distort the metrics of a run.
func (f Delays) Excessive() bool {
	return f.Count > 0 && (f.P99 > latenessP99Max || f.Max > latenessMaxMax)
}

// String formats the summary for use in a warning.
func (f Delays) String() string {
	return fmt.Sprintf("median %v, p99 %v, max %v, count %d",
		report.Brief(f.P50), report.Brief(f.P99), report.Brief(f.Max), f.Count)
}

// Summary returns a summary of the delays.
func (l *DelayMeter) Summary() Delays {
	d := l.delays()
	return Delays{Count: d.Count, Sum: d.Sum, P50: d.Quantile(0.5), P99: d.Quantile(0.99), Max: d.Max}
}
