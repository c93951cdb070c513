package replicated

import "eddy/kafka/internal/exchange"

// leaderlessAssigner lets every node assign offsets: node i of n uses the offsets that are congruent to i modulo n and
// above its Lamport clock. A send therefore needs no coordination with other nodes.
//
// A promise is an offset at or below which a node will assign no more entries. Promises are closed timestamps, as in
// CockroachDB's follower reads, with the offset as the clock. A poll reads up to the smallest promise of all nodes.
// Below that, every entry of every node has arrived, so no reader skips one. A promise covers all keys, so idle keys
// advance with the busy ones. Once every node has promised the highest offset that exists, the nodes stop sending
// messages.
type leaderlessAssigner struct {
	offsets        *offsets
	self, nodes    int64 // this node's index, and the number of nodes
	closedTooEarly bool  // enables the deliberate bug ClosedTooEarly
}

func (leaderlessAssigner) owner(string) int { return exchange.ThisNode }

func (a leaderlessAssigner) assign(string) int64 {
	next := a.offsets.clock + 1
	a.offsets.clock = next + ((a.self-next)%a.nodes+a.nodes)%a.nodes
	return a.offsets.clock
}

func (a leaderlessAssigner) author(_ string, offset int64) int {
	switch index := offset % a.nodes; {
	case index < a.self:
		return int(index)
	case index > a.self:
		return int(index - 1)
	}
	return exchange.ThisNode
}

func (a leaderlessAssigner) pollBound(_ string, r *replication) int64 {
	bound := a.offsets.promise()
	if a.closedTooEarly {
		return bound
	}
	for _, p := range r.progress {
		bound = min(bound, p.received)
	}
	return bound
}
