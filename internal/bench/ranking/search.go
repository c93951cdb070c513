package ranking

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
)

// Trial schedules the runs of a sweep. It adds runs until the ranks are decided, or until the search for a goal is
// finished.
type Trial struct {
	Sweep
	SeedsMin int // a search does not finish with fewer seeds, unless SeedsMax is lower
	SeedsMax int
	// Admit prepares a row with new values for running, and reports whether the values are valid.
	Admit func(values []string) bool
	// Run executes count runs of each of the given rows, starting at seed index first, and passes each result to Add.
	// It returns false if the trial must stop.
	Run func(rows []int, first, count int) (goOn bool)
	// Open lets a search try values beyond the ends of the axes.
	Open bool

	searching bool
	field     []int // the rows that are still being compared
	seeds     int   // number of seeds that every row in field has run
}

const (
	seedsFirst = 4 // with fewer seeds, noise may mislead a search
	fieldMin   = 4 // number of rows that a search keeps until the end
	hopeless   = 2 // a row is dropped if it is this many times worse than the best row or a bound
)

// moreSeeds returns the number of seeds for the round after one that has left ranks open.
func moreSeeds(seeds int) int { return max(2*seeds, seedsFirst) }

// Add adds a run to a row.
func (t *Trial) Add(row int, r Run) { t.Rows[row].Seeds = append(t.Rows[row].Seeds, r) }

// Compare runs every row with the given number of seeds. If more is set, it then adds seeds until all ranks are
// decided.
func (t *Trial) Compare(seeds int, more bool) {
	t.field = t.made()
	for t.take(seeds) && more && t.seeds < t.SeedsMax {
		t.Looks++
		if !t.Result().rank().undecided {
			return
		}
		seeds = min(moreSeeds(t.seeds), t.SeedsMax)
	}
}

// take runs every row in the field until it has the given number of seeds. If the trial stops early, take keeps the
// rows that have at least one run, and counts only the seeds that all of them have completed.
func (t *Trial) take(seeds int) (goOn bool) {
	goOn = t.Run(t.field, t.seeds, seeds-t.seeds)
	t.field = slices.DeleteFunc(t.field, func(i int) bool {
		runs := t.collected(i, len(t.Rows[i].Seeds)).Seeds
		if len(runs) == 0 {
			t.Rows[i].Skipped = notRun
			return true
		}

		n := 0
		for n < len(runs) && runs[n].Seed == runs[0].Seed+uint64(n) {
			n++
		}
		seeds = min(seeds, n)
		return false
	})

	if len(t.field) > 0 {
		t.seeds = max(t.seeds, seeds)
	}
	return goOn
}

// notRun is the skip reason of a configuration that was never run.
const notRun = "bench stopped before its first run"

// Find searches for the row that best meets the goal. It runs every row once, and then tries values between
// neighbouring rows until no better row can lie between them, assuming that each metric is monotonic between
// neighbours. Only then does it give the promising rows more seeds, until the leader is the best with confidence. If
// the additional seeds change the results, it tries further intermediate values. More time therefore makes the result
// more certain, rather than changing it. If the leader is narrow, the search also keeps the best row that is not. Each
// condition has a leader of its own.
func (t *Trial) Find() {
	t.searching = true
	t.field = t.made()
	slices.SortStableFunc(t.field, func(i, j int) int { return cmp.Compare(t.eccentric(i), t.eccentric(j)) })

	for seeds := 1; t.take(seeds); seeds = min(moreSeeds(seeds), t.SeedsMax) {
		for added := t.between(); len(added) > 0; added = t.between() {
			if !t.Run(added, 0, t.seeds) {
				return
			}
			t.field = append(t.field, added...)
		}

		t.Looks++
		if !t.restoreMargin() {
			return
		}

		final := t.Result()
		standings := final.rank().standings
		groups := final.guess().groups
		isOpen := func(group []int) bool { return standings[group[0]].Last > 1 }
		isDecided := t.seeds >= max(2, t.SeedsMin) && !slices.ContainsFunc(groups, isOpen)
		if t.seeds == t.SeedsMax || isDecided {
			return
		}

		var kept []int
		safest := t.bestWithMargin()
		for _, group := range groups {
			for n, i := range group {
				mayWin := standings[i].First == 1 && !t.Goal.hopeless(&final.Rows[i], &final.Rows[group[0]])
				if n < fieldMin || mayWin || slices.Contains(safest, t.field[i]) {
					kept = append(kept, t.field[i])
				}
			}
		}
		t.field = kept
	}
}

