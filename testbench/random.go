package testbench

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"eddy/internal/cluster/network"
)

// randomSources holds the random number generators of a run. Normally all of them are the engine's generator, so
// one extra draw changes every later one. With [Options.IndependentStreams], the operations, the faults, the
// services and each message have separate generators, so omitting a fault or a message changes nothing else.
type randomSources struct {
	operations, faults, services *rand.Rand
	independent                  []*rand.PCG // sources of the generators above, in order; nil if they are shared
}

// These constants identify the random streams that are derived from one seed.
const (
	streamOperations uint64 = 0xc4a9ce_01 + iota
	streamFaults
	streamServices
	streamNetwork
)

// Independent reports whether the run uses independent streams of random numbers.
func (o *Options) Independent() bool {
	return o.IndependentStreams || o.SameWorld || !o.stallPlan().IsZero()
}

func newRandomSources(o *Options, engine *rand.Rand) randomSources {
	if !o.Independent() && !o.Ordered() {
		return randomSources{operations: engine, faults: engine, services: engine}
	}

	var r randomSources
	for i, to := range []**rand.Rand{&r.operations, &r.faults, &r.services} {
		source := rand.NewPCG(o.Seed, streamOperations+uint64(i))
		r.independent = append(r.independent, source)
		*to = rand.New(source)
	}
	return r
}

// reseed restarts the independent sources from a new seed. The engine is responsible for reseeding its own generator.
func (r *randomSources) reseed(seed uint64, n *network.Network) {
	if r.independent == nil {
		return
	}
	for i, source := range r.independent {
		source.Seed(seed, streamOperations+uint64(i))
	}
	n.SetApart(seed ^ streamNetwork)
}

// coin breaks the tie between a fault and an operation that are due at the same time; true means that the fault
// goes first. With independent sources the operation always goes first, because whether a tie occurs may depend on
// the timing of processes, and that must not affect later faults.
func (r *randomSources) coin() bool { return r.independent == nil && r.faults.IntN(2) == 0 }

// Reseed restarts the random sources from a new seed, as required by a [Branch].
func (c *Runner) Reseed(seed uint64) { c.random.reseed(seed, c.network) }

// A Branch reseeds a simulated run at a given time. The run is unaffected before that time.
type Branch struct {
	At   time.Duration
	Seed uint64
}

// String formats the branch as a flag value, such as 1.5s=7.
func (b Branch) String() string { return fmt.Sprintf("%v=%d", b.At, b.Seed) }

// ParseBranch parses the result of [Branch.String].
func ParseBranch(text string) (Branch, error) {
	at, seed, both := strings.Cut(text, "=")
	d, err := time.ParseDuration(at)
	n, wrong := strconv.ParseUint(seed, 10, 64)
	if !both || err != nil || wrong != nil || d < 0 {
		return Branch{}, fmt.Errorf("%q is not a branch: expected a time and a seed, such as 1.5s=7", text)
	}
	return Branch{At: d, Seed: n}, nil
}

// preemptionsMax limits [Options.Preempt], so that a mistyped value cannot stall all messages.
const preemptionsMax = 1000

// The duration of a preemption is roughly log-uniform, from preemptionMin to preemptionMin << preemptionDoublings.
const (
	preemptionMin       = 8 * time.Millisecond
	preemptionDoublings = 10
)

// preemptions randomly chooses the periods during which links are stalled. It uses a separate generator, so that
// the rest of the run draws the same numbers with or without preemptions.
func (o *Options) preemptions() []network.Preemption {
	rng := rand.New(rand.NewPCG(o.Seed, uint64(o.Preempt)))
	nodes := o.Nodes()
	var all []network.Preemption
	for range o.Preempt {
		p := network.Preemption{From: time.Duration(rng.Float64() * float64(o.TimeLimit)).Truncate(time.Millisecond)}
		whole := rng.IntN(3) == 0 // whether to stall all links from a node, or all links to it
		a := nodes[rng.IntN(len(nodes))]
		b := nodes[rng.IntN(len(nodes))]
		switch {
		case !whole && a != b:
			p.Src = a
			p.Dest = b
		case rng.IntN(2) == 0:
			p.Src = a
		default:
			p.Dest = a
		}

		lasts := preemptionMin << rng.IntN(preemptionDoublings)
		extra := rng.N(lasts).Truncate(time.Millisecond)
		p.Until = p.From + min(lasts+extra, o.TimeLimit/2)
		all = append(all, p)
	}
	return all
}
