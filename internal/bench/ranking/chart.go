package ranking

import (
	"cmp"
	_ "embed"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"eddy/internal/chart"
)

// These constants give the size of a panel and the position of the plot within it, in pixels. At its natural size, a
// panel fits on a phone screen.
const (
	panelWidth  = 380.0
	panelHeight = 284.0
	plotLeft    = 56.0
	plotRight   = 364.0
	plotTop     = 44.0
	plotBottom  = 218.0
	pointRadius = 4.0
	lineHeight  = 16.0
	runeWidth   = 7.0 // estimated width of a character in an axis label
	lineRunes   = 105 // maximum length of a line of text that spans two panels
)

const (
	panelsMax  = 6
	logSpan    = 20 // a scale is logarithmic if its highest value is at least this many times its lowest
	labelLines = 2  // maximum number of lines in an x-axis label
	scaleSpan  = 3  // confidence intervals and bounds extend a scale to at most this multiple of the highest value
)

//go:embed chart.css
var styleSheet string

// SVG draws a panel for each metric in which the rows differ. Each panel plots the metric against the varied setting,
// with confidence intervals and bounds. For a capacity search, SVG also draws the curves of latency against throughput.
// The image is self-contained, uses no scripts, and supports light and dark mode.
func (s Sweep) SVG(w io.Writer, title string, targets Targets) error {
	d := s.drawing(targets)
	panels := d.panels()
	legend := slices.Concat(legendLines(s.caution()), d.legend(), legendLines(s.descriptions()...))

	top := panelHeight * math.Ceil(float64(len(panels))/2)
	var page chart.Page
	height := top + lineHeight*float64(len(legend)+2)
	page.Open(2*panelWidth, height, "Metrics of each configuration", chart.Style(styleSheet))
	for n, p := range panels {
		page.Printf(`<g transform="translate(%g,%g)">`+"\n", panelWidth*float64(n%2), panelHeight*float64(n/2))
		p.draw(&page)
		page.Print("</g>\n")
	}

	for n, entry := range append(legend, legendEntry{series: -1, text: title}) {
		y := top + lineHeight*float64(n+1)
		if entry.series >= 0 {
			marker(&page, entry.series, "", 16, y-4, "")
		}
		page.Text("listed", 28, y, abbreviated(entry.text))
	}

	_, err := page.WriteTo(w)
	return err
}

// legendLines wraps sentences to the width of the image.
func legendLines(sentences ...string) (entries []legendEntry) {
	for _, text := range sentences {
		for _, line := range foldedAt(strings.TrimSpace(text), lineRunes, false) {
			if line != "" {
				entries = append(entries, legendEntry{-1, line})
			}
		}
	}
	return entries
}

func abbreviated(text string) string {
	if all := []rune(text); len(all) > lineRunes {
		return string(all[:lineRunes-1]) + "…"
	}
	return text
}

// drawing is the layout that all panels of a sweep share. One axis of the sweep is the x axis, and each combination of
// the other axes is a series with its own colour and shape.
type drawing struct {
	*ranking
	targets  Targets
	xName    string
	xValues  []string // from left to right
	numeric  bool     // the values are quantities, so lines connect the points of a series
	lettered bool     // the values are too long for the axis, so letters stand for them
	series   []string
	position map[int]position // keyed by row index
	winner   int              // index of the row that is clearly the best, or noRow
}

// position holds the indices of a row's value on the x axis and of its series.
type position struct{ x, series int }

func (s Sweep) drawing(targets Targets) *drawing {
	s.Rows = slices.Clone(s.Rows)
	for i := range s.Rows {
		s.Rows[i].Values = s.effective(&s.Rows[i]).Values
	}

	d := &drawing{ranking: s.rank(), targets: targets, position: make(map[int]position), winner: noRow}
	axis := d.chooseAxis()
	curves := s.hasCurves()
	for _, i := range s.made() {
		others := Row{Values: slices.Clone(s.Rows[i].Values)}
		x := 0
		if axis >= 0 {
			x = slices.Index(d.xValues, others.Values[axis])
			others.Values[axis] = NotApplicable
		}

		name := s.label(&others)
		if curves { // Each row has a curve, and the same colour in all panels.
			name = s.label(&s.Rows[i])
		}
		if !slices.Contains(d.series, name) {
			d.series = append(d.series, name)
		}
		d.position[i] = position{x, slices.Index(d.series, name)}
	}

	d.lettered = !d.numeric && slices.ContainsFunc(d.xValues, d.isTooLong)
	if answers := d.answers(); len(d.groups) == 1 && len(answers) == 1 && answers[0].kind == winner {
		d.winner = answers[0].first()
	}
	return d
}

