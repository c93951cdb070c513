package recheck

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/prerequisites"
	"eddy/internal/cluster"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/cluster/network"
	"eddy/internal/logformat/loggap"
	"eddy/internal/logformat/overload"
	"eddy/internal/stored"
	"eddy/internal/stored/jepsenstore"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/trace"
	"eddy/workload/history"
	"eddy/workload/report"
)

// warnings returns what the reader of a report must know about the run and its files. The review of the nodes' mistakes
// and the checker add their own warnings, and [Checker.warnOfLateness] the one that depends on the results.
func (r *Checker) warnings(run *testbench.Run, theirs *maelstromsResults, rule Rule) []string {
	return slices.Concat(
		r.readHistory().warnings,
		r.missingOperations(),
		r.storedWarnings(),
		r.uncheckedWarning(run),
		theirs.warnings(rule, run.History),
		r.rateWarning(run),
		r.endedTraces(),
	)
}

// withoutRepeats returns the warnings without those that are equal to an earlier one. A check may find a
// stored warning again.
func withoutRepeats(warnings []string) (unique []string) {
	for _, warning := range warnings {
		if !slices.Contains(unique, warning) {
			unique = append(unique, warning)
		}
	}
	return unique
}

// storedWarnings returns the warnings that a run of Eddy had when it ended.
func (r *Checker) storedWarnings() []string {
	if r.manifest == nil || r.isSeparate {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(r.manifest.Warnings), dependsOnRule)
}

// uncheckedWarning explains why Maelstrom has not checked a test that it has run to its end. That happens if a node has
// exited, which makes the run invalid as on the other engines. It also happens to correct nodes, if a service replies
// to one that Maelstrom has just removed.
func (r *Checker) uncheckedWarning(run *testbench.Run) []string {
	const consequence = ", so these results are from Eddy's checker."
	if r.test == nil || run.Interrupted {
		return nil
	}

	switch r.test.Stage() {
	case jepsenstore.NodeExited:
		return []string{"Maelstrom checks nothing after a node has exited" + consequence}
	case jepsenstore.CrashedLate:
		return []string{"Maelstrom itself crashed after the last operation (its log has the exception)" + consequence}
	case jepsenstore.Unchecked:
		if r.Meta.Engine == Engine {
			return []string{"Maelstrom has not finished its analysis" + consequence}
		}
	}
	return nil
}

// warnings returns a warning for each of Maelstrom's checkers that has no result. m may be nil.
func (m *maelstromsResults) warnings(rule Rule, h history.History) (all []string) {
	if m == nil {
		return nil
	}
	if m.err != nil {
		return []string{fmt.Sprintf(whoseVerdict+"only Eddy's, because Maelstrom's cannot be read: %v.", m.err)}
	}

	for _, t := range m.Thrown {
		effect := "The verdict does not depend on it."
		remedy := prerequisites.Remedy(t.Result)
		switch t.Checker {
		case jepsenstore.WorkloadChecker:
			effect = "Eddy's checker has taken its place."
			if rule == ListedVerdict {
				effect = "The verdict stays unknown, unless Eddy's checker finds the run invalid."
			}
			remedy = cmp.Or(remedy, emptyPollRemedy(t, h))
			remedy = strings.TrimSpace(remedy + " The verdict of Maelstrom's checker is unknown.")
		case "stats", "availability":
			effect = "Eddy's checker has taken its place."
		case "perf":
			effect = "It only draws plots, so the verdict does not depend on it."
			remedy = cmp.Or(remedy, "Make sure that gnuplot is installed.")
		}
		text := fmt.Sprintf("Maelstrom's %s checker failed (%s). %s %s", t.Checker, t.Message, effect, remedy)
		all = append(all, strings.TrimSpace(text))
	}
	return all
}

// emptyPollRemedy explains the exception of Maelstrom's checker for kafka if all polls of a key have no messages. It
// returns "" for any other exception.
func emptyPollRemedy(t jepsenstore.Thrown, h history.History) string {
	if !strings.Contains(t.Message, "IndexOutOfBoundsException") {
		return ""
	}

	polled := make(map[string]int) // the number of messages, by key
	for i := range h {
		if h[i].F != "poll" || h[i].Type != history.OK {
			continue
		}

		var steps [][2]json.RawMessage
		if json.Unmarshal(h[i].Value, &steps) != nil || len(steps) == 0 {
			continue
		}

		var messages map[string][]json.RawMessage
		_ = json.Unmarshal(steps[0][1], &messages) // A malformed poll names no key.
		for key, list := range messages {
			polled[key] += len(list)
		}
	}

	for _, key := range slices.Sorted(maps.Keys(polled)) {
		if polled[key] == 0 {
			const remedy = "The exception occurs because all polls of key %s returned null or []: " +
				"omit a key without messages from the reply."
			return fmt.Sprintf(remedy, report.Clip(key))
		}
	}
	return ""
}

// These limits keep rateWarning silent about ordinary runs. Maelstrom falls up to a fifth short of the rate on an idle
// machine, and its intervals are random, so a small number of operations varies widely.
const (
	startedShareMin = 2.0 / 3
	expectedOpsMin  = 100
)

