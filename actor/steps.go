package actor

import (
	"hash/crc64"
	"time"

	"eddy/internal/inspect"
)

// Step describes one step of an actor: its start, or the handling of a message, a reply or its due timers.
type Step struct {
	At      time.Duration // since the executor started
	System  string
	Path    string
	Message string // the type of the message, or the kind of event, such as "start" or "timer"
	// Sent is a checksum of the receivers and the contents of the messages that the actor sent in this step. Only
	// [Simulator.OnStep] sets it.
	Sent uint64
}

// OnStep calls f after each step of an actor. Two runs of a deterministic program with the same seed have equal steps,
// so the first step that differs shows where a program is not deterministic. OnStep makes a run several times slower.
func (w *Simulator) OnStep(f func(Step)) {
	w.steps = &stepLog{to: f, table: crc64.MakeTable(crc64.ISO)}
}

// stepLog is the state of [Simulator.OnStep].
type stepLog struct {
	to    func(Step)
	table *crc64.Table
	sent  uint64
	text  []byte
}

func (s *stepLog) noteSend(to *loop, message any) {
	s.text = inspect.Append(append(s.text[:0], to.id.path...), message, inspect.Limits{Depth: 8, Elements: 4096, Bytes: 1 << 16})
	s.sent = crc64.Update(s.sent, s.table, s.text)
}

func (s *stepLog) noteStep(step Step) {
	step.Sent, s.sent = s.sent, 0
	s.to(step)
}

// stepInProgress is a step before it is described, which is rarely needed.
type stepInProgress struct {
	actor  *loop
	parcel parcel // zero if the actor starts
	at     time.Duration
	starts bool
}

// describe returns the description of the step. Any goroutine may call it.
func (s stepInProgress) describe() Step {
	l := s.actor
	step := Step{At: s.at, System: l.id.sys.name, Path: l.id.path}
	switch sig := s.parcel.sig.bare(); {
	case s.starts:
		step.Message = "start"
	case sig == nil || s.parcel.message != nil:
		step.Message = typeOf(s.parcel.message, shortName(l.typed.messages()))
	case sig == wakeSignal:
		step.Message = "timer"
	default:
		step.Message = sig.action.name()
	}
	return step
}

// contents returns the message in a parcel, or the value of the reply in it. It is nil for other signals.
func (l *loop) contents(p parcel) any {
	if sig := p.sig.bare(); !l.isMessage(sig) && sig.request != nil {
		return sig.action.(interface{ reply() any }).reply()
	}
	return p.message
}

func (x *request[A]) reply() any { return x.answer.Value }
