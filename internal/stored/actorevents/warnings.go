package actorevents

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"eddy/actor"
	"eddy/internal/base/jsontext"
	"eddy/internal/base/prose"
	"eddy/internal/logformat/crash"
	"eddy/internal/logformat/loggap"
	"eddy/internal/logformat/logline"
	"eddy/internal/logformat/mistake"
	"eddy/internal/logformat/overload"
	"eddy/internal/stored/loggroup"
	"eddy/workload/report"
)

// Warnings collects one example of each kind of warning or error that the runtime has logged, except for the kinds that
// have their own place in a report. Its zero value is empty.
type Warnings struct {
	// Unobserved is set if nothing else reports the life cycle events of the actors, so that they are included.
	Unobserved bool

	// The example of a kind is its first line on the node with the lowest name, so a stored run has the same report as
	// its simulation.
	counted loggroup.Groups // the events that a [Log] may count too
	blocked loggroup.Groups // the handlers that have not responded
	others  loggroup.Groups

	mistakes map[string][]string // the sorted nodes that have logged each text; see package mistake
}

// kindsMax exceeds the number of kinds that the runtime has. It bounds the report of a log that imitates the runtime.
const kindsMax = 50

var runtimeMark = []byte(`"` + logline.Key + `":true`)

// Add adds a line of a node's log, which may be any text.
func (w *Warnings) Add(node string, line []byte) {
	if !bytes.Contains(line, runtimeMark) || line[0] != '{' || !json.Valid(line) || !logline.FromRuntime(line) {
		return
	}

	level := logline.ParseLevel(fieldText(line, "level"))
	event := fieldText(line, "event")
	kind, _, _ := strings.Cut(event, ": ") // The text of an error may follow.
	if (level != logline.Warn && level != logline.Error) || w.reportedElsewhere(kind, line) {
		return
	}

	if kind == mistake.Event {
		w.addMistake(node, prose.ShortLine(errorIn(line)))
		return
	}

	groups := &w.others
	switch actor.RecordKind(kind) {
	case actor.RecordPanic, actor.RecordRestart, actor.RecordRejected:
		groups = &w.counted
	case actor.RecordBlocked:
		groups = &w.blocked
	case actor.RecordBlockingCall:
		// The error is a complete message, and each call in the source is a kind of its own.
		text := errorIn(line)
		site := strings.TrimPrefix(text, overload.Blocks(fieldText(line, "actor")))
		describe := func(x *loggroup.Example) { x.Text = prose.ShortLine(text) }
		groups.Add(level, []byte(site), loggroup.OnNode(node), describe)
		return
	}
	groups.Add(level, []byte(kind), loggroup.OnNode(node), func(example *loggroup.Example) {
		example.Text = prose.ShortLine(event + detailsOf(line))
	})
}

func (w *Warnings) addMistake(node, text string) {
	if w.mistakes == nil {
		w.mistakes = make(map[string][]string)
	}

	nodes := w.mistakes[text]
	i, isKnown := slices.BinarySearch(nodes, node)
	if !isKnown && (nodes != nil || len(w.mistakes) < kindsMax) {
		w.mistakes[text] = slices.Insert(nodes, i, node)
	}
}

// fieldText returns the string in the field of a line that has the given name for [logline.Canonical].
func fieldText(line []byte, name string) string {
	for field := jsontext.In(line); field.Next(); {
		if logline.Canonical(string(field.Name)) == name {
			text, _ := jsontext.Text(field.Value)
			return text
		}
	}
	return ""
}

// detailsOf returns the fields that are particular to a line in parentheses, or "" if it has none.
func detailsOf(line []byte) string {
	var details []string
	jsontext.EachField(line, func(name string, value []byte) {
		text, isString := jsontext.Text(value)
		if !isString {
			text = string(value)
		}

		switch logline.Canonical(name) {
		case "level", "event", "time", "node", "cause", "count", "caller", "stack", "stacktrace", logline.Key:
		case "type", "src", "dest", "actor":
			details = append(details, name+": "+prose.ShortName(text))
		default:
			details = append(details, name+": "+report.ClipRunes(text, textRunesMax))
		}
	})

	if len(details) == 0 {
		return ""
	}
	return " (" + strings.Join(details, ", ") + ")"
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
func (w *Warnings) DropCounted() { w.counted = loggroup.Groups{} }

// DropBlocked removes the warning about blocked handlers, for a run whose results have them.
func (w *Warnings) DropBlocked() { w.blocked = loggroup.Groups{} }

// Lines returns a sentence for each mistake, and then one for each other kind.
func (w *Warnings) Lines() (lines []string) {
	for _, text := range slices.Sorted(maps.Keys(w.mistakes)) {
		nodes := w.mistakes[text]
		lines = append(lines, report.OneLine(mistake.Sentence(andOthers(nodes[0], len(nodes)-1), text)))
	}

	kinds := slices.Concat(w.counted.Kinds(), w.blocked.Kinds(), w.others.Kinds())
	slices.SortFunc(kinds, func(a, b *loggroup.Kind) int { return cmp.Compare(a.Examples[0].Text, b.Examples[0].Text) })

	for _, kind := range kinds[:min(len(kinds), kindsMax)] {
		example := kind.Examples[0]
		where := andOthers(example.Node, len(kind.Nodes())-1)
		lines = append(lines, report.OneLine(fmt.Sprintf("The runtime warned on %s: %s.", where, example.Text)))
	}
	return lines
}

// andOthers names a node, and counts the others if there are any.
func andOthers(node string, others int) string {
	if others == 0 {
		return node
	}
	return node + " and " + report.Plural(others, "other node", "other nodes")
}
