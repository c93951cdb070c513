package kv

import (
	"encoding/binary"
	"slices"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/internal/nodekit/limits"
	"eddy/internal/servicekit/deadline"
	"eddy/internal/servicekit/rtt"
	"eddy/internal/services/kv/internal/kvstore"
)

// reads holds this node's read-only client requests that bypass the log. Each waits for a read index, which is the
// leader's commit index at some time after the read arrived. The replica replies once it has applied the log up to that
// index. One read index request serves all reads that are queued.
type reads struct {
	incarnation uint64
	number      uint64        // sequence number of the last read index request
	queue       []pendingRead // reads for which no read index has been requested yet
	batches     []*readBatch
	tickLength  time.Duration
	roundTrips  rtt.Estimator // from a read index request until its reply
}

type pendingRead struct {
	command  kvstore.Command
	reply    func(kvstore.Result)
	deadline time.Duration // time since the node's start at which the read fails
	failures int           // number of its read index requests that have timed out in this term
}

// readBatch is a group of reads that wait for the same read index.
type readBatch struct {
	context     string
	reads       []pendingRead
	requestedAt int // tick of the read index request
	failures    int // the highest count among its reads
	term        uint64
	confirmed   bool
	index       uint64 // the read index; valid once confirmed
}

// nextContext returns an identifier for the next read index request, which the library returns with the reply. It
// includes the incarnation, because a reply to an earlier incarnation may still be in flight.
func (q *reads) nextContext() string {
	q.number++
	return string(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, q.incarnation), q.number))
}

func (q *reads) add(r pendingRead) {
	if len(q.queue) >= limits.RaftRequests.Get() {
		r.reply(tooMany())
		return
	}
	q.queue = append(q.queue, r)
}

// batch moves all queued reads into a batch for the next read index request.
func (q *reads) batch(tick int, term uint64) *readBatch {
	b := &readBatch{context: q.nextContext(), reads: q.queue, requestedAt: tick, term: term}
	for _, r := range b.reads {
		b.failures = max(b.failures, r.failures)
	}
	q.queue = nil
	q.batches = append(q.batches, b)
	return b
}

// confirm records the reply to a read index request. Every request has its own context, so the round trip of a
// repeated one is a valid sample too.
func (q *reads) confirm(context string, index uint64, tick int) {
	for _, b := range q.batches {
		if b.context == context && !b.confirmed {
			b.confirmed = true
			b.index = index
			q.roundTrips.Add(q.duration(tick), q.duration(tick-b.requestedAt))
		}
	}
}

func (q *reads) duration(ticks int) time.Duration { return time.Duration(ticks) * q.tickLength }

// queueing returns how long the oldest batch has been waiting beyond the fastest round trip.
func (q *reads) queueing(tick int) time.Duration {
	if len(q.batches) == 0 {
		return 0
	}
	return max(q.duration(tick-q.batches[0].requestedAt)-q.roundTrips.Fastest(), 0)
}

// isWaiting reports whether any read has no reply yet.
func (q *reads) isWaiting() bool {
	return len(q.queue) > 0 || slices.ContainsFunc(q.batches, func(b *readBatch) bool { return len(b.reads) > 0 })
}

// serve replies to the reads whose read index has been applied.
func (q *reads) serve(applied uint64, s *kvstore.Store) {
	var left []*readBatch
	for _, b := range q.batches {
		if !b.confirmed || b.index > applied {
			left = append(left, b)
			continue
		}
		for _, r := range b.reads {
			r.reply(s.Perform(&r.command))
		}
	}
	q.batches = left
}

// tick requeues each unconfirmed batch that was requested in another term, or whose request has timed out. That timeout
// is at least the given one, follows the measured round trips, and doubles with each request.
func (q *reads) tick(timeout time.Duration, tick int, term uint64) {
	var left []*readBatch
	var again []pendingRead
	for _, b := range q.batches {
		retryAfter := q.roundTrips.Retry(timeout, maxRequestBackoff*timeout, 0, b.failures)
		mayStillArrive := q.duration(tick-b.requestedAt) < retryAfter && b.term == term
		if b.confirmed || mayStillArrive {
			left = append(left, b)
			continue
		}

		for _, r := range b.reads {
			r.failures++
			if b.term != term {
				r.failures = 0
			}
			again = append(again, r)
		}
	}

	q.batches = left
	q.queue = append(again, q.queue...)
}

func (r pendingRead) Deadline() time.Duration { return r.deadline }

// expire fails the reads that are due, and returns the next deadline. The failure is definite, because a read changes
// nothing.
func (q *reads) expire(due time.Duration) time.Duration {
	fail := func(r pendingRead) {
		r.reply(kvstore.Failure(maelstrom.TemporarilyUnavailable, "no leader has replied"))
	}

	next := deadline.Never
	for _, b := range q.batches {
		next = min(next, deadline.Expire(&b.reads, due, fail))
	}
	return min(next, deadline.Expire(&q.queue, due, fail))
}

// lease is a period during which a leader knows, without contacting other nodes, that there is no other leader.
//
// A follower that replies to a heartbeat votes for no other node for one election timeout, measured in its own ticks;
// the library's CheckQuorum option ensures this. So if a majority has replied to heartbeats sent at time t on the
// leader's clock, no other node can win an election before t plus that timeout, minus one tick because the first tick
// may come immediately. The lease is shortened by a further 10% to allow for clock drift. A restarted replica does not
// remember whom it replied to, so it grants no votes during its first timeout.
//
// Only elapsed time is used. Changing the time of day has no effect, and a leader that was paused finds that its lease
// has expired.
type lease struct {
	length  time.Duration
	until   time.Duration // expiry time, relative to the node's start
	context string        // identifies the read index request that renews the lease
	asked   time.Duration // when that request was sent
}

func newLease(c Config) lease {
	length := time.Duration(c.Election-1) * c.Latency * 9 / 10
	if c.Bug == LeaseTooLong {
		length *= 3
	}
	return lease{length: length}
}

// renew records a read index request whose heartbeats are being sent now.
func (l *lease) renew(context string, now time.Duration) {
	l.context = context
	l.asked = now
}

// resign gives up the lease for the rest of the term: later renewals have no length.
func (l *lease) resign() { *l = lease{} }

// confirm extends the lease when a majority has replied to the heartbeats of the renewing request.
func (l *lease) confirm(context string) {
	if context == l.context {
		l.until = l.asked + l.length
	}
}
