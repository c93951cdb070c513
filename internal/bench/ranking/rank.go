package ranking

import (
	"cmp"
	"math"
	"slices"
)

// These are thresholds for the ratio between two values of a metric.
const (
	matters  = 1.05 // a smaller difference is a tie, except in the objective of a chosen goal
	large    = 1.25 // such a difference is worth naming, even if there are too few seeds to prove it
	striking = 2    // no later criterion decides against such a difference
)

// These criteria are not metrics.
const (
	byFlaws    Metric = -5 // invalid runs and findings
	byOverload Metric = -4 // whether a row is overloaded, although another serves the load
	byBounds   Metric = -3 // the bounds of the goal, applied to the means
	byRuns     Metric = -2 // whether every run has met the targets of the challenge
	byGoal     Metric = -1 // the objective of the goal
)

// comparison represents the claim that a row is worse than another by a criterion.
type comparison struct {
	row, other int
	metric     Metric
}

func (c comparison) reversed() comparison { return comparison{c.other, c.row, c.metric} }

// ranking is the only order of a sweep's rows. The table, the headline, the charts and the search all read it. The
// package comment describes the rule.
type ranking struct {
	Sweep
	groups    [][]int    // the rows that compete with each other, best first; see [Sweep.partition]
	order     []int      // all groups, one after the other
	finalists [][]int    // the start of each group, with the rows that have a rank; see [ranking.shortlist]
	standings []standing // by row index
	undecided bool       // more seeds could change the ranks

	tiers     [][]Metric             // the criteria, in order
	protocol  map[int]string         // for each row, its flags other than actor settings
	baselines map[int]int            // for each row, the row with which the table compares it
	guesses   bool                   // see [Sweep.guess]
	chances   map[comparison]float64 // the p-values, with the lower index first
	limit     [metricCount]float64   // for each metric, the highest p-value of a significant difference

	unexercised      map[int]bool    // the rows of groups whose settings cannot have had an effect
	unexercisedPairs map[[2]int]bool // a cache for [ranking.areUnexercised]
}

// rank ranks the rows that have runs.
func (s Sweep) rank() *ranking { return s.ranked(false) }

// guess is like rank, but takes every mean of the objective and of a bound at face value. A search uses it to choose
// what to run next. Nothing that is reported depends on it.
func (s Sweep) guess() *ranking { return s.ranked(true) }

// newRanking returns a ranking that has compared nothing yet.
func (s Sweep) newRanking() *ranking {
	s.contents = s.survey()
	r := &ranking{
		Sweep:     s,
		standings: make([]standing, len(s.Rows)),
		tiers:     s.criteria(),
		protocol:  make(map[int]string),
		baselines: make(map[int]int),
		chances:   make(map[comparison]float64),

		unexercised:      make(map[int]bool),
		unexercisedPairs: make(map[[2]int]bool),
	}
	for _, i := range s.made() {
		_, r.protocol[i] = s.split(&s.Rows[i])
	}
	return r
}

func (s Sweep) ranked(guesses bool) *ranking {
	r := s.newRanking()
	r.guesses = guesses

	var others [][]int
	for _, group := range r.partition(r.sortedByValues()) {
		isUnexercised := r.cannotDiffer(group)
		for _, i := range group {
			r.unexercised[i] = isUnexercised
		}

		finalists, rest := r.shortlist(group)
		r.finalists = append(r.finalists, finalists)
		others = append(others, rest)
	}
	r.compare(r.finalists)

	for n, finalists := range r.finalists {
		order := r.sorted(finalists)
		r.assignRanks(order)
		r.star(order)

		group := slices.Concat(order, others[n])
		r.finalists[n] = order
		r.groups = append(r.groups, group)
		r.order = append(r.order, group...)
		r.assignBaseline(group)
	}
	return r
}

// compare tests each pair of rows within each group, in every metric, so that [ranking.clear] can tell which
// differences count.
func (r *ranking) compare(groups [][]int) {
	others := slices.DeleteFunc(r.measured(), r.redundant)
	level := r.level()
	if slices.ContainsFunc(groups, r.hasGoal) {
		others = slices.DeleteFunc(others, func(f Metric) bool { return f == r.Goal.Objective })
		r.test(groups, level, r.Goal.Objective)
		level /= 2
	}
	r.test(groups, level, others...)
}

// cannotDiffer reports whether some rows differ only in actor settings that cannot have had an effect.
func (r *ranking) cannotDiffer(rows []int) bool {
	return !r.hasGoal(rows) && !r.exercised(rows).effective()
}

