package node

import (
	"io"
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node/internal/tracing"
)

// writer is the actor that writes lines to standard output. It combines all queued lines into one write, and never
// writes part of a line. It sends no messages, so its senders can safely block on it.
type writer struct {
	w         io.Writer
	node      *Node
	sends     *tracing.Output // nil if tracing is disabled
	buffer    []byte          // complete lines that have not been written
	answered  []entryID       // the requests whose replies have arrived since the last flush
	filter    replyFilter     // drops a reply or its substitute
	flushedAt time.Duration   // when the last write ended; only a write can delay the writer for long

	substitutes substituteReport
}

const (
	writerCapacity      = 1024      // mailbox capacity of the writer
	flushThresholdBytes = 256 << 10 // flush when the buffer reaches this size
	answeredChunk       = 512       // the number of requests for which writer.answered is allocated, across flushes
	// minWriterListBytes is the size from which the writer copies a [wire.Lister]'s elements straight from the
	// service's memory, so that a queued reply takes no memory of its own.
	minWriterListBytes = 128
)

// spawnWriter spawns the stdout actor, which writes lines to the given writer.
func spawnWriter(s actor.Scope, to io.Writer, n *Node) actor.Ref[Line] {
	return actor.Spawn(s, "stdout", func(*actor.Context[Line]) actor.Actor[Line] {
		return &writer{w: to, node: n, sends: n.tracer.NewOutput()}
	}, outputOptions()...)
}

func (w *writer) Receive(_ *actor.Context[Line], line Line) {
	// The request is finished for the ledger, even if its reply is dropped below.
	if line.reply.entry != (entryID{}) {
		// Each flush hands over only the used part of this chunk, so that most flushes need no allocation.
		if cap(w.answered) == 0 {
			w.answered = make([]entryID, 0, answeredChunk)
		}
		w.answered = append(w.answered, line.reply.entry)
	}

	// A request must not get both its reply and the substitute of an exiting node. A client may also have timed out
	// while the line waited in the mailbox, and Maelstrom stops reading from a node that writes to such a client.
	if !w.filter.passes(&line.reply) || !w.node.mayWrite(line.Dest, line.reply, w.flushedAt) {
		return
	}
	if line.reply.isSubstitute {
		w.substitutes.add(w.node, line.Dest, line.Data)
	}
	if line.departure != nil { // The node is traced. Only a line that is really written gets a record.
		line.Data = w.sends.RecordSend(line.Dest, line.Data, line.departure, w.node.now)
	}

	if line.List != nil {
		// Data ends with an empty list, whose elements are still in the service's memory; see minWriterListBytes.
		at := len(line.Data) - len("]}}\n")
		w.buffer = append(w.buffer, line.Data[:at]...)
		w.buffer = append(w.buffer, line.List...)
		line.Data = line.Data[at:]
	}
	w.buffer = append(w.buffer, line.Data...)

	// Under load, the mailbox may never be empty, so Idle alone would not bound the buffer.
	if len(w.buffer) >= flushThresholdBytes {
		w.flush()
	}
}

// Idle flushes the buffered lines when the mailbox is empty.
func (w *writer) Idle() { w.flush() }

// Stopped flushes the remaining lines when the actor stops.
func (w *writer) Stopped() {
	w.substitutes.log(w.node)
	w.flush()
}

// flush writes the buffered lines. If the output is closed, it panics, which terminates the node.
func (w *writer) flush() {
	w.sends.Flush()
	if len(w.answered) > 0 {
		// report may append to the slice, and must not overwrite the rest of the chunk, which the writer keeps.
		w.node.replied.report(slices.Clip(w.answered))
		w.answered = w.answered[len(w.answered):]
	}

	if len(w.buffer) == 0 {
		return
	}
	if _, err := w.w.Write(w.buffer); err != nil {
		w.buffer = nil // Stopped still runs after the panic, and must not write these lines again.
		panic(&writeError{err})
	}
	w.flushedAt = w.node.now()

	if cap(w.buffer) > 4*flushThresholdBytes {
		w.buffer = nil // A buffer that has grown large is not retained.
	} else {
		w.buffer = w.buffer[:0]
	}
}

// writeError is a failure to write to standard output.
type writeError struct{ err error }

func (e *writeError) Error() string { return "write to standard output: " + e.err.Error() }
func (e *writeError) Unwrap() error { return e.err }
