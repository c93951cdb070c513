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
			if _, seeds := r.doubt(i, earlier); seeds > 0 {
				open[i], open[earlier], r.seeds = open[i]+1, open[earlier]+1, max(r.seeds, seeds)
			} else if !r.ties(i, earlier) {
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

// doubt returns the metric that more seeds would settle soonest, if they could change the order of a row and an earlier
// one, and estimates how many it needs. That number is 0 if the order is certain.
func (r *ranking) doubt(row, earlier int) (soonest Figure, seeds int) {
	worse, better := &r.Rows[row], &r.Rows[earlier]
	consider := func(f Figure, c contrast) {
		if n := max(c.seeds(cmp.Or(r.each[f], chance), r.threshold(f)), runsMin, 2*worse.Runs); seeds == 0 || n < seeds {
			soonest, seeds = f, n
		}
	}
	why, behind := r.reason(row, earlier)
	if better.Failed > 0 || worse.flaws() != better.flaws() || r.idle[row] && !behind {
		return 0, 0
	}
	// A row that is behind by a bound may meet it after all, and then win by the objective. The earlier one may miss it.
	for _, b := range r.Goal.Bounds {
		if r.Goal.beyond(better) == 0 && r.Goal.beyond(worse) == 0 && behind && b.surely(better) == 0 {
			consider(b.Figure, b.room(better))
		}
		if b.beyond(worse) > 0 && b.surely(worse) == 0 && !r.clear(comparison{row, earlier, r.Goal.Objective}) {
			consider(b.Figure, b.room(worse))
		}
	}
	// A tie is open in every metric whose interval admits a difference that matters. An order is open only in the
	// metrics that it has passed over, although they point far the other way or the user has chosen them.
	open := r.metrics()
	if behind {
		open = slices.DeleteFunc(r.before(why), func(f Figure) bool {
			return !(r.worseBy(comparison{earlier, row, f}) >= large || r.Goal.Chosen && f == r.Goal.Objective)
		})
	} else if r.hasGoal([]int{row, earlier}) {
		open = append(open, r.Goal.Objective)
	}
	for _, f := range open {
		if c := change(better, worse, f); !c.within(r.threshold(f)) {
			c.mean = max(math.Abs(c.mean), math.Abs(r.score(row, f)-r.score(earlier, f)))
			consider(f, c)
		}
	}
	return soonest, seeds
}

// star marks the best trade-offs of a group, whose rows are in order. These are the first row, and each row that no
// other beats in messages or in a latency without losing in another of these metrics. Rows that are less correct or
// serve fewer requests than the first one do not take part.
func (r *ranking) star(order []int) {
	rivals := slices.DeleteFunc(slices.Clone(order), func(i int) bool {
		unserved := comparison{i, order[0], r.unserved()}
		return r.Rows[i].Failed > 0 || r.Rows[i].flaws() > r.Rows[order[0]].flaws() || r.counts(unserved)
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