// isTooLong reports whether a value does not fit under the x axis, or only if one of its words is split.
func (d *drawing) isTooLong(value string) bool {
	width := d.labelRunes()
	isTooWide := func(word string) bool { return len(word) > width }
	return len(folded(value, width)) > labelLines || slices.ContainsFunc(strings.FieldsFunc(value, isBreak), isTooWide)
}

func isBreak(c rune) bool { return c == ' ' || c == '-' }

// chooseAxis makes the axis with the most values the x axis, and returns its index, or -1 if the sweep has no axes. In
// a tie, it prefers an axis with numeric values.
func (d *drawing) chooseAxis() (chosen int) {
	chosen = -1
	d.xValues = []string{""}
	for a, axis := range d.Axes {
		var values []string
		numeric := true
		for _, i := range d.made() {
			if value := d.Rows[i].Values[a]; !slices.Contains(values, value) {
				_, isQuantity := quantity(value)
				values = append(values, value)
				numeric = numeric && (isQuantity || value == NotApplicable)
			}
		}

		winsTie := len(values) == len(d.xValues) && numeric
		if chosen < 0 || len(values) > len(d.xValues) || winsTie {
			chosen = a
			d.xName = axis.Flag
			d.xValues = values
			d.numeric = numeric
		}
	}

	if d.numeric {
		slices.SortFunc(d.xValues, func(a, b string) int {
			x, _ := quantity(a)
			y, _ := quantity(b)
			return cmp.Compare(x, y)
		})
	}
	return chosen
}

// slot returns the width that each value has on the x axis.
func (d *drawing) slot() float64 { return (plotRight - plotLeft) / float64(max(1, len(d.xValues))) }

func (d *drawing) labelRunes() int { return max(1, int(d.slot()/runeWidth)) }

// letter returns the name of the nth value of the x axis: A to Z, then A2 and so on.
func letter(n int) string {
	if n < 26 {
		return string(rune('A' + n))
	}
	return fmt.Sprint(letter(n%26), n/26+1)
}

// panel is a chart of [panelWidth] by [panelHeight] pixels.
type panel struct {
	title string
	draw  func(*chart.Page)
}

func (d *drawing) panels() (all []panel) {
	if curves, drawn := d.curves(); drawn {
		all = append(all, curves)
	}

	shown := d.shown(false)
	for _, f := range shown[:min(len(shown), panelsMax-len(all))] {
		title := strings.ReplaceAll(f.heading(), "\n", " ")
		if slices.ContainsFunc(d.order, func(i int) bool { return d.Rows[i].isLowerBound(f) }) {
			title += " (lower bound)"
		} else if len(d.groups) == 1 && !d.differs(f) && !d.uniform(f) {
			title += " (no clear difference)"
		}
		all = append(all, panel{title, func(page *chart.Page) { d.plot(page, f, title) }})
	}
	return all
}

// legendEntry is a line of the legend. It begins with the marker of a series, unless series is -1.
type legendEntry struct {
	series int
	text   string
}

func (d *drawing) legend() (all []legendEntry) {
	for n, name := range d.series {
		if len(d.series) > 1 {
			all = append(all, legendEntry{n, name})
		}
	}
	for n, value := range d.xValues {
		if d.lettered {
			all = append(all, legendEntry{-1, letter(n) + ": " + value})
		}
	}

	text := "Points are the means of the table, and bars are 95 % confidence intervals."
	if d.winner >= 0 {
		text += " A ring marks the best configuration."
	}
	all = append(all, legendEntry{-1, text})
	if slices.ContainsFunc(d.Rows, func(r Row) bool { return r.Failed > 0 }) {
		all = append(all, legendEntry{-1, "A red cross marks a configuration with invalid runs."})
	}
	return all
}

