package sweep

import (
	"math"
	"slices"
)

// Standing describes how a configuration compares with the others.
type Standing struct {
	// First and Last are the best and the worst rank that are consistent with the measurements. They are equal once
	// there are enough seeds. Configurations that are equivalent share a rank.
	First, Last int
	// Star marks a configuration that no other beats in all of messages per operation, latency and staleness.
	Star bool
	// Against holds the ratio of each of the [Figures] to its value in the baseline row.
	Against [indexed]contrast
}

// Standings ranks the rows as the package comment describes, compares them with the baseline, and returns their
// standings by row index. The result seeds estimates how many seeds would decide all ranks. It is 0 if they are already
// decided.
func (s Sweep) Standings() (all []Standing, seeds int) {
	r := s.rank()
	for _, i := range r.order {
		for _, f := range Figures() {
			r.standings[i].Against[f] = ratioOf(&s.Rows[s.Baseline], &s.Rows[i], f)
		}
	}
	return r.standings, r.seeds
}

// place sets the ranks of a group, whose rows are in order.
func (r *ranking) place(order []int) {
	open := make(map[int]int) // for each row, the number of rows that more seeds may place before or after it
	for n, i := range order {
		r.standings[i].First = 1
		for _, earlier := range order[:n] {
			switch doubt, isOpen := r.doubt(i, earlier); {
			case isOpen:
				open[i], open[earlier] = open[i]+1, open[earlier]+1
				r.seeds = max(r.seeds, doubt.seeds(r.each), runsMin)
			case !r.ties(i, earlier):
				r.standings[i].First++
			}
		}
		if n > 0 && r.Rows[i].Runs == 1 && !r.ties(i, order[0]) {
			r.seeds = max(r.seeds, seedsFirst) // With one seed, the variation between seeds is only an assumption.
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

// doubt reports whether more seeds could change the order of a row and an earlier one, and returns the measurement
// that they would have to settle.
func (r *ranking) doubt(row, earlier int) (c contrast, open bool) {
	worse, better := &r.Rows[row], &r.Rows[earlier]
	if better.Failed > 0 || worse.flaws() != better.flaws() || r.idle[row] && r.ties(row, earlier) {
		return c, false
	}
	if by := r.reasons[[2]int{row, earlier}].by; r.Goal.Chosen && by >= 0 && by != r.unserved() {
		if c := change(better, worse, r.Goal.Objective); c.n > 0 && !c.alike(r.each) { // The objective may yet decide.
			return c, true
		}
	}
	if r.ties(row, earlier) {
		for _, f := range r.metrics() {
			if d := (comparison{row, earlier, f}); max(r.worseBy(d), r.worseBy(d.reversed())) >= r.threshold(f) {
				return change(better, worse, f), true
			}
		}
		return c, false
	}
	f, _ := r.deciding(row, earlier)
	proven := r.clear(comparison{row, earlier, f}) || worse.estimate(f).N == 0
	if r.reasons[[2]int{row, earlier}].by == byBounds && r.Goal.beyond(better) == 0 {
		missed := r.Goal.missed(worse)
		if missed.surely(worse) < 0 {
			return c, false
		} else if !r.clear(comparison{row, earlier, r.Goal.Objective}) { // Otherwise it loses even if it meets the bound.
			return missed.room(worse), true
		}
		proven = true
	}
	if !proven {
		return change(better, worse, f), true
	}
	for _, b := range r.Goal.Bounds {
		if r.Goal.beyond(better) == 0 && b.surely(better) == 0 {
			return b.room(better), true
		}
	}
	return c, false
}

// star marks the best trade-offs of a group, whose rows are in order. These are the first row, and each row that no
// other beats in messages or in a latency without losing in another of these metrics. Rows that are less correct or
// serve fewer requests than the first one do not take part.
func (r *ranking) star(order []int) {
	rivals := slices.DeleteFunc(slices.Clone(order), func(i int) bool {
		unserved := comparison{i, order[0], r.unserved()}
		return r.Rows[i].Failed > 0 || r.Rows[i].flaws() > r.Rows[order[0]].flaws() || r.worseBy(unserved) > 1 && r.counts(unserved)
	})
	traded := append(r.usualDelays(), MessagesPerOp)
	loses := func(row, other int) bool {
		return slices.ContainsFunc(traded, func(f Figure) bool { return r.worseBy(comparison{row, other, f}) >= matters })
	}
	for n, i := range rivals {
		r.standings[i].Star = n == 0 || !slices.ContainsFunc(rivals, func(j int) bool { return loses(i, j) && !loses(j, i) })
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
// limit keeps the probability of any false rejection within allowed. The result each is the significance level that
// remains for each of the other tests.
func holm(chances []float64, allowed float64) (limit, each float64) {
	slices.Sort(chances)
	limit, each = math.Inf(-1), allowed
	for n, p := range chances {
		if each = allowed / float64(len(chances)-n); p > each {
			break
		}
		limit = p
	}
	return limit, each
}
