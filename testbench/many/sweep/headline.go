package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"eddy/internal/actorkit/overrides"
	"eddy/workload/report"
)

// Headline says which configuration is clearly the best and why, in which case it begins with "Use". Otherwise it says
// which rows the first one beats, and which it does not. If the first row only just meets a bound on a simulated
// latency, it ends with the best row that has a margin. It is empty if there is only one row.
func (s Sweep) Headline() string {
	text, _ := s.rank().summary()
	return strings.TrimSpace(s.caution() + text + " " + s.HeavierCommand)
}

// caution returns the sentence that precedes the headline of a sweep that is in doubt, or "".
func (s Sweep) caution() string {
	if s.Doubt == "" {
		return ""
	}
	return "Caution: " + report.OneLine(s.Doubt) + ". "
}

// These constants limit a headline. Only a verdict with its reason and reservations may need more lines. A row with a
// longer name is called by its position in the table.
const (
	headlineLines = 4
	headlineName  = 50
)

func fits(headline string) bool { return strings.Count(wrapped(headline, ""), "\n") <= headlineLines }

// summary returns the headline without the command that may follow it, and a record of its content. If there are
// several groups, the headline has a line for each.
func (r *ranking) summary() (text string, all said) {
	if text := r.unranked(); text != "" || len(r.order) < 2 {
		return text, all
	}

	var lines []string
	for _, order := range r.groups {
		if len(order) < 2 {
			continue
		}

		names := r.namesIn(order)
		w := writer{
			ranking: r,
			rows:    names.withoutRepeats(order),
			first:   order[0],
			names:   names,
			brief:   len(r.groups) > 1,
		}
		lines = append(lines, w.line())

		all.quoted = distinct(append(all.quoted, w.quoted...))
		all.misses = append(all.misses, w.misses...)
		all.narrow = append(all.narrow, w.narrow...)
	}
	return strings.Join(lines, "\n"), all
}

// said records the content of a headline, so that the table can show its metrics, and the notes do not repeat it.
type said struct {
	quoted []Figure
	misses []int // the rows whose runs that missed a bound it has counted
	narrow []int // the rows whose narrow latencies it has listed
}

// writer composes the headline of a group.
type writer struct {
	*ranking
	rows  []int // best first
	first int
	names rowNames
	brief bool // only the first sentence is shown, on one line
	said
}

// line returns the headline of the group: the verdict, and the remarks that fit.
func (w *writer) line() string {
	sentences := slices.DeleteFunc(w.sentences(), func(text string) bool { return text == "" })
	line := sentences[0]
	if w.brief {
		line = w.groupName() + ": " + line
		sentences = sentences[:1]
	}

	for _, next := range sentences[1:] { // The table and its notes have whatever does not fit.
		if fits(line + " " + next) {
			line += " " + next
		}
	}

	if w.HeavierCommand == "" { // Otherwise the line introduces that command.
		line = joined(line, w.margin())
	}
	return line
}

// groupName returns the conditions that the rows of the group share.
func (w *writer) groupName() string {
	names := rowNames{of: w.Sweep}
	for a, axis := range w.Axes {
		if axis.isCondition() {
			names.differ = append(names.differ, a)
		}
	}
	return asSubject(names.owned(w.first))
}

