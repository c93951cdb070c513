package kafka

import (
	"time"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/internal/link"
)

// pendingRequests holds the requests whose replies wait for lin-kv or another node.
type pendingRequests struct {
	lastID int64 // starts at random, so that no reply to an earlier incarnation matches
	byID   map[int64]*pending
}

// pending is a request that waits for the parts of its reply.
type pending struct {
	table   *pendingRequests
	id      int64
	missing int       // the number of parts that have not arrived
	pairs   [][]keyed // by part
	err     error     // the error of the first part that failed
	timer   actor.Timer
	done    func(pairs []keyed, err error) // nil once it has been called
}

// timerRequest fires when the pending request with this ID times out.
type timerRequest struct{ id int64 }

func newPendingRequests(c *actor.Context[message]) *pendingRequests {
	return &pendingRequests{lastID: 1 + c.Rand().Int64N(link.IncarnationMax), byID: make(map[int64]*pending)}
}

// expire handles a timerRequest.
func (p *pendingRequests) expire(id int64) {
	if q := p.byID[id]; q != nil {
		q.finish(actor.ErrTimeout)
	}
}

// gather waits for a number of parts, and calls done once: with all parts in order or, after the timeout, with those
// that have arrived and [actor.ErrTimeout].
func (p *pendingRequests) gather(
	c *actor.Context[message], parts int, timeout time.Duration, done func([]keyed, error),
) *pending {
	p.lastID++
	q := &pending{table: p, id: p.lastID, missing: parts, pairs: make([][]keyed, parts), done: done}
	if parts == 0 {
		done(nil, nil)
		return q
	}
	p.byID[q.id] = q
	q.timer = c.After(timeout, timerRequest{q.id})
	return q
}

// offset waits for the offset of a message, and calls then with the field "offset" or an error.
func (p *pendingRequests) offset(
	c *actor.Context[message], timeout time.Duration, then func(offset wire.Appender, err error),
) *pending {
	return p.gather(c, 1, timeout, func(pairs []keyed, err error) {
		if err != nil {
			then(nil, err)
			return
		}
		then(append(wire.Encoded(`"offset":`), pairs[0].value...), nil)
	})
}

func (q *pending) deliver(index int, pairs []keyed, err error) {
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

// part returns a function that delivers a key's offset as a part of the reply. A negative offset stands for none.
func (q *pending) part(index int, key string) func(offset int64, err error) {
	return func(offset int64, err error) {
		if err != nil || offset < 0 {
			q.deliver(index, nil, err)
			return
		}
		q.deliver(index, []keyed{{key, encodeInt(offset)}}, nil)
	}
}

func (q *pending) finish(err error) {
	delete(q.table.byID, q.id)
	q.timer.Cancel()
	var all []keyed
	for _, pairs := range q.pairs {
		all = append(all, pairs...)
	}
	done := q.done
	q.done = nil
	done(all, err)
}

// How long a client's request may wait. A client gives up after 5 s, and a later reply would break the protocol.
const (
	requestTimeout = 4500 * time.Millisecond
	pollTimeout    = time.Second // after this, a poll returns the parts that have arrived
)

// share returns each key's equal share of a poll's limits.
func (c Config) share(keys int) budget {
	return budget{max(1, c.PollCount/max(keys, 1)), max(1, c.PollBytes/max(keys, 1))}
}
