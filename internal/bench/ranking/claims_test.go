package ranking

import (
	"slices"
	"strconv"
	"strings"
	"testing"
)

// rejecting returns a simulated sweep of mailbox sizes with the given numbers of rejected messages for each seed.
func rejecting(counts ...[]float64) Sweep {
	s := Sweep{Axes: []Axis{{Flag: "mailbox"}}}
	for i, row := range counts {
		var samples []Sample
		for _, n := range row {
			sample := sampleWith(2, 20, 50)
			sample[RejectedMessages], sample[DeepestMailbox] = n, 40
			samples = append(samples, sample)
		}
		s.Rows = append(s.Rows, sampled([]string{strconv.Itoa(1 << i)}, samples...))
	}
	return s
}

func TestFewerRejectionsWinOnlyWhenTheSeedsProveIt(t *testing.T) {
	s := rejecting([]float64{1038, 1053}, []float64{86, 390})
	if text := s.Headline(); text != "Too few runs to choose between mailbox=1 and mailbox=2 (rejected or dropped messages: 1046 and 238). To decide, raise --seeds, or let --budget add seeds for a time." || ranks(s) != "[1–2 1–2]" {
		t.Errorf("want too few runs to choose, and the ranks [1–2 1–2], got:\n%s", s.Table())
	}
	s = rejecting([]float64{1038, 1053, 990, 1100, 1020}, []float64{86, 390, 200, 150, 240})
	if !strings.HasPrefix(s.Headline(), "Use mailbox=2.") || ranks(s) != "[2 1]" {
		t.Errorf("want the advice to use mailbox=2, and the ranks [2 1], got:\n%s", s.Table())
	}
}

func TestThereIsNoRatioToZero(t *testing.T) {
	s := rejecting([]float64{500, 600}, []float64{0, 0})
	s.Goal = Goal{Objective: RejectedMessages, Chosen: true}
	for s.Baseline = range 2 {
		if text := s.Table(); strings.Contains(text, "±") || strings.Contains(text, "ratio") != (s.Baseline == 0) {
			t.Errorf("want no \"±\", and a ratio only if the first row is the baseline, got:\n%s", text)
		}
	}
}

func TestEveryMissedBoundIsNamed(t *testing.T) {
	s := rejecting([]float64{5, 6}, []float64{0, 0})
	s.Goal = Targets{MedianMs: 10, MaxMs: 30}.Goal()
	if text := s.Headline(); !strings.Contains(text, "The best, mailbox=2, misses median < 10ms with 20 ms and max < 30ms with 50 ms.") {
		t.Errorf("got %q, want a headline that names the missed bounds of both the median and the maximum", text)
	}
}

func TestAServiceTimeIsNotRecommended(t *testing.T) {
	s := worlds(random(), 5, 0.01, 1, 2)
	s.Axes[0].Flag = "gossip:service-time"
	if text := s.Headline(); !strings.HasPrefix(text, "Only the conditions vary, so no row is recommended.") {
		t.Errorf("got %q, want a headline that recommends no row, because only the conditions vary", text)
	}
}

func TestRowsWithoutTheirSeedsAreNotCalledEqual(t *testing.T) {
	s, err := read(strings.NewReader(fileOf(t, worlds(random(), 5, 0.01, 1, 4))))
	if text := s.Headline(); err != nil || !strings.HasPrefix(text, "Use interval=1ms. It sends") {
		t.Errorf("got %q, %v, want the advice to use interval=1ms", text, err)
	}
}

func TestTheLegendLocatesAQueueAtAnotherActor(t *testing.T) {
	s := onProcesses(random(), 0.01, linkMailbox, []string{"1", "64"}, metrics{DeepestMailbox: 24}, metrics{DeepestMailbox: 2})
	s.Rows[0].Seeds[0].Busiest = "n0 gossip"
	if text := s.Table(); !strings.Contains(text, "with mailbox=1, the deepest queue was at gossip\n") {
		t.Errorf("want a legend that locates the deepest queue of mailbox=1 at gossip, got:\n%s", text)
	}
}

