package tracing

import (
	"strconv"
	"strings"
	"time"

	"eddy/actor"
	"eddy/actor/internal/fact"
	"eddy/actor/node/internal/nodelog"
	"eddy/internal/actorkit/describe"
	"eddy/internal/actorkit/hosted"
	"eddy/internal/actorkit/inspect"
	"eddy/internal/base/jsontext"
)

// recordWriter encodes the trace records of one goroutine as JSON lines, and passes them to [Options.To] in
// batches. docs/decisions/traces.md explains why it does not use a JSON library.
//
// Package zaplog (actor/zaplog) has a second encoder of [actor.Record], for a zap logger. A new field belongs in both.
type recordWriter struct {
	tracer    *Tracer
	actorJSON []byte         // the actor's path, as a JSON string
	buffer    []byte         // encoded records that have not been flushed
	bodies    inspect.Bodies // renders messages as JSON
	body      []byte         // the message that is being handled, rendered as JSON
	text      string         // its description

	description describe.Description

	pausedWaiting, paused time.Duration // the simulator's pauses in the next record

	// Consecutive records mostly begin alike, except for the last six digits of the time.
	head       []byte           // the fields of the previous record up to the actor
	headMillis int64            // its time, in milliseconds
	headEvent  actor.RecordKind // its event
	timeEnd    int              // the position in head after the time
}

// Trail returns a writer for the trace records of the actor with the given path.
func (t *Tracer) Trail(path string) actor.Trail { return t.recordWriter(path) }

func (t *Tracer) recordWriter(path string) *recordWriter {
	return &recordWriter{tracer: t, actorJSON: jsontext.AppendString(nil, path)}
}

// Body implements [actor.BodyTrail].
func (w *recordWriter) Body(message any) { hosted.Unobserved(func() { w.render(message) }) }

func (w *recordWriter) render(message any) {
	subject := w.tracer.Subject(message)
	w.text = w.describe(subject)
	if _, hasFacts := subject.(describe.Message); hasFacts {
		w.body = w.description.AppendFacts(w.body[:0])
		return
	}
	w.body = w.bodies.Append(w.body[:0], message, w.tracer.BodyMax)
}

// Pauses sets the time for which the simulator has paused the message of the next record, before and in its handler.
func (w *recordWriter) Pauses(waiting, handling time.Duration) {
	w.pausedWaiting = waiting
	w.paused = handling
}

// Record encodes the trace record r and appends it to the buffer.
func (w *recordWriter) Record(r *actor.Record) { hosted.Unobserved(func() { w.record(r) }) }

func (w *recordWriter) record(r *actor.Record) {
	o := w.begin(r.At, r.Kind).
		text(`,"type":`, r.Type).
		id(`,"id":"`, r.ID).
		id(`,"cause":"`, r.Cause).
		text(`,"from":`, r.From).
		int(`,"depth":`, int64(r.Depth)).
		int(`,"waited_ns":`, int64(r.Waited)).
		int(`,"took_ns":`, int64(r.Took)).
		int(`,"clock":`, int64(r.Clock))
	if hosted.Active {
		o = o.int(`,"paused_waiting_ns":`, int64(w.pausedWaiting)).int(`,"paused_ns":`, int64(w.paused))
		w.Pauses(0, 0)
	}

	if r.Count != 0 || r.Text != "" || r.Fact != (actor.Fact{}) {
		o = o.int(`,"count":`, int64(r.Count)).
			text(`,"text":`, nodelog.Truncate(r.Text)).
			text(`,"about":`, r.About).
			text(`,"peer":`, r.Peer).
			int(`,"first":`, r.First).
			int(`,"last":`, r.Last).
			text(`,"value":`, nodelog.Truncate(r.Value))
	}

	value := r.Value
	if r.Kind == actor.RecordState && r.Type == describe.DecisionType {
		before, after, _ := strings.Cut(r.Value, describe.Arrow)
		o = o.text(`,"old":`, nodelog.Truncate(before)).text(`,"new":`, nodelog.Truncate(after))
		value = after
	}
	if fact.IsNumber(r.About, value) {
		o = append(append(o, `,"number":`...), value...)
	} else if key, offset, ok := fact.Position(r.About, value); ok {
		o = jsontext.AppendString(append(o, `,"key":`...), nodelog.Truncate(key))
		o = strconv.AppendInt(append(o, `,"offset":`...), offset, 10)
	}

	if r.ID.Of != "" || r.Kind == actor.RecordDrop {
		if r.Text == "" {
			o = o.text(`,"text":`, w.text)
		}
		if len(w.body) > 0 {
			o = append(append(o, `,"body":`...), w.body...)
		}
		w.text = ""
		w.body = w.body[:0]
	}

	w.end(o)
}

