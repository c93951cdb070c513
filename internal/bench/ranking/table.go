package ranking

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"eddy/internal/base/lazy"
	"eddy/internal/base/prose"
	"eddy/workload/report"
)

// Table formats the sweep for a terminal. The text consists of the headline, the settings that all rows share, a row
// for each configuration with the best first, the legend, and notes on individual rows.
func (s Sweep) Table() string {
	r := s.rank()
	var text strings.Builder
	indent := ""
	if r.compares() && len(r.groups) > 1 && r.unranked() == "" { // Each condition has a paragraph.
		indent = "  "
	}
	for paragraph := range strings.SplitSeq(r.opening(), "\n") {
		text.WriteString(wrapped(paragraph, indent))
	}
	if len(r.order) == 0 {
		return text.String()
	}

	t := r.table(tableWidth, false)
	if shared := s.shared(); shared != "" {
		text.WriteString("\n" + wrapped(shared, ""))
	}
	text.WriteString("\n" + aligned(t.columns))
	for _, line := range slices.Concat(t.legend, r.notes(tableWidth)) {
		text.WriteString(wrapped(line, ""))
	}

	if t.settings != nil {
		text.WriteString("\n" + aligned(t.settings))
	}
	for _, line := range s.skipped() {
		text.WriteString("\n" + wrapped(line, "  "))
	}
	return text.String()
}

// opening returns the text that precedes the table.
func (r *ranking) opening() string {
	if len(r.order) == 0 {
		return "No run has finished."
	}
	summary, _ := r.summary()
	return r.caution() + cmp.Or(summary, "Only one configuration ran, so there is nothing to compare it with.")
}

// table is the layout of a sweep's table, shared by the terminal, HTML and Markdown output.
type table struct {
	order   []int // row indices, best first
	columns []column
	legend  []string // a line for each mark that appears

	settings []column // a second table with the implied settings, if they do not fit into the first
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
	markMet     = " met"
	markMissed  = " missed"
	markUnsure  = " maybe"
	markInvalid = "invalid"
	markAtLeast = "≥"

	markUnranked = "-"
)

// table returns a table with the ranks, the axes, the [ranking.required] metrics, as many others as fit in width, and
// then the implied settings. If all is set, the table also has the minor settings, and the less important metrics that
// differ only by noise.
func (r *ranking) table(width int, all bool) table {
	t := table{order: r.order}
	ranked := r.compares() && r.unranked() == ""
	hasGoal := slices.ContainsFunc(r.groups, r.hasGoal)
	if ranked {
		starred := hasGoal && r.Goal.Bounds == nil && r.Goal.Objective == MessagesPerOp && r.differs(MessagesPerOp)
		t.add(column{heading: "rank", left: true}, func(i int) string {
			switch {
			case r.Rows[i].Failed > 0:
				return markInvalid
			case !r.hasRank(i):
				return markUnranked
			}
			return r.standings[i].text(starred)
		})
	}

	for a := range r.Axes {
		r.addAxis(&t, a)
	}

	shown := r.shown(all)
	required := r.required()
	var fitting []Metric
	var omitted []string

	busiest := r.busiest(t.order, all)
	if busiest.cells != nil && !r.fitsBesideRequired(t, busiest, width) {
		busiest.cells = nil
		omitted = append(omitted, "busiest actor")
	}
	if busiest.cells != nil {
		width -= busiest.width() + 2
	}

	trial := table{order: t.order, columns: slices.Clone(t.columns)}
	for n, f := range shown {
		wider := trial
		r.addMetric(&wider, f)
		if n == 0 && ranked {
			ratioFits := hasGoal && r.ratioFits(trial, f, width)
			if ratioFits || r.Baseline != r.made()[0] {
				r.addRatio(&wider, f)
			}
		}

		switch {
		case n == 0:
			trial = wider
			t.columns = slices.Clone(wider.columns)
		case slices.Contains(required, f) || least(wider.columns) <= width:
			trial = wider
			fitting = append(fitting, f)
		default:
			omitted = append(omitted, f.noun())
		}
	}

	// The metrics were chosen by their importance, but related ones belong next to each other.
	load := []Metric{goodput, served, rateReached, unserved}
	byRelation := distinct(slices.Concat(shown[:1], r.Goal.metrics()[1:], load, r.metrics(), allMetrics()))
	_, headline := r.summary()
	var noisy []string
	for _, f := range byRelation {
		if slices.Contains(fitting, f) {
			r.addMetric(&t, f)
		} else if f != shown[0] {
			continue
		}
		isNoisy := len(t.order) > 1 && len(r.groups) == 1 && !r.uniform(f) && !r.differs(f)
		if isNoisy && !slices.Contains(headline.quoted, f) {
			noisy = append(noisy, f.noun())
		}
	}

	if busiest.cells != nil {
		t.columns = append(t.columns, busiest)
		width += busiest.width() + 2
	}

	implied, minor := r.implied()
	if all {
		implied = append(implied, minor...)
	} else if minor != nil {
		omitted = append(omitted, describeMinor(minor))
	}
	r.addImplied(&t, implied, width)

	r.explain(&t, ranked, append(shown[:1:1], fitting...), noisy, omitted)
	return t
}

