package ranking

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/base/prose"
	"eddy/workload/report"
)

// Goal defines which configuration is best. Among the configurations whose runs are all valid and that meet the bounds,
// it is the one with the lowest value of the objective, or the highest if higher values are better.
type Goal struct {
	Objective Metric
	Bounds    []Bound
	// Chosen is set if the user has chosen the goal. Otherwise, the objective does not apply to rows that differ only
	// in actor settings, and all bounds are a challenge's targets; see the package comment.
	Chosen bool
	// Shown lists further bounds, which a table marks as met or missed. Unlike Bounds, they never rank rows by
	// their means.
	Shown []Bound
}

// Targets holds the exclusive upper limit that a challenge sets for each metric. A value of 0 means no limit.
type Targets [indexed]float64

// Goal returns the goal of the challenge: the fewest messages per operation within its other limits. Its limit on
// messages is in Shown, because the objective already orders the means.
func (t Targets) Goal() (g Goal) {
	for f, limit := range t {
		if limit > 0 && Metric(f) != g.Objective {
			g.Bounds = append(g.Bounds, Bound{Metric: Metric(f), Limit: limit})
		} else if limit > 0 {
			g.Shown = append(g.Shown, Bound{Metric: Metric(f), Limit: limit})
		}
	}
	return g
}

// TargetsOf converts the targets of a challenge to limits on metrics.
func TargetsOf(all []report.Target) Targets {
	var bounds Targets
	for _, t := range all {
		switch t.Name {
		case report.ServerMessagesPerOp(0).Name:
			bounds[MessagesPerOp] = t.Below
		case report.MedianStableLatency(0).Name:
			bounds[MedianMs] = t.Below
		case report.MaxStableLatency(0).Name:
			bounds[MaxMs] = t.Below
		}
	}
	return bounds
}

// Bound is a limit on a metric, in the metric's unit.
type Bound struct {
	Metric
	Above bool // the metric must be above the limit rather than below it
	Equal bool // the metric may also equal the limit
	Limit float64
}

// ParseGoal parses a goal such as "messages-per-op, median < 300ms, lost = 0", which consists of a metric to minimise
// and bounds on other metrics. Metrics may also be given by the names that they have in tables and files.
func ParseGoal(text string) (g Goal, err error) {
	g.Objective = -1
	g.Chosen = true
	for part := range strings.SplitSeq(text, ",") {
		if err := g.addPart(strings.TrimSpace(part)); err != nil {
			return g, err
		}
	}

	switch {
	case g.Objective >= 0:
	case len(g.Bounds) > 0:
		g.Objective = g.Bounds[0].Metric
	default:
		return g, fmt.Errorf("%q has no metric: expected a metric to minimise, such as messages-per-op, "+
			"followed by bounds, such as median < 300ms", text)
	}
	return g, nil
}

// addPart adds the objective or the bound that one of the comma-separated parts of a goal states.
func (g *Goal) addPart(part string) error {
	if part == "" {
		return nil
	}

	if at := strings.IndexAny(part, "<>=≤≥"); at >= 0 {
		b, always, err := parseBound(part, at)
		if err == nil && !always {
			g.Bounds = append(g.Bounds, b)
		}
		return err
	}

	f, err := metricNamed(part)
	if err != nil {
		return err
	}
	if g.Objective >= 0 {
		return fmt.Errorf("%s and %s: only one metric can be minimised; give the other a bound, such as %s < 300",
			about[g.Objective].short, part, part)
	}
	g.Objective = f
	return nil
}

// neverLost lists the names of counts that are 0 in every valid run. A goal may require them to be 0.
var neverLost = []string{"lost", "invalid", "failed"}

// parseBound parses a bound whose operator starts at index at. always is true if every valid run meets the bound.
func parseBound(text string, at int) (b Bound, always bool, err error) {
	name := strings.TrimSpace(text[:at])
	rest := text[at:]
	value := strings.TrimLeft(rest, "<>=≤≥ ")
	operator := strings.TrimSpace(rest[:len(rest)-len(value)])

	if slices.Contains(neverLost, strings.ToLower(name)) {
		if n, err := strconv.ParseFloat(value, 64); err != nil || n != 0 || strings.HasPrefix(operator, ">") {
			return b, false, fmt.Errorf("%s: only %s = 0 is possible, "+
				"because bench never prefers a configuration with an invalid run", text, name)
		}
		return b, true, nil
	}

	b.Metric, err = metricNamed(name)
	if err != nil {
		return b, false, err
	}

	switch operator {
	case "<", ">":
	case "<=", ">=", "≤", "≥", "=<", "=>":
		b.Equal = true
	default:
		return b, false, fmt.Errorf("%s: expected < or > between a metric and its bound", text)
	}

	b.Above = strings.ContainsAny(operator, ">≥")
	b.Limit, err = b.parseValue(value)
	if err != nil {
		return b, false, fmt.Errorf("%s: %w", text, err)
	}
	return b, false, nil
}

