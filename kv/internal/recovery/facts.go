package recovery

import (
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/kv/internal/exchange"
	"eddy/kv/internal/membership"
	"eddy/kv/internal/raftlog"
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

// Query returns the message that carries q to the node of the given raft ID. Only a peer that needs the legacyQuery
// must have that ID.
func (f Facts) Query(q exchange.Query, to uint64) exchange.Body {
	q.Outline, q.Sample = f.History.Outline(nil), raftlog.SampleOf(f.Log, f.History.Last().Index)
	return exchange.Body{Query: &q, Messages: [][]byte{legacyQuery(q.Nonce, to)}}
}

// Report returns the reply to a query, without the fields that need a disk.
func (f Facts) Report(q *exchange.Query) *exchange.Report {
	p := &exchange.Report{Nonce: q.Nonce, ID: f.ID, History: true}
	p.Term, p.Leads, p.Unavailable = f.Term, f.Leads, f.Unavailable
	p.Last, p.Commit = raftlog.LastPosition(f.Log), raftlog.PositionAt(f.Log, f.Applied)
	p.Outline = f.History.Outline(q.Outline)
	p.Sample = raftlog.SampleOf(f.Log, min(q.Outline.Last().Index, p.Outline.Last().Index))
	p.Voters, p.Learners = f.Members.Conf.GetVoters(), f.Members.Conf.GetLearners()
	p.Changing = f.Members.IsJoint() || slices.ContainsFunc(raftlog.EntriesBetween(f.Log, f.Applied, p.Last.Index), func(e *pb.Entry) bool {
		return e.GetType() != pb.EntryNormal
	})
	return p
}

// IsForeign reports whether a peer's log conflicts with the replica's committed entries.
func (f Facts) IsForeign(outline raftlog.History, s raftlog.Sample) bool {
	return !f.Unchecked && (f.History.Excludes(outline...) || s.DiffersFrom(f.Log, f.History.Last().Index))
}
