package kafka

import (
	"maps"
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/internal/spans"
)

// forwards numbers the messages from this node's clients, and forwards them to the owners of their keys. The number
// ensures that a message is appended only once, even if it is sent or attempted several times.
type forwards struct {
	by      string           // the name of this node's incarnation
	last    map[string]int64 // the last sequence number, by key
	pending *pendingRequests
	peers   *peers
}

func newForwards(by string, pending *pendingRequests, p *peers) *forwards {
	return &forwards{by: by, last: make(map[string]int64), pending: pending, peers: p}
}

// write is a client's message that is to be appended to a log.
type write struct {
	by    string // the incarnation of the node that received it from a client
	seq   int64  // its sequence number for that incarnation and its key
	value []byte
}

// number assigns a client's message the next sequence number of its key.
func (f *forwards) number(key string, value []byte) write {
	f.last[key]++
	return write{f.by, f.last[key], value}
}

// send forwards a message. It calls then with the reply's field "offset", or with an error, in which case the message
// may or may not have been appended.
func (f *forwards) send(
	c *actor.Context[message], to int, key string, w write, timeout time.Duration, then func(offset wire.Appender,
		err error),
) {
	q := f.pending.offset(c, timeout, then)
	f.peers.push(to, item{Type: itemAppend, ID: q.id, Key: key, Value: w.value, By: w.by, Seq: w.seq}.encode(), 0)
}

// reply replies to a message that a peer has forwarded. After an error, the message may or may not have been appended.
func (f *forwards) reply(to int, id, offset int64, err error) {
	reply := item{Type: itemAppended, ID: id, Offset: offset}
	if err != nil {
		reply = item{Type: itemUnsure, ID: id}
	}
	f.peers.push(to, reply.encode(), 0)
}

// receiveReply handles the owner's reply to a forwarded message.
func (f *forwards) receiveReply(s *item) {
	q := f.pending.byID[s.ID]
	switch {
	case q == nil: // the request has timed out
	case s.Type == itemAppended:
		q.deliver(0, []keyed{{s.Key, encodeInt(s.Offset)}}, nil)
	default:
		q.deliver(0, nil, actor.ErrTimeout)
	}
}

// forwarded holds the sequence numbers of the forwarded messages that have been appended, by key and by the incarnation
// that forwarded them.
type forwarded map[string]map[string]spans.Set

// add records the sequence number of an entry, or the range of an itemForwarded. It reports whether that is new.
func (f forwarded) add(s *item) bool {
	if s.By == "" || s.Type == itemPromise {
		return true
	}
	to := s.Seq + 1
	if s.Type == itemForwarded {
		to = s.Offset
	}
	of := f[s.Key]
	if of == nil {
		of = make(map[string]spans.Set)
		f[s.Key] = of
	}
	if of[s.By].Has(s.Seq) {
		return false
	}
	of[s.By] = of[s.By].Add(s.Seq, to)
	return true
}

// of returns the sequence numbers of a key as journal records.
func (f forwarded) of(key string) (records []item) {
	for _, by := range slices.Sorted(maps.Keys(f[key])) {
		for _, s := range f[key][by] {
			records = append(records, item{Type: itemForwarded, Key: key, By: by, Seq: s.From, Offset: s.To})
		}
	}
	return records
}
