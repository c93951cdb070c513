package ranking_test

// This file has the property test's checks of the answers.

import (
	"fmt"
	"slices"
	"strings"

	"eddy/internal/bench/ranking"
)

func (r *reading) onlyConditionsVary() bool {
	return !slices.ContainsFunc(r.Axes, func(axis ranking.Axis) bool { return !isCondition(axis) })
}

// conditionOf returns a text that is equal for rows that may be compared.
func (r *reading) conditionOf(values []string) (text string) {
	if r.onlyConditionsVary() && r.Goal.Chosen {
		return ""
	}
	for a, axis := range r.Axes {
		if isCondition(axis) {
			text += axis.Flag + "=" + values[a] + " "
		}
	}
	return text
}

// groups returns the rows of each condition, in the order of the table.
func (r *reading) groups() map[string][]*row {
	groups := make(map[string][]*row)
	for _, each := range r.rows {
		condition := r.conditionOf(each.Values)
		groups[condition] = append(groups[condition], each)
	}
	return groups
}

// rowsIn returns the rows that a part of a line names.
func (r *reading) rowsIn(l line, text string) (rows []*row) {
	for _, n := range l.namesIn(text) {
		at := slices.IndexFunc(r.rows, func(each *row) bool { return slices.Equal(each.Values, n) })
		if at < 0 {
			r.fail(ruleQuotes, "the name %q does not identify a row", n)
			continue
		}
		rows = append(rows, r.rows[at])
	}
	return rows
}

func (r *reading) checkAnswers() {
	groups := r.groups()
	answers := make(map[string][]string) // by condition
	for _, l := range r.headline {
		condition := r.conditionOf(l.condition)
		answers[condition] = append(answers[condition], l.answers()...)

		r.checkNames(l)
		r.checkRecommendation(l, groups)
		r.checkKeep(l)
		r.checkQuotes(l, groups[condition])
		if all := l.answers(); len(all) == 1 && groups[condition] != nil {
			r.seen[all[0]]++
			r.checkRanks(l, all[0], groups[condition])
		}
	}

	for condition, got := range answers {
		if groups[condition] == nil && got != nil {
			r.fail(ruleOneAnswer, "the answer %q belongs to no single condition", got)
		}
	}
	for condition, group := range groups {
		want := min(1, len(group)-1) // A single row is not compared with anything.
		if got := answers[condition]; len(got) != want {
			r.fail(ruleOneAnswer, "the condition %q has the answers %q, want %d", condition, got, want)
		}
	}
}

// checkNames checks that the rows in a line have the same conditions, and that no sentence repeats one.
func (r *reading) checkNames(l line) {
	rows := r.rowsIn(l, l.text)
	if len(rows) > 1 && r.conditionOf(rows[0].Values) != "" {
		r.seen[ruleConditions]++
	}
	for _, each := range rows {
		if r.conditionOf(each.Values) != r.conditionOf(rows[0].Values) {
			r.fail(ruleConditions, "%q is compared with %q", rows[0].Values, each.Values)
		}
	}

	for sentence := range strings.SplitSeq(l.text, ". ") {
		named := r.rowsIn(l, sentence)
		for n, each := range named {
			if slices.Contains(named[:n], each) {
				r.fail(ruleNameOnce, "%q names %q twice", sentence, each.Values)
			}
		}
	}
}

// checkRecommendation checks the rows that a line recommends or calls the best.
func (r *reading) checkRecommendation(l line, groups map[string][]*row) {
	for _, each := range r.rowsIn(l, strings.Join(favours.FindAllString(l.text, -1), " ")) {
		group := groups[r.conditionOf(each.Values)]
		isBestOfInvalid := each == group[0] && each.rank == "invalid" && !recommends.MatchString(l.text)
		if !each.mayBeFirst() && !isBestOfInvalid {
			r.fail(ruleFirstRank, "%q has the rank %q", each.Values, each.rank)
		}
	}

	group := groups[r.conditionOf(l.condition)]
	if len(group) > 1 && areEqual(group) {
		r.seen[ruleEqualRows]++
		if advice := recommends.FindString(l.text); advice != "" {
			r.fail(ruleEqualRows, "the headline says %q", advice)
		}
	}
}

