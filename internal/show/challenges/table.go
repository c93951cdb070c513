package challenges

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"eddy/internal/base/prose"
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
	earlier []shownRow
}

// shownRow holds the notes of a row that the table has formatted.
type shownRow struct {
	challenge string
	notes     []note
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

// Format returns the lines of a row. If the row has all findings, or all warnings, of an earlier row, a reference to
// that row replaces them. The same applies to its cause and its replies.
func (t *Table) Format(r *Row) string {
	var lines []string
	for _, line := range r.cells {
		lines = append(lines, t.line(line))
	}

	notes := r.notes()
	isAfterText := false // whether the last note that is not verbatim was written in full
	for i, n := range notes {
		if slices.Contains(notes[:i], n) {
			continue
		}

		if n.isVerbatim() {
			if isAfterText || !t.hasShown(n) {
				lines = append(lines, "  "+n.label+": "+report.OneLine(n.text))
			}
			continue
		}

		challenge, isShared := t.rowToReferTo(n, notes)
		reference := "  " + n.label + ": as in " + challenge
		isAfterText = !isShared
		if !isShared {
			lines = append(lines, prose.Paragraph(n.label+": ", report.Printable(n.text), "  ")...)
		} else if !slices.Contains(lines, reference) {
			lines = append(lines, reference)
		}
	}

	t.earlier = append(t.earlier, shownRow{r.Challenge, notes})
	return strings.Join(lines, "\n")
}

// hasShown reports whether an earlier row has the note.
func (t *Table) hasShown(n note) bool {
	return slices.ContainsFunc(t.earlier, func(row shownRow) bool { return slices.Contains(row.notes, n) })
}

// rowToReferTo returns the first earlier row that has the note n, and whose other notes with that label are all among
// the given ones.
func (t *Table) rowToReferTo(n note, notes []note) (challenge string, found bool) {
	isOnlyInEarlierRow := func(other note) bool { return other.label == n.label && !slices.Contains(notes, other) }
	for _, row := range t.earlier {
		if slices.Contains(row.notes, n) && !slices.ContainsFunc(row.notes, isOnlyInEarlierRow) {
			return row.challenge, true
		}
	}
	return "", false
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
