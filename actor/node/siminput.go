package node

import (
	"time"

	"eddy/actor"
	"eddy/actor/node/internal/admission"
	"eddy/actor/node/wire"
)

// simInput drives the edge of a simulated node. It is the counterpart of [liveInput]. A simulation has only one
// goroutine, so the edge never changes its owner.
type simInput struct {
	edge      *edge
	simulator *actor.Simulator
	host      *actor.Host
	exited    func() bool // reports whether the node no longer reads its input

	pipe    []wire.Message // messages that the node has not read, because its edge is full
	isWoken bool           // an event at the current time will serve the edge
	timerAt time.Duration  // when a later event will do so, or admission.Never
}

// wake makes an event at the current time serve the edge.
func (s *simInput) wake() {
	if s.edge.rules.Len() > 0 && !s.isWoken {
		s.isWoken = true
		s.serveAt(s.simulator.Elapsed(), func() { s.isWoken = false })
	}
}

// replied implements [replyListener].
func (s *simInput) replied(r admission.Reply) {
	s.edge.rules.Replied(r)
	s.wake()
}

// serveAt schedules an event that calls begin and then serves the edge.
func (s *simInput) serveAt(at time.Duration, begin func()) {
	s.simulator.At(at, func() {
		s.host.Enter(func() {
			begin()
			if !s.exited() {
				s.serve()
			}
		})
	})
}

// receive passes a message to the edge, or leaves it in the pipe. It returns an error if the node must exit.
func (s *simInput) receive(m wire.Message) error {
	e := s.edge
	e.in.ledger.check()

	if len(s.pipe) > 0 || e.rules.IsFull() {
		s.pipe = append(s.pipe, m)
		return nil
	}

	mustServe := e.receive(&m, nil)
	if mustServe {
		s.serve()
	}
	return e.in.fatalErr
}

// serve serves the edge, and refills it from the pipe.
func (s *simInput) serve() {
	e := s.edge
	retry := e.serve()
	for len(s.pipe) > 0 && !e.rules.IsFull() {
		m := s.pipe[0]
		s.pipe[0] = wire.Message{}
		s.pipe = s.pipe[1:]

		e.receive(&m, nil)
		retry = e.serve()
	}

	if retry < s.timerAt {
		s.timerAt = retry
		s.serveAt(retry, func() {
			if s.timerAt == retry {
				s.timerAt = admission.Never
			}
		})
	}
}
