package ranking_test

// This file has the property test's checks of the quotes.

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
)

// pattern compiles a regular expression in which # stands for a value with its unit, and § for an upper limit.
func pattern(text string) *regexp.Regexp {
	const value = `((?:at least )?(?:<?\d+(?:\.\d+)?(?:e-\d+)?|no value))(?: ms per op| ms| MiB| ops/s| %)?`
	const bound = `([a-z-]+) < (\d+)(?:ms)?`
	return regexp.MustCompile(strings.NewReplacer("#", value, "§", bound).Replace(text))
}

// claim is a part of a sentence that has numbers.
type claim struct {
	*reading
	match []string // the text, and the groups of the pattern

	sentence        string
	isFirstSentence bool

	owner *row   // the row that the claim is about
	rival *row   // the row that owner is compared with
	peers []*row // the rows that the sentence names, or that it calls the best
	group []*row
}

// claimKind is a way to quote measurements, with the check for it.
type claimKind struct {
	pattern *regexp.Regexp
	check   func(c claim)
}

var claimKinds = func() []claimKind {
	kinds := []claimKind{
		{pattern(`\(([\w ]+): # and #\)`), claim.checkPair},
		{pattern(`\(([\w ]+): # to #\)`), claim.checkRange},
		{pattern(`§ with #`), func(c claim) { c.expect(c.owner, metricCalled(c.match[1]), c.match[3]) }},
		{pattern(`(\d+) of (\d+) runs? missed §`), claim.checkMissedRuns},
		{pattern(`(\d+) of (\d+) runs? (?:was|were|had) (invalid|a finding)`), claim.checkFlawedRuns},
		{pattern(`(median|maximum) latency \(# of (\d+) ms( in one run)?\)`), claim.checkMargin},
		{pattern(`reached only #`), claim.checkRate},
		{pattern(`none serves more than #`), claim.checkOverload},
		{pattern(`(but )?[Ii]ts ([\w ]+?) is #(?: instead of #)?`), func(c claim) {
			c.checkComparison(metricCalled(c.match[2]), c.match[3], c.match[4])
		}},
	}
	for _, m := range metrics {
		if m.predicate != "" {
			text := `(but )?(?:[Ii]t|the cluster) ` + m.predicate + `(?: instead of #)?`
			check := func(c claim) { c.checkComparison(m, c.match[2], c.match[3]) }
			kinds = append(kinds, claimKind{pattern(text), check})
		}
	}
	return kinds
}()

var (
	bestRows   = regexp.MustCompile(`the best (\d+)`)
	aboutRival = regexp.MustCompile(`⟧, where [^:]+`)

	// notResults matches the numbers that are no measurements.
	notResults = pattern(`⟦\d+⟧|§|p99|--seeds 4|less than 15 %|the best \d+|\d+ other rows|[Rr]ow \d+`)
)

// checkQuotes checks every number in a line.
func (r *reading) checkQuotes(l line, group []*row) {
	var favourite *row // the row that "it" stands for at the start of a sentence
	if favoured := r.rowsIn(l, favours.FindString(l.text)); favoured != nil {
		favourite = favoured[0]
	} else if group != nil {
		favourite = group[0]
	}

	for sentence := range strings.SplitSeq(l.text, ". ") {
		c := claim{reading: r, sentence: sentence, peers: r.rowsIn(l, sentence), group: group}
		c.isFirstSentence = strings.HasPrefix(l.text, sentence)

		// A claim is about the first row of its sentence, and compares it with the second, or else with the favourite.
		involved := c.peers
		if strings.HasPrefix(sentence, "It") {
			involved = append([]*row{favourite}, involved...)
		}
		involved = append(slices.Clone(involved), favourite, favourite)
		if best := bestRows.FindStringSubmatch(sentence); best != nil && group != nil {
			c.peers = group[:min(len(group), int(number(best[1])))]
		}

		rest := sentence
		for _, kind := range claimKinds {
			for _, c.match = range kind.pattern.FindAllStringSubmatch(rest, -1) {
				c.owner = involved[0]
				c.rival = involved[1]
				if strings.Contains(aboutRival.FindString(sentence), c.match[0]) {
					c.owner = c.rival
				}
				if c.owner != nil && c.rival != nil {
					kind.check(c)
				}
			}
			rest = kind.pattern.ReplaceAllString(rest, "")
		}

		if strings.ContainsAny(notResults.ReplaceAllString(rest, ""), "0123456789") {
			r.fail(ruleAllQuotes, "the test cannot check %q", rest)
		}
	}
}

// asInTable returns the spelling that a quoted value has in a cell.
var asInTable = strings.NewReplacer("at least ", "≥", "no value", "-").Replace

// expect checks that a row has a quoted value.
func (c claim) expect(each *row, m metric, quoted string) {
	c.seen[ruleQuotes]++
	if got := each.value(m); got != asInTable(quoted) {
		c.fail(ruleQuotes, "the headline has %q, but %q has %q under %q", c.match[0], each.Values, got, m.heading)
	}
}

