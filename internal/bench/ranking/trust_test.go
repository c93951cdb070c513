package ranking

import (
	"bytes"
	"flag"
	"math"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
)

// source draws the value of a metric in one run.
type source func(*rand.Rand) float64

// steady varies around a mean by the given relative noise.
func steady(mean, noise float64) source {
	return func(rng *rand.Rand) float64 { return mean * math.Exp(noise*rng.NormFloat64()) }
}

// bursts is 0, except in the given share of runs.
func bursts(share float64, size source) source {
	return func(rng *rand.Rand) float64 {
		if rng.Float64() >= share {
			return 0
		}
		return size(rng)
	}
}

// drawn returns a sweep of real processes with a row for each source, which draws the metric f. All other metrics are
// equal in all rows, but vary by 15 %.
func drawn(rng *rand.Rand, runs int, f Metric, sources ...source) Sweep {
	s := Sweep{Axes: []Axis{{Flag: "mailbox", Values: []string{"8", "16", "32"}[:len(sources)]}}}
	for i, draw := range sources {
		samples := make([]Sample, runs)
		for n := range samples {
			samples[n] = sampleWith()
			for _, other := range SampleMetrics() {
				if x, measured := usualMetrics[other]; measured {
					samples[n][other] = steady(x, 0.15)(rng)
				}
			}
			samples[n][f], samples[n][DeepestMailbox] = draw(rng), 40
		}
		s.Rows = append(s.Rows, sampled(s.Axes[0].Values[i:i+1], samples...))
	}
	return s
}

var trials = flag.Int("trials", 200, "number of synthetic benchmarks for each error rate")

var recommended = regexp.MustCompile(`^Use mailbox=(\d+)`)

// winners returns the percentage of trials in which each row is recommended. The key "" counts the trials without one.
func winners(trial func(*rand.Rand) Sweep) map[string]float64 {
	shares, rng := make(map[string]float64), random()
	for range *trials {
		winner := ""
		if m := recommended.FindStringSubmatch(trial(rng).Headline()); m != nil {
			winner = m[1]
		}
		shares[winner] += 100 / float64(*trials)
	}
	return shares
}

func TestRuleRarelySeparatesEqualSettings(t *testing.T) {
	for _, c := range []struct {
		name       string
		rows, runs int
		draw       source
		goal       bool
	}{
		{"steady", 2, 5, steady(140, 0.2), false},
		{"steady, 3 rows", 3, 5, steady(140, 0.2), false},
		{"rare bursts", 2, 5, bursts(0.2, steady(180, 1)), false},
		{"frequent bursts, 3 rows", 3, 5, bursts(0.5, steady(180, 0.2)), false},
		{"frequent bursts, 4 runs", 2, 4, bursts(0.5, steady(180, 0.2)), false},
		{"frequent bursts, 2 runs", 2, 2, bursts(0.5, steady(180, 0.2)), false},
		{"steady, goal", 2, 5, steady(140, 0.2), true},
		{"frequent bursts, goal", 2, 5, bursts(0.5, steady(180, 0.2)), true},
	} {
		share := 100 - winners(func(rng *rand.Rand) Sweep {
			s := drawn(rng, c.runs, RejectedMessages, []source{c.draw, c.draw, c.draw}[:c.rows]...)
			s.Goal = Goal{Objective: RejectedMessages, Chosen: c.goal}
			return s
		})[""]
		if t.Logf("%s: a winner in %.1f %% of %d trials", c.name, math.Abs(share), *trials); share > 5 {
			t.Errorf("%s: want at most 5 %%", c.name)
		}
	}
}

func TestRuleFindsTwofoldDifference(t *testing.T) {
	for _, c := range []struct {
		name          string
		runs          int
		metric        Metric
		worse, better source
	}{
		{"rejections", 5, RejectedMessages, steady(280, 0.15), steady(140, 0.15)},
		{"latency", 5, RequestP99Ms, steady(8, 0.15), steady(4, 0.15)},
		{"rejections that vary by 30 %, 15 runs", 15, RejectedMessages, steady(280, 0.3), steady(140, 0.3)},
		{"rejections with bursts, 25 runs", 25, RejectedMessages, spiky(280), spiky(140)},
	} {
		share := winners(func(rng *rand.Rand) Sweep { return drawn(rng, c.runs, c.metric, c.worse, c.better) })["16"]
		if t.Logf("%s: found in %.1f %% of %d trials", c.name, share, *trials); share < 90 {
			t.Errorf("%s: want at least 90 %%", c.name)
		}
	}
}

// spiky varies by 15 %, and is three times as high in a fifth of the runs.
func spiky(mean float64) source {
	return func(rng *rand.Rand) float64 { return steady(mean, 0.15)(rng) + bursts(0.2, steady(2*mean, 0.15))(rng) }
}

func TestFindingOutranksEveryMetric(t *testing.T) {
	const finding = "503 values are not on every node"
	for _, axis := range []string{"mailbox", "interval"} {
		for _, chosen := range []bool{false, true} {
			s := onProcesses(random(), 0.01, axis, []string{"1", "16"}, metrics{MessagesPerOp: 1}, metrics{RejectedMessages: 700})
			s.Goal.Chosen, s.Rows[0].Seeds[1].Finding = chosen, finding
			s.Rows[0] = Collect(s.Rows[0].Values, s.Rows[0].Seeds)
			check := func(s Sweep) {
				t.Helper()
				text := s.Headline()
				if !strings.HasPrefix(text, "Use "+axis+"=16.") || !strings.Contains(text, "1 of 5 runs had a finding.") || !strings.Contains(oneLine(s.Table()), finding) || ranks(s) != "[2 1]" {
					t.Errorf("%s, with a goal: %v\n%s", axis, chosen, s.Table())
				}
			}
			check(s)
			var seeds bytes.Buffer
			stored, err := read(strings.NewReader(fileOf(t, s)))
			if err != nil || s.WriteSeeds(&seeds) != nil || stored.addSeeds(&seeds) != nil {
				t.Fatal("the sweep cannot be stored:", err)
			}
			check(stored)
		}
	}
}

func TestOneBurstIsNotAveragedAway(t *testing.T) {
	s := rejecting([]float64{0, 183, 0, 0, 0}, []float64{0, 0, 0, 0, 0})
	text := s.Table()
	if !strings.HasPrefix(text, "Use mailbox=2.") || !strings.Contains(text, "drops 0 messages instead of 37") || !strings.Contains(text, "183 messages rejected, in 1 of 5 runs") {
		t.Errorf("want the advice to use mailbox=2, and the burst of 183 rejections in 1 of 5 runs, got:\n%s", text)
	}
	if _, high := s.Rows[0].interval(RejectedMessages); high < 37 {
		t.Errorf("the chart ends at %v", high)
	}
	if goal, _ := ParseGoal("messages-per-op, refused < 10"); goal.beyond(&s.Rows[0]) == 0 {
		t.Error("a mean of 37 meets a bound of 10")
	}
}
