package testbench

import (
	"fmt"
	"math"
	"time"

	"eddy/internal/cluster"
	"eddy/internal/stored/model"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// rateMeter measures whether operations start when they are due. An operation can be delayed for two reasons: the
// test bench was late, or no worker was free.
type rateMeter struct {
	started, stopped time.Duration
	suspended        time.Duration      // total length of the maintenance windows
	freeSince        time.Duration      // time since which at least one worker has been free
	late             cluster.DelayMeter // delays caused by the test bench
	held             cluster.DelayMeter // delays caused by the lack of a free worker
	unscheduled      int                // number of operations that had no due time
	jepsen           bool               // see [Environment.JepsenPace]
}

// jepsenLate returns the average delay with which Jepsen starts an operation, given the mean interval between
// operations. Jepsen's thread sleeps between operations, and the longer it sleeps, the later it wakes up: by 0.13
// ms at 1000 operations per second (from published results), and by 0.25 ms at 200 and 0.4 ms at 100 (from
// recordings).
func jepsenLate(mean time.Duration) time.Duration {
	return time.Duration(0.13 * math.Sqrt(mean.Seconds()*1000) * float64(time.Millisecond))
}

// timerLateMax is how late Go's timers can fire on an idle machine. The JVM's timers are more precise.
const timerLateMax = time.Millisecond

func (m *rateMeter) start(now time.Duration) {
	m.started = now
	m.freeSince = now
}

func (m *rateMeter) stop(now time.Duration) { m.stopped = now }

// freed records that a worker has become free. idle is the number of free workers, including that one.
func (m *rateMeter) freed(now time.Duration, idle int) {
	if idle == 1 {
		m.freeSince = now
	}
}

// begun records the start of an operation that was due at the given time; a negative time means immediately. It
// returns the base time from which the next operation is scheduled.
//
// If a worker was free, the base time is the due time, so that late wake-ups do not lower the rate. At Jepsen's
// pace they do lower it, as they do in Jepsen. If no worker was free, the base time is now, and the run does not
// catch up.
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
	if m.stopped <= m.started+m.suspended {
		return 0
	}
	operations := m.late.Summary().Count + m.held.Summary().Count + int64(m.unscheduled)
	return float64(operations) / (m.stopped - m.started - m.suspended).Seconds()
}

// heldShareMax is the fraction of the run that operations may spend waiting for a free worker before a warning is
// issued.
const heldShareMax = 0.05

// warnings returns warnings about delays that affect the run's metrics. hung is set if requests were never answered or
// the nodes were overloaded, in which case more clients would not help.
func (m *rateMeter) warnings(o *Options, h history.History, clients int, hung bool, added addedDelays) []string {
	var warnings []string
	if late := m.late.Summary(); late.Excessive() {
		warnings = append(warnings, fmt.Sprintf("The test bench started operations late (%v): the machine is too slow "+
			"or too busy for --rate %v with this cluster, and measured latencies may be too high by the same amount.",
			late, o.Rate))
	}

	run := m.stopped - m.started
	held := m.held.Summary().Sum
	// Operations are due at random times, so waiting need not lower the rate.
	fellShort := math.Round(10*m.perSecond())/10 < o.Rate
	if run > 0 && fellShort && held > time.Duration(heldShareMax*float64(run)) {
		text := fmt.Sprintf("The run reached %.1f operations per second instead of --rate %v: "+
			"for %v of %v every client was waiting for a reply.",
			m.perSecond(), o.Rate, report.Brief(held), report.Brief(run))

		timeouts := model.WaitForTimeouts(h, clients)
		if timeouts != "" {
			text += " They mostly waited for " + timeouts + "."
		}
		delayed := added.describe(m.started, m.stopped, held/addedShare, "during the operations")
		if delayed != "" && !hung {
			text += " " + delayed
		}
		if timeouts == "" && !hung {
			text += " Increase --concurrency to sustain the rate."
		}
		warnings = append(warnings, text)
	}
	return warnings
}

// busy returns a warning if a latency misses its target by less than the test bench's own scheduling delay. It
// returns "" if the run already has a warning about that delay.
func (r *Run) busy(results checker.Results, meta report.Meta) string {
	if r.Late.Excessive() || r.Delivery.Excessive() || report.MissedTargets(results, meta) == 0 {
		return ""
	}

	late := max(r.Late.Max, r.Delivery.Max)
	for _, t := range meta.Targets {
		latency, measured := t.Measure(results)
		over := latency - t.Below
		withinDelay := over >= 0 && over < float64(late.Milliseconds())
		if measured && t.IsLatency() && withinDelay {
			return fmt.Sprintf("The %s is %.0f ms above its target, and the test bench was up to %v late: "+
				"the machine was too busy to measure this reliably. Run the test again when it is idle.",
				t.Name, over, report.Brief(late))
		}
	}
	return ""
}

// These are the 99th percentiles of the test bench's own delays above which a missed target, or any result, may be due
// to the machine.
const (
	lateForTargets = 50 * time.Millisecond
	lateForVerdict = 500 * time.Millisecond
)

// NoteLateness sets o.Meta.Busy if the given delays of the test bench were so long that the results say little about
// the nodes. It does not change the verdict.
func (o *Outcome) NoteLateness(late cluster.Delays) {
	const text = "the test ran up to %v behind its schedule, so %s may be due to the machine. " +
		"Run it again on an idle machine, or use the simulator."
	exceededTimeout := late.Excessive() && late.Max > o.Options.RequestTimeout()

	switch {
	case late.P99 > lateForVerdict || exceededTimeout:
		o.Meta.Busy = fmt.Sprintf(text, report.Brief(late.Max), "its latencies, timeouts and verdict")
	case late.P99 > lateForTargets && report.MissedTargets(o.Results, o.Meta) > 0:
		o.Meta.Busy = fmt.Sprintf(text, report.Brief(late.Max), "a missed target")
	}
}
