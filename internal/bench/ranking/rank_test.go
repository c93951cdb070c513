package ranking

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"unicode/utf8"
)

// worlds returns a sweep of configurations whose true messages per operation are given by base. Each run multiplies
// that value by random noise and by a factor that is shared by all runs with its seed. The latencies are inversely
// proportional to base.
func worlds(rng *rand.Rand, seeds int, noise float64, base ...float64) Sweep {
	s := Sweep{Axes: []Axis{{Flag: "interval"}}}
	costs := make([]float64, seeds)
	for i := range costs {
		costs[i] = 0.2 * rng.NormFloat64()
	}
	for i, b := range base {
		value := fmt.Sprintf("%dms", i+1)
		s.Axes[0].Values = append(s.Axes[0].Values, value)
		var samples []Sample
		for _, cost := range costs {
			x := math.Exp(cost + noise*rng.NormFloat64())
			samples = append(samples, sampleWith(b*x, math.Round(100*x/b), 200))
		}
		s.Rows = append(s.Rows, sampled([]string{value}, samples...))
	}
	return s
}

func random() *rand.Rand { return rand.New(rand.NewPCG(1, 2)) }

func ranks(s Sweep) string {
	var all []string
	standings := s.rank().standings
	for _, standing := range standings {
		all = append(all, standing.text(false))
	}
	return fmt.Sprint(all)
}

// errorRates returns the fraction of sweeps that contain a wrong rank, and the fraction of truly different pairs that
// the ranks separate.
func errorRates(tries, seeds int, noise float64, objective Metric, base ...float64) (wrong, power float64) {
	rng := random()
	different := 0.0
	for range tries {
		s := worlds(rng, seeds, noise, base...)
		s.Goal = Goal{Objective: objective, Chosen: true}
		standings := s.rank().standings
		mistaken := 0.0
		for i, a := range standings {
			for j, b := range standings {
				if better := base[i] < base[j] == (objective == MessagesPerOp); base[i] != base[j] && better {
					different++
					if a.Last < b.First {
						power++
					}
				} else if a.Last < b.First {
					mistaken = 1
				}
			}
		}
		wrong += mistaken
	}
	return wrong / float64(tries), power / max(1, different)
}

func TestAtMostOneSweepInTwentyHasAWrongRank(t *testing.T) {
	for _, c := range []struct {
		seeds     int
		noise     float64
		objective Metric
		base      []float64
		power     float64 // minimum fraction of the differences that must be detected
	}{
		{1, 0.1, MessagesPerOp, []float64{1, 1, 4}, 0.9},
		{2, 0.03, MessagesPerOp, []float64{1, 1}, 0},
		{5, 0.03, MessagesPerOp, []float64{1, 1}, 0},
		{2, 0.01, MedianMs, []float64{1, 1}, 0}, // whole milliseconds often agree
		{3, 0.003, MedianMs, []float64{1, 1}, 0},
		{5, 0.01, MedianMs, []float64{1, 1}, 0},
		{4, 0.03, MessagesPerOp, []float64{1, 1, 1, 1, 1, 1, 1, 1}, 0},
		{3, 0.03, MessagesPerOp, []float64{1, 1, 1, 2, 4, 100}, 0.5},
		{5, 0.03, MessagesPerOp, []float64{1, 1.2, 1.4, 3, 3, 10, 100}, 0.95},
		{5, 0.03, MessagesPerOp, []float64{1, 1.1}, 0.9},
		{16, 0.03, MessagesPerOp, []float64{1, 1.05}, 0.95},
	} {
		tries := 1000 / len(c.base)
		wrong, power := errorRates(tries, c.seeds, c.noise, c.objective, c.base...)
		if allowed := chance + 2.5*math.Sqrt(chance*(1-chance)/float64(tries)); wrong > allowed || power < c.power {
			t.Errorf("%d seeds of %v with noise %v: %.1f %% of the sweeps have a wrong rank, and %.0f %% of the differences are found", c.seeds, c.base, c.noise, 100*wrong, 100*power)
		}
	}
}

