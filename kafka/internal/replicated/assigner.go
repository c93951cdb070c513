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
	owner := a.owner(key)
	mayMissOwnEntries := a.offsets.recovering && !r.recovery.trusted && !r.mayAssign()
	switch {
	case owner != exchange.ThisNode && !r.progress[owner].caughtUp:
		return r.progress[owner].received
	case owner == exchange.ThisNode && mayMissOwnEntries:
		return a.offsets.complete
	}
	return math.MaxInt64
}