// begin appends the first fields of a record to the buffer, and returns the unfinished record.
func (w *recordWriter) begin(at time.Duration, event actor.RecordKind) openRecord {
	if w.buffer == nil {
		w.buffer = make([]byte, 0, recordBatchBytes)
	}

	nanos := w.tracer.startNanos + int64(at)
	isAlike := w.headMillis == nanos/1e6 && w.headEvent == event && len(w.head) > 0
	if !isAlike || nanos < 1e6 {
		w.head = append(w.head[:0], `{"time":`...)
		w.head = strconv.AppendInt(w.head, nanos, 10)
		w.timeEnd = len(w.head)
		w.head = append(w.head, `,"event":"`...)
		w.head = append(w.head, event...)
		w.head = append(w.head, `","node":`...)
		w.head = append(w.head, w.tracer.nodeJSON...)
		w.head = append(w.head, `,"actor":`...)
		w.head = append(w.head, w.actorJSON...)

		w.headMillis = nanos / 1e6
		w.headEvent = event
		return append(w.buffer, w.head...)
	}

	// Copy the previous head, and overwrite the last six digits of its time.
	b := append(w.buffer, w.head...)
	digits := uint32(nanos % 1e6)
	for i := 1; i <= 6; i++ {
		b[len(w.buffer)+w.timeEnd-i] = byte('0' + digits%10)
		digits /= 10
	}
	return b
}

// end appends a completed record, and flushes the buffer if it is nearly full.
func (w *recordWriter) end(record openRecord) {
	w.buffer = append(record, "}\n"...)
	if len(w.buffer) >= recordBatchBytes-recordBatchBytes/8 {
		w.Flush()
	}
}

// recordBatchBytes is the approximate number of bytes of trace records that are buffered before a flush.
const recordBatchBytes = 16 << 10

// Flush passes the buffered lines to [Options.To].
func (w *recordWriter) Flush() {
	if len(w.buffer) == 0 {
		return
	}

	if len(w.buffer) < recordBatchBytes/2 { // copy a short batch and keep the buffer
		w.tracer.emit(append([]byte(nil), w.buffer...))
		w.buffer = w.buffer[:0]
		return
	}
	w.tracer.emit(w.buffer)
	w.buffer = nil
}

// openRecord is a buffer that ends with an unfinished record. Its methods append a field unless the value is zero.
// Their first argument is all the text that precedes the value, because one copy is much faster than four.
type openRecord []byte

func (o openRecord) int(prefix string, value int64) openRecord {
	if value == 0 {
		return o
	}
	return strconv.AppendInt(append(o, prefix...), value, 10)
}

// wait appends a wait at the input or the output that ended at the given time, in nanoseconds since 1970.
func (o openRecord) wait(until int64, waited time.Duration) openRecord {
	if !hosted.Active {
		return o.int(`,"waited_ns":`, int64(waited))
	}
	end := hosted.ClockOrigin + time.Unix(0, until).Sub(hosted.Epoch)
	waited, paused := hosted.Split(end-waited, end, 0)
	return o.int(`,"waited_ns":`, int64(waited)).int(`,"paused_waiting_ns":`, int64(paused))
}

func (o openRecord) text(prefix, value string) openRecord {
	if value == "" {
		return o
	}
	return jsontext.AppendString(append(o, prefix...), value)
}

func (o openRecord) id(prefix string, id actor.MessageID) openRecord {
	if id.Of == "" {
		return o
	}
	return append(id.AppendText(append(o, prefix...)), '"')
}
