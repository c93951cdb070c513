package sweep

import (
	"bytes"
	"cmp"
	_ "embed"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"eddy/testbench/chart"
)

//go:embed page.html
var htmlPage string

// HTML writes a self-contained page: what won, the charts, and the table with all figures. Rows have their numbers in
// the charts.
func (s Sweep) HTML(w io.Writer, title string, targets Targets) error {
	var charts, table bytes.Buffer
	median, most := s.latencies()
	curves := s.curves(&charts)
	for _, latency := range []Figure{median, most} {
		if curves {
			break
		}
		d := s.drawing(targets)
		d.page.Open(panelWidth, panelHeight, "Messages per op against "+latency.String(), chart.Style(styleSheet))
		d.panel(0, latency)
		_, _ = d.page.WriteTo(&charts) // a bytes.Buffer never fails
	}
	t := s.table(math.MaxInt)
	t.columns = slices.Insert(t.columns, 0, column{heading: "no."})
	for n := range t.order {
		t.columns[0].cells = append(t.columns[0].cells, fmt.Sprint(n+1))
	}
	line := func(tag string, cell func(c column) string) {
		table.WriteString("<tr>")
		for _, c := range t.columns {
			class := ""
			if c.left {
				class = ` class="left"`
			}
			fmt.Fprintf(&table, `<%s%s data-is="%s">%s</%s>`, tag, class, chart.Escaped(c.heading), chart.Escaped(cell(c)), tag)
		}
		table.WriteString("</tr>\n")
	}
	table.WriteString("<thead>")
	line("th", func(c column) string { return c.heading })
	table.WriteString("</thead><tbody>")
	for n := range t.order {
		line("td", func(c column) string { return c.cells[n] })
	}
	table.WriteString("</tbody>")
	_, err := strings.NewReplacer(
		"{title}", chart.Escaped(title), "{headline}", chart.Escaped(cmp.Or(s.Headline(), "One configuration")),
		"{charts}", charts.String(), "{table}", table.String(), "{notes}", chart.Escaped(s.notes(t.order)),
	).WriteString(w, htmlPage)
	return err
}
