package main

import (
	"fmt"
	"testing"
	"time"

	"eddy/simtest"
	"eddy/testbench"
	"eddy/workload/gset"
	values "eddy/workload/set"
)

// This test simulates five nodes in one process and in virtual time. The network is partitioned now and then, and also
// loses every tenth message.
func TestValuesSurviveLossAndPartitions(t *testing.T) {
	simtest.Run(t, simtest.Cluster{
		Service:       serve,
		Workload:      gset.New(),
		TimeLimit:     15 * time.Second,
		LatencyMs:     50,
		Faults:        []string{"partition"},
		FaultInterval: 3 * time.Second,
		Seeds:         10,
		Options:       func(o *testbench.Options) { o.Loss = 0.1 },
		Also:          everyValueIsEverywhere,
	})
}

// everyValueIsEverywhere is stricter than the workload, which permits the loss of a value that was not acknowledged.
func everyValueIsEverywhere(outcome *testbench.Outcome) error {
	set := outcome.Results.Workload.(*values.Results)
	if set.AttemptCount < 50 || set.StableCount != set.AttemptCount {
		return fmt.Errorf("%d of %d values are on every node, want all of at least 50", set.StableCount, set.AttemptCount)
	}
	return nil
}
