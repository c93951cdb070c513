package sweep

import (
	"cmp"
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
			switch f, doubt := r.doubt(i, earlier); {
			case f >= 0:
				open[i], open[earlier] = open[i]+1, open[earlier]+1
				r.seeds = max(r.seeds, doubt.seeds(cmp.Or(r.each[f], chance)), runsMin, r.Rows[i].Runs+1)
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

// settled is the result of [ranking.doubt] if there is no doubt.
const settled Figure = -1

// doubt returns a metric in which more seeds could change the order of a row and an earlier one, and the measurement
// that they would have to settle.
func (r *ranking) doubt(row, earlier int) (Figure, contrast) {
	worse, better := &r.Rows[row], &r.Rows[earlier]
	ties, by := r.ties(row, earlier), r.reasons[[2]int{row, earlier}].by
	open := func(f Figure) (Figure, contrast) { return f, change(better, worse, f) }
	if better.Failed > 0 || worse.flaws() != better.flaws() || r.idle[row] && ties {
		return settled, contrast{}
	}
	if by == byBounds && r.Goal.beyond(better) == 0 {
		if missed := r.Goal.missed(worse); missed.surely(worse) < 0 {
			return settled, contrast{}
		} else if !r.clear(comparison{row, earlier, r.Goal.Objective}) { // Otherwise it loses even if it meets the bound.
			return missed.Figure, missed.room(worse)
		}
	} else if f, _ := r.deciding(row, earlier); !ties && worse.estimate(f).N > 0 && !r.clear(comparison{row, earlier, f}) {
		return open(f)
	}
	// A criterion that was passed over as a tie may still decide.
	for _, tier := range r.tiers[2:] {
		if !ties && (by == byBounds || slices.Contains(tier, by)) {
			break
		}
		for _, f := range tier {
			if f == byGoal && !r.hasGoal([]int{row, earlier}) {
				continue
			} else if f == byGoal {
				f = r.Goal.Objective
			}
			c := comparison{earlier, row, f}
			if r.Goal.Chosen && f == r.Goal.Objective && !change(better, worse, f).alike(r.each[f]) ||
				r.worseBy(c) >= large || ties && max(r.worseBy(c), r.worseBy(c.reversed())) >= matters {
				return open(f)
			}
		}
	}
	for _, b := range r.Goal.Bounds {
		if !ties && r.Goal.beyond(better) == 0 && b.surely(better) == 0 {
			return b.Figure, b.room(better)
		}
	}
	return settled, contrast{}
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
