package sweep

import (
	"cmp"
	"math"
	"slices"
)

// matters is the smallest ratio between two values of a metric that makes one actor setting preferable to another.
const matters = 1.05

// costs lists the metrics that rank actor settings, most important first.
var costs = []Figure{
	RefusedMessages, RequestP99Ms, RequestMedianMs, CPUPerThousand, PeakMiB, MaxMs, MedianMs, PerSecond, MessagesPerOp,
}

// preference ranks a group of rows that differ only in actor settings.
//
// It applies the criteria one after the other: valid runs, the bounds of a challenge, and then the [costs]. Each
// removes the rows that are clearly worse than another remaining row. The rows that are left share a rank, and the
// procedure is repeated for the others.
type preference struct {
	exercise
	order []int       // row indices, best first
	rank  map[int]int // keyed by row index
	worse map[comparison]bool
	seeds int  // an estimate of how many seeds would decide all comparisons, or 0 if they are decided
	vague bool // some metric differs by a factor of two or more, but that may be noise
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
	p := preference{exercise: s.exercised(rows), rank: make(map[int]int), worse: make(map[comparison]bool)}
	if p.effective() { // Otherwise, every difference is noise.
		p.test(s, rows, allowed)
	}
	criteria := []func(i, j int) bool{
		func(i, j int) bool { return s.Rows[i].invalidShare() > s.Rows[j].invalidShare() },
		func(i, j int) bool { return s.missesSurely(i) && !s.missesSurely(j) },
	}
	for _, f := range costs {
		criteria = append(criteria, func(i, j int) bool { return p.worse[comparison{i, j, f}] })
	}
	for left := slices.SortedStableFunc(slices.Values(rows), s.simpler); len(left) > 0; {
		best := left
		for _, worse := range criteria {
			rivals := best
			kept := slices.DeleteFunc(slices.Clone(best), func(i int) bool {
				return slices.ContainsFunc(rivals, func(j int) bool { return worse(i, j) })
			})
			if len(kept) > 0 { // Rows that are compared on different seeds can beat each other in a cycle.
				best = kept
			}
		}
		for _, i := range best {
			p.rank[i] = len(p.order) + 1
		}
		p.order = append(p.order, best...)
		left = slices.DeleteFunc(left, func(i int) bool { return p.rank[i] > 0 })
	}
	return p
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
					p.worse[r.comparison] = true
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
			p.worse[r.comparison] = size >= math.Log(matters)
		case size+r.half(each) >= math.Log(matters):
			p.seeds, p.vague = max(p.seeds, r.contrast.seeds(each)), p.vague || size >= math.Ln2
		}
	}
}

// decides reports whether some row is clearly worse than another in a metric.
func (p *preference) decides(f Figure) bool {
	for c, worse := range p.worse {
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