// rateWarning returns a warning if Maelstrom has started far fewer operations than the options ask for, although the
// test ran to its end and no node exited.
func (r *Checker) rateWarning(run *testbench.Run) []string {
	if r.test == nil || !r.hasOptions() || run.Interrupted || r.test.Stage() == jepsenstore.NodeExited {
		return nil
	}

	started := 0
	for _, op := range run.History {
		if op.Type == history.Invoke && op.Process != history.Nemesis && !op.Final {
			started++
		}
	}

	expected := r.Options.Rate * r.Options.TimeLimit.Seconds()
	if expected < expectedOpsMin || float64(started) >= startedShareMin*expected {
		return nil
	}
	const warning = "Maelstrom started only %s of the %s operations that --rate asks for, so messages per operation " +
		"may be too high. %s"
	reason := reasonForLowRate(run.History, r.Options.Workers())
	return []string{fmt.Sprintf(warning, report.Grouped(started), report.Figure(math.Round(expected)), reason)}
}

// reasonForLowRate returns a sentence on why the clients have started too few operations.
func reasonForLowRate(h history.History, clients int) string {
	for _, op := range h {
		if _, rejected := overload.FindRejection(op.Error); rejected {
			return "The nodes were overloaded, so more clients would not help."
		}
	}
	if timeouts := model.WaitForTimeouts(h, clients); timeouts != "" {
		return "The clients mostly waited for " + timeouts + "."
	}
	return "Either the machine is too slow or too busy, or every client was waiting for a reply; in that case, " +
		"increase --concurrency."
}

// endedTraces returns a warning for each node under Maelstrom that stopped tracing because its log reached the size
// limit.
func (r *Checker) endedTraces() (warnings []string) {
	if r.test == nil {
		return nil
	}
	for _, node := range r.Options.Nodes() {
		limit := loggap.Limit{BytesMax: r.Options.StoreBytesMax}
		limit.Inspect(filepath.Join(r.Dir, stored.LogDir, node+".log"))
		warnings = append(warnings, limit.Warnings(node)...)
	}
	return warnings
}

// lateP99Max is the 99th-percentile delivery delay above which measured latencies are not meaningful. It is higher
// than the built-in engine's limit, because the JVM is slow for the first few seconds on any machine.
const lateP99Max = 50 * time.Millisecond

// warnOfLateness warns if Maelstrom delivered messages much later than the options specify, or late enough to explain a
// missed target. It also passes the delays to [testbench.Outcome.NoteLateness].
func (r *Checker) warnOfLateness(out *testbench.Outcome) {
	o := &r.Options
	mayWait := slices.Contains(o.Nemesis, nemesis.FaultKill) || slices.Contains(o.Nemesis, nemesis.FaultPause)
	if !r.HasJournal() || !r.hasOptions() || mayWait {
		return
	}

	late := newLateness(o)
	if r.readJournal().Each(late.add) == nil { // The review reports a journal that cannot be read.
		late.warn(out)
	}
}

// lateness measures by how much the messages of a run exceeded their configured latency. Client messages have no
// latency, and head-of-line blocking does not count as lateness. Other messages are included only if the latency is
// constant.
type lateness struct {
	latency    time.Duration
	isConstant bool
	waits      model.HeadOfLineTracker
	due        map[int64]time.Duration // due time of each message in flight, by ID
	delays     cluster.DelayMeter
}

func newLateness(o *testbench.Options) *lateness {
	return &lateness{
		latency:    time.Duration(o.LatencyMs) * time.Millisecond,
		isConstant: o.LatencyDist == network.Constant,
		due:        make(map[int64]time.Duration),
	}
}

func (l *lateness) add(e *jepsenstore.Event) {
	m := &e.Message
	isSent := e.Kind == trace.MessageSent
	isReceived := e.Kind == trace.MessageReceived
	wait := l.waits.Add(model.HeadOfLineEvent{
		ID:       m.ID,
		At:       e.At,
		Src:      m.Src,
		Dest:     m.Dest,
		Sent:     isSent,
		Received: isReceived,
	})

	switch {
	case !isSent:
		due, inFlight := l.due[m.ID]
		delete(l.due, m.ID)
		if inFlight && isReceived {
			l.delays.Add(e.At - due - wait.Took)
		}
	case wire.IsClient(m.Dest): // A client reads a late or duplicate reply only during its next request.
	case wire.IsClient(m.Src):
		if !jepsenstore.IsSetup(m.Body) { // The node may still be starting.
			l.due[m.ID] = e.At
		}
	case l.isConstant:
		l.due[m.ID] = e.At + l.latency
	}
}

func (l *lateness) warn(out *testbench.Outcome) {
	const warning = "Maelstrom delivered messages late (%v): the machine is too slow or too busy for this cluster, " +
		"and measured latencies may be too high by the same amount. Run the test again when the machine is idle."

	late := l.delays.Summary()
	out.NoteLateness(late)
	mayExplainMiss := late.Excessive() && report.MissedTargets(out.Results, out.Meta) > 0
	if late.P99 > lateP99Max || mayExplainMiss {
		out.Meta.Warnings = append(out.Meta.Warnings, fmt.Sprintf(warning, late))
	}
}
