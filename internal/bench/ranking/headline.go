package ranking

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"eddy/internal/base/prose"
	"eddy/internal/nodekit/overrides"
	"eddy/workload/report"
)

// Headline gives the answer for each condition, on a line of its own; the package comment lists the five answers. That
// of a winner begins with "Use". The headline is empty if there is only one row.
func (s Sweep) Headline() string {
	text, _ := s.rank().summary()
	return strings.TrimSpace(s.caution() + text)
}

// caution returns the sentence that precedes the headline of a sweep that is in doubt, or "".
func (s Sweep) caution() string {
	if s.Doubt == "" {
		return ""
	}
	return "Caution: " + report.OneLine(s.Doubt) + ". "
}

// summary returns the headline without the caution and the command that may surround it, and a record of its content.
func (r *ranking) summary() (text string, all reported) {
	if text := r.unranked(); text != "" || len(r.order) < 2 {
		return text, all
	}
	if !r.compares() {
		w := writer{ranking: r, names: r.namesIn(r.order), reported: &all}
		const text = "Only the conditions vary, so no row is recommended. The table shows how the results change."
		return joined(text, w.failedConditions()), all
	}

	var lines []string
	all.overloaded = make(map[int]bool)
	for _, a := range r.answers() {
		w := writer{ranking: r, answer: a, names: r.namesIn(a.rows), reported: &all}
		line := joined(w.overload(), joined(w.sentences()...))
		if len(r.groups) > 1 {
			line = r.conditionName(a.first()) + ": " + line
		}
		lines = append(lines, line)
	}

	all.quoted = distinct(all.quoted)
	return strings.Join(lines, "\n"), all
}

// reported records the content of a headline, so that the table can show its metrics, and the notes do not repeat it.
type reported struct {
	quoted []Metric
	misses []int // the rows whose runs that missed a bound it has counted
	narrow []int // the rows whose narrow latencies it has listed

	overloaded map[int]bool // the rows that it has called overloaded

	hasWayToDecide bool // it has said how to get enough runs, which is the same for all conditions
}

// writer puts an answer into words.
type writer struct {
	*ranking
	answer
	names rowNames
	*reported
}

// sentences returns the answer, followed by any reservations. Some of them may be empty.
func (w *writer) sentences() []string {
	switch w.kind {
	case noneAcceptable:
		return []string{"No row is acceptable.", w.failure(), w.overloadedAlternative()}
	case noEffect:
		return []string{w.missed(), w.missedRuns(), w.evidenceOfNoEffect(), w.wayToEffect()}
	case tooFewRuns:
		if w.leads {
			return []string{
				w.missed(), w.openLead(), w.gainAndCost(), w.wayToDecide(),
				w.decoyLoss(), w.findings(), w.missedRuns(), w.shortfall(), w.margin(),
			}
		}
		return []string{
			w.missed(), w.openQuestion(), w.wayToDecide(), w.simulatorHint(),
			w.lead(), w.decoyLoss(), w.findings(), w.missedRuns(), w.shortfall(),
		}
	case tie:
		return []string{
			w.missed(), w.equivalence(), w.rowToKeep(), w.wayToSeparate(),
			w.lead(), w.decoyLoss(), w.findings(), w.missedRuns(), w.shortfall(), w.losses(), w.margin(),
		}
	}
	return []string{
		w.missed(), w.recommendation(), w.gainAndCost(),
		w.decoyLoss(), w.findings(), w.missedRuns(), w.singleSeed(), w.shortfall(), w.losses(), w.margin(),
	}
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
	names.differ = w.namesIn([]int{w.first(), row}).differ
	return w.nameBy(names, row)
}

// nameBy falls back on the flags as they were given, because later flags may have overridden every difference.
func (w *writer) nameBy(names rowNames, row int) string {
	return report.OneLine(cmp.Or(names.owned(row), w.label(&w.Rows[row]), "the default"))
}

// namesMax is the length up to which a sentence lists the names of more than two rows.
const namesMax = 50

// peerNames returns a phrase such as "between a and b" or "among the best 4 rows".
func (w *writer) peerNames() string {
	var names []string
	for _, i := range w.peers {
		names = append(names, w.name(i))
	}

	text := prose.And(names)
	switch {
	case len(names) == 2:
		return "between " + text
	case len(text) <= namesMax:
		return "among " + text
	case slices.Equal(w.peers, w.rows[:len(w.peers)]):
		return fmt.Sprintf("among the best %d rows", len(w.peers))
	}
	return fmt.Sprintf("among %s and %d other rows", names[0], len(names)-1)
}

