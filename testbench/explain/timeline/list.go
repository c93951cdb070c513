package timeline

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/actorkit/describe"
	"eddy/internal/faults"
	"eddy/internal/model"
	"eddy/internal/text/elide"
	"eddy/internal/text/logline"
	"eddy/testbench/cluster/nemesis"
	"eddy/testbench/explain/internal/effects"
	"eddy/trace"
	"eddy/workload/report"
)

// List writes the records and log lines that match a filter, ordered by time. It writes at most limit lines, or all of
// them if limit is 0.
//
// If raw is true, it writes the records as they appear in the logs, with their seconds since the start, and the faults
// that match the filter. Otherwise it puts a message before its effects, folds a run of similar records into one line,
// marks lost messages, and shows the faults between the records whatever their type.
func List(w io.Writer, r *trace.Run, f trace.Filter, limit int, raw bool) error {
	p := NewPrinter(w)
	shown, more := 0, 0
	fits := func() bool {
		if shown++; limit > 0 && shown > limit {
			more++
		}
		return more == 0
	}
	m := model.Open(r)
	selects := func(e faults.Event) bool { return selectsFault(f, e.Fault.Kind) }
	between := faultLines{pending: eventsFor(m.Faults, f)}
	// If the filter asks for faults, it selects them like records. Otherwise they are the context of the records, so
	// all kinds are shown, and a long run of them is folded.
	asked := f.Type+f.Event+f.Actor != "" && slices.ContainsFunc(between.pending, selects)
	// An interval that contains a fault is not empty, even if it has no records.
	found := asked || f.Between && slices.ContainsFunc(between.pending, func(e faults.Event) bool { return selects(e) && e.At >= f.From })
	if between.folds = !raw && !asked; !between.folds {
		between.pending = slices.DeleteFunc(between.pending, func(e faults.Event) bool { return !selects(e) })
	}
	var failed error
	between.write = func(e faults.Event) {
		switch {
		case between.folds && more > 0, !between.folds && !fits():
		case raw:
			failed = cmp.Or(failed, writeFaultJSON(w, e, r.Start()))
		default:
			between.print(p, e)
		}
	}
	if !raw && len(between.pending) > 0 {
		described, _ := effects.Of(m, asked) // A damaged journal must not hide the nodes' records.
		between.effects = func(f *faults.Fault) []string {
			for i := range described {
				if f == &m.Faults[i] {
					return described[i]
				}
			}
			return nil
		}
	}
	var lost losses
	lines := folder{decided: make(map[[4]string]time.Duration), emit: func(line *entry) {
		if more == 0 || !between.folds {
			between.upTo(p, line.At)
		}
		if !fits() {
			return
		}
		if lost == nil && line.Actor == trace.Stdout {
			lost, _ = readLosses(m)
		}
		lost.mark(&line.Step)
		p.Line("%s", line)
	}}
	err := r.MergedWithLogLines(func(e *trace.Record) error {
		switch {
		case !f.Lets(e), omits(e, raw):
		case !raw:
			lines.add(e)
		default:
			if between.upTo(p, e.At); fits() {
				_, err := fmt.Fprintln(w, withSeconds(e.Line(), e.At))
				return err
			}
		}
		return p.Err()
	})
	lines.flush(len(lines.pending))
	if err == nil && !raw && shown == 0 && !found {
		p.Line("%s", noMatch(f, r, m.Faults))
	}
	if err == nil && (more == 0 || !between.folds) {
		between.upTo(p, faults.Forever)
	}
	if err == nil && !raw && more > 0 {
		p.Line("and %s more: --list %d shows all, and --json prints the records", report.Grouped(more), shown)
	}
	return cmp.Or(err, failed, p.Err())
}

// withSeconds adds the key at_s to a line of JSON. It holds the seconds since the start of the run, because jq rounds a
// time in nanoseconds since 1970.
func withSeconds(line []byte, at time.Duration) string {
	object, isObject := bytes.CutSuffix(bytes.TrimSpace(line), []byte("}"))
	if !isObject {
		return string(line)
	}
	return string(object) + `,"at_s":` + strconv.FormatFloat(float64(at)/1e9, 'f', -1, 64) + "}"
}

// omits reports whether a listing leaves out a log line. JSON has no plain lines, and text has no lines that only repeat
// a message.
func omits(e *trace.Record, raw bool) bool {
	switch {
	case e.Level == "":
		return false
	case raw:
		return logline.IsPlain(e.Raw)
	}
	return logline.RepeatsMessage([]byte(e.Kind))
}

