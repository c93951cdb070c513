package ranking

import (
	"slices"
	"strconv"
)

// This file decides what a sweep answers. Everything that presents the sweep takes its answer from here, and
// headline.go only puts it into words.

// answerKind is one of the five answers that the rows of a condition can give.
type answerKind int

const (
	winner         answerKind = iota // the first row is clearly ahead of all others
	tie                              // the runs exclude a difference that matters between the first row and its peers
	tooFewRuns                       // more runs could put one of the peers before the first row
	noEffect                         // the settings in which the rows differ have changed nothing in these runs
	noneAcceptable                   // the best row has invalid runs, or misses a bound on average
)

// noRow is the index of a row that does not exist.
const noRow = -1

// answer is the conclusion about the rows that ran under one condition.
type answer struct {
	kind  answerKind
	rows  []int // best first
	peers []int // for tie and tooFewRuns, the first row and those that may be as good
	leads bool  // the first row is ahead of all others, even if more runs could change that

	// changesNothing is set for a tie of actor settings if no row has the program's own. The runs then give no reason
	// to change it.
	changesNothing bool

	runnerUp    int    // the best row that is behind the first, or noRow
	decoy       int    // the best of the other rows that are behind although they look better in the table, or noRow
	decoyMetric Metric // the metric in which the decoy looks better
	safer       int    // if the first row is narrow, the best row that is not, or noRow
}

func (a *answer) first() int { return a.rows[0] }

// answers returns an answer for each condition under which several rows ran. There are none if the rows cannot be
// ranked at all; see [Sweep.unranked].
func (r *ranking) answers() (all []answer) {
	if r.unranked() != "" {
		return nil
	}
	for _, group := range r.groups {
		if len(group) > 1 {
			all = append(all, r.answerOf(r.namesIn(group).withoutRepeats(group)))
		}
	}
	return all
}

// answerOf returns the answer for some rows, which are in order.
func (r *ranking) answerOf(rows []int) answer {
	a := answer{rows: rows, runnerUp: noRow, decoy: noRow, safer: noRow}
	first := rows[0]

	var open, equivalent, behind []int
	rivals := slices.DeleteFunc(slices.Clone(rows[1:]), func(i int) bool { return !r.hasRank(i) })
	a.leads = !slices.ContainsFunc(rivals, func(i int) bool { return r.ties(i, first) })
	for _, i := range rivals {
		_, isOpen := r.doubt(i, first)
		if isOpen {
			open = append(open, i)
		}

		// Neither ties nor doubts are transitive, so the table's rank decides whether a row can still be the first.
		mayBeFirst := r.standings[i].First == 1
		switch isTied := r.ties(i, first); {
		case a.leads, !isTied && !isOpen && !mayBeFirst:
			behind = append(behind, i)
		case isTied && !isOpen && mayBeFirst:
			equivalent = append(equivalent, i)
		}
	}

	meetsGoal := func(i int) bool { return r.Goal.isMetBy(&r.Rows[i]) }
	switch {
	case !r.hasAcceptable(rows):
		a.kind = noneAcceptable
		return a
	case r.haveSameResults(rows), r.unexercised[first] && behind == nil:
		a.kind = noEffect
		return a
	case open != nil:
		a.kind = tooFewRuns
		a.peers = append([]int{first}, open...)
	case !meetsGoal(first) && slices.ContainsFunc(equivalent, meetsGoal):
		// The default comes first among equivalent rows, but the row to keep must be on the right side of the bounds.
		keep := equivalent[slices.IndexFunc(equivalent, meetsGoal)]
		others := slices.DeleteFunc(slices.Clone(rows), func(i int) bool { return i == keep })
		return r.answerOf(append([]int{keep}, others...))
	case !meetsGoal(first):
		// The rows whose means meet the targets are behind the first, so they have missed a target in some run too.
		a.kind = noneAcceptable
		return a
	case equivalent != nil:
		a.kind = tie
		a.peers = append([]int{first}, equivalent...)
		a.changesNothing = r.omitsOwnSettings(rows, a.peers)
	}

	if behind != nil {
		a.runnerUp = behind[0]
		a.decoy, a.decoyMetric = r.decoyAmong(behind, first)
	}
	if n := slices.IndexFunc(rows, r.hasMargin); n >= 0 && r.isNarrow(first) {
		a.safer = rows[n]
	}
	return a
}