// choice returns the name of the first row with its owner and its implied settings, and says whether it is the default.
func (w *writer) choice() string {
	name := cmp.Or(report.OneLine(w.names.full(w.first())), w.name(w.first()))

	// With several conditions, the same settings would be repeated on each line.
	if len(w.groups) == 1 {
		major, _ := w.implied()
		if implied := w.unstated(&w.Rows[w.first()], major); implied != "" && len(implied) <= tableWidth {
			name += " (" + report.OneLine(implied) + ")"
		}
	}

	if w.isDefault(w.first()) && !strings.HasPrefix(name, "the default") {
		name += ", which is the default"
	}
	return name
}

// asSubject capitalizes the name of a row, unless it begins with a flag.
func asSubject(name string) string {
	if strings.HasPrefix(name, "the ") {
		return capitalized(name)
	}
	return name
}

// hasChoice reports whether the rows differ in a setting. Otherwise a goal has asked for the best of some conditions.
func (w *writer) hasChoice() bool { return w.conditions(w.rows[0]) == w.conditions(w.rows[1]) }

// recommendation names the winner.
func (w *writer) recommendation() string {
	if !w.hasChoice() {
		return "The results are best with " + w.choice() + "."
	}
	return "Use " + w.choice() + "."
}

// gainAndCost compares the winner with the runner-up. It names the latter last, so that no value seems to belong to the
// wrong row.
func (w *writer) gainAndCost() string {
	if w.runnerUp == noRow {
		return ""
	}
	return fmt.Sprintf("%s, compared with %s.", capitalized(w.advantage()), w.runnerUpName())
}

// lead is like gainAndCost for a first row that is not the only best one.
func (w *writer) lead() string {
	if w.runnerUp == noRow {
		return ""
	}
	return fmt.Sprintf("%s beats %s: %s.", asSubject(w.name(w.first())), w.rivalName(w.runnerUp), w.advantage())
}

// runnerUpName returns the name of the runner-up, and the reason if it has lost by something other than a metric.
func (w *writer) runnerUpName() string {
	name := w.rivalName(w.runnerUp)
	switch why, _ := w.reason(w.runnerUp, w.first()); why.metric {
	case byFlaws, byRuns:
		return name + ", where " + w.defect(why)
	case byBounds:
		return name + ", which misses " + w.Goal.missed(&w.Rows[w.runnerUp]).String()
	}
	return name
}

// advantage returns a clause about what the first row gains over the runner-up, and at what cost.
func (w *writer) advantage() string {
	why, _ := w.reason(w.runnerUp, w.first())
	gain, _ := w.metric(why)

	var text string
	switch {
	case why.metric == byFlaws && w.Rows[w.runnerUp].Failed > 0:
		text = "it is valid in every run"
	case why.metric == byFlaws:
		text = "it has no finding"
	case why.metric == byRuns:
		text = "it meets the targets in every run"
	case !w.haveSameLoad(gain.metric, w.first(), w.runnerUp): // Only a bound lets such a latency decide.
		text = "it does better against the bounds"
	default:
		text = w.fact(gain.reversed())
	}
	return text + w.cost(gain.metric)
}

// cost returns a clause about a clear disadvantage of the first row against the runner-up, if there is one. It prefers
// the objective, which a reader looks at first, and otherwise takes the largest. Under overload, a setting mostly moves
// the wait from one metric to another, so there the disadvantage is named even before it is significant.
//
// The metric of the gain is never a cost, although a lower bound in a goal makes a higher latency a gain.
func (w *writer) cost(gain Metric) string {
	first := w.first()
	objective, hasObjective := w.metric(comparison{first, w.runnerUp, byGoal})
	isComparable := hasObjective && w.haveSameLoad(objective.metric, first, w.runnerUp)
	if isComparable && objective.metric != gain && w.looksWorse(objective) {
		return ", but " + w.fact(objective)
	}

	var costs []comparison
	for _, f := range w.metrics() {
		if f == gain || !w.haveSameLoad(f, first, w.runnerUp) {
			continue
		}
		c := comparison{first, w.runnerUp, f}
		if w.looksWorse(c) && (w.clear(c) || w.areOverloaded(w.rows)) {
			costs = append(costs, c)
		}
	}

	if costs == nil {
		return ""
	}
	largest := slices.MaxFunc(costs, func(a, b comparison) int { return cmp.Compare(w.worseBy(a), w.worseBy(b)) })
	return ", but " + w.fact(largest)
}

