package sweep

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"eddy/workload/report"
)

// Table formats the sweep for a terminal. The text consists of the headline, a row for each configuration with the best
// first, the legend, and notes on individual rows.
func (s Sweep) Table() string {
	if len(s.made()) == 0 {
		return "No run has finished.\n"
	}
	var text strings.Builder
	summary, _ := s.summary()
	if summary == "" {
		summary = "Only one configuration ran, so there is nothing to compare it with."
	}
	for line := range strings.SplitSeq(summary, "\n") {
		text.WriteString(wrapped(line, ""))
	}
	if s.HeavierCommand != "" {
		text.WriteString("  " + s.HeavierCommand + "\n")
	}
	text.WriteString("\n")
	t := s.table(tableWidth, false)
	text.WriteString(aligned(t.columns))
	for _, line := range slices.Concat(t.legend, s.notes(t.order, tableWidth)) {
		text.WriteString(wrapped(line, ""))
	}
	return text.String() + s.skipped()
}

// table is the layout of a sweep's table, shared by the terminal and HTML output.
type table struct {
	order   []int // row indices, best first
	columns []column
	legend  []string // a line for each mark that appears
}

// add appends a column with a cell for each row.
func (t *table) add(c column, cell func(row int) string) {
	for _, i := range t.order {
		c.cells = append(c.cells, cell(i))
	}
	t.columns = append(t.columns, c)
}

// axesWidth is the width that is reserved for the flag columns, if they need it, before less important metrics are
// added.
const axesWidth = 26

// These are the marks that can appear in a table.
const (
	markStar    = "*"
	markRange   = "–"
	markMissed  = " no"
	markUnsure  = " maybe"
	markInvalid = "invalid"
)

// table returns a table with the ranks, the flags, and as many metrics as fit in width, most important first. Metrics
// with bounds and the goodput always appear, and those that the headline quotes are the last to be left out. If all is
// set, the table also has the less important metrics that differ only by noise.
func (s Sweep) table(width int, all bool) table {
	standings, _ := s.Standings()
	t := table{order: s.ranked()}
	groups := s.actorGroups()
	ranked := len(t.order) > 1 && s.unranked() == ""
	if ranked {
		starred := groups == nil && s.Goal.Bounds == nil && s.Goal.Objective == MessagesPerOp && len(s.differing()) > 0
		t.add(column{heading: "rank", left: true}, func(i int) string {
			if s.Rows[i].Failed > 0 {
				return markInvalid
			}
			return standings[i].text(starred)
		})
	}
	for a, axis := range s.Axes {
		heading := axis.Flag
		if colon := strings.LastIndexByte(heading, ':'); colon > 0 {
			heading = heading[:colon] + "\n" + heading[colon+1:]
		}
		t.add(column{heading: heading, left: true, wraps: true}, func(i int) string { return s.Rows[i].Values[a] })
	}
	busiest := s.busiest(t.order, all)
	if busiest.cells != nil {
		width -= busiest.width() + 2
	}
	_, quoted := s.summary()
	shown, clear := s.shown(quoted, all)
	metrics, ratio := make(map[Figure][]column), ""
	for n, f := range shown {
		part := table{order: t.order}
		s.addFigure(&part, f)
		if n == 0 && ranked && s.Rows[s.Baseline].typical(f) > 0 && (groups == nil || s.Baseline != s.made()[0]) {
			ratio = strings.ReplaceAll(f.heading(), "\n", " ")
			part.add(column{heading: "ratio"}, func(i int) string { return s.ratio(i, f) })
		}
		metrics[f] = part.columns
	}
	required := slices.Concat(shown[:min(1, len(shown))], s.Goal.figures()[1:], []Figure{goodput})
	fitting := slices.Clone(t.columns)
	for _, f := range distinct(slices.Concat(required, quoted, shown)) {
		if wider := slices.Concat(fitting, metrics[f]); slices.Contains(required, f) || least(wider) <= width {
			fitting = wider
		} else {
			delete(metrics, f)
		}
	}
	var omitted, noisy []string
	for _, f := range shown {
		t.columns = append(t.columns, metrics[f]...)
		switch isClear := slices.Contains(clear, f); {
		case metrics[f] == nil && (isClear || slices.Contains(quoted, f)):
			omitted = append(omitted, f.noun())
		case metrics[f] != nil && len(t.order) > 1 && !isClear && !s.uniform(f):
			noisy = append(noisy, f.noun())
		}
	}
	if busiest.cells != nil {
		t.columns = append(t.columns, busiest)
	}
	traded := "messages and median latency"
	if s.staleness() != nil {
		traded = "messages, median latency and staleness"
	}
	t.explain(ranked, len(groups) > 1, traded, ratio, noisy, omitted)
	if metrics[DeepestMailbox] != nil && slices.ContainsFunc(t.order, s.queuesBeyondMailbox) {
		t.legend = append(t.legend, s.queueLegend(t.order))
	}
	return t
}

// ratio returns a row's cell in the column that compares a metric with the baseline, whose value is not 0.
func (s Sweep) ratio(row int, f Figure) string {
	switch {
	case row == s.Baseline:
		return "baseline"
	case s.Rows[row].typical(f) == 0:
		return "0"
	case f.bursty():
		return number(toDigits(s.Rows[row].typical(f)/s.Rows[s.Baseline].typical(f), 3))
	}
	return compared(&s.Rows[s.Baseline], &s.Rows[row], f).String()
}