// interval returns the 95% confidence interval of the mean of a metric. With only one run, low and high are equal.
func (r *Row) interval(f Metric) (low, high float64) {
	e := r.estimate(f)
	if e.N < 2 {
		return r.mean(f), r.mean(f)
	}
	return max(0, e.Mean-e.Half), e.Mean + e.Half
}

// bound returns the limit that the goal or the challenge sets for a metric, and its label. The label is empty if there
// is no limit.
func (d *drawing) bound(f Metric) (limit float64, label string) {
	bounds := slices.Clone(d.Goal.Bounds)
	for metric, target := range d.targets {
		if target != 0 {
			bounds = append(bounds, Bound{Metric: Metric(metric), Limit: target})
		}
	}
	if n := slices.IndexFunc(bounds, func(b Bound) bool { return b.Metric == f }); n >= 0 {
		return bounds[n].Limit, "bound:" + bounds[n].limit()
	}
	return 0, ""
}

// plot draws one metric against the x axis.
func (d *drawing) plot(page *chart.Page, f Metric, title string) {
	var values []float64
	for _, i := range d.order {
		if x := d.Rows[i].mean(f); !math.IsNaN(x) {
			values = append(values, x)
		}
	}
	if len(values) == 0 {
		frame(page, title, d.xName, "")
		page.Text("faint", plotLeft+8, plotTop+24, "nothing measured")
		return
	}

	low := slices.Min(values)
	high := slices.Max(values)
	linear := low == 0 || high < logSpan*low
	if linear { // The scale begins at 0, so that small differences look small.
		values = append(values, 0)
	}
	for _, i := range d.order {
		if _, top := d.Rows[i].interval(f); !math.IsNaN(top) {
			values = append(values, min(top, scaleSpan*high))
		}
	}

	limit, label := d.bound(f)
	far := limit > scaleSpan*slices.Max(values) && linear // Showing the bound would flatten the values.
	if label != "" && !far {
		values = append(values, limit)
	}
	if far {
		label += " (far above)"
	}

	frame(page, title, d.xName, label)
	y := chart.ScaleFor(values, 0, plotBottom, plotTop)
	if y.Log {
		labelLogarithmic(page)
	}
	page.Rows(y, plotLeft, plotRight, tick)
	d.labelX(page)
	if label != "" && !far {
		page.Line("bound", plotLeft, y.At(limit), plotRight, y.At(limit))
	}
	d.points(page, f, y)
}

// frame draws the background of a panel, the titles of its axes, and the label of its bound, if it has one. The label
// is above the plot, where no bar can cross it.
func frame(page *chart.Page, yTitle, xTitle, bound string) {
	page.Panel(plotLeft, plotTop, plotRight-plotLeft, plotBottom-plotTop)
	y := plotTop - 10
	if bound != "" {
		page.Line("bound", plotLeft, y-4, plotLeft+21, y-4)
		page.Text("bound-label", plotLeft+26, y, bound)
		y -= lineHeight
	}
	page.Text("strong", plotLeft, y, yTitle)
	page.Text("faint middle", (plotLeft+plotRight)/2, plotBottom+2+lineHeight*(labelLines+1), xTitle)
}

// labelLogarithmic says beside the y axis that it is logarithmic. The title has no room for that.
func labelLogarithmic(page *chart.Page) {
	page.Printf(`<g transform="translate(12,%g) rotate(-90)">`+"\n", (plotTop+plotBottom)/2)
	page.Text("small faint middle", 0, 0, logarithmic)
	page.Print("</g>\n")
}

const logarithmic = "logarithmic scale"

// tick formats a tick label, abbreviating large numbers with the suffix k or M.
func tick(v float64) string {
	switch {
	case v >= 1e6:
		return chart.Number(v/1e6) + "M"
	case v >= 1e3:
		return chart.Number(v/1e3) + "k"
	}
	return chart.Number(v)
}