// decoyLoss says why a row has lost that looks better than the first.
func (w *writer) decoyLoss() string {
	if w.decoy == noRow {
		return ""
	}

	why, _ := w.reason(w.decoy, w.first())
	looks := w.decoyMetric.clause(w.quote(w.decoy, w.decoyMetric))
	return fmt.Sprintf("%s looks better because %s, but %s.", asSubject(w.name(w.decoy)), looks, w.defect(why))
}

// defect returns a clause about the criterion by which a row is behind another.
func (w *writer) defect(why comparison) string {
	r := &w.Rows[why.row]
	runs := report.Plural(r.Runs, "run", "runs")
	switch {
	case why.metric == byFlaws && r.Failed == 1:
		return "1 of " + runs + " was invalid"
	case why.metric == byFlaws && r.Failed > 1:
		return fmt.Sprintf("%d of %s were invalid", r.Failed, runs)
	case why.metric == byFlaws:
		return fmt.Sprintf("%d of %s had a finding", len(r.Found), runs)
	case why.metric == byRuns && w.Goal.misses(r) != nil:
		w.misses = append(w.misses, why.row)
		return prose.And(w.Goal.misses(r))
	case why.metric == byRuns, why.metric == byBounds: // A sweep that was read without its seeds has only means.
		return "it misses " + w.missedBounds(why.row)
	}

	loss, _ := w.metric(why)
	return w.fact(loss)
}

// failure says what the best row fails, if no row is acceptable.
func (w *writer) failure() string {
	name := w.name(w.first())
	if r := &w.Rows[w.first()]; r.Failed > 0 {
		invalid := w.defect(comparison{row: w.first(), metric: byFlaws})
		return fmt.Sprintf("With the best, %s, %s: %s.", name, invalid, strings.TrimSuffix(report.OneLine(r.Failure), "."))
	}
	return fmt.Sprintf("The best, %s, misses %s.", name, w.missedBounds(w.first()))
}

// failedConditions says what the first row fails that has an invalid run or misses a bound.
func (w *writer) failedConditions() string {
	isAcceptable := func(i int) bool { return w.Rows[i].Failed == 0 && w.Goal.isMetBy(&w.Rows[i]) }
	failed := slices.DeleteFunc(slices.Clone(w.order), isAcceptable)
	if len(failed) == 0 {
		return ""
	}

	row := failed[0]
	failure := "the cluster misses " + w.missedBounds(row)
	if w.Rows[row].Failed > 0 {
		failure = w.defect(comparison{row: row, metric: byFlaws})
	}

	text := fmt.Sprintf("With %s, %s.", w.name(row), failure)
	if len(failed) > 1 {
		text += " It is not the only row that fails."
	}
	return text
}

// equivalence states a tie.
func (w *writer) equivalence() string {
	text := "No difference that matters " + w.peerNames()
	if e := w.exercised(w.peers); w.cannotDiffer(w.peers) && e.light() {
		return text + ": in these rows, " + e.lightness() + "."
	}
	return text + ": the runs exclude such a difference (" + w.values() + ")."
}

// rowToKeep says what to do about a tie. Only the value that the program has can be kept.
func (w *writer) rowToKeep() string {
	switch {
	case !w.hasChoice():
		return ""
	case w.changesNothing:
		return "No row is known to have the program's own setting, so leave that as it is."
	case w.isDefault(w.first()):
		return "Keep " + w.choice() + "."
	}
	return "Any of them will do, such as " + w.choice() + "."
}

// wayToSeparate says what would tell the rows of a tie apart, unless the runs have already separated others from them.
func (w *writer) wayToSeparate() string {
	if w.changesNothing && w.runnerUp == noRow && w.exercised(w.rows).variesMailboxes() {
		return w.wayToEffect()
	}
	return w.simulatorHint()
}

// openQuestion names the rows that the runs cannot order, with their values.
func (w *writer) openQuestion() string {
	text := fmt.Sprintf("Too few runs to choose %s (%s).", w.peerNames(), w.values())
	if w.isDefault(w.first()) && !strings.HasPrefix(w.name(w.first()), "the default") {
		text += " The default is " + w.name(w.first()) + "."
	}
	return text
}

// openLead names a row that is ahead of all others, and a rival and a metric in which more runs could still defeat it.
// It quotes both rows, because the uncertain value may belong to either.
func (w *writer) openLead() string {
	rival := w.peers[1]
	open, _ := w.doubt(rival, w.first())
	if !w.haveSameLoad(open, w.first(), rival) { // A bound on that latency is in doubt.
		open = served
	}
	return fmt.Sprintf("Too few runs to confirm the lead of %s over %s (%s: %s and %s).",
		w.name(w.first()), w.name(rival), open.noun(), w.quote(w.first(), open), w.quote(rival, open))
}

