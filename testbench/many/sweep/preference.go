package sweep

import (
	"cmp"
	"math"
	"slices"
)

// These are thresholds for the ratio between two values of a metric.
const (
	matters  = 1.05 // a smaller difference never makes one actor setting preferable to another
	large    = 1.25 // a headline never treats values that differ by this much as equal
	striking = 2    // a headline names such a cost even if there are too few seeds to prove it
)

// costs lists the metrics that rank actor settings, most important first.
var costs = []Figure{
	RefusedMessages, RequestP99Ms, RequestMedianMs, CPUPerThousand, PeakMiB, MaxMs, MedianMs, stalenessMaxMs,
	stalenessMedianMs, PerSecond, MessagesPerOp, failedRequests,
}

// These are the criteria that precede the [costs]. They are not metrics.
const (
	byFlaws  Figure = -2
	byBounds Figure = -1
)

// preference ranks a group of rows that differ only in actor settings.
//
// It applies the criteria one after the other: correctness, the bounds of a challenge, and then the [costs]. Each
// removes the rows that are clearly worse than another remaining row, and all rows that are no better than those. The
// rows that are left share a rank, and the procedure is repeated for the others. The order therefore follows the values
// in the table.
type preference struct {
	exercise
	order    []int       // row indices, best first
	rank     map[int]int // keyed by row index
	clear    map[comparison]bool
	decisive map[[2]int]Figure // for a row and a row with a better rank, the criterion that separated them
	seeds    int               // an estimate of how many seeds would decide all comparisons, or 0 if they are decided
}

// comparison represents the claim that one row is worse than another in a metric.
type comparison struct {
	row, other int
	figure     Figure
}

// preferences ranks each of the [Sweep.actorGroups]. The groups are ordered by how well their best rows meet the goal.
func (s Sweep) preferences() (all []preference) {
	groups := s.actorGroups()
	for _, rows := range groups {
		all = append(all, s.prefer(rows, s.level()/math.Pow(2, float64(s.Looks))/float64(len(groups))))
	}
	slices.SortStableFunc(all, func(a, b preference) int { return s.Goal.Compare(&s.Rows[a.order[0]], &s.Rows[b.order[0]]) })
	return all
}

// prefer ranks a group. allowed is the probability that noise makes any row look clearly worse than another.
func (s Sweep) prefer(rows []int, allowed float64) preference {
	p := preference{exercise: s.exercised(rows), rank: make(map[int]int), clear: make(map[comparison]bool), decisive: make(map[[2]int]Figure)}
	criteria := []Figure{byFlaws, byBounds}
	if p.effective() { // Otherwise, every difference is noise.
		p.test(s, rows, allowed)
		criteria = append(criteria, costs...)
	}
	scores := make(map[Figure]map[int]float64)
	for _, f := range criteria {
		scores[f] = make(map[int]float64)
		for _, i := range rows {
			scores[f][i] = s.score(i, f)
		}
	}
	defaultFirst := func(i, j int) int { return cmp.Or(cmp.Compare(s.departures(i), s.departures(j)), s.simpler(i, j)) }
	for left := slices.SortedStableFunc(slices.Values(rows), defaultFirst); len(left) > 0; {
		best, removedBy := slices.Clone(left), make(map[int]Figure)
		for _, f := range criteria {
			score, cut := scores[f], math.Inf(1)
			for _, i := range best {
				if slices.ContainsFunc(best, func(j int) bool { return score[i] > score[j] && (f < 0 || p.clear[comparison{i, j, f}]) }) {
					cut = min(cut, score[i])
				}
			}
			best = slices.DeleteFunc(best, func(i int) bool {
				if score[i] >= cut {
					removedBy[i] = f
				}
				return score[i] >= cut
			})
		}
		for _, i := range best {
			p.rank[i] = len(p.order) + 1
			for row, f := range removedBy {
				p.decisive[[2]int{row, i}] = f
			}
		}
		p.order = append(p.order, best...)
		left = slices.DeleteFunc(left, func(i int) bool { return p.rank[i] > 0 })
	}
	return p
}

// score returns how bad a row is by a criterion, or NaN if that is unknown. For a metric, the difference between two
// scores is the logarithm of the ratio between the values.
func (s Sweep) score(row int, f Figure) float64 {
	switch {
	case f == byFlaws:
		return s.Rows[row].flaws()
	case f == byBounds && s.missesSurely(row):
		return 1
	case f == byBounds && s.onProcesses() && s.Goal.beyond(&s.Rows[row]) > 0:
		return math.NaN() // The row may be as bad as one that surely misses the bound.
	case f == byBounds:
		return 0
	}
	log, _ := f.log(s.Rows[row].typical(f))
	if about[f].rises {
		return -log
	}
	return log
}

// worseBy returns the factor by which a row is worse than another in a metric, or NaN if that is unknown.
func (s Sweep) worseBy(c comparison) float64 {
	return math.Exp(s.score(c.row, c.figure) - s.score(c.other, c.figure))
}

// test finds the metrics in which one row is clearly worse than another, meaning that the difference is both
// statistically significant and large enough to matter, or that it is exact.
func (p *preference) test(s Sweep, rows []int, allowed float64) {
	type result struct {
		comparison
		contrast
		p float64
	}
	var results []result
	var chances []float64
	for n, i := range rows {
		for _, j := range rows[:n] {
			for _, f := range costs {
				r := result{comparison: comparison{i, j, f}}
				r.contrast, r.p = s.difference(&s.Rows[j], &s.Rows[i], f)
				if r.mean < 0 != about[f].rises {
					r.row, r.other = j, i
				}
				if r.n > 0 && !r.same() {
					results, chances = append(results, r), append(chances, r.p)
				}
			}
		}
	}
	limit, each := holm(chances, allowed)
	for _, r := range results {
		switch size := math.Abs(r.mean); {
		case r.p <= limit:
			p.clear[r.comparison] = size >= math.Log(matters) || r.figure == RefusedMessages && !s.Rows[r.other].rejects()
		case size+r.half(each) >= math.Log(matters):
			p.seeds = max(p.seeds, r.contrast.seeds(each))
		}
	}
}

// decides reports whether some row is clearly worse than another in a metric.
func (p *preference) decides(f Figure) bool {
	for c, worse := range p.clear {
		if worse && c.figure == f {
			return true
		}
	}
	return false
}

// flaws orders rows by correctness. It is 0 if all runs are valid and have no finding, 1 if they are valid but some have
// a finding, and otherwise 1 plus the share of invalid runs. One run proves that a configuration can go wrong, so no
// statistical test is needed.
func (r *Row) flaws() float64 {
	if r.Failed == 0 && len(r.Found) == 0 {
		return 0
	}
	return 1 + float64(r.Failed)/float64(cmp.Or(r.Runs, 1))
}

// missesSurely reports whether a row misses a bound of the goal by more than noise can explain.
func (s Sweep) missesSurely(row int) bool {
	return slices.ContainsFunc(s.Goal.Bounds, func(b Bound) bool { return b.surely(&s.Rows[row]) < 0 })
}