// omitsOwnSettings reports whether some tied rows differ only in actor settings, and none of all the rows that have
// their other flags is known to have the program's own settings.
func (r *ranking) omitsOwnSettings(all, tied []int) bool {
	isAlike := func(i int) bool { return r.protocol[i] == r.protocol[tied[0]] }
	hasOtherFlags := func(i int) bool { return !isAlike(i) }
	hasOwnSettings := func(i int) bool { return isAlike(i) && r.departures(i) == 0 }
	return !slices.ContainsFunc(tied, hasOtherFlags) && !slices.ContainsFunc(all, hasOwnSettings)
}

// hasAcceptable reports whether the first of some rows is valid, and a row that is as correct meets the goal. An
// overloaded row does not count if another serves the load.
func (r *ranking) hasAcceptable(rows []int) bool {
	first := &r.Rows[rows[0]]
	isAcceptable := func(i int) bool {
		return r.Rows[i].flaws() <= first.flaws() && r.Goal.isMetBy(&r.Rows[i]) && !r.isRuledOut(i, rows)
	}
	return first.Failed == 0 && slices.ContainsFunc(rows, isAcceptable)
}

// haveSameResults reports whether some rows are equal, with every seed, in their goodput and in all metrics that could
// order them.
func (r *ranking) haveSameResults(rows []int) bool {
	first := &r.Rows[rows[0]]
	metrics := slices.Concat(r.metrics(), r.Goal.metrics(), []Metric{goodput})
	for _, i := range rows[1:] {
		row := &r.Rows[i]
		differs := func(f Metric) bool {
			c := change(first, row, f)
			valuesDiffer := c.n > 0 && !c.same()
			return row.estimate(f).N != first.estimate(f).N || valuesDiffer
		}
		if row.flaws() != first.flaws() || slices.ContainsFunc(metrics, differs) {
			return false
		}
	}
	return true
}

// decoyAmong returns the first of the rows that have lost although they are better in the metric that a reader looks at
// first. That is the objective, or else the metric by which the runner-up has lost. Under overload, it is the time for
// which clients wait. The result is noRow if the runner-up is such a row itself, because the reason for its loss is
// given anyway.
func (r *ranking) decoyAmong(behind []int, first int) (row int, lead Metric) {
	lead, hasLead := r.deciding(behind[0], first)
	switch rows := append([]int{first}, behind...); {
	case r.hasGoal(rows):
		lead = r.Goal.Objective
	case r.areOverloaded(rows) && slices.Contains(atLoad, lead):
		lead = RequestMedianMs
	case !hasLead:
		return noRow, 0
	}

	looksBetter := func(i int) bool { return r.looksWorse(comparison{first, i, lead}) }
	if n := slices.IndexFunc(behind, looksBetter); n > 0 {
		return behind[n], lead
	}
	return noRow, 0
}

// looksWorse reports whether the table shows a row as worse than another in a metric, by an amount that is not a tie.
// Rounding can hide such a difference between small values.
func (s Sweep) looksWorse(c comparison) bool {
	isVisible := c.metric.format(s.Rows[c.row].mean(c.metric)) != c.metric.format(s.Rows[c.other].mean(c.metric))
	return isVisible && s.worseBy(c) >= s.threshold(c.metric)
}

// Next says what is worth running after the sweep. rows holds the best row of each condition, unless the settings had
// no effect there, none is better than the program's own, or the runs were too few to put any row ahead and no goal has
// asked for one. If there were too few runs for some condition, seeds is the number to try next; otherwise it is 0.
func (s Sweep) Next() (rows []int, seeds int) {
	r := s.rank()
	if len(r.order) == 1 {
		return r.order, 0
	}

	for _, a := range r.answers() {
		isUndecided := a.kind == tooFewRuns && !a.leads && !s.Goal.Chosen
		isArbitrary := a.kind == noEffect || a.changesNothing || isUndecided
		if !isArbitrary {
			rows = append(rows, a.first())
		}
		if a.kind == tooFewRuns {
			seeds = max(seeds, r.seedsAfter(s.Rows[a.first()].Runs))
		}
	}
	return rows, seeds
}

// wayToMoreSeeds returns a clause that says how to get more seeds. A search ends at the limit of --seeds or with its
// --budget, and only raising the one that it has reached helps.
func (s Sweep) wayToMoreSeeds(row int) string {
	limit, _ := strconv.Atoi(s.valueOf("--seeds"))
	switch {
	case s.valueOf("--goal") == "":
		return "raise --seeds, or let --budget add seeds for a time"
	case s.Rows[row].Runs >= limit:
		return "raise --seeds"
	}
	return "raise --budget"
}

// seedsAfter returns the number of seeds to try if the given number was too small.
func (s Sweep) seedsAfter(runs int) int {
	if runs < runsMin && s.onProcesses() {
		return runsMin
	}
	return moreSeeds(runs)
}