// addFigure appends the column for a metric. If the metric has a bound, the cells show which rows miss it or may miss
// it.
func (s Sweep) addFigure(t *table, f Figure) {
	heading, mark := f.heading(), func(int) string { return "" }
	if b := slices.IndexFunc(s.Goal.Bounds, func(b Bound) bool { return b.Figure == f }); b >= 0 {
		// The bound already includes the unit.
		heading = strings.TrimSuffix(heading, f.unit()) + "\n" + strings.TrimSpace(s.Goal.Bounds[b].limit())
		mark = func(i int) string {
			return map[int]string{-1: markMissed, 0: markUnsure}[s.Goal.Bounds[b].surely(&s.Rows[i])]
		}
	}
	widest := 0
	for _, i := range t.order {
		widest = max(widest, len(mark(i)))
	}
	t.add(column{heading: heading}, func(i int) string {
		switch values := s.Rows[i].measured(f); {
		case s.Rows[i].estimate(f).N == 0:
			return "-"
		case len(t.order) == 1 && len(values) > 1 && slices.Min(values) < slices.Max(values):
			return fmt.Sprintf("%s (%s%s%s)%s", f.format(s.Rows[i].typical(f)), f.format(slices.Min(values)), markRange, f.format(slices.Max(values)), mark(i))
		}
		return fmt.Sprintf("%s%-*s", f.format(s.Rows[i].typical(f)), widest, mark(i))
	})
}

// busyShown is the utilisation at which an actor may be a bottleneck. At or above it, every table shows the busiest
// actor.
const busyShown = 0.25

// busiest returns the column that shows each row's busiest actor. The column has no cells if the table should omit it.
func (s Sweep) busiest(order []int, always bool) column {
	c, most := column{heading: "busiest actor,\nshare of time", left: true}, 0.0
	for _, i := range order {
		if path, share := s.Rows[i].hottest(); path != "" {
			c.cells, most = append(c.cells, fmt.Sprintf("%s %.0f %%", report.OneLine(path), 100*share)), max(most, share)
		}
	}
	if len(c.cells) < len(order) || most < busyShown && !always {
		c.cells = nil
	}
	return c
}

// explain sets the legend. traded names the metrics that decide the stars. ratio names the metric of the column
// "ratio", if there is one. noisy names the columns in which no two rows clearly differ.
func (t *table) explain(ranked, grouped bool, traded, ratio string, noisy, omitted []string) {
	var ranks, figures, headings string
	for n, c := range t.columns {
		if n == 0 && ranked {
			ranks = strings.Join(c.cells, "\n")
		} else if !c.left {
			figures, headings = figures+strings.Join(c.cells, "\n")+"\n", headings+c.heading
		}
	}
	if ratio = "ratio: " + ratio + " relative to the baseline"; strings.Contains(figures, "±") {
		ratio += ", ± its 95 % confidence interval"
	}
	hasRatio := slices.ContainsFunc(t.columns, func(c column) bool { return c.heading == "ratio" && !c.left })
	for _, entry := range []struct {
		appears bool
		text    string
	}{
		{ranked && grouped, "rank: among the rows that differ only in actor settings"},
		{strings.Contains(ranks, markRange), "a range of ranks: more seeds are needed to order these rows"},
		{strings.Contains(ranks, markStar), markStar + ": one of the best trade-offs between " + traded},
		{hasRatio, ratio},
		{strings.Contains(figures, markRange), "in brackets: the lowest and the highest result of a run"},
		{strings.Contains(headings, "excess"), "excess: stable latency beyond the delay that partitions made unavoidable"},
		{strings.Contains(headings, "stale"), "stale: the age of the oldest write that a read or poll is known to have missed"},
		{strings.Contains(headings, "failed"), "failed: timed out or got any error; request latencies leave these out"},
		{strings.Contains(headings, goodput.heading()), "2× load: requests served in time while twice the capacity was offered"},
		{strings.Contains(figures, markMissed), "no: the row misses the bound in the heading"},
		{strings.Contains(figures, markUnsure), "maybe: more seeds are needed to tell whether the row meets the bound"},
		{len(noisy) > 0, "The differences in " + listed(noisy, "and") + " may be noise."},
		{len(omitted) > 0, "Also in --csv and --html: " + strings.Join(omitted, ", ")},
	} {
		if entry.appears {
			t.legend = append(t.legend, entry.text)
		}
	}
}

// uniform reports whether the table would show the same value of a metric in every row.
func (s Sweep) uniform(f Figure) bool {
	var values []string
	for _, i := range s.made() {
		if x := s.Rows[i].typical(f); !math.IsNaN(x) {
			values = append(values, f.format(x))
		}
	}
	return len(slices.Compact(values)) < 2
}

// least returns the minimum width of the columns, assuming that the flag columns wrap.
func least(columns []column) (width int) {
	flags := 0
	for _, c := range columns {
		if width += 2; c.wraps {
			flags += c.width()
		} else {
			width += c.width()
		}
	}
	return width - 2 + min(flags, axesWidth)
}

// text formats the rank, or the range of possible ranks, followed by a star if the row has one and starred is set.
func (s Standing) text(starred bool) string {
	text := fmt.Sprint(s.First)
	if s.Last > s.First {
		text += fmt.Sprint(markRange, s.Last)
	}
	if s.Star && starred {
		text += markStar
	}
	return text
}
