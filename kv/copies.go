package kv

import (
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// copies holds a stopping replica's evidence that a peer has its log. A majority once had every committed entry, but
// those peers may have lost their data since, so only a peer that replies during the stop counts. A replica with a disk
// reports, acknowledges and sends only entries that it has synced.
type copies struct {
	call *rollCall
	// last is the end of the log when the stop began. Entries up to it may have been acknowledged although this replica
	// has not learned of their commit, or has lost the commit index in a restart.
	last uint64
	// shown is the highest index that each replica's Raft messages have shown it to have. Under load, a report alone
	// would always be outdated.
	shown map[uint64]uint64
}

// copyElections is how long a stopping replica waits for a peer to confirm its log, in election timeouts.
const copyElections = 2

// noteCopy records the evidence in a message that the Raft library has just processed, if this replica is stopping.
func (r *replica) noteCopy(m *pb.Message) {
	if r.departure == nil {
		return
	}
	shown, status := r.departure.copies.shown, r.raft.BasicStatus()
	switch from := m.GetFrom(); {
	case m.GetTerm() != status.GetTerm():
	case isFromLeader(m):
		shown[from] = max(shown[from], status.GetCommit())
	case m.GetType() == pb.MsgAppResp && !m.GetReject() && status.RaftState == raft.StateLeader:
		shown[from] = max(shown[from], m.GetIndex())
	}
}

// isCopied reports whether another member has every entry of this stopping replica that may have been acknowledged.
func (r *replica) isCopied() bool {
	k, log := &r.departure.copies, r.storage.log
	last := lastPosition(log).Index
	needed := max(r.raft.BasicStatus().GetCommit(), min(k.last, last))
	return slices.ContainsFunc(k.call.reports, func(p *report) bool {
		if p == nil || !p.legacy && len(p.membersAt(placeOf(p.ID))) == 0 {
			return false
		}
		// Two logs that have entries of the same term are equal up to the earlier of those entries.
		shared := positionAt(log, min(p.Last.Index, last))
		return max(p.Commit.Index, k.shown[p.ID]) >= needed || shared.Term == p.Last.Term && shared.Index >= needed
	})
}

// expectsCopy reports whether a peer may still confirm the log. Peers catch up only while there is a leader.
func (r *replica) expectsCopy() bool {
	since := r.departure.since
	if r.lead != raft.None {
		since = max(since, r.departure.copies.call.heardAt)
	}
	return r.ticks < since+copyElections*r.config.Election
}
