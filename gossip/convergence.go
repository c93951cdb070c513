package gossip

import (
	"cmp"
	"strings"
	"time"

	"eddy/internal/base/setting"
)

// This file has the estimates of the time to converge, which the command uses for its advice on --recovery. The rows of
// [strategyTable] and [topologyTable] select them.

// network describes a healthy cluster of at least two nodes.
type network struct {
	nodes     int
	latency   time.Duration
	diameter  int  // number of hops between the most distant nodes
	hasLeaves bool // the longest path begins at a node with only one neighbour
}

// convergenceOf estimates how long a value can take to reach every node. A strategy or a topology whose row has no
// estimate gives none, because another row's formula would lead to wrong advice.
func convergenceOf(c *Config, in setting.Cluster) (needed time.Duration, known bool) {
	t, err := parseTopology(c.Topology)
	if t.kind == "given" {
		t, err = parseTopology(equivalentOfGiven(in.Topology))
	}

	estimate := rowOf(c).convergence
	shape := t.row()
	if err != nil || estimate == nil || shape.diameter == nil {
		return 0, false
	}

	return estimate(c, network{
		nodes:     in.Nodes,
		latency:   in.Latency,
		diameter:  min(shape.diameter(in.Nodes, t.width), in.Nodes-1),
		hasLeaves: !shape.leafless,
	}), true
}

// equivalentOfGiven returns the value of --topology whose estimate applies to one of Maelstrom's topologies.
func equivalentOfGiven(name string) string {
	if width, isTree := strings.CutPrefix(name, "tree"); isTree {
		return "tree:" + cmp.Or(width, "2")
	}
	if name == "total" || name == "" {
		return "given"
	}
	return name
}

// directConvergence is the estimate for a strategy that sends each value straight to all nodes.
func directConvergence(_ *Config, in network) time.Duration { return in.latency }

// hopByHopConvergence is the estimate for a strategy that passes values along the topology, and may hold them for an
// interval at each node.
func hopByHopConvergence(c *Config, in network) time.Duration {
	waits := in.diameter
	if in.hasLeaves {
		waits-- // A leaf waits for LeafInterval instead.
	}
	return c.LeafInterval + time.Duration(waits)*c.Interval + time.Duration(in.diameter)*in.latency
}

// levels returns how often 1 must be multiplied by base to reach n.
func levels(n, base int) (count int) {
	for reached := 1; reached < n; reached *= base {
		count++
	}
	return count
}
