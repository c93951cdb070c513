package sweep

import (
	"cmp"
	"math"
	"slices"
)

// Standing describes how a configuration compares with the others.
type Standing struct {
	// First and Last are the best and the worst rank that are consistent with the measurements. They are equal once
	// there are enough seeds. Configurations that are shown to be equivalent share a rank.
	First, Last int
	// Star marks a configuration that no other beats in all of messages per operation, latency and staleness.
	Star bool
	// Against holds the ratio of each of the [Figures] to its value in the baseline row.
	Against [indexed]contrast
}

// Standings compares all rows with each other and with the baseline, and returns their standings by row index. It
// applies Holm's correction (1979) over all pairs of rows, so the probability that any rank is wrong is at most 5%.
// That probability is halved for each time that the sweep has examined its ranks to decide whether it needs more seeds.
//
// The result seeds estimates how many seeds would decide all ranks. It is 0 if they are already decided.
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
		for _, i := range p.order {
			all[i] = Standing{First: p.rank[i], Last: p.rank[i]}
		}
		seeds = max(seeds, p.seeds)
	}
	median, _ := s.latencies()
	stars := onFrontier(s.Rows, append(s.staleness(), median)...)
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
	limit, each := holm(chances, s.level()/math.Pow(2, float64(s.Looks)))
	for _, p := range pairs {
		if p.n == 1 {
			seeds = max(seeds, seedsFirst) // With one seed, the variation between seeds is only an assumption.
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
	// A row's worst possible rank cannot be better than that of any row listed above it.
	worst := 0
	for _, i := range s.ranked() {
		worst = max(worst, all[i].First+all[i].Last)
		all[i].Last = worst
	}
	return all, seeds
}

// level returns the significance level of a family of tests. With real processes it is half of [chance], because their
// metrics are not log-normal, and because a second family decides a tie in the objective of a goal.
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
	limit = -1
	for n, p := range chances {
		if each = allowed / float64(len(chances)-n); p > each {
			break
		}
		limit = p
	}
	return limit, each
}

// ranked returns the indices of the rows that have runs, best first.
func (s Sweep) ranked() (order []int) {
	for _, p := range s.preferences() {
		order = append(order, p.order...)
	}
	if order != nil {
		return order
	}
	order = s.made()
	slices.SortStableFunc(order, func(i, j int) int {
		if c := s.Goal.Compare(&s.Rows[i], &s.Rows[j]); c != 0 {
			return c
		}
		return cmp.Compare(s.changes(i), s.changes(j))
	})
	return order
}

// Compare orders two rows by the goal. It prefers, in this order, a smaller share of invalid runs, no findings, no
// overload, typical values that meet the bounds or come closest to them, a better objective, fewer rejected messages,
// and fewer messages per operation.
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
	return cmp.Or(cmp.Compare(a.flaws(), b.flaws()), cmp.Compare(g.handicap(a), g.handicap(b)),
		cmp.Compare(g.beyond(a), g.beyond(b)), cmp.Compare(value(a), value(b)),
		cmp.Compare(a.typical(RefusedMessages), b.typical(RefusedMessages)), cmp.Compare(a.typical(MessagesPerOp), b.typical(MessagesPerOp)))
}

// evidence returns the contrast that determines how certain it is that worse ranks below better, where [Goal.Compare]
// has put better first. Invalid runs, findings and overload are sufficient evidence. A better objective is not sufficient
// if the better row may miss a bound.
func (g Goal) evidence(better, worse *Row) contrast {
	switch {
	case better.Failed > 0:
		return contrast{n: 1} // Both rows have invalid runs, so neither is usable.
	case worse.flaws() > better.flaws(), g.handicap(worse) > g.handicap(better):
		return contrast{n: 2, mean: 1}
	}
	weakest := compared(better, worse, g.Objective)
	if g.Objective.bursty() && g.beyond(worse) == 0 && !weakest.same() {
		// The test compares logarithms, which may contradict the arithmetic means that order the rows.
		if weakest.mean < 0 || better.Figures[PerSecond].N > 0 && weakest.n < runsMin {
			weakest.mean = 0
		}
	}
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