// parseValue parses a value of the metric, which is a number in the metric's unit or, for a latency, a duration.
func (f Metric) parseValue(text string) (float64, error) {
	unit := about[f].unit
	n, err := strconv.ParseFloat(strings.TrimSpace(strings.TrimSuffix(text, unit)), 64)
	if err == nil && n >= 0 && n < 1e15 {
		return n, nil
	}

	expected := "expected a number, such as 2.5"
	if unit == "ms" {
		if d, err := time.ParseDuration(strings.ReplaceAll(text, " ", "")); err == nil && d >= 0 {
			return float64(d) / float64(time.Millisecond), nil
		}
		expected = "expected a duration, such as 300ms"
	}
	return 0, fmt.Errorf("%q is not a valid value for %s: %s", text, about[f].short, expected)
}

// metricNamed returns the metric that has the given name in goals, tables or files.
func metricNamed(text string) (Metric, error) {
	hyphenate := strings.NewReplacer(" ", "-", "_", "-")
	name := strings.ToLower(hyphenate.Replace(text))
	if name == "staleness" { // A bound on staleness usually applies to every read.
		return stalenessMaxMs, nil
	}
	if name == "p99" { // Only requests have this percentile.
		return RequestP99Ms, nil
	}

	for f, a := range about {
		for _, known := range []string{a.short, a.name, Metric(f).label(), a.column, a.heading} {
			if name == strings.ToLower(hyphenate.Replace(known)) {
				return Metric(f), nil
			}
		}
	}

	names := shortNames(allMetrics())
	hint := ""
	if near := prose.Nearest(name, names); near != "" {
		hint = "; did you mean " + near + "?"
	}
	return 0, fmt.Errorf("unknown metric %s: expected one of %s%s", text, strings.Join(names, ", "), hint)
}

func shortNames(all []Metric) (names []string) {
	for _, f := range all {
		names = append(names, about[f].short)
	}
	return names
}

// String formats the bound as it appears in a goal.
func (b Bound) String() string { return about[b.Metric].short + b.limit() }

func (b Bound) limit() string {
	operator := " < "
	if b.Above {
		operator = " > "
	}
	if b.Equal {
		operator = strings.TrimRight(operator, " ") + "= "
	}
	return operator + strconv.FormatFloat(b.Limit, 'g', -1, 64) + about[b.Metric].unit
}

// String formats the goal in the syntax that [ParseGoal] accepts.
func (g Goal) String() string {
	parts := []string{about[g.Objective].short}
	for _, b := range g.Bounds {
		parts = append(parts, b.String())
	}
	return strings.Join(parts, ", ")
}

// OnRun adapts the goal to the metrics that were measured in r, including its [Extra] metrics. If the run had
// partitions, each stable latency is replaced by its excess over the latency that the partitions made unavoidable,
// because no configuration can affect the rest. If a metric of the goal was not measured, the error lists the metrics
// that were.
func (g Goal) OnRun(r Run) (Goal, error) {
	has := func(f Metric) bool { return !math.IsNaN(r.value(f)) }
	resolved := func(f Metric) (Metric, error) {
		if excess, latency := beyondPartitions[f]; latency && has(excess) {
			return excess, nil
		}
		if has(f) {
			return f, nil
		}
		measured := slices.DeleteFunc(allMetrics(), func(f Metric) bool { return !has(f) })
		return f, fmt.Errorf("--goal: these runs do not measure %s; they measure %s",
			about[f].short, strings.Join(shortNames(measured), ", "))
	}

	var err error
	g.Objective, err = resolved(g.Objective)
	if err != nil {
		return g, err
	}

	g.Bounds = slices.Clone(g.Bounds)
	for i := range g.Bounds {
		g.Bounds[i].Metric, err = resolved(g.Bounds[i].Metric)
		if err != nil {
			return g, err
		}
	}
	return g, nil
}

// beyondPartitions maps each stable latency to the corresponding excess latency.
var beyondPartitions = map[Metric]Metric{MedianMs: ExcessMedianMs, MaxMs: ExcessMaxMs}