// labelX writes the values under the x axis, skipping labels that would overlap.
func (d *drawing) labelX(page *chart.Page) {
	free := math.Inf(-1) // where the previous label ends
	for n, value := range d.xValues {
		lines := []string{value}
		if d.lettered {
			lines = []string{letter(n)}
		} else if !d.numeric {
			lines = folded(value, d.labelRunes())
		}

		x := plotLeft + d.slot()*(float64(n)+0.5)
		half := runeWidth * float64(utf8.RuneCountInString(lines[0])) / 2
		if x-half < free {
			continue
		}
		free = x + half
		for k, line := range lines {
			page.Text("small middle", x, plotBottom+20+13*float64(k), line)
		}
	}
}

// points draws the value and the confidence interval of each row. The series are offset horizontally so that their bars
// do not overlap.
func (d *drawing) points(page *chart.Page, f Metric, y chart.Scale) {
	byX := func(i, j int) int { return cmp.Compare(d.position[i].x, d.position[j].x) }
	rows := slices.SortedFunc(slices.Values(d.order), byX)
	shift := min(3*pointRadius, 0.6*d.slot()/float64(len(d.series)))
	if len(d.Axes) == 1 {
		shift = 0 // Each value has one point.
	}

	previous := make(map[int][2]float64) // the latest point of each series
	for _, i := range rows {
		r := &d.Rows[i]
		at := d.position[i]
		offset := shift * (float64(at.series) - float64(len(d.series)-1)/2)
		x := plotLeft + d.slot()*(float64(at.x)+0.5) + offset
		value := r.mean(f)
		if math.IsNaN(value) {
			if r.Failed > 0 {
				cross(page, x, plotBottom-2*pointRadius, d.tooltip(r, f))
			}
			continue
		}

		stroke := fmt.Sprint("line", at.series%chart.Colours)
		if from, connected := previous[at.series]; connected && d.numeric {
			page.Line("trend "+stroke, from[0], from[1], x, y.At(value))
		}
		if d.xValues[at.x] != NotApplicable {
			previous[at.series] = [2]float64{x, y.At(value)}
		}

		low, high := r.interval(f)
		page.Line("interval "+stroke, x, y.At(low), x, y.At(high))

		if i == d.winner {
			page.Printf(`<circle class="ring" cx="%.1f" cy="%.1f" r="%g"/>`+"\n", x, y.At(value), 2*pointRadius)
		}
		if r.Failed > 0 {
			cross(page, x, y.At(value), d.tooltip(r, f))
		} else {
			marker(page, at.series, "point", x, y.At(value), d.tooltip(r, f))
		}
	}
}

func (d *drawing) tooltip(r *Row, f Metric) string {
	lines := []string{d.label(r)}
	if low, high := r.interval(f); !math.IsNaN(low) {
		lines = append(lines, fmt.Sprintf("%s (%s to %s)", f.amount(r.mean(f)), f.format(low), f.format(high)))
	}
	for _, n := range d.notesOn(r) {
		lines = append(lines, n.line("", math.MaxInt))
	}
	return strings.TrimSpace(strings.Join(lines, "\n"))
}

// shapes are the outlines of markers, relative to their centres: a circle, a square and a triangle.
var shapes = []string{"m-4,0a4,4 0 1,0 8,0a4,4 0 1,0 -8,0", "m-4,-4h8v8h-8z", "m0,-5l5,9h-10z"}

// marker draws the symbol of a series. When there are more series than colours, the shape distinguishes them.
func marker(page *chart.Page, series int, class string, x, y float64, tooltip string) {
	page.Printf(`<path class="%s fill%d" d="M%.1f,%.1f%s"><title>%s</title></path>`+"\n",
		class, series%chart.Colours, x, y, shapes[series/chart.Colours%len(shapes)], chart.Escaped(tooltip))
}

func cross(page *chart.Page, x, y float64, tooltip string) {
	page.Printf(`<path class="invalid" d="M%.1f,%.1fm-4,-4l8,8m0,-8l-8,8"><title>%s</title></path>`+"\n",
		x, y, chart.Escaped(tooltip))
}
