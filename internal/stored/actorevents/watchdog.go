package actorevents

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"eddy/actor"
	"eddy/internal/base/panicsite"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/workloadkit/alike"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// watchdog collects the reports of the nodes' watchdogs. Its zero value is empty.
type watchdog struct {
	stuck     map[key]blockedHandler // the actors that have not responded again
	recovered []string               // describes the first few handlers that have waited, but returned
}

// blockedHandler is the report of an actor that does not respond.
type blockedHandler struct{ state, position, stack string }

// blockedShownMax limits both the problems and the findings of [Log.Blocked].
const blockedShownMax = 5

// add adds a line that the watchdog of a node has logged.
func (w *watchdog) add(node string, kind actor.RecordKind, line []byte) {
	k := key{node: node, path: fieldText(line, "actor")}
	before, wasBlocked := w.stuck[k]
	state := fieldText(line, "state")

	switch {
	case kind == actor.RecordBlocked && state != "" && len(w.stuck) < talliesMax:
		if w.stuck == nil {
			w.stuck = make(map[key]blockedHandler)
		}
		w.stuck[k] = blockedHandler{state, panicsite.Short(fieldText(line, "at")), fieldText(line, "stack")}
	case kind == actor.RecordUnblocked && wasBlocked:
		delete(w.stuck, k)
		w.addRecovered(fmt.Sprintf("actor %s did not respond for several seconds (%s at %s)",
			k.path, before.state, cmp.Or(before.position, "an unknown line")))
	case kind == actor.RecordBlockingCall:
		w.addRecovered(errorIn(line))
	}
}

// addRecovered adds a finding, unless a similar one exists. The actors of a node's links usually share their code.
func (w *watchdog) addRecovered(text string) {
	text = "blocking call: " + text
	isAlike := func(other string) bool { return alike.WithoutNumbers(other) == alike.WithoutNumbers(text) }
	if len(w.recovered) < blockedShownMax && !slices.ContainsFunc(w.recovered, isAlike) {
		w.recovered = append(w.recovered, text)
	}
}

// Blocked returns a problem for each of the first few handlers that never returned, and findings for the watchdogs'
// other reports. A handler that a slow disk can explain is only a finding: it is in a system call, or the run with the
// history h has tampered with its node's disk.
func (l *Log) Blocked(h history.History) (problems []checker.Problem, findings []string) {
	w := &l.watchdog
	if len(w.stuck) == 0 {
		return nil, w.recovered
	}

	diskFaults := h.Faults().Where(func(f *faults.Fault) bool { return f.Kind == nemesis.FaultDisk })
	byName := func(a, b key) int { return cmp.Or(trace.CompareNames(a.node, b.node), cmp.Compare(a.path, b.path)) }
	for _, k := range slices.SortedFunc(maps.Keys(w.stuck), byName) {
		handler := w.stuck[k]
		where := handler.state
		if handler.position != "" {
			where += " at " + handler.position
		}
		text := fmt.Sprintf("actor %s on %s has not returned from its handler (%s)", k.path, k.node, where)

		touchesNode := func(f faults.Fault) bool { return f.Touches(k.node) }
		if handler.state == "syscall" || slices.ContainsFunc(diskFaults, touchesNode) {
			findings = append(findings, checker.BlockedHandler+": "+text)
			continue
		}
		problems = append(problems, checker.Problem{
			Node:  k.node,
			Kind:  checker.BlockedHandler,
			Text:  text + ".",
			Stack: strings.Split(handler.stack, "\n"),
			About: handler.position,
		})
	}

	findings = append(findings, w.recovered...)
	return problems[:min(len(problems), blockedShownMax)], findings[:min(len(findings), blockedShownMax)]
}
