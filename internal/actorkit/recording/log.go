package recording

import (
	"strconv"
	"time"
)

// This file is the side of a [Writer] that the recorded goroutines use. Each actor appends its events to a log of its
// own, and tells the encoder how many of them it may read.

// Actor stands for an actor in a recording.
type Actor struct {
	Path   string
	log    *eventLog // nil before the actor's first step
	number uint64    // belongs to the encoder
}

// Ticket stands for a message, or for the start of an actor. It travels with the message, and thereby shows the
// encoder a send that its sender has not published yet.
type Ticket struct {
	To     *Actor
	log    *eventLog // the log of the sender
	events int       // the number of events in that log, up to and including the send
	number uint64    // belongs to the encoder
}

// event is an entry of an eventLog.
type event struct {
	op      Op
	evicted bool  // for Reject
	value   int64 // the time since the start if the event is timed, and otherwise the argument of op
	ticket  *Ticket
	data    []byte
}

// isTimed reports whether the event has a position of its own among the events of other logs. All other events follow
// their predecessor immediately.
func (e *event) isTimed() bool {
	beginsStep := e.op >= Receive && e.op <= Input
	return beginsStep || e.op >= opClose
}

// chunk is a part of an eventLog. The owner of the log writes each event once, and the encoder reads it later.
type chunk struct {
	events []event
	next   *chunk // set before the first event of the next chunk is published
}

// firstChunkEvents is the size of a log's first chunk. Sizes double up to Writer.chunkEvents, so that an actor that
// does little takes little memory.
const firstChunkEvents = 4

// eventLog holds the events of one actor, or those of the steps that run outside the actors.
type eventLog struct {
	// published holds the number of events that the encoder may read, until the encoder takes it. Whenever it holds a
	// number, the log is queued in Writer.changed, or is about to be.
	published chan int
	reader    *logReader // belongs to the encoder

	// These fields belong to the goroutine that is in a step of the log.
	last  *chunk
	used  int  // the number of events in last
	count int  // the number of events in all chunks
	depth int  // the number of open steps
	lost  bool // the log has dropped an event, and drops all later ones
	spare bool // the log is for one step outside the actors, because Writer.outside was in use
}

func (w *Writer) newLog() *eventLog {
	first := &chunk{events: make([]event, min(firstChunkEvents, w.chunkEvents))}
	l := &eventLog{published: make(chan int, 1), last: first}
	l.reader = &logReader{chunk: l.last}
	return l
}

// add appends an event to a log.
func (w *Writer) add(l *eventLog, e event) {
	if l.used == len(l.last.events) && !w.extend(l) {
		return
	}
	l.last.events[l.used] = e
	l.used++
	l.count++
}

// extend adds a chunk to a log whose last one is full. It fails if too many chunks wait for the encoder.
func (w *Writer) extend(l *eventLog) bool {
	if l.lost {
		return false
	}

	w.publish(l)
	if l.used == w.chunkEvents {
		if !offer(w.waiting, struct{}{}) {
			l.lost = true
			w.overflow()
			return false
		}
		if len(w.waiting) >= urgentChunks {
			offer(w.urgent, struct{}{})
		}
	}

	next := w.newChunk(min(2*l.used, w.chunkEvents))
	l.last.next = next
	l.last = next
	l.used = 0
	return true
}

func (w *Writer) newChunk(events int) *chunk {
	if events == w.chunkEvents {
		select {
		case c := <-w.free:
			return c
		default:
		}
	}
	return &chunk{events: make([]event, events)}
}

// publish lets the encoder read all events of a log. It uses a shared channel only if the encoder has read the log
// since the previous call.
func (w *Writer) publish(l *eventLog) {
	select {
	case <-l.published:
		l.published <- l.count
	default:
		l.published <- l.count
		announced := offer(w.changed, l)
		if !announced {
			w.overflow()
		} else if len(w.changed) >= urgentLogs {
			offer(w.urgent, struct{}{})
		}
	}
}

// overflow ends the recording because an event is lost.
func (w *Writer) overflow() {
	offer(w.overflowed, struct{}{})
	offer(w.urgent, struct{}{})
}

// offer sends a value if that does not block, and reports whether it has.
func offer[T any](to chan<- T, value T) bool {
	select {
	case to <- value:
		return true
	default:
		return false
	}
}

// Begin begins a step of the actor t.To in the calling goroutine, and ends that actor's previous step. The kind of step
// is [Receive], [Wake] or [Poke].
func (w *Writer) Begin(op Op, t *Ticket) {
	if t.To.log == nil {
		t.To.log = w.newLog()
	}
	l := t.To.log
	if l.depth == 0 {
		l.depth = 1
		w.current.Swap(l)
	}

	w.add(l, event{op: op, ticket: t, value: int64(w.clock())})
	w.publish(l) // The handler may never return.
}

