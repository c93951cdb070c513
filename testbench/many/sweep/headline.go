package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"eddy/internal/actorkit/overrides"
	"eddy/workload/report"
)

// Headline returns a summary of which configuration to use, why, and how certain the result is. It is empty if there is
// only one row.
func (s Sweep) Headline() string {
	text, _ := s.rank().summary()
	return strings.TrimSpace(text + " " + s.HeavierCommand)
}

// groupsAdvised limits the number of groups for which the headline recommends a setting.
const groupsAdvised = 4

// summary returns the headline without the command that may follow it, and the metrics that it quotes. If there are
// several groups, the headline has a line for each.
func (r *ranking) summary() (text string, quoted []Figure) {
	if text := r.unranked(); text != "" || len(r.order) < 2 {
		return text, nil
	}
	groups := slices.DeleteFunc(slices.Clone(r.groups), func(rows []int) bool { return len(rows) < 2 })
	var lines []string
	for _, order := range groups[:min(len(groups), groupsAdvised)] {
		w := writer{ranking: r, rows: order, valid: r.valid(order), first: order[0], names: r.namesIn(order)}
		line := w.conclusion()
		if len(r.groups) > 1 {
			line = fmt.Sprintf("For %s: %s", r.conditions(order[0]), line)
		}
		lines, quoted = append(lines, line), append(quoted, w.quoted...)
	}
	if len(groups) > groupsAdvised {
		lines = append(lines, "The table also ranks the settings for the other conditions.")
	}
	return strings.Join(lines, "\n"), distinct(quoted)
}

// conclusion returns the headline of a group.
func (w *writer) conclusion() string {
	isSetting := func(a int) bool { return !w.Axes[a].ofServiceTime() }
	switch {
	case len(w.valid) == 0:
		return "Every configuration has invalid runs."
	case !w.Goal.Chosen && len(w.names.differ) > 0 && !slices.ContainsFunc(w.names.differ, isSetting):
		return paragraph("There is no setting to recommend: service-time only sets how slow the simulated actors are.",
			fmt.Sprintf("To find a mailbox size for each time, add --vary '%s:mailbox=1,256'.", cmp.Or(w.names.pattern, "**")), w.flawed())
	}
	var tied, behind []int
	for _, i := range w.valid[1:] {
		if w.ties(i, w.first) {
			tied = append(tied, i)
		} else {
			behind = append(behind, i)
		}
	}
	// A goal orders the rows even without proof, but noise must not seem to have picked a winner.
	differs := len(w.valid) < len(w.rows) || slices.ContainsFunc(behind, func(i int) bool {
		c := comparison{i, w.first, w.Goal.Objective}
		return w.reasons[[2]int{i, w.first}].by != byGoal || w.clear(c) || !w.onProcesses() && !(w.worseBy(c) < large)
	})
	var sentences []string
	if !differs {
		sentences = []string{w.noDifference(), w.rival(tied), w.cost(behind), w.missing()}
	} else {
		sentences = []string{w.choice(behind), w.flawed(), w.runnerUp(behind), w.uncertainty(behind), w.cost(behind), cmp.Or(w.rival(tied), w.names.noBetter(tied))}
	}
	return paragraph(slices.Concat(sentences, []string{w.unconfirmed(), w.losses()}, w.actorNotes(differs))...)
}

// choice names the first row. It claims the best value of the objective only if no valid row has a better one.
func (w *writer) choice(behind []int) string {
	objective, name := w.Goal.Objective, cmp.Or(w.names.full(w.first), w.label(&w.Rows[w.first]))
	if settings, _ := w.split(&w.Rows[w.first]); len(settings) > 0 && w.departures(w.first) == 0 && !w.hasGoal(w.rows) {
		name += ", which is the default"
	}
	extremes := w.extremes(w.valid, objective)
	decides := len(behind) > 0 && w.reasons[[2]int{behind[0], w.first}].by == byGoal
	switch {
	case w.missing() != "":
		return w.missing()
	case decides && w.Goal.Bounds == nil && w.worseBy(comparison{w.first, extremes.other, objective}) <= 1:
		return fmt.Sprintf("%s: %s, with %s.", superlative(objective), name, w.quote(w.first, objective))
	case w.hasGoal(w.rows) && len(w.valid) > 1 && (decides || w.Goal.Bounds != nil || w.Goal.Chosen):
		return fmt.Sprintf("Best for %s: %s, with %s.", w.Goal, name, w.quote(w.first, objective))
	case !slices.ContainsFunc(w.names.differ, func(a int) bool { return !w.Axes[a].isCondition() }):
		return "The results are best with " + name + "." // A condition of the test is not a setting to use.
	}
	return "Use " + name + "."
}