// sentences returns the verdict, which is always shown, followed by remarks, the most important one first.
func (w *writer) sentences() []string {
	n := 1 // The best rows are the leading ones of which none is behind another.
	for n < len(w.rows) && !slices.ContainsFunc(w.rows[:n], func(i int) bool { return !w.ties(w.rows[n], i) }) {
		n++
	}
	tied := w.rows[:n]
	behind := slices.DeleteFunc(slices.Clone(w.rows), func(i int) bool { return w.ties(i, w.first) })

	isSetting := func(a int) bool { return !w.Axes[a].ofServiceTime() }
	tiesAndMeetsGoal := func(i int) bool { return w.ties(i, w.first) && w.Goal.isMetBy(&w.Rows[i]) }
	switch {
	case w.Rows[w.first].Failed > 0:
		return []string{"Every configuration has invalid runs."}
	case !w.Goal.Chosen && len(w.names.differ) > 0 && !slices.ContainsFunc(w.names.differ, isSetting):
		pattern := cmp.Or(w.names.pattern, "**")
		return []string{
			"There is no setting to recommend: service-time only sets how slow the simulated actors are.",
			fmt.Sprintf("To find a mailbox size for each time, add --vary '%s:mailbox=1,256'.", pattern),
		}
	case !slices.ContainsFunc(w.rows, tiesAndMeetsGoal):
		return []string{joined(w.noneMeets(), w.missed(w.first))}
	}

	all := w.recommendation(tied, behind)
	all[0] = joined(w.missed(w.first), all[0]) // A goal may have replaced a target with a looser bound.
	return all
}

// noneMeets returns the verdict if no correct row meets the goal.
func (w *writer) noneMeets() string {
	_, bounds, _ := strings.Cut(w.Goal.String(), ", ")
	if !w.Goal.Chosen && len(w.Goal.Shown) > 0 {
		bounds = "all targets"
	}
	if w.Rows[w.rows[len(w.rows)-1]].flaws() > 0 {
		return "No correct configuration meets " + bounds + "."
	}
	return "No configuration meets " + bounds + "."
}

// recommendation is like sentences if one of the best rows meets the goal.
func (w *writer) recommendation(tied, behind []int) []string {
	switch {
	case w.idle[w.first] && len(behind) == 0 && !w.brief:
		all := w.noEffect()
		all[0] = joined(w.missedRuns(tied), all[0]) // The verdict comes last, because it may introduce a command.
		return all
	case len(tied) > 1:
		return w.tie(tied, behind)
	}

	verdict := "Use " + w.choice()
	if !w.hasChoice() {
		verdict = "The results are best with " + w.choice()
	}
	if f, ok := w.deciding(behind[0], w.first); ok && w.brief {
		verdict += fmt.Sprintf(" (%s: %s against %s)", f.label(), w.quote(w.first, f), w.quote(behind[0], f))
	}

	if w.brief {
		return []string{joined(verdict+".", w.missedRuns(tied))}
	}
	verdict = joined(verdict+".", w.against(behind[0]), w.missedRuns(tied), w.uncertainty())
	return []string{verdict, w.shortfall(), w.losses()}
}

// joined joins the sentences that are not empty.
func joined(sentences ...string) string {
	return strings.Join(slices.DeleteFunc(sentences, func(text string) bool { return text == "" }), " ")
}

// name returns the flags in which a row differs from the others.
func (w *writer) name(row int) string { return w.nameBy(w.names, row) }

// rivalName returns the flags in which a row differs from the first row.
func (w *writer) rivalName(row int) string {
	names := w.names
	names.differ = w.namesIn([]int{w.first, row}).differ
	return w.nameBy(names, row)
}

func (w *writer) nameBy(names rowNames, row int) string {
	if name := report.OneLine(names.owned(row)); name != "" && len(name) <= headlineName {
		return name
	}
	return fmt.Sprint("row ", slices.Index(w.order, row)+1)
}

// others returns the names of some rows, or their number if the names are too long.
func (w *writer) others(rows []int) string {
	var names []string
	for _, i := range rows {
		names = append(names, w.name(i))
	}
	if text := listed(names, "and"); len(text) <= headlineName {
		return text
	}
	return fmt.Sprint(len(rows), " other rows")
}

// choice returns the name of the first row with its owner and its implied settings, and says whether it is the default.
func (w *writer) choice() string {
	name := w.name(w.first)
	if full := report.OneLine(w.names.full(w.first)); !w.brief && full != "" && len(full) <= headlineName {
		name = full
	}

	major, _ := w.implied()
	implied := w.unstated(&w.Rows[w.first], major)
	if implied != "" && len(implied) <= tableWidth && !w.brief {
		name += " (" + report.OneLine(implied) + ")"
	}

	if w.isDefault(w.first) && !strings.HasPrefix(name, "the default") && !w.brief {
		name += ", which is the default"
	}
	return name
}

