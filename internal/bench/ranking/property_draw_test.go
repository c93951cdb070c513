package ranking_test

// This file draws the tables of the property test.

import (
	"fmt"
	"hash/fnv"
	"maps"
	"math"
	"math/rand/v2"
	"slices"

	"eddy/internal/bench/ranking"
)

// choices and conditions are the axes that a benchmark may have.
var (
	choices = []ranking.Axis{
		{Flag: "strategy", Values: []string{"star", "line", "tree", "mesh"}},
		{Flag: "interval", Values: []string{"50ms", "200ms", "1s", "5s"}},
		{Flag: "gossip/link/*:mailbox", Values: []string{"1", "16", "64", "256"}, OfTest: true},
		{Flag: "log:shards", Values: []string{"1", "2", "4", "8"}, OfTest: true},
		{Flag: "bin", Values: []string{"./old", "./new", "./mine", "./theirs"}, OfTest: true},
		{Flag: "topology", Values: []string{"grid", "line", "total", "tree4"}, OfTest: true},
		{Flag: ranking.Configurations, Values: []string{
			"(default)", "--fanout 3", "--acks all --retry 2s",
			"--acks cumulative --fanout 12 --retry 750ms --compress --batch-max 4096",
		}},
	}
	conditions = []ranking.Axis{
		{Flag: "node-count", Values: []string{"3", "5", "15", "25"}, OfTest: true},
		{Flag: "rate", Values: []string{"10", "100", "1000", "4000"}, OfTest: true},
		{Flag: "latency", Values: []string{"0", "20", "100", "300"}, OfTest: true},
		{Flag: "nemesis", Values: []string{"none", "partition", "kill", "pause"}, OfTest: true},
		{Flag: "gossip:service-time", Values: []string{"100us", "1ms", "4ms", "9ms"}, OfTest: true},
	}
)

// ownValues are the choices that the program has without any flag.
var ownValues = []string{"gossip/link/*:mailbox=64", ranking.Configurations + "=(default)"}

func isCondition(axis ranking.Axis) bool {
	return slices.ContainsFunc(conditions, func(c ranking.Axis) bool { return c.Flag == axis.Flag })
}

// usual has the value around which each metric is drawn.
var usual = []struct {
	metric        ranking.Metric
	value         float64
	onlyProcesses bool
}{
	{ranking.MessagesPerOp, 12, false},
	{ranking.MedianMs, 200, false},
	{ranking.MaxMs, 500, false},
	{ranking.RequestMedianMs, 1, false},
	{ranking.RequestP99Ms, 4, false},
	{ranking.PerSecond, 2000, true},
	{ranking.CPUPerThousand, 0.2, true},
	{ranking.PeakMiB, 30, true},
}

// benchmark describes how the measurements of a table arise. The runs of a row do not depend on its position.
type benchmark struct {
	seed      uint64
	sample    uint64 // benchmarks that differ only in this number have the same distribution, but other noise
	axes      []ranking.Axis
	goal      ranking.Goal
	runs      int
	processes bool

	// behaviour maps each "flag=value" to one that has the same effect. In the simulator, that gives equal rows.
	behaviour map[string]string
	effects   map[ranking.Metric]float64 // how far the rows differ in each metric, on a logarithmic scale
	noise     float64                    // how far the runs of a row differ
	depth     float64                    // the number of messages in the deepest mailbox

	// These are the probabilities that a row has some property.
	zeros, rejects, losesRequests, fallsShort float64
	// These are the probabilities that a run has some property.
	outliers, failures, findings float64
}

func pick[T any](rng *rand.Rand, values ...T) T { return values[rng.IntN(len(values))] }

func shuffled[T any](rng *rand.Rand, values []T) []T {
	values = slices.Clone(values)
	rng.Shuffle(len(values), func(i, j int) { values[i], values[j] = values[j], values[i] })
	return values
}

func drawBenchmark(rng *rand.Rand) benchmark {
	b := benchmark{
		seed:      rng.Uint64(),
		goal:      drawGoal(rng),
		runs:      1 + rng.IntN(8),
		processes: rng.IntN(3) == 0,
		behaviour: make(map[string]string),
		effects:   make(map[ranking.Metric]float64),
		noise:     pick(rng, 0, 0.002, 0.002, 0.05, 0.15, 0.4),
		depth:     pick(rng, 1.0, 10, 400),

		zeros:         pick(rng, 0, 0, 0, 0.1),
		rejects:       pick(rng, 0, 0, 0.5),
		losesRequests: pick(rng, 0, 0, 0, 0.5),
		fallsShort:    pick(rng, 0, 0, 0, 0, 0.4),
		outliers:      pick(rng, 0, 0, 0, 0.05),
		failures:      pick(rng, 0, 0, 0, 0, 0.03, 0.4),
		findings:      pick(rng, 0, 0, 0, 0, 0, 0.1),
	}

	strongest := pick(rng, 0.01, 0.7, 0.7, 2)
	for _, metric := range usual {
		b.effects[metric.metric] = min(strongest, pick(rng, 0, 0, 0.1, 0.3, 0.7, 2))
	}

	count := 1 + rng.IntN(3)
	for _, axis := range shuffled(rng, slices.Concat(choices, conditions))[:count] {
		// More axes have fewer values each, because the time to rank a table grows with the square of its rows.
		all := axis.Values
		axis.Values = shuffled(rng, all)[:2+rng.IntN(4-count)]
		if count == 3 && len(b.axes) == 0 && rng.IntN(4) == 0 {
			axis.Values = shuffled(rng, all)[:3]
		}
		b.axes = append(b.axes, axis)

		distinct := pick(rng, 1, 2, 4, 4, 4) // With 1, the nodes ignore the flag.
		for n, value := range axis.Values {
			b.behaviour[axis.Flag+"="+value] = axis.Flag + "=" + axis.Values[n%distinct]
		}
	}
	return b
}

