package exchange

import (
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"eddy/internal/actorkit/describe"
	"eddy/internal/services/kv/internal/kvstore"
	"eddy/internal/services/kv/internal/raftid"
)

// Describe decodes the body for a trace.
func (b *Body) Describe(d *describe.Description) {
	messages := b.Whole()
	d.Encoded = len(messages) > 0 || b.Part != nil
	d.Each("messages", len(messages), func(i int) {
		if m := new(pb.Message); proto.Unmarshal(messages[i], m) == nil {
			describeMessage(d, m)
		} else {
			d.Add("[invalid] message")
		}
	})

	if p := b.Part; p != nil {
		d.Add("[part] of a message of {size} bytes, from byte {at}", p.Size, p.At)
	}
	if r := b.Report; r != nil {
		d.Add("[report]: term {term}, log up to index {index}, applied up to {applied}",
			r.Term, r.Last.Index, r.Commit.Index)
	}
	d.AddIf(b.Query != nil, "[query] for the receiver's term and log")
	d.AddIf(b.NotAMember, "the receiver is [excluded] from the members")
	d.AddIf(b.Diverged, "the sender's log has [diverged]")
	d.AddIf(b.Stopping, "the sender is [stopping]")
}

func nodeOf(id uint64) describe.Node { return describe.Node(raftid.NodeIndex(id)) }

func describeMessage(d *describe.Description, m *pb.Message) {
	term := m.GetTerm()
	index := m.GetIndex()
	vote := "vote"
	if m.GetType() == pb.MsgPreVote || m.GetType() == pb.MsgPreVoteResp {
		vote = "pre-vote"
	}

	switch m.GetType() {
	case pb.MsgVote, pb.MsgPreVote:
		d.Add("{type} in term {term}, with a log up to index {index}", vote+" request", term, index)
	case pb.MsgVoteResp, pb.MsgPreVoteResp:
		if m.GetReject() {
			vote = "no " + vote
		}
		d.Add("{type} for {candidate} in term {term}", vote, nodeOf(m.GetTo()), term)
	case pb.MsgApp:
		d.Add("{type} after index {index} in term {term}, commit {commit}", "append", index, term, m.GetCommit())
		describeEntries(d, m.GetEntries())
	case pb.MsgAppResp:
		d.AddIf(!m.GetReject(), "{type} up to index {index} in term {term}", "appended", index, term)
		d.AddIf(m.GetReject(), "{type} at index {index} in term {term}, try {hint}",
			"mismatch", index, term, m.GetRejectHint())
	case pb.MsgProp:
		d.Add("{type}:", "proposal")
		describeEntries(d, m.GetEntries())
	case pb.MsgHeartbeat:
		d.Add("{type} in term {term}, commit {commit}", "heartbeat", term, m.GetCommit())
	case pb.MsgHeartbeatResp:
		d.Add("{type} in term {term}", "heartbeat reply", term)
	case pb.MsgSnap:
		d.Add("{type} up to index {index} in term {term}", "snapshot", m.GetSnapshot().GetMetadata().GetIndex(), term)
		d.AddIf(OmittedBytes(m) > 0, "{size} bytes to download", OmittedBytes(m))
	case pb.MsgReadIndex:
		d.Add("{type}", "read index request")
	case pb.MsgReadIndexResp:
		d.Add("{type} {index}", "read index", index)
	case pb.MsgTimeoutNow:
		d.Add("{type} in term {term}", "transfer of leadership", term)
	default:
		d.Add("{type} in term {term}", m.GetType(), term)
	}
}

func describeEntries(d *describe.Description, entries []*pb.Entry) {
	d.Each("entries", len(entries), func(i int) {
		if entries[i].GetType() == pb.EntryNormal {
			kvstore.DescribeCommands(d, entries[i].GetData())
			return
		}

		change := new(pb.ConfChangeV2)
		_ = proto.Unmarshal(entries[i].GetData(), change) // an invalid entry shows no changes
		d.Add("change of [members]")
		d.Each("changes", len(change.GetChanges()), func(i int) {
			c := change.GetChanges()[i]
			d.Add("{op} {node}", changeNames[c.GetType()], nodeOf(c.GetNodeId()))
		})
	})
}

var changeNames = map[pb.ConfChangeType]string{
	pb.ConfChangeAddNode:        "add voter",
	pb.ConfChangeAddLearnerNode: "add learner",
	pb.ConfChangeRemoveNode:     "remove",
}
