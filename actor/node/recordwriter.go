package node

import (
	"strconv"
	"time"

	"eddy/actor"
	"eddy/internal/inspect"
	"eddy/internal/jsontext"
)

// recordWriter encodes the records of one goroutine as JSON lines, and passes them on in batches.
// docs/decisions/traces.md explains why it does not use a JSON library.
type recordWriter struct {
	tracer *tracer
	actor  []byte // the path, as JSON
	buffer []byte
	bodies inspect.Bodies
	body   []byte // the rendering of the message that is being handled
}

// Trail returns the record writer of an actor.
func (t *tracer) Trail(path string) actor.Trail { return t.recordWriter(path) }

func (t *tracer) recordWriter(path string) *recordWriter {
	return &recordWriter{tracer: t, actor: jsontext.AppendString(nil, path)}
}

// Body implements [actor.BodyTrail].
func (s *recordWriter) Body(message any) {
	s.body = s.bodies.Append(s.body[:0], message, s.tracer.BodyMax)
}

// Record appends one record of the actor.
func (s *recordWriter) Record(r *actor.Record) {
	o := withID(withID(s.begin(r.At, r.Kind).Text("type", r.Type), "id", r.ID), "cause", r.Cause)
	o = o.Text("from", r.From).Int("depth", int64(r.Depth)).Int("waited_ns", int64(r.Waited)).
		Int("took_ns", int64(r.Took)).
		Int("clock", int64(r.Clock)).Int("count", int64(r.Count)).Text("text", clip(r.Text)).
		Text("about", r.About).Text("peer", r.Peer).Int("first", r.First).Int("last", r.Last).
		Text("value", clip(r.Value))
	if len(s.body) > 0 && (r.ID.Of != "" || r.Kind == actor.RecordDrop) {
		o, s.body = append(o.Name("body"), s.body...), s.body[:0]
	}
	s.end(o)
}

// begin returns the buffer with the first fields of a record.
func (s *recordWriter) begin(at time.Duration, event actor.RecordKind) jsontext.Object {
	if s.buffer == nil {
		s.buffer = make([]byte, 0, recordWriterBytes)
	}
	b := append(s.buffer, `{"time":`...)
	b = strconv.AppendInt(b, s.tracer.began+int64(at), 10)
	b = append(append(append(b, `,"event":"`...), event...), `","node":`...)
	return append(append(append(b, s.tracer.node...), `,"actor":`...), s.actor...)
}

func (s *recordWriter) end(record jsontext.Object) {
	s.buffer = append(record, "}\n"...)
	if len(s.buffer) >= recordWriterBytes-recordWriterBytes/8 {
		s.Flush()
	}
}

// recordWriterBytes is the approximate size of a batch.
const recordWriterBytes = 16 << 10

// Flush passes on the waiting lines.
func (s *recordWriter) Flush() {
	if len(s.buffer) == 0 {
		return
	}
	if len(s.buffer) < recordWriterBytes/2 { // copy a short batch and keep the buffer
		s.tracer.To(append([]byte(nil), s.buffer...))
		s.buffer = s.buffer[:0]
		return
	}
	s.tracer.To(s.buffer)
	s.buffer = nil
}

func withID(o jsontext.Object, name string, id actor.MessageID) jsontext.Object {
	if id.Of == "" {
		return o
	}
	return append(id.AppendText(append(o.Name(name), '"')), '"')
}

// withBody adds a body. A long body is truncated and written as a string.
func (s *recordWriter) withBody(o jsontext.Object, body []byte) jsontext.Object {
	if len(body) <= s.tracer.BodyMax {
		return append(o.Name("body"), body...)
	}
	return o.Text("body", string(body[:s.tracer.BodyMax]))
}
