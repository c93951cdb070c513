// Package latency draws the operations of a run over time as an SVG chart. The output is deterministic: the same
// results give the same bytes.
package latency

import (
	"cmp"
	_ "embed"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/prose"
	"eddy/internal/base/redact"
	"eddy/internal/chart"
	"eddy/internal/cluster/nemesis"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// SVG draws a chart of a run. It plots the latency of each operation against
// its start time, with a colour for its kind and a shape for its outcome. Below
// that, it shows the rate of operations and the workload's own chart, if there
// is one. Faults appear as shaded areas. The image needs no scripts, supports
// light and dark mode, and stays below a megabyte, since overlapping marks are
// merged (see thin).
//
// It returns an error if the history is inconsistent, or if writing to w fails.
func SVG(w io.Writer, h history.History, r checker.Results, meta report.Meta) error {
	d, err := newDrawing(h, r, meta)
	if err != nil {
		return fmt.Errorf("draw latencies: %w", err)
	}

	d.open()
	d.header(r, meta)
	d.legend()
	d.frames()
	d.faults()
	d.operations()
	d.rates()
	d.drawChart()

	if _, err := d.page.WriteTo(w); err != nil {
		return fmt.Errorf("draw latencies: %w", err)
	}
	return nil
}

// These are the dimensions of the page, in pixels.
const (
	pagePx       = 1200.0
	leftPx       = 90.0 // left margin, for the labels of the vertical axes
	rightPx      = 24.0
	plotPx       = pagePx - leftPx - rightPx
	legendPx     = 114.0
	mainTopPx    = 132.0
	faultLinePx  = 16.0 // height of a fault row, above the first panel
	faultGapPx   = 6.0  // gap below the fault rows
	mainPx       = 380.0
	gapPx        = 36.0 // gap between panels, which holds the lower panel's title
	ratesPx      = 90.0
	stabilityPx  = 170.0
	footPx       = 48.0 // space below the last panel, for the time axis
	dotRadiusPx  = 2.2
	crossPx      = 3.0 // half the width of the marks for failed and unknown outcomes
	labelShiftPx = 4.0 // distance from the vertical centre of text to its baseline
)

// panel is one of the stacked plots that share the time axis.
type panel struct{ top, height float64 }

func (p panel) bottom() float64 { return p.top + p.height }

type drawing struct {
	page    chart.Page
	kinds   []string // kinds of operations, sorted; the index selects the colour
	points  []point
	chart   *report.Chart // the workload's own chart, or nil
	faulty  []interval
	moments []moment
	lines   []string      // kinds of faults, from top to bottom
	end     time.Duration // end of the time axis

	main, rate, third panel
}

func newDrawing(h history.History, r checker.Results, meta report.Meta) (*drawing, error) {
	pairs, err := h.Pair()
	if err != nil {
		return nil, err
	}

	d := &drawing{end: time.Millisecond}
	if len(h) == 0 {
		d.end = time.Second
	}
	for _, op := range h {
		d.end = max(d.end, op.Time)
		if op.Process != history.Nemesis && !slices.Contains(d.kinds, op.F) {
			d.kinds = append(d.kinds, op.F)
		}
	}
	d.end += d.end / 60 // Leave a margin after the final reads.
	slices.Sort(d.kinds)

	d.points = pointsOf(h, pairs, d.kinds, d.end)
	d.faulty, d.moments = faultsOf(h, d.end)
	d.chart = chartOf(h, r, meta.Check)
	d.layOutPanels()
	return d, nil
}

// layOutPanels sets the fault rows, and the positions and heights of the panels.
func (d *drawing) layOutPanels() {
	d.main = panel{mainTopPx, mainPx}
	if d.allAtFoot() {
		d.main.height = max(2*footMinPx, 2*footLinePx*float64(len(d.kinds)))
	}

	d.lines = linesOf(d.faulty, d.moments)
	if n := len(d.lines); n > 0 {
		d.main.top += float64(n)*faultLinePx + faultGapPx
	}

	d.rate = panel{d.main.bottom() + gapPx, ratesPx}
	if d.chart != nil {
		d.third = panel{d.rate.bottom() + gapPx, stabilityPx}
	}
}

func (d *drawing) panels() []panel {
	all := []panel{d.main, d.rate}
	if d.third.height > 0 {
		all = append(all, d.third)
	}
	return all
}

func (d *drawing) lastPanel() panel {
	all := d.panels()
	return all[len(all)-1]
}

func (d *drawing) x(t time.Duration) float64 {
	return leftPx + plotPx*float64(t)/float64(d.end)
}

func (d *drawing) open() {
	d.page.Open(pagePx, d.lastPanel().bottom()+footPx, "Latency of a run's operations over time", style())
}

func (d *drawing) header(r checker.Results, meta report.Meta) {
	title := cmp.Or(meta.Workload, "run")
	if meta.Engine != "" {
		title += " on " + prose.EngineName(meta.Engine)
	}

	d.page.Printf("<text class=\"title\" x=\"%s\" y=\"36\">%s: <tspan class=\"%s\">%s</tspan></text>\n",
		chart.Px(leftPx), chart.Escaped(title), verdictClass(r.Verdict()), r.Verdict())
	d.page.Text("", leftPx, 60, clipTo(report.Reasons(r)+". "+keyMetrics(r), headerRunesMax))
	if len(meta.Flags) > 0 {
		d.page.Text("faint", leftPx, 80, clipTo(strings.Join(redact.Args(meta.Flags), " "), headerRunesMax))
	}
}

// headerRunesMax is the number of characters that fit in a header line.
const headerRunesMax = 165

func clipTo(text string, runesMax int) string {
	if runes := []rune(text); len(runes) > runesMax {
		return string(runes[:runesMax-3]) + "..."
	}
	return text
}

func verdictClass(v checker.Verdict) string {
	switch v {
	case checker.Valid:
		return "good"
	case checker.Unknown:
		return "doubt"
	}
	return "bad"
}

func keyMetrics(r checker.Results) string {
	operations := report.Plural(r.Stats.Count, "operation", "operations")
	text := fmt.Sprintf("%s, %s ok", operations, report.Percent(r.Availability.OKFraction))
	if r.Net != nil && r.Net.Servers.MsgsPerOp != nil {
		text += fmt.Sprintf(", %s messages between nodes per op", report.Figure(float64(*r.Net.Servers.MsgsPerOp)))
	}
	if s, ok := r.Workload.(checker.StableLatencies); ok && s.StableLatency() != nil {
		q := s.StableLatency()
		text += fmt.Sprintf(", stable after a median of %s ms, at most %s ms",
			report.Grouped(int(q.MedianMs)), report.Grouped(int(q.MaxMs)))
	}
	return text
}

func (d *drawing) legend() {
	x := leftPx
	y := legendPx
	for i, kind := range d.kinds {
		d.page.Printf("<circle class=\"k%d dot\" cx=\"%s\" cy=\"%s\" r=\"5\"/>\n",
			i%chart.Colours, chart.Px(x+5), chart.Px(y-labelShiftPx))
		d.page.Text("", x+15, y, kind)
		x += 15 + textPx(kind) + 22
	}

	x += 12
	shapes := []struct {
		outcome history.Type
		words   string
	}{
		{history.OK, "ok"},
		{history.Fail, "failed"},
		{history.Info, "unknown, or no reply"},
	}
	for _, each := range shapes {
		d.page.Print("<g class=\"plain\">")
		d.mark(each.outcome, x+5, y-labelShiftPx)
		d.page.Print("</g>\n")
		d.page.Text("", x+15, y, each.words)
		x += 15 + textPx(each.words) + 22
	}

	if len(d.points) > dotsMax {
		d.page.Text("small end", leftPx+plotPx, y, "darker marks represent several operations")
	}
}

// textPx estimates the width of text in the normal font size, allowing for
// differences between fonts.
func textPx(text string) float64 { return 7.4 * float64(len([]rune(text))) }

// otherFault is the CSS class for unknown faults.
const otherFault = "f-other"

func faultClass(name string) string {
	if slices.Contains(nemesis.Known(), name) {
		return "f-" + name
	}
	return otherFault
}

//go:embed svg.css
var styleSheet string

func style() string {
	var classes []chart.Class
	faults := nemesis.Defaults()
	for _, f := range faults.All() {
		classes = append(classes, chart.Class{Name: "f-" + f.Name, Colours: f.Colours})
	}
	return chart.Style(styleSheet, classes...)
}

// timeTicksMax limits the number of labels on the time axis.
const timeTicksMax = 14

func (d *drawing) frames() {
	for _, p := range d.panels() {
		d.page.Panel(leftPx, p.top, plotPx, p.height)
	}

	step := chart.Step(d.end.Seconds(), timeTicksMax)
	for i := 0; float64(i)*step <= d.end.Seconds(); i++ {
		at := float64(i) * step
		x := d.x(ofSeconds(at))
		for _, p := range d.panels() {
			d.page.Line("grid", x, p.top, x, p.bottom())
		}
		d.page.Text("small middle", x, d.lastPanel().bottom()+17, chart.Number(at))
	}
	d.page.Text("small middle", leftPx+plotPx/2, d.lastPanel().bottom()+36, "seconds since the start")

	scale := d.latencyScale()
	if !scale.alone {
		d.page.Rows(scale.above, leftPx, leftPx+plotPx, latencyLabel)
	}
	if scale.foot.height > 0 {
		d.page.Line("axis", leftPx, scale.foot.top, leftPx+plotPx, scale.foot.top)
		d.page.Text("small end", leftPx-8, scale.foot.top+scale.foot.height/2+labelShiftPx, scale.footLabel())
	}
	d.page.Line("axis", leftPx, d.main.bottom(), leftPx+plotPx, d.main.bottom())
	if len(d.points) == 0 {
		d.page.Text("faint middle", leftPx+plotPx/2, d.main.top+d.main.height/2, "no operation was invoked")
	}
}

// axis draws a panel's linear scale, grid lines and title, and returns the
// scale.
func (d *drawing) axis(p panel, high float64, steps int, title string, label func(float64) string) chart.Scale {
	s := chart.LinearScale(high, steps, p.bottom(), p.top)
	d.page.Rows(s, leftPx, leftPx+plotPx, label)
	d.page.Line("axis", leftPx, p.bottom(), leftPx+plotPx, p.bottom())
	d.page.Text("small", leftPx, p.top-8, title)
	return s
}

// rateBinsMax limits the number of time intervals in the rate plot.
const rateBinsMax = 50

func (d *drawing) rates() {
	binSeconds := chart.Step(d.end.Seconds(), rateBinsMax)
	bins := int(d.end.Seconds()/binSeconds) + 1
	counts := make([][]int, len(d.kinds))
	for kind := range counts {
		counts[kind] = make([]int, bins)
	}

	most := 0
	for _, p := range d.points {
		bin := min(int(p.at.Seconds()/binSeconds), bins-1)
		counts[p.kind][bin]++
		most = max(most, counts[p.kind][bin])
	}

	scale := d.axis(d.rate, float64(most)/binSeconds, 3, "operations per second", report.Figure)
	for kind := range counts {
		d.page.Printf("<path class=\"k%d step\" d=\"M", kind%chart.Colours)
		for bin, n := range counts[kind] {
			from := float64(bin) * binSeconds
			to := min(float64(bin+1)*binSeconds, d.end.Seconds())
			if bin > 0 {
				d.page.Print("L")
			}
			y := chart.Px(scale.At(float64(n) / binSeconds))
			d.page.Printf("%s %sH%s", chart.Px(d.x(ofSeconds(from))), y, chart.Px(d.x(ofSeconds(to))))
		}
		d.page.Print("\"/>\n")
	}
}

func ofSeconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }
