package ranking

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"eddy/internal/base/prose"
	"eddy/workload/report"
)

// possible returns the range in which a metric of the row would lie if this release had computed it. Earlier releases
// counted operations without a request as failed, and most of them stored geometric means. If the runs are unknown, the
// inequalities of Samuelson and of Cartwright and Field limit how much higher their arithmetic mean is.
func (r *Row) possible(f Metric) (low, high float64) {
	e := r.estimate(f)
	switch {
	case r.earlier && f == failedRequests:
		return 0, e.Mean
	case r.earlier && len(r.Seeds) == 0 && e.N > 1:
		reach := e.err() * float64(e.N-1) // the greatest distance of a run from the mean
		if lowest := e.Mean + about[f].step - reach; lowest > 0 {
			reach = min(reach, reach*e.err()/(2*lowest))
		}
		return e.Mean, e.Mean + reach
	}
	return e.Mean, e.Mean
}

// incomparable reports whether two rows differ in a metric, but perhaps only because of how it was computed.
func incomparable(a, b *Row, f Metric) bool {
	const rounding = 1 + 1e-6 // Earlier releases rounded their means.
	aLow, aHigh := a.possible(f)
	bLow, bHigh := b.possible(f)
	isUncertain := aLow < aHigh || bLow < bHigh
	overlap := aLow <= bHigh*rounding && bLow <= aHigh*rounding
	return isUncertain && overlap
}

// Earlier is a stored benchmark with which a later one is compared.
type Earlier struct {
	Sweep
	Name string // identifies the benchmark to the reader, for example by its file
}

// Against compares each row with the same row of an earlier sweep, by the rule that ranks the rows of one sweep. The
// text begins with what got worse, and its tables show every metric that has changed. If the sweeps have different
// models of timing or clients, the text says so, and calls no change worse or better.
func (s Sweep) Against(earlier Sweep) string {
	c := s.changesSince(earlier, tableWidth)
	var text strings.Builder
	for _, line := range c.summary {
		text.WriteString(wrapped(line, "  "))
	}
	for _, columns := range c.tables {
		text.WriteString("\n" + aligned(columns))
	}
	for _, line := range c.notes {
		text.WriteString(wrapped(line, "  "))
	}
	return text.String()
}

// ComparesNothing reports whether s has a [Sweep.Earlier] with which it shares no configuration.
func (s Sweep) ComparesNothing() bool {
	if s.Earlier == nil {
		return false
	}
	both, _ := s.matching(s.Earlier.Sweep)
	return len(both) == 0
}

// changes is the content of a comparison of two sweeps, shared by all kinds of output.
type changes struct {
	summary []string // the sentences above the tables
	tables  [][]column
	notes   []string

	rows      [][2]*Row // the earlier and the later row of each configuration
	revisions []revision
}

// changesSince compares s with an earlier sweep. The notes on single rows are shortened to fit width.
func (s Sweep) changesSince(earlier Sweep, width int) (c changes) {
	s.contents = s.survey()
	earlier.contents = earlier.survey()
	both, added := s.matching(earlier)
	_, removed := earlier.matching(s)
	c.rows = both

	var unmeasured []string
	r := s.rankPairs(both)
	sameModel := s.model() == earlier.model()
	for _, m := range r.revisions(sameModel) {
		isInBoth := s.has(m.metric) && earlier.has(m.metric)
		switch {
		case m.metric == s.Goal.Objective || isInBoth: // A table needs a metric.
			c.revisions = append(c.revisions, m)
		case s.has(m.metric):
			unmeasured = append(unmeasured, m.metric.noun())
		}
	}

	var nouns [trends][]string
	correctness := flat
	for _, rows := range both {
		before := rows[0]
		now := rows[1]
		for _, n := range validity(before, now) {
			c.notes = append(c.notes, n.line(s.label(now), width))
		}
		correctness = min(correctness, correctnessTrend(before, now, r.level()/float64(len(both))))
	}
	nouns[correctness] = []string{"correctness"}
	for _, m := range c.revisions {
		nouns[m.trend] = append(nouns[m.trend], m.metric.noun())
	}

	c.summary = []string{"Nothing was compared, because no configuration is in both benchmarks."}
	if len(both) > 0 {
		var omitted []string
		c.summary = r.trendSentences(nouns, sameModel)
		c.tables, omitted = s.revisionTables(both, c.revisions)
		if c.shows(markAtLeast) {
			c.notes = append(c.notes, markAtLeast+": a lower bound; the true values may be higher")
		}
		if c.shows(markTie) || c.shows(markOpen) {
			c.notes = append(c.notes, markTie+": too small to matter; "+markOpen+": may be noise")
		}
		if c.shows(markIncomparable) {
			c.notes = append(c.notes, markIncomparable+
				": an earlier release computed this value in another way, which can explain the difference")
		}
		c.notes = appendList(c.notes, "Not shown, and without a significant change", omitted)
		c.notes = appendList(c.notes, "Not measured in the earlier benchmark", unmeasured)
	}

	if earlier.Doubt != "" {
		caution := "Caution about the earlier benchmark: " + report.OneLine(earlier.Doubt) + "."
		c.summary = slices.Insert(c.summary, 0, caution)
	}

	const warning = "Warning: the flags differ, and only the %s benchmark had"
	c.summary = appendList(c.summary, fmt.Sprintf(warning, "earlier"), earlier.flagsBeyond(s))
	c.summary = appendList(c.summary, fmt.Sprintf(warning, "later"), s.flagsBeyond(earlier))
	c.notes = appendList(c.notes, "Only in the earlier benchmark", removed)
	c.notes = appendList(c.notes, "Only in the later benchmark", added)
	return c
}

