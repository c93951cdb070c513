package ranking

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// atSizes returns a sweep of two strategies in clusters of two sizes. In the larger one, the other strategy wins.
func atSizes() Sweep {
	s := Sweep{Axes: []Axis{{Flag: "node-count", OfTest: true}, {Flag: "strategy"}}}
	for _, row := range []struct {
		values   []string
		messages float64
	}{
		{[]string{"5", "flood"}, 2},
		{[]string{"5", "batch"}, 4},
		{[]string{"15", "flood"}, 30},
		{[]string{"15", "batch"}, 10},
	} {
		r := withMaxima("", row.messages, 100, 101, 99)
		r.Values = row.values
		s.Rows = append(s.Rows, r)
	}
	return s
}

func expectNext(t *testing.T, s Sweep, wantRows []int, wantSeeds int) {
	t.Helper()
	rows, seeds := s.Next()
	if !slices.Equal(rows, wantRows) {
		t.Errorf("the rows to run next are %v, want %v:\n%s", rows, wantRows, s.Table())
	}
	if seeds != wantSeeds {
		t.Errorf("the seeds to try next are %d, want %d:\n%s", seeds, wantSeeds, s.Table())
	}
}

func TestEachConditionHasItsOwnWinnerAndBaseline(t *testing.T) {
	for _, isChosen := range []bool{false, true} {
		s := atSizes()
		s.Goal.Chosen = isChosen

		expectText(t, s.Table(),
			"The test's node-count=5: Use strategy=flood. It sends 2 messages per op instead of 4, compared with strategy=batch.",
			"The test's node-count=15: Use strategy=batch. It sends 10 messages per op instead of 30",
			"1* 5 flood 2 baseline", "2 5 batch 4 2 ", "1* 15 batch 10 0.33 ", "2 15 flood 30 baseline")
		expectNext(t, s, []int{0, 3}, 0)
	}
}

func TestConditionsAloneGetNoRanksUnlessAGoalAsks(t *testing.T) {
	s := atSizes()
	s.Rows = []Row{s.Rows[0], s.Rows[2]}
	expectText(t, s.Table(), "Only the conditions vary, so no row is recommended.", "5 flood 2 15 flood 30")
	for _, word := range []string{"rank", "ratio", "baseline"} {
		if strings.Contains(s.Table(), word) {
			t.Errorf("the table has %q, want no comparison:\n%s", word, s.Table())
		}
	}
	expectNext(t, s, nil, 0)

	s.Goal.Chosen = true
	expectText(t, s.Headline(), "The results are best with the test's node-count=5.")
	expectNext(t, s, []int{0}, 0)
}

func TestServiceTimeInAConfigurationIsACondition(t *testing.T) {
	s := Sweep{Axes: []Axis{{Flag: Configurations}}, Rows: []Row{
		withMaxima("--actor gossip:service-time=1ms", 1, 100, 101, 99),
		withMaxima("--actor gossip:service-time=9ms", 2, 900, 901, 899),
	}}
	expectText(t, s.Headline(), "Only the conditions vary")
}

func TestSearchFindsTheBestValueForEachCondition(t *testing.T) {
	trial := Trial{SeedsMax: 4, Admit: func([]string) bool { return true }}
	trial.Axes = []Axis{
		{Flag: "latency", Values: []string{"100ms", "300ms"}, OfTest: true},
		{Flag: "interval", Values: []string{"50ms", "1s"}},
	}
	trial.Rows = Grid(trial.Axes, func([]string) string { return "" })
	trial.Goal, _ = ParseGoal("messages-per-op, median < 500ms")

	milliseconds := func(text string) float64 {
		ms, err := MedianMs.parseValue(text)
		if err != nil {
			t.Fatal(err)
		}
		return ms
	}
	trial.Run = func(rows []int, first, count int) bool {
		for _, i := range rows {
			latency := milliseconds(trial.Rows[i].Values[0])
			interval := milliseconds(trial.Rows[i].Values[1])
			for seed := first; seed < first+count; seed++ {
				trial.Add(i, Run{Seed: uint64(seed), Metrics: sampleWith(1000/interval, latency+interval)})
			}
		}
		return true
	}
	trial.Find()

	result := trial.Result()
	best, _ := result.Next()
	if len(best) != 2 {
		t.Fatalf("got %d best rows, want one for each latency:\n%s", len(best), result.Table())
	}
	for _, i := range best {
		if median := result.Rows[i].mean(MedianMs); median < 450 || median >= 500 {
			t.Errorf("%v has the median %v, want just below the bound:\n%s", result.Rows[i].Values, median, result.Table())
		}
	}
}

