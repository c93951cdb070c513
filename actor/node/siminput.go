package node

import (
	"time"

	"eddy/actor/node/internal/admission"
	"eddy/actor/node/wire"
)

// simInput is the state with which a simulated node drives its edge. It is the counterpart of liveInput.
type simInput struct {
	pipe    []wire.Message // messages that the node has not read, because its edge is full
	isWoken bool           // an event at the current time will serve the edge
	timerAt time.Duration  // when a later event will do so, or admission.Never
}

func (s *Simulated) connectEdge(stdout output, substitute func(Line)) {
	e := s.in.node.edge
	e.connect(stdout, substitute, s.options.ClientTimeout)
	s.input.timerAt = admission.Never
	e.wake = func() {
		if e.Len() > 0 && !s.input.isWoken {
			s.input.isWoken = true
			s.serveAt(s.simulator.Elapsed(), func() { s.input.isWoken = false })
		}
	}
	e.replied = func(r admission.Reply) {
		e.Replied(r)
		e.wake()
	}
}

// serveAt schedules an event that calls begin and then serves the edge.
func (s *Simulated) serveAt(at time.Duration, begin func()) {
	s.simulator.At(at, func() {
		s.host.Enter(func() {
			if begin(); !s.exited() {
				s.serve()
			}
		})
	})
}

// receive passes a message to the edge, or leaves it in the pipe.
func (s *Simulated) receive(m wire.Message) {
	n, e := s.in.node, s.in.node.edge
	n.ledger.check(n, n.now())
	if len(s.input.pipe) > 0 || e.IsFull() {
		s.input.pipe = append(s.input.pipe, m)
		return
	}
	if e.receive(&m, nil) {
		s.serve()
	}
	s.exitOnError(s.in.fatalErr)
}

// serve serves the edge, and refills it from the pipe.
func (s *Simulated) serve() {
	e, input := s.in.node.edge, &s.input
	retry := e.serve()
	for ; len(input.pipe) > 0 && !e.IsFull(); retry = e.serve() {
		m := input.pipe[0]
		input.pipe[0], input.pipe = wire.Message{}, input.pipe[1:]
		e.receive(&m, nil)
	}
	if retry < input.timerAt {
		input.timerAt = retry
		s.serveAt(retry, func() {
			if input.timerAt == retry {
				input.timerAt = admission.Never
			}
		})
	}
}
