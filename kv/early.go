package kv

import (
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// finishEarly performs the parts of a Ready that do not depend on the entries that it saves, and returns the rest.
// Under load, nearly every Ready has new entries, so each step of a request would otherwise wait for a sync of later
// requests. The effect is the same as if the new entries had arrived just after a Ready that needed no sync.
func (r *replica) finishEarly(rd raft.Ready) raft.Ready {
	saved, _, err := r.storage.log.InitialState()
	must("read the in-memory log", err)
	if len(rd.Entries) == 0 || !raft.IsEmptySnap(rd.Snapshot) || saved.GetTerm() != r.term ||
		slices.ContainsFunc(rd.CommittedEntries, func(e *pb.Entry) bool { return e.GetType() != pb.EntryNormal }) {
		return rd
	}
	unsaved := rd.Entries[0].GetIndex()
	var later []*pb.Message
	for _, m := range rd.Messages {
		// The commit index is announced by an append without entries.
		announces := m.GetType() == pb.MsgApp && len(m.GetEntries()) == 0 && m.GetIndex() < unsaved
		if announces || m.GetType() == pb.MsgProp {
			r.enqueue(m)
		} else {
			later = append(later, m)
		}
	}
	rd.Messages = later
	for len(rd.CommittedEntries) > 0 && rd.CommittedEntries[0].GetIndex() < unsaved {
		r.apply(rd.CommittedEntries[0])
		rd.CommittedEntries = rd.CommittedEntries[1:]
	}
	if r.state.applied > saved.GetCommit() { // a snapshot must never be ahead of the commit index
		hard := &pb.HardState{Term: saved.Term, Vote: saved.Vote, Commit: proto.Uint64(r.state.applied)}
		must("record the commit index", r.storage.log.SetHardState(hard))
	}
	return rd
}