// tie is like sentences if several rows tie for the first place. It begins with the rows that are certainly behind.
func (w *writer) tie(tied, behind []int) []string {
	isOpen := func(i int) bool {
		_, doubted := w.doubt(i, w.first)
		return doubted
	}
	doubted := slices.ContainsFunc(tied[1:], isOpen)
	remedy := ""
	if doubted {
		remedy = "To decide, add seeds with --budget."
	}

	verdict := joined(w.noDifference(tied, doubted), w.missedRuns(tied))
	behind = slices.DeleteFunc(behind, isOpen)
	if len(behind) > 0 && !w.brief {
		verdict = joined(w.beats(behind), w.against(behind[0]), verdict)
	}
	return []string{verdict, w.shortfall(), remedy, w.losses(), w.hint()}
}

// beats says that the first row is ahead of some others.
func (w *writer) beats(behind []int) string {
	return asSubject(w.name(w.first)) + " beats " + w.others(behind) + "."
}

// asSubject capitalizes the name of a row, unless it begins with a flag.
func asSubject(name string) string {
	if strings.HasPrefix(name, "the ") || strings.HasPrefix(name, "row ") {
		return capitalized(name)
	}
	return name
}

// noDifference returns the verdict on the rows that tie for the first place.
func (w *writer) noDifference(tied []int, doubted bool) string {
	text := "No difference that matters"
	if doubted || w.idle[w.first] {
		text = "No clear difference"
	}

	which := "any of these"
	if len(tied) == 2 {
		text += " between " + w.name(tied[0]) + " and " + w.name(tied[1])
		which = "either"
	} else if len(tied) < len(w.rows) {
		text += fmt.Sprintf(" among the best %d", len(tied))
	}
	text += " (" + w.values(tied) + ")"

	switch {
	case w.isDefault(w.first):
		text += "; keep " + w.choice()
	case slices.ContainsFunc(tied, func(i int) bool { return w.Goal.beyond(&w.Rows[i]) > 0 }):
		text += "; " + w.name(w.first) + " meets the bounds"
	case !slices.ContainsFunc(tied, func(i int) bool { return !w.Goal.failsChallenge(&w.Rows[i]) }):
		text += "; each misses a target in some runs"
	case w.hasChoice() && !doubted:
		text += "; use " + which
	}
	return text + "."
}

// hasChoice reports whether the rows differ in more than the conditions of the test, which are no settings to use.
func (w *writer) hasChoice() bool {
	return slices.ContainsFunc(w.names.differ, func(a int) bool { return !w.Axes[a].isCondition() })
}

// values quotes tied rows in the first metric that would order them if its difference were significant, or else in the
// first that differs at all. Of more than two rows, it quotes the range.
func (w *writer) values(tied []int) string {
	for _, mustMatter := range []bool{true, false} {
		for _, f := range w.deciders(tied) {
			byScore := func(i, j int) int { return cmp.Compare(w.score(i, f), w.score(j, f)) }
			ranked := slices.SortedFunc(slices.Values(tied), byScore)
			best := ranked[0]
			worst := ranked[len(ranked)-1]

			gap := w.worseBy(comparison{worst, best, f})
			differs := gap > 1+negligible // false if the gap is unknown
			isTooSmall := mustMatter && gap < w.threshold(f)
			switch {
			case !differs || isTooSmall:
			case len(tied) > 2:
				return f.noun() + ": " + w.quote(best, f) + " to " + w.quote(worst, f)
			default:
				return f.noun() + ": " + w.quote(tied[0], f) + " and " + w.quote(tied[1], f)
			}
		}
	}
	return "all ranked metrics are equal"
}

