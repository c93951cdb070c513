package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"eddy/internal/overrides"
	"eddy/workload/report"
)

// groupsAdvised limits the number of groups for which the headline recommends a setting.
const groupsAdvised = 4

// advice returns the headline of a sweep that compares actor settings. If the rows also differ in test conditions, the
// headline has a line for each condition. If they differ in protocol settings, it first names the best protocol
// setting.
func (s Sweep) advice(all []preference) string {
	if len(all) == 1 {
		return s.recommend(&all[0])
	}
	var lines []string
	isProtocol := func(a Axis) bool {
		isActors := a.Flag == keyMailbox || a.Flag == keyOverflow || a.Flag == "actor"
		return a.Flag == "bin" || !a.OfTest && !isActors && !strings.Contains(a.Flag, ":")
	}
	if slices.ContainsFunc(s.Axes, isProtocol) {
		winners := Sweep{Axes: s.Axes, Goal: s.Goal, Looks: s.Looks}
		for _, p := range all {
			winners.Rows = append(winners.Rows, s.Rows[p.order[0]])
		}
		lines, all = append(lines, winners.Headline()), all[:1]
	}
	all = slices.DeleteFunc(slices.Clone(all), func(p preference) bool { return len(p.order) < 2 })
	for _, p := range all[:min(len(all), groupsAdvised)] {
		_, others := s.split(&s.Rows[p.order[0]])
		lines = append(lines, fmt.Sprintf("For %s: %s", cmp.Or(others, "the default flags"), s.recommend(&p)))
	}
	if more := len(all) - groupsAdvised; more > 0 {
		lines = append(lines, fmt.Sprintf("The table ranks the settings for %d more combinations of flags.", more))
	}
	return strings.Join(lines, "\n")
}

// recommend returns a recommendation of which row of a group to use, and why.
func (s Sweep) recommend(p *preference) string {
	best := &s.Rows[p.order[0]]
	if best.Failed > 0 {
		return "Every configuration has invalid runs."
	}
	tied := len(slices.DeleteFunc(slices.Clone(p.order), func(i int) bool { return p.rank[i] > 1 }))
	names := s.namesIn(p.order)
	var sentences []string
	switch {
	case tied == len(p.order) && !p.effective():
		sentences = append(sentences, s.noEffect(p))
	case tied == len(p.order):
		sentences = append(sentences, s.noDifference(p, names))
	default:
		sentences = append(sentences, fmt.Sprintf("Use %s.", names.full(p.order[0])))
		next, last := p.order[tied], p.order[len(p.order)-1]
		sentences = append(sentences, fmt.Sprintf("With %s, %s.", names.short(next), s.drawbacks(p, next)))
		if s.Rows[last].Failed > 0 && s.Rows[next].Failed == 0 {
			sentences = append(sentences, fmt.Sprintf("With %s, %s.", names.short(last), s.drawbacks(p, last)))
		}
		if equals := p.order[1:tied]; len(equals) > 0 {
			sentences = append(sentences, names.noBetter(equals))
		}
		if p.varied[keyOverflow] && p.varied[keyMailbox] && !best.rejects() {
			sentences = append(sentences, "The overflow policy has no effect while no mailbox is full.")
		}
	}
	if p.varied[keyOnDemand] && !p.processes {
		sentences = append(sentences, "The simulator has no goroutines, so on-demand has no effect there; compare it with --engine builtin.")
	}
	if best.rejects() && !slices.ContainsFunc(p.order, func(i int) bool { return s.Rows[i].Failed == 0 && !s.Rows[i].rejects() }) {
		sentences = append(sentences, "Every valid setting rejected or dropped messages.")
		if p.varied[keyMailbox] && p.order[0] == slices.MaxFunc(p.order, s.simpler) {
			sentences = append(sentences, "Try larger mailboxes.")
		}
	}
	if s.missesSurely(p.order[0]) {
		sentences = append(sentences, "Even the best setting "+s.misses(best))
	}
	return strings.Join(sentences, " ")
}

