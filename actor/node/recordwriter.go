package node

import (
	"strconv"
	"time"

	"eddy/actor"
	"eddy/internal/inspect"
	"eddy/internal/jsontext"
)

// recordWriter encodes the trace records of one goroutine as JSON lines, and passes them to [TraceOptions.To] in
// batches. docs/decisions/traces.md explains why it does not use a JSON library.
type recordWriter struct {
	tracer    *tracer
	actorJSON []byte         // the actor's path, as a JSON string
	buffer    []byte         // encoded records that have not been flushed
	bodies    inspect.Bodies // renders messages as JSON
	body      []byte         // the message that is being handled, rendered as JSON
}

// Trail returns a writer for the trace records of the actor with the given path.
func (t *tracer) Trail(path string) actor.Trail { return t.recordWriter(path) }

func (t *tracer) recordWriter(path string) *recordWriter {
	return &recordWriter{tracer: t, actorJSON: jsontext.AppendString(nil, path)}
}

// Body implements [actor.BodyTrail].
func (w *recordWriter) Body(message any) {
	w.body = w.bodies.Append(w.body[:0], message, w.tracer.BodyMax)
}

// Record encodes the trace record r and appends it to the buffer.
func (w *recordWriter) Record(r *actor.Record) {
	o := withID(withID(w.begin(r.At, r.Kind).Text("type", r.Type), "id", r.ID), "cause", r.Cause)
	o = o.Text("from", r.From).Int("depth", int64(r.Depth)).Int("waited_ns", int64(r.Waited)).
		Int("took_ns", int64(r.Took)).
		Int("clock", int64(r.Clock)).Int("count", int64(r.Count)).Text("text", truncate(r.Text)).
		Text("about", r.About).Text("peer", r.Peer).Int("first", r.First).Int("last", r.Last).
		Text("value", truncate(r.Value))
	if len(w.body) > 0 && (r.ID.Of != "" || r.Kind == actor.RecordDrop) {
		o, w.body = append(o.Name("body"), w.body...), w.body[:0]
	}
	w.end(o)
}

// begin appends the first fields of a record to the buffer, and returns the unfinished record.
func (w *recordWriter) begin(at time.Duration, event actor.RecordKind) jsontext.Object {
	if w.buffer == nil {
		w.buffer = make([]byte, 0, recordBatchBytes)
	}
	b := append(w.buffer, `{"time":`...)
	b = strconv.AppendInt(b, w.tracer.startNanos+int64(at), 10)
	b = append(append(append(b, `,"event":"`...), event...), `","node":`...)
	return append(append(append(b, w.tracer.nodeJSON...), `,"actor":`...), w.actorJSON...)
}

// end appends a completed record, and flushes the buffer if it is nearly full.
func (w *recordWriter) end(record jsontext.Object) {
	w.buffer = append(record, "}\n"...)
	if len(w.buffer) >= recordBatchBytes-recordBatchBytes/8 {
		w.Flush()
	}
}

// recordBatchBytes is the approximate number of bytes of trace records that are buffered before a flush.
const recordBatchBytes = 16 << 10

// Flush passes the buffered lines to [TraceOptions.To].
func (w *recordWriter) Flush() {
	if len(w.buffer) == 0 {
		return
	}
	if len(w.buffer) < recordBatchBytes/2 { // copy a short batch and keep the buffer
		w.tracer.To(append([]byte(nil), w.buffer...))
		w.buffer = w.buffer[:0]
		return
	}
	w.tracer.To(w.buffer)
	w.buffer = nil
}

// withID adds a field with a message ID, unless the ID is zero.
func withID(o jsontext.Object, name string, id actor.MessageID) jsontext.Object {
	if id.Of == "" {
		return o
	}
	return append(id.AppendText(append(o.Name(name), '"')), '"')
}

// withBody adds a message body to the trace record o. A long body is truncated and written as a string.
func (w *recordWriter) withBody(o jsontext.Object, body []byte) jsontext.Object {
	if len(body) <= w.tracer.BodyMax {
		return append(o.Name("body"), body...)
	}
	return o.Text("body", string(body[:w.tracer.BodyMax]))
}
