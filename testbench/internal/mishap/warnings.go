package mishap

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"eddy/actor"
	"eddy/internal/text/crash"
	"eddy/internal/text/elide"
	"eddy/internal/text/jsontext"
	"eddy/internal/text/loggap"
	"eddy/internal/text/logline"
	"eddy/internal/text/overload"
	"eddy/trace"
	"eddy/workload/report"
)

// Warnings collects one example of each kind of warning or error that the runtime has logged, except for the kinds that
// have their own place in a report. Its zero value is empty.
type Warnings struct {
	// Unobserved is set if nothing else reports the life cycle events of the actors, so that they are included.
	Unobserved bool
	kinds      map[string]*warning
}

// warning is the first line of its kind on the node with the lowest name. That choice does not depend on the order in
// which logs are read, so a stored run has the same report as its simulation.
type warning struct {
	node, text string
	nodes      map[string]bool
}

// kindsMax exceeds the number of kinds that the runtime has. It bounds the report of a log that imitates the runtime.
const kindsMax = 50

var runtimeMark = []byte(`"` + logline.Key + `":true`)

// Add adds a line of a node's log, which may be any text.
func (w *Warnings) Add(node string, line []byte) {
	if !bytes.Contains(line, runtimeMark) || line[0] != '{' || !json.Valid(line) || !logline.FromRuntime(line) {
		return
	}
	var level, event string
	var details []string
	jsontext.EachField(line, func(name string, value []byte) {
		text, isString := jsontext.Text(value)
		if !isString {
			text = string(value)
		}
		switch logline.Canonical(name) {
		case "level":
			level = strings.ToLower(text)
		case "event":
			event = text
		case "time", "node", "cause", "count", "caller", "stack", "stacktrace", logline.Key:
		case "type", "src", "dest", "actor":
			details = append(details, name+": "+elide.Name(text))
		default:
			details = append(details, name+": "+report.ClipRunes(text, textRunesMax))
		}
	})
	kind, _, _ := strings.Cut(event, ": ") // The text of an error may follow.
	if level != "warn" && level != "error" || w.reportedElsewhere(kind, line) {
		return
	}
	if w.kinds == nil {
		w.kinds = make(map[string]*warning)
	}
	first := w.kinds[kind]
	if first == nil {
		if len(w.kinds) == kindsMax {
			return
		}
		first = &warning{nodes: make(map[string]bool)}
		w.kinds[kind] = first
	}
	if first.nodes[node] = true; first.node == "" || trace.CompareNames(node, first.node) < 0 {
		if len(details) > 0 {
			event += " (" + strings.Join(details, ", ") + ")"
		}
		first.node, first.text = node, elide.Line(event)
	}
}

func (w *Warnings) reportedElsewhere(kind string, line []byte) bool {
	switch actor.RecordKind(kind) {
	case crash.FailureEvent, actor.RecordEscalate, actor.RecordUnblocked: // These follow a panic or a blocked handler.
		return true
	case overload.Event: // See [Waits].
		return true
	case actor.RecordPanic, actor.RecordRestart, actor.RecordRejected, actor.RecordBlocked, actor.RecordBlockingCall,
		actor.RecordOverrideRejected:
		return !w.Unobserved
	}
	return kind == loggap.Event && bytes.Contains(line, []byte(loggap.TraceEnded))
}

// DropCounted removes the kinds that a [Log] counts, for nodes that turn out to report those events too.
func (w *Warnings) DropCounted() {
	for _, kind := range []actor.RecordKind{actor.RecordPanic, actor.RecordRestart, actor.RecordRejected} {
		delete(w.kinds, string(kind))
	}
}

// Lines returns a sentence for each kind.
func (w *Warnings) Lines() (lines []string) {
	for _, kind := range slices.Sorted(maps.Keys(w.kinds)) {
		first, others := w.kinds[kind], ""
		if len(first.nodes) > 1 {
			others = " and " + report.Plural(len(first.nodes)-1, "other node", "other nodes")
		}
		lines = append(lines, report.OneLine(fmt.Sprintf("The runtime warned on %s%s: %s.", first.node, others, first.text)))
	}
	return lines
}
