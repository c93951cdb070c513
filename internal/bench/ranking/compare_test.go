package ranking

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
)

func TestComparisonBeginsWithWhatGotWorseAndShowsEveryChange(t *testing.T) {
	values := []string{"128", "256"}
	before := onProcesses(random(), 0.01, linkMailbox, values)
	after := onProcesses(random(), 0.01, linkMailbox, values,
		metrics{RejectedMessages: 504, MessagesPerOp: 1, RequestP99Ms: 2}, metrics{PeakMiB: 86, PerSecond: 500, DeepestMailbox: 77})
	text := strings.Join(strings.Fields(after.Against(before)), " ")
	first, _, _ := strings.Cut(text, ".")
	for _, want := range []string{"Got worse", "rejected", "memory", "throughput", "deepest mailbox"} {
		if !strings.Contains(first, want) {
			t.Errorf("%q is missing in %q", want, first)
		}
	}
	if strings.Count(text, " worse ") != 4 || strings.Count(text, " better ") != 2 || !strings.Contains(text, "0 → 504 worse") ||
		!strings.Contains(text, "Not shown") {
		t.Errorf("want 4 worse and 2 better metrics, \"0 → 504 worse\", and a note on what is not shown, got:\n%s",
			after.Against(before))
	}
	if text := before.Against(before); !strings.HasPrefix(text, "Nothing got significantly worse.\n\n") {
		t.Errorf("want nothing to get significantly worse, got:\n%s", text)
	}
}

func TestComparisonNamesABurstAndANewFailure(t *testing.T) {
	before, after := onProcesses(random(), 0.01, "mailbox", []string{"1"}), onProcesses(random(), 0.01, "mailbox", []string{"1"})
	runs := after.Rows[0].Seeds
	runs[0].Metrics[RejectedMessages], runs[1].Failure = 40, "values lost"
	after.Rows[0] = Collect(after.Rows[0].Values, runs)
	if text := after.Against(before); !strings.HasPrefix(text, "Got worse: correctness.\nLooks worse") || !strings.Contains(text, "0 → 10 unsure") {
		t.Errorf("want correctness to get worse, and the burst \"0 → 10\" to be unsure, got:\n%s", text)
	}
}

func TestComparisonWarnsOfDifferentFlags(t *testing.T) {
	before, after := example(), example()
	before.Command = []string{"broadcast", "--rate=5", "--vary", "a=1,2", "--config", "--ack none", "--", "--strategy", "flood"}
	after.Command = []string{"broadcast", "--vary", "a=1", "--rate=5", "--", "--strategy=flood"}
	if text := after.Against(before); strings.Contains(text, "Warning") {
		t.Errorf("want no warning, got:\n%s", text)
	}
	after.Command = []string{"broadcast", "--rate=6", "--", "--strategy", "batch"}
	if text := strings.Join(strings.Fields(after.Against(before)), " "); !strings.Contains(text, "earlier benchmark had: --rate=5 and -- --strategy=flood.") ||
		!strings.Contains(text, "later benchmark had: --rate=6 and -- --strategy=batch.") {
		t.Errorf("want a warning with the rate and the strategy of both benchmarks, got:\n%s", text)
	}
}

func TestTheDefaultWinsAmongEqualsAlsoInAStoredSweep(t *testing.T) {
	build := func() Sweep {
		return onProcesses(random(), 0.002, linkMailbox, []string{"1", "64", "256"}, metrics{RejectedMessages: 369})
	}
	s, stored := build(), build()
	if text := s.Headline(); !strings.Contains(text, "between mailbox=64 and mailbox=256: ") || !strings.Contains(text, "so leave that as it is. ") {
		t.Errorf("got %q, want the advice to change nothing, because no row is known to be the default", text)
	}
	for i := range s.Rows[2].Seeds {
		s.Rows[2].Seeds[i].Defaults = linkMailbox + "=256"
	}
	var seeds bytes.Buffer
	if err := s.WriteSeeds(&seeds); err != nil || stored.addSeeds(&seeds) != nil {
		t.Fatal("cannot store the runs", err)
	}
	if text := stored.Headline(); !strings.Contains(text, ". Keep mailbox=256 for gossip/link/*, which is the default.") {
		t.Errorf("got %q, want the advice to keep the default, mailbox=256", text)
	}
}

