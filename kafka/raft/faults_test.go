package raft

import (
	"flag"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster/network"
	"eddy/internal/services/kv"
	"eddy/internal/test/testscale"
	"eddy/simtest"
	"eddy/testbench"
	"eddy/workload/kafka"
)

var runs = flag.Int("runs", 0, "number of seeds for each combination of faults")

const networkFaults = "partition loss duplicate reorder latency pause skew"

// stressed returns a configuration in which every lagging node needs a snapshot of several chunks.
func stressed(data string, read kv.Reads) kv.Config {
	return kv.Config{
		Data: data, Read: read, SnapshotEvery: 10, SnapshotBehind: 1, BatchBytes: 300, ClientTimeout: time.Second,
	}
}

func faultyCluster(config Config, nodes int, faults string) simtest.Cluster {
	config.Settings().Fill()
	return simtest.Cluster{
		Service: Service(config), Workload: strictWorkload(config.Refresh), Nodes: nodes, Rate: 40,
		Faults: strings.Fields(faults), StrictActors: true,
		Seeds: max(*runs, int(testscale.Size(1, 1, 8, 20))), SeedOffset: testscale.Offset(),
		Options: func(o *testbench.Options) { o.Concurrency = "2n" },
	}
}

func TestLogIsLinearizableAndDenseUnderFaults(t *testing.T) {
	durable := func(read kv.Reads) Config { return Config{Raft: stressed("simulated", read)} }
	for name, c := range map[string]simtest.Cluster{
		"memory":      faultyCluster(Config{Refresh: 200 * time.Millisecond}, 3, networkFaults),
		"rolling":     faultyCluster(Config{Raft: stressed("", kv.ReadLog)}, 3, "roll loss duplicate reorder"),
		"kills":       faultyCluster(durable(kv.ReadIndex), 3, networkFaults+" kill disk"),
		"members":     faultyCluster(durable(kv.ReadLease), 5, "membership partition loss kill"),
		"maintenance": faultyCluster(durable(kv.ReadIndex), 3, "replace restore roll retire partition loss"),
	} {
		t.Run(name, func(t *testing.T) { simtest.Run(t, c) })
	}
}

// A run is vacuous unless an operation of each kind succeeds, so it should outlast several rounds of faults. In
// seed 104, all nodes are paused for 9 s, and then a round trip takes as long as the election timeout until after 15 s.
func TestMaelstromWorkloadIsValidUnderFaults(t *testing.T) {
	config := Config{Raft: stressed("simulated", kv.ReadIndex)}
	c := faultyCluster(config, 3, networkFaults+" kill disk membership")
	c.Workload = kafka.New()
	c.TimeLimit = 30 * time.Second
	c.FaultInterval = 4 * time.Second
	simtest.Run(t, c)
}

// In this seed, the nemesis stops waiting for a removal, which takes effect after the node has been added back.
func TestAllNodesServeAfterALateRemoval(t *testing.T) {
	simtest.Run(t, simtest.Cluster{
		Service: Service(Config{Raft: kv.Config{Data: "simulated"}}), Workload: kafka.New(), Seeds: 1,
		Faults: []string{"membership", "kill", "partition"}, TimeLimit: 15 * time.Second,
		Options: func(o *testbench.Options) {
			o.Seed = 14
			o.Concurrency = "2n"
			o.LatencyDist = network.Constant
		},
	})
}

func TestSeedsFindDuplicatesAndStaleReads(t *testing.T) {
	for _, bug := range []kv.Bug{kv.CASTwice, kv.StaleLocalRead} {
		t.Run(string(bug), func(t *testing.T) {
			c := faultyCluster(Config{Raft: kv.Config{Bug: bug}}, 3, "loss duplicate")
			c.Seeds = 30
			c.SeedOffset = 0
			simtest.Finds(t, c, violation{}.FailureKind())
		})
	}
}
