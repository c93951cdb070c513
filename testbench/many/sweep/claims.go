package sweep

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"eddy/workload/report"
)

// This file has the statements that all kinds of headline share. Each derives from the values that the table shows.

// writer composes a headline, and records the metrics that it quotes, so that the table can show them.
type writer struct {
	Sweep
	quoted []Figure
}

// tradeOffs lists the metrics in which a winner can have a cost, most important first.
var tradeOffs = slices.Concat(costs, []Figure{bytesPerOp})

// factsMax is the maximum number of metrics in a sentence.
const factsMax = 2

// quote returns a row's value of a metric, with its unit.
func (w *writer) quote(row int, f Figure) string {
	w.quoted = append(w.quoted, f)
	x := w.Rows[row].typical(f)
	if f.counts() && x >= 1 {
		return report.Grouped(int(math.RoundToEven(x)))
	}
	return f.amount(x)
}

// fact compares two rows in a metric, as in "the memory was 60 MiB instead of 30 MiB".
func (w *writer) fact(c comparison) string {
	if c.figure != RefusedMessages {
		return fmt.Sprintf("the %s was %s instead of %s", c.figure.subject(), w.quote(c.row, c.figure), w.quote(c.other, c.figure))
	}
	other := &w.Rows[c.other]
	switch verb := w.overflowVerb(other); {
	case !other.rejects():
		return w.rejections(c.row)
	case other.overloaded() != w.Rows[c.row].overloaded() || other.overflows() != w.Rows[c.row].overflows():
		return fmt.Sprintf("%s (with the best setting, %s)", w.rejections(c.row), w.rejections(c.other))
	case verb != w.overflowVerb(&w.Rows[c.row]):
		return fmt.Sprintf("%s (with the best setting, they %s %s)", w.rejections(c.row), verb, w.quote(c.other, c.figure))
	}
	return w.rejections(c.row) + " instead of " + w.quote(c.other, c.figure)
}

// rejections describes how many messages the mailboxes or the overloaded nodes of a row rejected or dropped.
func (w *writer) rejections(row int) string {
	count, noun := w.quote(row, RefusedMessages), "messages"
	if count == "1" || count == "<1" {
		noun = "message"
	}
	who := "full mailboxes"
	if r := &w.Rows[row]; r.overloaded() && r.overflows() {
		who += " and overloaded nodes"
	} else if r.overloaded() {
		who, noun = "overloaded nodes", strings.Replace(noun, "message", "request", 1)
	}
	return fmt.Sprintf("%s %s %s %s per run", who, w.overflowVerb(&w.Rows[row]), count, noun)
}

// cost returns a sentence about the largest disadvantages that the winner has against one of its rivals, or "" if it
// has no large one. It skips rejected messages, which [writer.rejecting] reports, and the metrics in accepted.
func (w *writer) cost(winner int, rivals []int, accepted []Figure, name func(row int) string) string {
	var found []comparison
	for _, rival := range rivals {
		for _, f := range w.comparable()[1:] {
			c := comparison{winner, rival, f}
			factor := w.worseBy(c)
			if !slices.Contains(accepted, f) && (factor >= striking || factor >= large && change(&w.Rows[rival], &w.Rows[winner], f).chance() <= chance) {
				found = append(found, c)
			}
		}
	}
	if found == nil {
		return ""
	}
	slices.SortStableFunc(found, func(a, b comparison) int { return cmp.Compare(w.worseBy(b), w.worseBy(a)) })
	var facts []string
	for _, c := range found {
		if c.other == found[0].other && len(facts) < factsMax {
			facts = append(facts, w.fact(c))
		}
	}
	return fmt.Sprintf("The cost, compared to %s: %s.", name(found[0].other), listed(facts, "and"))
}

// comparable returns the [tradeOffs]. After partitions, excess latencies take the place of stable latencies.
func (s Sweep) comparable() []Figure {
	all := slices.Clone(tradeOffs)
	for n, f := range all {
		if excess, isLatency := beyondPartitions[f]; isLatency && s.has(excess) {
			all[n] = excess
		}
	}
	return all
}