// against says what the first row gains over a row that is behind it, and at what cost. It follows a sentence about the
// first row, and names the rival last, so that no value seems to belong to the wrong row.
func (w *writer) against(rival int) string {
	r := &w.Rows[rival]
	name := w.rivalName(rival)
	runs := report.Plural(r.Runs, "run", "runs")
	reason, _ := w.reason(rival, w.first)
	gain, _ := w.metric(reason)

	switch {
	case reason.figure == byFlaws && r.Failed > 0:
		verb := "were"
		if r.Failed == 1 {
			verb = "was"
		}
		return fmt.Sprintf("With %s, %d of %s %s invalid.", name, r.Failed, runs, verb)
	case reason.figure == byFlaws:
		return fmt.Sprintf("It has no finding%s, compared with %s, where %d of %s had a finding.",
			w.cost(rival), name, len(r.Found), runs)
	case reason.figure == byRuns && w.Goal.misses(r) == nil: // The sweep was read without its single runs.
		return w.missed(rival)
	case reason.figure == byRuns:
		w.misses = append(w.misses, rival)
		return fmt.Sprintf("It meets the targets in every run%s, compared with %s, where %s.",
			w.cost(rival), name, listed(w.Goal.misses(r), "and"))
	case reason.figure == byBounds:
		name += ", which misses " + w.Goal.missed(r).String()
	}
	return fmt.Sprintf("%s%s, compared with %s.", capitalized(w.fact(gain.reversed())), w.cost(rival), name)
}

// quote returns a row's value of a metric, with its unit.
func (w *writer) quote(row int, f Figure) string {
	w.quoted = append(w.quoted, f)

	r := &w.Rows[row]
	switch {
	case r.estimate(f).N == 0:
		return "no value"
	case r.isLowerBound(f):
		return "at least " + f.amount(r.mean(f))
	default:
		return f.amount(r.mean(f))
	}
}

// fact compares two rows in a metric, as in "it uses 60 MiB of memory instead of 30 MiB".
func (w *writer) fact(c comparison) string {
	return c.figure.clause(w.quote(c.row, c.figure)) + " instead of " + w.quote(c.other, c.figure)
}

// missed returns a sentence about the bounds that a row misses, or "" if there are none.
func (w *writer) missed(row int) string {
	var all []string
	for _, b := range w.Goal.missedOnAverage(&w.Rows[row]) {
		all = append(all, fmt.Sprintf("%s with %s", b, w.quote(row, b.Figure)))
	}
	if all == nil {
		return ""
	}
	return fmt.Sprintf("With %s, the cluster misses %s.", w.name(row), listed(all, "and"))
}

// missedRuns returns a reservation if any run of the best rows missed a bound. It counts the runs of the first such
// row.
func (w *writer) missedRuns(best []int) string {
	rows := slices.DeleteFunc(slices.Clone(best), func(i int) bool {
		isSaid := i == w.first && len(w.Goal.missedOnAverage(&w.Rows[i])) > 0
		return isSaid || w.Goal.misses(&w.Rows[i]) == nil
	})
	if len(rows) == 0 {
		return ""
	}

	w.misses = append(w.misses, rows[0])
	text := fmt.Sprintf("With %s, %s.", w.name(rows[0]), listed(w.Goal.misses(&w.Rows[rows[0]]), "and"))
	if len(rows) > 1 {
		text += " Runs of " + w.others(rows[1:]) + " also missed a bound."
	}
	return text
}

// uncertainty returns a reservation if more seeds may place another row before the first.
func (w *writer) uncertainty() string {
	for _, i := range w.rows[1:] {
		if f, doubted := w.doubt(i, w.first); doubted {
			return fmt.Sprintf("This is not certain: more seeds (--budget) could settle the %s.", f.subject())
		}
		if w.Rows[w.first].Runs == 1 && w.Rows[i].flaws() == 0 {
			return "This is not certain, because it rests on one seed; --budget adds more."
		}
	}
	return ""
}

