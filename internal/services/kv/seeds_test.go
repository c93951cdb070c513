package kv_test

import (
	"testing"
	"time"

	"eddy/internal/services/kv"
	"eddy/internal/test/testscale"
	"eddy/simtest"
	"eddy/testbench"
	"eddy/workload/linkv"
)

func TestLinKVIsLinearizableThroughEveryFault(t *testing.T) {
	t.Parallel()
	every := []string{"partition", "loss", "duplicate", "reorder", "pause", "kill", "disk"}
	// One seed is not enough, because its disks may all fail before any request has succeeded.
	seeds := int(testscale.Size(2, 2, 16, 100))
	if testing.Short() {
		seeds *= 10 // Package simtest then runs a tenth of them.
	}
	for read, faults := range map[kv.Reads][]string{
		kv.ReadIndex: append([]string{"skew"}, every...),
		kv.ReadLog:   append([]string{"skew"}, every...),
		kv.ReadLease: every, // no clock skew, because leases assume that clocks run at similar rates
	} {
		t.Run(string(read), func(t *testing.T) {
			t.Parallel()
			simtest.Run(t, simtest.Cluster{
				StrictActors: true,
				Service: kv.Service(kv.Config{
					Data: "simulated", DiskLatency: 2 * time.Millisecond, SnapshotEvery: 40, SnapshotBehind: 10, Read: read,
				}),
				Workload: linkv.New(), Faults: faults, TimeLimit: 20 * time.Second, LatencyMs: 5, Rate: 50,
				Seeds: seeds, SeedOffset: testscale.Offset(),
				Options: func(o *testbench.Options) {
					o.NodeCount, o.Concurrency = 3+2*int(o.Seed%2), "4n"
				},
			})
		})
	}
}
