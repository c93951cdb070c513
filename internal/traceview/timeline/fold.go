package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/actorkit/describe"
	"eddy/internal/base/jsontext"
	"eddy/trace"
	"eddy/workload/report"
)

// compareSteps orders steps by time, and causes before their effects. In the logs of earlier releases, the record of a
// message follows those of its effects, and has the same clock.
func compareSteps(a, b *Step) int {
	isEffect := func(s *Step) int {
		if s.ID == "" {
			return 1
		}
		return 0
	}
	return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Clock, b.Clock), isEffect(a)-isEffect(b))
}

// entry is a line of a listing, which stands for one record or a run of similar ones.
type entry struct {
	Step
	about   string        // the kind of state change
	value   string        // its value
	repeats int           // number of further records that the text does not show
	until   time.Duration // the time of the last one
	others  []string      // in the excerpt of a timeline, the nodes that recorded this fact one after another
	omitted int           // in such an excerpt, the number of lines that this one replaces
}

const (
	// foldWindow is the number of records within which a listing reorders and folds. It bounds the memory.
	foldWindow = 1 << 15
	// foldTextBytesMax narrows that window if the texts are long, as those of log lines can be.
	foldTextBytesMax = 16 << 20
	// foldedBytesMax is the length from which a line only counts further values.
	foldedBytesMax = 160
)

// folder turns records into the lines of a listing.
type folder struct {
	emit      func(*entry)
	pending   []*entry
	textBytes int // the total length of the pending texts

	order   ordering
	decided map[[4]string]time.Duration // the time of the last decision, by node, actor, topic and peer
}

// newFolder returns a folder that passes its lines to emit. The argument inferred is [trace.Run.Inferred].
func newFolder(inferred bool, emit func(*entry)) *folder {
	return &folder{
		emit:    emit,
		order:   ordering{inferred: inferred, instants: make(map[string]*instant)},
		decided: make(map[[4]string]time.Duration),
	}
}

// observe must be called for every record, even if the listing leaves it out.
func (f *folder) observe(e *trace.Record) { f.order.observe(e) }

// add takes the record that was last observed, and its step.
func (f *folder) add(e *trace.Record, step Step) {
	next := &entry{Step: step}
	next.Clock = f.order.clockOf(e)

	if e.Level == "" {
		isDecision := e.Type == describe.DecisionType
		isAboutLink := e.Peer != "" || e.Last != 0
		if e.Kind == trace.State && !isDecision && !isAboutLink && len(e.Value) > 0 {
			next.about = e.About
			next.value = jsontext.Unescape(e.Value)
		}

		if isDecision {
			topic := [4]string{e.Node, e.Actor, e.About, e.Peer}
			if since, known := f.decided[topic]; known && e.At > since {
				next.Text += " (after " + Short(e.At-since) + ")"
			}
			f.decided[topic] = e.At
		}
	}

	f.pending = append(f.pending, next)
	f.textBytes += len(next.Text)
	if len(f.pending) == 2*foldWindow || f.textBytes > foldTextBytesMax {
		f.flush(len(f.pending) / 2)
	}
}

// flush emits the lines for the n earliest records.
func (f *folder) flush(n int) {
	slices.SortStableFunc(f.pending, func(a, b *entry) int { return compareSteps(&a.Step, &b.Step) })

	var lines []*entry
	recent := make(map[string][2]*entry) // by node, its last line and the one before
	for _, e := range f.pending[:n] {
		f.textBytes -= len(e.Text)
		pair := recent[e.Node]
		last := pair[0]
		if last != nil && last.absorb(e) {
			continue
		}

		// The records of a ticker alternate with those of its receiver.
		before := pair[1]
		followsTick := before != nil && before.Event == trace.Tick && last.From == before.Actor
		if followsTick && before.absorb(e) {
			continue
		}

		lines = append(lines, e)
		recent[e.Node] = [2]*entry{e, last}
	}

	for _, line := range lines {
		f.emit(line)
	}
	f.pending = slices.Delete(f.pending, 0, n)
}

// absorb adds a record to the line if it is another value from the same handler, or an equal message within the node.
func (l *entry) absorb(e *entry) bool {
	switch {
	case l.Actor != e.Actor || l.Event != e.Event || l.Type != e.Type || l.about != e.about:
		return false
	case l.about != "" && l.Cause == e.Cause && (l.Cause != "" || l.At == e.At):
		if len(l.Text) < foldedBytesMax {
			l.Text += ", " + e.value
			return true
		}
	case !strings.Contains(l.ID, ":") || !strings.Contains(e.ID, ":") || l.Peer != "":
		return false
	case l.From != e.From || l.Text != e.Text || l.Body != e.Body:
		return false
	case strings.Contains(l.Body, "…"): // The omitted parts may differ.
		return false
	}

	l.repeats++
	l.until = e.At
	l.Paused = max(l.Paused, e.Paused)
	l.Waited = max(l.Waited, e.Waited)
	l.Took = max(l.Took, e.Took)
	l.Depth = max(l.Depth, e.Depth)
	return true
}

func (l *entry) String() string {
	step := l.Step
	switch {
	case l.repeats == 0:
		return step.String()
	case l.about != "":
		step.Text += fmt.Sprintf(", and %s more", report.Grouped(l.repeats))
		return step.String()
	}
	return fmt.Sprintf("%s  (%s times until %s)", step.String(), report.Grouped(l.repeats+1), report.Seconds(l.until))
}