// areUnexercised reports whether every difference between two rows must be noise. That also holds for two large
// mailboxes that never filled, although a small one in another row did.
func (r *ranking) areUnexercised(row, other int) bool {
	pair := [2]int{min(row, other), max(row, other)}
	if _, isKnown := r.unexercisedPairs[pair]; !isKnown {
		r.unexercisedPairs[pair] = r.unexercised[row] || r.cannotDiffer(pair[:])
	}
	return r.unexercisedPairs[pair]
}

// criteria returns the criteria in the order in which they apply. Within a tier, the metric in which the rows differ by
// the greatest amount comes first.
func (s Sweep) criteria() [][]Metric {
	tiers := [][]Metric{{byFlaws}, {byOverload}, {byBounds}, {byRuns}, {served}, {byGoal}}
	// A request that is not served causes few messages and has no latency, so it improves most metrics. A goal comes
	// first only if it accounts for such requests itself.
	if s.Goal.Objective == PerSecond || slices.ContainsFunc(s.Goal.metrics(), Metric.countsLosses) {
		tiers[4], tiers[5] = tiers[5], tiers[4]
	}

	tiers = append(tiers, s.delays())
	for _, f := range []Metric{PerSecond, RejectedMessages, CPUPerThousand, PeakMiB, MessagesPerOp, bytesPerOp} {
		tiers = append(tiers, []Metric{f})
	}
	return tiers
}

// metrics returns the criteria that are metrics, in order.
func (r *ranking) metrics() []Metric {
	return slices.DeleteFunc(slices.Concat(r.tiers...), func(f Metric) bool { return f < 0 })
}

// hasGoal reports whether the objective of the goal ranks the rows. Unless the user has chosen it, it applies only to
// rows that differ in more than actor settings.
func (r *ranking) hasGoal(rows []int) bool {
	return r.Goal.Chosen || slices.ContainsFunc(rows, func(i int) bool { return r.protocol[i] != r.protocol[rows[0]] })
}

// score returns how bad a row is by a criterion, or NaN if that is unknown. For a metric, the difference between two
// scores is the logarithm of the ratio between the values.
func (s Sweep) score(row int, f Metric) float64 {
	r := &s.Rows[row]
	switch {
	case f == byFlaws:
		return r.flaws()
	case f == byOverload && r.isBeyondCapacity() && !s.survey().curves: // A capacity search has no common load.
		return 1
	case f == byOverload:
		return 0
	case f == byBounds:
		return s.Goal.beyond(r)
	case f == byRuns && s.Goal.failsChallenge(r):
		return 1
	case f == byRuns:
		return 0
	case f == byGoal && r.estimate(s.Goal.Objective).N == 0:
		return math.Inf(1)
	case f == byGoal:
		f = s.Goal.Objective
	}

	log, _ := f.log(s.Rows[row].mean(f))
	if about[f].rises {
		return -log
	}
	return log
}

// worseBy returns the factor by which a row is worse than another, or NaN if that is unknown.
func (s Sweep) worseBy(c comparison) float64 {
	return math.Exp(s.score(c.row, c.metric) - s.score(c.other, c.metric))
}

// failsMore reports whether a row fails at least twice the share of its requests that another does.
func (s Sweep) failsMore(row, other int) bool {
	return s.worseBy(comparison{row, other, unserved}) >= striking
}

// threshold returns the smallest ratio between two values of a metric that is not a tie.
func (s Sweep) threshold(f Metric) float64 {
	if s.Goal.Chosen && f == s.Goal.Objective {
		return alike
	}
	return matters
}

// test sets the significance level of a family of metrics. It applies Holm's correction over these metrics and all
// pairs of competing rows, and halves the level for each time that the sweep has examined its ranks to decide whether
// it needs more seeds.
func (r *ranking) test(groups [][]int, level float64, family ...Metric) {
	var chances []float64
	for _, f := range family {
		for _, group := range groups {
			for n, i := range group {
				for _, j := range group[:n] {
					p, differs := r.difference(&r.Rows[j], &r.Rows[i], f)
					if differs {
						r.chances[comparison{min(i, j), max(i, j), f}] = p
						chances = append(chances, p)
					}
				}
			}
		}
	}

	limit := holm(chances, level/math.Pow(2, float64(r.Looks)))
	for _, f := range family {
		r.limit[f] = limit
	}
}