func TestThreeRunsOfProcessesAskForFourAndOfferNoRow(t *testing.T) {
	s := onProcesses(random(), 0.01, "strategy", []string{"a", "b"}, metrics{MessagesPerOp: 10})
	for i, r := range s.Rows {
		s.Rows[i] = Collect(r.Values, r.Seeds[:3])
	}

	expectText(t, s.Headline(), "Too few runs to choose between strategy=a and strategy=b", "It takes four runs")
	expectNext(t, s, nil, runsMin)
}

func TestEqualRowsWithAMailboxOfOneHadNoEffect(t *testing.T) {
	s := rejecting([]float64{0, 0}, []float64{0, 0}) // The mailbox of one message has filled, without consequences.
	expectText(t, s.Headline(), "No effect: all rows had the same results with every seed. A mailbox was full", "service-time", "--engine builtin")
	expectNext(t, s, nil, 0)
	if s.LightLoad() == nil {
		t.Error("the load is not light, want a search for a heavier one")
	}
}

func TestLargeMailboxesThatNeverFilledTieDespiteTheirNoise(t *testing.T) {
	s := onProcesses(random(), 0.3, linkMailbox, []string{"1", "64", "256"}, metrics{RejectedMessages: 400, MaxMs: 900})
	expectText(t, s.Headline(),
		"No difference that matters between mailbox=64 and mailbox=256: in these rows, no mailbox of gossip/link/* filled.",
		"leave that as it is", "mailbox=64 beats mailbox=1: ")
	if got, want := ranks(s), "[3 1 1]"; got != want {
		t.Errorf("the ranks are %s, want %s", got, want)
	}
}

func TestWinnerComesWithTheRowThatLooksBetterAndWhyItLost(t *testing.T) {
	s := challenged(
		withMaxima("100ms", 3, 200, 200, 200),
		withMaxima("200ms", 2, 300, 300, 300),
		withMaxima("500ms", 1, 500, 500, 610),
	)
	expectText(t, s.Table(), "Use interval=200ms.",
		"interval=500ms looks better because it sends 1 message per op, but 1 of 3 runs missed max < 600ms.",
		"537 missed 1/3", "missed N/M: the mean meets the target")
}

func TestRowsWithLongNamesAreNotCalledByNumbers(t *testing.T) {
	long := func(n int) string {
		return fmt.Sprintf("--strategy batch --topology tree:4 --ack cumulative --interval %ds", n)
	}
	s := challenged(withMaxima(long(1), 1, 200, 200, 200), withMaxima(long(2), 2, 500, 500, 610))
	s.Axes[0].Flag = Configurations
	s.Rows = append(s.Rows, withMaxima(long(3), 3, 500, 610, 610))

	expectText(t, s.Table(), "Use "+long(1)+".", long(3)+": 2 of 3 runs missed")
}

func TestConditionsAloneNameARowThatFails(t *testing.T) {
	s := challenged(withMaxima("100", 1, 200, 200), withMaxima("400", 1, 800, 800), withMaxima("900", 1, 950, 950))
	s.Axes[0] = Axis{Flag: "latency", OfTest: true}
	expectText(t, s.Headline(), "With the test's latency=400, the cluster misses max < 600ms with 800 ms. It is not the only row that fails.")

	s.Rows[1] = Collect([]string{"400"}, []Run{{Seed: 1, Failure: "values lost"}})
	expectText(t, s.Headline(), "With the test's latency=400, 1 of 1 run was invalid.")
}

func TestWinnerWithAFindingHasAReservation(t *testing.T) {
	s := challenged(withMaxima("100ms", 1, 200, 200), Collect([]string{"1s"}, []Run{{Seed: 1, Failure: "values lost"}}))
	s.Rows[0].Found = []uint64{0, 1}
	expectText(t, s.Headline(), "Use interval=100ms.", "With interval=100ms, 2 of 2 runs had a finding.")
}

