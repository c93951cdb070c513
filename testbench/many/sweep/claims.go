package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"eddy/workload/report"
)

// This file has the statements of which headlines consist. Each derives from the values that the table shows.

// writer composes the headline of a group, and records the metrics that it quotes, so that the table can show them.
type writer struct {
	*ranking
	rows   []int // best first
	first  int
	valid  []int // see [Sweep.valid]
	names  rowNames
	quoted []Figure
	told   []Figure // the metrics in which a sentence has compared another row with the first
}

// factsMax is the maximum number of metrics in a sentence.
const factsMax = 2

// quote returns a row's value of a metric, with its unit.
func (w *writer) quote(row int, f Figure) string {
	w.quoted = append(w.quoted, f)
	switch r := &w.Rows[row]; {
	case r.estimate(f).N == 0:
		return "no value"
	case r.isLowerBound(f):
		return "at least " + f.amount(r.mean(f))
	default:
		return f.amount(r.mean(f))
	}
}

// fact compares two rows in a metric, as in "the memory was 60 MiB instead of 30 MiB".
func (w *writer) fact(c comparison) string {
	if c.other == w.first {
		w.told = append(w.told, c.figure)
	}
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

// cost returns a sentence about the largest disadvantages that the first row has against one of the rows behind it
// that meet the bounds, or "" if it has no large one. The goal accepts the costs in its bounded metrics.
func (w *writer) cost(behind []int) string {
	var found []comparison
	for _, f := range w.metrics() {
		for _, rival := range behind {
			c := comparison{w.first, rival, f}
			accepted := w.Goal.beyond(&w.Rows[rival]) > 0 || slices.Contains(w.Goal.figures()[1:], f)
			if !accepted && f != RefusedMessages && (w.worseBy(c) >= striking || w.worseBy(c) >= large && w.clear(c)) {
				found = append(found, c)
			}
		}
	}
	if found == nil {
		return ""
	}
	slices.SortStableFunc(found, func(a, b comparison) int { return cmp.Compare(w.worseBy(b), w.worseBy(a)) })
	var facts []string
	lead := "The cost"
	for _, c := range found {
		if c.other == found[0].other && len(facts) < factsMax {
			if facts = append(facts, w.fact(c)); !w.clear(c) {
				lead = "The possible cost"
			}
		}
	}
	return fmt.Sprintf("%s, compared to %s: %s.", lead, w.names.keyed(found[0].other), listed(facts, "and"))
}

// losses returns a sentence about the requests that the first row did not serve and the messages that it rejected or
// dropped, or "" if there are none.
func (w *writer) losses() string {
	var facts []string
	if w.Rows[w.first].mean(unserved) > 0 && !slices.Contains(w.told, unserved) {
		facts = append(facts, w.quote(w.first, unserved)+" of the requests were not served")
	}
	if w.Rows[w.first].rejects() && !slices.Contains(w.told, RefusedMessages) {
		facts = append(facts, w.rejections(w.first))
	}
	if facts == nil {
		return ""
	}
	return fmt.Sprintf("With %s, %s.", w.names.keyed(w.first), strings.Join(facts, ", and "))
}

// extremes compares the worst of the rows in a metric with the best.
func (s Sweep) extremes(rows []int, f Figure) comparison {
	known := slices.DeleteFunc(slices.Clone(rows), func(i int) bool { return s.Rows[i].estimate(f).N == 0 })
	if len(known) == 0 {
		return comparison{rows[0], rows[0], f}
	}
	byScore := func(i, j int) int { return cmp.Compare(s.score(i, f), s.score(j, f)) }
	return comparison{slices.MaxFunc(known, byScore), slices.MinFunc(known, byScore), f}
}

// misses lists all the bounds that a row misses, as in "misses max < 600ms with 700 ms".
func (w *writer) misses(row int) string {
	var missed []string
	verb := "may miss "
	for _, b := range w.Goal.Bounds {
		if b.beyond(&w.Rows[row]) > 0 {
			missed = append(missed, fmt.Sprintf("%s with %s", b, w.quote(row, b.Figure)))
		}
		if b.verdict(&w.Rows[row]) < 0 {
			verb = "misses "
		}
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

// flawed returns sentences about the rows that have invalid runs or findings, or "" if there are none.
func (w *writer) flawed() string {
	var invalid, found []int
	for _, i := range w.rows {
		if w.Rows[i].Failed > 0 {
			invalid = append(invalid, i)
		} else if len(w.Rows[i].Found) > 0 {
			found = append(found, i)
		}
	}
	var sentences []string
	if len(invalid) == 1 {
		r, verb := &w.Rows[invalid[0]], "were"
		if r.Failed == 1 {
			verb = "was"
		}
		sentences = append(sentences, fmt.Sprintf("With %s, %d of %s %s invalid.", w.names.keyed(invalid[0]), r.Failed, report.Plural(r.Runs, "run", "runs"), verb))
	} else if len(invalid) > 1 {
		sentences = append(sentences, "Several configurations have invalid runs.")
	}
	if len(found) > 1 {
		sentences = append(sentences, "Several configurations have findings.")
	}
	if len(found) > 0 {
		r := &w.Rows[found[0]]
		finding, _, _ := strings.Cut(report.OneLine(r.Finding), ". ") // The note below the table has all of it.
		sentences = append(sentences, fmt.Sprintf("With %s, %d of %s had a finding: %s.", w.names.keyed(found[0]), len(r.Found), report.Plural(r.Runs, "run", "runs"), finding))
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