// missing returns a sentence if the first row misses a bound, and therefore all valid rows do.
func (w *writer) missing() string {
	if w.Goal.beyond(&w.Rows[w.first]) == 0 {
		return ""
	}
	_, bounds, _ := strings.Cut(w.Goal.String(), ", ")
	none := "No configuration"
	if len(w.valid) < len(w.rows) {
		none = "No correct configuration"
	}
	return fmt.Sprintf("%s meets %s. The closest, %s, %s.", none, bounds, w.names.keyed(w.first), w.misses(w.first))
}

// runnerUp says why the first of the rows is behind. It also explains a row that looks best by the objective, but is
// behind because it served fewer requests.
func (w *writer) runnerUp(behind []int) string {
	if len(behind) == 0 {
		return ""
	}
	rows := []int{behind[0]}
	if best := w.extremes(w.valid, w.Goal.Objective).other; w.hasGoal(w.rows) && w.reasons[[2]int{best, w.first}] == (reason{by: w.unserved()}) {
		rows = slices.Compact(append(rows, best))
	}
	var sentences []string
	for _, i := range rows {
		f, _ := w.deciding(i, w.first)
		switch by := w.reasons[[2]int{i, w.first}].by; {
		case by == byBounds:
			sentences = append(sentences, fmt.Sprintf("With %s, the cluster %s.", w.names.keyed(i), w.misses(i)))
		case by == byGoal && i == w.rows[1]:
			sentences = append(sentences, fmt.Sprintf("The runner-up, %s, has %s.", w.names.keyed(i), w.quote(i, f)))
		default:
			sentences = append(sentences, fmt.Sprintf("With %s, %s.", w.names.keyed(i), w.fact(comparison{i, w.first, f})))
		}
	}
	return paragraph(sentences...)
}

// uncertainty returns a warning if more seeds may place one of the rows before the first. If the first row may miss a
// bound, it names the best row that surely meets all bounds.
func (w *writer) uncertainty(behind []int) string {
	unsure := func(row int) int {
		return slices.IndexFunc(w.Goal.Bounds, func(b Bound) bool { return b.surely(&w.Rows[row]) <= 0 })
	}
	if w.Goal.beyond(&w.Rows[w.first]) == 0 && unsure(w.first) >= 0 && w.unconfirmed() == "" {
		b := w.Goal.Bounds[unsure(w.first)]
		text := fmt.Sprintf("With %s, it is close to %s, so more --seeds are needed.", w.quote(w.first, b.Figure), b)
		if n := slices.IndexFunc(w.valid, func(i int) bool { return unsure(i) < 0 }); n >= 0 {
			return text + fmt.Sprintf(" If it misses the bound, fall back to %s.", w.names.keyed(w.valid[n]))
		}
		return text + " No configuration is certain to meet the bounds."
	}
	if runs := w.Rows[w.first].Runs; slices.ContainsFunc(behind, func(i int) bool { f, _ := w.doubt(i, w.first); return f != settled || runs == 1 }) {
		return "With " + w.runs() + ", this is not certain."
	}
	return ""
}

// runs returns a phrase such as "5 runs of each configuration".
func (w *writer) runs() string {
	runs := w.Rows[w.first].Runs
	if slices.ContainsFunc(w.rows, func(i int) bool { return w.Rows[i].Runs != runs }) {
		return "these runs"
	}
	return report.Plural(runs, "run", "runs") + " of each configuration"
}

// unconfirmed returns a warning if the first row meets a bound only by a lower bound of the metric.
func (w *writer) unconfirmed() string {
	for _, b := range w.Goal.Bounds {
		if r := &w.Rows[w.first]; r.isLowerBound(b.Figure) && !b.Above && w.Goal.beyond(r) == 0 {
			return fmt.Sprintf("The %s was %s. That is only a lower bound, so it cannot confirm %s.", b.noun(), w.quote(w.first, b.Figure), b)
		}
	}
	return ""
}

