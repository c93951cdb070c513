package realtime

import (
	"io"
	"time"

	"eddy/internal/cluster"
)

// input writes messages to a node's stdin without blocking the loop. It collects the lines of one turn of the loop in a
// batch. The loop writes as much of it as fits into the pipe, which is usually all on Linux, and leaves the rest to
// a goroutine. The loop owns all fields.
type input struct {
	loop     *loop
	tryWrite func(text []byte) (written int) // never blocks
	rest     chan []byte                     // to the goroutine
	done     chan struct{}                   // closed when the goroutine has exited

	stalled func(waiting int, since time.Duration) // called once if the node stops reading
	dropped func()                                 // called for each line that is dropped

	waiting      []*batch
	waitingLines int
	waitingBytes int
	spare        *batch        // an empty batch, for reuse
	flushDue     bool          // a call of flush is scheduled
	writing      bool          // the goroutine is writing
	since        time.Duration // when the last write began
	reported     bool          // stalled has been called
	ended        bool

	late cluster.DelayMeter // how late each line was written, not counting the time in which the pipe was full
	open time.Duration      // when the pipe last became writable
}

// batch holds lines that are written together.
type batch struct {
	text    []byte
	planned []time.Duration // for each line, when the node should receive it
}

const (
	// batchLinesMax is the maximum number of lines in a batch.
	batchLinesMax = 64
	// waitingBytesMax limits the number of bytes queued for one node. Maelstrom has no such limit.
	waitingBytesMax = 256 << 20
	// A node is stalled if it has read nothing for stallAfter while more than stallLines lines are queued.
	stallAfter = time.Second
	stallLines = 1024
	// writeTimeMax is the longest that a write takes when the pipe is not full. A longer write is assumed to have
	// blocked on the node.
	writeTimeMax = 2 * time.Millisecond
)

func newInput(l *loop, to io.Writer) *input {
	in := &input{loop: l, tryWrite: nonblockingWriter(to), rest: make(chan []byte, 1), done: make(chan struct{})}
	go in.write(to)
	return in
}

// put sends a copy of a line to the node. It never blocks.
func (in *input) put(line []byte, planned time.Duration) {
	if in.ended {
		return
	}
	if in.waitingBytes+len(line) > waitingBytesMax {
		in.dropped()
		return
	}

	b := in.lastBatch()
	b.text = append(b.text, line...)
	b.planned = append(b.planned, planned)
	in.waitingLines++
	in.waitingBytes += len(line)

	since := in.loop.Now() - in.since
	switch {
	case in.writing:
		if since > stallAfter && in.waitingLines > stallLines && !in.reported {
			in.reported = true
			in.stalled(in.waitingLines, since)
		}
	case len(b.planned) == batchLinesMax:
		in.flush()
	case !in.flushDue:
		in.flushDue = true
		in.loop.At(in.loop.Now(), func() {
			in.flushDue = false
			in.flush()
		})
	}
}

// lastBatch returns the batch to which the next line is added.
func (in *input) lastBatch() *batch {
	if n := len(in.waiting); n > 0 && len(in.waiting[n-1].planned) < batchLinesMax {
		return in.waiting[n-1]
	}

	b := in.spare
	in.spare = nil
	if b == nil {
		b = new(batch)
	}
	in.waiting = append(in.waiting, b)
	return b
}

// flush writes the waiting batches until the pipe is full.
func (in *input) flush() {
	for len(in.waiting) > 0 && !in.writing && !in.ended {
		b := in.waiting[0]
		in.waiting[0] = nil
		in.waiting = in.waiting[1:]
		in.waitingLines -= len(b.planned)
		in.waitingBytes -= len(b.text)

		in.since = in.loop.elapsed()
		for _, planned := range b.planned {
			in.late.Add(in.since - max(planned, in.open))
		}

		n := in.tryWrite(b.text)
		if n < len(b.text) {
			in.writing = true
			in.rest <- b.text[n:]
		} else {
			b.text = b.text[:0]
			b.planned = b.planned[:0]
			in.spare = b
		}
	}
}

// written continues after the goroutine has finished a write at the given time.
func (in *input) written(at time.Duration) {
	in.writing = false
	if at-in.since > writeTimeMax {
		in.open = at
	}
	in.flush()
}

// end makes the goroutine exit. Queued lines are dropped.
func (in *input) end() {
	if !in.ended {
		in.ended = true
		close(in.rest)
	}
}

// write is the goroutine that waits for space in the pipe. It ignores errors, so lines for a node that has exited are
// discarded.
func (in *input) write(to io.Writer) {
	defer close(in.done)
	for text := range in.rest {
		_, _ = to.Write(text)
		at := in.loop.elapsed()
		in.loop.urgent <- func() { in.written(at) }
	}
}