// checkKeep checks that a row to keep has no choice other than the program's own.
func (r *reading) checkKeep(l line) {
	for _, each := range r.rowsIn(l, keeps.FindString(l.text)) {
		r.seen[ruleKeep]++
		for a, axis := range r.Axes {
			isOwn := slices.Contains(ownValues, axis.Flag+"="+each.Values[a])
			if !isCondition(axis) && !isOwn {
				r.fail(ruleKeep, "%q is kept, but the program does not have %s=%s", each.Values, axis.Flag, each.Values[a])
			}
		}
	}
}

// checkMailboxColumns checks the columns of a table in which the size of a mailbox varies.
func (r *reading) checkMailboxColumns() {
	isMailbox := func(axis ranking.Axis) bool { return strings.HasSuffix(axis.Flag, ":mailbox") }
	isValid := func(each *row) bool { return each.Failed < each.Runs }
	if !slices.ContainsFunc(r.Axes, isMailbox) || !slices.ContainsFunc(r.rows, isValid) {
		return
	}

	r.seen[ruleMailbox]++
	cells := r.rows[0].cells
	for _, heading := range []string{"most msgs queued", "rejected or dropped msgs", "load served"} {
		if cells[heading] == "" {
			r.fail(ruleMailbox, "the column %q is missing", heading)
		}
	}
	if cells["p99 request"]+cells["median request"] == "" {
		r.fail(ruleMailbox, "no column has a request latency")
	}
}

// checkOverloadedRows checks that no correct row that has served the load is listed below one that could not. If a row
// has only fallen short of the rate, a bound, or a goal that counts losses, may still put it first.
func (r *reading) checkOverloadedRows() {
	hasBounds := r.Goal.Bounds != nil || r.Goal.Shown != nil
	loadComesFirst := !hasBounds && r.Goal.Objective != ranking.RejectedMessages
	// The drawn rows differ even if their mailboxes never filled, and the ranking takes that for noise.
	mayBeNoise := slices.ContainsFunc(r.Axes, func(a ranking.Axis) bool { return strings.HasSuffix(a.Flag, ":mailbox") })

	for _, group := range r.groups() {
		for n, each := range group {
			for m, other := range group {
				if other.Failed > 0 || other.Found != nil || !other.servesLoad() || each.rank == "" {
					continue
				}

				fellBehind := each.fellShort() && each.meanOf("served requests")*1.06 < other.meanOf("served requests")
				if each.isOverloaded() || fellBehind && loadComesFirst && !mayBeNoise {
					r.seen[ruleServed]++
					if n < m {
						r.fail(ruleServed, "%q is above %q", each.Values, other.Values)
					}
				}
			}
		}
	}
}

// checkNoReversal repeats the runs of each row under new seeds, and checks the claims that one row beats another.
func (r *reading) checkNoReversal() {
	if !slices.ContainsFunc(r.headline, func(l line) bool { return beats.MatchString(l.text) }) {
		return
	}

	repeated := r.Sweep
	repeated.Rows = nil
	for _, each := range r.Rows {
		runs := slices.Repeat(each.Seeds, 8)
		for n := range runs {
			runs[n].Seed = uint64(n + 1)
		}
		repeated.Rows = append(repeated.Rows, ranking.Collect(each.Values, runs))
	}
	later := read(repeated, make(map[string]int))
	rankOf := func(each *row) (first, last int) {
		at := slices.IndexFunc(later.rows, func(other *row) bool { return slices.Equal(other.Values, each.Values) })
		return later.rows[at].rankRange()
	}

	for _, l := range r.headline {
		if pair := r.rowsIn(l, beats.FindString(l.text)); len(pair) == 2 {
			r.seen[ruleNoReversal]++
			winnersBest, _ := rankOf(pair[0])
			_, losersWorst := rankOf(pair[1])
			if losersWorst < winnersBest {
				r.fail(ruleNoReversal, "%q beats %q, but then:\n%s", pair[0].Values, pair[1].Values, later.text)
			}
		}
	}
}