// wayToDecide says how to get enough runs, unless the line of an earlier condition has done so.
func (w *writer) wayToDecide() string {
	if w.hasWayToDecide {
		return ""
	}
	w.hasWayToDecide = true

	if w.onProcesses() && w.Rows[w.first()].Runs < runsMin {
		return "It takes four runs of real processes to prove any difference, so use --seeds 4 or more."
	}
	return "To decide, " + w.wayToMoreSeeds(w.first()) + "."
}

// values quotes the peers in the first metric that would order them if its difference were significant, or else in the
// first that differs at all. For mailboxes, that is a request latency if possible. Of more than two rows, it quotes the
// range.
func (w *writer) values() string {
	metrics := append(w.deciders(w.peers), goodput)
	for _, mustMatter := range []bool{true, false} {
		if !mustMatter && !w.hasGoal(w.peers) && w.exercised(w.peers).variesMailboxes() {
			metrics = slices.Insert(metrics, 0, RequestP99Ms)
		}

		for _, f := range metrics {
			byScore := func(i, j int) int { return cmp.Compare(w.score(i, f), w.score(j, f)) }
			ranked := slices.SortedFunc(slices.Values(w.peers), byScore)
			best := ranked[0]
			worst := ranked[len(ranked)-1]

			gap := w.worseBy(comparison{worst, best, f})
			differs := gap > 1+negligible // false if the gap is unknown
			isTooSmall := mustMatter && gap < w.threshold(f)
			switch {
			case !differs || isTooSmall || !w.haveSameLoad(f, w.peers...):
			case len(w.peers) > 2:
				return f.noun() + ": " + w.quote(best, f) + " to " + w.quote(worst, f)
			default:
				return f.noun() + ": " + w.quote(w.peers[0], f) + " and " + w.quote(w.peers[1], f)
			}
		}
	}
	return "their means are equal"
}

// evidenceOfNoEffect returns the evidence that the settings have changed nothing. Only a mailbox that never filled shows
// that the runs have not exercised a setting; equal results do not.
func (w *writer) evidenceOfNoEffect() string {
	e := w.exercised(w.rows)
	unexercised := "No effect: " + e.lightness() + ", so these runs never exercised the setting."
	switch {
	case !w.haveSameResults(w.rows):
		return unexercised + " The differences are noise."
	case e.light() && w.unexercised[w.first()]:
		return unexercised
	}
	return "No effect: all rows had the same results with every seed."
}

// lightness returns a clause with the evidence that a load was too light.
func (e exercise) lightness() string {
	switch {
	case !e.varied[keyMailbox]:
		return "no message was rejected or dropped"
	case e.pattern == overrides.Everything:
		return "no mailbox filled"
	}
	return "no mailbox of " + e.pattern + " filled"
}

// wayToEffect says what would exercise the settings.
func (w *writer) wayToEffect() string {
	e := w.exercised(w.rows)
	switch {
	case w.Rows[w.first()].limiting() != nil: // A capacity search has already tried more load than the nodes can serve.
		return "Even overload did not change that."
	case e.hasFilled() && w.areOverloaded(w.rows):
		return "The mailboxes were full at times, but that only made messages wait."
	case e.varied[keyMailbox] && !e.hasFilled() && w.Rows[w.first()].fellShort():
		return "Each client waits for its reply, so few messages can queue up: raise --concurrency."
	case e.hasFilled() && !e.rejected:
		return joined("A mailbox was full at times, but that only made messages wait. "+
			"To tell the sizes apart, raise --rate and --concurrency.", w.simulatorHint())
	case e.varied[keyMailbox]:
		return joined("The load was too light: raise --rate and --concurrency.", w.simulatorHint())
	case e.varied[keyOverflow]:
		return "A policy applies only to a full mailbox, and not to input that waits for space."
	case slices.ContainsFunc(w.names.differ, func(a int) bool { return w.Axes[a].OfPrograms() }):
		return "The programs may differ only with more faults (--nemesis), latency or load."
	}
	const other = "It may matter only with more faults (--nemesis), latency or load, or the program may ignore it."
	return cmp.Or(w.tickerHint(), w.simulatorHint(), other)
}

