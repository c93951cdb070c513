package gossip

import (
	"cmp"
	"fmt"
	"math"
)

// The defaults of Batch and Paced depend on the size of the cluster:
//
//   - Up to maxStarNodes nodes form a star, which takes the fewest messages and hops.
//   - More nodes are split into about √n groups of √n nodes, each with its own hub (the clusters topology). With
//     Batch, the interval is then twice the default of a star, and hubs send batches to each other five times per
//     interval. With Paced, the hubs are the leaves of the first hub.
//
// At any size, a star needs slightly fewer messages than the clusters topology, and saves a hop. But its hub alone
// handles the traffic of all n nodes, and everything depends on it. With groups, no node has more than about 2√n
// neighbours. A value usually goes from its first hub to the other hubs immediately, so it waits only for the interval
// of the last hop.
//
// Large clusters use a longer interval because each node adds one message per interval, and one acknowledgement every
// three intervals.
const (
	maxStarNodes  = 256
	largeInterval = 2 * defaultInterval
	hubInterval   = largeInterval / 5
)

// withSizeDefaults fills in the defaults that depend on the number of nodes.
func (c Config) withSizeDefaults(nodes int) Config {
	batches := c.Dissemination == "" || c.Dissemination == Batch || c.Dissemination == Paced
	if !batches || nodes <= maxStarNodes || c.Topology != "" {
		return c
	}

	c.Topology = fmt.Sprintf("clusters:%d", clusterWidth(nodes))
	if c.Dissemination == Paced {
		return c
	}
	c.Interval = cmp.Or(c.Interval, largeInterval)
	c.HubInterval = cmp.Or(c.HubInterval, min(hubInterval, c.Interval))
	return c
}

// clusterWidth returns the number of nodes in each group of the clusters topology, including the group's hub.
func clusterWidth(nodes int) int { return int(math.Ceil(math.Sqrt(float64(nodes)))) }
