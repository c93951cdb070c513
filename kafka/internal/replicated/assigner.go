package replicated

import (
	"math"

	"eddy/kafka/internal/exchange"
)

// assigner assigns offsets for a replicated strategy. It does no I/O.
type assigner interface {
	// owner returns the peer that assigns the offset of a new message with this key, or exchange.ThisNode.
	owner(key string) int
	// assign returns the offset for a new message.
	assign(key string) int64
	// author returns the peer that is responsible for sending an entry to all nodes, or exchange.ThisNode. Unless the
	// list of nodes has changed, that is the node that assigned its offset.
	author(key string, offset int64) int
	// pollBound returns the highest offset of a log that a poll may return, so that no reader skips an entry.
	pollBound(key string, r *replication) int64
}

// localAssigner assigns offsets in a single-node cluster. The offsets of a key have no gaps.
type localAssigner struct{ offsets *offsets }

func (localAssigner) owner(string) int                     { return exchange.ThisNode }
func (localAssigner) author(string, int64) int             { return exchange.ThisNode }
func (localAssigner) pollBound(string, *replication) int64 { return math.MaxInt64 }

func (a localAssigner) assign(key string) int64 {
	offset := a.offsets.end[key]
	a.offsets.extend(key, offset)
	return offset
}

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

// ownerAssigner lets the owner of a key assign all its offsets. The other nodes forward their clients' messages, and
// reply when the owner does. The owner sends every entry to every node in order, and the entry of a forwarded message
// before its reply, so each node serves polls from its own memory.
type ownerAssigner struct {
	owners  *exchange.Ownership
	offsets *offsets
}

func (a ownerAssigner) owner(key string) int { return a.owners.Owner(key) }

func (a ownerAssigner) assign(string) int64 {
	a.offsets.clock++
	return a.offsets.clock
}

func (a ownerAssigner) author(key string, _ int64) int { return a.owner(key) }

// pollBound allows all entries, because they arrive in order. The exception is the time after a restart, while peers
// are transferring the entries that this node had before.
func (a ownerAssigner) pollBound(key string, r *replication) int64 {
	switch owner := a.owner(key); {
	case owner != exchange.ThisNode && !r.progress[owner].caughtUp:
		return r.progress[owner].received
	case owner == exchange.ThisNode && a.offsets.recovering && !r.recovery.trusted && !r.mayAssign():
		return a.offsets.complete
	}
	return math.MaxInt64
}
