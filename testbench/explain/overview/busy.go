package overview

import (
	"cmp"
	"fmt"
	"time"

	"eddy/internal/actorkit/histogram"
	"eddy/internal/model"
	"eddy/internal/text/elide"
	"eddy/testbench/explain/timeline"
	"eddy/trace"
)

// busyTime is the time that one actor spent in its handlers under load.
type busyTime struct {
	total  time.Duration
	paused time.Duration // the part of total in which a fault had paused the node
	peak   float64       // highest fraction of any one second spent in handlers
	second int           // the second that is being counted
	within time.Duration // busy time so far in that second
	ever   bool          // a handler has taken time, even if that was not under load
	stuck  time.Duration // the last time at which the metrics showed a stuck handler
}

// add records one handler call. The calls of an actor must be added in
// chronological order.
func (b *busyTime) add(at, took time.Duration, load model.Period) {
	b.ever, took = b.ever || took > 0, load.Overlap(at, at+took)
	b.total += took
	for second, part := range histogram.BySecond(max(at, load.From), took) {
		if second != b.second {
			b.second, b.within = second, 0
		}
		b.within += part
		b.peak = max(b.peak, min(b.within.Seconds(), 1))
	}
}

// pausedIn returns the time under load in which a fault had paused the node within a handler. A short handler may
// only seem to overlap a pause, because the history has its times a little late.
func (c *counting) pausedIn(e *trace.Record) (sum time.Duration) {
	for i := 0; i < len(c.pauses) && e.Took >= waitMin; i++ {
		if f := &c.pauses[i]; f.Touches(e.Node) {
			sum += c.load.Overlap(max(e.At, f.From), min(e.At+e.Took, f.Until))
		}
	}
	return sum
}

// addMetrics adds the busy times in a line of metrics, in proportion to the part of its interval that was under load.
func (c *counting) addMetrics(line *trace.MetricsLine) error {
	share := float64(c.load.Overlap(line.At-line.Interval, line.At)) / float64(line.Interval)
	for _, m := range line.Actors {
		key := actorKey{line.Node, m.Path}
		b := cmp.Or(c.measured[key], new(busyTime))
		one := trace.ActorMetrics{Span: max(line.Interval, time.Second), Metrics: m}
		b.total, b.peak = b.total+time.Duration(share*float64(m.Busy)), max(b.peak, share*one.BusyShare())
		if c.measured[key], b.ever = b, b.ever || m.Busy > 0; m.Stuck > 0 {
			b.stuck = line.At
		}
	}
	return nil
}

// useMetrics raises the busy times computed from the records to the values in
// the nodes' metrics lines, where those are higher. Either source may be
// incomplete. A killed node logs no final line, and the records omit the stdout
// actor, handlers that never return, and the messages that a sampled trace
// leaves out.
func (c *counting) useMetrics() {
	for key, b := range c.measured {
		if a := c.actors[key]; a != nil {
			a.busy.total, a.busy.peak, a.busy.ever = max(a.busy.total, b.total), max(a.busy.peak, b.peak), a.busy.ever || b.ever
			c.to = max(c.to, b.stuck) // The run continued, although the stuck handler has no record.
		}
	}
}

// An actor is a bottleneck if it is busy for at least bottleneckShare of the
// time under load or bottleneckPeak of any one second. The pauses of its node do not count.
const (
	bottleneckShare = 0.3
	bottleneckPeak  = 0.8
)

func isBottleneck(a *ActorSummary) bool {
	return a.working >= bottleneckShare || a.BusyPeak >= bottleneckPeak && a.paused == 0
}

// busier reports whether a is a better candidate for the bottleneck than b.
func busier(a, b *ActorSummary) bool {
	if isBottleneck(a) != isBottleneck(b) {
		return isBottleneck(a)
	}
	if isBottleneck(a) && a.paused+b.paused > 0 {
		return a.working > b.working
	}
	return cmp.Or(cmp.Compare(a.Busy, b.Busy), cmp.Compare(a.WaitP99, b.WaitP99)) > 0
}

// bottleneck returns a sentence that names the bottleneck, or says that there is none.
func (s *Summary) bottleneck() string {
	a := s.Busiest
	if a == nil {
		return "No actor is a bottleneck: handlers take no virtual time without a service time, such as --actor '**:service-time=1ms'."
	}
	busy := fmt.Sprintf("busy for %s of the time under load and %s of its busiest second", percent(a.Busy), percent(a.BusyPeak))
	text := fmt.Sprintf("The bottleneck is %s %s: it was %s, and its messages waited %s at p99.", a.Node, elide.Name(a.Path), busy,
		timeline.Short(a.WaitP99))
	if !isBottleneck(a) {
		text = fmt.Sprintf("No actor is a bottleneck: the busiest, %s %s, was %s.", a.Node, elide.Name(a.Path), busy)
	}
	if a.paused > 0 { // The pause distorts the shares of the types too.
		text += fmt.Sprintf(" That includes %s in which a fault had paused %s.", timeline.Short(a.paused), a.Node)
	} else if t := s.BusiestType; isBottleneck(a) && t != nil && 0 < t.Share && t.Share < 1 {
		text += fmt.Sprintf(" Messages of type %s took %s of its handler time.", elide.Name(t.Type), percent(t.Share))
	}
	return text
}

func percent(share float64) string { return fmt.Sprintf("%.1f %%", 100*share) }
