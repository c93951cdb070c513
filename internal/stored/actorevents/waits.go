package actorevents

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"eddy/actor"
	"eddy/internal/base/prose"
	"eddy/internal/logformat/logline"
	"eddy/internal/logformat/overload"
	"eddy/trace"
	"eddy/workload/report"
)

// Waits collects the warnings of nodes whose input waited for long. Its zero value is empty.
type Waits struct {
	nodes map[string]bool
	// These describe the warning with the longest wait.
	longest time.Duration
	node    string
	cause   overload.Cause

	blocking Blocking
}

// Blocking collects the first warnings about handlers that wait, for [overload.Cause.Advice].
type Blocking []string

// blockingMax limits the length of a [Blocking].
const blockingMax = 256

// Add adds a line of a node's log. It ignores other lines than such a warning.
func (b *Blocking) Add(line []byte) {
	if len(*b) == blockingMax || !bytes.Contains(line, []byte(actor.RecordBlockingCall)) {
		return
	}
	if fieldText(line, "event") != string(actor.RecordBlockingCall) || !logline.FromRuntime(line) {
		return
	}

	// The order does not depend on that of the lines, so that a stored run has the same report as its simulation.
	text := prose.ShortLine(errorIn(line))
	if i, found := slices.BinarySearch(*b, text); !found {
		*b = slices.Insert(*b, i, text)
	}
}

// Add adds a line of a node's log. It ignores lines other than the warnings about overload and blocking calls.
func (w *Waits) Add(node string, line []byte) {
	w.blocking.Add(line)
	if !bytes.Contains(line, []byte(overload.Event)) {
		return
	}

	var warning struct {
		Event, Reason string
		Waited        time.Duration `json:"waited_ns"`
	}
	if json.Unmarshal(line, &warning) != nil || warning.Event != overload.Event || !logline.FromRuntime(line) {
		return
	}
	cause, ok := overload.ParseCause(warning.Reason)
	if !ok || warning.Waited <= 0 {
		return
	}

	if w.nodes == nil {
		w.nodes = make(map[string]bool)
	}
	w.nodes[node] = true

	// Ties do not depend on the order of the lines, so that a stored run has the same report as its simulation.
	isLongest := cmp.Or(cmp.Compare(warning.Waited, w.longest), trace.CompareNames(w.node, node)) > 0
	if isLongest {
		w.longest = warning.Waited
		w.node = node
		w.cause = cause
	}
}

// Lines returns a summary of the warnings, or nil if there were none.
func (w *Waits) Lines() []string {
	if len(w.nodes) == 0 {
		return nil
	}

	text := fmt.Sprintf("%sfor at least %v on %s: %s.",
		overload.WaitPrefix, report.Brief(w.longest), w.node, report.ClipRunes(w.cause.String(), textRunesMax))

	others := slices.SortedFunc(maps.Keys(w.nodes), trace.CompareNames)
	others = slices.DeleteFunc(others, func(node string) bool { return node == w.node })
	if len(others) > actorsShown {
		others = []string{report.Plural(len(others), "other node", "other nodes")}
	}
	if len(others) > 0 {
		text += " It also waited on " + strings.Join(others, ", ") + "."
	}
	return []string{report.OneLine(text + " " + w.cause.Advice(w.blocking))}
}
