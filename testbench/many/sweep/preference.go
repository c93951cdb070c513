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
	striking = 2    // such a difference counts even if there are too few seeds to prove it
)

// costs lists the metrics that rank actor settings, most important first.
var costs = []Figure{
	RefusedMessages, RequestP99Ms, RequestMedianMs, CPUPerThousand, PeakMiB, MaxMs, MedianMs, PerSecond, MessagesPerOp,
	failedRequests,
}

// These are the criteria that precede the [costs]. They are not metrics.
const (
	byValidity Figure = -2
	byBounds   Figure = -1
)

// preference ranks a group of rows that differ only in actor settings.
//
// It applies the criteria one after the other: valid runs, the bounds of a challenge, and then the [costs]. Each
// removes the rows that look worse than another remaining row, and all rows that are no better than those. The rows
// that are left share a rank, and the procedure is repeated for the others. The order therefore follows the values in
// the table, and the statistical tests determine how certain it is.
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
		all = append(all, s.prefer(rows, chance/math.Pow(2, float64(s.Looks))/float64(len(groups))))
	}
	slices.SortStableFunc(all, func(a, b preference) int { return s.Goal.Compare(&s.Rows[a.order[0]], &s.Rows[b.order[0]]) })
	return all
}

// prefer ranks a group. allowed is the probability that noise makes any row look clearly worse than another.
func (s Sweep) prefer(rows []int, allowed float64) preference {
	p := preference{exercise: s.exercised(rows), rank: make(map[int]int), clear: make(map[comparison]bool), decisive: make(map[[2]int]Figure)}
	criteria := []Figure{byValidity, byBounds}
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
	for left := slices.SortedStableFunc(slices.Values(rows), s.simpler); len(left) > 0; {
		best, removedBy := slices.Clone(left), make(map[int]Figure)
		for _, f := range criteria {
			score, cut := scores[f], math.Inf(1)
			for _, i := range best {
				if slices.ContainsFunc(best, func(j int) bool { return p.looksWorse(comparison{i, j, f}, score[i]-score[j]) }) {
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
	case f == byValidity:
		return s.Rows[row].invalidShare()
	case f == byBounds && s.missesSurely(row):
		return 1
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

// looksWorse reports whether a difference between two scores is enough to order the rows.
func (p *preference) looksWorse(c comparison, difference float64) bool {
	enough := math.Log(striking)
	if c.figure == RefusedMessages { // These counts vary too much for a few seeds to prove anything.
		enough = math.Log(matters)
	}
	return difference >= enough || difference > 0 && (c.figure < 0 || p.clear[c])
}

// unsure reports whether row ranks below better because of a difference that may be noise.
func (p *preference) unsure(row, better int) bool {
	f, below := p.decisive[[2]int{row, better}]
	return below && f >= 0 && !p.clear[comparison{row, better, f}]
}

// standing returns the range of ranks that a row may have.
func (p *preference) standing(row int) Standing {
	s := Standing{First: p.rank[row], Last: p.rank[row]}
	for _, other := range p.order {
		if p.unsure(row, other) {
			s.First--
		} else if p.unsure(other, row) {
			s.Last = max(s.Last, p.rank[other])
		}
	}
	return s
}

// test finds the metrics in which one row is clearly worse than another, meaning that the difference is both
// statistically significant and large enough to matter. If only one of the two rows has rejected messages, that row is
// worse and no statistical test is needed.
func (p *preference) test(s Sweep, rows []int, allowed float64) {
	type result struct {
		comparison
		contrast
	}
	var results []result
	var chances []float64
	for n, i := range rows {
		for _, j := range rows[:n] {
			for _, f := range costs {
				a, b := &s.Rows[j], &s.Rows[i]
				r := result{comparison{i, j, f}, change(a, b, f)}
				if r.mean < 0 != about[f].rises {
					r.row, r.other = j, i
				}
				switch {
				case r.n == 0 || r.same():
				case f == RefusedMessages && a.rejects() != b.rejects():
					p.clear[r.comparison] = true
				default:
					results, chances = append(results, r), append(chances, r.chance())
				}
			}
		}
	}
	limit, each := holm(chances, allowed)
	for _, r := range results {
		switch size := math.Abs(r.mean); {
		case r.chance() <= limit:
			p.clear[r.comparison] = size >= math.Log(matters)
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

func (r *Row) invalidShare() float64 { return float64(r.Failed) / float64(cmp.Or(r.Runs, 1)) }

// missesSurely reports whether a row misses a bound of the goal by more than noise can explain.
func (s Sweep) missesSurely(row int) bool {
	return slices.ContainsFunc(s.Goal.Bounds, func(b Bound) bool { return b.surely(&s.Rows[row]) < 0 })
}