func TestRanksFollowEffects(t *testing.T) {
	for _, c := range []struct {
		seeds int
		base  []float64
		want  string
	}{
		{6, []float64{1, 1.2, 2, 100}, "[1 2 3 4]"},
		{8, []float64{100, 0.01, 1}, "[3 1 2]"},
		{1, []float64{1, 1.2, 100}, "[1–2 1–2 3]"}, // one seed separates only rows that are far apart
	} {
		if got := ranks(worlds(random(), c.seeds, 0.02, c.base...)); got != c.want {
			t.Errorf("%v: the ranks are %s", c.base, got)
		}
	}
}

func TestEqualIsEqual(t *testing.T) {
	s := worlds(random(), 5, 0, 1, 1, 1)
	if got := ranks(s); got != "[1 1 1]" || !strings.HasPrefix(s.Table(), "No effect: all rows had the same results with every seed") {
		t.Errorf("the ranks are %s\n%s", got, s.Table())
	}
	for i := range s.Rows {
		for n := range s.Rows[i].Seeds {
			s.Rows[i].Seeds[n].Metrics[DeepestMailbox], s.Rows[i].Seeds[n].Metrics[RejectedMessages] = 1, 0
		}
		s.Rows[i] = Collect(s.Rows[i].Values, s.Rows[i].Seeds)
	}
	if got := s.Headline(); !strings.HasPrefix(got, "No effect: ") || !strings.HasSuffix(got, "the program may ignore it.") {
		t.Errorf("got %q, want a headline that says that the flag has no effect, and that the program may ignore it",
			got)
	}
}

func TestATrialMakesAsManyRunsAsItsRanksNeed(t *testing.T) {
	all := worlds(random(), 200, 0.03, 1, 1.03, 5)
	trial := Trial{Axes: all.Axes, Goal: Goal{Chosen: true}, SeedsMax: 200}
	for _, r := range all.Rows {
		trial.Rows = append(trial.Rows, Row{Values: r.Values})
	}
	trial.Run = func(rows []int, first, count int) bool {
		for _, i := range rows {
			for _, run := range all.Rows[i].Seeds[first : first+count] {
				trial.Add(i, run)
			}
		}
		return true
	}
	trial.Compare(3, true)
	if got := ranks(trial.Result()); got != "[1 2 3]" || trial.Seeds() <= 3 || trial.Seeds() == 200 {
		t.Errorf("after %d seeds the ranks are %s", trial.Seeds(), got)
	}
}

func TestAGoalPrefersWhatKeepsItsBounds(t *testing.T) {
	s := worlds(random(), 12, 0.01, 0.2, 0.5, 1, 2) // with latencies of about 500, 200, 100 and 50
	var err error
	if s.Goal, err = ParseGoal("messages-per-op, median < 150ms"); err != nil {
		t.Fatal(err)
	}
	if got := ranks(s); got != "[4 3 1 2]" {
		t.Errorf("the ranks are %s", got)
	}
	if text := s.Headline(); !strings.HasPrefix(text, "Use interval=3ms.") {
		t.Errorf("got %q, want the advice to use interval=3ms", text)
	}
	s.Goal.Bounds[0].Limit = 10
	if text := s.Headline(); !strings.HasPrefix(text, "No row is acceptable. The best, interval=4ms, misses median < 10ms with 50.5 ms.") {
		t.Errorf("got %q, want no acceptable row, and the bound that interval=4ms misses", text)
	}
}

func TestOfConfigurationsWithTheSameObjectiveTheOneWithFewerMessagesIsNamed(t *testing.T) {
	s := Sweep{Goal: Goal{Objective: MedianMs, Chosen: true}, Axes: []Axis{{Flag: "interval"}}, Rows: []Row{
		sampled([]string{"1s"}, sampleWith(2, 0, 9)), sampled([]string{"2s"}, sampleWith(0, 0, 9)),
	}}
	if text := s.Headline(); !strings.HasPrefix(text, "Use interval=2s. It sends 0 messages per op instead of 2, compared with interval=1s.") {
		t.Errorf("got %q, want the advice to use interval=2s, because it sends fewer messages", text)
	}
	if got := s.Rows[1].mean(MessagesPerOp); got != 0 {
		t.Errorf("no messages are %v", got)
	}
}

