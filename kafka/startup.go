package kafka

import (
	"strings"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
)

// startup connects a node's [recovery] to the clock and the clients. It delays the requests that the node cannot serve
// yet, and rejects them if the recovery takes too long.
type startup struct {
	logger      *zap.Logger  `eddy:"-"`
	replication *replication `eddy:"-"`
	delayed     []delayedRequest
	rejecting   bool   // requests are no longer delayed
	replyToInit func() `eddy:"-"`
}

// delayedRequest is a request that waits until allowed reports true.
type delayedRequest struct {
	allowed func() bool
	run     func()
	fail    func(error)
}

type (
	// timerGreet starts the handshake of a node that has received no message.
	timerGreet struct{}
	// timerHandshake fires handshakeTimeout after the handshake has started, and once more after the same time.
	timerHandshake struct{}
)

func (timerGreet) isMessage()     {}
func (timerHandshake) isMessage() {}

const (
	// handshakeDelay is how long a node waits for a first message before it sends one. Its peers may not be running yet.
	handshakeDelay = 200 * time.Millisecond
	// handshakeTimeout is how long a node waits for all its peers. Requests wait at most twice as long, which is still
	// shorter than a client's timeout.
	handshakeTimeout = 2 * time.Second
)

// begin starts the handshake, unless it has started.
func (s *startup) begin(c *actor.Context[message]) {
	if s.replication.startHandshake() && len(s.replication.progress) > 0 {
		c.After(handshakeTimeout, timerHandshake{})
	}
}

// expire handles a timerHandshake.
func (s *startup) expire(c *actor.Context[message]) {
	r := s.replication
	s.replyToInit()
	if !r.recovery.overdue {
		r.expireHandshake()
		c.After(handshakeTimeout, timerHandshake{})
		return
	}
	s.rejecting = true
	if !r.mayAssign() {
		s.logger.Warn("rejecting sends: "+s.reason().Text, zap.Strings("peers", r.awaited()))
	}
}

// submit runs, delays or rejects a request.
func (s *startup) submit(q delayedRequest) {
	switch {
	case q.allowed():
		q.run()
	case s.rejecting:
		q.fail(s.reason())
	default:
		s.delayed = append(s.delayed, q)
	}
}

// resubmit must be called whenever the recovery may have advanced.
func (s *startup) resubmit() {
	if !s.replication.offsets.recovering && s.replication.mayAssign() {
		s.replyToInit()
	}
	delayed := s.delayed
	s.delayed = nil
	for _, q := range delayed {
		s.submit(q)
	}
}

// reason returns the error for a rejected request.
func (s *startup) reason() *node.Error {
	r := s.replication
	awaited := r.awaited()
	if len(awaited) == 0 {
		return node.Errorf(maelstrom.TemporarilyUnavailable, "%s is still copying the logs from its peers: try again", r.self)
	}
	return node.Errorf(maelstrom.TemporarilyUnavailable, "%s has not caught up with %s since it started, so it cannot "+
		"tell which offsets it has used before. Start or reconnect every node, with the same node list and strategy; "+
		"a node whose disk is lost may start empty", r.self, strings.Join(awaited, ", "))
}
