package sweep

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"eddy/testbench/chart"
)

// LoadPoint is one run of a search for a configuration's capacity.
type LoadPoint struct {
	Offered     float64 // operations per second that were due
	PerSecond   float64 // and that were served
	Median, P99 time.Duration
}

// limiting returns the run of a capacity search whose limit describes the row: the one with the median capacity. It
// returns nil for other sweeps.
func (r *Row) limiting() *Run {
	runs := slices.DeleteFunc(slices.Clone(r.Seeds), func(run Run) bool { return run.Limit == "" || run.Failure != "" })
	if len(runs) == 0 {
		return nil
	}
	slices.SortFunc(runs, func(a, b Run) int { return cmp.Compare(a.Figures[PerSecond], b.Figures[PerSecond]) })
	return &runs[len(runs)/2]
}

// unranked returns the sentence that takes the place of a ranking if the load generator has limited a configuration, and
// otherwise the empty string.
func (s Sweep) unranked() string {
	var limited []string
	for _, i := range s.made() {
		if run := s.Rows[i].limiting(); run != nil && run.GeneratorLimit {
			limited = append(limited, cmp.Or(s.label(&s.Rows[i]), "the configuration"))
		}
	}
	if len(limited) == 0 {
		return ""
	}
	return fmt.Sprintf("Not ranked: the load generator or a busy machine, not the nodes, was the limit for %s. In those cases, the throughput is only a lower bound.",
		strings.Join(limited, " and "))
}

// curves draws the p99 latency against the throughput, with a curve for each configuration. It draws nothing for a sweep
// that is not a capacity search.
func (s Sweep) curves(w io.Writer) (drawn bool) {
	d := s.drawing(Targets{})
	all := make([][]LoadPoint, len(d.order))
	var rates, latencies []float64
	milliseconds := func(p LoadPoint) float64 { return max(p.P99.Seconds()*1000, 0.01) }
	for n, i := range d.order {
		for _, run := range s.Rows[i].Seeds {
			all[n] = append(all[n], run.Curve...)
		}
		all[n] = slices.DeleteFunc(all[n], func(p LoadPoint) bool { return p.PerSecond <= 0 })
		slices.SortFunc(all[n], func(a, b LoadPoint) int { return cmp.Compare(a.Offered, b.Offered) })
		for _, p := range all[n] {
			rates, latencies = append(rates, p.PerSecond), append(latencies, milliseconds(p))
		}
	}
	if len(rates) == 0 {
		return false
	}
	const width = 2 * panelWidth
	right := width - (panelWidth - plotRight)
	d.page.Open(width, panelHeight+listLine*float64(len(all)), "Request latency against throughput", chart.Style(styleSheet))
	d.page.Panel(plotLeft, plotTop, right-plotLeft, plotBottom-plotTop)
	d.page.Text("strong", plotLeft, plotTop-10, "p99 request latency ms")
	d.page.Text("faint end", right, plotBottom+36, "operations served per second")
	x := chart.LogScale(slices.Min(rates), slices.Max(rates), plotLeft, right)
	y := chart.LogScale(slices.Min(latencies), slices.Max(latencies), plotBottom, plotTop)
	for _, v := range x.Ticks {
		if d.page.Line("grid", x.At(v), plotTop, x.At(v), plotBottom); x.Labelled(v) {
			d.page.Text("small middle", x.At(v), plotBottom+16, chart.Number(v))
		}
	}
	d.page.Rows(y, plotLeft, right, chart.Number)
	for n, points := range all {
		colour, label := curveColours[n%len(curveColours)], s.label(&s.Rows[d.order[n]])
		var line strings.Builder
		for _, p := range points {
			fmt.Fprintf(&line, "%.1f,%.1f ", x.At(p.PerSecond), y.At(milliseconds(p)))
			d.page.Printf(`<circle cx="%.1f" cy="%.1f" r="3" fill="%s"><title>%s</title></circle>`+"\n", x.At(p.PerSecond), y.At(milliseconds(p)), colour,
				chart.Escaped(fmt.Sprintf("%s: %.0f offered, %.0f served, median %v, p99 %v", label, p.Offered, p.PerSecond, p.Median, p.P99)))
		}
		d.page.Printf(`<polyline points="%s" fill="none" stroke="%s" stroke-width="1.5"/>`+"\n", line.String(), colour)
		legend := panelHeight + listLine*float64(n)
		d.page.Printf(`<circle cx="%.1f" cy="%.1f" r="4" fill="%s"/>`+"\n", plotLeft, legend-4, colour)
		d.page.Text("listed", plotLeft+10, legend, abbreviated(fmt.Sprintf("%d  %s", n+1, label)))
	}
	_, _ = d.page.WriteTo(w) // Callers write to a buffer.
	return true
}

// curveColours can be told apart on a light and on a dark background, also with a colour vision deficiency.
var curveColours = []string{"#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9"}