func TestATableFitsATerminal(t *testing.T) {
	s := worlds(random(), 5, 0.1, 1, 2, 3)
	s.Axes = append(s.Axes, Axis{Flag: Configurations}, Axis{Flag: "nemesis-interval"})
	for i := range s.Rows {
		s.Rows[i].Values = append(s.Rows[i].Values, "--strategy batch --interval 1s --leaf-interval 300ms --ack-delay 2s", "12345.678s")
		s.Rows[i].Failed, s.Rows[i].Failure = i, strings.Repeat("a reason ", 20)
	}
	for line := range strings.SplitSeq(s.Table(), "\n") {
		if utf8.RuneCountInString(line) > tableWidth {
			t.Errorf("too wide: %s", line)
		}
	}
}

func TestGoalsAreReadAsPeopleWriteThem(t *testing.T) {
	for text, want := range map[string]string{
		"messages-per-op, median < 300ms, lost = 0":   "messages-per-op, median < 300ms",
		"Messages per op,median_ms<0.3s":              "messages-per-op, median < 300ms",
		"median < 300, messages_per_op":               "messages-per-op, median < 300ms",
		"messages-per-op, bytes/op < 500":             "messages-per-op, bytes-per-op < 500",
		"median <= 300ms":                             "median, median <= 300ms",
		"ops-per-second, peak memory < 64 MiB":        "ops-per-second, peak-memory < 64MiB",
		"ops a second, p99 request ≤ 1.5 s":           "ops-per-second, request-p99 <= 1500ms",
		"ops per second, p99 request latency ≤ 1.5 s": "ops-per-second, request-p99 <= 1500ms",
	} {
		g, err := ParseGoal(text)
		if err != nil || g.String() != want {
			t.Errorf("%s is read as %s, %v", text, g, err)
			continue
		}
		if again, err := ParseGoal(g.String()); err != nil || again.String() != want {
			t.Errorf("%s is read again as %s, %v", want, again, err)
		}
	}
	for text, want := range map[string]string{
		"":                           "has no metric",
		"messages-per-op, median":    "only one metric",
		"messages-per-op, lost < 5":  "only lost = 0",
		"median < abc":               "expected a duration, such as 300ms",
		"median = 300ms":             "expected < or >",
		"mesages-per-op":             "did you mean messages-per-op?",
		"messages-per-op, speed < 3": "unknown metric speed: expected one of messages-per-op, median, max",
	} {
		if _, err := ParseGoal(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got the error %v, want one that contains %q", text, err, want)
		}
	}
}

func TestAGoalOfAnotherWorkloadListsItsFigures(t *testing.T) {
	g, err := ParseGoal("median")
	if err != nil {
		t.Fatal(err)
	}
	s := sampleWith(3)
	s[RequestMedianMs] = 4
	if _, err := g.OnRun(Run{Metrics: s}); err == nil || !strings.Contains(err.Error(), "they measure messages-per-op, request-median") {
		t.Errorf("got the error %v, want one that lists the metrics of the workload", err)
	}
	s[MedianMs], s[ExcessMedianMs] = 5000, 20
	if g, err := g.OnRun(Run{Metrics: s}); err != nil || g.Objective != ExcessMedianMs {
		t.Errorf("with partitions the goal is %s, %v", g, err)
	}
}

func TestAnIgnoredIntervalOfAProgramSuggestsTheActorSetting(t *testing.T) {
	s := worlds(random(), 3, 0, 1, 1)
	s.Axes[0] = Axis{Flag: "interval", Values: []string{"100ms", "1s"}}
	s.Command = []string{"g-counter", "--bin=./counter"}
	expectText(t, s.Headline(), "No effect", "--vary '**:interval=100ms,1s'")
}
