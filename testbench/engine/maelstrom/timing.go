package maelstrom

import (
	"fmt"
	"math"
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/headofline"
	"eddy/internal/text/jepsenlog"
	"eddy/internal/text/overload"
	"eddy/testbench"
	"eddy/testbench/cluster/nemesis"
	"eddy/testbench/delays"
	"eddy/testbench/stored"
	"eddy/trace"
	"eddy/workload/history"
	"eddy/workload/report"
)

// announcedStart returns the wall-clock time at which the history of a run in Maelstrom's store starts, or the zero
// time if the history has not started.
func announcedStart(dir string) time.Time {
	if inner, ok, err := stored.ReadManifest(dir); ok && err == nil {
		return inner.Started // The program is `eddy maelstrom`.
	}
	return jepsenlog.Start(dir)
}

// startPollInterval is how often a running Maelstrom's store is checked for the start of the history.
const startPollInterval = 100 * time.Millisecond

// publishStart writes the history's start time to run.json as soon as Maelstrom announces it, so that commands that
// watch the run show the same times as commands that read it later. It runs in the background until stop is called.
func publishStart(options testbench.Options, meta report.Meta) (stop func()) {
	stopping, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		for {
			if start := announcedStart(currentDir(meta.Dir)); !start.IsZero() {
				_ = testbench.BeginAt(options, meta, start) // The file is written again at the end, where errors are reported.
				return
			}
			select {
			case <-stopping:
				return
			case <-time.After(startPollInterval):
			}
		}
	}()
	return func() { close(stopping); <-stopped }
}

// origin is the start time of a history on each of the two clocks that a run uses.
type origin struct {
	wall    time.Time     // on the clock of the nodes' logs; zero if unknown
	journal time.Duration // on the clock of Maelstrom's message journal
}

// originOf combines the announced start time with latest, the latest possible start on the journal's clock. It uses
// the announced time unless a request would then precede its invocation, which happens if the JVM was slow to log
// the start. The argument zero is the wall-clock time at which the journal's clock was 0.
func originOf(announced time.Time, latest time.Duration, zero time.Time) origin {
	early := zero.Add(latest).Sub(announced)
	switch {
	case announced.IsZero() || early.Abs() >= time.Second: // The run is from another machine, or from before a reboot.
		return origin{announced, latest}
	case early >= 0:
		return origin{announced, latest - early}
	}
	return origin{zero.Add(latest), latest}
}

// lateP99Max is the 99th-percentile delivery delay above which measured latencies are not meaningful. It is higher
// than the built-in engine's limit, because the JVM is slow for the first few seconds on any machine.
const lateP99Max = 50 * time.Millisecond

// busyWarning returns a warning if Maelstrom delivered messages much later than the options specify, or late enough
// to explain a missed target. It also passes the delays to [testbench.Outcome.NoteLateness].
func busyWarning(out *testbench.Outcome) string {
	if slices.Contains(out.Options.Nemesis, nemesis.FaultKill) ||
		slices.Contains(out.Options.Nemesis, nemesis.FaultPause) {
		return "" // Messages are expected to wait while a node is killed or paused.
	}
	late, err := lateDeliveries(out.Meta.Dir, &out.Options)
	out.NoteLateness(late)
	if err != nil || late.P99 <= lateP99Max && !(late.Excessive() && report.MissedTargets(out.Results, out.Meta) > 0) {
		return ""
	}
	return fmt.Sprintf("Maelstrom delivered messages late (%v): the machine is too slow or too busy for this cluster, "+
		"and measured latencies may be too high by the same amount. Run the test again when the machine is idle.", late)
}

// These limits keep rateWarning silent about ordinary runs. Maelstrom falls up to a fifth short of the rate on an idle
// machine, and its intervals are random, so a small number of operations varies widely.
const (
	startedShareMin = 2.0 / 3
	expectedOpsMin  = 100
)

// rateWarning returns a warning if a finished run has far fewer operations than the options ask for.
func rateWarning(h history.History, o *testbench.Options) []string {
	started, expected := 0, o.Rate*o.TimeLimit.Seconds()
	reason := "Either the machine is too slow or too busy, or every client was waiting for a reply; in that case, increase --concurrency."
	for _, op := range h {
		if _, rejected := overload.FindRejection(op.Error); rejected {
			reason = "The nodes were overloaded, so more clients would not help."
		}
		if op.Type == history.Invoke && op.Process != history.Nemesis && !op.Final {
			started++
		}
	}
	if expected < expectedOpsMin || float64(started) >= startedShareMin*expected {
		return nil
	}
	return []string{fmt.Sprintf("Maelstrom started only %s of the %s operations that --rate asks for, so messages per operation may be too high. %s",
		report.Grouped(started), report.Figure(math.Round(expected)), reason)}
}

// lateDeliveries measures by how much the messages of a run exceeded their configured latency. Client messages have
// no latency, and head-of-line blocking does not count as lateness. Other messages are included only if the latency
// is constant.
func lateDeliveries(dir string, o *testbench.Options) (delays.Figures, error) {
	run, err := trace.Open(dir)
	if err != nil {
		return delays.Figures{}, err
	}
	constant := o.LatencyDist == testbench.Defaults(o.Workloads).LatencyDist
	var late delays.Collection
	var waits headofline.Tracker
	due := make(map[int64]time.Duration) // due time of each message in flight, by ID
	err = run.EachMessage(func(m *trace.Message) error {
		at, inFlight := due[m.ID]
		wait := waits.Add(headofline.Event{
			ID: m.ID, At: m.At, Src: m.Src, Dest: m.Dest, Sent: m.Kind == trace.MessageSent, Received: m.Kind == trace.MessageReceived,
		})
		switch {
		case m.Kind != trace.MessageSent:
			if delete(due, m.ID); inFlight && m.Kind == trace.MessageReceived {
				late.Add(m.At - at - wait.Took)
			}
		case isSetup(m.Body): // The node may still be starting.
		case wire.IsClient(m.Dest): // A client reads a late or duplicate reply only during its next request.
		case wire.IsClient(m.Src):
			due[m.ID] = m.At
		case constant:
			due[m.ID] = m.At + time.Duration(o.LatencyMs)*time.Millisecond
		}
		return nil
	})
	return late.Figures(), err
}