func TestADeeperQueueDoesNotDecideATie(t *testing.T) {
	s := onProcesses(random(), 0, "mailbox", []string{"1", "256"}, metrics{PerSecond: 228, DeepestMailbox: 6}, metrics{PerSecond: 259, DeepestMailbox: 261})
	s.Goal = Goal{Objective: PerSecond, Chosen: true}
	for i, r := range s.Rows {
		s.Rows[i] = Collect(r.Values, r.Seeds[:1])
	}
	if text := s.Headline(); text != "Too few runs to choose between mailbox=1 and mailbox=256 (throughput: 228 ops/s and 259 ops/s). "+
		"It takes four runs of real processes to prove any difference, so use --seeds 4 or more." {
		t.Errorf("got %q, want too few runs to choose by throughput, and the advice to use --seeds 4", text)
	}
}

// The file is from a release that did not store the requests served. Its fifth row fails no request, but starts less
// than half as many as the others.
func TestAFewFailuresDoNotOutweighHalfOfTheLoad(t *testing.T) {
	s, err := ReadFile("testdata/list-append.csv")
	if err != nil {
		t.Fatal(err)
	}
	expectText(t, s.Table(), "Too few runs to confirm the lead of --batch 50ms over the default (requests served: 85.7 % and 92.4 %).",
		"(0–1.53)", "its highest rate takes that place")
	if order := s.rank().order; !slices.Equal(order[3:], []int{3, 4}) {
		t.Errorf("want the rows 3 and 4 to rank last, in that order, got:\n%s", s.Table())
	}
}

func TestAHigherRateDoesNotCountAsServingMore(t *testing.T) {
	s := worlds(random(), 5, 0.001, 2, 1)
	s.Axes[0] = Axis{Flag: "rate", OfTest: true}
	s.Goal.Chosen = true // Otherwise, conditions are not ranked.
	for i, m := range []metrics{{rateReached: 100, served: 100, unserved: 0}, {rateReached: 600, served: 60, unserved: 0}} {
		s.Rows[i].Seeds[0].Extra = Extra{fellShortOfRate: float64(5 * i)}
		for f, x := range m {
			setAll(&s.Rows[i], f, x)
		}
	}
	if ranks(s) != "[1 2]" {
		t.Errorf("want the ranks [1 2], got:\n%s", s.Table())
	}
}

func TestOneSeedNamesNoWinnerWithoutAReservation(t *testing.T) {
	for _, slow := range []float64{200, 300, 10_000} {
		s := Sweep{Axes: []Axis{{Flag: "interval"}}, Rows: []Row{withMaxima("250ms", 1, 100), withMaxima("251ms", 1.01, slow)}}
		if text := s.Headline(); strings.HasPrefix(text, "Use ") != strings.Contains(text, "not certain") {
			t.Errorf(`got %q, want a headline that says "not certain" if and only if it names a winner`, text)
		}
	}
}

func TestAnOpenQuestionStillNamesARowThatIsBeaten(t *testing.T) {
	s := Sweep{Axes: []Axis{{Flag: "shards"}}, Rows: []Row{
		withMaxima("1", 1, 700, 710, 690, 700), withMaxima("2", 1, 490, 500, 480, 490),
		withMaxima("4", 1, 310, 330, 290, 310), withMaxima("8", 1, 320, 270, 330, 280),
	}}
	const want = "Too few runs to choose between shards=4 and shards=8 (maximum latency: 310 ms and 300 ms). " +
		"To decide, raise --seeds, or let --budget add seeds for a time. " +
		"shards=4 beats shards=2: its maximum latency is 310 ms instead of 490 ms."
	if got := s.Headline(); got != want {
		t.Errorf(" got %s\nwant %s", got, want)
	}
}

func TestFewerMessagesDoNotMakeUpForFailingAFewPercentOfTheRequests(t *testing.T) {
	for failed, want := range map[float64]string{4: "[1 2]", 0.5: "[2 1]"} {
		s := worlds(random(), 5, 0.001, 2, 1)
		for i, share := range []float64{0, failed} {
			setAll(&s.Rows[i], unserved, share)
			setAll(&s.Rows[i], served, 100-share)
		}
		if ranks(s) != want {
			t.Errorf("want the ranks %s, got:\n%s", want, s.Table())
		}
	}
}

func TestArgumentsWithoutTwoDashesAreProtocolSettings(t *testing.T) {
	for _, form := range []string{"-interval ", "-interval=", ""} {
		s := worlds(random(), 5, 0.001, 2, 1)
		s.Axes[0].Flag, s.Rows[0].Values[0], s.Rows[1].Values[0] = Configurations, form+"100ms", form+"1s"
		if text := s.Headline(); !strings.HasPrefix(text, "Use "+form+"1s. ") {
			t.Errorf("got %q, want the advice to use %s1s", text, form)
		}
	}
}

