package kv

import (
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/internal/services/kv/internal/exchange"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/raftlog"
)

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
	return outbox{
		bytesMax: bytesMax,
		wholeMax: exchange.WholeBytesMax,
		partSize: exchange.PartBytes,
		peers:    make([]peerQueue, peers),
	}
}

// add queues a message that must be sent by the given tick. A heartbeat or heartbeat reply replaces any queued message
// of the same type.
func (o *outbox) add(m *pb.Message, due int) {
	nodeIndex := raftid.NodeIndex(m.GetTo())
	if nodeIndex < 0 || nodeIndex >= len(o.peers) {
		return // the receiver belonged to an earlier cluster that had more nodes
	}

	q := &o.peers[nodeIndex]
	if len(q.messages) == 0 || due < q.due {
		q.due = due
	}
	if kind := m.GetType(); kind == pb.MsgHeartbeat || kind == pb.MsgHeartbeatResp {
		q.messages = slices.DeleteFunc(q.messages, func(queued *pb.Message) bool {
			return queued.GetType() == kind && queued.GetTo() == m.GetTo()
		})
	}
	q.messages = append(q.messages, m)
}

// expedite makes the next flush send the messages that are queued for a peer.
func (o *outbox) expedite(nodeIndex int, replyNow bool) {
	if q := &o.peers[nodeIndex]; len(q.messages) > 0 {
		q.expedited = true
		q.replyNow = q.replyNow || replyNow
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
		hasEntries := m.GetType() == pb.MsgApp && len(m.GetEntries()) > 0
		confirmsRead := m.GetType() == pb.MsgHeartbeat && len(m.GetContext()) > 0
		return hasEntries || confirmsRead
	})
}

// appends reports whether any queued message carries part of the log, or probes where the peer's log ends.
func (q *peerQueue) appends() bool {
	return slices.ContainsFunc(q.messages, func(m *pb.Message) bool {
		return m.GetType() == pb.MsgApp || m.GetType() == pb.MsgSnap
	})
}

// flush sends everything that is due, in as few messages as bytesMax allows. It calls header to create the header for
// each peer.
func (o *outbox) flush(
	tick int, header func(nodeIndex int, q peerQueue) exchange.Body, send func(nodeIndex int, body exchange.Body),
) {
	for nodeIndex, q := range o.peers {
		if q.isDue(tick) {
			o.peers[nodeIndex] = peerQueue{}
			o.sendBatches(nodeIndex, header(nodeIndex, q), q.messages, send)
		}
	}
}

// sendBatches sends messages to one peer, in batches that all have the header in body. The head of a snapshot is sent
// alone, and so is each part of a long message.
func (o *outbox) sendBatches(nodeIndex int, body exchange.Body, messages []*pb.Message, send func(int, exchange.Body)) {
	bytes := 0
	for _, m := range messages {
		encoded := raftlog.Marshal(m)
		isHead := omitsData(m)
		isLong := len(encoded) > o.wholeMax
		endsBatch := isHead || isLong || bytes+len(encoded) > o.bytesMax
		if bytes > 0 && endsBatch {
			send(nodeIndex, body)
			body.Messages = nil
			bytes = 0
		}

		switch {
		case isHead:
			body.Head = encoded
			send(nodeIndex, body)
			body.Head = nil
		case isLong:
			for _, p := range exchange.Split(encoded, o.partSize) {
				body.Part = &p
				send(nodeIndex, body)
			}
			body.Part = nil
		default:
			body.Messages = append(body.Messages, encoded)
			bytes += len(encoded)
		}
	}

	if len(body.Messages) > 0 {
		send(nodeIndex, body)
	}
}
