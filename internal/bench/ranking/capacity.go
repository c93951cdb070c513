package ranking

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/prose"
	"eddy/internal/chart"
)

// LoadPoint holds the measurements of one run in a capacity search.
type LoadPoint struct {
	Offered     float64 // operations per second that were offered
	PerSecond   float64 // operations per second that were served
	Median, P99 time.Duration
	Max         time.Duration
}

// limiting returns the capacity search whose bottleneck represents the row, namely the search that found the median
// capacity. It returns nil for other kinds of sweep.
func (r *Row) limiting() *Run {
	runs := slices.DeleteFunc(slices.Clone(r.Seeds), func(run Run) bool { return run.Limit == "" || run.Failure != "" })
	if len(runs) == 0 {
		return nil
	}
	slices.SortFunc(runs, func(a, b Run) int { return cmp.Compare(a.Metrics[PerSecond], b.Metrics[PerSecond]) })
	return &runs[len(runs)/2]
}

// unranked returns the sentence that replaces the ranking if the load generator was the bottleneck in at least half
// of the searches of any configuration, or if a short recovery may have made runs fail. Otherwise it returns "".
func (s Sweep) unranked() string {
	if made := s.made(); len(made) > 1 && slices.ContainsFunc(made, s.isInconclusive) {
		return "The rows are not ranked, because their failures may be due to the short recovery."
	}

	var limited []string
	names := s.namesIn(s.made())
	for _, i := range s.made() {
		r := &s.Rows[i]
		others := slices.DeleteFunc(slices.Clone(r.Seeds), func(run Run) bool {
			return run.GeneratorLimit || run.Failure != ""
		})
		if r.isLowerBound(PerSecond) && 2*len(others) <= r.Runs-r.Failed {
			limited = append(limited, cmp.Or(names.keyed(i), "the configuration"))
		}
	}
	if len(limited) == 0 {
		return ""
	}
	return fmt.Sprintf("Not ranked: the load generator or a busy machine, not the nodes, was the limit for %s. "+
		"In those cases, the throughput is only a lower bound.", prose.And(limited))
}

// curveLatency returns the name of the latency that the curves show, and a function that extracts it. This is the p99
// latency, unless the goal bounds only the median or the maximum.
func (s Sweep) curveLatency() (name string, of func(LoadPoint) time.Duration) {
	b := s.LoadBounds
	switch {
	case b.P99 == 0 && b.Median > 0:
		return "median", func(p LoadPoint) time.Duration { return p.Median }
	case b.P99 == 0 && b.Max > 0:
		return "max", func(p LoadPoint) time.Duration { return p.Max }
	}
	return "p99", func(p LoadPoint) time.Duration { return p.P99 }
}

// curves returns a panel that plots request latency against throughput, with a curve for each configuration. drawn is
// false if the sweep is not a capacity search.
func (d *drawing) curves() (p panel, drawn bool) {
	name, latency := d.curveLatency()
	milliseconds := func(p LoadPoint) float64 { return max(latency(p).Seconds()*1000, 0.01) }

	rows := d.made()
	all := make([][]LoadPoint, len(rows))
	var rates, latencies []float64
	for n, i := range rows {
		all[n] = d.Rows[i].curve()
		for _, p := range all[n] {
			rates = append(rates, p.PerSecond)
			latencies = append(latencies, milliseconds(p))
		}
	}

	bound := latency(d.LoadBounds)
	label := ""
	if bound > 0 {
		latencies = append(latencies, milliseconds(d.LoadBounds))
		label = fmt.Sprint("bound: < ", bound)
	}

	p.title = name + " request ms at each load"
	p.draw = func(page *chart.Page) {
		frame(page, p.title, "operations served per second, "+logarithmic, label)
		labelLogarithmic(page)
		x := chart.LogScale(slices.Min(rates), slices.Max(rates), plotLeft, plotRight)
		y := chart.LogScale(slices.Min(latencies), slices.Max(latencies), plotBottom, plotTop)

		drawRates(page, x)
		page.Rows(y, plotLeft, plotRight, tick)

		if bound > 0 {
			at := y.At(milliseconds(d.LoadBounds))
			page.Line("bound", plotLeft, at, plotRight, at)
		}

		for n, points := range all {
			var line strings.Builder
			for _, p := range points {
				fmt.Fprintf(&line, "%.1f,%.1f ", x.At(p.PerSecond), y.At(milliseconds(p)))
				tooltip := fmt.Sprintf("%s: %.0f offered, %.0f served, median %v, p99 %v",
					d.label(&d.Rows[rows[n]]), p.Offered, p.PerSecond, p.Median, p.P99)
				marker(page, n, "", x.At(p.PerSecond), y.At(milliseconds(p)), tooltip)
			}
			page.Printf(`<polyline class="trend line%d" points="%s"/>`+"\n", n%chart.Colours, line.String())
		}
	}
	return p, len(rates) > 0
}

// curve returns the points of all the row's searches at which operations were served, sorted by the offered rate.
func (r *Row) curve() (points []LoadPoint) {
	for _, run := range r.Seeds {
		points = append(points, run.Curve...)
	}
	points = slices.DeleteFunc(points, func(p LoadPoint) bool { return p.PerSecond <= 0 })
	slices.SortFunc(points, func(a, b LoadPoint) int { return cmp.Compare(a.Offered, b.Offered) })
	return points
}

// drawRates draws the vertical grid lines of a logarithmic x axis, and their labels.
func drawRates(page *chart.Page, x chart.Scale) {
	// The closest ticks are a factor of two apart. If their labels could touch, only the powers of ten get one.
	crowded := x.At(2*x.Low)-x.At(x.Low) < runeWidth*float64(len("500k "))
	for _, v := range x.Ticks {
		page.Line("grid", x.At(v), plotTop, x.At(v), plotBottom)
		isPowerOfTen := strings.Trim(tick(v), "0.kM") == "1"
		if !crowded || isPowerOfTen {
			page.Text("small middle", x.At(v), plotBottom+lineHeight, tick(v))
		}
	}
}

// hasCurves reports whether the sweep is a capacity search.
func (s Sweep) hasCurves() bool {
	return slices.ContainsFunc(s.Rows, func(r Row) bool {
		return slices.ContainsFunc(r.Seeds, func(run Run) bool { return len(run.Curve) > 0 })
	})
}
