package recovery

import (
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"eddy/kv/internal/exchange"
	"eddy/kv/internal/membership"
	"eddy/kv/internal/raftlog"
)

// During an upgrade, some peers run a release that ignores queries, and that ignores requests to join if it has a disk.
// Plain Raft messages take their place.

// legacyQuery returns the Raft message that accompanies a query. It requests a pre-vote for the first term, which has
// no effect on the peer, and the rejection carries the peer's term. Peers that understand the query ignore it.
func legacyQuery(nonce, to uint64) []byte {
	return raftlog.Marshal(&pb.Message{
		Type: pb.MsgPreVote.Enum(),
		From: proto.Uint64(nonce),
		To:   proto.Uint64(to),
		Term: proto.Uint64(1),
	})
}

// legacyReport converts the reply to a legacyQuery. The peer's configuration is unknown, so the initial one stands in.
func (v *Machine) legacyReport(m *pb.Message) *exchange.Report {
	return &exchange.Report{
		Nonce:    m.GetTo(),
		ID:       m.GetFrom(),
		Term:     m.GetTerm(),
		History:  m.GetTerm() > 1,
		Voters:   v.initial,
		Changing: len(v.peers) > 2,
		Legacy:   true,
	}
}

// joinLegacy proposes this replica as a learner, if it is joining and m comes from a leader of an earlier release. That
// leader promotes the learner by itself.
func (v *Machine) joinLegacy(nodeIndex int, m *pb.Message) {
	p := v.survey.reports[nodeIndex]
	fromLegacyLeader := p != nil && p.Legacy && exchange.IsFromLeader(m)
	if v.phase != joining || v.replica.Members.IsMember(v.replica.ID) || !fromLegacyLeader {
		return
	}

	change := membership.ConfChange(pb.ConfChangeAddLearnerNode, v.replica.ID, nil)
	entry := &pb.Entry{Type: pb.EntryConfChangeV2.Enum(), Data: raftlog.Marshal(change)}
	v.do(Enqueue{&pb.Message{
		Type:    pb.MsgProp.Enum(),
		From:    proto.Uint64(v.replica.ID),
		To:      m.From,
		Entries: []*pb.Entry{entry},
	}})
}
