// Package pending owns the broker's requests whose replies wait for lin-kv or another node. It collects the parts of
// each reply, and finishes every request exactly once, at the latest when it times out.
package pending

import (
	"maps"
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/internal/servicekit/deadline"
	"eddy/internal/servicekit/link"
	"eddy/kafka/internal/mailbox"
)

// Table holds the waiting requests. It belongs to the broker.
type Table struct {
	lastID int64 // starts at a random value, so that no reply to an earlier incarnation matches
	byID   map[int64]*Request
	alarm  deadline.Alarm `eddy:"-"`
}

// Request is a request that waits for the parts of its reply.
type Request struct {
	table   *Table // the table that holds this request
	id      int64
	client  any                  // the client's request, only for --state, which cannot look into done
	missing int                  // the number of parts that have not arrived
	pairs   [][]mailbox.KeyValue // the parts that have arrived, by index
	err     error                // the error of the first part that failed
	expires time.Duration
	done    func(pairs []mailbox.KeyValue, err error) // nil once it has been called
}

// Timeout is a timer message. It signals that the earliest timeout of a request has passed. One message serves all
// requests that are due, so that a slow broker fails them in time.
type Timeout struct{}

// MessageType implements [actor.MessageTyper].
func (Timeout) MessageType() string { return "kafka.timerRequest" }
func (Timeout) ForBroker()          {}

// View describes the message in traces.
func (Timeout) View() string { return "a waiting request may have timed out" }

// NewTable returns an empty table.
func NewTable(c *mailbox.Context) *Table {
	return &Table{lastID: 1 + c.Rand().Int64N(link.IncarnationMax), byID: make(map[int64]*Request)}
}

// Expire finishes the requests that have timed out. The broker calls it for each message.
func (p *Table) Expire(c *mailbox.Context) {
	if !deadline.IsDue(c, &p.alarm) {
		return
	}

	due := p.alarm.Rang(c.Elapsed())
	for _, id := range slices.Sorted(maps.Keys(p.byID)) {
		switch q := p.byID[id]; {
		case q == nil: // The end of an earlier request has finished it.
		case q.expires <= due:
			q.finish(actor.ErrTimeout)
		default:
			deadline.Set[mailbox.Message](c, &p.alarm, q.expires, Timeout{})
		}
	}
}

// Len returns the number of waiting requests.
func (p *Table) Len() int { return len(p.byID) }

// Find returns the waiting request with an ID, or nil.
func (p *Table) Find(id int64) *Request { return p.byID[id] }

// Gather registers a client's request whose reply has the given number of parts. It calls done once: with all parts in
// order or, after the timeout, with those that have arrived and [actor.ErrTimeout].
func (p *Table) Gather(
	c *mailbox.Context, client any, parts int, timeout time.Duration, done func([]mailbox.KeyValue, error),
) *Request {
	p.lastID++
	pairs := make([][]mailbox.KeyValue, parts)
	q := &Request{table: p, id: p.lastID, client: client, missing: parts, pairs: pairs, done: done}
	if parts == 0 {
		done(nil, nil)
		return q
	}

	p.byID[q.id] = q
	q.expires = c.Elapsed() + timeout
	deadline.Set[mailbox.Message](c, &p.alarm, q.expires, Timeout{})
	return q
}

// AwaitOffset registers a request that waits for the offset of a message. It calls done with the "offset" field of the
// reply, or with an error.
func (p *Table) AwaitOffset(
	c *mailbox.Context, client mailbox.Send, timeout time.Duration, done func(offset wire.Appender, err error),
) *Request {
	return p.Gather(c, client, 1, timeout, func(pairs []mailbox.KeyValue, err error) {
		if err != nil {
			done(nil, err)
			return
		}
		done(append(wire.Encoded(`"offset":`), pairs[0].Value...), nil)
	})
}

// ID identifies the request in messages to other nodes.
func (q *Request) ID() int64 { return q.id }

// Deliver records one part of the reply, and finishes the request if no other part is missing.
func (q *Request) Deliver(index int, pairs []mailbox.KeyValue, err error) {
	if q.done == nil {
		return // the request has timed out
	}

	q.pairs[index] = pairs
	if q.err == nil {
		q.err = err
	}

	q.missing--
	if q.missing == 0 {
		q.finish(q.err)
	}
}

// Part returns a function that delivers a key's offset as a part of the reply. A negative offset omits the key from the
// reply.
func (q *Request) Part(index int, key string) func(offset int64, err error) {
	return func(offset int64, err error) {
		if err != nil || offset < 0 {
			q.Deliver(index, nil, err)
			return
		}
		q.Deliver(index, []mailbox.KeyValue{mailbox.KeyOffset(key, offset)}, nil)
	}
}

// finish removes the request from its table and calls q.done with the parts that have arrived.
func (q *Request) finish(err error) {
	delete(q.table.byID, q.id)
	if q.table.Len() == 0 {
		q.table.alarm.Stop()
	}

	var all []mailbox.KeyValue
	for _, pairs := range q.pairs {
		all = append(all, pairs...)
	}

	done := q.done
	q.done = nil
	done(all, err)
}