// ratioFits reports whether the ratio of a metric leaves space in t for the required metrics.
func (r *ranking) ratioFits(t table, f Metric, width int) bool {
	t.columns = slices.Clone(t.columns)
	r.addRatio(&t, f)
	return r.requiredFit(t, width)
}

// fitsBesideRequired reports whether a column leaves space in t for the required metrics.
func (r *ranking) fitsBesideRequired(t table, c column, width int) bool {
	t.columns = append(slices.Clone(t.columns), c)
	return r.requiredFit(t, width)
}

// requiredFit reports whether t has space for the required metrics. It may append them to t's columns.
func (r *ranking) requiredFit(t table, width int) bool {
	for _, f := range r.required() {
		r.addMetric(&t, f)
	}
	return least(t.columns) <= width
}

// addRatio appends the column that compares a metric with the baseline of each row's condition. A baseline whose value
// is 0 or only a lower bound gives no ratios.
func (r *ranking) addRatio(t *table, f Metric) {
	hasRatio := func(i int) bool {
		base := &r.Rows[r.baselines[i]]
		return base.mean(f) > 0 && !base.isLowerBound(f)
	}
	if !slices.ContainsFunc(t.order, hasRatio) {
		return
	}

	t.add(column{heading: "ratio"}, func(i int) string {
		switch base := r.baselines[i]; {
		case !hasRatio(i):
			return "-"
		case i == base:
			return "baseline"
		default:
			return ratioOf(&r.Rows[base], &r.Rows[i], f).String()
		}
	})
}

// addMetric appends the column for a metric. If the metric has bounds, the cells say whether the row meets them.
func (s Sweep) addMetric(t *table, f Metric) {
	heading := f.heading()
	bounds := slices.DeleteFunc(s.Goal.allBounds(), func(b Bound) bool { return b.Metric != f })
	for _, b := range bounds {
		limit := strings.TrimSpace(b.limit()) // It includes the unit.
		heading = strings.TrimSuffix(heading, f.unit()) + "\n" + limit
	}

	mark := func(i int) string { return s.cellMark(bounds, &s.Rows[i]) }
	widest := 0
	for _, i := range t.order {
		widest = max(widest, len(mark(i)))
	}

	t.add(column{heading: heading}, func(i int) string {
		if s.Rows[i].estimate(f).N == 0 {
			return fmt.Sprintf("-%*s", widest, "")
		}
		return fmt.Sprintf("%s%-*s", s.Rows[i].format(f), widest, mark(i)) + s.Rows[i].spread(f, len(t.order) == 1)
	})
}

// cellMark says whether a row meets all the bounds on one metric. A challenge is a single run, so one that has missed a
// target counts in the ranking even if the mean meets it. The mark then has the share of such runs.
func (s Sweep) cellMark(bounds []Bound, r *Row) string {
	if len(bounds) == 0 {
		return ""
	}
	for _, mark := range []string{markMissed, markUnsure} {
		if slices.ContainsFunc(bounds, func(b Bound) bool { return b.mark(r) == mark }) {
			return mark
		}
	}

	values := r.measured(bounds[0].Metric)
	met := slices.Clone(values)
	for _, b := range bounds {
		met = slices.DeleteFunc(met, b.isMissedBy)
	}
	if missed := len(values) - len(met); missed > 0 && !s.Goal.Chosen {
		return fmt.Sprintf("%s %d/%d", markMissed, missed, len(values))
	}
	return markMet
}

