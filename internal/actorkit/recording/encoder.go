package recording

import (
	"container/heap"
	"encoding/binary"
	"errors"
	"runtime"
	"time"
)

const (
	// flushEvery is how long an event may wait in memory, and so about how much a killed process loses.
	flushEvery = 50 * time.Millisecond
	// eagerRounds is how often the encoder reads the logs, within flushEvery, as soon as one has changed.
	eagerRounds = 12
	// The encoder does not wait any longer once this many chunks or changed logs are waiting for it.
	urgentChunks, urgentLogs = 16, 1024
)

// logReader is the encoder's position in an [eventLog].
type logReader struct {
	chunk    *chunk
	index    int      // the position of the next event in chunk
	encoded  int      // the number of events that have been encoded
	readable int      // the number of events that the log has published
	open     []uint64 // the log's open steps, innermost last
	queued   bool     // the reader is in encoder.queue
	at       int64    // its position in that queue: at most the time of its next timed event
}

// readerQueue is a heap of the logs that have events to encode, with the earliest first.
type readerQueue []*logReader

func (q readerQueue) Len() int           { return len(q) }
func (q readerQueue) Less(i, j int) bool { return q[i].at < q[j].at }
func (q readerQueue) Swap(i, j int)      { q[i], q[j] = q[j], q[i] }
func (q *readerQueue) Push(r any)        { *q = append(*q, r.(*logReader)) }

func (q *readerQueue) Pop() any {
	last := len(*q) - 1
	r := (*q)[last]
	(*q)[last] = nil
	*q = (*q)[:last]
	return r
}

// encoder merges the logs of a [Writer] into one stream of operations. It belongs to one goroutine.
type encoder struct {
	w     *Writer
	queue readerQueue

	steps, tickets, actors uint64 // how many of each there have been
	openSteps              int
	current                uint64 // the step to which operations go, plus one
	micros                 int64  // the time of the latest step

	payload []byte
	left    int64 // bytes that may still be written
	limits  Limits
	flushes chan []byte
	closed  bool
	err     error
}

// run encodes the logs until the recording ends.
//
// On a node with little to do, waking the process for a timer costs more than all the rest. So the encoder first
// follows each change of a log, and flushes as soon as no step is open. Only if that happens too often, or a step
// lasts, does it wait for its timer.
func (e *encoder) run() {
	w := e.w
	timer := time.NewTimer(flushEvery)
	var periodEnd, flushDue time.Duration

	for rounds := 0; !e.closed; {
		changed := w.changed
		due := timer.C
		closing := false
		if rounds >= eagerRounds && flushDue != 0 {
			changed = nil
		}
		if flushDue == 0 {
			due = nil
		} else {
			timer.Reset(flushDue - w.clock())
		}

		var first *eventLog
		select {
		case first = <-changed:
			runtime.Gosched() // The step has probably sent a message, whose receiver is about to run.
		case <-w.urgent:
		case <-due:
		case <-w.closing:
			closing = true
		}

		now := w.clock()
		rounds++
		if now >= periodEnd {
			rounds = 0
			periodEnd = now + flushEvery
		}
		e.round(first, now)

		isQuiet := e.openSteps == 0 && len(e.queue) == 0 && rounds < eagerRounds
		isFlushDue := flushDue != 0 && now >= flushDue
		switch {
		case closing:
			e.close("")
		case isQuiet || isFlushDue:
			e.flush()
			if len(e.queue) == 0 {
				flushDue = 0
			}
		case flushDue == 0:
			flushDue = now + flushEvery
		}
	}
}

// round encodes the steps that have begun by now, in the order of their times. The caller must have read the clock
// before the call, and may have taken the first changed log from its queue.
//
// A step that has begun but is not published is left for a later round. It has not had any effect yet, except for the
// sends of an input, which their tickets reveal.
func (e *encoder) round(first *eventLog, now time.Duration) {
	if first != nil {
		e.enqueue(first)
	}
	for range len(e.w.changed) {
		e.enqueue(<-e.w.changed)
	}
	if len(e.w.overflowed) > 0 {
		e.close(tooSlow)
	}

	for len(e.queue) > 0 && e.queue[0].at <= int64(now) && !e.closed {
		r := e.queue[0]
		for r.encoded < r.readable && !e.closed {
			if next := e.peek(r); next.isTimed() && next.value > r.at {
				r.at = next.value
				break
			}
			e.encodeNext(r)
		}
		r.queued = r.encoded < r.readable
		if r.queued {
			heap.Fix(&e.queue, 0)
		} else {
			heap.Pop(&e.queue)
		}
	}
}

// tooSlow is the reason for ending a recording in which an event is missing.
const tooSlow = "the recorder could not keep up with the actors"

// enqueue takes what a changed log has published. The log's owner may be replacing that number, which takes no time.
func (e *encoder) enqueue(l *eventLog) {
	r := l.reader
	r.readable = <-l.published
	if !r.queued {
		r.queued = true
		heap.Push(&e.queue, r)
	}
}

