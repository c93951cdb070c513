package lock_test

import (
	"testing"

	"eddy/internal/services/kv"
	"eddy/internal/services/lock"
	"eddy/internal/test/testscale"
	"eddy/simtest"
	"eddy/testbench"
	workload "eddy/workload/lock"
)

// contended configures a run with two clients per node.
func contended(nodes int) func(o *testbench.Options) {
	return func(o *testbench.Options) { o.NodeCount, o.Concurrency, o.Rate = nodes, "2n", 50 }
}

func TestLocksHaveOneHolderThroughEveryFault(t *testing.T) {
	t.Parallel()
	simtest.Run(t, simtest.Cluster{
		StrictActors: true,
		Service:      lock.Service(lock.Config{Raft: kv.Config{Data: "simulated"}}), Workload: workload.New(), Options: contended(5),
		Faults: []string{"partition", "loss", "duplicate", "reorder", "pause", "kill"},
		Seeds:  int(testscale.Size(1, 3, 30, 1000)), SeedOffset: testscale.Offset(),
	})
}