// noEffect explains why the settings of a group cannot have made a difference.
func (s Sweep) noEffect(p *preference) string {
	if !p.light() {
		return "No difference."
	}
	mailbox := "mailbox"
	if p.pattern != overrides.Everything {
		mailbox = "mailbox of " + p.pattern
	}
	fact := fmt.Sprintf("no %s ever held more than %s", mailbox, report.Plural(p.deepest, "message", "messages"))
	if !p.varied[keyMailbox] {
		fact = "no mailbox ever overflowed"
	}
	if s.NeverFills {
		return fmt.Sprintf("No difference: the setting cannot have had any effect, because %s. A much heavier load did not fill one either.", fact)
	}
	text := fmt.Sprintf("No difference: the load was too light to tell the settings apart, because %s. ", fact)
	switch {
	case s.HeavierCommand != "":
		return text + "This command fills the mailboxes:"
	case p.processes:
		return text + "Raise --rate and --concurrency."
	}
	return text + "Raise --rate and --concurrency, and add --service-time 2ms."
}

// noDifference describes a group whose settings were exercised, but performed equally.
func (s Sweep) noDifference(p *preference, names rowNames) string {
	measured := []string{"latency"}
	if s.has(RefusedMessages) {
		measured = append(measured, s.overflowVerb(&s.Rows[p.order[0]])+" messages")
	}
	for _, f := range []Figure{CPUPerThousand, PeakMiB} {
		if s.has(f) {
			measured = append(measured, f.noun())
		}
	}
	text := fmt.Sprintf("No difference found in %s, with %s of each setting.", listed(measured, "or"),
		report.Plural(s.Rows[p.order[0]].Runs, "run", "runs"))
	if p.vague {
		text += " The runs vary widely, so more --seeds may find one."
	}
	return text + " Any of them will do; the simplest is " + names.full(p.order[0]) + "."
}

// drawbacksMax is the maximum number of drawbacks that the headline names for a row.
const drawbacksMax = 2

// drawbacks explains why a row ranks below the best row of its group.
func (s Sweep) drawbacks(p *preference, row int) string {
	best, r := &s.Rows[p.order[0]], &s.Rows[row]
	if r.Failed > 0 {
		return fmt.Sprintf("%d of %s %s invalid", r.Failed, report.Plural(r.Runs, "run", "runs"), map[bool]string{true: "was", false: "were"}[r.Failed == 1])
	}
	if s.missesSurely(row) && !s.missesSurely(p.order[0]) {
		return "the cluster " + strings.TrimSuffix(s.misses(r), ".")
	}
	var found []string
	for _, f := range costs {
		switch {
		case !p.worse[comparison{row, p.order[0], f}]:
		case f == RefusedMessages:
			found = append(found, s.rejections(r, best))
		default:
			found = append(found, fmt.Sprintf("the %s was %s instead of %s", f.noun(), f.amount(r.typical(f)), f.amount(best.typical(f))))
		}
	}
	if len(found) == 0 {
		return "the results were clearly worse than with another setting"
	}
	return listed(found[:min(len(found), drawbacksMax)], "and")
}

// rejections describes how many messages the mailboxes of a row rejected or dropped, compared with a better row.
func (s Sweep) rejections(r, better *Row) string {
	counts := r.measured(RefusedMessages)
	total, runs := 0.0, 0
	for _, n := range counts {
		if total += n; n > 0 {
			runs++
		}
	}
	verb := s.overflowVerb(r)
	text := "full mailboxes " + verb + " "
	typical := text + report.Plural(int(max(1, r.typical(RefusedMessages)+0.5)), "message", "messages") + " per run"
	switch {
	case better.rejects() && s.overflowVerb(better) != verb:
		return fmt.Sprintf("%s (with the best setting, they %s %s)", typical, s.overflowVerb(better), RefusedMessages.format(better.typical(RefusedMessages)))
	case better.rejects():
		return typical + " instead of " + RefusedMessages.format(better.typical(RefusedMessages))
	case runs < len(counts):
		return text + fmt.Sprintf("%s in %d of %d runs", report.Plural(int(total), "message", "messages"), runs, len(counts))
	}
	return typical
}

// listed joins words as in "a, b or c".
func listed(words []string, conjunction string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
}
