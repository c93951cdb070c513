// Package testruns creates runs that the tests of several packages share.
package testruns

import (
	"math/rand/v2"
	"time"

	"eddy/internal/cluster/nemesis"
	"eddy/testbench"
)

// Vary configures a run of 15 s with two clients per node, whose number of nodes and latency depend on its seed. If the
// run has partitions, they take all shapes. The nodes get time to recover.
func Vary(o *testbench.Options) {
	r := rand.New(rand.NewPCG(o.Seed, 2))
	o.NodeCount = 2 + r.IntN(8)
	o.Rate = 20
	o.TimeLimit = 15 * time.Second
	o.Concurrency = "2n"

	o.LatencyMs = 1 + int64(r.IntN(50))
	o.LatencyDist = "exponential"

	o.NemesisInterval = 3 * time.Second
	o.Faults.Partition.Shapes = nemesis.AllShapes()
	o.Recovery = 20 * time.Second
}