// peek returns the next event of a log, which must exist.
func (e *encoder) peek(r *logReader) *event {
	if done := r.chunk; r.index == len(done.events) {
		r.chunk = done.next
		r.index = 0
		done.next = nil
		if len(done.events) == e.w.chunkEvents {
			<-e.w.waiting
			offer(e.w.free, done)
		}
	}
	return &r.chunk.events[r.index]
}

// encodeNext encodes the next event of a log.
func (e *encoder) encodeNext(r *logReader) {
	ev := e.peek(r)
	if ev.op == Receive || ev.op == Reject {
		e.encodeSend(ev.ticket)
	}

	switch {
	case e.closed:
		return
	case ev.op == opClose:
		e.close(string(ev.data))
	case ev.op == opResume:
	case ev.isTimed():
		e.begin(r, ev)
	case ev.op == opEnd:
		e.end(r)
	default:
		e.switchTo(r.open[len(r.open)-1])
		e.effect(ev)
	}

	// A chunk must not keep messages and inputs in memory.
	ev.ticket = nil
	ev.data = nil

	r.index++
	r.encoded++
	if len(e.payload) >= e.limits.FlushBytes {
		e.flush()
	}
}

// encodeSend encodes the log of a message's sender up to the send, unless that has happened already. Those events are
// safe to read even if they are not published, because the sender wrote them before the receiver got the message.
func (e *encoder) encodeSend(t *Ticket) {
	if len(e.w.overflowed) > 0 { // The send itself may be missing.
		e.close(tooSlow)
	}
	for sender := t.log.reader; sender.encoded < t.events && !e.closed; {
		e.encodeNext(sender)
	}
}

func (e *encoder) flush() {
	switch {
	case len(e.payload) == 0 || e.closed:
	case int64(len(e.payload)+blockHeadBytes) > e.left:
		e.payload = nil
		e.close("the recording has reached its size limit")
	case len(e.flushes) >= e.limits.Flushes:
		e.payload = nil
		e.close("the disk could not keep up with the recording")
	default:
		var blocks []byte
		select {
		case blocks = <-e.w.writtenBlocks:
		default:
		}
		blocks = appendBlocks(blocks[:0], e.payload)
		e.left -= int64(len(blocks))
		e.flushes <- blocks
		e.payload = e.payload[:0]
	}
}

// close ends the recording. The reason is empty for an orderly end.
func (e *encoder) close(reason string) {
	e.flush()
	if e.closed {
		return
	}
	e.closed = true
	if reason != "" {
		e.err = errors.New(reason)
	}

	reason = reason[:min(len(reason), closeBytes/2)]
	e.op(opClose, uint64(len(reason)))
	e.flushes <- appendBlocks(nil, append(e.payload, reason...)) // The channel has one slot more than flush uses.
}

func (e *encoder) op(op Op, arg uint64) {
	e.payload = binary.AppendUvarint(e.payload, arg<<4|uint64(op))
}

func (e *encoder) switchTo(step uint64) {
	if e.current != step+1 {
		e.op(opSwitch, e.steps-1-step)
		e.current = step + 1
	}
}

// end ends the innermost open step of a log.
func (e *encoder) end(r *logReader) {
	e.switchTo(r.open[len(r.open)-1])
	e.op(opEnd, 0)
	r.open = r.open[:len(r.open)-1]
	e.openSteps--
}

func (e *encoder) begin(r *logReader, ev *event) {
	if len(r.open) > 0 && ev.op != Reject && ev.op != Input {
		e.end(r)
	}

	switch ev.op {
	case Receive:
		e.op(Receive, e.tickets-1-ev.ticket.number)
	case Reject:
		arg := (e.tickets - 1 - ev.ticket.number) << 1
		if ev.evicted {
			arg |= 1
		}
		e.op(Reject, arg)
	case Input:
		e.op(Input, uint64(len(ev.data)))
		e.payload = append(e.payload, ev.data...)
	default:
		e.op(ev.op, ev.ticket.To.number)
	}

	micros := ev.value / 1000
	e.payload = binary.AppendVarint(e.payload, micros-e.micros)
	e.micros = micros
	r.open = append(r.open, e.steps)
	e.steps++
	e.openSteps++
	e.current = e.steps
}

func (e *encoder) effect(ev *event) {
	switch t := ev.ticket; ev.op {
	case Spawn:
		t.To.number = e.actors
		t.number = e.tickets
		e.actors++
		e.tickets++
		e.op(Spawn, uint64(Checksum([]byte(t.To.Path))))
	case Send:
		t.number = e.tickets
		e.tickets++
		e.op(Send, t.To.number)
	case Data:
		e.op(Data, uint64(len(ev.data)))
		e.payload = append(e.payload, ev.data...)
	case Output:
		e.op(Output, 0)
		e.payload = binary.LittleEndian.AppendUint32(e.payload, uint32(ev.value))
	case Clock, WallClock:
		e.op(ev.op, zigzag(ev.value-1000*e.micros))
	default:
		e.op(ev.op, uint64(ev.value))
	}
}
