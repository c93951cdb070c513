package set

import (
	"encoding/json"
	"maps"
	"slices"
	"time"

	"eddy/workload/history"
)

// This file computes the earliest time at which information from one node could have reached every node, given the
// partitions that a history records. This is a lower bound for every strategy. [cutsOf] reads the partitions, and
// [networkCuts.Everywhere] computes the bound.
//
// A partition lasts from the completion of the operation that starts it to the invocation of the operation that stops
// it. In the meantime, messages use the remaining links (see Holme and Saramäki, Temporal Networks, section 3, on
// time-respecting paths). The bound ignores latency, lost messages, and killed or paused nodes, all of which could only
// add delay.
//
// There is no bound for a history that has too many nodes for its nemesis to list partitions pair by pair.

// These are the names of the nemesis operations that start and stop a partition.
const (
	beginsPartition = "start-partition"
	endsPartition   = "stop-partition"
)

// networkCuts holds the partitions of a history.
type networkCuts struct {
	nodes  map[string]int
	epochs []epoch // in chronological order; the first starts at time 0
	known  map[start]end
}

// epoch is a period during which the set of cut links does not change.
type epoch struct {
	from     time.Duration
	delivers [][]bool // hears[src][dest] reports whether messages arrive; nil if there is no partition
}

type start struct{ node, epoch int }

// end is the result of spreading information from one node: the epoch in which the last node is reached, unless never
// is set. If no partition is in the way, that is the starting epoch.
type end struct {
	epoch int
	never bool
}

// cutsOf extracts the partitions from a history. It returns nil if there are none, or if the history does not list the
// individual links that they cut.
func cutsOf(h history.History) *networkCuts {
	c := &networkCuts{nodes: map[string]int{}, epochs: []epoch{{}}, known: map[start]end{}}
	var all []map[string][]string // for each epoch and node, the senders that the node is cut off from
	for _, op := range h {
		if op.Process != history.Nemesis {
			continue
		}
		if op.F == beginsPartition {
			var done []json.RawMessage
			deaf := map[string][]string{}
			if json.Unmarshal(op.Value, &done) != nil || len(done) != 2 {
				continue // this entry only requests the partition
			}
			if json.Unmarshal(done[1], &deaf) != nil {
				return nil
			}
			if deaf["apart"] != nil || deaf["ring"] != nil {
				return nil
			}
			all = append(all, deaf)
			c.epochs = append(c.epochs, epoch{from: op.Time})
		} else if op.F == endsPartition && len(all) > 0 && all[len(all)-1] != nil {
			all = append(all, nil)
			c.epochs = append(c.epochs, epoch{from: op.Time})
		}
	}
	if len(all) == 0 {
		return nil
	}

	for _, deaf := range all {
		c.addNodes(deaf)
	}
	for i, deaf := range all {
		if deaf != nil {
			c.epochs[i+1].delivers = c.links(deaf)
		}
	}
	return c
}

// addNodes assigns an index to each node of a partition that does not have one yet.
func (c *networkCuts) addNodes(deaf map[string][]string) {
	for _, dest := range slices.Sorted(maps.Keys(deaf)) {
		for _, name := range append([]string{dest}, deaf[dest]...) {
			if _, known := c.nodes[name]; !known {
				c.nodes[name] = len(c.nodes)
			}
		}
	}
}

// links returns a matrix, indexed by source and destination, of the links that deliver messages. The argument deaf
// lists, for each node, the senders that it is cut off from.
func (c *networkCuts) links(deaf map[string][]string) [][]bool {
	delivers := make([][]bool, len(c.nodes))
	for src := range delivers {
		delivers[src] = slices.Repeat([]bool{true}, len(c.nodes))
	}
	for dest, from := range deaf {
		for _, src := range from {
			delivers[c.nodes[src]][c.nodes[dest]] = false
		}
	}
	return delivers
}

// Everywhere returns the earliest time at which information that node has at time from could have reached every node.
// It returns false if the partitions never allow that, or do not mention the node.
func (c *networkCuts) Everywhere(node string, from time.Duration) (time.Duration, bool) {
	n, known := c.nodes[node]
	if !known {
		return 0, false
	}

	e := 0
	for e+1 < len(c.epochs) && c.epochs[e+1].from <= from {
		e++
	}

	at := start{n, e}
	till, done := c.known[at]
	if !done {
		till = c.spread(n, e)
		c.known[at] = till
	}
	return max(from, c.epochs[till.epoch].from), !till.never
}

// spread propagates information from a node through the epochs, starting with the epoch from.
func (c *networkCuts) spread(node, from int) end {
	has := make([]bool, len(c.nodes))
	has[node] = true
	reached := []int{node}

	for e := from; e < len(c.epochs); e++ {
		if c.epochs[e].delivers == nil {
			return end{epoch: e}
		}
		for i := 0; i < len(reached); i++ {
			for dest, delivers := range c.epochs[e].delivers[reached[i]] {
				if delivers && !has[dest] {
					has[dest] = true
					reached = append(reached, dest)
				}
			}
		}
		if len(reached) == len(has) {
			return end{epoch: e}
		}
	}
	return end{epoch: len(c.epochs) - 1, never: true}
}
