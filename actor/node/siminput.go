package node

import (
	"time"

	"eddy/actor"
	"eddy/actor/node/internal/admission"
	"eddy/actor/node/wire"
)

// simInput drives the admitter of a simulated node. It is the counterpart of [liveInput]. A simulation has only one
// goroutine, so the admitter never changes its owner.
type simInput struct {
	admitter  *admitter
	simulator *actor.Simulator
	host      *actor.Host
	exited    func() bool // reports whether the node no longer reads its input

	pipe    []wire.Message // messages that the node has not read, because its admitter is full
	isWoken bool           // an event at the current time will serve the admitter
	timerAt time.Duration  // when a later event will do so, or admission.Never
}

// wake makes an event at the current time serve the admitter.
func (s *simInput) wake() {
	if s.admitter.controller.Len() > 0 && !s.isWoken {
		s.isWoken = true
		s.serveAt(s.simulator.Elapsed(), func() { s.isWoken = false })
	}
}

// replied implements [replyListener].
func (s *simInput) replied(r admission.Reply) {
	s.admitter.controller.Replied(r)
	s.wake()
}

// serveAt schedules an event that calls begin and then serves the admitter.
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

// receive passes a message to the admitter, or leaves it in the pipe. It returns an error if the node must exit.
func (s *simInput) receive(m wire.Message) error {
	a := s.admitter
	a.in.ledger.check()

	// A live node would not be reading now. A message must not overtake those that are already in the pipe.
	if len(s.pipe) > 0 || a.controller.IsFull() {
		s.pipe = append(s.pipe, m)
		return nil
	}

	mustServe := a.receive(&m, nil)
	if mustServe {
		s.serve()
	}
	return a.in.fatalErr
}

// serve serves the admitter, and refills it from the pipe.
func (s *simInput) serve() {
	a := s.admitter
	retry := a.serve()
	for len(s.pipe) > 0 && !a.controller.IsFull() {
		m := s.pipe[0]
		s.pipe[0] = wire.Message{}
		s.pipe = s.pipe[1:]

		a.receive(&m, nil)
		retry = a.serve()
	}

	// An event that is already scheduled for an earlier time will compute the retry again. One that this event
	// supersedes still runs, and must not clear the time of its successor.
	if retry < s.timerAt {
		s.timerAt = retry
		s.serveAt(retry, func() {
			if s.timerAt == retry {
				s.timerAt = admission.Never
			}
		})
	}
}