// shortfall returns a reservation if the first row did not reach the rate, or if its metrics cannot confirm a bound.
func (w *writer) shortfall() string {
	r := &w.Rows[w.first]
	if r.fellShort() {
		reached := rateReached.amount(r.mean(rateReached))
		return fmt.Sprintf("With %s, the rate reached only %s.", w.name(w.first), reached)
	}
	for _, b := range w.Goal.allBounds() {
		if b.missedBy(r) == 0 && b.mark(r) == markUnsure {
			return fmt.Sprintf("A lower bound cannot confirm %s.", b)
		}
	}
	return ""
}

// losses returns a sentence about the requests that the first row did not serve, or else the messages that it rejected
// or dropped, unless the headline has quoted them.
func (w *writer) losses() string {
	for _, f := range []Figure{unserved, RefusedMessages} {
		if w.Rows[w.first].mean(f) > 0 && !slices.Contains(w.quoted, f) {
			return fmt.Sprintf("With %s, the cluster %s.", w.name(w.first), f.predicate(w.quote(w.first, f)))
		}
	}
	return ""
}

// cost returns a clause about the largest clear disadvantage of the first row against another, if it matters. If the
// rival has lost only because of single runs, its advantage in the objective comes first.
func (w *writer) cost(rival int) string {
	if why, _ := w.reason(rival, w.first); why.figure == byRuns && w.counts(comparison{w.first, rival, byGoal}) {
		return ", but " + w.fact(comparison{w.first, rival, w.Goal.Objective})
	}

	var costs []comparison
	for _, f := range w.metrics() {
		if w.Rows[rival].fellShort() && slices.Contains(atLoad, f) { // The rival had a lighter load.
			continue
		}
		c := comparison{w.first, rival, f}
		if w.worseBy(c) >= matters && w.clear(c) {
			costs = append(costs, c)
		}
	}

	if costs == nil {
		return ""
	}
	largest := slices.MaxFunc(costs, func(a, b comparison) int { return cmp.Compare(w.worseBy(a), w.worseBy(b)) })
	return ", but " + w.fact(largest)
}

// noEffect explains why the settings of a group cannot have made a difference.
func (w *writer) noEffect() []string {
	e := w.exercised(w.rows)
	of := ""
	if e.pattern != overrides.Everything {
		of = " of " + e.pattern
	}

	verdict := "No difference"
	if w.isDefault(w.first) {
		verdict += ", so keep the default"
	}

	switch {
	case !e.light():
		return []string{verdict + ".", w.hint()}
	case !e.varied[keyMailbox]:
		verdict += ": no message was rejected or dropped, so the overflow policy never applied."
	case w.NeverFills:
		verdict += ": no mailbox" + of + " ever filled."
	default:
		verdict += ": the load was too light to fill a mailbox" + of + "."
	}

	switch {
	case !e.varied[keyMailbox] && w.HeavierCommand == "":
		return []string{verdict, "Even in a full mailbox, it does not apply to input that waits for space."}
	case w.NeverFills:
		return []string{verdict, "A much heavier load did not change that."}
	case w.HeavierCommand != "":
		return []string{verdict + " This command fills the mailboxes:"}
	case e.processes:
		return []string{verdict, "Raise --rate and --concurrency."}
	}
	return []string{verdict, "Raise --rate and --concurrency, and add a --service-time."}
}

// hint says why the simulator cannot show the effect of an actor setting, or returns "".
func (w *writer) hint() string {
	e := w.exercised(w.rows)
	switch {
	case e.processes:
	case e.varied[keyOnDemand]:
		return "The simulator has no goroutines, so compare on-demand with --engine builtin."
	case e.varied[keyShards] && !strings.Contains(strings.Join(w.Command, " "), "service-time"):
		return fmt.Sprintf("Simulated handlers take no time, so add --actor '%s:service-time=1ms', "+
			"or use --engine builtin.", cmp.Or(w.names.pattern, "**"))
	}
	return ""
}

func capitalized(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// listed joins words as in "a, b or c".
func listed(words []string, conjunction string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
}
