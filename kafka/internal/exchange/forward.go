package exchange

import (
	"errors"
	"fmt"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/kafka/internal/mailbox"
	"eddy/kafka/internal/pending"
)

// The types of the items that forward a message.
const (
	// ItemAppend asks the receiver to append Value to the log of Key, and to call [Forwarder.Reply].
	ItemAppend     = "append"
	itemAppended   = "appended" // the message was appended at Offset
	itemIndefinite = "unsure"   // the message may or may not have been appended; Value is the reason
)

// ownerStopping is the Offset of an itemIndefinite whose sender has rejected the message because it is stopping.
const ownerStopping = 1

var errOwnerStopping = node.Errorf(maelstrom.TemporarilyUnavailable,
	"the owner of the key is stopping: try again when it is back")

// Forwarder numbers the messages from this node's clients, and forwards them to the owners of their keys. The number
// ensures that a message is appended only once, even if it is sent or attempted several times.
type Forwarder struct {
	incarnation string           // name of this node's incarnation
	lastSeq     map[string]int64 // the last sequence number, by key
	pending     *pending.Table
	peers       *Peers
}

// NewForwarder returns a Forwarder whose messages wait for their replies in requests.
func NewForwarder(p *Peers, requests *pending.Table) *Forwarder {
	name := fmt.Sprintf("%s-%x", p.node.ID(), p.incarnation)
	return &Forwarder{incarnation: name, lastSeq: make(map[string]int64), pending: requests, peers: p}
}

// Incarnation returns the name of this node's incarnation in logs and journals.
func (f *Forwarder) Incarnation() string { return f.incarnation }

// Write is a client's message that is to be appended to a log.
type Write struct {
	By    string // the incarnation of the node that received it from a client
	Seq   int64  // sequence number, counted per incarnation and key
	Value []byte
}

// NewWrite assigns a client's message the next sequence number of its key.
func (f *Forwarder) NewWrite(key string, value []byte) Write {
	f.lastSeq[key]++
	return Write{f.incarnation, f.lastSeq[key], value}
}

// Send forwards a message. It calls done with the "offset" field of the reply, or with an error. After an error other
// than 11, the message may or may not have been appended.
func (f *Forwarder) Send(
	c *mailbox.Context, to int, m mailbox.Send, w Write, timeout time.Duration,
	done func(offset wire.Appender, err error),
) {
	// If the owner's incarnation is unknown, several of its incarnations may receive the message.
	addressed := f.peers.all[to].incarnation != 0
	q := f.pending.AwaitOffset(c, m, timeout, func(offset wire.Appender, err error) {
		if err == errOwnerStopping && !addressed {
			err = node.Errorf(maelstrom.Timeout, "%s", errOwnerStopping.Text)
		}
		done(offset, err)
	})

	request := Item{Type: ItemAppend, ID: q.ID(), Key: m.Body.Key, Value: w.Value, By: w.By, Seq: w.Seq}
	f.peers.Push(to, request.Encode(), 0)
}

// Reply sends a peer the result of a message that it forwarded. After an error, the message may or may not have been
// appended.
func (f *Forwarder) Reply(to int, id, offset int64, err error) {
	reply := Item{Type: itemAppended, ID: id, Offset: offset}
	if err != nil {
		reply = Item{Type: itemIndefinite, ID: id}
		if coded, ok := errors.AsType[*node.Error](err); ok {
			reply.Value = jsontext.AppendString(nil, coded.Text)
		}
	}
	f.peers.Push(to, reply.Encode(), 0)
}

// Reject replies to a forwarded message that this node does not append because it is stopping.
func (f *Forwarder) Reject(to int, id int64) {
	reply := Item{Type: itemIndefinite, ID: id, Offset: ownerStopping, Value: wire.Raw(`"it is stopping"`)}
	f.peers.Push(to, reply.Encode(), 0)
}

// ReceiveReply handles the owner's reply to a forwarded message. It ignores all other items.
func (f *Forwarder) ReceiveReply(s *Item) {
	if s.Type != itemAppended && s.Type != itemIndefinite {
		return
	}

	q := f.pending.Find(s.ID)
	switch {
	case q == nil: // the request has timed out
	case s.Type == itemAppended:
		q.Deliver(0, []mailbox.KeyValue{mailbox.KeyOffset(s.Key, s.Offset)}, nil)
	case s.Offset == ownerStopping:
		q.Deliver(0, nil, errOwnerStopping)
	case s.Value != nil:
		// The error stays indefinite, because an earlier incarnation of the owner may have appended the message.
		err := node.Errorf(maelstrom.Timeout, "the owner of the key failed to append the message: %s", s.Value)
		q.Deliver(0, nil, err)
	default:
		q.Deliver(0, nil, actor.ErrTimeout)
	}
}