// rankPairs returns a ranking in which each group has the earlier and the later row of one configuration, in that
// order, and which has compared the two.
func (s Sweep) rankPairs(both [][2]*Row) *ranking {
	pairs := Sweep{Axes: s.Axes, Goal: s.Goal}
	var groups [][]int
	for _, rows := range both {
		before := *rows[0]
		before.Values = rows[1].Values // The axes of the earlier sweep may be in another order.
		groups = append(groups, []int{len(pairs.Rows), len(pairs.Rows) + 1})
		pairs.Rows = append(pairs.Rows, before, *rows[1])
	}

	r := pairs.newRanking()
	r.groups = groups
	r.compare(groups)
	return r
}

// correctnessTrend compares the invalid runs and the findings of two rows. As in a ranking, one run proves that a
// configuration can go wrong in a way in which it did not before. A higher share of invalid runs must be significant at
// the given level.
func correctnessTrend(before, now *Row, level float64) trend {
	switch {
	case now.flaws() <= before.flaws():
		return flat
	case before.Failed == 0:
		return worse
	}

	n := float64(before.Runs)
	m := float64(now.Runs)
	share := float64(before.Failed+now.Failed) / (n + m)
	rise := contrast{
		n:    before.Runs + now.Runs - 1,
		mean: now.flaws() - before.flaws(),
		err:  math.Sqrt(share * (1 - share) * (1/n + 1/m)),
	}
	if rise.chance() <= level {
		return worse
	}
	return doubtful
}

// shows reports whether any cell of the tables contains a mark.
func (c changes) shows(mark string) bool {
	hasMark := func(of column) bool { return strings.Contains(strings.Join(of.cells, "\n"), mark) }
	return slices.ContainsFunc(slices.Concat(c.tables...), hasMark)
}

// trendSentences says which metrics got worse, and then which got better. r is the result of [Sweep.rankPairs].
func (r *ranking) trendSentences(nouns [trends][]string, sameModel bool) []string {
	changed := slices.Concat(nouns[worse], nouns[better])
	if !sameModel {
		if len(changed) == 0 {
			return []string{otherModel, "Nothing changed significantly."}
		}
		return appendList([]string{otherModel}, "Changed", changed)
	}

	lines := appendList(nil, "Got worse", nouns[worse])
	if lines == nil {
		lines = []string{"Nothing got significantly worse."}
	}
	lines = appendList(lines, "Looks worse, but the runs are too few to tell", nouns[doubtful])
	lines = appendList(lines, "Got better", nouns[better])

	runs := r.fewestRuns()
	restsOnOneRun := len(changed) > 0 && max(runs[0], runs[1]) == 1
	switch {
	case r.onProcesses() && min(runs[0], runs[1]) < runsMin:
		lines = append(lines, "It takes four runs of real processes to prove any difference, so run "+
			sides(runs[0] < runsMin, runs[1] < runsMin)+" with --seeds 4 or more.")
	case nouns[doubtful] != nil || restsOnOneRun:
		// The side with fewer runs limits the comparison, so more runs of the other one would hardly help.
		lines = append(lines, "To be sure, run "+sides(runs[0] < 2*runs[1], runs[1] < 2*runs[0])+" with more --seeds.")
	}

	isOnlyCorrectness := slices.Equal(changed, []string{"correctness"})
	if r.onProcesses() && len(changed) > 0 && !isOnlyCorrectness {
		lines = append(lines, "The processes ran at different times, so a change in the machine's speed or load "+
			"can also explain a difference.")
	}
	return lines
}