func TestSeedsOfAnotherSweepDoNotReplaceTheMeans(t *testing.T) {
	before := onProcesses(random(), 0.01, "mailbox", []string{"1"})
	after := onProcesses(random(), 0.01, "mailbox", []string{"1"}, metrics{RejectedMessages: 504})
	var seeds bytes.Buffer
	if err := before.WriteSeeds(&seeds); err != nil || after.addSeeds(&seeds) != nil {
		t.Fatal("cannot store the runs", err)
	}
	if text := after.Against(before); !strings.Contains(text, "0 → 504 worse") {
		t.Errorf("want \"0 → 504 worse\", got:\n%s", text)
	}
}

func TestAGoalKeepsTheDefaultAmongEquals(t *testing.T) {
	s := onProcesses(random(), 0, Configurations, []string{"--strategy flood", "--mailbox 4", "(default)"})
	if s.Goal, _ = ParseGoal("median"); s.rank().order[0] != 2 {
		t.Errorf("want the default to rank first, got:\n%s", s.Table())
	}
}

func TestComparisonMatchesFlagsAndRowsByValue(t *testing.T) {
	before := onProcesses(random(), 0.01, "interval", []string{"1s"})
	after := onProcesses(random(), 0.01, "interval", []string{"1000ms"})
	before.Command = strings.Fields("broadcast --jitter=50us --recovery=0 -- --share 0.50")
	after.Command = strings.Fields("broadcast --jitter=0.05ms --recovery=0s -- --share=.5")
	if text := after.Against(before); !strings.HasPrefix(text, "Nothing got significantly worse.\n\n") {
		t.Errorf("want nothing to get significantly worse, got:\n%s", text)
	}
	after.Command[1] = "--jitter=0"
	expectText(t, after.Against(before), "earlier benchmark had: --jitter=50us.", "later benchmark had: --jitter=0.")
}

func TestComparisonDoesNotBlameTheNodeForAnotherModel(t *testing.T) {
	for _, c := range []struct {
		stored, upgraded, now string
		differs               bool
	}{
		{"echo -- --jitter=1", "echo --jitter=0 -- --jitter=1", "echo --jitter=50us -- --jitter=1", true},
		{"echo --jitter=50us", "echo --jitter=50us", "echo --jitter=50us", true},
		{"echo --engine=builtin", "echo --engine=builtin", "echo --engine=builtin", true},
		{"echo --engine=maelstrom", "echo --engine=maelstrom", "echo --engine=maelstrom", false},
	} {
		before, after := worlds(random(), 5, 0.01, 1), worlds(random(), 5, 0.01, 4)
		before.Command, after.Command = strings.Fields(c.stored), strings.Fields(c.now)
		expectText(t, after.Against(reread(t, before)), "Got worse")

		released, err := read(strings.NewReader(strings.Replace(fileOf(t, before), ","+modelColumn+",", ",unknown,", 1)))
		if err != nil || strings.Join(released.Command, " ") != c.upgraded {
			t.Fatalf("%s was read as %q: %v", c.stored, released.Command, err)
		}
		text := after.Against(released)
		if strings.HasPrefix(text, otherModel+"\nChanged: number of messages") != c.differs ||
			strings.Contains(text, "worse") == c.differs || strings.Contains(text, "Warning") {
			t.Errorf(`%s: want no warning, and "changed" instead of "worse" only if the model differs (%v), `+
				"got:\n%s", c.stored, c.differs, text)
		}
	}
}

