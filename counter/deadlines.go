package counter

import (
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/servicekit/deadline"
)

// timerDeadline fires at the earliest deadline of the requests that are waiting.
type timerDeadline struct{}

// expireAt must be called for each request that begins to wait.
func (s *storeCounter) expireAt(c *actor.Context[storeMessage], at time.Duration) {
	deadline.Set[storeMessage](c, &s.alarm, at, timerDeadline{})
}

// applyToStore fails the requests for which seq-kv has been too slow. An add that is pending will still be written.
func (timerDeadline) applyToStore(s *storeCounter, c *actor.Context[storeMessage]) {
	failAdd := func(m add) { m.Fail(actor.ErrTimeout) }
	failRead := func(m pendingRead) { m.Fail(actor.ErrTimeout) }
	reject := func(m storeRequest) {
		m.Refuse(node.Errorf(maelstrom.TemporarilyUnavailable,
			"cannot read this node's shard from seq-kv: %v", actor.ErrTimeout))
	}

	due := s.alarm.Rang(c.Elapsed())
	next := min(
		deadline.Expire(&s.inWrite, due, failAdd),
		deadline.Expire(&s.waiting, due, failAdd),
		deadline.Expire(&s.others.pendingReads, due, failRead),
		deadline.Expire(&s.held, due, reject),
	)
	s.expireAt(c, next)
}

// applyToCRDT replies to the reads that cannot wait for the handshake any longer.
func (timerDeadline) applyToCRDT(r *crdtCounter, c *actor.Context[crdtMessage]) {
	due := r.alarm.Rang(c.Elapsed())
	next := deadline.Expire(&r.heldReads, due, func(m read) { replySum(m, r.replica.total()) })
	deadline.Set[crdtMessage](c, &r.alarm, next, timerDeadline{})
}
