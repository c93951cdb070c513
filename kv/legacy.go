package kv

import (
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// During an upgrade, some peers run a release that ignores queries, and that ignores requests to join if it has a disk.
// Plain Raft messages take their place.

// legacyQuery returns the Raft message that accompanies a query. It requests a pre-vote for the first term, which has
// no effect on the peer, and the rejection carries the peer's term. Peers that understand the query ignore it.
func legacyQuery(nonce, to uint64) []byte {
	return marshal(&pb.Message{Type: pb.MsgPreVote.Enum(), From: proto.Uint64(nonce), To: proto.Uint64(to), Term: proto.Uint64(1)})
}

// legacyReport converts the reply to a legacyQuery. The peer's configuration is unknown, so the initial one stands in.
func (v *recovery) legacyReport(m *pb.Message) *report {
	return &report{
		Nonce: m.GetTo(), ID: m.GetFrom(), Term: m.GetTerm(), History: m.GetTerm() > 1,
		Voters: v.initial, Changing: len(v.peers) > 2, legacy: true,
	}
}

// joinLegacy proposes this replica as a learner, if it is joining and m comes from a leader of an earlier release. That
// leader promotes the learner by itself.
func (r *replica) joinLegacy(place int, m *pb.Message) {
	p := r.recovery.survey.reports[place]
	if r.recovery.phase != joining || r.members.isMember(r.id) || p == nil || !p.legacy || !isFromLeader(m) {
		return
	}
	entry := &pb.Entry{Type: pb.EntryConfChangeV2.Enum(), Data: marshal(confChange(pb.ConfChangeAddLearnerNode, r.id, nil))}
	r.outbox.add(&pb.Message{Type: pb.MsgProp.Enum(), From: proto.Uint64(r.id), To: m.From, Entries: []*pb.Entry{entry}}, r.ticks)
}
