package kafka

import (
	"time"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/internal/link"
)

// pendingRequests owns the requests whose replies wait for lin-kv or another node.
type pendingRequests struct {
	lastID int64 // begins at random, so that no reply to an earlier incarnation fits
	byID   map[int64]*pending
}

// pending is a request that waits for the parts of its reply.
type pending struct {
	in     *pendingRequests
	id     int64
	left   int
	pairs  [][]keyed // by part
	err    error     // the first part's that failed
	timer  actor.Timer
	answer func(pairs []keyed, err error) // nil after its call
}

// timerRequest: a request has waited long enough.
type timerRequest struct{ id int64 }

func newPendingRequests(c *actor.Context[message]) *pendingRequests {
	return &pendingRequests{lastID: 1 + c.Rand().Int64N(link.IncarnationMax), byID: make(map[int64]*pending)}
}

// expire handles a timerRequest.
func (p *pendingRequests) expire(id int64) {
	if q := p.byID[id]; q != nil {
		q.close(actor.ErrTimeout)
	}
}

// gather waits for a number of parts and calls answer once: with all parts in their order or, after within, with those
// that came and [actor.ErrTimeout].
func (p *pendingRequests) gather(c *actor.Context[message], parts int, within time.Duration, answer func([]keyed, error)) *pending {
	p.lastID++
	q := &pending{in: p, id: p.lastID, left: parts, pairs: make([][]keyed, parts), answer: answer}
	if parts == 0 {
		answer(nil, nil)
		return q
	}
	p.byID[q.id] = q
	q.timer = c.After(within, timerRequest{q.id})
	return q
}

// offset waits for the offset of a message, and calls then with the field "offset" or an error.
func (p *pendingRequests) offset(c *actor.Context[message], within time.Duration, then func(offset wire.Appender, err error)) *pending {
	return p.gather(c, 1, within, func(pairs []keyed, err error) {
		if err != nil {
			then(nil, err)
			return
		}
		then(append(wire.Encoded(`"offset":`), pairs[0].value...), nil)
	})
}

func (q *pending) arrive(index int, pairs []keyed, err error) {
	if q.answer == nil {
		return // too late
	}
	q.pairs[index] = pairs
	if q.err == nil {
		q.err = err
	}
	if q.left--; q.left == 0 {
		q.close(q.err)
	}
}

// part returns a function that brings the offset of a key as a part of the reply. A negative offset stands for none.
func (q *pending) part(index int, key string) func(offset int64, err error) {
	return func(offset int64, err error) {
		if err != nil || offset < 0 {
			q.arrive(index, nil, err)
			return
		}
		q.arrive(index, []keyed{{key, encodeInt(offset)}}, nil)
	}
}

func (q *pending) close(err error) {
	delete(q.in.byID, q.id)
	q.timer.Cancel()
	var all []keyed
	for _, pairs := range q.pairs {
		all = append(all, pairs...)
	}
	answer := q.answer
	q.answer = nil
	answer(all, err)
}

// How long a client's request may wait. A client gives up after 5 s, and a later reply would break the protocol.
const (
	requestTimeout = 4500 * time.Millisecond
	pollTimeout    = time.Second // then a poll is answered with the parts that came
)

// share gives each key of a poll an equal part of the poll's bounds.
func (c Config) share(keys int) budget {
	return budget{max(1, c.PollCount/max(keys, 1)), max(1, c.PollBytes/max(keys, 1))}
}
