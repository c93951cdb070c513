package sweep

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"eddy/workload/report"
)

// Headline returns a summary of which configuration to use, why, and how certain the result is. It is empty if there is
// only one row.
func (s Sweep) Headline() string { return strings.TrimSpace(s.summary() + " " + s.HeavierCommand) }

// summary returns the headline without the command that may follow it.
func (s Sweep) summary() string {
	if preferences := s.preferences(); preferences != nil {
		return s.advice(preferences)
	}
	order := s.ranked()
	if text := s.unranked(); text != "" {
		return text
	}
	if len(order) < 2 {
		return ""
	}
	standings, seeds := s.Standings()
	best, objective := &s.Rows[order[0]], s.Goal.Objective
	if best.Failed > 0 {
		return "Every configuration has invalid runs."
	}
	if s.Rows[order[1]].Failed > 0 && s.Goal.beyond(best) == 0 {
		return fmt.Sprintf("Use %s, the only configuration without invalid runs.", s.label(best))
	}
	if s.equal(order) {
		return s.explainEqual()
	}
	if text, tied := s.tie(order); tied {
		return text
	}
	text := superlative(objective)
	switch {
	case s.Goal.beyond(best) > 0:
		_, bounds, _ := strings.Cut(s.Goal.String(), ", ")
		text = fmt.Sprintf("No configuration meets %s. The closest", bounds)
	case s.Goal.Bounds != nil:
		text = fmt.Sprintf("Best for %s", s.Goal)
	}
	text += fmt.Sprintf(": %s, with %s%s", s.label(best), number(best.typical(objective)), objective.unit())
	next := 1
	for next < len(order) && standings[order[next]].First == 1 && standings[order[next]].Last == 1 {
		next++
	}
	if next > 1 {
		text += fmt.Sprintf(", tied with %d more", next-1)
	}
	text += "."
	if s.Goal.beyond(best) > 0 {
		text += " It " + s.misses(best)
	}
	doubt := s.doubt(order)
	if doubt != "" {
		text += " " + doubt
	} else if next < len(order) {
		text += " " + s.behind(best, &s.Rows[order[next]], cmp.Or(s.namesIn(order).keyed(order[next]), s.label(&s.Rows[order[next]])))
	}
	if doubt == "" && standings[order[0]].Last > 1 || best.Runs == 1 {
		text += fmt.Sprintf(" With %s, this is not certain.", map[bool]string{true: "one seed", false: fmt.Sprintf("%d seeds", best.Runs)}[best.Runs == 1])
	}
	if seeds > 0 {
		text += fmt.Sprintf(" About %d seeds would settle the ranking (set --seeds, or a time limit with --budget).", seeds)
	}
	return text
}

// doubt returns a warning if the best row keeps a bound only by less than the seeds vary, and names the best row that
// surely keeps all bounds. Otherwise, it returns the empty string.
func (s Sweep) doubt(order []int) string {
	unsure := func(r *Row) int {
		return slices.IndexFunc(s.Goal.Bounds, func(b Bound) bool { return b.surely(r) <= 0 && !b.room(r).same() })
	}
	best := &s.Rows[order[0]]
	if s.Goal.beyond(best) > 0 || unsure(best) < 0 {
		return ""
	}
	b := s.Goal.Bounds[unsure(best)]
	text := fmt.Sprintf("However, it may miss %s: its result of %s is too close to the bound.", b, b.amount(best.typical(b.Figure)))
	for _, i := range order[1:] {
		if r := &s.Rows[i]; r.Failed == 0 && s.Goal.beyond(r) == 0 && unsure(r) < 0 {
			return text + fmt.Sprintf(" To be sure of meeting the bounds, use %s, with %s%s.", s.label(r), number(r.typical(s.Goal.Objective)), s.Goal.Objective.unit())
		}
	}
	return text + " No configuration is certain to meet the bounds."
}