// fewestRuns returns the lowest number of runs of an earlier row, and of a later one.
func (r *ranking) fewestRuns() [2]int {
	runs := [2]int{math.MaxInt, math.MaxInt}
	for _, pair := range r.groups {
		for side, i := range pair {
			runs[side] = min(runs[side], r.Rows[i].Runs)
		}
	}
	return runs
}

// sides names one or both of the benchmarks.
func sides(earlier, later bool) string {
	switch {
	case earlier && later:
		return "both benchmarks"
	case earlier:
		return "the earlier benchmark"
	}
	return "the later benchmark"
}

// appendList appends a sentence that lists items after a title, unless there are none.
func appendList(lines []string, title string, items []string) []string {
	if len(items) == 0 {
		return lines
	}
	return append(lines, report.OneLine(title+": "+prose.And(items)+"."))
}

const otherModel = "Eddy's model of timing or clients differs, so a change may not be the node's."

// unmatchedMax is the number of configurations that a comparison names if only one of the sweeps has them.
const unmatchedMax = 20

// matching pairs each row of another sweep with the same row of s, and names the rows that only s has.
func (s Sweep) matching(other Sweep) (both [][2]*Row, unmatched []string) {
	points := make(map[string]*Row)
	for _, i := range other.made() {
		points[other.key(other.Rows[i])] = &other.Rows[i]
	}

	for _, i := range s.made() {
		if r := points[s.key(s.Rows[i])]; r != nil {
			both = append(both, [2]*Row{r, &s.Rows[i]})
		} else {
			unmatched = append(unmatched, cmp.Or(s.label(&s.Rows[i]), "the default flags"))
		}
	}

	if more := len(unmatched) - unmatchedMax; more > 0 {
		unmatched = append(unmatched[:unmatchedMax], fmt.Sprint(more, " more"))
	}
	return both, unmatched
}

// flagsBeyond returns the arguments that only s has, except for those that select its rows.
func (s Sweep) flagsBeyond(other Sweep) []string {
	theirs := other.flags()
	return slices.DeleteFunc(s.flags(), func(flag string) bool {
		name, _, _ := strings.Cut(flag, "=")
		if name == "--jitter" && s.model() != other.model() { // The comparison already says that the timing may differ.
			return true
		}

		equal := func(their string) bool { return canonical(their) == canonical(flag) }
		selectsRows := slices.Contains([]string{"--vary", "--vary-test", "--config"}, name)
		return theirs == nil || selectsRows || slices.ContainsFunc(theirs, equal)
	})
}

// flags returns the arguments of the command, with each value attached to its flag, and "-- " before those of the
// nodes.
func (s Sweep) flags() (all []string) {
	var prefix, previous string
	for _, arg := range s.Command {
		followsFlag := strings.HasPrefix(previous, "-") && !strings.Contains(previous, "=")
		isValue := followsFlag && !strings.HasPrefix(arg, "-")
		switch {
		case arg == "--":
			prefix = "-- "
			arg = ""
		case previous == "--config" || isValue:
			all[len(all)-1] += "=" + arg
			arg = ""
		default:
			all = append(all, prefix+arg)
		}
		previous = arg
	}
	return all
}

// trend classifies the change in a metric. The more important ones come first.
type trend int

const (
	worse    trend = iota
	doubtful       // much worse, but not significantly
	better
	flat
	trends
)

// revision is the change in one metric, with the most important trend of any row.
type revision struct {
	metric Metric
	trend  trend
	marks  []string // for each configuration; empty if one of its rows has no value
	column
}

