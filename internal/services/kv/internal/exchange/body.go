// Package exchange defines the messages between replicas. Nodes of different releases share a cluster during an
// upgrade, so a field must keep its JSON name and its meaning, and a new field must be optional.
package exchange

import (
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/internal/services/kv/internal/raftlog"
)

// Type is the type of the messages between replicas.
const Type = "raft"

// Body is the body of a message between replicas. It carries the Raft library's messages for one peer, in order.
type Body struct {
	Messages [][]byte `json:"m,omitempty"`
	// Part is a fragment of a Raft message that is too long to be sent as one line.
	Part *Part `json:"part,omitempty"`
	// Downloads is set if the sender can download the snapshot of a key-value store. A leader of the release
	// 8b367bfe sends the whole snapshot to a follower that omits it.
	Downloads bool `json:"downloads,omitzero"`
	// Head is the Raft message of such a snapshot, without its data; see [OmittedBytes].
	Head []byte `json:"head,omitempty"`
	// Silence is how long the leader may stay idle after this message, in ticks beyond one heartbeat interval.
	Silence int `json:"silence,omitzero"`
	// ReplyNow is set if the leader is waiting for the reply. Otherwise the reply may be piggybacked on the next
	// message.
	ReplyNow bool `json:"reply_now,omitzero"`
	// Term is the sender's term. It is set only in messages that carry read index requests.
	Term uint64 `json:"term,omitzero"`
	// Migrated is set if the leader's log was imported from a database.
	Migrated bool `json:"migrated,omitzero"`
	// NotAMember tells the receiver that it is not a member as of the entry Applied.
	NotAMember bool             `json:"not_a_member,omitzero"`
	Applied    raftlog.Position `json:"applied,omitzero"`
	// Query and Report are the request and the reply of a survey or a roll call.
	Query  *Query  `json:"query,omitempty"`
	Report *Report `json:"report,omitempty"`
	// Source accompanies a snapshot, and identifies the sender's incarnation.
	Source uint64 `json:"source,omitzero"`
	// Outline accompanies a request for a vote, and describes the candidate's whole log.
	Outline raftlog.History `json:"outline,omitempty"`
	// Diverged tells a leader that the sender has withdrawn, because it has another history.
	Diverged bool `json:"diverged,omitzero"`
	// Stopping tells a leader that the sender cannot be its successor.
	Stopping bool `json:"stopping,omitzero"`
}

// Whole returns the encoded Raft messages in b, apart from a fragment.
func (b *Body) Whole() [][]byte {
	if len(b.Head) == 0 {
		return b.Messages
	}
	return append(slices.Clip(b.Messages), b.Head)
}

// OmittedBytes returns the size of the data that the receiver of the message in [Body.Head] must download, and 0 for
// any other message. The size is in the field Index, which the Raft library does not use in a snapshot.
func OmittedBytes(m *pb.Message) uint64 {
	if m.GetType() != pb.MsgSnap {
		return 0
	}
	return m.GetIndex()
}

// IsFromLeader reports whether m is an append, a snapshot or a heartbeat.
func IsFromLeader(m *pb.Message) bool {
	k := m.GetType()
	return k == pb.MsgApp || k == pb.MsgSnap || k == pb.MsgHeartbeat
}