// missedInRuns matches the mark of a row whose mean meets a bound that some of its runs have missed.
var missedInRuns = lazy.Regexp(markMissed + ` \d+/\d+`)

// format returns the mean of a metric without its unit, and marks a lower bound.
func (r *Row) format(f Metric) string {
	switch {
	case r.estimate(f).N == 0:
		return "-"
	case r.isLowerBound(f):
		return markAtLeast + f.format(r.mean(f))
	}
	return f.format(r.mean(f))
}

// spread returns a second line for a cell, with the lowest and the highest result of a run, if these are at least half
// of the mean apart, or if always is set and they differ. Otherwise it returns "".
func (r *Row) spread(f Metric, always bool) string {
	values := r.measured(f)
	if len(values) < 2 {
		return ""
	}

	low := slices.Min(values)
	high := slices.Max(values)
	isNarrow := !always && high-low < max(r.mean(f)/2, 2*about[f].step)
	if f.format(low) == f.format(high) || isNarrow {
		return ""
	}
	return "\n(" + f.format(low) + markRange + f.format(high) + ")"
}

// busyShown is the utilisation at which an actor may be a bottleneck. At or above it, every table shows the busiest
// actor.
const busyShown = 0.25

// busiest returns the column that shows each row's busiest actor. The column has no cells if the table should omit it.
func (s Sweep) busiest(order []int, always bool) column {
	c := column{heading: "busiest actor,\nshare of time", left: true}
	most := 0.0
	for _, i := range order {
		if path, share := s.Rows[i].hottest(); path != "" {
			c.cells = append(c.cells, fmt.Sprintf("%s %.0f %%", report.OneLine(path), 100*share))
			most = max(most, share)
		}
	}

	isUnimportant := most < busyShown && !always
	if len(c.cells) < len(order) || isUnimportant {
		c.cells = nil
	}
	return c
}

// omittedPrefix begins the line of the legend that lists the metrics without a column.
const omittedPrefix = "Also in --csv and --html: "

