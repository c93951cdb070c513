package timeline

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"eddy/trace"
	"eddy/workload/report"
)

// List writes the records that pass a filter in the order of time, at most limit of them (0: all): raw as in the logs,
// else a line each for people.
func List(w io.Writer, r *trace.Run, f trace.Filter, limit int, raw bool) error {
	p := NewPrinter(w)
	shown, more := 0, 0
	err := r.Merged(func(e *trace.Record) error {
		if !f.Lets(e) {
			return nil
		}
		if shown++; limit > 0 && shown > limit {
			more++
			return nil
		}
		if raw {
			_, err := fmt.Fprintf(w, "%s\n", e.Line())
			return err
		}
		p.Line("%s", listed(e))
		return p.Err()
	})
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

// listed returns the line that shows a record with its body, or an ordinary log line.
func listed(e *trace.Record) string {
	step := stepOf(e)
	step.Body = string(trace.WithoutMark(e.BodyText()))
	if e.Level != "" {
		step = Step{At: e.At, Node: e.Node, Actor: e.Actor, Event: Logged, Cause: step.Cause, Text: e.LogText()}
	}
	if e.Raw == nil { // the network's journal has whole bodies
		step.Body = report.ClipRunes(step.Body, loggedBytesMax)
	}
	return step.String()
}

// unknown names what the filter asks for and the run does not have, and what there is; empty if there is all of it.
func unknown(f trace.Filter, r *trace.Run) string {
	nodes, actors, types := make(map[string]bool), make(map[string]bool), make(map[string]bool)
	if _, err := r.Records(func(e *trace.Record) error {
		nodes[e.Node], actors[e.Actor], types[e.Type] = true, true, true
		return nil
	}); err != nil {
		return ""
	}
	delete(types, "")
	text := missing("node", f.Node, nodes) + missing("message type", f.Type, types)
	if !r.Untraced() && !f.LetsAny(actors) {
		patterns := make(map[string]bool) // one for the links to all nodes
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

// missing says which of the names in a list are not known, as a sentence.
func missing(what, list string, known map[string]bool) string {
	if list == "" {
		return ""
	}
	names := slices.DeleteFunc(strings.Split(list, ","), func(name string) bool { return known[name] })
	if len(names) == 0 {
		return ""
	}
	return fmt.Sprintf(" The run has no %s %s; it has %s.", what, strings.Join(names, ", "), strings.Join(slices.SortedFunc(maps.Keys(known), trace.CompareNames), ", "))
}