// eccentric returns the distance of a row from the middle values of the axes. Rows near the middle are tried first,
// because there may not be enough time for the rest.
func (t *Trial) eccentric(row int) (distance int) {
	for a, axis := range t.Axes {
		if _, numeric := quantity(t.Rows[row].Values[a]); axis.isSearched() && numeric {
			d := slices.Index(axis.Values, t.Rows[row].Values[a]) - len(axis.Values)/2
			distance += max(d, -d)
		}
	}
	return distance
}

// hopeless reports whether a row is much worse than the best one.
func (g Goal) hopeless(r, best *Row) bool {
	if r.Failed > 0 {
		return true
	}

	cost := math.Log(r.mean(g.Objective) / best.mean(g.Objective))
	if about[g.Objective].rises {
		cost = -cost
	}
	return g.beyond(best) == 0 && max(cost, g.beyond(r)) > math.Log(hopeless)
}

// Seeds returns the number of seeds that all compared rows have completed.
func (t *Trial) Seeds() int { return t.seeds }

// Result returns the sweep, restricted to the seeds that all compared rows have completed. After a search, it omits the
// rows that the search abandoned.
func (t *Trial) Result() Sweep {
	final := t.Sweep
	final.Rows = slices.Clone(t.Rows)
	for _, i := range t.field {
		final.Rows[i] = t.collected(i, max(1, t.seeds))
	}
	if !t.searching {
		return final
	}

	final.Rows = nil
	final.Baseline = -1
	for n, i := range t.field {
		final.Rows = append(final.Rows, t.collected(i, max(1, t.seeds)))
		if i == t.Baseline {
			final.Baseline = n
		}
	}
	if final.Baseline < 0 {
		final.Baseline = final.rank().order[0]
	}
	return final
}

// All returns the sweep with all its rows, and with metrics computed from all their runs.
func (t *Trial) All() Sweep {
	all := t.Sweep
	all.Rows = slices.Clone(t.Rows)
	for i, r := range t.Rows {
		if r.Skipped == "" {
			all.Rows[i] = t.collected(i, len(r.Seeds))
		}
	}
	return all
}

// collected summarizes the given number of a row's runs, taking the lowest seeds first.
func (t *Trial) collected(row, seeds int) Row {
	runs := t.Rows[row].Seeds
	slices.SortFunc(runs, func(a, b Run) int { return cmp.Compare(a.Seed, b.Seed) })
	return Collect(t.Rows[row].Values, runs[:min(seeds, len(runs))])
}

// row summarizes a row, restricted to the seeds that all compared rows have completed.
func (t *Trial) row(i int) *Row {
	r := t.collected(i, max(1, t.seeds))
	return &r
}

// Best returns the axis values of the first row of the table, or nil if nothing has run yet.
func (t *Trial) Best() []string {
	if t.seeds == 0 {
		return nil
	}
	final := t.Result().rank()
	return final.Rows[final.order[0]].Values
}

// between adds rows with intermediate values wherever a better row than the current best may lie, and returns their
// indices. It adds a row in three cases:
//   - between two neighbours, if one meets the bounds, and the other misses them but has a better objective than the
//     best row;
//   - on both sides of the best row, if it is better than both its neighbours;
//   - beyond the best row, if it is at the end of an axis and [Trial.Open] is set.
func (t *Trial) between() (added []int) {
	const halfway, beyond = 0.5, -1 // fractions of the way to a neighbour; -1 steps away from it
	leaders := t.Result().guess()
	try := func(r, other *Row, axis int, fraction float64) {
		value, ok := part(r.Values[axis], other.Values[axis], fraction)
		if !ok {
			return
		}

		values := slices.Clone(r.Values)
		values[axis] = value
		if !slices.ContainsFunc(t.Rows, func(r Row) bool { return slices.Equal(r.Values, values) }) && t.Admit(values) {
			added = append(added, len(t.Rows))
			t.Rows = append(t.Rows, Row{Values: values})
		}
	}

	for i := range t.Rows {
		r := t.row(i)
		rivals := leaders.groupUnder(t.conditions(i))
		if r.Runs == 0 || r.Failed > 0 || rivals == nil {
			continue
		}

		best := &leaders.Rows[rivals[0]]
		isBest := slices.Equal(r.Values, best.Values)
		if !isBest && t.Goal.beyond(r) > 0 {
			continue
		}

		for a, axis := range t.Axes {
			if !axis.isSearched() {
				continue
			}

			neighbours := t.neighbours(i, a)
			worse := 0
			for _, n := range neighbours {
				if t.Goal.beyond(n) > 0 && t.Goal.saves(n, best) {
					try(r, n, a, halfway)
				} else if t.Goal.saves(best, n) {
					worse++
				}
			}

			if worse == 2 && isBest {
				try(r, neighbours[0], a, halfway)
				try(r, neighbours[1], a, halfway)
			}

			isAtOpenEnd := len(neighbours) == 1 && isBest && t.Open
			if isAtOpenEnd && near(r.Values[a], axis.Values) && t.Goal.trades(best, neighbours[0]) {
				try(r, neighbours[0], a, beyond)
			}
		}
	}
	return added
}

