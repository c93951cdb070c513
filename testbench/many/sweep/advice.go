package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"eddy/internal/actorkit/overrides"
	"eddy/workload/report"
)

// groupsAdvised limits the number of groups for which the headline recommends a setting.
const groupsAdvised = 4

// advice returns the headline of a sweep that compares actor settings. If the rows also differ in other flags, the
// headline has a line for each combination of them. If those are protocol settings, it first names the best one.
func (w *writer) advice(all []preference) string {
	if len(all) == 1 {
		return w.recommend(&all[0])
	}
	var lines []string
	isProtocol := func(a Axis) bool { return a.Flag == "bin" || !a.OfTest && !a.ofActors() && !a.ofServiceTime() }
	if slices.ContainsFunc(w.Axes, isProtocol) {
		winners := writer{Sweep: Sweep{Axes: w.Axes, Goal: w.Goal, Looks: w.Looks}}
		for _, p := range all {
			r := w.Rows[p.order[0]]
			r.Values = slices.Clone(r.Values)
			for a, axis := range w.Axes {
				if axis.ofActors() { // The following lines name the actor settings.
					r.Values[a] = NotApplicable
				}
			}
			winners.Rows = append(winners.Rows, r)
		}
		lines = append(lines, winners.byGoal())
		w.quoted = append(w.quoted, winners.quoted...)
	}
	all = slices.DeleteFunc(slices.Clone(all), func(p preference) bool { return len(p.order) < 2 })
	for _, p := range all[:min(len(all), groupsAdvised)] {
		_, others := w.split(&w.Rows[p.order[0]])
		lines = append(lines, fmt.Sprintf("For %s: %s", cmp.Or(others, "the default flags"), w.recommend(&p)))
	}
	if more := len(all) - groupsAdvised; more > 0 {
		lines = append(lines, fmt.Sprintf("The table ranks the settings for %d more combinations of flags.", more))
	}
	return strings.Join(lines, "\n")
}

// recommend returns a recommendation of which row of a group to use, and why.
func (w *writer) recommend(p *preference) string {
	valid, best, names := w.valid(p.order), p.order[0], w.namesIn(p.order)
	if len(valid) == 0 {
		return allInvalid
	}
	tied := slices.DeleteFunc(slices.Clone(valid), func(i int) bool { return p.rank[i] > 1 })
	var sentences []string
	var cost, caveat string
	flawed := w.flawed(p.order, names.short)
	switch {
	case len(tied) == len(p.order) && !p.effective():
		sentences = append(sentences, w.noEffect(p), flawed)
	case len(tied) == len(p.order):
		sentences = append(sentences, w.noDifference(p, names), flawed)
	case len(tied) == len(valid) && p.effective() && w.unproven(tied, w.comparable(), large, names.short) != "":
		sentences = append(sentences, flawed, "No clear difference between the other settings.", w.unproven(tied, w.comparable(), large, names.short))
	default:
		rest := valid[len(tied):]
		if p.effective() {
			cost = w.cost(best, valid[1:], nil, names.short)
		}
		sentences = append(sentences, "Use "+w.choice(best, names)+".", flawed)
		if len(rest) > 0 {
			sentences = append(sentences, fmt.Sprintf("With %s, %s.", names.short(rest[0]), w.drawbacks(p, rest[0], cost == "")))
		}
		sentences = append(sentences, cost, w.equals(p, valid, tied, names))
		if !slices.ContainsFunc(p.order, func(i int) bool { return w.departures(i) == 0 }) {
			caveat = "The program's default may be as good: no row is known to have it."
		}
		if p.varied[keyOverflow] && p.varied[keyMailbox] && !w.Rows[best].rejects() {
			sentences = append(sentences, "The overflow policy has no effect while no mailbox overflows.")
		}
	}
	if p.varied[keyOnDemand] && !p.processes {
		sentences = append(sentences, "The simulator has no goroutines, so on-demand has no effect there; compare it with --engine builtin.")
	}
	if slices.ContainsFunc(p.order, func(i int) bool { return w.Rows[i].Failed == 0 && !w.Rows[i].rejects() }) {
		sentences = append(sentences, w.rejecting(best, names.short(best)))
	} else {
		w.quoted = append(w.quoted, RefusedMessages)
		sentences = append(sentences, "Every valid setting rejected or dropped messages.")
		if p.varied[keyMailbox] && cost == "" && w.Rows[best].overflows() && best == slices.MaxFunc(p.order, w.simpler) {
			sentences = append(sentences, "Try larger mailboxes.")
		}
	}
	sentences = append(sentences, caveat)
	if w.Goal.beyond(&w.Rows[best]) > 0 {
		sentences = append(sentences, fmt.Sprintf("With %s, the cluster %s.", names.short(best), w.misses(best)))
	}
	return paragraph(sentences...)
}

