package report

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"eddy/workload/checker"
)

// witnesses writes the evidence of a failure. Numbers in brackets are indices in the history.
func (p *Page) witnesses(r checker.Results, nodeOf func(int) string) {
	if len(r.Witnesses) == 0 {
		return
	}

	r.Witnesses = firstOfEachKind(r.Witnesses)
	p.section()
	p.Line("  " + p.strong(witnessTitle(r)) + p.Faint("  [index in the history]"))
	if w, ok := r.Workload.(WitnessWriter); ok {
		w.WriteWitnesses(p, Locator{nodeOf, decimalsOf(r.Witnesses)}, r.Witnesses)
		return
	}
	for _, w := range r.Witnesses {
		p.Paragraph("", "", Clip(string(w.Value)), "    ")
	}
}

// anomaliesShown is the number of anomalies of one kind that a report prints.
const anomaliesShown = 3

// firstOfEachKind limits the witnesses that list their operations. The others, such as lost values, take one line each.
func firstOfEachKind(all []checker.Witness) (shown []checker.Witness) {
	counts := make(map[string]int)
	for _, w := range all {
		counts[w.Kind]++
		if counts[w.Kind] <= anomaliesShown || len(w.Events) == 0 {
			shown = append(shown, w)
		}
	}
	return shown
}

func witnessTitle(r checker.Results) string {
	title, total := r.Workload.WitnessTitle()
	if shown := len(r.Witnesses); shown < total {
		return fmt.Sprintf("%s (%d of %s)", title, shown, Grouped(total))
	}
	return title
}

// Locator describes where and when an operation happened. NodeOf may be nil.
type Locator struct {
	NodeOf   func(int) string
	decimals int // decimal places for times; 0 means the default
}

// decimalsOf returns the number of decimal places needed to distinguish the times within each witness.
func decimalsOf(witnesses []checker.Witness) (n int) {
	for _, w := range witnesses {
		var times []time.Duration
		for _, e := range []*checker.Event{w.Invoked, w.Known, w.LastSeen, w.LastMissed} {
			if e != nil {
				times = append(times, e.Time)
			}
		}
		for _, e := range w.Events {
			times = append(times, e.Time)
			if e.Answered > 0 {
				times = append(times, e.Answered)
			}
		}
		n = max(n, decimals(times))
	}
	return n
}

// Node returns the node of an operation, or the process if the node is not known.
func (l Locator) Node(e *checker.Event) string {
	if l.NodeOf == nil {
		return fmt.Sprintf("process %d", e.Process)
	}
	return l.NodeOf(e.Process)
}

// Cell formats an operation's time, node and index as a table cell. It returns "never" if e is nil.
func (l Locator) Cell(e *checker.Event) string {
	if e == nil {
		return "never"
	}
	cell := fmt.Sprintf("%s %s [%d]", l.Seconds(e.Time), l.Node(e), e.Index)
	if e.Final {
		cell += " final"
	}
	return cell
}

// Time formats the time and index of an operation.
func (l Locator) Time(e *checker.Event) string {
	return fmt.Sprintf("%s [%d]", l.Seconds(e.Time), e.Index)
}

// Operation formats the process, node, time and index of an operation.
func (l Locator) Operation(e *checker.Event) string {
	if e == nil {
		return "an unknown process"
	}
	where := ""
	if l.NodeOf != nil {
		where = " on " + l.NodeOf(e.Process)
	}
	return fmt.Sprintf("process %d%s at %s [%d]", e.Process, where, l.Seconds(e.Time), e.Index)
}

// Seconds formats a time with enough decimal places to distinguish the times within each witness.
func (l Locator) Seconds(d time.Duration) string { return inSeconds(d, l.decimals) }

// Seconds formats d in seconds, with enough decimal places to distinguish it from every duration in others.
func Seconds(d time.Duration, others ...time.Duration) string {
	return inSeconds(d, decimals(append(others, d)))
}

func inSeconds(d time.Duration, decimals int) string {
	return fmt.Sprintf("%.*f s", max(decimals, decimalsMin), d.Seconds())
}

// Times are shown with at least decimalsMin decimal places. With decimalsMax places, they are exact to the nanosecond.
const decimalsMin, decimalsMax = 3, 9

// decimals returns the number of decimal places needed to distinguish the times. It sorts them in place.
func decimals(times []time.Duration) int {
	slices.Sort(times)
	times = slices.Compact(times)
	n := decimalsMin
	for i := 1; i < len(times); i++ {
		for n < decimalsMax && inSeconds(times[i-1], n) == inSeconds(times[i], n) {
			n += 3
		}
	}
	return n
}

// Table writes an indented table with aligned columns. header may be nil.
func (p *Page) Table(indent string, header []string, rows [][]string) {
	if header == nil {
		for _, line := range Aligned(rows) {
			p.Line(indent + line)
		}
		return
	}

	lines := Aligned(append([][]string{header}, rows...))
	p.Line(indent + p.Faint(lines[0]))
	for _, line := range lines[1:] {
		p.Line(indent + line)
	}
}

// Aligned formats a table as lines of text, one per row, with the columns aligned.
func Aligned(table [][]string) []string {
	var widths []int
	for _, row := range table {
		for i, cell := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], utf8.RuneCountInString(Printable(cell)))
		}
	}

	var lines []string
	for _, row := range table {
		var line strings.Builder
		for i, cell := range row {
			line.WriteString(padded(Printable(cell), widths[i]))
			line.WriteString("  ")
		}
		lines = append(lines, strings.TrimRight(line.String(), " "))
	}
	return lines
}