func TestLoadIsNotCalledLightIfTheNodesCouldNotServeIt(t *testing.T) {
	s := rejecting([]float64{0, 0}, []float64{0, 0})
	for _, r := range s.Rows {
		for i := range r.Seeds {
			r.Seeds[i].Limit = "the node's actor kafka"
		}
	}
	expectText(t, s.Headline(), "No effect", "Even overload did not change that.")
}

func TestATieWithoutTheProgramsOwnMailboxChangesNothing(t *testing.T) {
	s := onProcesses(random(), 0.002, linkMailbox, []string{"1", "16", "256"})
	expectText(t, s.Headline(), "No difference that matters", "so leave that as it is.", "only made messages wait")
	expectNext(t, s, nil, 0)
}

func TestEqualProgramsAreNotAnUnexercisedSetting(t *testing.T) {
	s := worlds(random(), 3, 0, 1, 1)
	s.Axes[0] = Axis{Flag: "bin", OfTest: true}
	const want = "No effect: all rows had the same results with every seed. " +
		"The programs may differ only with more faults (--nemesis), latency or load."
	if got := s.Headline(); got != want {
		t.Errorf(" got %s\nwant %s", got, want)
	}
}

func TestASearchAdvisesTheLimitThatEndedIt(t *testing.T) {
	for seeds, want := range map[string]string{"2": "To decide, raise --seeds.", "128": "To decide, raise --budget."} {
		s := rejecting([]float64{1038, 1053}, []float64{86, 390})
		s.Command = []string{"broadcast", "--seeds=" + seeds, "--goal=refused"}
		expectText(t, s.Headline(), want)
	}
}

func TestTwoBoundsOnAMetricShareOneMark(t *testing.T) {
	s := challenged(withMaxima("1s", 1, 200, 200), withMaxima("2s", 2, 50, 50))
	s.Goal, _ = ParseGoal("messages-per-op, max > 100ms, max < 600ms")
	expectText(t, s.Table(), "200 met 2 2s", "50 missed Each value")
}

func TestAShortRecoveryLeavesRowsUnrankedUnlessAChallengeFixesIt(t *testing.T) {
	s := challenged(withMaxima("100ms", 1, 200, 200), Collect([]string{"9s"}, []Run{{Seed: 1, Failure: "values lost"}}))
	s.Rows[1].Setup.RecoveryNeeded = time.Minute
	expectText(t, s.Headline(), "The rows are not ranked")

	s.Command = []string{"--challenge=3d"}
	s.Doubt = "the node has printed --recovery"
	expectText(t, s.Headline(), "Use interval=100ms.")
}

func TestOwnServiceOmitsTheFlagsOfThePrograms(t *testing.T) {
	axes := []Axis{
		{Flag: "bin", Values: []string{"./mine", OwnService}, OfTest: true},
		{Flag: "interval", Values: []string{"1s", "2s"}},
		{Flag: "set:mailbox", Values: []string{"1"}, OfTest: true},
		{Flag: "rate", Values: []string{"5"}, OfTest: true},
	}
	var got []string
	for _, r := range Grid(axes, func([]string) string { return "" }) {
		got = append(got, strings.Join(r.Values, " "))
	}
	if want := []string{"./mine 1s 1 5", "./mine 2s 1 5", "eddy - - 5"}; !slices.Equal(got, want) {
		t.Errorf("the rows are %q, want %q", got, want)
	}
}

func TestBenchstatNamesKeepAllRowsApart(t *testing.T) {
	s := Sweep{Axes: []Axis{{Flag: "topology"}, {Flag: "topology", OfTest: true}}, Rows: []Row{
		sampled([]string{"tree:4", "line"}, sampleWith(1)), sampled([]string{"tree-4", "line"}, sampleWith(2)),
	}}
	var text strings.Builder
	if err := s.WriteBenchstat(&text, "broadcast"); err != nil {
		t.Fatal(err)
	}
	expectText(t, text.String(), "/topology=tree_4/test_topology=line ", "/topology=tree_4_2/test_topology=line ")
}
