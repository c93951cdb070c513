package gossip

import (
	"testing"
	"time"
)

func TestDefaultTopologyDependsOnClusterSize(t *testing.T) {
	for _, c := range []struct {
		given    Config
		nodes    int
		topology string
		interval time.Duration
	}{
		{Config{}, 1, "star", 250 * time.Millisecond},
		{Config{Dissemination: Batch}, 25, "star", 250 * time.Millisecond},
		{Config{Dissemination: Batch}, 256, "star", 250 * time.Millisecond},
		{Config{Dissemination: Batch}, 257, "clusters:17", 500 * time.Millisecond},
		{Config{}, 10_000, "clusters:100", 500 * time.Millisecond},
		{Config{}, 10_001, "clusters:101", 500 * time.Millisecond},
		{Config{Interval: time.Second}, 10_000, "clusters:100", time.Second},
		{Config{Topology: "star"}, 10_000, "star", 250 * time.Millisecond},
		{Config{Dissemination: Flood}, 10_000, "grid", 0},
		{Config{Dissemination: Paced}, 10_000, "clusters:100", defaultWindow},
	} {
		got, err := c.given.withSizeDefaults(c.nodes).withDefaults()
		if err != nil {
			t.Errorf("%+v among %d nodes: got the error %v, want none", c.given, c.nodes, err)
		}

		if got.Topology != c.topology {
			t.Errorf("%+v among %d nodes: topology = %s, want %s", c.given, c.nodes, got.Topology, c.topology)
		}
		if got.Interval != c.interval {
			t.Errorf("%+v among %d nodes: interval = %v, want %v", c.given, c.nodes, got.Interval, c.interval)
		}
	}
}

func TestLargeClusterHasBoundedDegree(t *testing.T) {
	for _, nodes := range []int{257, 300, 1000, 9999, 10_000} {
		topology, err := parseTopology(Config{Dissemination: Batch}.withSizeDefaults(nodes).Topology)
		if err != nil {
			t.Fatal(err)
		}

		most := 0
		for i := range nodes {
			most = max(most, len(topology.neighbours(i, nodes)))
		}
		if bound := 2 * clusterWidth(nodes); most > bound {
			t.Errorf("among %d nodes one has %d neighbours, want at most %d", nodes, most, bound)
		}
	}
}
