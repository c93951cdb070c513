package ranking

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// simulated returns a search over a cheap model of runs. Short intervals cost more messages, long intervals cost more
// latency, and each seed adds the same delay to all configurations. The search stops after runsMax runs.
func simulated(t *testing.T, first uint64, goal string, runsMax int) *Trial {
	t.Helper()
	between, _ := Between("50ms", "1s")
	g, err := ParseGoal(goal)
	if err != nil {
		t.Fatal(err)
	}
	s := &Trial{Goal: g, Axes: []Axis{{Flag: "strategy", Values: []string{"good", "bad"}}, {Flag: "interval", Values: between}}, SeedsMax: 64}
	s.Rows = Grid(s.Axes, func([]string) string { return "" })
	s.Admit = func([]string) bool { return true }
	runs := 0
	s.Run = func(rows []int, from, count int) bool {
		for seed := first + uint64(from); seed < first+uint64(from+count); seed++ {
			for _, i := range rows {
				if runs++; runs > runsMax {
					return false
				}
				world := rand.New(rand.NewPCG(seed, 1)).Float64()
				own := rand.New(rand.NewPCG(seed, uint64(i))).NormFloat64()
				interval, _ := quantity(s.Rows[i].Values[1])
				interval /= 1e6
				messages := 400/interval + 0.1*world + 0.01*own
				if s.Rows[i].Values[0] == "bad" {
					messages *= 1.5
				}
				s.Add(i, Run{Seed: seed, Metrics: sampleWith(messages, interval+20*world+own, 2*interval)})
			}
		}
		return true
	}
	return s
}

// Latencies are 10 ms more than the interval, so 290 ms is the longest interval that meets the bound. The search's
// resolution is about 10%.
func TestTheAnswerOfASearchDependsNeitherOnTheBudgetNorOnTheSeeds(t *testing.T) {
	for first := uint64(1); first < 1000; first += 100 {
		for _, runsMax := range []int{60, 200, 5000} {
			s := simulated(t, first, "messages-per-op, median < 300ms", runsMax)
			s.Find()
			best := s.Best()
			if interval, _ := quantity(best[1]); best[0] != "good" || interval < 260e6 || interval > 300e6 {
				t.Errorf("from seed %d, after %d runs it is %v\n%s%s", first, runsMax, best, s.Result().Table(), s.Scope())
			}
		}
	}
}

func TestASearchGoesBeyondRecommendedValuesAndNotBeyondGivenOnes(t *testing.T) {
	for _, c := range []struct {
		open       bool
		least, max float64 // bounds on the best interval, in seconds
		says       string
	}{
		{true, 2.5, 3, " and none above"},
		{false, 1, 1, "No interval was tried between 470ms and 1s, and none above."},
	} {
		s := simulated(t, 1, "messages-per-op, median < 3s", 5000)
		s.Open = c.open
		s.Find()
		interval, _ := quantity(s.Best()[1])
		if scope := strings.Join(strings.Fields(s.Scope()), " "); interval < c.least*1e9 || interval > c.max*1e9 || strings.Contains(scope, c.says) == c.open {
			t.Errorf("open %v: the best is %v. %s", c.open, s.Best(), scope)
		}
	}
}

func TestASearchFindsAnOptimumBetweenItsNeighbours(t *testing.T) {
	s := simulated(t, 1, "messages-per-op", 5000)
	run := s.Run
	s.Run = func(rows []int, from, count int) bool {
		goOn := run(rows, from, count)
		for _, i := range rows {
			interval, _ := quantity(s.Rows[i].Values[1])
			for n := range s.Rows[i].Seeds {
				s.Rows[i].Seeds[n].Metrics[MessagesPerOp] = 1 + math.Abs(math.Log(interval/300e6))
			}
		}
		return goOn
	}
	s.Find()
	if interval, _ := quantity(s.Best()[1]); interval < 270e6 || interval > 330e6 {
		t.Errorf("the best interval is 300ms, and the search finds %v\n%s", s.Best(), s.Result().Table())
	}
}

func TestASearchThatEndsEarlyHasAFairComparison(t *testing.T) {
	for _, runsMax := range []int{10, 12, 30, 100} {
		s := simulated(t, 1, "messages-per-op, median < 300ms", runsMax)
		s.Find()
		final := s.Result()
		if len(final.Rows) == 0 {
			t.Fatalf("after %d runs there is no best", runsMax)
		}
		for _, r := range final.Rows {
			if r.Runs != final.Rows[0].Runs {
				t.Errorf("after %d runs, %d seeds are compared with %d", runsMax, r.Runs, final.Rows[0].Runs)
			}
		}
	}
}

func TestARangeHasRoundValues(t *testing.T) {
	for _, c := range []struct {
		low, high string
		want      []string
	}{
		{"50ms", "1s", []string{"50ms", "110ms", "220ms", "470ms", "1s"}},
		{"1", "64", []string{"1", "3", "8", "23", "64"}},
		{"2", "3", []string{"2", "3"}},
	} {
		if got, ok := Between(c.low, c.high); !ok || !slices.Equal(got, c.want) {
			t.Errorf("from %s to %s: %q", c.low, c.high, got)
		}
	}
	for _, wrong := range [][2]string{{"0", "5"}, {"a", "b"}, {"1s", ""}, {"5", "5"}} {
		if got, ok := Between(wrong[0], wrong[1]); ok {
			t.Errorf("from %s to %s: %q", wrong[0], wrong[1], got)
		}
	}
}
