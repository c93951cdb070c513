package latency

import (
	"slices"
	"strings"
	"time"

	"eddy/internal/chart"
	"eddy/internal/cluster/nemesis"
	"eddy/workload/history"
	"eddy/workload/report"
)

// interval is the time during which a fault was active.
type interval struct {
	what     string // the kind of fault, such as "partition"
	how      string // its description, such as "n0 cut off from n1", if the history gives one
	from, to time.Duration
}

// moment is a fault without a duration.
type moment struct {
	what string
	at   time.Duration
}

// faultsOf returns the faults of a history. One that never ended lasts until the end of the run.
func faultsOf(h history.History, end time.Duration) (all []interval, moments []moment) {
	for _, f := range h.Faults() {
		if f.Until > f.From {
			how := strings.TrimPrefix(strings.TrimPrefix(f.Text, f.Kind+": "), f.Kind)
			all = append(all, interval{what: f.Kind, how: how, from: f.From, to: min(f.Until, end)})
		} else if !f.Idle {
			moments = append(moments, moment{what: f.Kind, at: f.From})
		}
	}
	return all, moments
}

func (i interval) label() string {
	if i.how == "" {
		return i.what
	}
	return i.what + ": " + i.how
}

// otherOps is the name of the chart's row for faults that have no duration; see [moment].
const otherOps = "other"

// linesOf returns the names of the chart's fault rows, one per kind of fault,
// with known kinds first.
func linesOf(faulty []interval, moments []moment) []string {
	var lines []string
	for _, name := range nemesis.Known() {
		if slices.ContainsFunc(faulty, func(f interval) bool { return f.what == name }) {
			lines = append(lines, name)
		}
	}

	for _, f := range faulty {
		if !slices.Contains(lines, f.what) {
			lines = append(lines, f.what)
		}
	}

	if len(moments) > 0 {
		lines = append(lines, otherOps)
	}
	return lines
}

// faults shades the panels during each fault. It also draws a bar in the
// fault's row above the panels, with a label if there is room.
func (d *drawing) faults() {
	for _, what := range d.lines {
		d.page.Text("small end", leftPx-8, d.lineTop(what)+faultLinePx-labelShiftPx, clipTo(what, faultRunesMax))
	}
	for _, f := range d.faulty {
		d.drawInterval(f)
	}
	d.drawMoments()
}

// lineTop returns the top edge of the row for a kind of fault.
func (d *drawing) lineTop(what string) float64 {
	return d.main.top - faultGapPx - faultLinePx*float64(len(d.lines)-slices.Index(d.lines, what))
}

// drawInterval draws the shade and the bar of a fault.
func (d *drawing) drawInterval(f interval) {
	from := d.x(f.from)
	to := d.x(f.to)
	top := d.lineTop(f.what)
	bottom := d.lastPanel().bottom()
	class := faultClass(f.what)
	shade := 0.26 / float64(1+len(d.lines)) // Use fainter shades if more of them can overlap.

	d.page.Printf("<g><title>%s, %s to %s</title>",
		chart.Escaped(f.label()), report.Seconds(f.from, f.to), report.Seconds(f.to, f.from))
	d.page.Printf("<rect class=\"shade %s\" fill-opacity=\"%.2f\" x=\"%s\" y=\"%s\" width=\"%s\" height=\"%s\"/>",
		class, shade, chart.Px(from), chart.Px(d.main.top), chart.Px(max(to-from, 1)), chart.Px(bottom-d.main.top))
	d.page.Printf("<rect class=\"bar %s\" x=\"%s\" y=\"%s\" width=\"%s\" height=\"%s\"/></g>\n",
		class, chart.Px(from), chart.Px(top), chart.Px(max(to-from, 1.5)), chart.Px(faultLinePx-2))

	if f.how != "" && labelPx(f.how)+8 <= to-from {
		d.page.Text("label", from+4, top+faultLinePx-labelShiftPx-1, f.how)
	}
}

// drawMoments draws a vertical line for each fault that has no duration, with a label if that fits.
func (d *drawing) drawMoments() {
	top := d.lineTop(otherOps)
	bottom := d.lastPanel().bottom()

	free := 0.0 // end of the last label
	for _, m := range d.moments {
		x := d.x(m.at)
		d.page.Line("moment", x, top, x, bottom)
		if x+3 >= free && x+3+labelPx(m.what) <= leftPx+plotPx {
			d.page.Text("label", x+3, top+faultLinePx-labelShiftPx-1, m.what)
			free = x + 3 + labelPx(m.what) + 4
		}
	}
}

// faultRunesMax is the maximum length of the name next to a fault row.
const faultRunesMax = 11

// labelPx estimates the width of text in the label font size.
func labelPx(text string) float64 { return 0.88 * textPx(text) }
