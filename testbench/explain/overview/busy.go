package overview

import (
	"cmp"
	"fmt"
	"time"

	"eddy/internal/actorkit/histogram"
	"eddy/internal/text/elide"
	"eddy/testbench/explain/timeline"
	"eddy/trace"
)

// busyTime is the time that one actor spent in its handlers.
type busyTime struct {
	total  time.Duration
	peak   float64       // highest fraction of any one second spent in handlers
	second int           // the second that is being counted
	within time.Duration // busy time so far in that second
}

// add records one handler call. The calls of an actor must be added in
// chronological order.
func (b *busyTime) add(at, took time.Duration) {
	b.total += took
	for second, part := range histogram.BySecond(at, took) {
		if second != b.second {
			b.second, b.within = second, 0
		}
		b.within += part
		b.peak = max(b.peak, min(b.within.Seconds(), 1))
	}
}

// useMetrics raises the busy times computed from the records to the values in
// the nodes' metrics lines, where those are higher. Either source may be
// incomplete. A killed node logs no final line, and the records omit the stdout
// actor, handlers that never return, and the messages that a sampled trace
// leaves out.
func (c *counting) useMetrics(r *trace.Run) error {
	totals := make(map[*actorCount]time.Duration)
	return r.EachMetricsLine(func(line *trace.MetricsLine) error {
		for _, m := range line.Actors {
			a := c.actors[actorKey{line.Node, m.Path}]
			if a == nil {
				continue
			}
			totals[a] += m.Busy
			one := trace.ActorMetrics{Span: max(line.Interval, time.Second), Metrics: m}
			a.busy.total, a.busy.peak = max(a.busy.total, totals[a]), max(a.busy.peak, one.BusyShare())
			if m.Stuck > 0 { // The run continued, although the stuck handler has no record.
				c.to = max(c.to, line.At)
			}
		}
		return nil
	})
}

// An actor is a bottleneck if it is busy for at least bottleneckShare of the
// run or bottleneckPeak of any one second.
const (
	bottleneckShare = 0.3
	bottleneckPeak  = 0.8
)

func isBottleneck(a *ActorSummary) bool {
	return a.Busy >= bottleneckShare || a.BusyPeak >= bottleneckPeak
}

// busier reports whether a is a better candidate for the bottleneck than b.
func busier(a, b *ActorSummary) bool {
	if isBottleneck(a) != isBottleneck(b) {
		return isBottleneck(a)
	}
	return cmp.Or(cmp.Compare(a.Busy, b.Busy), cmp.Compare(a.WaitP99, b.WaitP99)) > 0
}

// bottleneck returns a sentence that names the bottleneck, or says that there is none.
func (s *Summary) bottleneck() string {
	a := s.Busiest
	if a == nil {
		return "No actor is a bottleneck: handlers take no virtual time without a service time, such as --actor '**:service-time=1ms'."
	}
	busy := fmt.Sprintf("busy for %s of the run and %s of its busiest second", percent(a.Busy), percent(a.BusyPeak))
	if !isBottleneck(a) {
		return fmt.Sprintf("No actor is a bottleneck: the busiest, %s %s, was %s.", a.Node, elide.Name(a.Path), busy)
	}
	text := fmt.Sprintf("The bottleneck is %s %s: it was %s, and its messages waited %s at p99.", a.Node, elide.Name(a.Path), busy,
		timeline.Short(a.WaitP99))
	if t := s.BusiestType; t != nil && t.Share < 1 {
		text += fmt.Sprintf(" Messages of type %s took %s of its handler time.", elide.Name(t.Type), percent(t.Share))
	}
	return text
}

func percent(share float64) string { return fmt.Sprintf("%.1f %%", 100*share) }
