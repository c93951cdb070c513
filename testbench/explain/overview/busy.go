package overview

import (
	"cmp"
	"fmt"
	"time"

	"eddy/testbench/explain/timeline"
	"eddy/trace"
)

// busyTime is the time that one actor spent in its handlers.
type busyTime struct {
	total  time.Duration
	peak   float64       // the largest share of one second
	second int           // the second that is being counted
	within time.Duration // the time in that second
}

// add counts a handler. The handlers of one actor arrive in the order of time.
func (b *busyTime) add(at, took time.Duration) {
	if second := int(at / time.Second); second != b.second {
		b.second, b.within = second, 0
	}
	b.total += took
	b.within += took
	b.peak = max(b.peak, min(b.within.Seconds(), 1))
}

// useMetrics replaces the busy times from the records with those of the nodes' metrics lines, if there are any. They
// also cover the actor stdout, and the messages that a sampled trace leaves out.
func (c *counting) useMetrics(r *trace.Run) error {
	replaced := make(map[*actorCount]bool)
	return r.EachMetricsLine(func(line *trace.MetricsLine) error {
		for _, m := range line.Actors {
			a := c.actors[actorKey{line.Node, m.Path}]
			if a == nil {
				continue
			}
			if !replaced[a] {
				replaced[a], a.busy = true, busyTime{}
			}
			a.busy.total += m.Busy
			a.busy.peak = max(a.busy.peak, min(float64(m.Busy+m.Stuck)/float64(max(line.Interval, time.Second)), 1))
		}
		return nil
	})
}

// An actor is a bottleneck if it is busy for this share of the run, or of one second.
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
		return "No actor is a bottleneck: handlers take no virtual time without --service-time."
	}
	busy := fmt.Sprintf("busy for %s of the run and %s of its busiest second", percent(a.Busy), percent(a.BusyPeak))
	if !isBottleneck(a) {
		return fmt.Sprintf("No actor is a bottleneck: the busiest, %s %s, was %s.", a.Node, a.Path, busy)
	}
	return fmt.Sprintf("The bottleneck is %s %s: it was %s, and its messages waited %s at p99.", a.Node, a.Path, busy,
		timeline.Short(a.WaitP99))
}

func percent(share float64) string { return fmt.Sprintf("%.1f %%", 100*share) }
