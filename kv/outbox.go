package kv

import (
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// raftType is the type of the messages between replicas.
const raftType = "raft"

// raftBody is the body of a message between replicas. It carries the Raft library's messages for one peer, in order.
type raftBody struct {
	Messages [][]byte `json:"m,omitempty"`
	// Part is a fragment of a Raft message that is too long to be sent as one line.
	Part *part `json:"part,omitempty"`
	// Silence is how long the leader may stay idle after this message, in ticks beyond one heartbeat interval.
	Silence int `json:"silence,omitzero"`
	// ReplyNow is set if the leader is waiting for the reply. Otherwise the reply may be piggybacked on the next
	// message.
	ReplyNow bool `json:"reply_now,omitzero"`
	// Term is the sender's term. It is set only in messages that carry read index requests.
	Term uint64 `json:"term,omitzero"`
	// Migrated is set if the leader's log was imported from a database; see migrate.go.
	Migrated bool `json:"migrated,omitzero"`
	// NotAMember tells the receiver that it is not a member as of the entry Applied, which earlier releases omit; see
	// membership.
	NotAMember bool     `json:"not_a_member,omitzero"`
	Applied    position `json:"applied,omitzero"`
	// Query and Report are the request and the reply of a survey or a rollCall.
	Query  *query  `json:"query,omitempty"`
	Report *report `json:"report,omitempty"`
	// Source accompanies a snapshot, and identifies the sender's incarnation; see download.go. Earlier releases omit it.
	Source uint64 `json:"source,omitzero"`
	// Outline accompanies a request for a vote, and describes the candidate's whole log. Earlier releases omit it.
	Outline history `json:"outline,omitempty"`
	// Diverged tells a leader that the sender has withdrawn; see divergence.go.
	Diverged bool `json:"diverged,omitzero"`
	// Stopping tells a leader that the sender cannot be its successor; see departure.
	Stopping bool `json:"stopping,omitzero"`
}

// outbox holds messages to peers until they are due. All messages that are queued for a peer are sent together.
type outbox struct {
	bytesMax int // maximum size of a batch; a single Raft message may exceed it
	wholeMax int // Raft messages larger than this are split into parts of partSize bytes
	partSize int
	peers    []peerQueue
}

// peerQueue holds the messages that are queued for one peer.
type peerQueue struct {
	messages  []*pb.Message
	due       int  // tick at which the messages must be sent
	expedited bool // send the messages with the next flush, even if they are not due
	replyNow  bool // the sender is waiting for the replies
}

func newOutbox(peers, bytesMax int) outbox {
	return outbox{bytesMax: bytesMax, wholeMax: wholeBytesMax, partSize: partBytes, peers: make([]peerQueue, peers)}
}

// add queues a message that must be sent by the given tick. A heartbeat or heartbeat reply replaces any queued message
// of the same type.
func (o *outbox) add(m *pb.Message, due int) {
	place := placeOf(m.GetTo())
	if place < 0 || place >= len(o.peers) {
		return // the receiver belonged to an earlier cluster that had more nodes
	}
	q := &o.peers[place]
	if len(q.messages) == 0 || due < q.due {
		q.due = due
	}
	if k := m.GetType(); k == pb.MsgHeartbeat || k == pb.MsgHeartbeatResp {
		q.messages = slices.DeleteFunc(q.messages, func(o *pb.Message) bool { return o.GetType() == k && o.GetTo() == m.GetTo() })
	}
	q.messages = append(q.messages, m)
}

// expedite makes the next flush send the messages that are queued for a peer.
func (o *outbox) expedite(place int, replyNow bool) {
	if q := &o.peers[place]; len(q.messages) > 0 {
		q.expedited, q.replyNow = true, q.replyNow || replyNow
	}
}

func (o *outbox) clear() { clear(o.peers) }

// isDue reports whether any peer has queued messages that must be sent at the given tick.
func (o *outbox) isDue(tick int) bool {
	return slices.ContainsFunc(o.peers, func(q peerQueue) bool { return q.isDue(tick) })
}

func (q *peerQueue) isDue(tick int) bool {
	return len(q.messages) > 0 && (q.expedited || q.due <= tick)
}

// needsQuorum reports whether any queued message needs replies from a majority. That is the case for entries, and for
// heartbeats that confirm a read index.
func (q *peerQueue) needsQuorum() bool {
	return slices.ContainsFunc(q.messages, func(m *pb.Message) bool {
		return m.GetType() == pb.MsgApp && len(m.GetEntries()) > 0 || m.GetType() == pb.MsgHeartbeat && len(m.GetContext()) > 0
	})
}

// appends reports whether any queued message carries part of the log, or probes where the peer's log ends.
func (q *peerQueue) appends() bool {
	return slices.ContainsFunc(q.messages, func(m *pb.Message) bool { return m.GetType() == pb.MsgApp || m.GetType() == pb.MsgSnap })
}

// flush sends everything that is due, in as few messages as bytesMax allows. It calls header to create the header for
// each peer.
func (o *outbox) flush(tick int, header func(place int, q peerQueue) raftBody, send func(place int, body raftBody)) {
	for place, q := range o.peers {
		if !q.isDue(tick) {
			continue
		}
		o.peers[place] = peerQueue{}
		body, bytes := header(place, q), 0
		for _, m := range q.messages {
			encoded := marshal(m)
			long := len(encoded) > o.wholeMax
			if bytes > 0 && (long || bytes+len(encoded) > o.bytesMax) {
				send(place, body)
				body.Messages, bytes = nil, 0
			}
			if long {
				for _, p := range split(encoded, o.partSize) {
					body.Part = &p
					send(place, body)
				}
				body.Part = nil
				continue
			}
			body.Messages, bytes = append(body.Messages, encoded), bytes+len(encoded)
		}
		if len(body.Messages) > 0 {
			send(place, body)
		}
	}
}

func marshal(m proto.Message) []byte {
	encoded, err := proto.MarshalOptions{Deterministic: true}.Marshal(m)
	must("encode a Raft message", err)
	return encoded
}
