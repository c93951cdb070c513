package sim

import (
	"hash/crc64"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/inspect"
)

// OnStep calls f after each step of an actor, with a checksum of what the step has sent.
func (sim *Simulator) OnStep(f func(kernel.Step)) {
	sim.steps = &stepLog{onStep: f, table: crc64.MakeTable(crc64.ISO)}
}

// stepLog is the state of [Simulator.OnStep].
type stepLog struct {
	onStep   func(kernel.Step)
	table    *crc64.Table
	checksum uint64 // checksum of the messages sent in the current step
	buf      []byte // reused for encoding each message
}

// addSend adds a message and its receiver to the checksum of the current step.
func (s *stepLog) addSend(to *kernel.Actor, message any) {
	s.buf = append(s.buf[:0], to.Path()...)
	s.buf = inspect.Append(s.buf, message, inspect.Limits{Depth: 8, Elements: 4096, Bytes: 1 << 16})
	s.checksum = crc64.Update(s.checksum, s.table, s.buf)
}

// finishStep passes a step, with its checksum, to the callback.
func (s *stepLog) finishStep(step kernel.Step) {
	step.Sent = s.checksum
	s.checksum = 0
	s.onStep(step)
}
