package sweep

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"eddy/workload/report"
)

// Headline says which configuration won, by how much and how sure that is. It is empty for a single row.
func (s Sweep) Headline() string {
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
	if next < len(order) {
		text += " " + s.behind(best, &s.Rows[order[next]])
	}
	if standings[order[0]].Last > 1 || best.Runs == 1 {
		text += fmt.Sprintf(" With %s, this is not certain.", map[bool]string{true: "one seed", false: fmt.Sprintf("%d seeds", best.Runs)}[best.Runs == 1])
	}
	if seeds > 0 {
		text += fmt.Sprintf(" About %d seeds would decide all ranks (set --seeds, or a time limit with --budget).", seeds)
	}
	return text
}

// differing returns the figures in which some two rows surely differ. The probability that any of them is listed by
// chance is at most 5 %.
func (s Sweep) differing() (all []Figure) {
	rows, lowest := s.made(), make(map[Figure]float64)
	var chances []float64
	for _, f := range s.measured() {
		lowest[f] = 1
		for n, i := range rows {
			for _, j := range rows[:n] {
				if c := compared(&s.Rows[i], &s.Rows[j], f); c.n > 0 && !c.same() && !c.alike(chance) {
					chances, lowest[f] = append(chances, c.chance()), min(lowest[f], c.chance())
				}
			}
		}
	}
	limit, _ := holm(chances, chance)
	return slices.DeleteFunc(s.measured(), func(f Figure) bool { return lowest[f] > limit })
}

// tie describes valid rows that cannot be told apart by the goal, and names the figures in which they do differ. It
// applies to runs of processes, whose noise would otherwise pick a winner, and to equal simulated runs of which some reject
// messages.
func (s Sweep) tie(order []int) (text string, tied bool) {
	objective, best := s.Goal.Objective, &s.Rows[order[0]]
	differing, level := s.differing(), true
	for _, i := range order {
		if s.Rows[i].Failed > 0 || s.Goal.beyond(&s.Rows[i]) > 0 {
			return "", false
		}
		if a, b := best.typical(objective), s.Rows[i].typical(objective); max(a, b) > 2*min(a, b) {
			return "", false // Too few seeds may leave this uncertain, but it is not a tie.
		}
		level = level && compared(best, &s.Rows[i], objective).same()
	}
	if processes := s.has(CPUPerThousand); slices.Contains(differing, objective) || !processes && !(level && slices.Contains(differing, RefusedMessages)) {
		return "", false
	}
	if len(differing) == 0 && !level {
		return fmt.Sprintf("No difference found: %s cannot tell the configurations apart.", report.Plural(best.Runs, "seed", "seeds")), true
	}
	text = fmt.Sprintf("No difference found in %s.", objective.label())
	for _, f := range differing {
		byValue := func(i, j int) int { return cmp.Compare(s.Rows[i].typical(f), s.Rows[j].typical(f)) }
		low, high := &s.Rows[slices.MinFunc(order, byValue)], &s.Rows[slices.MaxFunc(order, byValue)]
		text += fmt.Sprintf(" %s: %s%s with %s, %s with %s.", strings.ToUpper(f.label()[:1])+f.label()[1:],
			number(low.typical(f)), f.unit(), s.label(low), number(high.typical(f)), s.label(high))
	}
	return text, true
}

// behind says why the next row is worse than the best.
func (s Sweep) behind(best, next *Row) string {
	text := fmt.Sprintf("The runner-up, %s, ", s.label(next))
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

// apart names the type of message of which the next row sends more than the best, if that is most of their difference.
func apart(best, next *Row) string {
	less, more, kind := best.perOp(), next.perOp(), ""
	for _, k := range slices.Sorted(maps.Keys(more)) {
		if kind == "" || more[k]-less[k] > more[kind]-less[kind] {
			kind = k
		}
	}
	whole := next.typical(MessagesPerOp) - best.typical(MessagesPerOp)
	if difference := more[kind] - less[kind]; kind == "" || whole < next.typical(MessagesPerOp)/10 || difference < whole/2 {
		return ""
	}
	return fmt.Sprintf(" Most of the difference is in %s messages: %s per op, including replies, against the winner's %s.",
		kind, number(toDigits(more[kind], 2)), number(toDigits(less[kind], 2)))
}

// equal reports whether all rows measured the same with every seed.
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
	if f == MessagesPerOp {
		return "Fewest " + f.label()
	}
	return "Lowest " + f.label()
}
