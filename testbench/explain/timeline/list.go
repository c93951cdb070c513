package timeline

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"eddy/internal/text/elide"
	"eddy/trace"
	"eddy/workload/report"
)

// List writes the records and log lines that match a filter, ordered by time. It
// writes at most limit lines, or all of them if limit is 0. If raw is true, it
// writes the records as they appear in the logs. Otherwise it puts a message
// before its effects, folds a run of similar records into one line, and marks
// lost messages.
func List(w io.Writer, r *trace.Run, f trace.Filter, limit int, raw bool) error {
	p := NewPrinter(w)
	shown, more := 0, 0
	fits := func() bool {
		if shown++; limit > 0 && shown > limit {
			more++
		}
		return more == 0
	}
	var lost losses
	lines := folder{emit: func(line *entry) {
		if !fits() {
			return
		}
		if lost == nil && line.Actor == trace.Stdout {
			lost, _ = readLosses(r) // A damaged journal must not hide the nodes' records.
		}
		lost.mark(&line.Step)
		p.Line("%s", line)
	}}
	err := r.MergedWithLogLines(func(e *trace.Record) error {
		switch {
		case !f.Lets(e):
		case !raw:
			lines.add(e)
		case fits():
			_, err := fmt.Fprintf(w, "%s\n", e.Line())
			return err
		}
		return p.Err()
	})
	lines.flush(len(lines.pending))
	if err == nil && !raw {
		switch {
		case shown == 0:
			why := unknown(f, r)
			if why == "" && r.Untraced() && f.Actor+f.Event != "" {
				why = " The nodes recorded nothing, so there are only messages at stdin and stdout: run with --trace full."
			}
			p.Line("No record matches.%s", why)
		case more > 0:
			p.Line("and %s more: --list %d shows all, and --json prints the records", report.Grouped(more), shown)
		}
	}
	if err == nil {
		err = p.Err()
	}
	return err
}

// listed returns the step for a record with its body, or for an ordinary log entry.
func listed(e *trace.Record) Step {
	step := stepOf(e)
	step.Body = string(trace.WithoutMark(e.BodyText()))
	if e.Level != "" {
		step = Step{At: e.At, Node: e.Node, Actor: e.Actor, Event: Logged, Cause: step.Cause, Text: e.LogText()}
	}
	if e.Raw == nil { // The record comes from the network's journal, which has untruncated bodies.
		step.Body = report.ClipRunes(step.Body, loggedBytesMax)
	}
	return step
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
	text := missing("node", f.Node, nodes) + missing("message type", f.Type, types)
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