// rejecting returns a sentence if the winner rejected or dropped messages, and otherwise "".
func (w *writer) rejecting(winner int, name string) string {
	if !w.Rows[winner].rejects() {
		return ""
	}
	return fmt.Sprintf("With %s, %s.", name, w.rejections(winner))
}

// unproven looks for a large difference among rows that the tests cannot tell apart, and says which row looks best in
// it. It returns "" if there is none.
func (w *writer) unproven(rows []int, figures []Figure, least float64, name func(row int) string) string {
	for _, f := range figures {
		c := w.extremes(rows, f)
		if w.worseBy(c) >= least && f.format(w.Rows[c.row].typical(f)) != f.format(w.Rows[c.other].typical(f)) {
			return fmt.Sprintf("In %s, %s looks best, with %s against %s; more --seeds would tell.", f.noun(), name(c.other), w.quote(c.other, f), w.quote(c.row, f))
		}
	}
	return ""
}

// extremes compares the worst of the rows in a metric with the best.
func (s Sweep) extremes(rows []int, f Figure) comparison {
	byScore := func(i, j int) int { return cmp.Compare(s.score(i, f), s.score(j, f)) }
	return comparison{slices.MaxFunc(rows, byScore), slices.MinFunc(rows, byScore), f}
}

// misses lists all the bounds that a row misses, as in "misses max < 600ms with 700 ms".
func (w *writer) misses(row int) string {
	var missed []string
	verb := "may miss "
	for _, b := range w.Goal.Bounds {
		if b.beyond(&w.Rows[row]) > 0 {
			missed = append(missed, fmt.Sprintf("%s with %s", b, w.quote(row, b.Figure)))
		}
	}
	if w.missesSurely(row) {
		verb = "misses "
	}
	return verb + listed(missed, "and")
}

// valid returns the rows that can be recommended. They have no invalid run, and no finding unless all valid rows have.
func (s Sweep) valid(rows []int) []int {
	flawless := slices.ContainsFunc(rows, func(i int) bool { return s.Rows[i].flaws() == 0 })
	return slices.DeleteFunc(slices.Clone(rows), func(i int) bool {
		return s.Rows[i].Failed > 0 || flawless && s.Rows[i].flaws() > 0
	})
}

// flawed returns sentences about those of the rows that have invalid runs or findings, or "" if there are none.
func (s Sweep) flawed(rows []int, name func(row int) string) string {
	var invalid, found []int
	for _, i := range rows {
		if s.Rows[i].Failed > 0 {
			invalid = append(invalid, i)
		} else if len(s.Rows[i].Found) > 0 {
			found = append(found, i)
		}
	}
	var sentences []string
	if len(invalid) == 1 {
		r, verb := &s.Rows[invalid[0]], "were"
		if r.Failed == 1 {
			verb = "was"
		}
		sentences = append(sentences, fmt.Sprintf("With %s, %d of %s %s invalid.", name(invalid[0]), r.Failed, report.Plural(r.Runs, "run", "runs"), verb))
	} else if len(invalid) > 1 {
		sentences = append(sentences, fmt.Sprintf("%d configurations have invalid runs.", len(invalid)))
	}
	if len(found) > 1 {
		sentences = append(sentences, fmt.Sprintf("%d configurations have findings.", len(found)))
	}
	if len(found) > 0 {
		r := &s.Rows[found[0]]
		finding, _, _ := strings.Cut(report.OneLine(r.Finding), ". ") // The note below the table has all of it.
		sentences = append(sentences, fmt.Sprintf("With %s, %d of %s had a finding: %s.", name(found[0]), len(r.Found), report.Plural(r.Runs, "run", "runs"), finding))
	}
	return paragraph(sentences...)
}

// paragraph joins the sentences that are not empty.
func paragraph(sentences ...string) string {
	return strings.Join(slices.DeleteFunc(sentences, func(text string) bool { return text == "" }), " ")
}

// listed joins words as in "a, b or c".
func listed(words []string, conjunction string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
}
