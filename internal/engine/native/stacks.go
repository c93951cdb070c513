//go:build linux

package native

import (
	"encoding/binary"
	"strings"

	"eddy/internal/actorkit/goroutine"
	"eddy/internal/engine/points"
	"eddy/internal/logformat/logline"
)

// Waiting describes where the program's goroutines are blocked, with one line for each location, after lines about the
// locks that they wait for. It terminates the program, and appends the full stacks to its log.
func (p *process) Waiting() []string {
	if p.failure != nil {
		return nil
	}
	dump, locks := p.dumpStacks()
	if dump == "" {
		return nil
	}
	p.node.Complain([]byte("\n" + logline.StacksHeading + "\n" + dump))

	stacks := goroutine.Parse(dump)
	module := p.home.program.source.Module
	lines := locks.describe(p.node.Simulator.Elapsed(), stacks, module)
	return append(lines, points.Waiting(stacks, module)...)
}

// dumpStacks returns the stacks of all goroutines, and the locks that they wait for. It sends the program a negative
// time, which makes the program report them and exit.
func (p *process) dumpStacks() (string, heldLocks) {
	if p.resumeAt(-1) != nil {
		return "", nil
	}
	for p.receive() {
	}

	var dump strings.Builder
	locks := make(heldLocks)
	for b := p.buffer; len(b) >= recordHeadBytes; {
		size := recordHeadBytes + int(binary.LittleEndian.Uint32(b[1:]))
		end := min(len(b), size)
		switch {
		case b[0] == recordStderr:
			dump.Write(b[recordHeadBytes:end])
		case b[0] == recordLock && end == size:
			locks.add(b[recordHeadBytes:end], p.home.program)
		}
		b = b[end:]
	}
	return dump.String(), locks
}
