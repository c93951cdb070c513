package txn_test

import (
	"fmt"
	"testing"

	"eddy/internal/services/txn"
	"eddy/internal/test/testruns"
	"eddy/internal/test/testscale"
	judged "eddy/internal/workloadkit/txn"
	"eddy/simtest"
	"eddy/testbench"
	"eddy/workload/rwregister"
)

// Transactions that are applied atomically are read atomic and totally available, and all nodes converge once the
// faults stop.
func TestReplicatedTransactionsAreReadAtomicAndConverge(t *testing.T) {
	t.Parallel()
	simtest.Run(t, simtest.Cluster{
		StrictActors: true,
		Service:      txn.Service(txn.Config{Strategy: txn.Transactions}), Workload: rwregister.New(),
		Faults: []string{"partition", "loss", "duplicate", "reorder", "pause"},
		Seeds:  int(testscale.Size(1, 4, 25, 100)), SeedOffset: testscale.Offset(),
		Options: func(o *testbench.Options) {
			testruns.Vary(o)
			o.ConsistencyModels, o.Rate = []string{"read-committed", "read-atomic"}, 60
		},
		Also: func(out *testbench.Outcome) error {
			w := out.Results.Workload.(*judged.Results)
			if w.ConvergedKeys == nil || *w.ConvergedKeys < 10 {
				return fmt.Errorf("fewer than ten keys are known to be the same on all nodes; %d differ", w.DivergedCount)
			}
			return nil
		},
	})
}
