package realtime

import (
	"bytes"

	"eddy/internal/cluster"
	"eddy/internal/cluster/network"
)

// lineBytesMax is the maximum length of a line that a node may print. No reasonable message comes close to it; the
// limit keeps a node that never terminates its line from exhausting memory.
const lineBytesMax = 256 << 20

// The goroutine that reads a node's stdout keeps up to spareBuffers buffers for reuse.
const (
	spareBuffers      = 16
	outputBufferBytes = 64 << 10
)

// Under an open-loop load, stdout is a large pipe, so that a node with long replies waits only if the test bench falls
// behind. Linux limits the total size of a user's pipes, so large clusters keep the default.
const (
	largePipeBytes = 1 << 20
	largePipesMax  = 16
)

// output splits what a process prints into lines, and passes them to the runner. The loop owns it.
type output struct {
	engine  *engine
	id      string
	printed network.Output
	tooLong bool // a line has exceeded the limit, and the rest of the output is discarded
}

// readOutput forwards a node's output to the loop until its stdout is closed. It reuses its buffers, because a node can
// print hundreds of megabytes per second, of which little is kept.
func (e *engine) readOutput(p *process) {
	out := &output{engine: e, id: p.id, printed: network.Output{LineMax: lineBytesMax}}
	from := p.program.Stdout()
	spare := make(chan []byte, spareBuffers)
	buffer := make([]byte, outputBufferBytes)
	if e.options.OpenLoop && len(e.options.Nodes()) <= largePipesMax {
		resizePipe(from, largePipeBytes)
	}

	for {
		n, err := from.Read(buffer)
		read := e.loop.elapsed()

		text := buffer[:n]
		lent := n > outputBufferBytes/16
		if !lent { // Many short texts may wait for the loop, and should not occupy a buffer each.
			text = bytes.Clone(text)
		} else if len(spare) > 0 {
			buffer = <-spare
		} else {
			buffer = make([]byte, outputBufferBytes)
		}

		e.post(p, func() {
			if e.options.OpenLoop { // Replies that wait for the loop time out although the node has sent them.
				e.replyDelay = e.loop.Now() - read
				e.repliesLate.Add(e.replyDelay)
			}
			out.take(text, err != nil)
			if lent && len(spare) < spareBuffers {
				spare <- text[:outputBufferBytes]
			}
		})
		if err != nil {
			return
		}
	}
}

// take handles more output. The last line does not need a trailing newline. A node that omits newlines sends messages
// that never arrive, so take reports unterminated lines.
func (o *output) take(text []byte, last bool) {
	if o.tooLong {
		return
	}

	c := o.engine.runner
	before := len(o.printed.Rest)
	lines := 0
	o.tooLong = o.printed.Each(text, func(line []byte) {
		c.FromNodeBorrowed(o.id, line)

		// The next requests go out while later replies are still being read. Otherwise all requests would travel as
		// one batch, and the node and the test bench would take turns instead of working concurrently.
		lines++
		if lines%batchLinesMax == 0 {
			o.engine.loop.yield()
		}
	})

	switch rest := o.printed.Rest; {
	case o.tooLong:
		c.LineTooLong(o.id, bytes.Clone(rest[:tooLongShown]), lineBytesMax)
		o.printed.Rest = nil
	case last && len(rest) > 0:
		c.FromNode(o.id, rest)
	case len(text) > 0 && before+len(rest) > 0:
		c.Unfinished(o.id, len(rest), bytes.Clone(rest[:min(len(rest), cluster.UnfinishedBytesMax)]))
	}
}

// tooLongShown is the number of bytes of an overlong line that a report shows.
const tooLongShown = 300
