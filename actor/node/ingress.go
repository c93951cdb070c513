package node

import (
	"fmt"
	"runtime/debug"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/node/internal/metrics"
	"eddy/actor/node/internal/nodelog"
	"eddy/actor/node/internal/tracing"
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/nodestate"
	"eddy/internal/peer/handover"
	"eddy/internal/text/jsontext"
	"eddy/internal/text/tracemark"
)

// ingress routes the messages that have left the edge to actors. It belongs to the goroutine that reads standard input,
// or to a Simulator.
type ingress struct {
	node          *Node
	service       Service
	reader        *Reader
	instruments   *metrics.Instruments     // nil unless the node is live
	handOver      route                    // leads the polls of an orderly stop to the service; zero if it has no such route
	initialised   bool                     // init has been handled
	loggedUnknown map[string]bool          // message types without a route that have been logged
	disagreements map[string]*disagreement // by peer

	rejectionBodies map[string]any // the fields of the edge's rejections by text, encoded once because a rejection must be cheap

	decoded      *delivery // the decoded form of the input that is being recorded; nil in a replay
	fatalErr     error     // non-nil if handling the most recent line terminated the node
	endDelivered bool      // the request table has been notified that the input has ended
}

// maxLoggedUnknownTypes is the maximum number of unknown message types that are logged.
const maxLoggedUnknownTypes = 64

func newIngress(sys *actor.System, log *zap.Logger, output output, service Service, reader *Reader, tracer *tracing.Tracer) *ingress {
	in := &ingress{
		service:       service,
		reader:        reader,
		loggedUnknown: make(map[string]bool),
		node: &Node{
			System: sys, output: output, rpc: rpcTableRef{}, routes: make(map[string]route), tracer: tracer,
			now: sys.Elapsed, replyTimeout: clientTimeout - replyMargin, statuses: make(chan *handover.Status, 1),
			shared: nodestate.Share(&nodestate.State{Margin: func(time.Duration) time.Duration { return deadlineMargin }}),
		},
	}
	in.node.setLog(log)
	in.node.edge = newEdge(in)
	return in
}

// deliver handles a message that has left the edge. If the node must exit, it sets fatalErr.
func (in *ingress) deliver(d *delivery) {
	switch {
	case d.rejection != "":
		in.rejectAtEdge(d)
	case d.Type == "init" && !d.HasInReplyTo:
		in.fatalErr = in.initialise(*d.Message)
	default:
		in.dispatch(d)
	}
}

// dispatch passes a reply to the request table, and any other message to its route.
func (in *ingress) dispatch(d *delivery) {
	m := d.Message
	if in.node.tracer != nil {
		in.node.tracer.RecordReceive(m, d.at, d.waited)
	}
	m.Body = in.unmarked(m)
	if !in.agrees(m) {
		return
	}
	if m.HasInReplyTo {
		in.node.rpc.deliverReply(m.InReplyTo, &rpcReply{from: m.Src, typ: m.Type, body: m.Body}, in.node.tracer.Source())
		return
	}
	to, known := in.node.routes[m.Type]
	if !known {
		in.reject(*m, Errorf(maelstrom.NotSupported, "this node does not support messages of type %q", nodelog.Truncate(m.Type)))
		in.logUnknownType(*m)
		return
	}
	if err := callRoute(to, d); err != nil {
		in.node.log.Warn("refused a request", zap.String("src", nodelog.Truncate(m.Src)), zap.String("type", m.Type), nodelog.Error(err), nodelog.Stack(err))
		in.node.reportReply(d.ticket, true)
		in.node.ledger.report([]entryID{d.entry})
		in.reject(*m, toProtocolError(err))
	}
}

// unmarked returns the body of a message as the sender's program has written it. A traced peer adds a mark, whether or
// not this node is traced.
func (in *ingress) unmarked(m *wire.Message) []byte {
	mark, found := tracemark.From(m.Src, m.Body)
	if !found {
		return m.Body
	}
	if _, isPeer := in.node.Place(m.Src); !isPeer && wire.IsClient(m.Src) {
		return m.Body
	}
	return mark.Cut(m.Body)
}

// callRoute passes a message to its route. It returns a panic in the route as an error, so that the panic affects only
// this message.
func callRoute(to route, d *delivery) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = &actor.PanicError{Path: "route " + d.Type, Value: value, Stack: debug.Stack()}
		}
	}()
	return to.send(d)
}

// rejectAtEdge replies with error 11 to a message that the edge has rejected.
func (in *ingress) rejectAtEdge(d *delivery) {
	n := in.node
	if !in.initialised {
		in.reject(*d.Message, Errorf(maelstrom.TemporarilyUnavailable, "%s", d.rejection))
		return
	}
	if n.tracer != nil {
		n.tracer.RecordReceive(d.Message, d.at, d.waited)
	}
	body := in.rejectionBodies[d.rejection]
	if body == nil {
		if in.rejectionBodies == nil || len(in.rejectionBodies) >= maxRejectionTexts {
			in.rejectionBodies = make(map[string]any)
		}
		text := jsontext.AppendString(nil, nodelog.Truncate(d.rejection))
		body = wire.Encoded(fmt.Sprintf(`"code":%d,"text":%s`, maelstrom.TemporarilyUnavailable, text))
		in.rejectionBodies[d.rejection] = body
	}
	o := origin{node: n, from: d.Src, id: d.MsgID, arrived: d.at - d.aged, source: n.tracer.Source()}
	o.send(rejectionOutput{n}, "error", body, true, d.at)
}

// rejectionOutput marks the lines of rejections as free of service time. Otherwise a simulated rejection would cost as
// much as the request, and no node could keep serving under overload.
type rejectionOutput struct{ node *Node }

func (r rejectionOutput) Send(l Line) actor.Delivery {
	l.cost = kernel.Free()
	return r.node.output.Send(l)
}

// logUnknownType logs a warning the first time that a message type without a route is received.
func (in *ingress) logUnknownType(m wire.Message) {
	if typ := nodelog.Truncate(m.Type); !in.loggedUnknown[typ] && len(in.loggedUnknown) < maxLoggedUnknownTypes {
		in.loggedUnknown[typ] = true
		in.node.log.Warn("unknown type of message", zap.String("type", typ), zap.String("src", nodelog.Truncate(m.Src)))
	}
}

// rejectLine rejects a malformed or oversized line. If the line names its sender, the sender gets an error reply.
func (in *ingress) rejectLine(m wire.Message, err error) {
	in.node.log.Warn("refused a line", zap.String("src", nodelog.Truncate(m.Src)), nodelog.Error(err))
	in.reject(m, Errorf(maelstrom.MalformedRequest, "%v", err))
}

// reject replies to a request with an error. It does nothing for replies, or for messages whose sender expects no
// reply. Before init, the node uses the message's destination as its own ID.
func (in *ingress) reject(m wire.Message, err *Error) {
	self := in.node.id
	if self == "" {
		self = m.Dest
	}
	if !wantsReply(&m) || m.HasInReplyTo || self == "" {
		return
	}
	in.node.write(wire.Header{Src: self, Dest: m.Src, Type: "error", InReplyTo: m.MsgID, HasInReplyTo: true}, errorBody(err), in.node.tracer.Source())
}
