package sweep

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"eddy/internal/text/english"
	"eddy/workload/report"
)

// change compares one metric of two rows, such as the same row in an earlier and a later sweep. If the runs of both
// rows are known, it compares them seed by seed. Otherwise it uses Welch's t test, with the smaller of the two rows'
// degrees of freedom.
func change(before, now *Row, f Figure) contrast {
	if len(before.Seeds) > 0 && len(now.Seeds) > 0 {
		if c := compared(before, now, f); c.n > 0 {
			return c
		}
	}

	x := *before.estimate(f)
	y := *now.estimate(f)
	if x.N == 0 || y.N == 0 {
		return contrast{}
	}

	logBefore, roundingBefore := f.log(before.mean(f))
	logNow, roundingNow := f.log(now.mean(f))
	c := contrast{n: min(x.N, y.N), mean: logNow - logBefore}
	if math.Abs(c.mean) <= negligible {
		return contrast{n: c.n}
	}

	relative := func(e Estimate) float64 {
		if e.N < 2 {
			return varies
		}
		return e.err() / (e.Mean + about[f].step)
	}
	c.err = math.Hypot(
		max(relative(x), roundingBefore/math.Sqrt(float64(x.N))),
		max(relative(y), roundingNow/math.Sqrt(float64(y.N))),
	)
	return c
}

// possible returns the range in which a metric of the row would lie if this release had computed it. Earlier releases
// counted operations without a request as failed, and most of them stored geometric means. If the runs are unknown, the
// inequalities of Samuelson and of Cartwright and Field limit how much higher their arithmetic mean is.
func (r *Row) possible(f Figure) (low, high float64) {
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
func incomparable(a, b *Row, f Figure) bool {
	const rounding = 1 + 1e-6 // Earlier releases rounded their means.
	aLow, aHigh := a.possible(f)
	bLow, bHigh := b.possible(f)
	isUncertain := aLow < aHigh || bLow < bHigh
	overlap := aLow <= bHigh*rounding && bLow <= aHigh*rounding
	return isUncertain && overlap
}

// Against compares each row with the same row of an earlier sweep. The text begins with what got worse, and its tables
// show every metric that has changed. The probability that any of the significant differences is spurious is at most
// 5%. If the sweeps have different models of timing or clients, the text says so, and calls no change worse or better.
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

// changes is the content of a comparison of two sweeps, shared by the terminal and Markdown output.
type changes struct {
	summary []string // the sentences above the tables
	tables  [][]column
	notes   []string
}

// changesSince compares s with an earlier sweep. The notes on single rows are shortened to fit width.
func (s Sweep) changesSince(earlier Sweep, width int) (c changes) {
	both, added := s.matching(earlier)
	_, removed := earlier.matching(s)

	var metrics []revision
	var unmeasured []string
	sameModel := s.model() == earlier.model()
	for _, m := range s.revisions(both, sameModel) {
		if m.metric != s.Goal.Objective && !earlier.has(m.metric) { // The table needs at least one metric.
			unmeasured = append(unmeasured, m.metric.noun())
		} else {
			metrics = append(metrics, m)
		}
	}

	var nouns [trends][]string
	for _, rows := range both {
		before := rows[0]
		now := rows[1]
		for _, n := range validity(before, now) {
			c.notes = append(c.notes, n.line(s.label(now), width))
		}
		if now.flaws() > before.flaws() {
			nouns[worse] = []string{"correctness"}
		}
	}
	for _, m := range metrics {
		nouns[m.trend] = append(nouns[m.trend], m.metric.noun())
	}

	c.summary = []string{"Nothing was compared, because no configuration is in both benchmarks."}
	if len(both) > 0 {
		var omitted []string
		c.summary = trendSentences(nouns, sameModel)
		c.tables, omitted = s.revisionTables(both, metrics)
		if c.shows(markAtLeast) {
			c.notes = append(c.notes, markAtLeast+": a lower bound; the true values may be higher")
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

// shows reports whether any cell of the tables contains a mark.
func (c changes) shows(mark string) bool {
	hasMark := func(of column) bool { return strings.Contains(strings.Join(of.cells, "\n"), mark) }
	return slices.ContainsFunc(slices.Concat(c.tables...), hasMark)
}

// trendSentences says which metrics got worse, and then which got better.
func trendSentences(nouns [trends][]string, sameModel bool) []string {
	if !sameModel {
		changed := slices.Concat(nouns[worse], nouns[better])
		if len(changed) == 0 {
			return []string{otherModel, "Nothing changed significantly."}
		}
		return appendList([]string{otherModel}, "Changed", changed)
	}

	lines := appendList(nil, "Got worse", nouns[worse])
	if lines == nil {
		lines = []string{"Nothing got significantly worse."}
	}
	lines = appendList(lines, "Looks worse, but more --seeds are needed to tell", nouns[doubtful])
	return appendList(lines, "Got better", nouns[better])
}

// appendList appends a sentence that lists items after a title, unless there are none.
func appendList(lines []string, title string, items []string) []string {
	if len(items) == 0 {
		return lines
	}
	return append(lines, report.OneLine(title+": "+english.And(items)+"."))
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
	metric Figure
	trend  trend
	column
}

// revisions compares pairs of rows in every metric, and returns the metrics in the order of their trends.
func (s Sweep) revisions(both [][2]*Row, sameModel bool) (all []revision) {
	metrics := s.important()
	changes := make(map[Figure][]contrast)
	var chances []float64
	for _, f := range metrics {
		for _, rows := range both {
			c := change(rows[0], rows[1], f)
			changes[f] = append(changes[f], c)
			if c.n > 0 && !c.same() {
				chances = append(chances, c.chance())
			}
		}
	}

	limit := holm(chances, chance)
	for _, f := range metrics {
		r := revision{f, flat, column{heading: f.heading(), left: true}}
		for i, rows := range both {
			cell, t := changed(f, rows[0], rows[1], changes[f][i], limit, sameModel)
			r.cells = append(r.cells, cell)
			r.trend = min(r.trend, t)
		}
		all = append(all, r)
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

const markIncomparable = "n/a"

// changed describes a change in a metric. The change is significant if its p-value is at most limit.
func changed(f Figure, earlier, later *Row, c contrast, limit float64, sameModel bool) (string, trend) {
	before := earlier.mean(f)
	now := later.mean(f)
	text := fmt.Sprintf("%s → %s ", earlier.format(f), later.format(f))

	explained := incomparable(earlier, later, f)
	looksSame := explained && f.format(before) == f.format(now)
	switch {
	case c.n == 0 || math.IsNaN(before) || math.IsNaN(now):
		return "-", flat
	case c.same() || looksSame:
		return later.format(f) + " same", flat
	case explained:
		return text + markIncomparable, flat
	}

	worseBy := (now + about[f].step) / (before + about[f].step)
	if about[f].rises {
		worseBy = 1 / worseBy
	}
	beginsToLose := f.countsLosses() && before == 0
	hasRisen := c.mean > 0

	markBetter := "better"
	markWorse := "worse"
	if !sameModel {
		markBetter = "changed"
		markWorse = "changed"
	}

	switch {
	case c.chance() > limit && (worseBy >= large || beginsToLose):
		return text + "unsure", doubtful
	case c.chance() > limit:
		return text + "unsure", flat
	case hasRisen == about[f].rises:
		return text + markBetter, better
	}
	return text + markWorse, worse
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
