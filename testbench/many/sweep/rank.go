package sweep

import (
	"cmp"
	"math"
	"slices"
)

// Standing is how a configuration compares with the others.
type Standing struct {
	// First and Last are the best and the worst rank that the seeds leave possible. They are equal once there are enough
	// seeds. Configurations that are surely alike share a rank.
	First, Last int
	// Star marks a configuration that no other beats in both messages per operation and latency.
	Star bool
	// Against the baseline, the ratio of each of the [Figures].
	Against [indexed]contrast
}

// Standings compares all rows, by their index, with each other and with the baseline. The probability that any of the
// ranks is wrong is at most 5 %: that is Holm's correction (1979) for as many comparisons as there are pairs. A sweep
// that looked at its ranks before to decide whether it needs more seeds allows half as many errors at each further look.
//
// seeds estimates how many seeds would decide all ranks. It is 0 if they are decided.
//
// Rows that differ only in actor settings are ranked among themselves, unless the user has chosen a goal.
func (s Sweep) Standings() (all []Standing, seeds int) {
	preferences := s.preferences()
	if preferences == nil {
		all, seeds = s.ranksByGoal()
	} else {
		all = make([]Standing, len(s.Rows))
	}
	for _, p := range preferences {
		for i, rank := range p.rank {
			all[i].First, all[i].Last = rank, rank
		}
		seeds = max(seeds, p.seeds)
	}
	median, _ := s.latencies()
	stars := onFrontier(s.Rows, median)
	for _, i := range s.made() {
		all[i].Star = stars[i]
		for _, f := range Figures() {
			all[i].Against[f] = compared(&s.Rows[s.Baseline], &s.Rows[i], f)
		}
	}
	return all, seeds
}

// ranksByGoal is the part of [Sweep.Standings] that sets the ranks by the goal.
func (s Sweep) ranksByGoal() (all []Standing, seeds int) {
	type pair struct {
		better, worse int
		contrast
	}
	all = make([]Standing, len(s.Rows))
	rows := s.made()
	var pairs []pair
	var chances []float64
	for n, i := range rows {
		all[i].First = 1
		for _, j := range rows[:n] {
			p := pair{better: i, worse: j}
			if s.Goal.Compare(&s.Rows[i], &s.Rows[j]) > 0 {
				p.better, p.worse = j, i
			}
			if p.contrast = s.Goal.evidence(&s.Rows[p.better], &s.Rows[p.worse]); !p.same() {
				pairs, chances = append(pairs, p), append(chances, p.chance())
			}
		}
	}
	limit, each := holm(chances, chance/math.Pow(2, float64(s.Looks)))
	for _, p := range pairs {
		if p.n == 1 {
			seeds = max(seeds, seedsFirst) // it only assumes how much seeds vary
		}
		switch {
		case p.alike(each):
		case p.chance() <= limit:
			all[p.worse].First++
		default:
			all[p.worse].Last++
			all[p.better].Last++
			seeds = max(seeds, p.seeds(each))
		}
	}
	// A row that the table lists later cannot have a better worst rank than an earlier one.
	worst := 0
	for _, i := range s.ranked() {
		worst = max(worst, all[i].First+all[i].Last)
		all[i].Last = worst
	}
	return all, seeds
}

// holm returns up to which probability tests reject their hypotheses, so that any of them is wrong with at most the
// allowed probability (Holm, 1979), and what is left for each of the others.
func holm(chances []float64, allowed float64) (limit, each float64) {
	slices.Sort(chances)
	limit = -1
	for n, p := range chances {
		if each = allowed / float64(len(chances)-n); p > each {
			break
		}
		limit = p
	}
	return limit, each
}

// ranked returns the indices of the rows that have runs, the best first.
func (s Sweep) ranked() (order []int) {
	for _, p := range s.preferences() {
		order = append(order, p.order...)
	}
	if order != nil {
		return order
	}
	order = s.made()
	slices.SortStableFunc(order, func(i, j int) int { return s.Goal.Compare(&s.Rows[i], &s.Rows[j]) })
	return order
}

// Compare orders rows by the goal: rows without invalid runs first, then those whose typical values keep the bounds,
// then the lowest objective, then the fewest rejected messages and the fewest messages.
// Of rows that miss bounds, the closest comes first.
func (g Goal) Compare(a, b *Row) int {
	value := func(r *Row) float64 {
		x := r.typical(g.Objective)
		switch {
		case math.IsNaN(x):
			return math.Inf(1)
		case about[g.Objective].rises:
			return -x
		}
		return x
	}
	return cmp.Or(cmp.Compare(a.invalidShare(), b.invalidShare()), cmp.Compare(g.beyond(a), g.beyond(b)), cmp.Compare(value(a), value(b)),
		cmp.Compare(a.typical(RefusedMessages), b.typical(RefusedMessages)), cmp.Compare(a.typical(MessagesPerOp), b.typical(MessagesPerOp)))
}

// evidence returns the contrast on which it depends that a row is worse than another, which [Goal.Compare] puts before
// it. Invalid runs are evidence enough. Fewer messages are none if the row with fewer may miss a bound.
func (g Goal) evidence(better, worse *Row) contrast {
	switch {
	case better.Failed > 0:
		return contrast{n: 1} // both are useless
	case worse.Failed > 0:
		return contrast{n: 2, mean: 1}
	}
	weakest := compared(better, worse, g.Objective)
	switch costs := weakest.mean > 0 != about[g.Objective].rises; {
	case g.beyond(better) > 0:
		return compared(better, worse, g.missed(worse).Figure)
	case weakest.same():
		return weakest
	case g.beyond(worse) > 0:
		if missed := g.missed(worse).room(worse); !costs || missed.chance() < weakest.chance() {
			weakest = missed
		}
	}
	for _, b := range g.Bounds {
		if kept := b.room(better); kept.chance() > weakest.chance() {
			weakest = kept
		}
	}
	return weakest
}
