package kafka

import (
	"time"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/internal/peer/link"
	"eddy/kafka/internal/protocol"
)

// pendingRequests holds the requests whose replies wait for lin-kv or another node.
type pendingRequests struct {
	lastID int64 // starts at a random value, so that no reply to an earlier incarnation matches
	byID   map[int64]*pendingRequest
}

// pendingRequest is a request that waits for the parts of its reply.
type pendingRequest struct {
	table   *pendingRequests // the table that holds this request
	id      int64
	missing int          // the number of parts that have not arrived
	pairs   [][]keyValue // the parts that have arrived, by index
	err     error        // the error of the first part that failed
	timer   actor.Timer
	done    func(pairs []keyValue, err error) // nil once it has been called
}

// timerRequest is a timer message. It signals that the pending request with this ID has timed out.
type timerRequest struct{ id int64 }

func newPendingRequests(c *actor.Context[message]) *pendingRequests {
	return &pendingRequests{lastID: 1 + c.Rand().Int64N(link.IncarnationMax), byID: make(map[int64]*pendingRequest)}
}

// expire handles a timerRequest.
func (p *pendingRequests) expire(id int64) {
	if q := p.byID[id]; q != nil {
		q.finish(actor.ErrTimeout)
	}
}

// gather registers a request whose reply has the given number of parts. It calls done once: with all parts in order or,
// after the timeout, with those that have arrived and [actor.ErrTimeout].
func (p *pendingRequests) gather(
	c *actor.Context[message], parts int, timeout time.Duration, done func([]keyValue, error),
) *pendingRequest {
	p.lastID++
	q := &pendingRequest{table: p, id: p.lastID, missing: parts, pairs: make([][]keyValue, parts), done: done}
	if parts == 0 {
		done(nil, nil)
		return q
	}
	p.byID[q.id] = q
	q.timer = c.After(timeout, timerRequest{q.id})
	return q
}

// awaitOffset registers a request that waits for the offset of a message. It calls done with the "offset" field of the
// reply, or with an error.
func (p *pendingRequests) awaitOffset(
	c *actor.Context[message], timeout time.Duration, done func(offset wire.Appender, err error),
) *pendingRequest {
	return p.gather(c, 1, timeout, func(pairs []keyValue, err error) {
		if err != nil {
			done(nil, err)
			return
		}
		done(append(wire.Encoded(`"offset":`), pairs[0].value...), nil)
	})
}

// deliver records one part of the reply, and finishes the request if no other part is missing.
func (q *pendingRequest) deliver(index int, pairs []keyValue, err error) {
	if q.done == nil {
		return // the request has timed out
	}
	q.pairs[index] = pairs
	if q.err == nil {
		q.err = err
	}
	if q.missing--; q.missing == 0 {
		q.finish(q.err)
	}
}

// part returns a function that delivers a key's offset as a part of the reply. A negative offset omits the key from the
// reply.
func (q *pendingRequest) part(index int, key string) func(offset int64, err error) {
	return func(offset int64, err error) {
		if err != nil || offset < 0 {
			q.deliver(index, nil, err)
			return
		}
		q.deliver(index, []keyValue{{key, encodeInt(offset)}}, nil)
	}
}

// finish removes the request from its table and calls q.done with the parts that have arrived.
func (q *pendingRequest) finish(err error) {
	delete(q.table.byID, q.id)
	q.timer.Cancel()
	var all []keyValue
	for _, pairs := range q.pairs {
		all = append(all, pairs...)
	}
	done := q.done
	q.done = nil
	done(all, err)
}

// These timeouts limit how long a client's request may wait. A client gives up after 5 s, and a later reply would break
// the protocol.
const (
	requestTimeout = 4500 * time.Millisecond
	pollTimeout    = time.Second // after this, a poll returns the parts that have arrived
)

// pollBudget returns each key's equal share of a poll's limits.
func (c Config) pollBudget(keys int) budget {
	return budget{protocol.Share(c.PollCount, keys), protocol.Share(c.PollBytes, keys)}
}
