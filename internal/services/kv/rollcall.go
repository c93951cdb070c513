package kv

import (
	"cmp"
	"math/rand/v2"

	"eddy/internal/services/kv/internal/exchange"
	"eddy/internal/services/kv/internal/raftid"
)

// rollCall finds out which peers are running now, and what their logs contain. Earlier messages cannot show that,
// because their sender may have stopped or lost its disk since. A roll call uses the survey's queries and reports, with
// a nonce of its own, and also works without a disk.
type rollCall struct {
	nonce   uint64 // has the form of a raft ID, for [recovery.Facts.Query]
	askAt   int    // earliest tick of the next queries
	heardAt int    // tick of the last report that was not transient
	// reports holds the latest report of each peer, by node index. An element is nil if the peer has not replied, or if
	// it has another history.
	reports []*exchange.Report
}

func (r *replica) newRollCall(random *rand.Rand) *rollCall {
	return &rollCall{
		nonce:   raftid.Random(raftid.NodeIndex(r.id), random.Uint64()),
		reports: make([]*exchange.Report, len(r.node.IDs())),
	}
}

// callRoll sends a query to every peer, at most once per heartbeat interval. The query announces no raft ID and no
// start count, because it may arrive after this node has been restored from a backup.
func (r *replica) callRoll(call *rollCall) {
	if r.ticks < call.askAt {
		return
	}

	call.askAt = r.ticks + r.config.Heartbeat
	for nodeIndex := range call.reports {
		if nodeIndex != raftid.NodeIndex(r.id) {
			to := cmp.Or(r.members.Latest[nodeIndex], raftid.New(nodeIndex, 0))
			r.node.Send(r.nameOf(to), exchange.Type, r.facts().Query(exchange.Query{Nonce: call.nonce}, to))
		}
	}
}

// rollCallOf returns the roll call in progress that has the given nonce, or nil.
func (r *replica) rollCallOf(nonce uint64) *rollCall {
	if d := r.departure; d != nil && d.copies.call.nonce == nonce {
		return d.copies.call
	}
	for _, m := range r.removals {
		if call := m.request.change.call; call.nonce == nonce {
			return call
		}
	}
	return nil
}

// notePresence records a peer's report if it replies to a roll call, and reports whether it does.
func (r *replica) notePresence(nodeIndex int, p *exchange.Report) bool {
	call := r.rollCallOf(p.Nonce)
	if call == nil {
		return false
	}

	p.Outline.Add(p.Commit) // the history of a replica without a disk omits a snapshot from its leader
	call.reports[nodeIndex] = nil
	if p.Term > 0 && !r.facts().IsForeign(p.Outline, p.Sample) { // a replica that has withdrawn reports no term
		call.reports[nodeIndex] = p
		if !p.Transient {
			call.heardAt = r.ticks
		}
	}
	return true
}

// isAvailable reports whether the replica with the given raft ID has replied, and can acknowledge further entries.
func (call *rollCall) isAvailable(id uint64) bool {
	for _, p := range call.reports {
		if p != nil && p.ID == id {
			return !p.Unavailable
		}
	}
	return false
}
