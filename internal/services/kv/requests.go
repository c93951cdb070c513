package kv

import (
	"cmp"
	"slices"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/internal/nodekit/limits"
	"eddy/internal/servicekit/deadline"
	"eddy/internal/servicekit/rtt"
	"eddy/internal/services/kv/internal/kvstore"
)

// requests holds this node's client requests that go through the log, in order of arrival. A request that the leader
// may have missed is proposed again, and the store applies it only once.
type requests struct {
	bug         Bug
	origin      uint64 // this replica's raft ID
	incarnation uint64
	serial      uint64 // serial number of the last request
	bySerial    map[uint64]*request
	order       []*request
	queue       []*request // requests that are waiting to be proposed
	bytes       int        // total size of the requests in bySerial

	now        time.Duration // time of the last tick
	roundTrips rtt.Estimator // from the proposal of a request until it is applied
	flights    flights
}

// request is a client request that is waiting for its command to be applied on this node.
type request struct {
	command  kvstore.Command
	change   *memberChange // if not nil, proposed instead of the command
	reply    func(kvstore.Result)
	deadline time.Duration // time since the node's start at which the request fails
	done     bool

	queued     bool
	proposed   bool          // proposed at least once, so it may be in the log
	proposals  int           // number of proposals in the term
	proposedAt time.Duration // time of the last proposal
	term       uint64
}

// size returns the approximate size of the request in a log entry.
func (r *request) size() int {
	return len(r.command.Key) + len(r.command.From) + len(r.command.To) + commandBytes
}

func (r *request) finish(res kvstore.Result) {
	if !r.done {
		r.done = true
		r.reply(res)
	}
}

// requestBytesMax is the total size of the pending requests at which further ones are rejected.
const requestBytesMax = 64 << 20

func newRequests(origin, incarnation uint64, bug Bug) *requests {
	return &requests{bug: bug, origin: origin, incarnation: incarnation, bySerial: map[uint64]*request{}}
}

func (q *requests) add(r *request) {
	if len(q.bySerial) >= limits.RaftRequests.Get() || q.bytes >= requestBytesMax {
		r.finish(tooMany())
		return
	}

	q.serial++
	r.command.Origin = q.origin
	r.command.Incarnation = q.incarnation
	r.command.Serial = q.serial
	r.queued = true

	q.bySerial[q.serial] = r
	q.bytes += r.size()
	q.order = append(q.order, r)
	q.queue = append(q.queue, r)
}

// remove records that a request is no longer pending, and releases its values.
func (q *requests) remove(r *request) {
	if q.bySerial[r.command.Serial] == r {
		delete(q.bySerial, r.command.Serial)
		q.bytes -= r.size()
		r.command.From = nil
		r.command.To = nil
	}
}

// applied replies to the request that a command came from, if this incarnation received that request.
func (q *requests) applied(c *kvstore.Command, res kvstore.Result) {
	sameIncarnation := c.Incarnation == q.incarnation || q.bug == AnswersForEarlierIncarnations
	if c.Origin != q.origin || !sameIncarnation {
		return
	}

	q.flights.applied(c.Serial)
	if r := q.bySerial[c.Serial]; r != nil {
		if r.proposals == 1 {
			q.roundTrips.Add(q.now, q.now-r.proposedAt)
		}
		q.remove(r)
		r.finish(res)
	}
}

func (r *request) Deadline() time.Duration { return r.deadline }

// expire fails the requests whose deadline is not after the time due, and returns the next deadline. If trouble is not
// empty, it describes why the node cannot serve requests, and the errors include it.
func (q *requests) expire(due time.Duration, trouble string) time.Duration {
	return deadline.Expire(&q.order, due, func(r *request) {
		q.remove(r)
		switch {
		case r.proposed:
			r.finish(kvstore.Failure(maelstrom.Timeout, because("proposed, but not known to be committed", trouble)))
		case len(q.flights) > 0:
			reason := cmp.Or(trouble, "earlier requests are not committed yet")
			r.finish(kvstore.Failure(maelstrom.TemporarilyUnavailable, reason))
		default:
			r.finish(kvstore.Failure(maelstrom.TemporarilyUnavailable, cmp.Or(trouble, "no leader is known")))
		}
	})
}

