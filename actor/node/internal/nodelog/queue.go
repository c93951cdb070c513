package nodelog

import (
	"bytes"
	"context"
	"errors"
	"io"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/internal/text/loggap"
)

// queue is the actor that holds the lines of a log until they are written. It never blocks, so that it can choose which
// lines to drop when the reader is too slow. A worker writes one block of lines at a time.
type queue struct {
	w     io.Writer
	limit loggap.Limit

	blocks    []block // the lines that wait, in order
	bytes     int     // their size
	spare     []byte  // the memory of the last block that was written
	isWriting bool
	waiting   []actor.Reply[int] // the flushes that the current write completes

	dropped int  // the number of messages that have been dropped
	isInGap bool // lines are being dropped, and the log has a mark for that

	flushes int         // the number of flushes in blocks and waiting
	stall   actor.Timer // runs while there are flushes
}

// block is the text of one write, and the flushes that wait for it.
type block struct {
	text    []byte
	flushes []actor.Reply[int]
}

// message is the message type of a queue.
type message struct {
	kind  kind
	text  []byte
	flush actor.Reply[int] // gets the number of dropped messages when all earlier lines have been written
}

type kind uint8

const (
	addLines kind = iota
	addFlush
	blockWritten // text is the block
	readerStalled
)

const (
	// maxQueuedBytes is the size of the waiting lines from which further ones are dropped.
	maxQueuedBytes = 64 << 20
	// errorReserveBytes is the space beyond that for lines of the level error and above.
	errorReserveBytes = 16 << 20
	// blockBytes is the size from which a block takes no more lines.
	blockBytes = 64 << 10
	// stallTime is how long a flush waits for the reader to take the next block.
	stallTime = 10 * time.Second
)

var errStalled = errors.New("the log is not being read")

func (q *queue) Receive(c *actor.Context[message], m message) {
	switch m.kind {
	case addLines:
		q.add(m.text)
	case addFlush:
		q.addFlush(c, m.flush)
	case blockWritten:
		q.finishWrite(c, m.text)
	case readerStalled:
		q.failFlushes()
	}

	if !q.isWriting && len(q.blocks) > 0 {
		q.startWrite(c)
	}
}

// add queues lines, or drops them if too many are waiting. Errors may use a reserve, so that no other line can push
// them out.
func (q *queue) add(lines []byte) {
	switch {
	case q.bytes < maxQueuedBytes && !q.isInGap, q.bytes < maxQueuedBytes/2:
		// A gap lasts until there is much space, because each gap adds a mark.
		q.isInGap = false
	case q.bytes < maxQueuedBytes+errorReserveBytes && isError(lines):
	default:
		q.dropped++
		if q.isInGap {
			return
		}
		// The gap is marked where it begins, because a node that is killed writes no last line.
		q.isInGap = true
		lines = loggap.Line(time.Now(), "standard error was read too slowly")
	}

	if len(q.blocks) == 0 || len(q.last().text) >= blockBytes {
		q.blocks = append(q.blocks, block{text: q.spare})
		q.spare = nil
	}
	q.last().text = append(q.last().text, lines...)
	q.bytes += len(lines)
}

func (q *queue) last() *block { return &q.blocks[len(q.blocks)-1] }

// isError reports whether a line of [NewJSON] has the level error or a higher one.
func isError(line []byte) bool {
	rest, hasLevel := bytes.CutPrefix(line, []byte(`{"level":"`))
	name, _, _ := bytes.Cut(rest, []byte(`"`))

	level := zap.InfoLevel
	return hasLevel && level.UnmarshalText(name) == nil && level >= zap.ErrorLevel
}

func (q *queue) addFlush(c *actor.Context[message], flush actor.Reply[int]) {
	switch {
	case len(q.blocks) > 0:
		q.last().flushes = append(q.last().flushes, flush)
	case q.isWriting:
		q.waiting = append(q.waiting, flush)
	default:
		flush.Send(q.dropped)
		return
	}

	q.flushes++
	if q.flushes == 1 {
		q.stall = c.After(stallTime, message{kind: readerStalled})
	}
}

// startWrite passes the first block to the worker.
func (q *queue) startWrite(c *actor.Context[message]) {
	next := q.blocks[0]
	q.blocks[0] = block{}
	q.blocks = q.blocks[1:]
	q.bytes -= len(next.text)
	q.waiting = next.flushes
	q.isWriting = true

	w := q.w
	kept := q.limit.Filter(next.text)
	q.limit.Bytes += int64(len(kept))
	actor.Do(c, func(context.Context) (struct{}, error) {
		if len(kept) > 0 {
			_, _ = w.Write(kept) // The node works without a log.
		}
		return struct{}{}, nil
	}, func(actor.Answer[struct{}]) message { return message{kind: blockWritten, text: next.text} })
}

func (q *queue) finishWrite(c *actor.Context[message], text []byte) {
	q.isWriting = false
	if cap(text) <= 4*blockBytes { // A buffer that has grown large is not retained.
		q.spare = text[:0]
	}

	for _, flush := range q.waiting {
		flush.Send(q.dropped)
	}
	q.flushes -= len(q.waiting)
	q.waiting = nil

	q.stall.Cancel()
	if q.flushes > 0 {
		q.stall = c.After(stallTime, message{kind: readerStalled})
	}
}

// failFlushes gives up waiting for the reader. The lines remain queued.
func (q *queue) failFlushes() {
	for i := range q.blocks {
		q.waiting = append(q.waiting, q.blocks[i].flushes...)
		q.blocks[i].flushes = nil
	}
	for _, flush := range q.waiting {
		flush.Fail(errStalled)
	}
	q.waiting = nil
	q.flushes = 0
}
