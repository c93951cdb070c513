package sweep

import (
	"cmp"
	"maps"
	"math"
	"slices"
)

// These are thresholds for the ratio between two values of a metric.
const (
	matters  = 1.05 // a smaller difference is a tie, except in the objective of a chosen goal
	large    = 1.25 // a headline never treats values that differ by this much as equal
	striking = 2    // such a difference is worth naming even if there are too few seeds to prove it
)

// These criteria are not metrics.
const (
	byFlaws  Figure = -3 // invalid runs and findings
	byBounds Figure = -2 // the bounds of the goal
	byGoal   Figure = -1 // the objective of the goal
)

// comparison represents the claim that a row is worse than another by a criterion.
type comparison struct {
	row, other int
	figure     Figure
}

func (c comparison) reversed() comparison { return comparison{c.other, c.row, c.figure} }

// reason is the criterion that placed one row after another.
type reason struct {
	by Figure
	// tied is set if no difference between the rows counts, so that the criterion only suggests their order.
	tied bool
}

// ranking is the only order of a sweep's rows. The table, the headline, the charts and the search all read it. The
// package comment describes the rule.
type ranking struct {
	Sweep
	groups    [][]int           // the rows that compete with each other, best first; see [Sweep.partition]
	order     []int             // all groups, one after the other
	reasons   map[[2]int]reason // keyed by a row and an earlier row of its group; missing if the rows are equal
	standings []Standing        // by row index
	seeds     int               // an estimate of how many seeds would decide all ranks, or 0 if they are decided

	tiers    [][]Figure     // the criteria, in order
	protocol map[int]string // for each row, its flags other than actor settings
	idle     map[int]bool   // the rows whose settings cannot have had an effect, so that all differences are noise
	// A difference in a metric is significant if its p-value is at most the metric's limit. each is the level that
	// remains for the others.
	limit, each [figures]float64
}

// rank ranks the rows that have runs.
func (s Sweep) rank() *ranking {
	r := &ranking{
		Sweep: s, reasons: make(map[[2]int]reason), standings: make([]Standing, len(s.Rows)),
		tiers: s.criteria(), protocol: make(map[int]string), idle: make(map[int]bool),
	}
	rows := slices.SortedStableFunc(slices.Values(s.made()), s.plainer)
	for _, i := range rows {
		_, r.protocol[i] = s.split(&s.Rows[i])
	}
	groups := s.partition(rows)
	for _, group := range groups {
		idle := !r.hasGoal(group) && !s.exercised(group).effective()
		for _, i := range group {
			r.idle[i] = idle
		}
	}
	others := s.measured()
	if slices.ContainsFunc(groups, r.hasGoal) {
		others = slices.DeleteFunc(others, func(f Figure) bool { return f == s.Goal.Objective })
		r.test(groups, s.Goal.Objective)
	}
	r.test(groups, others...)
	for _, group := range groups {
		order := r.sorted(group, false)
		r.groups, r.order = append(r.groups, order), append(r.order, order...)
		r.place(order)
		r.star(order)
	}
	return r
}

// criteria returns the criteria in the order in which they apply. Within a tier, the metric in which the rows differ by
// the greatest amount comes first.
func (s Sweep) criteria() [][]Figure {
	tiers := [][]Figure{{byFlaws}, {byBounds}, {s.unserved()}, {byGoal}}
	// A request that is not served causes few messages and has no latency, so it improves most metrics. A goal comes
	// first only if it accounts for such requests itself.
	if s.Goal.Objective == PerSecond || slices.ContainsFunc(s.Goal.figures(), Figure.countsLosses) {
		tiers[2], tiers[3] = tiers[3], tiers[2]
	}
	tiers = append(tiers, s.delays())
	for _, f := range []Figure{PerSecond, RefusedMessages, CPUPerThousand, PeakMiB, MessagesPerOp, bytesPerOp} {
		tiers = append(tiers, []Figure{f})
	}
	return tiers
}

// metrics returns the criteria that are metrics, in order.
func (r *ranking) metrics() []Figure {
	return slices.DeleteFunc(slices.Concat(r.tiers...), func(f Figure) bool { return f < 0 })
}

// hasGoal reports whether the objective of the goal ranks the rows. Unless the user has chosen it, it applies only to
// rows that differ in more than actor settings.
func (r *ranking) hasGoal(rows []int) bool {
	return r.Goal.Chosen || slices.ContainsFunc(rows, func(i int) bool { return r.protocol[i] != r.protocol[rows[0]] })
}

