package realtime

import (
	"bytes"
	"io"

	"eddy/testbench/cluster"
	"eddy/testbench/cluster/network"
)

// LineBytesMax is the maximum length of a line that a node may print. No reasonable message comes close to it; the
// limit keeps a node that never terminates its line from exhausting memory.
const LineBytesMax = 256 << 20

// readOutput forwards a node's output to the conductor until its stdout is closed. The last line does not need a
// trailing newline. A node that omits newlines sends messages that never arrive, so readOutput reports unterminated
// lines. After a line that exceeds the limit, it discards all further output, so that the node does not block.
func (e *engine) readOutput(p *process) {
	from, printed, buffer := p.program.Stdout(), network.Output{LineMax: LineBytesMax}, make([]byte, 64<<10)
	for waiting := 0; ; {
		n, err := from.Read(buffer)
		lines, tooLong := printed.Split(buffer[:n])
		if err != nil && len(printed.Rest) > 0 {
			lines = append(lines, printed.Rest)
		}
		unfinished := n > 0 && waiting+len(printed.Rest) > 0
		waiting = len(printed.Rest)
		start, size := bytes.Clone(printed.Rest[:min(waiting, cluster.UnfinishedBytesMax)]), waiting
		e.post(p, func() {
			for _, line := range lines {
				e.conductor.FromNode(p.id, line)
			}
			if tooLong {
				e.conductor.LineTooLong(p.id, start[:tooLongShown], LineBytesMax)
			} else if unfinished {
				e.conductor.Unfinished(p.id, size, start)
			}
		})
		if tooLong {
			_, _ = io.Copy(io.Discard, from)
		}
		if tooLong || err != nil {
			return
		}
	}
}

// tooLongShown is the number of bytes of an overlong line that a report shows.
const tooLongShown = 300
