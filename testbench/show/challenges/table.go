package challenges

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"eddy/internal/text/wrap"
	"eddy/workload"
	"eddy/workload/report"
)

// cells holds one line of the table: the challenge, the workload, a target, its measurement and the verdict.
type cells [5]string

var heading = cells{"", "workload", "target", "measured", "verdict"}

// note is a labelled text under a row.
type note struct{ label, text string }

// isVerbatim reports whether the text is meant for a shell, and so must stay on one line.
func (n note) isVerbatim() bool { return n.label == "reproduce" || n.label == "files" }

// Table formats rows one at a time, as their runs finish. Call [Table.Fit] for all challenges first.
type Table struct {
	widths  [len(heading) - 1]int // the last column needs no padding
	printed map[note]string       // the challenge under which each note has first appeared
}

// Fit widens the columns for challenge c of the named workload.
func (t *Table) Fit(c workload.Challenge, name string) {
	const largest = 1e6 // a share of 100 % in ppm
	lines := []cells{heading, {c.Number, name}}
	for _, target := range c.Targets {
		lines = append(lines, cells{2: bound(target), 3: measurement(target, largest)})
	}
	if showsMessages(c) {
		lines = append(lines, cells{2: metricName(messages)})
	}
	for _, line := range lines {
		for i := range t.widths {
			t.widths[i] = max(t.widths[i], utf8.RuneCountInString(line[i]))
		}
	}
}

// Head returns the header line.
func (t *Table) Head() string { return t.line(heading) }

func (t *Table) line(of cells) (text string) {
	for i, width := range t.widths {
		text += fmt.Sprintf("%-*s  ", width, of[i])
	}
	return strings.TrimRight(report.OneLine(text+of[len(t.widths)]), " ")
}

// Format returns the lines of a row. A cause, finding or warning that an earlier row has shown becomes a reference to
// that row.
func (t *Table) Format(r *Row) string {
	if t.printed == nil {
		t.printed = make(map[note]string)
	}
	var lines []string
	for _, line := range r.cells {
		lines = append(lines, t.line(line))
	}
	for _, n := range r.notes() {
		first, isRepeated := t.printed[n]
		switch {
		case isRepeated && (n.isVerbatim() || first == r.Challenge):
		case isRepeated:
			if reference := "  " + n.label + ": as in " + first; !slices.Contains(lines, reference) {
				lines = append(lines, reference)
			}
		case n.isVerbatim():
			lines = append(lines, "  "+n.label+": "+report.OneLine(n.text))
		default:
			lines = append(lines, wrap.Paragraph(n.label+": ", report.Printable(n.text), "  ")...)
		}
		if !isRepeated {
			t.printed[n] = r.Challenge
		}
	}
	return strings.Join(lines, "\n")
}

// metricName returns the name of a target's metric, without the words that all targets share.
func metricName(t report.Target) string {
	return strings.NewReplacer("server ", "", " stable latency", "").Replace(t.Name)
}

// bound describes a target.
func bound(t report.Target) string {
	name := metricName(t)
	if t.SetBy != "" {
		name = t.SetBy + "'s: " + name
	}
	return strings.TrimSpace(fmt.Sprintf("%s < %g %s", name, t.Below, t.Unit))
}

// measurement formats the value of a target's metric.
func measurement(t report.Target, value float64) string {
	format := "%.3g %s"
	if value >= 100 {
		format = "%.0f %s"
	}
	return strings.TrimSpace(fmt.Sprintf(format, value, t.Unit))
}