// score returns how bad a row is by a criterion, or NaN if that is unknown. For a metric, the difference between two
// scores is the logarithm of the ratio between the values.
func (s Sweep) score(row int, f Figure) float64 {
	switch r := &s.Rows[row]; {
	case f == byFlaws:
		return r.flaws()
	case f == byBounds:
		return s.Goal.beyond(r)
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
	return math.Exp(s.score(c.row, c.figure) - s.score(c.other, c.figure))
}

// threshold returns the smallest ratio between two values of a metric that is not a tie.
func (s Sweep) threshold(f Figure) float64 {
	if s.Goal.Chosen && f == s.Goal.Objective {
		return alike
	}
	return matters
}

// test sets the significance level of a family of metrics. It applies Holm's correction over these metrics and all pairs
// of competing rows, and halves the level for each time that the sweep has examined its ranks to decide whether it needs
// more seeds.
func (r *ranking) test(groups [][]int, family ...Figure) {
	var chances []float64
	for _, f := range family {
		for _, group := range groups {
			for n, i := range group {
				for _, j := range group[:n] {
					if c, p := r.difference(&r.Rows[j], &r.Rows[i], f); c.n > 0 && !c.same() {
						chances = append(chances, p)
					}
				}
			}
		}
	}
	limit, each := holm(chances, r.level()/math.Pow(2, float64(r.Looks)))
	for _, f := range family {
		r.limit[f], r.each[f] = limit, each
	}
}

// clear reports whether a row is worse than another in a metric by an amount that is significant and not a tie.
func (r *ranking) clear(c comparison) bool {
	if r.idle[c.row] || !(r.worseBy(c) >= r.threshold(c.figure)) {
		return false
	}
	_, p := r.difference(&r.Rows[c.other], &r.Rows[c.row], c.figure)
	return p <= r.limit[c.figure]
}

// counts reports whether a difference gives a row a worse rank than another. The row's score must be the higher one.
func (r *ranking) counts(c comparison) bool {
	switch {
	case c.figure == byFlaws: // One run proves that a configuration can go wrong.
		return true
	case c.figure == byBounds:
		return r.score(c.other, byBounds) == 0 || r.worseBy(c) >= matters
	case c.figure == byGoal:
		c.figure = r.Goal.Objective
		withoutProof := r.worseBy(c) >= large || r.Goal.Chosen && r.worseBy(c) >= matters || r.Rows[c.row].estimate(c.figure).N == 0
		return r.hasGoal([]int{c.row, c.other}) && (withoutProof || r.clear(c))
	case c.figure == r.unserved():
		return r.clear(c) || r.worseBy(c) >= striking && r.Rows[c.row].mean(c.figure)-r.Rows[c.other].mean(c.figure) >= 1
	}
	withoutProof := about[c.figure].unit == "ms" && r.worseBy(c) >= striking && !r.onProcesses() && !r.idle[c.row]
	return (withoutProof || r.clear(c)) && !r.outweighed(c)
}

// suggests reports whether a difference that does not count still orders two rows: it is striking, it is in the
// objective, or the row is better in nothing and has no fewer shards. An objective that the user has not chosen comes
// after the latencies.
func (r *ranking) suggests(c comparison) bool {
	if c.figure == byGoal && r.Goal.Chosen || c.figure == r.Goal.Objective && r.hasGoal([]int{c.row, c.other}) {
		return r.worseBy(c) >= alike
	}
	if c.figure < 0 || r.idle[c.row] || !(r.worseBy(c) >= matters) || r.outweighed(c) {
		return false
	}
	_, hasAdvantage := r.advantage(c.row, c.other)
	return r.worseBy(c) >= striking || !hasAdvantage && r.byShards(c.row, c.other) >= 0
}

// advantage returns the metric in which a row is ahead of another by the greatest factor, if there is one.
func (r *ranking) advantage(row, other int) (best Figure, ok bool) {
	most := alike
	for _, f := range r.metrics() {
		if factor := r.worseBy(comparison{other, row, f}); factor > most {
			best, most, ok = f, factor, true
		}
	}
	return best, ok
}

// outweighed reports whether a row that is worse in a latency gains more milliseconds in another latency.
func (r *ranking) outweighed(c comparison) bool {
	if about[c.figure].unit != "ms" {
		return false
	}
	loss := func(c comparison) float64 { return r.Rows[c.row].mean(c.figure) - r.Rows[c.other].mean(c.figure) }
	return slices.ContainsFunc(r.delays(), func(f Figure) bool {
		gain := comparison{c.other, c.row, f}
		return loss(gain) > loss(c) && (r.worseBy(gain) >= large || r.clear(gain))
	})
}

// sorted orders the rows by repeatedly taking the best of those that remain. If tied is set, the rows share a rank, and
// the differences that [ranking.suggests] accepts order them. Equal rows keep their order.
func (r *ranking) sorted(rows []int, tied bool) (order []int) {
	for len(rows) > 0 {
		best, removed := r.best(rows, tied)
		for _, i := range best {
			for row, f := range removed {
				r.reasons[[2]int{row, i}] = reason{f, tied}
			}
		}
		if !tied {
			best = r.sorted(best, true)
		}
		order = append(order, best...)
		rows = slices.DeleteFunc(slices.Clone(rows), func(i int) bool { _, remains := removed[i]; return !remains })
	}
	return order
}

// best applies the criteria one after the other. Each removes the rows that are worse than another remaining row, and
// all rows that are no better than those, so that the order follows the values in the table.
func (r *ranking) best(rows []int, tied bool) (best []int, removed map[int]Figure) {
	worse := r.counts
	if tied {
		worse = r.suggests
	}
	best, removed = slices.Clone(rows), make(map[int]Figure)
	for _, tier := range r.tiers {
		widestFirst := func(f, g Figure) int { return cmp.Compare(r.span(best, g), r.span(best, f)) }
		for _, f := range slices.SortedStableFunc(slices.Values(tier), widestFirst) {
			scores := make(map[int]float64)
			for _, i := range best {
				if score := r.score(i, f); !math.IsNaN(score) {
					scores[i] = score
				}
			}
			byScore := slices.SortedFunc(maps.Keys(scores), func(i, j int) int { return cmp.Compare(scores[i], scores[j]) })
			first := slices.IndexFunc(byScore, func(i int) bool {
				return slices.ContainsFunc(byScore, func(j int) bool { return scores[j] < scores[i] && worse(comparison{i, j, f}) })
			})
			best = slices.DeleteFunc(best, func(i int) bool {
				score, known := scores[i]
				if first < 0 || !known || score < scores[byScore[first]] {
					return false
				}
				removed[i] = f
				return true
			})
		}
	}
	return best, removed
}

// span returns the difference between the highest and the lowest value of a metric.
func (s Sweep) span(rows []int, f Figure) float64 {
	low, high := math.Inf(1), math.Inf(-1)
	for _, i := range rows {
		if e := s.Rows[i].estimate(f); e.N > 0 {
			low, high = min(low, e.Mean), max(high, e.Mean)
		}
	}
	return high - low
}

// deciding returns the metric that placed a row after an earlier one. ok is false if the rows are equal, or if invalid
// runs or findings placed them.
func (r *ranking) deciding(row, earlier int) (f Figure, ok bool) {
	switch why, differ := r.reasons[[2]int{row, earlier}]; {
	case !differ || why.by == byFlaws:
		return 0, false
	case why.by == byBounds:
		return r.Goal.missed(&r.Rows[row]).Figure, true
	case why.by == byGoal:
		return r.Goal.Objective, true
	default:
		return why.by, true
	}
}

// ties reports whether no difference between a row and an earlier one counts.
func (r *ranking) ties(row, earlier int) bool {
	why, differ := r.reasons[[2]int{row, earlier}]
	return !differ || why.tied
}

// flaws orders rows by correctness. It is 0 if all runs are valid and have no finding, 1 if they are valid but some have
// a finding, and otherwise 1 plus the share of invalid runs.
func (r *Row) flaws() float64 {
	if r.Failed == 0 && len(r.Found) == 0 {
		return 0
	}
	return 1 + float64(r.Failed)/float64(cmp.Or(r.Runs, 1))
}

// Compare orders two rows as a table for the goal would, and returns 0 if they are equal. A difference counts only if it
// is large enough, so the order of three rows need not be transitive; [Sweep.Standings] ranks many rows.
func (g Goal) Compare(a, b *Row) int {
	g.Chosen = true
	r := Sweep{Rows: []Row{*a, *b}, Goal: g}.rank()
	if len(r.reasons) == 0 {
		return 0
	}
	return r.order[0] - r.order[1]
}