// revisions describes the change in every metric, and returns the metrics in the order of their trends. r is the result
// of [Sweep.rankPairs].
func (r *ranking) revisions(sameModel bool) (all []revision) {
	for _, f := range r.important() {
		m := revision{metric: f, trend: flat, heading: f.heading(), left: true}
		for _, pair := range r.groups {
			mark, t := r.changed(comparison{pair[1], pair[0], f})
			if !sameModel && (t == worse || t == better) {
				mark = markChanged
			}

			m.trend = min(m.trend, t)
			m.marks = append(m.marks, mark)
			m.cells = append(m.cells, changeCell(&r.Rows[pair[0]], &r.Rows[pair[1]], f, mark))
		}
		all = append(all, m)
	}
	slices.SortStableFunc(all, func(a, b revision) int { return cmp.Compare(a.trend, b.trend) })
	return all
}

// revisionTables returns as many tables as the metrics that have changed need. The other metrics fill the last one, and
// omitted names those that do not fit.
func (s Sweep) revisionTables(both [][2]*Row, metrics []revision) (tables [][]column, omitted []string) {
	var columns []column
	for a, axis := range s.Axes {
		c := column{heading: axis.Flag, left: true, wraps: true}
		for _, rows := range both {
			c.cells = append(c.cells, s.effective(rows[1]).Values[a])
		}
		columns = append(columns, c)
	}

	for n, m := range metrics {
		fits := n == 0 || least(append(columns, m.column)) <= tableWidth
		switch {
		case fits && omitted == nil:
			columns = append(columns, m.column)
		case m.trend == flat:
			omitted = append(omitted, m.metric.noun())
		default:
			tables = append(tables, columns)
			columns = append(slices.Clone(columns[:len(s.Axes)]), m.column)
		}
	}
	return append(tables, columns), omitted
}

// These are the marks for a change in a metric.
const (
	markSame         = "same"
	markTie          = "tie"
	markOpen         = "unsure"
	markWorse        = "worse"
	markBetter       = "better"
	markChanged      = "changed"
	markIncomparable = "n/a"
)

// changed classifies the change in a metric from the earlier row c.other to the later row c.row.
func (r *ranking) changed(c comparison) (mark string, _ trend) {
	f := c.metric
	earlier := &r.Rows[c.other]
	later := &r.Rows[c.row]
	if earlier.estimate(f).N == 0 || later.estimate(f).N == 0 {
		return "", flat
	}

	looksSame := f.format(earlier.mean(f)) == f.format(later.mean(f))
	beginsToLose := f.countsLosses() && earlier.mean(f) == 0
	switch {
	case looksSame: // No reader could verify a difference that the rounding hides.
		return markSame, flat
	case incomparable(earlier, later, f):
		return markIncomparable, flat
	case r.clear(c):
		return markWorse, worse
	case r.clear(c.reversed()):
		return markBetter, better
	case r.worseBy(c) >= large || beginsToLose:
		return markOpen, doubtful
	case r.isBeyondTie(c) || r.isBeyondTie(c.reversed()):
		return markOpen, flat
	}
	return markTie, flat
}

// changeCell returns the text for a change with the given mark.
func changeCell(earlier, later *Row, f Metric, mark string) string {
	switch mark {
	case "":
		return "-"
	case markSame:
		return later.format(f) + " " + mark
	}
	return earlier.format(f) + " → " + later.format(f) + " " + mark
}

func validity(before, now *Row) []note {
	switch {
	case now.Failed > 0 && before.Failed == 0:
		return []note{{text: "now invalid: " + now.Failure, whole: true}}
	case now.Failed == 0 && before.Failed > 0:
		return []note{{text: "now valid"}}
	}
	return now.mistakes()
}

// key identifies a row by its flags, regardless of the order of the axes. If the test and the strategy have flags of
// the same name, those flags keep their relative order.
func (s Sweep) key(r Row) string {
	var flags []string
	for i, axis := range s.Axes {
		flags = append(flags, axis.Flag+"="+canonical(r.Values[i]))
	}

	slices.SortStableFunc(flags, func(a, b string) int {
		return strings.Compare(a[:strings.IndexByte(a, '=')], b[:strings.IndexByte(b, '=')])
	})
	return strings.Join(flags, "\x00")
}