// tie describes valid rows that the goal cannot distinguish, and names the most important metric in which they do
// differ. It applies to runs with real processes, where noise would otherwise pick a winner. It also applies to
// simulated runs that do not differ at all, or that have the same objective but differ in rejected messages.
func (s Sweep) tie(order []int) (text string, tied bool) {
	objective, best := s.Goal.Objective, &s.Rows[order[0]]
	standings, _ := s.Standings()
	differing, level, separated := s.differing(), true, false
	for _, i := range order {
		if s.Rows[i].Failed > 0 || s.Goal.beyond(&s.Rows[i]) > 0 {
			return "", false
		}
		if a, b := best.typical(objective), s.Rows[i].typical(objective); max(a, b) > 2*min(a, b) {
			return "", false // Too few seeds may leave this uncertain, but it is not a tie.
		}
		level, separated = level && compared(best, &s.Rows[i], objective).same(), separated || standings[i].First > 1
	}
	simulatedTie := level && slices.Contains(differing, RefusedMessages) || len(differing) == 0 && best.Runs > 1 && s.spread(objective) < matters
	if separated || slices.Contains(differing, objective) || !s.onProcesses() && !simulatedTie {
		return "", false
	}
	if len(differing) == 0 {
		return fmt.Sprintf("No difference found: %s cannot tell the configurations apart.", report.Plural(best.Runs, "seed", "seeds")), true
	}
	f, names := differing[0], s.namesIn(order)
	byValue := func(i, j int) int { return cmp.Compare(s.Rows[i].typical(f), s.Rows[j].typical(f)) }
	good, bad := slices.MinFunc(order, byValue), slices.MaxFunc(order, byValue)
	if about[f].rises {
		good, bad = bad, good
	}
	return fmt.Sprintf("No difference found in %s. %s: %s, with %s, compared to %s with %s.", objective.label(), superlative(f),
		names.full(good), f.amount(s.Rows[good].typical(f)), f.amount(s.Rows[bad].typical(f)), names.short(bad)), true
}

// behind explains why the runner-up is worse than the best row.
func (s Sweep) behind(best, next *Row, name string) string {
	text := fmt.Sprintf("The runner-up, %s, ", name)
	if next.Failed > 0 {
		return text + "has invalid runs."
	}
	if s.Goal.beyond(next) > 0 {
		return text + s.misses(next)
	}
	c := compared(best, next, s.Goal.Objective)
	switch {
	case c.same():
		return text + fmt.Sprintf("has the same %s.", s.Goal.Objective.label())
	case c.alike(chance):
		return text + fmt.Sprintf("has the same %s, within 1 %%.", s.Goal.Objective.label())
	}
	return text + fmt.Sprintf("has %s times the winner's %s.", c, s.Goal.Objective.label()) + apart(best, next)
}

func (s Sweep) misses(r *Row) string {
	b := s.Goal.missed(r)
	return fmt.Sprintf("misses %s with %s%s.", b, number(r.typical(b.Figure)), b.unit())
}

// apart names the message type that accounts for most of the additional messages that next sends compared with best. It
// returns "" if there is no such type. Different strategies may use different names for equivalent messages, so both
// rows must send the type, and its difference must not be much larger than the total difference.
func apart(best, next *Row) string {
	less, more, kind := best.perOp(), next.perOp(), ""
	for _, k := range slices.Sorted(maps.Keys(more)) {
		if kind == "" || more[k]-less[k] > more[kind]-less[kind] {
			kind = k
		}
	}
	whole := next.typical(MessagesPerOp) - best.typical(MessagesPerOp)
	if difference := more[kind] - less[kind]; less[kind] == 0 || len(more) == 1 || whole < next.typical(MessagesPerOp)/10 ||
		difference < whole/2 || difference > 1.25*whole {
		return ""
	}
	return fmt.Sprintf(" Most of the difference is in %s messages: %s per op, including replies, compared to the winner's %s.",
		kind, number(toDigits(more[kind], 2)), number(toDigits(less[kind], 2)))
}

// equal reports whether all rows have identical metrics for every seed.
func (s Sweep) equal(order []int) bool {
	for _, i := range order[1:] {
		if s.Rows[i].Failed > 0 {
			return false
		}
		for _, f := range s.measured() {
			if c := compared(&s.Rows[order[0]], &s.Rows[i], f); c.n > 0 && !c.same() {
				return false
			}
		}
	}
	return true
}

func (s Sweep) explainEqual() string {
	const load = "--service-time"
	text := "No difference: with every seed, all configurations have the same metrics."
	loaded := slices.ContainsFunc(s.Command, func(arg string) bool { return strings.Contains(arg, load[2:]) })
	if r := &s.Rows[s.made()[0]]; r.Figures[DeepestMailbox].N > 0 && r.typical(RefusedMessages) == 0 && !loaded {
		text += " Mailboxes never fill in virtual time; to compare the configurations under load, add " + load + " 2ms."
	}
	return text
}

func superlative(f Figure) string {
	if about[f].rises {
		return "Most " + f.label()
	}
	if f == MessagesPerOp || f == bytesPerOp || f == RefusedMessages {
		return "Fewest " + f.label()
	}
	if f == CPUPerThousand {
		return "Least " + f.noun()
	}
	return "Lowest " + f.label()
}
