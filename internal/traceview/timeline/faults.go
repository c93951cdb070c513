package timeline

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"eddy/internal/workloadkit/faults"
	"eddy/trace"
	"eddy/workload/report"
)

// faultEvent is the event of a fault in filters and in JSON. The type is the kind of fault.
const faultEvent = "fault"

// faultLabel stands in the columns of the node and the actor.
const faultLabel = "---- " + faultEvent

// faultRunMax is the number of consecutive lines that a listing gives to faults that its filter does not select.
const faultRunMax = 6

// faultLines writes the beginnings and ends of faults between the lines of a listing.
type faultLines struct {
	pending []faults.Event
	effects func(f *faults.Fault) []string // nil if the effects are not shown
	folds   bool
	write   func(e faults.Event)
}

// selectsFault reports whether a filter's actor, events and types match a kind of fault. The words fault and nemesis
// match all kinds.
func selectsFault(f trace.Filter, kind string) bool {
	has := func(list string) bool {
		return list == "" || slices.ContainsFunc(strings.Split(list, ","), func(name string) bool {
			return name == kind || name == faultEvent || name == faultEvent+"s" || name == "nemesis"
		})
	}
	return has(f.Actor) && has(f.Event) && has(f.Type)
}

// eventsFor returns the events of the faults that touch a filter's nodes, up to the end of its interval. A fault that
// began earlier is included if it lasts into the interval. An event has no level, and must match a pattern by its text.
func eventsFor(all faults.List, f trace.Filter) []faults.Event {
	return slices.DeleteFunc(all.Events(), func(e faults.Event) bool {
		switch {
		case f.Level != "":
			return true
		case f.Pattern != nil && !f.Pattern.MatchString(e.Text) && !f.Pattern.MatchString(faultLabel):
			return true
		case f.Between && (e.At > f.To || e.Fault.Until < f.From):
			return true
		}
		return f.Node != "" && !slices.ContainsFunc(strings.Split(f.Node, ","), e.Fault.Touches)
	})
}

// upTo writes the events that are not later than a time.
func (l *faultLines) upTo(p *Printer, at time.Duration) {
	n := 0
	for n < len(l.pending) && l.pending[n].At <= at {
		n++
	}

	for i, e := range l.pending[:n] {
		const edge = faultRunMax / 2
		switch {
		case !l.folds || n <= faultRunMax+1 || i < edge || i >= n-edge:
			l.write(e)
		case i == edge:
			p.Line("%12s  %s more beginnings and ends of faults: --type fault lists them",
				"…", report.Grouped(n-faultRunMax))
		}
	}
	l.pending = l.pending[n:]
}

// print writes an event as text. The last event of a fault is followed by its effects.
func (l *faultLines) print(p *Printer, e faults.Event) {
	p.Line("%12s  %-23s %s", report.Seconds(e.At), faultLabel, e.Text)
	if l.effects != nil && (e.Ends || e.Fault.End == "") {
		for _, line := range l.effects(e.Fault) {
			p.Line("%37s %s", "", line)
		}
	}
}

// writeFaultJSON writes an event in the form of a record, for a run that began at the given time.
func writeFaultJSON(w io.Writer, e faults.Event, start int64) error {
	line, err := json.Marshal(struct {
		Time  int64    `json:"time"`
		Event string   `json:"event"`
		Type  string   `json:"type"`
		Ends  bool     `json:"ends"`
		Nodes []string `json:"nodes,omitempty"`
		Text  string   `json:"text"`
	}{start + int64(e.At), faultEvent, e.Fault.Kind, e.Ends, e.Fault.Nodes, e.Text})
	if err == nil {
		_, err = fmt.Fprintln(w, withSeconds(line, e.At))
	}
	return err
}

// meanwhile returns a clause that names faults, or "" if there are none.
func meanwhile(some faults.List) string {
	if len(some) == 0 {
		return ""
	}
	return " (" + some.Brief() + ")"
}
