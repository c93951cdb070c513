package ranking_test

// This test draws tables of measurements, and checks each printed headline against its printed table, as a reader
// would. It uses only exported names and never asks for the ranking, so a copy of the files property*_test.go runs on
// earlier releases.

import (
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"eddy/internal/test/testscale"
)

// These are the rules that the test checks.
const (
	ruleFirstRank  = "the recommended row has the first rank"
	ruleConditions = "no sentence compares rows under different conditions"
	ruleQuotes     = "a quoted measurement is in the table, in its row"
	ruleAllQuotes  = "every number in the headline belongs to a known kind of claim"
	ruleDirection  = "a gain is better in the table, and a cost is worse"
	ruleEqualRows  = "if all rows are equal, none is recommended"
	ruleOrder      = "the order of the rows does not change a winner"
	ruleOneAnswer  = "each condition has exactly one of the five answers"
	ruleRanks      = "the answer agrees with the ranks and the marks"
	ruleNameOnce   = "no sentence names a row twice"
	rulePlainMet   = "no cell says met if a missed run cost the row its rank"
	ruleRowNumber  = "no text refers to a row by its number"
	ruleKeep       = "only the program's own value is kept"
	ruleOverload   = "an overload of all rows comes first"
	ruleServed     = "an overloaded row is below one that served the load"
	ruleSameLoad   = "latencies are compared only at the same load"
	ruleMailbox    = "a table of mailboxes shows what a mailbox changes"
	ruleNoReversal = "a simulated row that beats another does not lose to it with more seeds like these"
)

// These are the five answers.
const (
	winner         = "a winner"
	tie            = "a tie"
	tooFewRuns     = "too few runs"
	noEffect       = "no effect"
	noneAcceptable = "no row is acceptable"
)

// margin is the key under which the test counts the narrow latencies in headlines.
const margin = "a narrow latency"

// answerWords has the words by which a reader recognises each answer.
var answerWords = map[string][]string{
	winner:         {"Use ⟦", "The results are best with ⟦"},
	tie:            {"No difference that matters"},
	tooFewRuns:     {"Too few runs"},
	noEffect:       {"No effect"},
	noneAcceptable: {"No row is acceptable"},
}

func TestHeadlineAgreesWithTheTable(t *testing.T) {
	seen := make(map[string]int)
	broken := make(map[string]int)
	tables := 0
	for seed := range testscale.Sweep(200, 200, 2000, 50_000) {
		tables++
		faults := checkSeed(seed, seen)
		for _, rule := range slices.Sorted(maps.Keys(faults)) {
			broken[rule]++
			if broken[rule] == 1 {
				t.Errorf("seed %d breaks the rule %q: %s", seed, rule, faults[rule])
			}
		}
	}
	for _, rule := range slices.Sorted(maps.Keys(broken)) {
		t.Errorf("%d of %d tables break the rule %q, want none", broken[rule], tables, rule)
	}

	t.Logf("%d tables had: %v", tables, seen)
	for answer := range answerWords {
		if got, want := seen[answer], tables/20; got < want {
			t.Errorf("the answer %q was given %d times, want at least %d", answer, got, want)
		}
	}
	for _, rare := range []string{ruleKeep, ruleOverload} {
		if seen[rare] == 0 && tables >= 2000 {
			t.Errorf("%q was never checked", rare)
		}
	}
	for _, subject := range []string{
		ruleConditions, ruleQuotes, ruleDirection, ruleEqualRows, rulePlainMet, ruleMailbox, ruleNoReversal, margin,
		ruleServed, ruleSameLoad,
	} {
		if got, want := seen[subject], tables/100; got < want {
			t.Errorf("%q was checked %d times, want at least %d", subject, got, want)
		}
	}
}

func TestHeadlineAgreesWithTablesThatOnceContradictedIt(t *testing.T) {
	for seed, fault := range map[uint64]string{
		1797:  "rounding hid a cost",
		2803:  "rounding hid the metric in which a row looked better",
		15338: "the winner missed the target for messages on average",
		39391: "a bound ordered mailboxes that had no effect",
	} {
		for rule, violation := range checkSeed(seed, make(map[string]int)) {
			t.Errorf("seed %d, in which %s, breaks the rule %q: %s", seed, fault, rule, violation)
		}
	}
}

// checkSeed draws a table, and returns a description of its first violation of each rule. It counts in seen the
// answers, and the cases to which a rule applied.
func checkSeed(seed uint64, seen map[string]int) map[string]string {
	rng := rand.New(rand.NewPCG(seed, 0))
	b := drawBenchmark(rng)

	r := read(b.sweep(), seen)
	r.checkAnswers()
	r.checkMarks()
	r.checkOverloadedRows()
	r.checkMailboxColumns()
	if !b.processes {
		r.checkNoReversal()
	}
	if number := rowNumber.FindString(strings.Join(strings.Fields(r.text), " ")); number != "" {
		r.fail(ruleRowNumber, "the text has %q", number)
	}

	reordered := b.reordered(rng).sweep()
	got := winners(reordered.Axes, parseHeadline(reordered.Axes, reordered.Headline()))
	if want := winners(r.Axes, r.headline); !slices.Equal(got, want) {
		r.fail(ruleOrder, "the winners are %q, but %q in this order:\n%s", want, got, reordered.Table())
	}
	return r.faults
}

var rowNumber = regexp.MustCompile(`\b[Rr]ows? \d+`)
