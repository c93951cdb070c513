package kafka

import (
	"maps"
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/internal/spans"
)

// forwards owns the numbers of the messages that clients of this node sent, and forwards messages to the owners of
// their keys. A number makes sure that a message is appended once, though it may be sent or tried several times.
type forwards struct {
	by      string           // this incarnation of the node
	last    map[string]int64 // number by key
	pending *pendingRequests
	peers   *peers
}

func newForwards(by string, pending *pendingRequests, p *peers) *forwards {
	return &forwards{by: by, last: make(map[string]int64), pending: pending, peers: p}
}

// write is a client's message that is to be appended to a log.
type write struct {
	by    string // the incarnation of the node that received it from a client
	seq   int64  // its number among those of by and its key
	value []byte
}

// number gives a client's message the next number of its key.
func (f *forwards) number(key string, value []byte) write {
	f.last[key]++
	return write{f.by, f.last[key], value}
}

// send forwards a message. It calls then with the field "offset", or with an error that leaves open whether the message
// was appended.
func (f *forwards) send(c *actor.Context[message], to int, key string, w write, within time.Duration, then func(offset wire.Appender, err error)) {
	q := f.pending.offset(c, within, then)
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
	case q == nil: // too late
	case s.Type == itemAppended:
		q.arrive(0, []keyed{{s.Key, encodeInt(s.Offset)}}, nil)
	default:
		q.arrive(0, nil, actor.ErrTimeout)
	}
}

// forwarded are the numbers of forwarded messages that have an offset, by key and by the incarnation that forwarded
// them.
type forwarded map[string]map[string]spans.Set

// add notes the number of an entry, or the numbers of an itemForwarded. It reports whether they are new.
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

// of returns the numbers of a key as records of a journal.
func (f forwarded) of(key string) (records []item) {
	for _, by := range slices.Sorted(maps.Keys(f[key])) {
		for _, s := range f[key][by] {
			records = append(records, item{Type: itemForwarded, Key: key, By: by, Seq: s.From, Offset: s.To})
		}
	}
	return records
}
