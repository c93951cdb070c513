package report

import (
	"time"

	"eddy/workload/checker"
)

// A workload's results may implement the following interfaces to extend the report.

// FigureWriter adds rows to the report's table of metrics.
type FigureWriter interface{ WriteFigures(p *Page) }

// WitnessWriter describes the witnesses of a failure. If a workload's results do not implement it, the report lists
// only the witnesses' values.
type WitnessWriter interface {
	WriteWitnesses(p *Page, loc Locator, witnesses []checker.Witness)
}

// Warner returns warnings about findings that do not affect the verdict.
type Warner interface{ Warnings(loc Locator) []string }

// ChartSource adds a panel to the chart of a run. Stored results may not have the necessary data, in which case Chart
// returns nil, and the history is checked again if [Meta.Check] is set.
type ChartSource interface{ Chart() *Chart }

// Chart is a panel that plots marks against the time of the run. The vertical axis is in milliseconds.
type Chart struct {
	Title  string
	HighMs float64 // maximum of the y axis in milliseconds, before rounding
	Marks  []Mark
	RuleMs float64 // y coordinate of a horizontal reference line, drawn if Rule is set
	Rule   string  // label of the horizontal line
}

// Mark is one point in a [Chart].
type Mark struct {
	At   time.Duration
	Ms   float64 // latency in milliseconds; the y coordinate of a Plain mark
	Kind MarkKind
}

// MarkKind determines the position and shape of a mark.
type MarkKind int

// The kinds of marks are listed in the order in which they are drawn.
const (
	Plain  MarkKind = iota // a dot whose y coordinate is Mark.Ms
	Absent                 // a diamond along the lower edge
	Bad                    // a cross along the upper edge
)
