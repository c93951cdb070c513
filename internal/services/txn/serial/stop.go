package serial

import (
	"errors"
	"math"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/nodekit/handover"
)

// handOver polls the service during an orderly stop. The stores have every acknowledged transaction.
type handOver struct {
	node.Request[node.None, handover.Status]
}

func (m handOver) handle(t *transactor, _ *actor.Context[message]) {
	isCommitting := t.commit != nil && len(t.commit.requests.open()) > 0
	m.Reply(handover.Status{Busy: len(t.waiting) > 0 || isCommitting})
}

// timedOut wraps the result of a request to a store that got no reply.
type timedOut struct {
	result message
	sentAt time.Duration
}

// resultOf returns the message for the result of a request to a store, whose error is err.
func resultOf(result message, err error, sentAt time.Duration) message {
	if errors.Is(err, actor.ErrTimeout) {
		return timedOut{result, sentAt}
	}
	return result
}

// handle gives up all transactions if the timeout is early, which means that the node's input has ended. Every retry
// would then fail immediately, and the node would flood the stores until it exits.
func (m timedOut) handle(t *transactor, c *actor.Context[message]) {
	if c.Elapsed()-m.sentAt >= t.retries().Within/2 {
		m.result.handle(t, c)
		return
	}

	t.expire(math.MaxInt64)
	t.abandonRound()
}