// areEqual reports whether some rows have had the same results with every seed.
func areEqual(rows []*row) bool {
	results := func(r *row) (text string) {
		for _, run := range r.Seeds {
			text += fmt.Sprintln(run.Metrics, run.Extra, run.Failure, run.Finding)
		}
		return text
	}

	first := results(rows[0])
	return !slices.ContainsFunc(rows[1:], func(r *row) bool { return results(r) != first })
}

// isAcceptable reports whether a row is valid, and its means meet the bounds of a chosen goal or else all targets.
func (r *reading) isAcceptable(each *row) bool {
	bounds := r.Goal.Bounds
	if !r.Goal.Chosen {
		bounds = slices.Concat(bounds, r.Goal.Shown)
	}
	isMissed := func(b ranking.Bound) bool { return each.Metrics[b.Metric].Mean >= b.Limit }
	return each.rank != "invalid" && !slices.ContainsFunc(bounds, isMissed)
}

// checkRanks checks that the table looks as the answer leads a reader to expect.
func (r *reading) checkRanks(l line, answer string, group []*row) {
	firsts := slices.DeleteFunc(slices.Clone(group), func(each *row) bool { return !each.mayBeFirst() })
	_, last := group[0].rankRange()
	isOpen := func(each *row) bool { return strings.Contains(each.rank, "–") }
	isAlternative := func(each *row) bool {
		isAsCorrect := each.Found == nil || group[0].Found != nil
		isRuledOut := each.isOverloaded() && slices.ContainsFunc(group, (*row).servesLoad)
		return r.isAcceptable(each) && r.missedTargets(each) == nil && isAsCorrect && !isRuledOut
	}

	switch {
	case answer == winner && (len(firsts) != 1 || last != 1):
		r.fail(ruleRanks, "there is a winner, but %d rows may be first, the best at %s", len(firsts), group[0].rank)
	case answer == tie && len(firsts) < 2:
		r.fail(ruleRanks, "there is a tie, but %d rows have the first rank", len(firsts))
	case answer == tooFewRuns && !slices.ContainsFunc(firsts, isOpen):
		r.fail(ruleRanks, "there are too few runs, but no row that may be first has a range of ranks")
	case answer == noEffect && !slices.Contains(firsts, group[len(group)-1]):
		r.fail(ruleRanks, "there is no effect, but the last row has the rank %s", group[len(group)-1].rank)
	case answer == noneAcceptable && slices.ContainsFunc(group, isAlternative):
		r.fail(ruleRanks, "a row is valid and meets the bounds, but none is acceptable")
	}

	for _, each := range r.rowsIn(l, recommends.FindString(l.text)) {
		if !r.isAcceptable(each) {
			r.fail(ruleRanks, "%q is recommended, but it is invalid or misses a bound", each.Values)
		}
	}
}

// missedTargets returns the targets of the challenge that a row has missed in any run. With a chosen goal there are
// none, because only the means count.
func (r *reading) missedTargets(each *row) (missed []ranking.Bound) {
	for _, b := range slices.Concat(r.Goal.Bounds, r.Goal.Shown) {
		if !r.Goal.Chosen && each.missedRuns(b.Metric, b.Limit) > 0 {
			missed = append(missed, b)
		}
	}
	return missed
}

// checkMarks checks the cells of the rows that have missed a target in a run, and are behind a row that has not.
func (r *reading) checkMarks() {
	for _, group := range r.groups() {
		for _, each := range group {
			if each.rank == "" || each.rank == "invalid" || each.mayBeFirst() || r.missedTargets(group[0]) != nil {
				continue
			}
			for _, b := range r.missedTargets(each) {
				if each.Metrics[b.Metric].Mean < b.Limit {
					r.seen[rulePlainMet]++
				}
				if cell := each.cells[metricOf(b).heading]; strings.HasSuffix(cell, " met") {
					r.fail(rulePlainMet, "a run of %q missed %s, but its cell says %q", each.Values, b, cell)
				}
			}
		}
	}
}
