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
	if summary := s.summary(); summary != "" {
		for line := range strings.SplitSeq(summary, "\n") {
			text.WriteString(wrapped(line, ""))
		}
		if s.HeavierCommand != "" {
			text.WriteString("  " + s.HeavierCommand + "\n")
		}
		text.WriteString("\n")
	}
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
// with bounds always appear. If all is set, the table also has the less important metrics that differ only by noise.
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
	shown, clear := s.shown(all)
	var omitted, noisy []string
	var ratio string
	for n, f := range shown {
		before := len(t.columns)
		s.addFigure(&t, f)
		if n == 0 && ranked && s.Rows[s.Baseline].estimate(f).N > 0 && (groups == nil || s.Baseline != s.made()[0]) {
			ratio = strings.ReplaceAll(f.heading(), "\n", " ")
			t.add(column{heading: "ratio"}, func(i int) string {
				if i == s.Baseline {
					return "baseline"
				}
				return compared(&s.Rows[s.Baseline], &s.Rows[i], f).String()
			})
		}
		if n > 0 && !slices.Contains(s.Goal.figures()[1:], f) && least(t.columns) > width {
			if t.columns = t.columns[:before]; slices.Contains(clear, f) {
				omitted = append(omitted, f.noun())
			}
		} else if len(t.order) > 1 && !slices.Contains(clear, f) && !s.uniform(f) {
			noisy = append(noisy, f.noun())
		}
	}
	if busiest.cells != nil {
		t.columns = append(t.columns, busiest)
	}
	t.explain(ranked, len(groups) > 1, ratio, noisy, omitted)
	isDepth := func(c column) bool { return c.heading == DeepestMailbox.heading() }
	if slices.ContainsFunc(t.columns, isDepth) && slices.ContainsFunc(t.order, s.queuesBeyondMailbox) {
		t.legend = append(t.legend, "queued: at any actor; input that waits for space can exceed a mailbox's size")
	}
	return t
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
		switch e := *s.Rows[i].estimate(f); {
		case e.N == 0:
			return "-"
		case len(t.order) == 1:
			e.Mean = s.Rows[i].typical(f)
			return e.String() + mark(i)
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

// explain sets the legend. ratio names the metric of the column "ratio", if there is one. noisy names the columns in
// which no two rows clearly differ.
func (t *table) explain(ranked, grouped bool, ratio string, noisy, omitted []string) {
	var ranks, figures string
	for n, c := range t.columns {
		if n == 0 && ranked {
			ranks = strings.Join(c.cells, "\n")
		} else if !c.left {
			figures += strings.Join(c.cells, "\n") + "\n"
		}
	}
	hasInterval := strings.Contains(figures, "±")
	if ratio = "ratio: " + ratio + " relative to the baseline"; hasInterval {
		ratio += ", ± its 95 % confidence interval"
	}
	hasRatio := slices.ContainsFunc(t.columns, func(c column) bool { return c.heading == "ratio" && !c.left })
	for _, entry := range []struct {
		appears bool
		text    string
	}{
		{ranked && grouped, "rank: among the rows that differ only in actor settings"},
		{strings.Contains(ranks, markRange), "a range of ranks: more seeds are needed to order these rows"},
		{strings.Contains(ranks, markStar), markStar + ": one of the best trade-offs between messages and median latency"},
		{hasRatio, ratio},
		{hasInterval && !hasRatio, "±: the 95 % confidence interval"},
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
