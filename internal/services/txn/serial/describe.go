package serial

import "eddy/internal/actorkit/describe"

// This file describes the messages for traces; see package describe.

func (timerBackoff) View() string  { return "the next commit may begin" }
func (timerDeadline) View() string { return "the deadline of a request may have passed" }

func (m chunkRead) Describe(d *describe.Description) { d.Outcome(m.err, "read of chunk {chunk}", m.id) }
func (m chunkWritten) Describe(d *describe.Description) {
	d.Outcome(m.err, "write of the commit's chunk")
}
func (m rootMoved) Describe(d *describe.Description) { d.Outcome(m.err, "compare-and-set of the root") }

func (m rootRead) Describe(d *describe.Description) {
	d.Outcome(m.err, "read of the root")
	d.AddIf(m.id != "", "it is chunk {chunk}", m.id)
}