// isBeyondTie reports whether the mean of a row is worse than another's in a metric by an amount that is not a tie.
func (s Sweep) isBeyondTie(c comparison) bool {
	least := s.threshold(c.metric)
	if c.metric == served && s.failsMore(c.row, c.other) {
		least = alike
	}
	return s.worseBy(c) >= least
}

// clear reports whether a row is worse than another in a metric by an amount that is significant and not a tie.
func (r *ranking) clear(c comparison) bool {
	if !r.isBeyondTie(c) || r.areUnexercised(c.row, c.other) {
		return false
	}

	p, tested := r.chances[comparison{min(c.row, c.other), max(c.row, c.other), c.metric}]
	isSignificant := tested && p <= r.limit[c.metric]
	isGuessed := r.guesses && c.metric == r.Goal.Objective
	return isSignificant || isGuessed
}

// hadLighterLoad reports whether a row may owe its advantage in a metric to having started fewer operations than
// another. Rows that fell equally short of the rate had the same load, so their latencies can be compared.
func (s Sweep) hadLighterLoad(row, other int, f Metric) bool {
	if !s.Rows[row].fellShort() || !slices.Contains(atLoad, f) {
		return false
	}
	keptUp := s.Rows[row].mean(rateReached)*matters > s.Rows[other].mean(rateReached) // false if a rate is unknown
	return !keptUp
}

// metric returns the metric behind the criterion of a comparison. ok is false if there is none, or if it does not apply
// to the two rows.
func (r *ranking) metric(c comparison) (_ comparison, ok bool) {
	switch {
	case c.metric == byGoal && r.hasGoal([]int{c.row, c.other}):
		c.metric = r.Goal.Objective
	case c.metric == byOverload:
		c.metric = served
	case c.metric == byBounds && r.Goal.beyond(&r.Rows[c.row]) > 0:
		c.metric = r.Goal.missed(&r.Rows[c.row]).Metric
	}
	return c, c.metric >= 0
}

// counts reports whether a difference puts a row behind another.
func (r *ranking) counts(c comparison) bool {
	if !(r.score(c.row, c.metric) > r.score(c.other, c.metric)) {
		return false
	}

	row := &r.Rows[c.row]
	other := &r.Rows[c.other]
	m, ok := r.metric(c)
	switch {
	case c.metric == byOverload:
		return other.servesLoad() && !r.areUnexercised(c.row, c.other)
	case c.metric == byRuns:
		return !r.areUnexercised(c.row, c.other)
	case !ok:
		return c.metric == byFlaws // One run proves that a configuration can go wrong.
	case row.estimate(m.metric).N == 0:
		return true
	case c.metric == byBounds:
		bound := r.Goal.missed(row)
		if r.score(c.row, bound.Metric) < r.score(c.other, bound.Metric) {
			m = m.reversed() // The bound is on the good side of the metric.
		}
		if r.guesses || r.clear(m) {
			return true
		}
		areOnOppositeSides := r.Goal.beyond(other) == 0 && bound.surely(row) < 0 && bound.surely(other) > 0
		return areOnOppositeSides && !r.areUnexercised(c.row, c.other)
	case !r.haveSameLoad(m.metric, c.row, c.other):
		return false
	case m.metric == served && r.fellBehind(c.row, c.other):
		return !r.vetoed(c)
	default:
		return r.clear(m) && !r.vetoed(c)
	}
}

// vetoed reports whether the row that is worse by a criterion may be far better by one that applies earlier, or in a
// latency that matters more.
func (r *ranking) vetoed(c comparison) bool {
	own := r.Goal.beyond(&r.Rows[c.row])
	others := r.Goal.beyond(&r.Rows[c.other])
	onlyOwnMeetsBounds := own == 0 && others > 0
	isCloserToBounds := own+math.Log(matters) <= others
	if onlyOwnMeetsBounds || isCloserToBounds {
		return true
	}
	return slices.ContainsFunc(r.before(c), func(f Metric) bool { return r.mayBeFarBetter(c.row, c.other, f) })
}

