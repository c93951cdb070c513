package realtime

import (
	"bufio"
	"io"
	"time"

	"eddy/testbench/delays"
)

// input writes messages to a node's stdin without blocking the loop. A goroutine writes a batch of lines, and then
// asks the loop for the lines that have arrived in the meantime. The loop owns all fields.
type input struct {
	loop   *loop
	lines  chan []timedLine
	result chan delays.Collection

	stalled func(waiting int, since time.Duration) // called once if the node stops reading
	dropped func()                                 // called for each line that is dropped

	waiting      []timedLine
	waitingBytes int
	writing      bool
	since        time.Duration // when the goroutine received its last batch
	reported     bool          // stalled has been called
	ended        bool
}

type timedLine struct {
	line    []byte
	planned time.Duration // when the node should receive it
}

const (
	// batchLinesMax is the maximum number of lines in a batch.
	batchLinesMax = 64
	// waitingBytesMax limits the number of bytes queued for one node. Maelstrom has no such limit.
	waitingBytesMax = 256 << 20
	// A node is stalled if it has read nothing for stallAfter while more than stallLines lines are queued.
	stallAfter = time.Second
	stallLines = 1024
)

func newInput(l *loop, to io.Writer) *input {
	in := &input{loop: l, lines: make(chan []timedLine, 1), result: make(chan delays.Collection, 1)}
	go in.write(to)
	return in
}

// put sends a line to the node. It never blocks.
func (in *input) put(line []byte, planned time.Duration) {
	if in.ended {
		return
	}
	if in.waitingBytes+len(line) > waitingBytesMax {
		in.dropped()
		return
	}
	in.waiting = append(in.waiting, timedLine{line, planned})
	in.waitingBytes += len(line)
	if !in.writing {
		in.next()
	} else if since := in.loop.Now() - in.since; since > stallAfter && len(in.waiting) > stallLines && !in.reported {
		in.reported = true
		in.stalled(len(in.waiting), since)
	}
}

// next passes the next batch of lines to the writer goroutine, which must be idle.
func (in *input) next() {
	n := min(len(in.waiting), batchLinesMax)
	if in.writing = n > 0; !in.writing || in.ended {
		return
	}
	in.since = in.loop.Now()
	in.lines <- in.waiting[:n:n]
	for _, l := range in.waiting[:n] {
		in.waitingBytes -= len(l.line)
	}
	if in.waiting = in.waiting[n:]; len(in.waiting) == 0 {
		in.waiting = nil
	}
}

// end makes the writer goroutine send its measurements to in.result and exit. Queued lines are dropped.
func (in *input) end() {
	if !in.ended {
		in.ended = true
		close(in.lines)
	}
}

// writeTimeMax is the longest that a write takes when the pipe is not full. A longer write is assumed to have
// blocked on the node.
const writeTimeMax = 2 * time.Millisecond

// write writes the batches that it receives from in.lines. It measures how late each line was written, excluding
// the time during which the node kept the pipe full. After the node has exited, write discards all lines.
func (in *input) write(to io.Writer) {
	var late delays.Collection
	var open time.Duration // when the pipe last became writable
	w := bufio.NewWriterSize(to, 64<<10)
	gone := false
	for lines := range in.lines {
		began := in.loop.Now()
		for _, l := range lines {
			if !gone {
				late.Add(began - max(l.planned, open))
				_, _ = w.Write(l.line) // Any error is also returned by Flush.
			}
		}
		gone = w.Flush() != nil
		if done := in.loop.Now(); done-began > writeTimeMax {
			open = done
		}
		in.loop.events <- in.next
	}
	in.result <- late
}
