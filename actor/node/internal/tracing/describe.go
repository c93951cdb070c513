package tracing

import (
	"reflect"
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/internal/fact"
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/describe"
	"eddy/internal/base/jsontext"
)

// This file connects a node's trace to the descriptions and the decisions of its service.

// AddRoute lets the trace decode the messages of a type into a body, if that can describe itself. unmarshal is called
// from any goroutine with a pointer to a new body, but not before EndRoutes.
func (t *Tracer) AddRoute(typ string, body reflect.Type, unmarshal func(data []byte, into any) error) {
	if t == nil || !describe.Supports(reflect.New(body).Interface()) {
		return
	}

	t.decoders[typ] = func(data []byte) any {
		decoded := reflect.New(body).Interface()
		if err := unmarshal(data, decoded); err != nil {
			return nil
		}
		return decoded
	}
}

// EndRoutes is called when the service has declared all its routes.
func (t *Tracer) EndRoutes() {
	if t != nil {
		close(t.routed)
	}
}

// decode returns a body in a form that can describe itself, or nil. The nodes of a cluster run the same service, so a
// node's own routes also apply to the messages that it sends them.
func (t *Tracer) decode(typ string, body []byte) any {
	select {
	case <-t.routed:
	default:
		return nil
	}

	if decode := t.decoders[typ]; decode != nil {
		defer func() { _ = recover() }() // The route reports a decoder that panics.
		return decode(body)
	}
	return nil
}

// withBody adds the text and the body of a message from or to another party to a record.
func (w *recordWriter) withBody(o openRecord, party, typ string, body []byte) openRecord {
	if decoded := w.tracer.decode(typ, body); decoded != nil && !wire.IsService(party) {
		o = o.text(`,"text":`, w.describe(decoded))
		if w.description.Encoded {
			if facts := w.description.AppendFacts(nil); facts != nil {
				body = slices.Concat(jsontext.Object("{").Text("type", typ), []byte(","), facts[1:])
			}
		}
	}
	return jsontext.AppendShortened(append(o, `,"body":`...), body, w.tracer.BodyMax)
}

// describe sets w.description, and returns its text.
func (w *recordWriter) describe(subject any) string {
	w.description.Nodes = w.tracer.nodeIDs
	w.description.Limit = w.tracer.BodyMax
	w.description.Set(subject)
	return w.description.Text()
}

// RecordDecision writes a decision as a record in a full trace, and otherwise as a log line.
func (t *Tracer) RecordDecision(d describe.Decision, at time.Duration) {
	if c, inActor := t.Running().(interface{ Trace(actor.RecordKind, any) }); inActor {
		c.Trace(actor.RecordState, d)
		return
	}

	// The node's logger may not accept this level.
	line := jsontext.Object(`{"level":"info"`).Int("time", t.startNanos+int64(at)).
		Text("event", describe.DecisionType).Text("node", t.nodeID).Text("type", describe.DecisionType).
		Text("about", d.About).Text("peer", d.Peer).Text("old", d.Old).Text("new", d.New)
	if fact.IsNumber(d.About, d.New) {
		line = append(line.Name("number"), d.New...)
	}
	t.emit(append(line, "}\n"...))
}
