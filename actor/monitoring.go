package actor

import (
	"time"

	"eddy/actor/internal/monitor"
)

// Metrics describe what one actor did during an interval; see [MeterTo].
type Metrics struct {
	Path    string        `json:"actor"`
	Handled int64         `json:"handled,omitempty"` // number of messages, timers and replies, even late ones
	Busy    time.Duration `json:"busy_ns,omitempty"` // wall-clock time spent in handlers, including a running one
	Depth   int           `json:"depth,omitempty"`   // messages in the mailbox at the end of the interval
	Deepest int           `json:"deepest,omitempty"` // high-water mark of the mailbox during the interval

	// WaitP50, WaitP99 and WaitMax are the median, 99th percentile and maximum of the time that messages spent in the
	// mailbox. Above a few hundred messages per interval, they are estimated from a sample.
	WaitP50 time.Duration `json:"wait_p50_ns,omitempty"`
	WaitP99 time.Duration `json:"wait_p99_ns,omitempty"`
	WaitMax time.Duration `json:"wait_max_ns,omitempty"`

	Rejected int64         `json:"rejected,omitempty"` // messages that were rejected or dropped
	Restarts int64         `json:"restarts,omitempty"`
	Stuck    time.Duration `json:"stuck_ns,omitempty"` // a handler has been running for at least this long

	// Types lists the handlers that returned in the interval by the type of their message, with the largest time first.
	// It is nil if there were none, and is a pointer so that Metrics are comparable. Above a few thousand messages per
	// interval, the numbers are estimated from a sample.
	Types *[]TypeMetrics `json:"types,omitempty"`
}

// TypeMetrics describe the handlers of one type of message; see [Metrics].
type TypeMetrics struct {
	Type    string        `json:"type"`    // the name of the message, as in a trace
	Handled int64         `json:"handled"` // number of handlers that returned
	Busy    time.Duration `json:"busy_ns"` // wall-clock time spent in those handlers
}

// Metering reports the [Metrics] of the actors of one or more live systems at regular intervals; see [WithMetering].
//
// Each actor keeps its own counts. Once per interval the Metering's goroutine takes the counts of the idle actors
// without waking them, waits briefly for those of the busy ones, and reports what it has. An actor that is in the same
// handler for a whole interval is reported as stuck.
type Metering struct{ inner *monitor.Metering }

// MeterTo starts a Metering that calls report once per interval, from one goroutine, with the metrics of all actors
// sorted by path. If report is still running when the next call is due, that call covers both intervals.
func MeterTo(every time.Duration, report func(interval time.Duration, actors []Metrics)) *Metering {
	return &Metering{monitor.MeterTo(every, func(interval time.Duration, measured []monitor.Metrics) {
		actors := make([]Metrics, len(measured))
		for i, m := range measured {
			actors[i] = metricsOf(m)
		}
		report(interval, actors)
	})}
}

func metricsOf(m monitor.Metrics) Metrics {
	out := Metrics{
		Path:     m.Path,
		Handled:  m.Handled,
		Busy:     m.Busy,
		Depth:    m.Depth,
		Deepest:  m.Deepest,
		WaitP50:  m.WaitP50,
		WaitP99:  m.WaitP99,
		WaitMax:  m.WaitMax,
		Rejected: m.Rejected,
		Restarts: m.Restarts,
		Stuck:    m.Stuck,
	}

	if len(m.Types) > 0 {
		types := make([]TypeMetrics, len(m.Types))
		for i, t := range m.Types {
			types[i] = TypeMetrics(t)
		}
		out.Types = &types
	}
	return out
}

// WithMetering measures the actors of a live system, unless m is nil. It has no effect on a [Simulator].
func WithMetering(m *Metering) SystemOption {
	return func(s *System) {
		if m != nil {
			s.settings.roundsFrom = m.inner.Start()
			m.inner.Measure(s.inner)
		}
	}
}

// Close reports the last, partial interval and stops the Metering. Call it after its systems have stopped.
func (m *Metering) Close() { m.inner.Close() }

// CloseWith closes the Metering when s terminates. Unless the last report takes more than a second, it is complete when
// [System.Stop] returns. Call CloseWith in a [SystemOption] of s.
func (m *Metering) CloseWith(s *System) { m.inner.CloseWith(s.inner) }

// defaultWatchdogTimeout is how long a handler may run before it is reported, without [WithWatchdog].
const defaultWatchdogTimeout = 3 * time.Second

// WithWatchdog sets the timeout of the watchdog, which every live system has. The default is 3 s, and math.MaxInt64
// switches the watchdog off. The option has no effect on a [Simulator]; see [Simulator.Guard].
//
// The watchdog reports each actor whose handler has not returned for that time, with a record of the kind
// [RecordBlocked] whose Err is a [*BlockedError]. If the actor recovers, a [RecordUnblocked] follows. A handler that
// waits for space in a mailbox with the policy [Wait] is reported only if actors wait for each other in a cycle.
//
// A handler that uses [Call], or has to wait in [Ref.SendWait], is reported as [RecordBlockingCall]; only a sample of
// the calls is checked. So is one that sleeps or waits for a channel, if it takes over 50 ms and its actor is a third
// of the timeout behind with its messages. Each such call is reported once. The record's Path is the actor that waits,
// or empty if that is unknown.
//
// A mailbox that has grown for five seconds, to more than 10,000 messages and more than its capacity, is reported as
// [RecordBacklog], once for each path. The record's Count is the length, and its Err has a remedy. The warning needs
// two of the watchdog's measurements, so a long timeout delays it.
//
// The watchdog looks at the active actors three times per timeout, and does not wake those that stay idle. It reports
// nothing while a debugger is attached on Linux, nor if the environment variable EDDY_WATCHDOG is "off".
func WithWatchdog(timeout time.Duration) SystemOption {
	return func(s *System) { s.settings.watchdogTimeout = timeout }
}

// WithProfileLabels gives the goroutine of each actor the pprof labels "actor", its path, and "node", the result of
// calling node when the actor is spawned. While Go's execution tracer runs, each handler also appears as a region that
// is named after the actor. Nodes always have this option. It has no effect on a [Simulator].
func WithProfileLabels(node func() string) SystemOption {
	return func(s *System) {
		if node != nil {
			monitor.Label(s.inner, node)
		}
	}
}