// explain sets the legend of a table. shown lists its metrics, and noisy names the columns in which no two rows
// clearly differ.
func (r *ranking) explain(t *table, ranked bool, shown []Metric, noisy, omitted []string) {
	var ranks, metrics, headings string
	for n, c := range t.columns {
		if n == 0 && ranked {
			ranks = strings.Join(c.cells, "\n")
		} else if !c.left {
			metrics += strings.Join(c.cells, "\n") + "\n"
			headings += c.heading
		}
	}

	ratio := "ratio: " + strings.ReplaceAll(shown[0].heading(), "\n", " ") + " relative to the baseline"
	if strings.Contains(metrics, "±") {
		ratio += ", ± its 95 % confidence interval"
	}

	var partial []string
	for _, f := range shown {
		isPartial := func(row Row) bool {
			n := len(row.measured(f))
			return n > 0 && n < row.Runs-row.Failed
		}
		if slices.ContainsFunc(r.Rows, isPartial) {
			partial = append(partial, f.noun())
		}
	}

	_, headline := r.summary()
	openRanks := "a range of ranks: more seeds could order these rows"
	if !headline.hasWayToDecide {
		openRanks += "; " + r.wayToMoreSeeds(r.order[0])
	}
	hasUnranked := ranked && slices.ContainsFunc(t.order, func(i int) bool { return !r.hasRank(i) })

	hasNarrowNote := slices.ContainsFunc(t.order, func(i int) bool {
		return slices.ContainsFunc(r.newNotes(i, headline), func(n note) bool { return n.ofMargin })
	})
	hasRatio := slices.ContainsFunc(t.columns, func(c column) bool { return c.heading == "ratio" && !c.left })

	entries := []struct {
		appears bool
		text    string
	}{
		{true, r.method()},
		{len(partial) > 0,
			"Some runs could not measure the " + prose.And(partial) + ", and are left out of those means."},
		{strings.Contains(metrics, markRange), "in brackets: the lowest and the highest result of a run"},
		{missedInRuns().MatchString(metrics), "missed N/M: the mean meets the target, but N of M runs missed it"},
		{strings.Contains(metrics, markAtLeast), markAtLeast + ": a lower bound; the true value may be higher"},
		{ranked && len(r.groups) > 1, "Rows are compared only with those that have the same conditions."},
		{strings.Contains(ranks, markRange), openRanks},
		{hasUnranked, fmt.Sprintf("%s: no rank, because the row is not among the %d with the best means",
			markUnranked, finalistsMax)},
		{strings.Contains(ranks, markStar), markStar + ": one of the best trade-offs between messages and delays"},
		{hasRatio, ratio},
		{strings.Contains(headings, "excess"),
			"excess: stable latency beyond the delay that partitions made unavoidable"},
		{strings.Contains(headings, "stale"),
			"stale: the age of the oldest write that a read or poll is known to have missed"},
		{slices.Contains(shown, served), "load served: the requests sent and served, of those that --rate asked for"},
		{slices.Contains(shown, served) && r.servedIsEstimate,
			"This older file does not state --rate, so its highest rate takes that place."},
		{strings.Contains(headings, unserved.heading()),
			"not served: timed out, was rejected, or got an error that is no result"},
		{strings.Contains(headings, "failed"),
			"failed: got any error, such as a missing key; request latencies leave these out"},
		{strings.Contains(headings, goodput.heading()),
			"2× load: requests served in time while twice the capacity was offered"},
		{strings.Contains(metrics, markUnsure), "maybe: a lower bound cannot confirm the bound in the heading"},
		{hasNarrowNote && headline.narrow == nil, narrowLegend()},
		{len(noisy) > 0, "The differences in " + prose.And(noisy) + " are small or may be noise."},
		{len(omitted) > 0 && len(t.order) > 1, omittedPrefix + strings.Join(omitted, ", ")},
	}
	for _, entry := range entries {
		if entry.appears {
			t.legend = append(t.legend, entry.text)
		}
	}

	if strings.Contains(headings, DeepestMailbox.heading()) && slices.ContainsFunc(t.order, r.queuesBeyondMailbox) {
		t.legend = append(t.legend, r.queueLegend(t.order))
	}
}

// method returns a sentence that says what the values of the table are.
func (r *ranking) method() string {
	first := &r.Rows[r.order[0]]
	switch {
	case first.earlier && len(first.Seeds) == 0:
		return "The values may be geometric means: the file is from an earlier release, " +
			"and its file of seeds is missing."
	case len(first.Seeds) == 0:
		return "Each value is a mean. Without the file of seeds, spreads are unknown and ranks are less certain."
	case slices.ContainsFunc(r.order, func(i int) bool { return r.Rows[i].Runs != first.Runs || r.Rows[i].Failed > 0 }):
		return "Each value is the mean of the valid runs."
	case first.Runs == 1:
		return "Each value is from 1 run."
	}
	return fmt.Sprintf("Each value is the mean of %d runs.", first.Runs)
}

// uniform reports whether the table would show the same value of a metric in every row.
func (s Sweep) uniform(f Metric) bool {
	var values []string
	for _, i := range s.made() {
		if x := s.Rows[i].mean(f); !math.IsNaN(x) {
			values = append(values, f.format(x))
		}
	}
	return len(slices.Compact(values)) < 2
}

// least returns the minimum width of the columns, assuming that the flag columns wrap.
func least(columns []column) (width int) {
	flags := 0
	for _, c := range columns {
		width += 2
		if c.wraps {
			flags += c.width()
		} else {
			width += c.width()
		}
	}
	return width - 2 + min(flags, axesWidth)
}

// text formats the rank, or the range of possible ranks, followed by a star if the row has one and starred is set.
func (s standing) text(starred bool) string {
	text := fmt.Sprint(s.First)
	if s.Last > s.First {
		text += fmt.Sprint(markRange, s.Last)
	}
	if s.Star && starred {
		text += markStar
	}
	return text
}
