package ranking

import (
	"bytes"
	_ "embed"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"eddy/internal/chart"
)

//go:embed page.html
var htmlPage string

// HTML writes a self-contained page with any comparison with [Sweep.Earlier], the headline, the charts of [Sweep.SVG],
// and the table.
func (s Sweep) HTML(w io.Writer, title string, targets Targets) error {
	var charts, legend bytes.Buffer // Writes to a bytes.Buffer never fail.
	d := s.drawing(targets)
	for _, p := range d.panels() {
		var page chart.Page
		page.Open(panelWidth, panelHeight, p.title, chart.Style(styleSheet))
		p.draw(&page)
		_, _ = page.WriteTo(&charts)
	}

	for _, entry := range d.legend() {
		legend.WriteString("<li>")
		if entry.series >= 0 {
			var page chart.Page
			page.Open(lineHeight, 12, entry.text, chart.Style(styleSheet))
			marker(&page, entry.series, "", 6, 7, "")
			_, _ = page.WriteTo(&legend)
		}
		legend.WriteString(chart.Escaped(entry.text) + "</li>")
	}

	t := d.table(math.MaxInt, false)
	all := d.table(math.MaxInt, true)
	notes := strings.Join(slices.Concat(t.legend, d.notes(math.MaxInt), s.skipped()), "\n")
	notes = strings.Replace(notes, omittedPrefix, "Also in the full table below: ", 1)
	_, err := strings.NewReplacer(
		"{title}", chart.Escaped(title),
		"{against}", s.changesHTML(),
		"{headline}", chart.Escaped(d.opening()),
		"{command}", commandHTML(title),
		"{charts}", charts.String(),
		"{legend}", legend.String(),
		"{table}", t.html(),
		"{all}", all.html(),
		"{all-legend}", chart.Escaped(strings.Join(all.legend, "\n")),
		"{shared}", chart.Escaped(s.shared()),
		"{notes}", chart.Escaped(strings.TrimSpace(notes)),
	).WriteString(w, htmlPage)
	return err
}

// changesHTML returns the section that compares the sweep with [Sweep.Earlier], or "" if there is none.
func (s Sweep) changesHTML() string {
	if s.Earlier == nil {
		return ""
	}

	c := s.changesSince(s.Earlier.Sweep, math.MaxInt)
	opening := s.caution() + "Against " + s.Earlier.Name + ":\n" + strings.Join(c.summary, "\n")
	text := "<section><h1>" + chart.Escaped(opening) + "</h1>\n"
	for _, columns := range c.tables {
		text += `<div class="scroll"><table>` + table{columns: columns}.html() + "</table></div>\n"
	}
	return text + "<p>" + chart.Escaped(strings.Join(c.notes, "\n")) + "</p></section>\n"
}

// commandHTML marks up the words of a command, so that lines break between them rather than at their hyphens.
func commandHTML(command string) string {
	if command == "" {
		return ""
	}
	return "<span>" + strings.ReplaceAll(chart.Escaped(command), " ", "</span> <span>") + "</span>"
}

// html returns the head and the body of the table.
func (t table) html() string {
	var text strings.Builder
	line := func(tag string, cell func(c column) string) {
		text.WriteString("<tr>")
		for _, c := range t.columns {
			class := ""
			if c.wraps {
				class = ` class="left flags"`
			} else if c.left {
				class = ` class="left"`
			}
			content := chart.Escaped(strings.TrimSpace(cell(c)))
			fmt.Fprintf(&text, `<%s%s data-is="%s">%s</%s>`, tag, class, chart.Escaped(c.heading), content, tag)
		}
		text.WriteString("</tr>\n")
	}

	text.WriteString("<thead>")
	line("th", func(c column) string { return c.heading })
	text.WriteString("</thead><tbody>")
	for n := range t.columns[0].cells {
		line("td", func(c column) string { return c.cells[n] })
	}
	return text.String() + "</tbody>"
}