// Join makes the calling goroutine a part of the steps of an actor, until it calls leave. It must run only while such a
// step waits for it.
func (w *Writer) Join(a *Actor) (leave func()) {
	w.current.Swap(a.log)
	return func() { w.current.Swap(nil) }
}

// BeginInput begins a step of the kind [Input]. It lasts until [Writer.End]. The data must not change afterwards.
func (w *Writer) BeginInput(data []byte) { w.interrupt(event{op: Input, data: data}) }

// BeginReject begins a step of the kind [Reject]. It lasts until [Writer.End].
func (w *Writer) BeginReject(t *Ticket, evicted bool) {
	w.interrupt(event{op: Reject, ticket: t, evicted: evicted})
}

// interrupt begins a step inside the step of the calling goroutine, or else outside the actors.
func (w *Writer) interrupt(begin event) {
	l := w.current.Get()
	if l == nil {
		select {
		case l = <-w.outside:
		default:
			l = w.newLog()
			l.spare = true
			w.awaitTick()
		}
		w.current.Swap(l)
	}

	l.depth++
	begin.value = int64(w.clock())
	w.add(l, begin)
}

// End ends the calling goroutine's innermost step, if it has one.
func (w *Writer) End() {
	l := w.current.Get()
	if l == nil {
		return
	}

	w.add(l, event{op: opEnd})
	l.depth--
	if l.depth > 0 {
		return
	}

	w.publish(l)
	w.current.Swap(nil)
	if l.spare {
		w.awaitTick()
	} else if l == w.outsideLog {
		w.outside <- l
	}
}

// Resume is called when the calling goroutine has waited for another step by other means than a ticket. The rest of its
// own step then follows that step in the recording.
func (w *Writer) Resume() {
	if l := w.current.Get(); l != nil {
		w.awaitTick()
		w.add(l, event{op: opResume, value: int64(w.clock())})
	}
}

// awaitTick returns when the clock has advanced, so that earlier and later events have different times. It sleeps only
// if the clock is coarse, as on Windows.
func (w *Writer) awaitTick() {
	for now := w.clock(); w.clock() == now; {
		time.Sleep(time.Microsecond)
	}
}

// Log adds a number to the calling goroutine's step. Outside a step it does nothing, unless the number is an [Output],
// which a replay could not repeat.
func (w *Writer) Log(op Op, value int64) {
	if l := w.current.Get(); l != nil {
		w.add(l, event{op: op, value: value})
	} else if op == Output {
		w.Abort(stranger + " wrote output")
	}
}

// LogData adds [Data] to the calling goroutine's step. The data must not change afterwards.
func (w *Writer) LogData(data []byte) {
	if l := w.current.Get(); l != nil {
		w.add(l, event{op: Data, data: data})
		w.publish(l)
	}
}

// stranger describes a goroutine that is not in a step.
const stranger = "a goroutine that is neither an actor nor the input"

// LogSend adds a [Send] or a [Spawn] to the calling goroutine's step, and completes the ticket. A send from outside a
// step ends the recording, which is not an error if the message is a request to stop.
func (w *Writer) LogSend(op Op, t *Ticket, stops bool) {
	l := w.current.Get()
	switch {
	case l != nil:
		w.add(l, event{op: op, ticket: t})
		if op == Spawn {
			w.publish(l) // Later sends to the new actor need its number.
		}
	case stops:
		l = w.logEnd("")
	case op == Spawn:
		l = w.logEnd(stranger + " spawned actor " + strconv.Quote(t.To.Path))
	default:
		l = w.logEnd(stranger + " sent a message to actor " + strconv.Quote(t.To.Path))
	}

	t.log = l
	t.events = l.count
}

// Outside calls f, whose effects are not part of the calling goroutine's step.
func (w *Writer) Outside(f func()) {
	defer w.current.Swap(w.current.Swap(nil))
	f()
}

// Abort ends the recording at this point, because a replay could not go further.
func (w *Writer) Abort(reason string) {
	w.logEnd(reason)
	w.Resume()
}

// logEnd ends the recording after all steps that have begun. It returns a log whose only event is that end.
func (w *Writer) logEnd(reason string) *eventLog {
	if own := w.current.Get(); own != nil {
		w.publish(own)
	}

	w.awaitTick()
	l := w.newLog()
	w.add(l, event{op: opClose, value: int64(w.clock()), data: []byte(reason)})
	w.publish(l)
	w.awaitTick()
	return l
}
