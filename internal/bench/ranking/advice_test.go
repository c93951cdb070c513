package ranking

import (
	"bytes"
	"encoding/json"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

const linkMailbox = "gossip/link/*:mailbox"

// metrics holds the true values of a configuration's metrics. Missing metrics take their values from [usualMetrics].
type metrics map[Metric]float64

var usualMetrics = metrics{
	MessagesPerOp: 2, MedianMs: 20, MaxMs: 50, RequestMedianMs: 1, RequestP99Ms: 4, PerSecond: 2000, CPUPerThousand: 0.2,
	PeakMiB: 30, DeepestMailbox: 40, RejectedMessages: 0,
}

// onProcesses returns a sweep with one axis and five runs for each value. The metrics vary by the given relative noise.
func onProcesses(rng *rand.Rand, noise float64, flag string, values []string, truths ...metrics) Sweep {
	s := Sweep{Axes: []Axis{{Flag: flag, Values: values}}}
	for i, value := range values {
		truth := maps.Clone(usualMetrics)
		if i < len(truths) {
			maps.Copy(truth, truths[i])
		}
		var runs []Run
		for seed := range uint64(5) {
			run := Run{Seed: seed + 1, Metrics: sampleWith()}
			for _, f := range slices.Sorted(maps.Keys(truth)) {
				if run.setValue(f, truth[f]); f != DeepestMailbox && f != RejectedMessages {
					run.setValue(f, truth[f]*math.Exp(noise*rng.NormFloat64()))
				}
			}
			runs = append(runs, run)
		}
		s.Rows = append(s.Rows, Collect([]string{value}, runs))
	}
	return s
}

func TestActorSettingsAreRecommendedInTheOrderOfTheCriteria(t *testing.T) {
	light := metrics{DeepestMailbox: 3}
	for _, c := range []struct {
		flag, values string
		truths       []metrics
		ranks, want  string
	}{
		{linkMailbox, "1,256,16", []metrics{{RejectedMessages: 369, CPUPerThousand: 0.05}}, "[3 1 1]",
			"No difference that matters between mailbox=16 and mailbox=256: the runs exclude such a difference (p99 request latency: 3.99 ms and 4.00 ms). " +
				"No row is known to have the program's own setting, so leave that as it is. mailbox=16 beats mailbox=1: it rejects or drops 0 messages instead of 369, " +
				"but its CPU time is 0.20 ms per op instead of 0.05 ms per op."},
		{"mailbox", "4,16", []metrics{{RequestP99Ms: 40, CPUPerThousand: 0.1}}, "[2 1]", "Use mailbox=16. Its p99 request latency is "},
		{"**:on-demand", "false,true", []metrics{{CPUPerThousand: 0.4, PeakMiB: 10}}, "[2 1]",
			"Use on-demand=true for all actors. Its CPU time is "},
		{"mailbox", "4,16", []metrics{{PeakMiB: 60}}, "[2 1]", "Use mailbox=16. It uses "},
		{"mailbox", "4,16", []metrics{{PeakMiB: 30.9}}, "[1 1]", "No difference that matters between mailbox=4 and mailbox=16: the runs exclude such a difference ("},
		{"mailbox", "1,2", []metrics{{RejectedMessages: 90}, {RejectedMessages: 9}}, "[2 1]",
			"Use mailbox=2. It rejects or drops 9 messages instead of 90, compared with mailbox=1."},
		{Configurations, "--mailbox 1,--actor **:mailbox=8,(default)", []metrics{{RejectedMessages: 5}}, "[3 1 1]", "No difference that matters between the default and --actor **:mailbox=8: "},
		{"mailbox", "4,16", []metrics{{DeepestMailbox: 3, RequestP99Ms: 40}, light}, "[1 1]",
			"No effect: no mailbox filled, so these runs never exercised the setting. The differences are noise. The load was too light"},
		{"overflow", "drop-oldest,reject", nil, "[1 1]", "No effect: no message was rejected or dropped, so these runs never exercised the setting. " +
			"The differences are noise. A policy applies only to a full mailbox, and not to input that waits for space."},
	} {
		s := onProcesses(random(), 0.002, c.flag, strings.Split(c.values, ","), c.truths...)
		if !strings.HasPrefix(s.Headline(), c.want) || ranks(s) != c.ranks {
			t.Errorf("%s=%s: the ranks are %s, want %s and %q\n%s", c.flag, c.values, ranks(s), c.ranks, c.want, s.Table())
		}
	}
}

func TestAnInvalidSettingIsLastHoweverFast(t *testing.T) {
	s := onProcesses(random(), 0.01, "mailbox", []string{"1", "16"}, metrics{RequestP99Ms: 0.1}, metrics{RejectedMessages: 7})
	s.Rows[0].Seeds[2].Failure = "values lost"
	s.Rows[0] = Collect(s.Rows[0].Values, s.Rows[0].Seeds)
	if text := s.Table(); !strings.Contains(text, "\ninvalid  1 ") {
		t.Errorf("mailbox=1 is not marked as invalid:\n%s", text)
	}
	expectText(t, s.Headline(), "Use mailbox=16. It is valid in every run, but its p99 request latency is ",
		"compared with mailbox=1, where 1 of 5 runs was invalid.")
}

func TestNoiseRarelyRecommendsASetting(t *testing.T) {
	const tries = 300
	rng, wrong := random(), 0
	for range tries {
		s := onProcesses(rng, 0.3, "mailbox", []string{"4", "16", "64"})
		if standings := s.rank().standings; slices.ContainsFunc(standings, func(s standing) bool { return s.First > 1 }) || strings.HasPrefix(s.Headline(), "Use") {
			wrong++
		}
	}
	if allowed := chance + 2.5*math.Sqrt(chance*(1-chance)/tries); float64(wrong)/tries > allowed {
		t.Errorf("noise ranked %d of %d sweeps", wrong, tries)
	}
}

func TestAGoalOverridesTheOrderOfActorSettings(t *testing.T) {
	s := onProcesses(random(), 0.01, "mailbox", []string{"1", "16"}, metrics{RejectedMessages: 9, MessagesPerOp: 1})
	best := func() any {
		var text bytes.Buffer
		var file struct{ Rows []map[string]any }
		if err := s.WriteJSON(&text); err != nil || json.Unmarshal(text.Bytes(), &file) != nil {
			t.Fatal(err, text.String())
		}
		return file.Rows[0]["mailbox"]
	}
	if got := best(); got != "16" {
		t.Errorf("without a goal, the first row has mailbox=%v", got)
	}
	if s.Goal, _ = ParseGoal("messages-per-op"); best() != "1" {
		t.Errorf("the goal is ignored:\n%s", s.Table())
	}
}

// underConditions returns a sweep of two mailbox sizes at two rates.
func underConditions() Sweep {
	s := onProcesses(random(), 0.01, "mailbox", []string{"1", "16", "1", "16"}, nil, nil, metrics{RejectedMessages: 9})
	s.Axes = append(s.Axes, Axis{Flag: "rate", OfTest: true})
	for i, rate := range []string{"10", "10", "900", "900"} {
		s.Rows[i].Values = append(s.Rows[i].Values, rate)
	}
	s.Command = []string{"--vary", "mailbox=1,16", "--vary-test", "rate=10,900"}
	return s
}

func TestEachConditionGetsItsOwnRecommendation(t *testing.T) {
	if text := underConditions().Headline(); !strings.HasPrefix(text, "The test's rate=10: No difference that matters between mailbox=1 and mailbox=16: ") ||
		!strings.Contains(text, "so leave that as it is.") ||
		!strings.HasSuffix(text, "\nThe test's rate=900: Use mailbox=16. It rejects or drops 0 messages instead of 9, compared with mailbox=1.") {
		t.Errorf("want the advice to change nothing at the rate 10, and to use mailbox=16 at the rate 900, got:\n%s",
			text)
	}
}

func TestTheTableShowsWhatDiffersAndExplainsItsMarks(t *testing.T) {
	actors := onProcesses(random(), 0.05, linkMailbox, []string{"1", "16", "256"}, metrics{RejectedMessages: 369})
	bounded := worlds(random(), 3, 0.1, 1, 1.01, 0.1)
	bounded.Goal, _ = ParseGoal("messages-per-op, median < 100ms")
	for _, c := range []struct {
		s            Sweep
		has, missing []string
	}{
		{actors, []string{"rejected", "369", "\nThe differences in median latency and maximum latency are small or may be noise.\n"}, []string{"msgs/op", "ratio", "*:", " met"}},
		{bounded, []string{" met", " missed", "\nratio: "}, []string{"*", "max"}},
		{worlds(random(), 1, 0.01, 1, 1.1), []string{"\na range of ranks: "}, []string{" met"}},
		{worlds(random(), 5, 0.01, 1, 2), []string{"1*", "\n*: "}, []string{"maybe", "noise"}},
	} {
		text := c.s.Table()
		for _, part := range slices.Concat(c.has, c.missing) {
			if strings.Contains(text, part) != slices.Contains(c.has, part) {
				t.Errorf("%q is wrongly present or missing in\n%s", part, text)
			}
		}
	}
}

func TestAWideTableKeepsItsBounds(t *testing.T) {
	s := worlds(random(), 3, 0.1, 1, 2)
	s.Axes[0].Flag = strings.Repeat("long-flag-", 4)
	s.Goal, _ = ParseGoal("messages-per-op, median < 1000000ms, max < 100ms")
	if text := s.Table(); !strings.Contains(text, "200 missed") {
		t.Errorf("want \"200 missed\" in the table, got:\n%s", text)
	}
}

func TestANoteFitsOnALine(t *testing.T) {
	long := note{text: "limited by the load generator, which used " + strings.Repeat("much time ", 9)}
	if got := long.line("mailbox=1", tableWidth); got != "mailbox=1: limited by the load generator" {
		t.Errorf("the note is %q", got)
	}
	if got := (note{text: strings.Repeat("word ", 30)}).line("a", tableWidth); utf8.RuneCountInString(got) > tableWidth || !strings.HasSuffix(got, "…") {
		t.Errorf("the note is %q", got)
	}
}

func TestDroppedMessagesAreNotCalledRejected(t *testing.T) {
	few, many := metrics{RejectedMessages: 9}, metrics{RejectedMessages: 90}
	for _, c := range []struct{ flag, values, command, note string }{
		{"overflow", "drop-oldest,reject", "", "dropped"},
		{"mailbox", "2,1", "--actor=**:overflow=drop-newest", "dropped"},
		{"mailbox", "2,1", "-- --overflow drop-oldest", "dropped"},
		{Configurations, "--mailbox 2,--mailbox 1 --overflow drop-oldest", "--config --overflow=drop-oldest", "rejected"},
	} {
		s := onProcesses(random(), 0.002, c.flag, strings.Split(c.values, ","), few, many)
		s.Command, s.Rows[0].Seeds[0].Rejecting = strings.Fields(c.command), "rpc"
		if !strings.Contains(s.Headline(), "It rejects or drops 9 messages instead of 90") || !strings.Contains(s.Table(), ": rpc "+c.note+" the most messages") {
			t.Errorf("%s=%s %s: want \"rejects or drops\" in the headline, and %q in the note on rpc, got:\n%s",
				c.flag, c.values, c.command, c.note, s.Table())
		}
	}
}

func TestAWinnerThatMayMissABoundComesWithTheRunsThatMissedIt(t *testing.T) {
	s := Sweep{Axes: []Axis{{Flag: "interval"}}, Rows: []Row{
		sampled([]string{"400ms"}, sampleWith(1, 180), sampleWith(1, 195), sampleWith(1, 210)),
		sampled([]string{"390ms"}, sampleWith(2, 175), sampleWith(2, 190), sampleWith(2, 205)),
		sampled([]string{"300ms"}, sampleWith(3, 140), sampleWith(3, 141), sampleWith(3, 142)),
	}}
	s.Goal, _ = ParseGoal("messages-per-op, median < 200ms")
	expectText(t, s.Headline(), "Too few runs to confirm the lead of interval=400ms over interval=390ms (median latency: 195 ms and 190 ms).",
		"It sends 1 message per op instead of 2, compared with interval=390ms.")
	expectText(t, s.Table(), "195 met", "With interval=400ms, 1 of 3 runs missed median < 200ms", "interval=390ms: 1 of 3 runs missed")
	if text := s.Table(); strings.Contains(text, "interval=400ms: 1 of 3") {
		t.Errorf("a note repeats the headline:\n%s", text)
	}
}

func TestATargetOnTheObjectiveIsShownToo(t *testing.T) {
	s := Sweep{Axes: []Axis{{Flag: "interval"}}, Goal: Targets{MessagesPerOp: 2.5, MedianMs: 200}.Goal(), Rows: []Row{
		sampled([]string{"400ms"}, sampleWith(2, 100), sampleWith(2.1, 100), sampleWith(2.6, 100)),
		sampled([]string{"300ms"}, sampleWith(9, 100), sampleWith(9, 100), sampleWith(9, 100)),
	}}
	expectText(t, s.Table(), "< 2.5", "2.23 missed 1/3", "9 missed", "With interval=400ms, 1 of 3 runs missed messages-per-op < 2.5.")
}

func TestARowThatFellShortOfTheRateDoesNotWinByItsLatency(t *testing.T) {
	s := onProcesses(random(), 0.01, "mailbox", []string{"1", "2", "3"}, metrics{RequestP99Ms: 1, rateReached: 250, served: 25},
		metrics{rateReached: 1000, served: 99}, metrics{rateReached: 1000, served: 99})
	for row, short := range []int{5, 0, 1} {
		for _, run := range s.Rows[row].Seeds[:short] {
			run.Extra[fellShortOfRate] = 1
		}
		s.Rows[row] = Collect(s.Rows[row].Values, s.Rows[row].Seeds)
	}
	for _, s := range []Sweep{s, reread(t, s)} {
		expectText(t, s.Table(), "beats mailbox=1: it serves 98.9 % of the requests instead of 24.9 %.", "≥1.0", "mailbox=1: reached only 2")
		if ranks(s) != "[3 1 1]" || strings.Count(s.Table(), "reached only") != 1 {
			t.Errorf("want the ranks [3 1 1], and one row that fell short of the rate, got:\n%s", s.Table())
		}
	}
}

func TestAQueueThatExceedsItsMailboxIsExplained(t *testing.T) {
	for depth, explained := range map[float64]bool{4: false, 7: true} {
		s := onProcesses(rand.New(rand.NewPCG(1, 1)), 0.01, linkMailbox, []string{"4", "64"}, metrics{DeepestMailbox: depth})
		if table := s.Table(); !strings.Contains(table, "most msgs") || strings.Contains(table, "queued: at any actor") != explained {
			t.Errorf("with a depth of %v:\n%s", depth, table)
		}
	}
}