// mayBeFarBetter reports whether a row's advantage over another in a metric prevents later criteria from deciding
// against it.
func (r *ranking) mayBeFarBetter(row, other int, f Metric) bool {
	gain := comparison{other, row, f}
	_, hasObjective := r.metric(comparison{row, other, byGoal})
	if hasObjective && f == r.Goal.Objective && r.worseBy(gain) >= large {
		return true
	}
	if f == served && r.worseBy(gain) >= matters && r.failsMore(other, row) {
		return true
	}
	if !(r.worseBy(gain) >= striking) {
		return r.clear(gain)
	}

	// A few slow runs are no reason, but a few runs with losses are.
	measured := change(&r.Rows[row], &r.Rows[other], f)
	isStriking := math.Abs(measured.mean) >= math.Log(striking) && (measured.least > 0 || f.countsLosses())
	return r.clear(gain) || isStriking
}

// before returns the metrics that take precedence over the criterion of a comparison. Among the latencies, these are
// the ones in which its row gains more milliseconds than it loses.
func (r *ranking) before(c comparison) (all []Metric) {
	loss := func(f Metric) float64 { return r.Rows[c.row].mean(f) - r.Rows[c.other].mean(f) }
	for _, tier := range r.tiers[4:] {
		isLastTier := slices.Contains(tier, c.metric)
		for _, f := range tier {
			m, ok := r.metric(comparison{c.row, c.other, f})
			if !ok || r.hadLighterLoad(c.row, c.other, m.metric) {
				continue
			}

			gainsMore := isLastTier && len(tier) > 1 && -loss(f) > loss(c.metric)
			if !isLastTier || gainsMore {
				all = append(all, m.metric)
			}
		}
		if isLastTier {
			return all
		}
	}
	return nil
}

// reason returns the first criterion that puts a row behind another. behind is false if the rows tie.
func (r *ranking) reason(row, other int) (c comparison, behind bool) {
	for _, f := range r.inOrder([]int{row, other}) {
		if f == byRuns && r.counts(comparison{row, other, byGoal}) {
			continue // A metric gives the same order, and explains more.
		}
		c = comparison{row, other, f}
		if r.counts(c) {
			return c, true
		}
	}
	return c, false
}

// deciding returns the metric that puts a row behind another. ok is false if the rows tie, or if invalid runs,
// findings or the targets that single runs have missed order them.
func (r *ranking) deciding(row, other int) (f Metric, ok bool) {
	c, behind := r.reason(row, other)
	c, ok = r.metric(c)
	return c.metric, behind && ok
}

func (r *ranking) ties(row, other int) bool {
	_, behind := r.reason(row, other)
	return !behind
}

// inOrder returns the criteria in the order in which they apply to some rows.
func (r *ranking) inOrder(rows []int) (all []Metric) {
	for _, tier := range r.tiers {
		widestFirst := func(f, g Metric) int { return cmp.Compare(r.span(rows, g), r.span(rows, f)) }
		all = append(all, slices.SortedStableFunc(slices.Values(tier), widestFirst)...)
	}
	return all
}

// sorted orders the rows by repeatedly taking the best of those that remain. These are the rows that are left when each
// criterion in turn has removed those that it puts behind another one.
func (r *ranking) sorted(rows []int) (order []int) {
	sortKey := func(i int) float64 {
		if r.isDefault(i) {
			return -1
		}
		return r.Goal.beyond(&r.Rows[i])
	}

	for rows = slices.Clone(rows); len(rows) > 0; {
		best := rows
		for _, f := range r.inOrder(rows) {
			rivals := best
			best = slices.DeleteFunc(slices.Clone(best), func(i int) bool {
				return slices.ContainsFunc(rivals, func(j int) bool { return r.counts(comparison{i, j, f}) })
			})
		}

		slices.SortStableFunc(best, func(i, j int) int { return cmp.Compare(sortKey(i), sortKey(j)) })
		order = append(order, best...)
		rows = slices.DeleteFunc(rows, func(i int) bool { return slices.Contains(best, i) })
	}
	return order
}

// span returns the difference between the highest and the lowest value of a metric.
func (s Sweep) span(rows []int, f Metric) float64 {
	low := math.Inf(1)
	high := math.Inf(-1)
	for _, i := range rows {
		if e := s.Rows[i].estimate(f); e.N > 0 {
			low = min(low, e.Mean)
			high = max(high, e.Mean)
		}
	}
	return high - low
}

// flaws orders rows by correctness. It is 0 if all runs are valid and have no finding, 1 if they are valid but some
// have a finding, and otherwise 1 plus the share of invalid runs.
func (r *Row) flaws() float64 {
	if r.Failed == 0 && len(r.Found) == 0 {
		return 0
	}
	return 1 + float64(r.Failed)/float64(cmp.Or(r.Runs, 1))
}
