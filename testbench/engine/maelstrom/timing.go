package maelstrom

import (
	"bufio"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/lazy"
	"eddy/testbench"
	"eddy/testbench/cluster/nemesis"
	"eddy/testbench/delays"
	"eddy/testbench/stored"
	"eddy/trace"
	"eddy/workload/report"
)

// started returns the time of day from which the history of a run counts, or the zero time if it is unknown. began is
// that moment on the clock of Maelstrom's message journal, or 0 without a journal.
func started(dir string, began time.Duration) time.Time {
	if inner, ok, err := stored.ReadManifest(resultsDir(dir)); ok && err == nil {
		return inner.Started // the program was `eddy maelstrom`
	}
	// The log is accurate to a few milliseconds. The journal's clock is exact, if it is the one that we assume.
	logged := loggedStart(filepath.Join(dir, OutputFile))
	if exact := jvmOrigin().Add(began); began != 0 && !logged.IsZero() && exact.Sub(logged).Abs() < time.Second {
		return exact
	}
	return logged
}

var relativeTime = lazy.Regexp(`^INFO \[([-0-9]+ [0-9:,]+)\] .*jepsen\.core Relative time begins now`)

// loggedStart returns the time at which Jepsen's output announces the start of the history.
func loggedStart(path string) time.Time {
	file, err := os.Open(path)
	if err != nil {
		return time.Time{}
	}
	defer file.Close()
	lines := bufio.NewScanner(file)
	lines.Buffer(nil, 16<<20)
	for lines.Scan() {
		if found := relativeTime().FindSubmatch(lines.Bytes()); found != nil {
			at, _ := time.ParseInLocation("2006-01-02 15:04:05,000", string(found[1]), time.Local)
			return at
		}
	}
	return time.Time{}
}

// lateP99Max is the 99th percentile of late deliveries above which latencies are not meaningful. It is higher than the
// limit of the built-in engine, because the JVM is slow for the first seconds on any machine.
const lateP99Max = 50 * time.Millisecond

// busyWarning returns a warning if Maelstrom delivered messages much later than the options ask for, or late enough to
// explain a missed target.
func busyWarning(out *testbench.Outcome) string {
	if slices.Contains(out.Options.Nemesis, nemesis.FaultKill) ||
		slices.Contains(out.Options.Nemesis, nemesis.FaultPause) {
		return "" // messages wait for the node
	}
	late, err := lateDeliveries(out.Meta.Dir, &out.Options)
	if err != nil || late.P99 <= lateP99Max && !(late.Excessive() && report.MissedTargets(out.Results, out.Meta) > 0) {
		return ""
	}
	return fmt.Sprintf("Maelstrom delivered messages late (%v): the machine is too slow or too busy for this cluster, "+
		"and measured latencies may be too high by the same amount. Run the test again when the machine is idle.", late)
}

// lateDeliveries measures how much longer than their latency the messages of a run were in flight. Messages of clients
// have no latency. Other messages count only if their latency is constant.
func lateDeliveries(dir string, o *testbench.Options) (delays.Figures, error) {
	run, err := trace.Open(dir)
	if err != nil {
		return delays.Figures{}, err
	}
	constant := o.LatencyDist == testbench.Defaults(o.Workloads).LatencyDist
	var late delays.Collection
	due := make(map[int64]time.Duration) // by the ID of each message in flight
	err = run.EachMessage(func(m *trace.Message) error {
		at, inFlight := due[m.ID]
		switch {
		case m.Kind != trace.MessageSent:
			if delete(due, m.ID); inFlight && m.Kind == trace.MessageReceived {
				late.Add(m.At - at)
			}
		case isSetup(m.Body): // the node may still be starting
		case wire.IsClient(m.Src) || wire.IsClient(m.Dest):
			due[m.ID] = m.At
		case constant:
			due[m.ID] = m.At + time.Duration(o.LatencyMs)*time.Millisecond
		}
		return nil
	})
	return late.Figures(), err
}