func TestAHeadlineGivesTheGainAndTheCostOfTheWinner(t *testing.T) {
	s := Sweep{Axes: []Axis{{Flag: "strategy"}, {Flag: "interval"}}, Rows: []Row{
		withMaxima("", 2, 300, 301, 299), withMaxima("", 1, 900, 901, 899), withMaxima("", 9, 900, 901, 899),
	}}
	for i, values := range [][]string{{"paced", "1s"}, {"paced", "2s"}, {"batch", "2s"}} {
		s.Rows[i].Values = values
	}
	const want = "Use strategy=paced interval=2s. It sends 1 message per op instead of 2, " +
		"but its maximum latency is 900 ms instead of 300 ms, compared with interval=1s."
	if got := s.Headline(); got != want {
		t.Errorf(" got %s\nwant %s", got, want)
	}
}

func TestEveryKindOfRecommendationNamesTheRunsThatMissedATarget(t *testing.T) {
	s := Sweep{Axes: []Axis{{Flag: "interval"}}, Goal: Targets{MaxMs: 600}.Goal(), Rows: []Row{
		withMaxima("1s", 1, 595, 596, 599), withMaxima("2s", 1, 596, 597, 601),
	}}
	s.Goal.Chosen = true
	expectText(t, s.Table(), "between interval=1s and interval=2s", "such as interval=1s.", "interval=2s: 1 of 3 runs missed max < 600ms")

	s = underConditions()
	s.Goal.Shown = []Bound{{Metric: MedianMs, Limit: 1}, {Metric: MaxMs, Limit: 1}}
	for line := range strings.Lines(s.Headline()) {
		expectText(t, line, ": No row is acceptable. ", "misses median < 1ms with ", "and max < 1ms with ")
	}
}

func TestAMissedTargetPrecedesTheRecommendationOfALooserGoal(t *testing.T) {
	s := Sweep{Axes: []Axis{{Flag: "interval"}}, Rows: []Row{
		withMaxima("1s", 2, 300, 301, 299), withMaxima("2s", 1, 900, 901, 899),
	}}
	s.Goal = Goal{Chosen: true, Shown: []Bound{{Metric: MaxMs, Limit: 600}}}

	const want = "With interval=2s, the cluster misses max < 600ms with 900 ms. Use interval=2s. "
	if got := s.Headline(); !strings.HasPrefix(got, want) {
		t.Errorf(" got %s\nwant %s…", got, want)
	}
}

func TestARowThatMeetsAChallengeInEveryRunComesFirst(t *testing.T) {
	s := Sweep{Axes: []Axis{{Flag: "interval"}}, Goal: Targets{MessagesPerOp: 30, MaxMs: 600}.Goal(), Rows: []Row{
		sampled([]string{"2s"}, sampleWith(2, 1, 590), sampleWith(2, 1, 595), sampleWith(2, 1, 605)),
		withMaxima("1s", 3, 580, 581, 582),
	}}
	const want = "Use interval=1s. It meets the targets in every run, but it sends 3 messages per op instead of 2, " +
		"compared with interval=2s, where 1 of 3 runs missed max < 600ms. With interval=1s, the margin is narrow: " +
		"the simulated maximum latency (581 of 600 ms) is less than 15 % below its target. " +
		"No row meets the targets with more margin, so try sending sooner, or confirm the result with --engine builtin."
	if s.Headline() != want || ranks(s) != "[2 1]" {
		t.Errorf("want the headline %q and the ranks [2 1], got:\n%s", want, s.Table())
	}

	chosen := s
	chosen.Goal.Chosen = true // The bounds of a user's goal apply to the mean.
	expectText(t, chosen.Headline(), "the lead of interval=2s over")

	s.Rows[1] = withMaxima("1s", 40, 580, 581, 582) // It always misses the other target.
	expectText(t, s.Headline(), "the lead of interval=2s over", "1 of 3 runs missed")

	s.Rows[1] = sampled([]string{"1s"}, sampleWith(2, 1, 588), sampleWith(2, 1, 601), sampleWith(2, 1, 601))
	expectText(t, s.Table(), "With interval=1s, 2 of 3 runs missed max < 600ms.", "597 missed 2/3", "597 missed 1/3")
}
