package sweep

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
type metrics map[Figure]float64

var usualMetrics = metrics{
	MessagesPerOp: 2, MedianMs: 20, MaxMs: 50, RequestMedianMs: 1, RequestP99Ms: 4, PerSecond: 2000, CPUPerThousand: 0.2,
	PeakMiB: 30, DeepestMailbox: 40, RefusedMessages: 0,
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
			run := Run{Seed: seed + 1, Figures: figured()}
			for _, f := range slices.Sorted(maps.Keys(truth)) {
				if run.setValue(f, truth[f]); f != DeepestMailbox && f != RefusedMessages {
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
		{linkMailbox, "1,256,16", []metrics{{RefusedMessages: 369, CPUPerThousand: 0.05}}, "[3 1 1]",
			"Use mailbox=16 for gossip/link/*. With mailbox=1, full mailboxes rejected 369 messages per run. The cost, compared to mailbox=1: the CPU time was 0.20 ms per op instead of 0.05 ms per op. 256 is no better."},
		{"mailbox", "4,16", []metrics{{RequestP99Ms: 40, CPUPerThousand: 0.1}}, "[2 1]", "Use mailbox=16. With mailbox=4, the p99 request latency was "},
		{"**:on-demand", "false,true", []metrics{{CPUPerThousand: 0.4, PeakMiB: 10}}, "[2 1]",
			"Use on-demand=true for all actors. With on-demand=false, the CPU time was "},
		{"mailbox", "4,16", []metrics{{PeakMiB: 60}}, "[2 1]", "Use mailbox=16. With mailbox=4, the memory was "},
		{"mailbox", "4,16", []metrics{{PeakMiB: 30.9}}, "[1 1]", "No clear difference with 5 runs of each configuration. The simplest is mailbox=4."},
		{"mailbox", "1,2", []metrics{{RefusedMessages: 90}, {RefusedMessages: 9}}, "[2 1]",
			"Use mailbox=2. With mailbox=1, full mailboxes rejected 90 messages per run instead of 9. Try larger"},
		{Configurations, "--mailbox 1,--actor **:mailbox=8,(default)", []metrics{{RefusedMessages: 5}}, "[3 1 1]", "Use the default. With --mailbox 1, "},
		{"mailbox", "4,16", []metrics{{DeepestMailbox: 3, RequestP99Ms: 40}, light}, "[1 1]",
			"No difference: the load was too light to tell the settings apart, because no mailbox ever filled."},
		{"overflow", "drop-oldest,reject", nil, "[1 1]", "No difference: no message was rejected or dropped, so the overflow policy never applied. Even in a full mailbox, it does not apply to input that waits for space."},
	} {
		s := onProcesses(random(), 0.002, c.flag, strings.Split(c.values, ","), c.truths...)
		if !strings.HasPrefix(s.Headline(), c.want) || ranks(s) != c.ranks {
			t.Errorf("%s=%s: the ranks are %s, want %s and %q\n%s", c.flag, c.values, ranks(s), c.ranks, c.want, s.Table())
		}
	}
}

func TestAnInvalidSettingIsLastHoweverFast(t *testing.T) {
	s := onProcesses(random(), 0.01, "mailbox", []string{"1", "16"}, metrics{RequestP99Ms: 0.1}, metrics{RefusedMessages: 7})
	s.Rows[0].Seeds[2].Failure = "values lost"
	s.Rows[0] = Collect(s.Rows[0].Values, s.Rows[0].Seeds)
	if text := s.Table(); !strings.HasPrefix(text, "Use mailbox=16. With mailbox=1, 1 of 5 runs was invalid.") || !strings.Contains(text, "\ninvalid  1 ") {
		t.Error(text)
	}
}

func TestNoiseRarelyRecommendsASetting(t *testing.T) {
	const tries = 300
	rng, wrong := random(), 0
	for range tries {
		s := onProcesses(rng, 0.3, "mailbox", []string{"4", "16", "64"})
		if standings, _ := s.Standings(); slices.ContainsFunc(standings, func(s Standing) bool { return s.First > 1 }) || strings.HasPrefix(s.Headline(), "Use") {
			wrong++
		}
	}
	if allowed := chance + 2.5*math.Sqrt(chance*(1-chance)/tries); float64(wrong)/tries > allowed {
		t.Errorf("noise ranked %d of %d sweeps", wrong, tries)
	}
}

func TestAGoalOverridesTheOrderOfActorSettings(t *testing.T) {
	s := onProcesses(random(), 0.01, "mailbox", []string{"1", "16"}, metrics{RefusedMessages: 9, MessagesPerOp: 1})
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
	s := onProcesses(random(), 0.01, "mailbox", []string{"1", "16", "1", "16"}, nil, nil, metrics{RefusedMessages: 9})
	s.Axes = append(s.Axes, Axis{Flag: "rate", OfTest: true})
	for i, rate := range []string{"10", "10", "900", "900"} {
		s.Rows[i].Values = append(s.Rows[i].Values, rate)
	}
	s.Command = []string{"--vary", "mailbox=1,16", "--vary-test", "rate=10,900"}
	return s
}

func TestEachConditionGetsItsOwnRecommendation(t *testing.T) {
	if text := underConditions().Headline(); !strings.Contains(text, "For rate=10: No clear difference") || !strings.Contains(text, "For rate=900: Use mailbox=16.") {
		t.Error(text)
	}
}

func TestTheTableShowsWhatDiffersAndExplainsItsMarks(t *testing.T) {
	actors := onProcesses(random(), 0.05, linkMailbox, []string{"1", "16", "256"}, metrics{RefusedMessages: 369})
	bounded := worlds(random(), 3, 0.1, 1, 1.01, 0.1)
	bounded.Goal, _ = ParseGoal("messages-per-op, median < 100ms")
	for _, c := range []struct {
		s            Sweep
		has, missing []string
	}{
		{actors, []string{"rejected", "369", "\nThe differences in median latency, maximum latency, p99 request latency and CPU\ntime are small or may be noise.\n"}, []string{"msgs/op", "ratio", "*:", "\nno: "}},
		{bounded, []string{"\nno: ", "\nmaybe: ", "\na range of ranks: ", "\nratio: "}, []string{"*", "max"}},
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
	if text := s.Table(); !strings.Contains(text, "200 no") {
		t.Error(text)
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

func TestNoDifferenceNamesASetting(t *testing.T) {
	s := onProcesses(random(), 0.002, "gossip/ticker:on-demand", []string{"true", "false"})
	if text := s.Headline(); !strings.HasSuffix(text, "The simplest is on-demand=false for gossip/ticker.") {
		t.Error(text)
	}
}

func TestDroppedMessagesAreNotCalledRejected(t *testing.T) {
	few, many := metrics{RefusedMessages: 9}, metrics{RefusedMessages: 90}
	for _, c := range []struct{ flag, values, command, want, note string }{
		{"overflow", "drop-oldest,reject", "", "rejected 90 messages per run (with the best setting, they dropped 9)", "dropped"},
		{"mailbox", "2,1", "--actor=**:overflow=drop-newest", "dropped 90 messages per run instead of 9", "dropped"},
		{"mailbox", "2,1", "-- --overflow drop-oldest", "dropped 90 messages per run instead of 9", "dropped"},
		{Configurations, "--mailbox 2,--mailbox 1 --overflow drop-oldest", "--config --overflow=drop-oldest", "they rejected 9)", "rejected"},
	} {
		s := onProcesses(random(), 0.002, c.flag, strings.Split(c.values, ","), few, many)
		s.Command, s.Rows[0].Seeds[0].Rejecting = strings.Fields(c.command), "rpc"
		if !strings.Contains(s.Headline(), c.want) || !strings.Contains(s.Table(), ": rpc "+c.note+" the most messages") {
			t.Errorf("%s=%s %s:\n%s", c.flag, c.values, c.command, s.Table())
		}
	}
}

func TestAWinnerThatMayMissABoundComesWithASafeChoice(t *testing.T) {
	s := Sweep{Axes: []Axis{{Flag: "interval"}}, Rows: []Row{
		sampled([]string{"400ms"}, figured(1, 180), figured(1, 195), figured(1, 210)),
		sampled([]string{"390ms"}, figured(2, 175), figured(2, 190), figured(2, 205)),
		sampled([]string{"300ms"}, figured(3, 140), figured(3, 141), figured(3, 142)),
	}}
	s.Goal, _ = ParseGoal("messages-per-op, median < 200ms")
	const doubt = "With 195 ms, it is close to median < 200ms, so more --seeds are needed. "
	if text := s.Headline(); !strings.Contains(text, doubt+"If it misses the bound, fall back to interval=300ms.") {
		t.Error(text)
	}
	if s.Rows = s.Rows[:2]; !strings.Contains(s.Headline(), doubt+"No configuration is certain") {
		t.Error(s.Headline())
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
