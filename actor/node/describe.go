package node

import (
	"fmt"
	"maps"
	"slices"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/describe"
	"eddy/internal/peer/handover"
	"eddy/internal/text/jsontext"
)

// This file connects a node's trace to the descriptions and the decisions of its service.

// payload returns a pointer to a copy of the body, which has the methods of both kinds of receiver.
func (r Request[Q, R]) payload() any {
	if r.typ == handover.Type+"_ok" {
		return stopPoll{}
	}
	if !describe.Supports((*Q)(nil)) {
		return nil
	}
	body := r.Body
	return &body
}

// stopPoll describes the request of an orderly stop, which has no body.
type stopPoll struct{}

func (stopPoll) Describe(d *describe.Description) {
	d.Add("the node is stopping: report what remains to be handed over")
}

// subjectOf returns the value that describes a message: the message itself, or else the body of its request.
func subjectOf(message any) (subject any) {
	if request, ok := message.(interface{ payload() any }); ok && !describe.Supports(message) {
		defer func() { _ = recover() }() // The message may embed a nil pointer to a request.
		return request.payload()
	}
	return message
}

// bodyDecoder decodes the bodies of a route for the trace. Once its form is set, any goroutine may use it.
type bodyDecoder interface {
	setForm(wire.AnyForm)
	decode(body []byte) any // returns nil for an invalid body
}

type decoderOf[Q any] struct{ shape wire.Shape[Q] }

func (d *decoderOf[Q]) setForm(form wire.AnyForm) { d.shape = d.shape.With(form) }

func (d *decoderOf[Q]) decode(body []byte) any {
	if decoded := new(Q); d.shape.Unmarshal(body, decoded) == nil {
		return decoded
	}
	return nil
}

// traceRoute lets the trace decode the messages of a type, if their bodies can describe themselves.
func traceRoute[Q any](t *tracer, typ string, shape wire.Shape[Q]) {
	if t != nil && describe.Supports((*Q)(nil)) {
		t.decoders[typ] = &decoderOf[Q]{shape}
	}
}

// endRoutes is called when the service has declared all its routes.
func (t *tracer) endRoutes(n *Node) {
	if t != nil {
		for _, d := range t.decoders {
			d.setForm(n.anyForm)
		}
		close(t.routed)
	}
}

// decode returns a body in a form that can describe itself, or nil. The nodes of a cluster run the same service, so a
// node's own routes also apply to the messages that it sends them.
func (t *tracer) decode(typ string, body []byte) any {
	select {
	case <-t.routed:
	default:
		return nil
	}
	if d := t.decoders[typ]; d != nil {
		defer func() { _ = recover() }() // The route reports a decoder that panics.
		return d.decode(body)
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
	w.description.Nodes, w.description.Limit = w.tracer.nodeIDs, w.tracer.BodyMax
	w.description.Set(subject)
	return w.description.Text()
}

func init() {
	describe.DecisionsOf = func(of any) *describe.Decisions {
		n := of.(*Node)
		if n.tracer == nil && !n.serviceLog.Core().Enabled(zap.InfoLevel) {
			return nil
		}
		return &describe.Decisions{Nodes: n.IDs(), Write: n.logDecision}
	}
}

// logDecision writes a decision as a record in a full trace, and otherwise as a log line.
func (n *Node) logDecision(d describe.Decision) {
	c, inActor := n.actor().(interface{ Trace(actor.RecordKind, any) })
	switch t := n.tracer; {
	case t == nil:
		peer := zap.Skip()
		if d.Peer != "" {
			peer = zap.String("peer", d.Peer)
		}
		n.serviceLog.Info(describe.DecisionType, zap.String("type", describe.DecisionType), zap.String("about", d.About),
			peer, zap.String("old", d.Old), zap.String("new", d.New))
	case t.tracing != nil && inActor:
		c.Trace(actor.RecordState, d)
	default: // The logger may not accept this level.
		line := jsontext.Object(`{"level":"info"`).Int("time", t.startNanos+int64(n.now())).
			Text("event", describe.DecisionType).Text("node", n.id).Text("type", describe.DecisionType).
			Text("about", d.About).Text("peer", d.Peer).Text("old", d.Old).Text("new", d.New)
		t.To(append(line, "}\n"...))
	}
}

// Describe implements [describe.Message].
func (m rpcMessage) Describe(d *describe.Description) {
	switch m.kind {
	case rpcCall:
		last := m.call.steps[len(m.call.steps)-1]
		d.Add("call {dest}: {type} {body}", m.call.dest, last.typ, wire.Raw("{"+string(last.fields)+"}"))
	case rpcAnswer:
		d.Add("{src} replies to request {in_reply_to}: {body}", m.answer.from, m.number, m.answer.body)
	case rpcRetry:
		d.Add("request {msg_id} has no reply yet", m.number)
	case rpcDeadline:
		d.Add("request {msg_id} has timed out", m.number)
	case rpcInputEnd:
		d.Add("the input has ended, so all requests fail")
	}
}

// View implements [actor.Viewer].
func (t *requestTable) View() string {
	const shown = 5
	view := fmt.Sprintf("requests without a reply: %d", len(t.outstanding))
	for _, msgID := range slices.Sorted(maps.Keys(t.outstanding))[:min(len(t.outstanding), shown)] {
		call := t.outstanding[msgID]
		view += fmt.Sprintf("\n%d: %s to %s", msgID, call.steps[0].typ, call.dest)
	}
	return view
}
