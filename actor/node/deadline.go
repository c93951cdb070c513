package node

import (
	"time"

	"eddy/actor/internal/kernel"
	"eddy/actor/node/wire"
)

const (
	// clientTimeout is the timeout of Maelstrom's clients in all workloads except lin-kv.
	clientTimeout = 5 * time.Second
	// replyMargin is the time allowed for a reply to reach its client.
	replyMargin = 100 * time.Millisecond
	// deadlineMargin is how long before the sender's timeout a request has its deadline, unless the service is one of
	// Eddy's; see package deadline.
	deadlineMargin = 200 * time.Millisecond
	// endlessBudget is the time that a request has if no client is waiting. It is finite, so that a program can still
	// calculate with the deadline.
	endlessBudget = 10 * 365 * 24 * time.Hour
)

// clientsWait reports whether the node's clients may have timeouts. That is ruled out from the start by a negative
// [Options.ClientTimeout], and later by [watchedOutput.watch]. Any goroutine may call it.
func (n *Node) clientsWait() bool { return !isClosed(n.noTimeout) }

// AnswerWithin sets the reply timeout, which should be how long clients wait for a reply. The default is 5 s. The node
// drops later replies, because Maelstrom stops reading from a node that writes to a closed client. It has no effect if
// no client is waiting; see [Options.ClientTimeout]. Only a [Service] may call it.
//
// The timeout is counted from when the node reads the request; without [Node.RejectOverload], from when the requests
// before it have reached the actors. The node cannot measure how long the request spent in the pipe, for example while
// the process was paused, or behind a peer's message that was still in flight. If that can take more than 200 ms,
// subtract it from the timeout.
func (n *Node) AnswerWithin(client time.Duration) { n.replyTimeout = client - replyMargin }

// Deadline returns the time by which an actor should reply to the request or fail it, on the clock of
// [actor.Context.Elapsed]. The node sets it when it reads the request, so the waits for admission and in mailboxes
// count.
//
// The deadline is 200 ms before the timeout of [Node.AnswerWithin]. For a client's request, it is 200 ms before
// [Options.ClientTimeout] if that is shorter. A request gets at least half of that timeout. If the input is a regular
// file, or the client timeout is none, the deadline is ten years away. An actor that keeps a request can set a timer:
//
//	c.After(r.Deadline()-c.Elapsed(), expired{id})
func (r Request[Q, R]) Deadline() time.Duration { return r.origin.deadline }

// timeLimits holds the times that a node has for requests.
type timeLimits struct {
	timeout time.Duration // how long the node has for a client's request

	// The budgets are the times from the reading of a message to its deadline.
	clientBudget time.Duration
	peerBudget   time.Duration
}

// limitsOf is called when the service has returned, in a replay too. clientTimeout is [Options.ClientTimeout].
func limitsOf(n *Node, clientTimeout time.Duration) timeLimits {
	budget := func(timeout time.Duration) time.Duration {
		return max(timeout-n.state().Margin(timeout), timeout/2)
	}

	peerBudget := budget(kernel.Later(n.replyTimeout, replyMargin))
	limits := timeLimits{timeout: n.replyTimeout, clientBudget: peerBudget, peerBudget: peerBudget}
	if clientTimeout > 0 {
		limits.timeout = min(limits.timeout, max(clientTimeout-replyMargin, clientTimeout/2))
		limits.clientBudget = min(limits.clientBudget, budget(clientTimeout))
	} else if clientTimeout < 0 {
		limits.clientBudget = endlessBudget
		limits.peerBudget = endlessBudget
	}
	return limits
}

// deadlineOf returns the deadline of a message that has left the admitter.
func (in *ingress) deadlineOf(d *delivery) time.Duration {
	now := d.at
	if in.node.recorded { // A replay must get the same deadline.
		now = in.node.Elapsed()
	}

	budget := in.limits.peerBudget
	if wire.IsClient(d.Src) {
		budget = in.limits.clientBudget
	}
	return kernel.Later(now-d.aged, budget)
}
