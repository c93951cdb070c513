package kafka

import (
	"errors"
	"maps"
	"slices"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/peer/spans"
	"eddy/internal/text/jsontext"
)

// forwarder numbers the messages from this node's clients, and forwards them to the owners of their keys. The number
// ensures that a message is appended only once, even if it is sent or attempted several times.
type forwarder struct {
	incarnation string           // name of this node's incarnation
	lastSeq     map[string]int64 // the last sequence number, by key
	pending     *pendingRequests
	peers       *peers
}

func newForwarder(incarnation string, pending *pendingRequests, p *peers) *forwarder {
	return &forwarder{incarnation: incarnation, lastSeq: make(map[string]int64), pending: pending, peers: p}
}

// write is a client's message that is to be appended to a log.
type write struct {
	by    string // the incarnation of the node that received it from a client
	seq   int64  // sequence number, counted per incarnation and key
	value []byte
}

// newWrite assigns a client's message the next sequence number of its key.
func (f *forwarder) newWrite(key string, value []byte) write {
	f.lastSeq[key]++
	return write{f.incarnation, f.lastSeq[key], value}
}

// send forwards a message. It calls done with the "offset" field of the reply, or with an error. After an error, the
// message may or may not have been appended.
func (f *forwarder) send(
	c *actor.Context[message], to int, key string, w write, timeout time.Duration,
	done func(offset wire.Appender, err error),
) {
	q := f.pending.awaitOffset(c, timeout, done)
	f.peers.push(to, item{Type: itemAppend, ID: q.id, Key: key, Value: w.value, By: w.by, Seq: w.seq}.encode(), 0)
}

// reply sends a peer the result of a message that it forwarded. After an error, the message may or may not have been
// appended.
func (f *forwarder) reply(to int, id, offset int64, err error) {
	reply := item{Type: itemAppended, ID: id, Offset: offset}
	if err != nil {
		reply = item{Type: itemIndefinite, ID: id}
		if coded, ok := errors.AsType[*node.Error](err); ok {
			reply.Value = jsontext.AppendString(nil, coded.Text)
		}
	}
	f.peers.push(to, reply.encode(), 0)
}

// receiveReply handles the owner's reply to a forwarded message.
func (f *forwarder) receiveReply(s *item) {
	q := f.pending.byID[s.ID]
	switch {
	case q == nil: // the request has timed out
	case s.Type == itemAppended:
		q.deliver(0, []keyValue{{s.Key, encodeInt(s.Offset)}}, nil)
	case s.Value != nil:
		// The error stays indefinite, because an earlier incarnation of the owner may have appended the message.
		q.deliver(0, nil, node.Errorf(maelstrom.Timeout, "the owner of the key failed to append the message: %s", s.Value))
	default:
		q.deliver(0, nil, actor.ErrTimeout)
	}
}

// forwardedSeqs holds the sequence numbers of the forwarded messages that have been appended, by key and by the
// incarnation that forwarded them.
type forwardedSeqs map[string]map[string]spans.Set

// add records the sequence number of an entry, or the range of an itemForwarded. It returns false if the number was
// already recorded.
func (f forwardedSeqs) add(s *item) bool {
	if s.By == "" || s.Type == itemPromise {
		return true
	}
	to := s.Seq + 1
	if s.Type == itemForwarded {
		to = s.Offset
	}
	byIncarnation := f[s.Key]
	if byIncarnation == nil {
		byIncarnation = make(map[string]spans.Set)
		f[s.Key] = byIncarnation
	}
	if byIncarnation[s.By].Has(s.Seq) {
		return false
	}
	byIncarnation[s.By] = byIncarnation[s.By].Add(s.Seq, to)
	return true
}

// records returns the sequence numbers of a key as journal records.
func (f forwardedSeqs) records(key string) (records []item) {
	for _, by := range slices.Sorted(maps.Keys(f[key])) {
		for _, s := range f[key][by] {
			records = append(records, item{Type: itemForwarded, Key: key, By: by, Seq: s.From, Offset: s.To})
		}
	}
	return records
}