// checkComparison checks a gain or a cost of the owner. If other is empty, the claim is only the owner's value.
func (c claim) checkComparison(m metric, own, other string) {
	c.expect(c.owner, m, own)
	if other != "" {
		c.expect(c.rival, m, other)
		c.checkSameLoad(m, c.owner, c.rival)
	} else if !strings.Contains(c.sentence, "looks better because "+c.match[0]) {
		return
	}

	c.seen[ruleDirection]++
	gain := number(c.rival.value(m)) - number(c.owner.value(m))
	if m.rises {
		gain = -gain
	}
	if isCost := c.match[1] != ""; gain == 0 || !math.IsNaN(gain) && isCost != (gain < 0) {
		c.fail(ruleDirection, "the headline has %q, and the values are %s and %s",
			c.match[0], c.owner.value(m), c.rival.value(m))
	}
}

// checkSameLoad checks that some rows have reached the same rate, if the claim compares their latencies.
func (c claim) checkSameLoad(m metric, rows ...*row) {
	if !strings.HasSuffix(m.noun, "latency") {
		return
	}

	c.seen[ruleSameLoad]++
	for _, each := range rows {
		if math.Abs(each.meanOf("rate reached")-rows[0].meanOf("rate reached")) > 1 {
			c.fail(ruleSameLoad, "the headline has %q, but %q and %q reached different rates",
				c.match[0], rows[0].Values, each.Values)
		}
	}
}

// checkPair checks the values of two rows that are named in the same order.
func (c claim) checkPair() {
	if len(c.peers) != 2 {
		c.fail(ruleQuotes, "%q follows %d rows, want 2", c.match[0], len(c.peers))
		return
	}
	c.expect(c.peers[0], metricCalled(c.match[1]), c.match[2])
	c.expect(c.peers[1], metricCalled(c.match[1]), c.match[3])
	c.checkSameLoad(metricCalled(c.match[1]), c.peers...)
}

// checkRange checks the best and the worst value of some rows.
func (c claim) checkRange() {
	m := metricCalled(c.match[1])
	ends := []string{asInTable(c.match[2]), asInTable(c.match[3])}

	c.checkSameLoad(m, c.peers...)

	candidates := c.peers
	if strings.Contains(c.sentence, " other rows") {
		candidates = c.group
	}
	for _, end := range ends {
		if !slices.ContainsFunc(candidates, func(each *row) bool { return each.value(m) == end }) {
			c.fail(ruleQuotes, "the headline has %q, but none of those rows has %s", c.match[0], end)
		}
	}

	for _, each := range c.peers {
		x := number(each.value(m))
		if (x-number(ends[0]))*(x-number(ends[1])) > 0 {
			c.fail(ruleQuotes, "the headline has %q, but %q has %v", c.match[0], each.Values, x)
		}
	}
}

// checkMissedRuns checks a count of runs against the runs themselves, because a cell need not show it.
func (c claim) checkMissedRuns() {
	f := metricCalled(c.match[3]).metric
	want := fmt.Sprint(c.owner.missedRuns(f, number(c.match[4])), " of ", len(c.owner.validValues(f)))
	if got := c.match[1] + " of " + c.match[2]; got != want {
		c.fail(ruleQuotes, "the headline has %q, but for %q it is %s", c.match[0], c.owner.Values, want)
	}
}

func (c claim) checkFlawedRuns() {
	count := len(c.owner.Found)
	if c.match[3] == "invalid" {
		count = c.owner.Failed
	}

	want := fmt.Sprint(count, " of ", c.owner.Runs)
	if got := c.match[1] + " of " + c.match[2]; got != want {
		c.fail(ruleQuotes, "the headline has %q, but for %q it is %s", c.match[0], c.owner.Values, want)
	}
}

// checkMargin checks a narrow latency. It is the mean, or else the highest result of a run that has met the target.
func (c claim) checkMargin() {
	c.seen[margin]++
	m := metricCalled(c.match[1] + " latency")
	quoted := number(c.match[2])
	limit := number(c.match[3])
	if quoted+0.5 < 0.85*limit {
		c.fail(ruleQuotes, "the headline has %q, which is not narrow", c.match[0])
	}
	if c.match[4] == "" {
		c.expect(c.owner, m, c.match[2])
		return
	}

	met := slices.DeleteFunc(c.owner.validValues(m.metric), func(x float64) bool { return x >= limit })
	if highest := slices.Max(append(met, 0)); math.Abs(quoted-highest) > 0.5 {
		c.fail(ruleQuotes, "the headline has %q, but for %q it is %v", c.match[0], c.owner.Values, highest)
	}
}

// checkRate checks the rate of a row whose clients fell behind. A note below the table has it.
func (c claim) checkRate() {
	if !strings.Contains(c.notes, c.match[0]) {
		c.fail(ruleQuotes, "the headline has %q, but no note has", c.match[0])
	}
	if want := c.owner.Seeds[0].Extra["rate reached"]; number(c.match[1]) != want {
		c.fail(ruleQuotes, "the headline has %q, but for %q it is %v", c.match[0], c.owner.Values, want)
	}
}

// checkOverload checks the share of the load that the best of the overloaded rows has served.
func (c claim) checkOverload() {
	c.seen[ruleOverload]++
	if !c.isFirstSentence {
		c.fail(ruleOverload, "%q is not the first sentence of its line", c.sentence)
	}

	most := 0.0
	for _, each := range c.group {
		most = max(most, number(each.value(metricCalled("requests served"))))
	}
	if got := number(c.match[1]); got != most || got >= 100 {
		c.fail(ruleQuotes, "the headline has %q, but the best row serves %v %%", c.match[0], most)
	}
}