// tick requeues each request that was proposed in another term, or whose proposal has timed out and may be lost. That
// timeout is at least the given one, follows the measured round trips, and doubles with each proposal.
func (q *requests) tick(now, timeout, tickLength time.Duration, term uint64) {
	q.now = now
	q.dropDone()

	// A backlog takes time, and proposing it again would add to it.
	timeout += time.Duration(q.bytes/snapshotBytesPerTick) * tickLength

	var again []*request
	for _, r := range q.order {
		if r.done || !r.proposed || r.queued {
			continue
		}
		retryAt := r.proposedAt + q.roundTrips.Retry(timeout, maxRequestBackoff*timeout, 0, r.proposals-1)
		timedOut := now >= retryAt && q.flights.mayBeLost(r.proposedAt)
		if r.term != term || timedOut {
			r.queued = true
			again = append(again, r)
		}
	}

	// The retries go first, because the store rejects a request that many later ones of its client have overtaken.
	q.queue = slices.Insert(q.queue, 0, again...)
}

// dropDone removes the finished requests from the fronts of q.order and q.queue.
func (q *requests) dropDone() {
	for len(q.order) > 0 && q.order[0].done {
		q.remove(q.order[0])
		q.order[0] = nil
		q.order = q.order[1:]
	}
	if len(q.order) == 0 { // a lost proposal must not count as lag when the next request arrives
		q.flights = nil
	}

	for len(q.queue) > 0 && q.queue[0].done { // without a leader, nothing else shortens the queue
		q.queue[0] = nil
		q.queue = q.queue[1:]
	}
}

func because(what, trouble string) string {
	if trouble == "" {
		return what
	}
	return what + ": " + trouble
}

// lag returns how far the log is behind this node's proposals.
func (q *requests) lag() time.Duration { return q.flights.lag(q.now) }

// queueing returns the part of the lag that exceeds the fastest round trip. Only that part shrinks if the replica sends
// fewer messages.
func (q *requests) queueing() time.Duration { return max(q.lag()-q.roundTrips.Fastest(), 0) }

// withhold dequeues the requests that would be applied after their deadline. It leaves at least one, whose proposal
// shows when the lag is over.
func (q *requests) withhold() (late []*request) {
	n := 0
	for n < len(q.queue)-1 && q.queue[n].deadline < q.now+q.lag() {
		n++
	}

	late = q.queue[:n:n]
	q.queue = q.queue[n:]
	return late
}

// take dequeues the requests for the next log entry: either commands that total up to bytesMax, or one configuration
// change.
func (q *requests) take(bytesMax int) []*request {
	var taken []*request
	bytes := 0
	for len(q.queue) > 0 {
		r := q.queue[0]
		size := r.size()
		if len(taken) > 0 && (bytes+size > bytesMax || r.change != nil || taken[0].change != nil) {
			break
		}

		q.queue[0] = nil
		q.queue = q.queue[1:]
		r.queued = false
		if !r.done {
			taken = append(taken, r)
			bytes += size
		}
	}
	return taken
}

// encode returns the data of the log entry for the requests that take has returned.
func (q *requests) encode(taken []*request, asBatch bool) []byte {
	commands := make([]kvstore.Command, len(taken))
	for i, r := range taken {
		commands[i] = r.command
	}
	if asBatch {
		return kvstore.Batch{Floor: q.order[0].command.Serial, Commands: commands}.Encode()
	}
	return kvstore.Encode(commands)
}

// commandBytes is the approximate size of a command without its key and values.
const commandBytes = 100

// proposed records that the requests were handed to a leader.
func (q *requests) proposed(taken []*request, term uint64) {
	q.flights.add(taken[len(taken)-1].command.Serial, q.now)
	for _, r := range taken {
		if r.term != term {
			r.proposals = 0
		}
		r.proposed = true
		r.proposals++
		r.proposedAt = q.now
		r.term = term

		if q.bug == AnswersEarly && r.command.Op == kvstore.OpWrite {
			r.finish(kvstore.Result{})
		}
	}
}

// putBack requeues requests that could not be proposed.
func (q *requests) putBack(taken []*request) {
	for _, r := range taken {
		r.queued = true
	}
	q.queue = append(taken, q.queue...)
}

func tooMany() kvstore.Result {
	return kvstore.Failure(maelstrom.TemporarilyUnavailable, "too many requests are waiting")
}
