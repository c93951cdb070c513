package timeline

import (
	"fmt"
	"io"
	"strings"
	"time"
	"unicode/utf8"

	"eddy/internal/base/prose"
	"eddy/workload/report"
)

// Printer writes human-readable lines and remembers the first write error.
type Printer struct {
	to    io.Writer
	err   error
	lines int
}

// NewPrinter returns a Printer that writes to the given writer.
func NewPrinter(to io.Writer) *Printer { return &Printer{to: to} }

// Err returns the first write error, if any.
func (p *Printer) Err() error { return p.err }

// Lines returns the number of lines written so far.
func (p *Printer) Lines() int { return p.lines }

// Line writes one formatted line, unless an earlier write has failed.
func (p *Printer) Line(format string, args ...any) {
	p.lines++
	if p.err == nil {
		_, p.err = io.WriteString(p.to, report.OneLine(fmt.Sprintf(format, args...))+"\n")
	}
}

// Table writes rows in aligned columns. The first column is left-aligned, and
// the others are right-aligned.
func (p *Printer) Table(rows [][]string) {
	var widths []int
	for _, row := range rows {
		for i, cell := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], utf8.RuneCountInString(prose.ShortName(cell)))
		}
	}

	for _, row := range rows {
		var b strings.Builder
		fmt.Fprintf(&b, "  %-*s", widths[0], prose.ShortName(row[0]))
		for i, cell := range row[1:] {
			fmt.Fprintf(&b, "  %*s", widths[i+1], prose.ShortName(cell))
		}
		p.Line("%s", strings.TrimRight(b.String(), " "))
	}
}

// Short formats d with three significant digits, or with three decimal places
// if it is a second or longer.
func Short(d time.Duration) string {
	switch {
	case d == 0:
		return "0"
	case d < time.Microsecond:
		return fmt.Sprintf("%d ns", d)
	case d < 999500*time.Nanosecond: // Anything longer rounds to 1000, so it needs the next unit.
		return fmt.Sprintf("%.3g us", float64(d)/1e3)
	case d < 999500*time.Microsecond:
		return fmt.Sprintf("%.3g ms", float64(d)/1e6)
	}
	return fmt.Sprintf("%.3f s", d.Seconds())
}
