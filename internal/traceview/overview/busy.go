package overview

import (
	"cmp"
	"fmt"
	"time"

	"eddy/internal/actorkit/actorpath"
	"eddy/internal/base/prose"
	"eddy/internal/logformat/overload"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
	"eddy/workload/report"
)

// pausedIn returns the time under load in which a fault had paused the node within a handler. A short handler may
// only seem to overlap a pause, because the times in the history are slightly late.
func (c *counting) pausedIn(e *trace.Record) (sum time.Duration) {
	for i := 0; i < len(c.pauses) && e.Took >= waitMin; i++ {
		if f := &c.pauses[i]; f.Touches(e.Node) {
			sum += c.load.Overlap(max(e.At, f.From), min(e.At+e.Took, f.Until))
		}
	}
	return sum
}

func (c *counting) addMetrics(line *trace.MetricsLine) error {
	c.work.AddMetrics(line)
	return nil
}

// An actor is a bottleneck if it is busy for at least bottleneckShare of the
// time under load or bottleneckPeak of any one second. The pauses of its node do not count.
const (
	bottleneckShare = 0.3
	bottleneckPeak  = 0.8
)

func isBottleneck(a *ActorSummary) bool { return isBusy(a) && !isWorkerWithoutQueue(a) }

func isBusy(a *ActorSummary) bool {
	hasBusySecond := a.BusyPeak >= bottleneckPeak && a.paused == 0
	return a.working >= bottleneckShare || hasBusySecond
}

// isWorkerWithoutQueue reports whether a is a worker of actor.Do whose jobs did not queue up. A busy worker delays no
// job while another is free. Waking a worker takes time too, so a wait counts only if it exceeds half of a typical job.
func isWorkerWithoutQueue(a *ActorSummary) bool {
	return actorpath.IsWorker(a.Path) && a.WaitP99 <= a.TookP50/2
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

func (s *Summary) hasBottleneck() bool { return s.Busiest != nil && isBottleneck(s.Busiest) }

// bottleneck returns a sentence that names the bottleneck, or says that there is none.
func (s *Summary) bottleneck() string {
	a := s.Busiest
	if a == nil {
		return "No actor is a bottleneck: handlers take no virtual time without a service time," +
			" such as --actor '**:service-time=1ms'."
	}

	name := prose.ShortName(a.Path)
	if warning, blocks := (overload.Cause{Actor: a.Path}).FindBlocking(s.blocking); blocks && isBottleneck(a) {
		return fmt.Sprintf("%s %s blocks: %s. Its handlers took %s of the time under load, and its messages waited %s"+
			" at p99.", a.Node, name, report.OneLine(warning), percent(a.Busy), timeline.Short(a.WaitP99))
	}

	busy := fmt.Sprintf("busy for %s of the time under load and %s of its busiest second",
		percent(a.Busy), percent(a.BusyPeak))
	text := fmt.Sprintf("The bottleneck is %s %s: it was %s, and its messages waited %s at p99.",
		a.Node, name, busy, timeline.Short(a.WaitP99))
	if !isBottleneck(a) {
		text = fmt.Sprintf("No actor is a bottleneck: the busiest, %s %s, was %s.", a.Node, name, busy)
	}

	t := s.BusiestType
	hasPartialShare := t != nil && 0 < t.Share && t.Share < 1
	if a.paused > 0 { // The pause distorts the shares of the types too.
		text += fmt.Sprintf(" That includes %s in which a fault had paused %s.", timeline.Short(a.paused), a.Node)
	} else if isBottleneck(a) && hasPartialShare {
		text += fmt.Sprintf(" Messages of type %s took %s of its handler time.",
			prose.ShortName(t.Type), percent(t.Share))
	}

	if isBusy(a) && isWorkerWithoutQueue(a) {
		text += " It is a worker of actor.Do, and jobs rarely had to wait long for it."
	}
	return text
}

func percent(share float64) string { return fmt.Sprintf("%.1f %%", 100*share) }