// listed returns the step for a record with its body, or for an ordinary log entry.
func listed(e *trace.Record) Step {
	step := stepOf(e)
	if step.Body = bodyOf(e); e.Level != "" {
		step = Step{At: e.At, Node: e.Node, Actor: e.Actor, Event: Logged, Cause: step.Cause, Text: e.LogText(), isPlain: logline.IsPlain(e.Raw)}
	}
	return step
}

// These are the names that --type knows even if a run has no record of them: the topics of decisions, and the kinds of
// fault.
var (
	decisionTypes = []string{describe.DecisionType, "hub", "route", "leader", "term", "vote", "voters", "suspected", "back", "owner", "catch-up"}
	faultTypes    = slices.Concat(nemesis.Known(), nemesis.Maintenance(), []string{faultEvent, faultEvent + "s", "nemesis"})
)

// noMatch explains why a listing is empty.
func noMatch(f trace.Filter, r *trace.Run, injected faults.List) string {
	allIn := func(list string, known []string) bool {
		return !slices.ContainsFunc(strings.Split(list, ","), func(name string) bool { return !slices.Contains(known, name) })
	}
	extent := "run"
	if model.IsPrefix(r.Dir) {
		extent = "traced part of the run"
	}
	scope, others := "in this "+extent, trace.Filter{Node: f.Node, Actor: f.Actor}
	if f.Node != "" || f.Between || f.Actor != "" || f.Type != "" && f.Event != "" {
		scope = "that matches the filter"
	}
	switch {
	case allIn(f.Type, decisionTypes):
		about := strings.TrimSuffix(" about "+strings.ReplaceAll(f.Type, ",", " or "), " about "+describe.DecisionType)
		if r.Untraced() {
			scope += ". " + model.WhyUntraced(r) + ". " + model.HowToTrace(r)
		}
		return "No actor logged a decision" + about + " " + scope + "." + unknown(others, r)
	case f.Event == Logged:
		return "No log line with a known time matches." + unknown(f, r)
	case !allIn(f.Type, faultTypes) && f.Event != faultEvent:
	case r.History == "":
		return "Faults are read from " + trace.HistoryFile + ", which is missing: specify the directory of a run."
	case len(injected) == 0:
		return "The " + extent + " has no faults."
	default:
		return "No fault matches: --type fault lists all." + unknown(others, r)
	}
	why := unknown(f, r)
	if why == "" && r.Untraced() && f.Actor+f.Event != "" {
		why = " " + model.WhyUntraced(r) + ", so there are only messages at stdin and stdout. " + model.HowToTrace(r) + "."
	}
	return "No record matches." + why
}

// unknown reports the nodes, message types and actors that the filter names but
// the run does not have, and lists those that it does have. It returns "" if
// all names are known.
func unknown(f trace.Filter, r *trace.Run) string {
	nodes, actors, types := make(map[string]bool), make(map[string]bool), make(map[string]bool)
	if _, err := r.Records(func(e *trace.Record) error {
		nodes[e.Node], actors[e.Actor], types[e.Type] = true, true, true
		if !r.Inferred() {
			types[e.About] = true
		}
		return nil
	}); err != nil {
		return ""
	}
	delete(types, "")
	named := slices.DeleteFunc(strings.Split(f.Type, ","), func(name string) bool {
		return slices.Contains(decisionTypes, name) || slices.Contains(faultTypes, name)
	})
	text := missing("node", f.Node, nodes) + missing("message type", strings.Join(named, ","), types)
	if !r.Untraced() && !f.LetsAny(actors) {
		patterns := make(map[string]bool) // with node names replaced by *, so that links share one entry
		for path := range actors {
			parts := strings.Split(path, "/")
			for i, part := range parts {
				if nodes[part] {
					parts[i] = "*"
				}
			}
			patterns[strings.Join(parts, "/")] = true
		}
		text += missing("actor", f.Actor, patterns)
	}
	return text
}

// missing returns a sentence that reports the unknown names in a
// comma-separated list, or "" if all are known.
func missing(what, list string, known map[string]bool) string {
	if list == "" {
		return ""
	}
	names := slices.DeleteFunc(strings.Split(list, ","), func(name string) bool { return known[name] })
	if len(names) == 0 {
		return ""
	}
	has := slices.SortedFunc(maps.Keys(known), trace.CompareNames)
	for i, name := range has {
		has[i] = elide.Name(name)
	}
	return fmt.Sprintf(" The run has no %s %s; it has %s.", what, strings.Join(names, ", "), strings.Join(has, ", "))
}
