package actor

import (
	"hash/crc64"
	"time"

	"eddy/internal/actorkit/inspect"
)

// Step describes one step of an actor: its start, or the handling of a message, a reply or its due timers.
type Step struct {
	At      time.Duration // time of the step, relative to the start of the executor
	System  string
	Path    string
	Message string // the type of the message, or the kind of event, such as "start" or "timer"
	// Sent is a checksum of the receivers and the contents of the messages that the actor sent in this step. Only
	// [Simulator.OnStep] sets it.
	Sent uint64
}

// OnStep calls f after each step of an actor. Two runs of a deterministic program with the same seed have equal steps,
// so the first step that differs shows where a program is not deterministic. OnStep makes a run several times slower.
func (sim *Simulator) OnStep(f func(Step)) {
	sim.steps = &stepLog{onStep: f, table: crc64.MakeTable(crc64.ISO)}
}

// stepLog is the state of [Simulator.OnStep].
type stepLog struct {
	onStep   func(Step)
	table    *crc64.Table
	checksum uint64 // checksum of the messages sent in the current step
	buf      []byte // reused for encoding each message
}

// addSend adds a message and its receiver to the checksum of the current step.
func (s *stepLog) addSend(to *loop, message any) {
	s.buf = inspect.Append(append(s.buf[:0], to.id.path...), message, inspect.Limits{Depth: 8, Elements: 4096, Bytes: 1 << 16})
	s.checksum = crc64.Update(s.checksum, s.table, s.buf)
}

// finishStep passes a step, with its checksum, to the callback.
func (s *stepLog) finishStep(step Step) {
	step.Sent, s.checksum = s.checksum, 0
	s.onStep(step)
}

// stepInProgress holds the data needed to build a [Step] on demand; see describe. Most steps are never described.
type stepInProgress struct {
	actor  *loop
	parcel parcel // the message or signal being handled
	at     time.Duration
}

// describe returns the description of the step. Any goroutine may call it.
func (s stepInProgress) describe() Step {
	l := s.actor
	step := Step{At: s.at, System: l.id.sys.name, Path: l.id.path}
	switch sig := s.parcel.sig; {
	case sig.isMessage():
		step.Message = l.messageName(s.parcel.message)
	case sig == wakeSignal:
		step.Message = "timer"
	default:
		step.Message = sig.action.name()
	}
	return step
}

// contents returns the message in a parcel, or the value of the reply in it. It is nil for other signals.
func (p parcel) contents() any {
	if p.sig != nil {
		if reply, ok := p.sig.action.(interface{ value() any }); ok {
			return reply.value()
		}
	}
	return p.message
}
