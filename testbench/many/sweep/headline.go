package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"eddy/workload/report"
)

// Headline returns a summary of which configuration to use, why, and how certain the result is. It is empty if there is
// only one row.
func (s Sweep) Headline() string {
	text, _ := s.summary()
	return strings.TrimSpace(text + " " + s.HeavierCommand)
}

const allInvalid = "Every configuration has invalid runs."

// summary returns the headline without the command that may follow it, and the metrics that it quotes.
func (s Sweep) summary() (text string, quoted []Figure) {
	w := writer{Sweep: s}
	if preferences := s.preferences(); preferences != nil {
		text = w.advice(preferences)
	} else {
		text = w.byGoal()
	}
	return text, distinct(w.quoted)
}

// byGoal returns the headline of a sweep whose rows are ranked by the goal. Only valid rows compete.
func (w *writer) byGoal() string {
	order := w.ranked()
	if text := w.unranked(); text != "" || len(order) < 2 {
		return text
	}
	valid, names := w.valid(order), w.namesIn(order)
	if len(valid) == 0 {
		return allInvalid
	}
	name := func(row int) string { return cmp.Or(names.keyed(row), w.label(&w.Rows[row])) }
	valid, overloaded := w.withoutOverloaded(valid, name)
	best, invalid := valid[0], paragraph(overloaded, w.flawed(order, name))
	if !w.Goal.Chosen && len(names.differ) > 0 && !slices.ContainsFunc(names.differ, func(a int) bool { return !w.Axes[a].ofServiceTime() }) {
		return paragraph("There is no setting to recommend: service-time only sets how slow the simulated actors are.",
			fmt.Sprintf("To find a mailbox size for each time, add --vary '%s:mailbox=1,256'.", cmp.Or(names.pattern, "**")), invalid)
	}
	var text string
	switch meets := w.Goal.beyond(&w.Rows[best]) == 0; {
	case meets && len(valid) == 1 && (overloaded != "" || slices.ContainsFunc(order, func(i int) bool { return w.Rows[i].flaws() == 1 })):
		return paragraph(fmt.Sprintf("Use %s.", w.label(&w.Rows[best])), invalid, w.rejecting(best, name(best)))
	case meets && len(valid) == 1:
		return paragraph(fmt.Sprintf("Use %s, the only configuration without invalid runs.", w.label(&w.Rows[best])), w.rejecting(best, name(best)))
	case meets && w.equal(valid):
		return paragraph(fmt.Sprintf("No difference: with every seed, %s have the same metrics.", w.competitors(valid)), w.rejecting(best, "each"), invalid)
	case w.tied(valid):
		if text, best = w.tie(valid, name); best < 0 {
			return paragraph(text, w.rejecting(valid[0], name(valid[0])), invalid)
		}
	default:
		text = w.winner(valid, name)
	}
	rivals := slices.DeleteFunc(slices.Clone(valid), func(i int) bool { return w.Goal.beyond(&w.Rows[i]) > 0 })
	return paragraph(text, w.rejecting(best, name(best)), w.cost(best, rivals, w.Goal.figures(), name), invalid)
}

func (s Sweep) competitors(valid []int) string {
	if len(valid) < len(s.valid(s.made())) {
		return "the valid configurations without overload"
	}
	if slices.ContainsFunc(s.made(), func(i int) bool { return s.Rows[i].flaws() == 1 && !slices.Contains(valid, i) }) {
		return "the configurations without findings"
	}
	if len(valid) < len(s.made()) {
		return "the valid configurations"
	}
	return "all configurations"
}

// winner names the first of the valid rows and the runner-up, and says how certain their order is.
func (w *writer) winner(valid []int, name func(row int) string) string {
	standings, seeds := w.Standings()
	first, best, objective := valid[0], &w.Rows[valid[0]], w.Goal.Objective
	text := superlative(objective)
	switch {
	case w.Goal.beyond(best) > 0:
		_, bounds, _ := strings.Cut(w.Goal.String(), ", ")
		text = fmt.Sprintf("No configuration meets %s. The closest", bounds)
		if len(valid) < len(w.made()) {
			text = strings.Replace(text, "No configuration", "None of "+w.competitors(valid), 1)
		}
	case w.Goal.Bounds != nil:
		text = fmt.Sprintf("Best for %s", w.Goal)
	}
	text += fmt.Sprintf(": %s, with %s", w.label(best), w.quote(first, objective))
	next := 1
	for next < len(valid) && standings[valid[next]].Last == 1 && w.worseBy(w.extremes(valid[:next+1], objective)) < matters {
		next++
	}
	if next > 1 {
		text += fmt.Sprintf(", tied with %d more", next-1)
	}
	sentences := []string{text + "."}
	if w.Goal.beyond(best) > 0 {
		sentences = append(sentences, "It "+w.misses(first)+".")
	}
	if doubt := w.doubt(valid, name); doubt != "" {
		return paragraph(append(sentences, doubt)...)
	}
	if next < len(valid) {
		result := "has " + w.quote(valid[next], objective)
		if w.Goal.beyond(&w.Rows[valid[next]]) > 0 {
			result = w.misses(valid[next])
		}
		sentences = append(sentences, fmt.Sprintf("The runner-up, %s, %s.", name(valid[next]), result))
	}
	if standings[first].Last > 1 || best.Runs == 1 {
		sentences = append(sentences, fmt.Sprintf("With %s, this is not certain.", report.Plural(best.Runs, "seed", "seeds")))
	}
	if seeds > 0 {
		sentences = append(sentences, fmt.Sprintf("About %d seeds would settle the ranking (set --seeds, or a time limit with --budget).", seeds))
	}
	return paragraph(sentences...)
}

