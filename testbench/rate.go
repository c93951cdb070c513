package testbench

import (
	"fmt"
	"math"
	"time"

	"eddy/testbench/delays"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// rateMeter measures whether operations start when they are due. There are two reasons for a delay: the test bench was
// late, or no worker was free.
type rateMeter struct {
	started, stopped time.Duration
	freeSince        time.Duration     // since when at least one worker has been free
	late             delays.Collection // delays of the test bench
	held             delays.Collection // delays because no worker was free
	unscheduled      int               // operations without a due time
	jepsen           bool              // see [Environment.JepsenPace]
}

// jepsenLate returns how late an operation of Jepsen starts, on average, by the mean time between two. Its thread sleeps
// between them, and wakes up the later the longer it slept: 0.13 ms at 1000 operations a second in published results, 0.25
// ms at 200 and 0.4 ms at 100 in recordings.
func jepsenLate(mean time.Duration) time.Duration {
	return time.Duration(0.13 * math.Sqrt(mean.Seconds()*1000) * float64(time.Millisecond))
}

// timerLateMax is how late timers of Go are on an idle machine. Those of the JVM are more exact.
const timerLateMax = time.Millisecond

func (m *rateMeter) start(now time.Duration) { m.started, m.freeSince = now, now }
func (m *rateMeter) stop(now time.Duration)  { m.stopped = now }

// freed records that a worker became free, after which idle workers are.
func (m *rateMeter) freed(now time.Duration, idle int) {
	if idle == 1 {
		m.freeSince = now
	}
}

// begun records the start of an operation that was due at a time, or at once if that is negative. It returns the time
// from which the next one is scheduled, a mean time later. If a worker was free, that is the due time: else every late
// wake-up would lower the rate. At Jepsen's pace it does. If none was free, it is now: the rate is not made up.
func (m *rateMeter) begun(now, due, mean time.Duration) time.Duration {
	switch {
	case due < 0:
		m.unscheduled++
		return now
	case m.freeSince > due:
		m.held.Add(now - due)
		return now
	}
	m.late.Add(now - due)
	if m.jepsen {
		return max(due+jepsenLate(mean), now-timerLateMax)
	}
	return due
}

func (m *rateMeter) perSecond() float64 {
	if m.stopped <= m.started {
		return 0
	}
	return float64(m.late.Figures().Count+m.held.Figures().Count+int64(m.unscheduled)) / (m.stopped - m.started).Seconds()
}

// heldShareMax is the share of the time that operations may wait for a free worker without a warning.
const heldShareMax = 0.05

// warnings reports delays that affect the measured figures.
func (m *rateMeter) warnings(o *Options) []string {
	var warnings []string
	if late := m.late.Figures(); late.Excessive() {
		warnings = append(warnings, fmt.Sprintf("The test bench started operations late (%v): the machine is too slow or too busy for --rate %v with this cluster, and measured latencies may be too high by the same amount.",
			late, o.Rate))
	}
	if run := m.stopped - m.started; run > 0 && m.held.Figures().Sum > time.Duration(heldShareMax*float64(run)) {
		warnings = append(warnings, fmt.Sprintf("The run reached %.1f operations per second instead of --rate %v: for %v of %v every client was waiting for a reply. Increase --concurrency to keep the rate.",
			m.perSecond(), o.Rate, report.Brief(m.held.Figures().Sum), report.Brief(run)))
	}
	return warnings
}

// busy warns that a latency misses its target by less than the test bench was late, unless there is a warning about
// this already.
func (r *Run) busy(results checker.Results, meta report.Meta) string {
	if r.Late.Excessive() || r.Delivery.Excessive() || report.MissedTargets(results, meta) == 0 {
		return ""
	}
	late := max(r.Late.Max, r.Delivery.Max)
	for _, t := range meta.Targets {
		latency, measured := t.Measure(results)
		if over := latency - t.Below; measured && t.Unit == "ms" && over >= 0 && over < float64(late.Milliseconds()) {
			return fmt.Sprintf("The %s is %.0f ms above its target, and the test bench was up to %v late: the machine was too busy to measure this reliably. Run the test again when it is idle.",
				t.Name, over, report.Brief(late))
		}
	}
	return ""
}

// fewerShareMax is how many operations fewer Maelstrom has had on a laptop than the rate asks for.
const fewerShareMax = 0.18

// near warns that messages per operation meet their target here, but might miss it in Maelstrom.
func near(results checker.Results, meta report.Meta) string {
	for _, t := range meta.Targets {
		if figure, measured := t.Measure(results); measured && t.Unit == "" && figure < t.Below && figure >= t.Below*(1-fewerShareMax) {
			return fmt.Sprintf("The %s are close to the target. Maelstrom may start up to %.0f %% fewer operations. If the nodes send on a timer, they may miss the target there.",
				t.Name, 100*fewerShareMax)
		}
	}
	return ""
}
