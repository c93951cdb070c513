package latency

import (
	"slices"

	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// chartOf returns the workload-specific chart for the results, or nil if there
// is none.
func chartOf(h history.History, r checker.Results, check func(history.History) (checker.Results, error)) *report.Chart {
	source, has := r.Workload.(report.ChartSource)
	if !has {
		return nil
	}
	if own := source.Chart(); own != nil || check == nil {
		return own
	}

	again, err := check(h)
	if err != nil {
		return nil
	}
	return again.Workload.(report.ChartSource).Chart()
}

// chartMarks lists the CSS class and the shape of each kind of mark in a workload's chart, in drawing order.
var chartMarks = []struct {
	kind  report.MarkKind
	name  string
	shape history.Type
}{
	{report.Plain, "value", history.OK},
	{report.Absent, "unread", history.Info},
	{report.Bad, "lost", history.Fail},
}

// drawChart draws the workload's own chart in the third panel, if there is one.
func (d *drawing) drawChart() {
	if d.chart == nil {
		return
	}

	const edgePx = 7
	scale := d.axis(d.third, d.chart.HighMs, 4, d.chart.Title, latencyLabel)
	var dots []dot
	for _, m := range d.chart.Marks {
		each := dot{x: d.x(m.At), group: int(m.Kind), weight: 1}
		switch m.Kind {
		case report.Plain:
			each.y = scale.At(m.Ms)
		case report.Bad:
			each.y = d.third.top + edgePx
		default:
			each.y = d.third.bottom() - edgePx
		}
		dots = append(dots, each)
	}
	dots = thin(dots)

	for _, class := range chartMarks {
		if !slices.ContainsFunc(dots, func(each dot) bool { return each.group == int(class.kind) }) {
			continue
		}
		d.page.Printf("<g class=\"%s\" opacity=\".7\">", class.name)
		for _, each := range dots {
			if each.group == int(class.kind) {
				d.mark(class.shape, each.x, each.y)
			}
		}
		d.page.Print("</g>\n")
	}

	if d.chart.Rule != "" {
		y := scale.At(d.chart.RuleMs)
		d.page.Line("rule", leftPx, y, leftPx+plotPx, y)
		d.page.Text("small end", leftPx+plotPx-4, y-5, d.chart.Rule)
	}
}
