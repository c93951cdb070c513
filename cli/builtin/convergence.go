package builtin

import (
	"math"
	"strconv"
	"strings"
	"time"

	"eddy/counter"
	"eddy/gossip"
	"eddy/internal/setting"
	"eddy/txn"
)

// A convergence estimates how long the last write can take to reach every node of a healthy cluster. It is given a
// configuration whose defaults have been filled in, and a cluster of at least two nodes.
type convergence func(configuration, setting.Cluster) time.Duration

func gossipConvergence(config configuration, in setting.Cluster) time.Duration {
	c := config.(*gossip.Config)
	topology := c.Topology
	if topology == "given" {
		topology = in.Topology
	}
	hops := diameter(topology, in.Nodes)

	switch c.Dissemination {
	case gossip.Origin, gossip.Detour:
		return in.Latency
	case gossip.PushPull: // The number of nodes that have a value roughly triples in each round.
		hops = max(hops, levels(in.Nodes, 3))
		return hops * (c.Interval + in.Latency)
	}

	// The longest path begins at a leaf, if the topology has any, and a leaf does not wait for the interval.
	waits := hops
	if topology != "mesh" && topology != "grid" {
		waits--
	}
	return c.LeafInterval + waits*c.Interval + hops*in.Latency
}

// diameter returns the number of hops between the most distant nodes of a topology, as a factor for a duration.
func diameter(topology string, nodes int) time.Duration {
	longest := time.Duration(nodes - 1)
	shape, width, _ := strings.Cut(topology, ":")
	switch {
	case shape == "line":
		return longest
	case shape == "grid":
		return min(longest, 2*time.Duration(math.Ceil(math.Sqrt(float64(nodes)))-1))
	case strings.HasPrefix(shape, "tree"): // The test's topologies have names such as tree4.
		children, _ := strconv.Atoi(strings.TrimPrefix(shape, "tree") + width)
		return min(longest, 2*max(1, levels(nodes, max(2, children))-1))
	case shape == "clusters":
		return min(longest, 3)
	case shape == "star":
		return min(longest, 2)
	}
	return 1
}

// levels returns how often 1 must be multiplied by base to reach n.
func levels(n, base int) (count time.Duration) {
	for reached := 1; reached < n; reached *= base {
		count++
	}
	return count
}

func counterConvergence(config configuration, in setting.Cluster) time.Duration {
	c := config.(*counter.Config)
	switch {
	case c.Strategy == counter.CRDT:
		return diameter(c.Topology, in.Nodes) * (c.Interval + in.Latency)
	case c.Write == counter.Behind && c.Read == counter.FromStore:
		return c.Interval + c.MaxAge
	}
	return c.MaxAge
}

func txnConvergence(config configuration, in setting.Cluster) time.Duration {
	c := config.(*txn.Config)
	if c.Strategy == txn.Local {
		return 0
	}
	return c.Interval + in.Latency
}
