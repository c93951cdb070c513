package raft

import (
	"flag"
	"strings"
	"testing"
	"time"

	"eddy/internal/test/testscale"
	"eddy/kv"
	"eddy/simtest"
	"eddy/testbench"
	"eddy/workload/kafka"
)

var runs = flag.Int("runs", 0, "number of seeds for each combination of faults")

const networkFaults = "partition loss duplicate reorder latency pause skew"

// stressed returns a configuration in which every lagging node needs a snapshot of several chunks.
func stressed(data string, read kv.Reads) kv.Config {
	return kv.Config{Data: data, Read: read, SnapshotEvery: 10, SnapshotBehind: 1, BatchBytes: 300, ClientTimeout: time.Second}
}

func faultyCluster(config Config, nodes int, faults string) simtest.Cluster {
	config.Settings().Fill()
	return simtest.Cluster{
		Service: Service(config), Workload: strictWorkload(config.Refresh), Nodes: nodes, Rate: 40,
		Faults: strings.Fields(faults), Seeds: max(*runs, int(testscale.Seeds(2, 4, 20))), StrictActors: true,
		Options: func(o *testbench.Options) { o.Concurrency = "2n" },
	}
}

func TestLogIsLinearizableAndDenseUnderFaults(t *testing.T) {
	for name, c := range map[string]simtest.Cluster{
		"memory":      faultyCluster(Config{Refresh: 200 * time.Millisecond}, 3, networkFaults),
		"rolling":     faultyCluster(Config{Raft: stressed("", kv.ReadLog)}, 3, "roll loss duplicate reorder"),
		"kills":       faultyCluster(Config{Raft: stressed("simulated", kv.ReadIndex)}, 3, networkFaults+" kill disk"),
		"members":     faultyCluster(Config{Raft: stressed("simulated", kv.ReadLease)}, 5, "membership partition loss kill"),
		"maintenance": faultyCluster(Config{Raft: stressed("simulated", kv.ReadIndex)}, 3, "replace restore roll retire partition loss"),
	} {
		t.Run(name, func(t *testing.T) { simtest.Run(t, c) })
	}
}

func TestMaelstromWorkloadIsValidUnderFaults(t *testing.T) {
	config := Config{Raft: stressed("simulated", kv.ReadIndex)}
	c := faultyCluster(config, 3, networkFaults+" kill disk membership")
	c.Workload, c.TimeLimit, c.FaultInterval = kafka.New(), 15*time.Second, 4*time.Second
	simtest.Run(t, c)
}

func TestSeedsFindDuplicatesAndStaleReads(t *testing.T) {
	for _, bug := range []kv.Bug{kv.CASTwice, kv.StaleLocalRead} {
		t.Run(string(bug), func(t *testing.T) {
			c := faultyCluster(Config{Raft: kv.Config{Bug: bug}}, 3, "loss duplicate")
			c.Seeds = 30
			simtest.Finds(t, c, violation{}.FailureKind())
		})
	}
}
