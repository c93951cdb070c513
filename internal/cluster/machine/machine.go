// Package machine describes the timing of real processes, which a simulation with jitter imitates. Its constants were
// fitted to processes on two cores; the command internal/perf/fidelity shows how well they predict a run.
package machine

import (
	"math/rand/v2"
	"strings"
	"time"
)

// Jitter is the median time that pipes and the scheduler add to a message.
const Jitter = 50 * time.Microsecond

// The nodes share the machine's cores, so the periods in which they start, and in which they read the topology, grow
// with their number. The periods stop growing at nodesMax nodes, so that no cluster misses the timeout of init.
const (
	startPerNode    = 4 * time.Millisecond
	topologyPerNode = 2 * time.Millisecond
	nodesMax        = 25
)

// Start holds the delays with which a node is set up. They determine the phases of its tickers.
type Start struct {
	Process  time.Duration // from the beginning of the run to the start of the process
	Topology time.Duration // from sending the topology to its arrival
}

// startStream distinguishes the random numbers of [Starts] from the others of a run.
const startStream = 0x57a275

// Starts returns the delays of each node. They depend only on the arguments, so the configurations of a benchmark share
// them, and they take no random numbers from the operations or the faults.
func Starts(seed uint64, nodes int) []Start {
	rng := rand.New(rand.NewPCG(seed, startStream))
	draw := func(perNode time.Duration) time.Duration {
		return time.Duration(rng.Int64N(int64(min(nodes, nodesMax)) * int64(perNode)))
	}
	starts := make([]Start, nodes)
	for i := range starts {
		starts[i] = Start{Process: draw(startPerNode), Topology: draw(topologyPerNode)}
	}
	return starts
}

// Format returns a jitter as the value of its flag, in ASCII.
func Format(jitter time.Duration) string {
	if jitter == 0 {
		return "0"
	}
	return strings.Replace(jitter.String(), "µ", "u", 1)
}
