package search

import (
	"math"
	"math/bits"
	"math/rand/v2"
	"slices"
	"time"

	"eddy/internal/base/saturate"
	"eddy/internal/cluster/nemesis"
	"eddy/testbench"
	"eddy/workload"
)

// swarm generates a random run within the given options: it has a subset of their faults, and at most their node count
// and time limit. Fault options, such as the fraction of lost messages, are randomised if they have their default
// values, and kept otherwise.
//
// Most runs are short, because many failures appear early. The durations follow the sequence of Luby, Sinclair and
// Zuckerman (Optimal speedup of Las Vegas algorithms, 1993), which costs little more than the best fixed duration
// would.
func swarm(o testbench.Options, i int) testbench.Options {
	rng := draws(&o, ofSwarm)
	o.IndependentStreams = true // This lets the faults of a failed run be listed exactly.
	unit := max(timeLimitMin, (o.TimeLimit / shortest).Truncate(timeLimitStep))
	o.TimeLimit = min(o.TimeLimit, unit*time.Duration(luby(i+1)))

	for _, change := range dimensions {
		next := o
		change(&next, rng)
		if next.Validate() == nil { // The workload may require a number of clients that fewer nodes cannot provide.
			o = next
		}
	}
	return o
}

// dimensions lists the independent changes that swarm makes.
var dimensions = []func(o *testbench.Options, rng *rand.Rand){
	fewerFaults, faultPace, faultOptions, fewerNodes, otherRate, otherTopology, delays,
}

// fewerFaults removes faults from half of the runs, because one fault may mask a bug that another reveals. In those
// runs it keeps each fault with probability 1/2, and always at least one.
func fewerFaults(o *testbench.Options, rng *rand.Rand) {
	if len(o.Nemesis) == 0 || rng.IntN(2) == 0 {
		return
	}
	kept := slices.DeleteFunc(slices.Clone(o.Nemesis), func(string) bool { return rng.IntN(2) == 0 })
	if len(kept) == 0 {
		kept = []string{o.Nemesis[rng.IntN(len(o.Nemesis))]}
	}
	o.Nemesis = kept
}

func faultPace(o *testbench.Options, rng *rand.Rand) {
	o.NemesisInterval = min(scaled(rng, o.NemesisInterval, 0.2, 1.5), scaled(rng, o.TimeLimit, 0.04, 0.4))
}

// scaled returns a random duration between from*d and to*d, in whole milliseconds. The distribution is log-uniform.
func scaled(rng *rand.Rand, d time.Duration, from, to float64) time.Duration {
	factor := from * math.Exp(rng.Float64()*math.Log(to/from))
	return max(time.Millisecond, saturate.Nanoseconds(float64(d)*factor).Truncate(time.Millisecond))
}

func faultOptions(o *testbench.Options, rng *rand.Rand) {
	faults, usual := requestedFaults(o)
	for i, f := range faults {
		if atDefault(f.Rate, usual[i].Rate) {
			*f.Rate = one(rng, []float64{0.02, 0.05, 0.1, 0.2, 0.4, 0.7})
		}
		if atDefault(f.Delay, usual[i].Delay) {
			*f.Delay = scaled(rng, *f.Delay, 0.05, 3)
		}
		if f.Vary != nil {
			f.Vary(rng)
		}
		if *f.Duration == 0 && rng.IntN(2) == 0 {
			*f.Duration = scaled(rng, o.NemesisInterval, 0.05, 2)
		}
	}
}

// requestedFaults returns the faults that o requests, bound to the options in o, and the same faults with their default
// options.
func requestedFaults(o *testbench.Options) (faults, usual []nemesis.Fault) {
	d := nemesis.Defaults()
	return o.Faults.Named(o.Nemesis), d.Named(o.Nemesis)
}

// atDefault reports whether a fault has the given option and it is set to its default value.
func atDefault[T comparable](option, usual *T) bool { return option != nil && *option == *usual }

func one[T any](rng *rand.Rand, of []T) T { return of[rng.IntN(len(of))] }

// nodesFew is the smallest cluster size. In a cluster of two nodes, neither can fail without losing the majority.
const nodesFew = 3

// fewerNodes chooses a random cluster size. Small clusters are cheap to simulate, and a fault affects a larger part of
// them.
func fewerNodes(o *testbench.Options, rng *rand.Rand) {
	n := len(o.Nodes())
	if n <= nodesFew || rng.IntN(3) == 0 {
		return
	}
	limitNodes(o, nodesFew+rng.IntN(n-nodesFew))
}

func limitNodes(o *testbench.Options, most int) {
	switch {
	case len(o.Nodes()) <= most:
	case o.NodeCount == 0 && len(o.NodeNames) > 0:
		o.NodeNames = o.NodeNames[:most]
	default:
		o.NodeCount = most
	}
}

// The shortest runs last for the time limit divided by shortest, but at least timeLimitMin.
const (
	shortest      = 12
	timeLimitMin  = time.Second
	timeLimitStep = 100 * time.Millisecond
)

// luby returns element i, counting from 1, of the sequence 1, 1, 2, 1, 1, 2, 4, 1, 1, 2, 1, 1, 2, 4, 8, ...
func luby(i int) int {
	for k := bits.Len(uint(i)); ; k = bits.Len(uint(i)) {
		if i == 1<<k-1 {
			return 1 << (k - 1)
		}
		i -= 1<<(k-1) - 1
	}
}

func otherRate(o *testbench.Options, rng *rand.Rand) {
	o.Rate = math.Ceil(o.Rate * one(rng, []float64{0.5, 1, 1, 2}))
}

func otherTopology(o *testbench.Options, rng *rand.Rand) {
	w, err := o.Workloads.Named(o.Workload)
	if err == nil && w.Topology && o.Topology == testbench.Defaults(o.Workloads).Topology {
		o.Topology = one(rng, workload.Topologies())
	}
}

// delays delays some links, with probability 1/3.
func delays(o *testbench.Options, rng *rand.Rand) {
	if o.Preempt == 0 && rng.IntN(3) == 0 {
		o.Preempt = 1 + rng.IntN(preemptionsMax)
	}
}