func TestMarkdownHasTheComparisonAndKeepsNamesAsText(t *testing.T) {
	before := challenged(withMaxima("a|b", 1, 200, 201, 202, 203), withMaxima("<gone>", 2, 200, 201, 202, 203))
	after := challenged(withMaxima("a|b", 1, 400, 401, 402, 403))
	var text strings.Builder
	after.Earlier = &Earlier{Sweep: before, Name: "*old*.csv"}
	if err := after.Markdown(&text, "eddy bench"); err != nil {
		t.Fatal(err)
	}

	expectText(t, text.String(), `Against \*old\*.csv: Got worse: maximum latency. | interval | max latency ms |`,
		`| a\|b | 202 → 402 worse |`, `- Only in the earlier benchmark: interval=\<gone\>. Only one configuration ran`, "```sh eddy bench ```")
	if !strings.HasPrefix(text.String(), "Against ") {
		t.Errorf("the document does not begin with the comparison:\n%s", &text)
	}
}

func TestPageAndJSONHaveTheComparison(t *testing.T) {
	after := challenged(withMaxima("<1s>", 1, 400, 401, 402, 403))
	after.Earlier = &Earlier{Sweep: challenged(withMaxima("<1s>", 1, 200, 201, 202, 203)), Name: "<old>.csv"}

	var page, file strings.Builder
	if err := errors.Join(after.HTML(&page, "eddy bench", Targets{}), after.WriteJSON(&file)); err != nil {
		t.Fatal(err)
	}
	expectText(t, page.String(), "Against &lt;old&gt;.csv: Got worse: maximum latency.", "202 → 402 worse", "&lt;1s&gt;")
	expectText(t, file.String(), `"file": "<old>.csv"`, `"max_ms": { "before": 201.5, "after": 401.5, "change": "worse" }`)
}

func TestRunsWithoutAPartnerCount(t *testing.T) {
	maxima := []float64{200, 201, 202}
	before := challenged(withMaxima("1s", 1, maxima...))
	after := challenged(withMaxima("1s", 1, append(maxima, slices.Repeat([]float64{400, 410}, 48)...)...))
	expectText(t, after.Against(before), "Got worse: maximum latency.")
}

func TestComparisonAsksForSeedsOnlyOfTheSideThatLimitsIt(t *testing.T) {
	few := onProcesses(random(), 0.01, "mailbox", []string{"1"})
	few.Rows[0] = Collect(few.Rows[0].Values, few.Rows[0].Seeds[:3])
	slow := onProcesses(random(), 0.01, "mailbox", []string{"1"}, metrics{RequestP99Ms: 40})
	expectText(t, slow.Against(few), "Nothing got significantly worse. Looks worse", "run the earlier benchmark with --seeds 4")

	usual := onProcesses(random(), 0.01, "mailbox", []string{"1"})
	expectText(t, slow.Against(usual), "Got worse: p99 request latency.", "the machine's speed or load")

	slightlyMore := onProcesses(random(), 0.01, "mailbox", []string{"1"}, metrics{MessagesPerOp: 2.06})
	text := slightlyMore.Against(usual)
	expectText(t, text, "Nothing got significantly worse.", " tie")
	if strings.Contains(text, "--seeds") {
		t.Errorf("more seeds cannot make a tie matter, but got:\n%s", text)
	}
}

func TestAnotherInvalidRunOfAFlakyRowIsNoRegression(t *testing.T) {
	failing := func(invalid int) Sweep {
		s := worlds(random(), 20, 0.01, 1)
		for n := range invalid {
			s.Rows[0].Seeds[n].Failure = "values lost"
		}
		s.Rows[0] = Collect(s.Rows[0].Values, s.Rows[0].Seeds)
		return s
	}
	expectText(t, failing(2).Against(failing(1)), "too few to tell: correctness")
	expectText(t, failing(15).Against(failing(1)), "Got worse: correctness")
}
