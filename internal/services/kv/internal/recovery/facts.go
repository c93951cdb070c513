package recovery

import (
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/internal/services/kv/internal/exchange"
	"eddy/internal/services/kv/internal/membership"
	"eddy/internal/services/kv/internal/raftlog"
)

// Facts describes a replica at the time of a call. This package never modifies what it refers to. Its methods serve
// replicas without a disk too, which use queries and reports for roll calls.
type Facts struct {
	Ticks       int    // number of ticks since the replica started
	ID          uint64 // its raft ID
	Term        uint64
	Lead        uint64 // the leader's raft ID, or raft.None
	Leads       bool   // it is the leader
	Unavailable bool   // it is stopping, or its disk rejects writes

	Log     raftlog.Log
	History raftlog.History // identifies the committed part of the log
	Applied uint64          // index of the last entry applied
	Members *membership.State

	Unchecked bool // logs are not compared, because that would hide a deliberate bug from clients
}

// Query returns the message that carries q to the node of the given raft ID.
//
// The message also has a request for a pre-vote in the first term, which its receiver ignores. Omitting it would be
// safe, but would change the sizes and the traces of the messages in the run of every seed.
func (f Facts) Query(q exchange.Query, to uint64) exchange.Body {
	q.Outline = f.History.Outline(nil)
	q.Sample = raftlog.SampleOf(f.Log, f.History.Last().Index)
	preVote := &pb.Message{Type: pb.MsgPreVote.Enum(), From: new(q.Nonce), To: new(to), Term: new(uint64(1))}
	return exchange.Body{Query: &q, Messages: [][]byte{raftlog.Marshal(preVote)}}
}

// Report returns the reply to a query, without the fields that need a disk.
func (f Facts) Report(q *exchange.Query) *exchange.Report {
	p := &exchange.Report{
		Nonce:       q.Nonce,
		ID:          f.ID,
		Term:        f.Term,
		Leads:       f.Leads,
		History:     true,
		Last:        raftlog.LastPosition(f.Log),
		Commit:      raftlog.PositionAt(f.Log, f.Applied),
		Outline:     f.History.Outline(q.Outline),
		Voters:      f.Members.Conf.GetVoters(),
		Learners:    f.Members.Conf.GetLearners(),
		Unavailable: f.Unavailable,
	}

	p.Sample = raftlog.SampleOf(f.Log, min(q.Outline.Last().Index, p.Outline.Last().Index))
	p.Changing = f.Members.IsJoint() || f.hasUnappliedChange(p.Last.Index)
	return p
}

// hasUnappliedChange reports whether the log, which ends at the index last, has a configuration change that has not
// been applied.
func (f Facts) hasUnappliedChange(last uint64) bool {
	unapplied := raftlog.EntriesBetween(f.Log, f.Applied, last)
	return slices.ContainsFunc(unapplied, func(e *pb.Entry) bool { return e.GetType() != pb.EntryNormal })
}

// IsForeign reports whether a peer's log conflicts with the replica's committed entries.
func (f Facts) IsForeign(outline raftlog.History, s raftlog.Sample) bool {
	return !f.Unchecked && (f.History.Excludes(outline...) || s.DiffersFrom(f.Log, f.History.Last().Index))
}