// doubt returns a warning if the best row keeps a bound only by less than the seeds vary, and names the best row that
// surely keeps all bounds. Otherwise, it returns the empty string.
func (w *writer) doubt(valid []int, name func(row int) string) string {
	unsure := func(r *Row) int {
		return slices.IndexFunc(w.Goal.Bounds, func(b Bound) bool { return b.surely(r) <= 0 && !b.room(r).same() })
	}
	best := &w.Rows[valid[0]]
	if w.Goal.beyond(best) > 0 || unsure(best) < 0 {
		return ""
	}
	b := w.Goal.Bounds[unsure(best)]
	text := fmt.Sprintf("It met %s with %s, but more --seeds are needed to confirm that.", b, w.quote(valid[0], b.Figure))
	for _, i := range valid[1:] {
		if r := &w.Rows[i]; w.Goal.beyond(r) == 0 && unsure(r) < 0 {
			return text + fmt.Sprintf(" If they do not, fall back to %s, with %s.", name(i), w.quote(i, w.Goal.Objective))
		}
	}
	return text + " No configuration is certain to meet the bounds."
}

// tied reports whether the goal cannot distinguish the valid rows. That applies to runs with real processes, where
// noise would otherwise pick a winner. It also applies to simulated runs that do not differ at all, or that have the
// same objective but differ in rejected messages.
func (s Sweep) tied(valid []int) bool {
	objective, best := s.Goal.Objective, &s.Rows[valid[0]]
	standings, _ := s.Standings()
	differing, level := s.differingAmong(valid), true
	for _, i := range valid {
		if s.Goal.beyond(&s.Rows[i]) > 0 || standings[i].First > 1 {
			return false
		}
		level = level && change(best, &s.Rows[i], objective).same()
	}
	spread := s.worseBy(s.extremes(valid, objective))
	if spread >= large && !s.onProcesses() || slices.Contains(differing, objective) {
		return false
	}
	return s.onProcesses() || level && slices.Contains(differing, RefusedMessages) || len(differing) == 0 && best.Runs > 1 && spread < matters
}

// tie describes rows that are [Sweep.tied], and returns the row that it favours, or -1. That is the row that looks best
// by the objective, or else the best row in the most important metric in which they clearly differ.
func (w *writer) tie(valid []int, name func(row int) string) (text string, best int) {
	objective, differing := w.Goal.Objective, w.differingAmong(valid)
	if hint := w.unproven(valid, []Figure{objective}, matters, name); hint != "" {
		return fmt.Sprintf("No clear difference with %s. %s", report.Plural(w.Rows[valid[0]].Runs, "seed", "seeds"), hint), valid[0]
	}
	for _, f := range w.comparable() {
		if c := w.extremes(valid, f); slices.Contains(differing, f) && w.worseBy(c) > 1 {
			return fmt.Sprintf("No difference found in %s. %s: %s, with %s, compared to %s with %s.", objective.label(), superlative(f),
				w.label(&w.Rows[c.other]), w.quote(c.other, f), w.quote(c.row, f), name(c.row)), c.other
		}
	}
	text = fmt.Sprintf("No clear difference between %s, with %s.", strings.Replace(w.competitors(valid), "all", "the", 1), report.Plural(w.Rows[valid[0]].Runs, "seed", "seeds"))
	return paragraph(text, w.unproven(valid, w.comparable(), large, name)), -1
}

// equal reports whether the rows have identical metrics for every seed.
func (s Sweep) equal(rows []int) bool {
	for _, i := range rows[1:] {
		for _, f := range s.measured() {
			if c := change(&s.Rows[rows[0]], &s.Rows[i], f); c.n > 0 && !c.same() {
				return false
			}
		}
	}
	return true
}

func superlative(f Figure) string {
	if about[f].rises {
		return "Most " + f.label()
	}
	if f == MessagesPerOp || f == bytesPerOp || f.bursty() {
		return "Fewest " + f.label()
	}
	if f == CPUPerThousand {
		return "Least " + f.noun()
	}
	return "Lowest " + f.label()
}