// drawGoal returns no goal, that of a challenge, or a chosen one, which may also show the targets of a challenge.
func drawGoal(rng *rand.Rand) ranking.Goal {
	var targets ranking.Targets
	targets[ranking.MessagesPerOp] = pick(rng, 13.0, 30, 30)
	targets[ranking.MedianMs] = pick(rng, 190.0, 220, 400, 1000)
	targets[ranking.MaxMs] = pick(rng, 550.0, 600, 2000)
	challenge := targets.Goal()

	switch rng.IntN(3) {
	case 0:
		return ranking.Goal{}
	case 1:
		return challenge
	}

	objective := pick(rng, ranking.MessagesPerOp, ranking.MaxMs, ranking.RequestP99Ms, ranking.RejectedMessages)
	return ranking.Goal{
		Objective: objective,
		Chosen:    true,
		Bounds:    pick(rng, nil, challenge.Bounds[:1], challenge.Bounds),
		Shown:     pick(rng, nil, nil, challenge.Shown),
	}
}

// reordered returns the benchmark with its axes and their values in another order.
func (b benchmark) reordered(rng *rand.Rand) benchmark {
	b.axes = shuffled(rng, b.axes)
	for a := range b.axes {
		b.axes[a].Values = shuffled(rng, b.axes[a].Values)
	}
	return b
}

func (b benchmark) sweep() ranking.Sweep {
	s := ranking.Sweep{Axes: b.axes, Goal: b.goal}
	for _, values := range ranking.Points(b.axes) {
		s.Rows = append(s.Rows, ranking.Collect(values, b.runsOf(values)))
	}
	return s
}

// source returns random numbers that depend only on the benchmark and on a set of flags.
func (b benchmark) source(stream uint64, flags []string) *rand.Rand {
	hash := fnv.New64a()
	fmt.Fprint(hash, stream, slices.Sorted(slices.Values(flags)))
	return rand.New(rand.NewPCG(b.seed, hash.Sum64()))
}

// runsOf returns the runs of a row.
func (b benchmark) runsOf(values []string) (runs []ranking.Run) {
	var flags, behaviours []string
	for a, axis := range b.axes {
		flags = append(flags, axis.Flag+"="+values[a])
		behaviours = append(behaviours, b.behaviour[flags[a]])
	}

	truth := b.trueRun(b.source(0, behaviours))
	if slices.Contains(flags, ownValues[0]) {
		truth.Defaults = ownValues[0]
	}

	noise := b.source(1+b.sample, behaviours)
	if b.processes { // Equal configurations of processes do not give equal results.
		noise = b.source(1+b.sample, flags)
	}
	for n := range b.runs {
		run := b.disturbed(truth, noise)
		run.Seed = uint64(n + 1)
		runs = append(runs, run)
	}
	return runs
}

// trueRun returns the results that a row would have without noise.
func (b benchmark) trueRun(rng *rand.Rand) (run ranking.Run) {
	for f := range run.Metrics {
		run.Metrics[f] = math.NaN()
	}
	for _, metric := range usual {
		value := metric.value * math.Exp(b.effects[metric.metric]*rng.NormFloat64())
		if rng.Float64() < b.zeros {
			value = 0
		}
		if b.processes || !metric.onlyProcesses {
			run.Metrics[metric.metric] = value
		}
	}

	run.Metrics[ranking.DeepestMailbox] = b.depth
	run.Metrics[ranking.RejectedMessages] = 0
	if rng.Float64() < b.rejects {
		run.Metrics[ranking.RejectedMessages] = pick(rng, 1.0, 4, 500, 560)
	}

	run.Extra = ranking.Extra{"unserved requests": 0, "rate reached": 100}
	if rng.Float64() < b.losesRequests {
		run.Extra["unserved requests"] = pick(rng, 4.0, 30)
	}
	if rng.Float64() < b.fallsShort {
		run.Extra["rate reached"] = pick(rng, 40.0, 80)
		run.Extra["fell short of the rate"] = 1
	}
	return run
}

// disturbed returns a run with noise, which may also be invalid or have a finding.
func (b benchmark) disturbed(run ranking.Run, rng *rand.Rand) ranking.Run {
	factor := func() float64 {
		if rng.Float64() < b.outliers {
			return pick(rng, 0.0, 3, 100)
		}
		return math.Exp(b.noise * rng.NormFloat64())
	}

	for _, metric := range usual {
		run.Metrics[metric.metric] *= factor()
	}
	run.Metrics[ranking.RejectedMessages] = math.Round(run.Metrics[ranking.RejectedMessages] * factor())

	run.Extra = maps.Clone(run.Extra)
	unserved := min(100, run.Extra["unserved requests"]*factor())
	run.Extra["unserved requests"] = unserved
	run.Extra["served requests"] = (100 - unserved) * run.Extra["rate reached"] / 100

	if rng.Float64() < b.failures {
		run.Failure = "values were lost"
	} else if rng.Float64() < b.findings {
		run.Finding = "a reply came twice"
	}
	return run
}
