package ranking

import (
	"math"
	"slices"
)

// standing describes how a configuration compares with the others.
type standing struct {
	// First and Last are the best and the worst rank that are consistent with the measurements. They are equal once
	// there are enough seeds. Configurations that are equivalent share a rank. Both are 0 for a row without a rank.
	First, Last int
	// Star marks a configuration that no other beats in all of messages per operation, latency and staleness.
	Star bool
}

// assignRanks sets the ranks of a group, whose rows are in order.
func (r *ranking) assignRanks(order []int) {
	open := make(map[int]int) // for each row, the number of rows that more seeds may place before or after it
	for n, i := range order {
		r.standings[i].First = 1
		for _, earlier := range order[:n] {
			if _, doubted := r.doubt(i, earlier); doubted {
				open[i]++
				open[earlier]++
				r.undecided = true
			} else if !r.ties(i, earlier) {
				r.standings[i].First++
			}
		}
		if n > 0 && r.Rows[i].Runs == 1 && !r.ties(i, order[0]) {
			r.undecided = true // With one seed, the variation between seeds is only an assumption.
		}
	}

	// The ranges are widened so that neither of their ends decreases down the table.
	worst := 0
	for _, i := range order {
		worst = max(worst, r.standings[i].First+open[i])
		r.standings[i].Last = worst
	}
	for n := len(order) - 2; n >= 0; n-- {
		r.standings[order[n]].First = min(r.standings[order[n]].First, r.standings[order[n+1]].First)
	}
}

// doubt reports whether more seeds could change the order of a row and an earlier one, and returns the first metric
// that they could settle.
func (r *ranking) doubt(row, earlier int) (_ Metric, doubted bool) {
	worse := &r.Rows[row]
	better := &r.Rows[earlier]
	why, behind := r.reason(row, earlier)
	isNoise := !behind && r.areUnexercised(row, earlier)
	if better.Failed > 0 || worse.flaws() != better.flaws() || isNoise {
		return 0, false
	}

	if behind && why.metric == byOverload {
		return served, r.mayServeAsMuch(row, earlier)
	}
	if behind && why.metric == served && r.mayServeAsMuch(row, earlier) {
		return served, true
	}

	// A row that is behind by a bound may meet it after all, and then win by the objective. The earlier one may miss
	// it.
	for _, b := range r.Goal.Bounds {
		mayMiss := r.Goal.beyond(better) == 0 && r.Goal.beyond(worse) == 0 && behind && b.surely(better) == 0
		mayMeet := b.beyond(worse) > 0 && b.surely(worse) == 0 && !r.clear(comparison{row, earlier, r.Goal.Objective})
		mayCatchUp := mayMeet && why.metric != byRuns // More seeds cannot undo a run that has missed a target.
		if mayMiss || mayCatchUp {
			return b.Metric, true
		}
	}

	// A tie is open in every metric whose interval admits a difference that matters. An order is open only in the
	// metrics that it has passed over, although they point the other way or the user has chosen them: more seeds like
	// these would reverse it. On processes, some metric nearly always does so by chance, so it must be far better.
	open := r.deciders([]int{row, earlier})
	if behind {
		open = slices.DeleteFunc(r.before(why), func(f Metric) bool {
			gain := r.worseBy(comparison{earlier, row, f})
			mayReverse := (f == served || !r.onProcesses()) && r.isBeyondTie(comparison{earlier, row, f})
			isChosen := r.Goal.Chosen && f == r.Goal.Objective
			return !(gain >= large || mayReverse || isChosen)
		})
	}
	for _, f := range open {
		if r.haveSameLoad(f, row, earlier) && !change(better, worse, f).within(r.threshold(f)) {
			return f, true
		}
	}
	return 0, false
}

// deciders returns the metrics that can order some rows, in the order in which they apply.
func (r *ranking) deciders(rows []int) (all []Metric) {
	for _, f := range r.inOrder(rows) {
		if f == byGoal && r.hasGoal(rows) {
			all = append(all, r.Goal.Objective)
		} else if f >= 0 && !(f == served && r.redundant(f)) {
			all = append(all, f)
		}
	}
	return all
}

// star marks the best trade-offs of a group, whose rows are in order. These are the first row, and each row that no
// other beats in messages or in a latency without losing in another of these metrics. Rows that are less correct or
// serve fewer requests than the first one do not take part.
func (r *ranking) star(order []int) {
	rivals := slices.DeleteFunc(slices.Clone(order), func(i int) bool {
		isLessCorrect := r.Rows[i].Failed > 0 || r.Rows[i].flaws() > r.Rows[order[0]].flaws()
		servesLess := r.counts(comparison{i, order[0], byOverload}) || r.counts(comparison{i, order[0], served})
		return isLessCorrect || servesLess
	})

	traded := append(r.usualDelays(), MessagesPerOp)
	loses := func(row, other int) bool {
		isWorse := func(f Metric) bool { return r.worseBy(comparison{row, other, f}) >= matters }
		return slices.ContainsFunc(traded, isWorse)
	}

	for n, i := range rivals {
		dominates := func(j int) bool { return loses(i, j) && !loses(j, i) }
		r.standings[i].Star = n == 0 || !slices.ContainsFunc(rivals, dominates)
	}
}

// level returns the significance level of a family of tests. With real processes it is half of [chance], because their
// metrics are not log-normal.
func (s Sweep) level() float64 {
	if s.onProcesses() {
		return chance / 2
	}
	return chance
}

// holm applies Holm's method (1979) to the p-values in chances. Rejecting the hypotheses whose p-values are at most
// limit keeps the probability of any false rejection within allowed.
func holm(chances []float64, allowed float64) (limit float64) {
	slices.Sort(chances)
	limit = math.Inf(-1)
	for n, p := range chances {
		if p > allowed/float64(len(chances)-n) {
			break
		}
		limit = p
	}
	return limit
}