// choice names a row that is recommended.
func (w *writer) choice(row int, names rowNames) string {
	if settings, _ := w.split(&w.Rows[row]); len(settings) > 0 && w.departures(row) == 0 {
		return names.full(row) + ", which is the default"
	}
	return names.full(row)
}

// equals returns a sentence about a valid row that may overflow less than the first one, or else about the rows that
// share the rank of the first one. It returns "" if there are none.
func (w *writer) equals(p *preference, valid, tied []int, names rowNames) string {
	looksBetter := func(f Figure, row int) string {
		w.quoted = append(w.quoted, f)
		return fmt.Sprintf("In %s, %s looks better; more --seeds would tell.", f.noun(), names.short(row))
	}
	if rival := w.extremes(valid, RefusedMessages).other; w.worseBy(comparison{tied[0], rival, RefusedMessages}) >= matters && !w.missesSurely(rival) {
		return looksBetter(RefusedMessages, rival)
	}
	if len(tied) < 2 {
		return ""
	}
	for _, f := range w.comparable() {
		if rival := w.extremes(tied, f).other; p.effective() && w.worseBy(comparison{tied[0], rival, f}) >= large {
			return looksBetter(f, rival)
		}
	}
	return names.noBetter(tied[1:])
}

// noEffect explains why the settings of a group cannot have made a difference.
func (s Sweep) noEffect(p *preference) string {
	if !p.light() {
		return "No difference."
	}
	mailbox, held := "mailbox", "a waiting message"
	if p.pattern != overrides.Everything {
		mailbox = "mailbox of " + p.pattern
	}
	if p.deepest > 0 {
		held = "more than " + report.Plural(p.deepest, "message", "messages")
	}
	fact := fmt.Sprintf("no %s ever held %s.", mailbox, held)
	text := "No difference: the load was too light to tell the settings apart, because " + fact
	switch {
	case !p.varied[keyMailbox]:
		text = "No difference: no message was rejected or dropped, so the overflow policy never applied."
	case s.NeverFills:
		text = "No difference: the setting cannot have had any effect, because " + fact
	}
	switch {
	case !p.varied[keyMailbox] && s.HeavierCommand == "":
		return text + " Even in a full mailbox, it does not apply to input that waits for space."
	case s.NeverFills:
		return text + " A much heavier load did not change that."
	case s.HeavierCommand != "":
		return text + " This command fills the mailboxes:"
	case p.processes:
		return text + " Raise --rate and --concurrency."
	}
	return text + " Raise --rate and --concurrency, and add --service-time 2ms."
}

// noDifference describes a group whose settings were exercised, but share a rank.
func (w *writer) noDifference(p *preference, names rowNames) string {
	measured := []string{"latency"}
	if w.has(RefusedMessages) {
		measured = append(measured, w.overflowVerb(&w.Rows[p.order[0]])+" messages")
	}
	for _, f := range []Figure{CPUPerThousand, PeakMiB} {
		if w.has(f) {
			measured = append(measured, f.noun())
		}
	}
	runs, simplest := report.Plural(w.Rows[p.order[0]].Runs, "run", "runs"), w.choice(p.order[0], names)+"."
	filled := ""
	if p.varied[keyMailbox] && p.smallest > 0 && p.deepest > p.smallest {
		filled = fmt.Sprintf(", although up to %d messages were queued", p.deepest)
	}
	if hint := w.unproven(p.order, w.comparable(), large, names.short); hint != "" {
		if w.worseBy(comparison{p.order[0], w.extremes(p.order, RefusedMessages).other, RefusedMessages}) >= large {
			// To name the simplest setting would suggest the one that has lost more messages.
			return fmt.Sprintf("No clear difference with %s of each setting%s. %s", runs, filled, hint)
		}
		return fmt.Sprintf("No clear difference with %s of each setting%s. %s The simplest is %s", runs, filled, hint, simplest)
	}
	verdict := "No difference found"
	if w.worseBy(w.extremes(p.order, RefusedMessages)) > 1 {
		verdict = "No clear difference"
	}
	return fmt.Sprintf("%s in %s, with %s of each setting%s. Any of them will do; the simplest is %s", verdict, listed(measured, "or"), runs, filled, simplest)
}

// drawbacks explains why a valid row ranks below the best row of its group. It gives the criterion that separated them
// and, if more is set, the next metric in which the row is clearly worse.
func (w *writer) drawbacks(p *preference, row int, more bool) string {
	best := p.order[0]
	decisive := p.decisive[[2]int{row, best}]
	if decisive == byBounds {
		return "the cluster " + w.misses(row)
	}
	facts := []string{w.fact(comparison{row, best, decisive})}
	for _, f := range costs {
		if c := (comparison{row, best, f}); more && f != decisive && p.clear[c] && len(facts) < factsMax {
			facts = append(facts, w.fact(c))
		}
	}
	return listed(facts, "and")
}
