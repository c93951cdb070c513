package ranking

import (
	"cmp"
	"math"
	"slices"
)

// finalistsMax is the number of rows that get a rank under each condition. A rank takes a comparison with every other
// row, so without a limit, the ranking of a large grid would cost far more than its runs.
const finalistsMax = 100

// shortlist divides the rows of a group into the finalists and the others, by their means alone. The others are in
// order.
func (r *ranking) shortlist(group []int) (finalists, others []int) {
	if len(group) <= finalistsMax {
		return group, nil
	}

	keys := make(map[int][]float64)
	for _, f := range r.inOrder(group) {
		if f == byGoal && !r.hasGoal(group) {
			continue
		}
		for i, step := range r.stepsBehind(group, f) {
			keys[i] = append(keys[i], step)
		}
	}

	// The default comes first in group, and so it stays ahead of the rows with the same key.
	order := slices.SortedStableFunc(slices.Values(group), func(i, j int) int { return slices.Compare(keys[i], keys[j]) })
	others = order[finalistsMax:]
	finalists = slices.DeleteFunc(slices.Clone(group), func(i int) bool {
		return !slices.Contains(order[:finalistsMax], i)
	})
	return finalists, others
}

// stepsBehind returns how far each row is behind the best one by a criterion. For a metric, it counts in steps of the
// smallest difference that matters, so that a later criterion orders the rows that tie.
func (r *ranking) stepsBehind(group []int, f Metric) map[int]float64 {
	steps := make(map[int]float64)
	best := math.Inf(1)
	for _, i := range group {
		steps[i] = r.score(i, f)
		if math.IsNaN(steps[i]) {
			steps[i] = math.Inf(1)
		}
		best = min(best, steps[i])
	}

	if f == byGoal {
		f = r.Goal.Objective
	}
	if f < 0 || math.IsInf(best, 1) {
		return steps
	}
	for i, score := range steps {
		steps[i] = math.Floor((score - best) / math.Log(r.threshold(f)))
	}
	return steps
}

// hasRank reports whether a row is a finalist.
func (r *ranking) hasRank(row int) bool { return r.standings[row].First > 0 }

// sortedByValues returns the rows that have runs, in an order that does not depend on the command line: the one that
// departs least from the defaults comes first, and then the one with the lower values.
func (s Sweep) sortedByValues() []int {
	rows := s.made()
	departures := make(map[int]int)
	quantities := make(map[string]float64)
	for _, i := range rows {
		departures[i] = s.departures(i)
		for _, value := range s.Rows[i].Values {
			quantities[value], _ = quantity(value)
		}
	}

	byQuantity := func(a, b string) int { return cmp.Or(cmp.Compare(quantities[a], quantities[b]), cmp.Compare(a, b)) }
	slices.SortStableFunc(rows, func(i, j int) int {
		return cmp.Or(
			cmp.Compare(departures[i], departures[j]),
			slices.CompareFunc(s.Rows[i].Values, s.Rows[j].Values, byQuantity),
		)
	})
	return rows
}