// saves reports whether a's objective is better than b's by a margin that matters in practice.
func (g Goal) saves(a, b *Row) bool {
	x := a.mean(g.Objective)
	y := b.mean(g.Objective)
	if about[g.Objective].rises {
		x, y = y, x
	}
	return x*alike < y
}

// trades reports whether a has a better objective than b but is closer to a bound. If so, that bound limits how far the
// objective can improve in this direction.
func (g Goal) trades(a, b *Row) bool {
	return g.saves(a, b) && slices.ContainsFunc(g.Bounds, func(bound Bound) bool {
		return bound.margin(a).mean < bound.margin(b).mean-math.Log(alike)
	})
}

// neighbours returns the rows that have the next lower and the next higher value on an axis, and the same values on all
// other axes.
func (t *Trial) neighbours(row, axis int) (found []*Row) {
	at := func(i int) float64 {
		x, _ := quantity(t.Rows[i].Values[axis])
		return x
	}
	own := at(row)
	below := -1
	above := -1

	for i, r := range t.Rows {
		values := slices.Clone(r.Values)
		values[axis] = t.Rows[row].Values[axis]
		_, numeric := quantity(r.Values[axis])
		if !numeric || len(r.Seeds) == 0 || !slices.Equal(values, t.Rows[row].Values) {
			continue
		}

		if x := at(i); x < own && (below < 0 || x > at(below)) {
			below = i
		} else if x > own && (above < 0 || x < at(above)) {
			above = i
		}
	}

	for _, i := range []int{below, above} {
		if i >= 0 {
			found = append(found, t.row(i))
		}
	}
	return found
}

// Scope describes what a search has tried: the number of configurations, and the values around the best one if
// there is only one condition.
func (t *Trial) Scope() string {
	tried := len(t.made())
	text := fmt.Sprintf("Tried %d configurations", tried)
	if worse := tried - len(t.field); worse > 0 {
		text += fmt.Sprintf(", and discarded %d of them as worse", worse)
	}
	text += "."
	if left := len(slices.DeleteFunc(slices.Clone(t.Rows), func(r Row) bool { return r.Skipped != notRun })); left > 0 {
		text += fmt.Sprintf(" The budget ran out before %d more could run.", left)
	}

	final := t.Result().rank()
	if len(final.groups) > 1 {
		return wrapped(text, "")
	}

	best := &final.Rows[final.order[0]]
	i := slices.IndexFunc(t.Rows, func(r Row) bool { return slices.Equal(r.Values, best.Values) })
	for a, axis := range t.Axes {
		if _, numeric := quantity(best.Values[a]); axis.isSearched() && numeric {
			text += t.untried(i, a)
		}
	}
	return wrapped(text, "")
}

// untried returns a sentence, with a leading space, about the gaps around a row's value on a numeric axis. It returns
// "" if the row has no neighbours on that axis.
func (t *Trial) untried(row, axis int) string {
	value := t.Rows[row].Values[axis]
	own, _ := quantity(value)

	tried := []string{value}
	var below, above bool
	for _, n := range t.neighbours(row, axis) {
		if x, _ := quantity(n.Values[axis]); x < own {
			tried = slices.Insert(tried, 0, n.Values[axis])
			below = true
		} else {
			tried = append(tried, n.Values[axis])
			above = true
		}
	}
	if len(tried) == 1 {
		return ""
	}

	last := len(tried) - 1
	text := fmt.Sprintf(" No %s was tried between %s and %s",
		t.Axes[axis].Flag, strings.Join(tried[:last], ", "), tried[last])
	if !below {
		text += ", and none below"
	} else if !above {
		text += ", and none above"
	}
	return text + "."
}