// noDifference describes a group in which no row is clearly behind the first.
func (w *writer) noDifference() string {
	if w.idle[w.first] {
		return w.noEffect(w.exercised(w.rows))
	}
	if w.equal(w.rows) {
		return "No difference: with every seed, all configurations have the same metrics."
	}
	in := ""
	if slices.ContainsFunc(w.rows[1:], func(i int) bool { return !w.ties(i, w.first) }) { // Other metrics may differ.
		in = " in the " + w.Goal.Objective.noun()
	}
	text := fmt.Sprintf("No clear difference%s with %s.", in, w.runs())
	for _, i := range w.rows[1:] {
		if f, suggested := w.deciding(i, w.first); suggested {
			return text + fmt.Sprintf(" In %s, %s looks best, with %s against %s; more --seeds would tell.",
				f.noun(), w.names.keyed(w.first), w.quote(w.first, f), w.quote(i, f))
		}
	}
	return text + " The simplest is " + cmp.Or(w.names.full(w.first), "the first") + "."
}

// rival returns a sentence about a tied row that may be much better than the first one, or "" if there is none.
func (w *writer) rival(tied []int) string {
	for _, f := range w.metrics() {
		for _, i := range tied {
			if !w.idle[i] && w.worseBy(comparison{w.first, i, f}) >= large {
				return fmt.Sprintf("In %s, %s looks better, with %s against %s.", f.noun(), w.names.keyed(i), w.quote(i, f), w.quote(w.first, f))
			}
		}
	}
	return ""
}

// noEffect explains why the settings of a group cannot have made a difference.
func (s Sweep) noEffect(e exercise) string {
	if !e.light() {
		return "No difference."
	}
	fact := "no mailbox ever filled."
	if e.pattern != overrides.Everything {
		fact = "no mailbox of " + e.pattern + " ever filled."
	}
	text := "No difference: the load was too light to tell the settings apart, because " + fact
	switch {
	case !e.varied[keyMailbox]:
		text = "No difference: no message was rejected or dropped, so the overflow policy never applied."
	case s.NeverFills:
		text = "No difference: the setting cannot have had any effect, because " + fact
	}
	switch {
	case !e.varied[keyMailbox] && s.HeavierCommand == "":
		return text + " Even in a full mailbox, it does not apply to input that waits for space."
	case s.NeverFills:
		return text + " A much heavier load did not change that."
	case s.HeavierCommand != "":
		return text + " This command fills the mailboxes:"
	case e.processes:
		return text + " Raise --rate and --concurrency."
	}
	return text + " Raise --rate and --concurrency, and add a --service-time."
}

// actorNotes returns the remarks that apply only to actor settings. recommends is set if the headline recommends a row.
func (w *writer) actorNotes(recommends bool) (notes []string) {
	e, first := w.exercised(w.rows), &w.Rows[w.first]
	if e.varied[keyOnDemand] && !e.processes {
		notes = append(notes, "The simulator has no goroutines, so on-demand has no effect there; compare it with --engine builtin.")
	}
	if e.varied[keyShards] {
		notes = append(notes, w.shardsNote(recommends))
	}
	if !recommends || w.hasGoal(w.rows) {
		return notes
	}
	if e.varied[keyOverflow] && e.varied[keyMailbox] && !first.rejects() {
		notes = append(notes, "The overflow policy has no effect while no mailbox overflows.")
	}
	if e.varied[keyMailbox] && first.overflows() && w.first == slices.MaxFunc(w.rows, w.simpler) {
		notes = append(notes, "Try larger mailboxes.")
	}
	if !slices.ContainsFunc(w.rows, func(i int) bool { return w.departures(i) == 0 }) {
		notes = append(notes, "The program's default may be as good: no row is known to have it.")
	}
	return notes
}

// equal reports whether the rows have identical metrics for every seed.
func (s Sweep) equal(rows []int) bool {
	for _, f := range s.measured() {
		for _, i := range rows[1:] {
			if c := change(&s.Rows[rows[0]], &s.Rows[i], f); c.n > 0 && !c.same() {
				return false
			}
		}
	}
	return true
}

func superlative(f Figure) string {
	switch {
	case about[f].rises:
		return "Most " + f.label()
	case f == MessagesPerOp || f == bytesPerOp || f.countsLosses():
		return "Fewest " + f.label()
	case f == CPUPerThousand:
		return "Least " + f.noun()
	}
	return "Lowest " + f.label()
}