// margin returns the margin by which a row meets the bound. The mean of the result is positive if the row meets the
// bound, and negative if it misses it.
func (b Bound) margin(r *Row) contrast {
	e := r.estimate(b.Metric)
	if e.N == 0 {
		return contrast{}
	}

	limit, _ := b.log(b.Limit)
	mean, _ := b.log(e.Mean)
	margin := contrast{n: e.N, mean: limit - mean, err: varies}
	if math.Abs(margin.mean) <= negligible && !(e.Half > 0) {
		return contrast{n: e.N}
	}

	if e.N > 1 { // The error is scaled like the margin, which gives the t test of the mean itself.
		step := about[b.Metric].step
		scale := 1 / (e.Mean + step)
		if margin.mean != 0 {
			scale = margin.mean / (b.Limit - e.Mean)
		}
		margin.err = scale * max(e.err(), step/2/math.Sqrt(float64(e.N)))
	}

	if b.Above {
		margin.mean = -margin.mean
	}
	return margin
}

// beyond returns the amount by which the row's mean misses the bound, or 0 if it meets the bound.
func (b Bound) beyond(r *Row) float64 {
	margin := b.margin(r)
	switch {
	case margin.n == 0:
		return math.Inf(1)
	case math.Abs(margin.mean) > negligible:
		return max(0, -margin.mean)
	case b.Equal:
		return 0
	}
	return negligible
}

// beyond returns the sum of [Bound.beyond] over all bounds.
func (g Goal) beyond(r *Row) (sum float64) {
	for _, b := range g.Bounds {
		sum += b.beyond(r)
	}
	return sum
}

// missed returns the bound that a row misses by the widest margin.
func (g Goal) missed(r *Row) Bound {
	return slices.MaxFunc(g.Bounds, func(a, b Bound) int { return cmp.Compare(a.beyond(r), b.beyond(r)) })
}

// missedOnAverage returns the bounds that the means of a row miss, including those that are only shown.
func (g Goal) missedOnAverage(r *Row) []Bound {
	return slices.DeleteFunc(g.allBounds(), func(b Bound) bool {
		isUnknown := r.estimate(b.Metric).N == 0 && !slices.Contains(g.Bounds, b)
		return isUnknown || b.beyond(r) == 0
	})
}

// isMetBy reports whether the means of a row meet the bounds of a chosen goal, or else all targets of the challenge.
func (g Goal) isMetBy(r *Row) bool {
	return g.beyond(r) == 0 && (g.Chosen || len(g.missedOnAverage(r)) == 0)
}

// surely returns 1 if the row's mean meets the bound with confidence, -1 if it misses the bound with
// confidence, and 0 if the result is not significant.
func (b Bound) surely(r *Row) int {
	margin := b.margin(r)
	switch {
	case margin.same() && b.Equal:
		return 1
	case margin.same() || margin.n == 0:
		return -1
	case margin.chance() <= chance:
		return cmp.Compare(margin.mean, 0)
	}
	return 0
}

// mark says whether the row's mean meets the bound. A metric that is only a lower bound can show that the true value is
// above a limit, but never that it is below one.
func (b Bound) mark(r *Row) string {
	meets := b.beyond(r) == 0
	switch {
	case r.isLowerBound(b.Metric) && meets != b.Above:
		return markUnsure
	case meets:
		return markMet
	}
	return markMissed
}

// missedBy returns the number of a row's valid runs that miss the bound.
func (b Bound) missedBy(r *Row) int {
	return len(slices.DeleteFunc(r.measured(b.Metric), func(x float64) bool { return !b.isMissedBy(x) }))
}

// isMissedBy reports whether a value of the metric misses the bound.
func (b Bound) isMissedBy(x float64) bool {
	if x == b.Limit {
		return !b.Equal
	}
	isAbove := x > b.Limit
	return isAbove != b.Above
}

// misses returns a clause for each bound that some of a row's runs have missed.
func (g Goal) misses(r *Row) (clauses []string) {
	for _, b := range g.allBounds() {
		if n := b.missedBy(r); n > 0 {
			runs := report.Plural(len(r.measured(b.Metric)), "run", "runs")
			clauses = append(clauses, fmt.Sprintf("%d of %s missed %s", n, runs, b))
		}
	}
	return clauses
}

// failsChallenge reports whether the goal is a challenge's, and any of the row's runs has missed one of its targets. A
// challenge is a single run, so a good mean is not enough.
func (g Goal) failsChallenge(r *Row) bool {
	isMissed := func(b Bound) bool { return b.missedBy(r) > 0 }
	return !g.Chosen && (g.beyond(r) > 0 || slices.ContainsFunc(g.allBounds(), isMissed))
}

func (g Goal) allBounds() []Bound { return slices.Concat(g.Bounds, g.Shown) }

// metrics returns the objective, followed by the metrics that have bounds.
func (g Goal) metrics() []Metric {
	all := []Metric{g.Objective}
	for _, b := range g.allBounds() {
		all = append(all, b.Metric)
	}
	return all
}
