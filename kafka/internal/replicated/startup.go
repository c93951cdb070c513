package replicated

import (
	"strings"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor/node"
	"eddy/internal/servicekit/deadline"
	"eddy/kafka/internal/mailbox"
)

// startup connects a node's [recovery] to the clock and the clients. It delays the requests that the node cannot serve
// yet, and rejects them if the recovery takes too long.
type startup struct {
	logger      *zap.Logger  `eddy:"-"`
	replication *replication `eddy:"-"`
	delayed     []delayedRequest
	alarm       deadline.Alarm `eddy:"-"`
	warned      bool           // a rejection has been logged
	started     func()         `eddy:"-"` // see [New]
}

// delayedRequest is a request that waits until allowed reports true.
type delayedRequest struct {
	allowed  func() bool
	run      func()
	fail     func(error)
	deadline time.Duration
}

func (q delayedRequest) Deadline() time.Duration { return q.deadline }

type (
	// timerGreet starts the handshake of a node that has received no message.
	timerGreet struct{}
	// timerHandshake fires handshakeTimeout after the handshake has started.
	timerHandshake struct{}
	// timerDelayed fires at the earliest deadline of a delayed request.
	timerDelayed struct{}
)

func (timerDelayed) MessageType() string   { return "kafka.timerDelayed" }
func (timerGreet) MessageType() string     { return "kafka.timerGreet" }
func (timerHandshake) MessageType() string { return "kafka.timerHandshake" }

func (timerDelayed) ForBroker()   {}
func (timerGreet) ForBroker()     {}
func (timerHandshake) ForBroker() {}

const (
	// handshakeDelay is how long a node waits for a first message before it sends one. Its peers may not be running
	// yet.
	handshakeDelay = 200 * time.Millisecond
	// handshakeTimeout is how long a node waits for all its peers.
	handshakeTimeout = 2 * time.Second
	// forwardedDelay is how long a forwarded send waits for the recovery. Only the peer knows its deadline.
	forwardedDelay = 3500 * time.Millisecond
)

// begin starts the handshake, unless it has started.
func (s *startup) begin(c *mailbox.Context) {
	first := s.replication.startHandshake()
	if first && len(s.replication.progress) > 0 {
		c.After(handshakeTimeout, timerHandshake{})
	}
}

// expireHandshake handles a timerHandshake.
func (s *startup) expireHandshake() {
	s.started()
	s.replication.expireHandshake()
	s.release()
}

// submit runs or delays a request.
func (s *startup) submit(c *mailbox.Context, q delayedRequest) {
	if q.allowed() {
		q.run()
		return
	}
	s.delayed = append(s.delayed, q)
	deadline.Set[mailbox.Message](c, &s.alarm, q.deadline, timerDelayed{})
}

// release runs the delayed requests that are now allowed. It must be called whenever the recovery may have advanced.
func (s *startup) release() {
	if !s.replication.offsets.recovering && s.replication.mayAssign() {
		s.started()
	}

	delayed := s.delayed
	s.delayed = nil
	for _, q := range delayed {
		if q.allowed() {
			q.run()
		} else {
			s.delayed = append(s.delayed, q)
		}
	}
}

// rejectAll fails the delayed requests.
func (s *startup) rejectAll(err error) {
	for _, q := range s.delayed {
		q.fail(err)
	}
	s.delayed = nil
}

// expireDelayed handles a timerDelayed.
func (s *startup) expireDelayed(c *mailbox.Context) {
	due := s.alarm.Rang(c.Elapsed())
	next := deadline.Expire(&s.delayed, due, func(q delayedRequest) {
		reason := s.reason()
		if !s.warned {
			s.warned = true
			s.logger.Warn("rejecting requests: " + reason.Text)
		}
		q.fail(reason)
	})
	deadline.Set[mailbox.Message](c, &s.alarm, next, timerDelayed{})
}

// reason returns the error for a rejected request.
func (s *startup) reason() *node.Error {
	r := s.replication
	awaited := r.awaited()
	if len(awaited) == 0 {
		return node.Errorf(maelstrom.TemporarilyUnavailable,
			"%s is still copying the logs from its peers: try again", r.self)
	}
	return node.Errorf(maelstrom.TemporarilyUnavailable, "%s has not caught up with %s since it started, so it cannot "+
		"tell which offsets it has used before. Start or reconnect every node, with the same node list and strategy; "+
		"a node whose disk is lost may start empty", r.self, strings.Join(awaited, ", "))
}