// tickerHint suggests the actor setting in place of a flag interval of a program of --bin, or returns "".
func (w *writer) tickerHint() string {
	hasProgram := slices.ContainsFunc(w.Command, func(arg string) bool { return strings.HasPrefix(arg, "--bin") })
	for _, a := range w.names.differ {
		if axis := w.Axes[a]; hasProgram && axis.ofStrategy() && axis.Flag == "interval" {
			return "The program may ignore the flag --interval. To set the period of its actor.SpawnTicker, " +
				"use --vary '**:interval=" + strings.Join(axis.Values, ",") + "'."
		}
	}
	return ""
}

// simulatorHint says why the simulator cannot show the effect of an actor setting, or returns "".
func (w *writer) simulatorHint() string {
	e := w.exercised(w.rows)
	path, _ := w.Rows[w.first()].hottest()
	handlersTakeTime := path != "" || strings.Contains(strings.Join(w.Command, " "), "service-time")
	hasDefaultGoal := w.hasGoal(w.rows) && !w.Goal.Chosen

	switch {
	case e.processes || len(e.varied) == 0 || hasDefaultGoal:
		return ""
	case e.varied[keyOnDemand]:
		return "The simulator has no goroutines, so compare on-demand with --engine builtin."
	case !handlersTakeTime && !e.rejected:
		return fmt.Sprintf("Simulated handlers take no time, so add --actor '%s:service-time=1ms', "+
			"or use --engine builtin.", cmp.Or(w.names.pattern, overrides.Everything))
	}
	return ""
}

// quote returns a row's value of a metric, with its unit.
func (w *writer) quote(row int, f Metric) string {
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
	return c.metric.clause(w.quote(c.row, c.metric)) + " instead of " + w.quote(c.other, c.metric)
}

// missedBounds lists the bounds that the means of a row miss, with those means.
func (w *writer) missedBounds(row int) string {
	var all []string
	for _, b := range w.Goal.missedOnAverage(&w.Rows[row]) {
		all = append(all, fmt.Sprintf("%s with %s", b, w.quote(row, b.Metric)))
	}
	return prose.And(all)
}

// missed returns a reservation if the first row misses a target on average. That can happen if a goal has replaced the
// target with a looser bound.
func (w *writer) missed() string {
	bounds := w.missedBounds(w.first())
	if bounds == "" {
		return ""
	}
	return fmt.Sprintf("With %s, the cluster misses %s.", w.name(w.first()), bounds)
}

// findings returns a reservation if runs of the first row had a finding.
func (w *writer) findings() string {
	if len(w.Rows[w.first()].Found) == 0 {
		return ""
	}
	return fmt.Sprintf("With %s, %s.", w.name(w.first()), w.defect(comparison{row: w.first(), metric: byFlaws}))
}

// missedRuns returns a reservation if single runs of the first row have missed a bound that its mean meets.
func (w *writer) missedRuns() string {
	r := &w.Rows[w.first()]
	if w.Goal.misses(r) == nil || len(w.Goal.missedOnAverage(r)) > 0 {
		return ""
	}

	w.misses = append(w.misses, w.first())
	return fmt.Sprintf("With %s, %s.", w.name(w.first()), prose.And(w.Goal.misses(r)))
}

// singleSeed returns a reservation if the winner rests on one run, whose variation can only be assumed. An invalid run
// of every other row needs no second one.
func (w *writer) singleSeed() string {
	isCorrect := func(i int) bool { return w.Rows[i].flaws() == 0 }
	if w.Rows[w.first()].Runs > 1 || !slices.ContainsFunc(w.rows[1:], isCorrect) {
		return ""
	}
	return "This is not certain, because it rests on one seed; " + w.wayToMoreSeeds(w.first()) + "."
}

// shortfall returns a reservation if the first row did not reach the rate, or if its metrics cannot confirm a bound.
func (w *writer) shortfall() string {
	r := &w.Rows[w.first()]
	if r.fellShort() && !w.areOverloaded(w.rows) { // The answer has begun with an overload.
		reached := rateReached.amount(r.mean(rateReached))
		return fmt.Sprintf("With %s, the rate reached only %s.", w.name(w.first()), reached)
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
	for _, f := range []Metric{unserved, RejectedMessages} {
		if w.Rows[w.first()].mean(f) > 0 && !slices.Contains(w.quoted, f) {
			return fmt.Sprintf("With %s, the cluster %s.", w.name(w.first()), f.predicate(w.quote(w.first(), f)))
		}
	}
	return ""
}

func capitalized(text string) string { return strings.ToUpper(text[:1]) + text[1:] }
