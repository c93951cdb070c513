package ranking

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// machine draws the results of mailbox sizes, the last of which is the default.
type machine struct {
	simulated bool
	noise     float64 // the relative variation of each metric
	slow      float64 // the share of the runs in which all times are two to ten times as long
}

// sweep returns a row for each entry of factors, which multiplies the usual metrics.
func (m machine) sweep(rng *rand.Rand, runs int, factors ...metrics) Sweep {
	s := Sweep{Axes: []Axis{{Flag: linkMailbox, Values: []string{"16", "64", "256"}[3-len(factors):]}}}
	for i, value := range s.Axes[0].Values {
		var all []Run
		for seed := range uint64(runs) {
			run, slowdown := Run{Seed: seed + 1, Metrics: sampleWith(), Defaults: linkMailbox + "=256"}, 1.0
			if rng.Float64() < m.slow {
				slowdown = 2 + 8*rng.Float64()
			}
			for _, f := range slices.Sorted(maps.Keys(usualMetrics)) {
				x := steady(usualMetrics[f]*max(1, factors[i][f]), m.noise)(rng)
				if about[f].unit == "ms" || f == CPUPerThousand {
					x *= slowdown
				}
				if !m.simulated || f != PerSecond && f != CPUPerThousand && f != PeakMiB {
					run.setValue(f, x)
				}
			}
			run.Metrics[DeepestMailbox] = 100
			all = append(all, run)
		}
		s.Rows = append(s.Rows, Collect([]string{value}, all))
	}
	return s
}

var machines = []machine{{false, 0.15, 0}, {false, 0.15, 0.15}, {false, 0.4, 0.15}, {true, 0.03, 0}, {true, 0.15, 0}, {true, 0.15, 0.15}, {true, 0.4, 0.15}}

// percentage returns the share of the trials in which something happens.
func percentage(happens func(rng *rand.Rand) bool) (share float64) {
	rng := random()
	for range *trials {
		if happens(rng) {
			share += 100 / float64(*trials)
		}
	}
	return share
}

func TestRuleKeepsTheDefaultAmongEqualSettings(t *testing.T) {
	for _, m := range machines {
		for _, goal := range []string{"", "request-p99", "messages-per-op, max < 50ms"} {
			share := percentage(func(rng *rand.Rand) bool {
				s := m.sweep(rng, 2+rng.IntN(7), nil, nil, nil)
				if goal != "" {
					s.Goal, _ = ParseGoal(goal)
				}
				return s.rank().order[0] == 2
			})
			if t.Logf("%+v, goal %q: the default is first in %.1f %%", m, goal, share); share < 95 {
				t.Error("want at least 95 %")
			}
		}
	}
}

// claimed returns the row that a headline recommends without reservation, or -1.
func claimed(s Sweep) int {
	text := s.Headline()
	if !strings.HasPrefix(text, "Use ") || strings.Contains(text, "seeds") {
		return -1
	}
	return slices.IndexFunc(s.Rows, func(r Row) bool { return strings.HasPrefix(text, fmt.Sprintf("Use mailbox=%s for", r.Values[0])) })
}

func TestRuleMakesNoClaimThatMoreSeedsContradict(t *testing.T) {
	for _, m := range machines {
		claims := 0
		share := percentage(func(rng *rand.Rand) bool {
			factors := []metrics{{}, {}, {}}
			for _, row := range factors {
				for range rng.IntN(3) {
					row[[]Metric{MedianMs, MaxMs, RequestP99Ms, CPUPerThousand, MessagesPerOp}[rng.IntN(5)]] = []float64{1.1, 1.3, 2, 5}[rng.IntN(4)]
				}
			}
			runs := 4 + rng.IntN(5)
			many := m.sweep(rng, 4*runs, factors...)
			few := many
			few.Rows = nil
			for _, r := range many.Rows {
				few.Rows = append(few.Rows, Collect(r.Values, r.Seeds[:runs]))
			}
			before := few.rank().standings
			after := many.rank().standings
			for i := range before {
				for j := range before {
					if before[i].Last < before[j].First && after[j].Last < after[i].First || before[i].First == before[j].Last && before[j].First == before[i].Last && after[j].Last < after[i].First {
						return true
					}
				}
			}
			winner := claimed(few)
			if winner >= 0 {
				claims++
			}
			return winner >= 0 && after[winner].First > 1
		})
		if t.Logf("%+v: %d recommendations, and a contradiction in %.1f %%", m, claims, share); share > 5 || claims == 0 && m.slow == 0 {
			t.Error("want some recommendations, and at most 5 %")
		}
	}
}

func TestRuleFindsTwofoldDifferenceDespiteFewOrSlowRuns(t *testing.T) {
	for _, c := range []struct {
		machine
		runs   int
		metric Metric
		want   float64 // the least percentage of the trials
	}{
		{machine{true, 0.03, 0}, 1, MessagesPerOp, 95},
		{machine{true, 0.03, 0}, 3, RequestP99Ms, 95},
		{machine{true, 0.15, 0}, 5, RequestP99Ms, 95},
		{machine{true, 0.15, 0}, 2, RequestP99Ms, 10},
		{machine{true, 0.15, 0.15}, 5, RequestP99Ms, 58},
		{machine{true, 0.15, 0.15}, 8, RequestP99Ms, 70},
		{machine{false, 0.15, 0.15}, 5, RequestP99Ms, 40},
		{machine{false, 0.15, 0.15}, 8, RequestP99Ms, 70},
	} {
		share := percentage(func(rng *rand.Rand) bool {
			s := c.sweep(rng, c.runs, nil, metrics{c.metric: 2})
			a := s.rank().answers()[0]
			return a.leads && s.Rows[a.first()].Values[0] == "64"
		})
		if t.Logf("%+v: found in %.1f %%", c, share); share < c.want {
			t.Errorf("want at least %v %%", c.want)
		}
	}
}

func TestASlowRunDoesNotDisplaceTheDefault(t *testing.T) {
	s := machine{noise: 0.02}.sweep(random(), 6, metrics{RequestP99Ms: 2}, nil, nil)
	s.Rows[2].Seeds[5].Metrics[RequestP99Ms] *= 20 // The default now has the worst mean.
	s.Rows[2] = Collect(s.Rows[2].Values, s.Rows[2].Seeds)
	expectText(t, s.Headline(), "Too few runs to choose among mailbox=256, ", "The default is mailbox=256.")
}

func TestALaterCriterionDoesNotDecideAgainstTheObjectiveOrTheBounds(t *testing.T) {
	s := Sweep{Axes: []Axis{{Flag: "interval"}}, Rows: []Row{withMaxima("100ms", 1.4, 90), withMaxima("200ms", 1, 219)}}
	expectText(t, s.Headline(), "Too few runs to choose")
	s.Rows = []Row{withMaxima("100ms", 2, 60, 130, 90), withMaxima("200ms", 1, 200, 100, 150)}
	s.Goal, _ = ParseGoal("messages-per-op, max < 10ms")
	expectText(t, s.Headline(), "No row is acceptable. The best, interval=100ms, misses max < 10ms")
}
