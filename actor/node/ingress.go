package node

import (
	"fmt"
	"strings"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/node/internal/metrics"
	"eddy/actor/node/internal/nodelog"
	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/mistake"
	"eddy/internal/logformat/tracemark"
	"eddy/internal/nodekit/handover"
)

// ingress routes the messages that have left the admitter to actors. It belongs to the admitter, or to a replay.
type ingress struct {
	node          *Node
	ledger        *ledger // nil in a replay
	service       Service
	reader        *Reader
	clientTimeout time.Duration        // see Options.ClientTimeout
	recorder      inputRecorder        // nil unless the node is being recorded
	instruments   *metrics.Instruments // nil unless the node is live

	// These fields are set when the service starts.
	routes       routeTable
	requestTable *kernel.Actor
	limits       timeLimits
	handOver     *route // leads the polls of an orderly stop to the service; nil if it has no such route
	initialised  bool

	loggedUnknown   map[string]bool          // message types without a route that have been logged
	disagreements   map[string]*disagreement // by peer
	rejectionBodies map[string]any           // by text, encoded once because a rejection must be cheap

	fatalErr     error // non-nil if handling the most recent line terminated the node
	endDelivered bool  // the request table has been notified that the input has ended
}

// maxLoggedUnknownTypes is the maximum number of unknown message types that are logged.
const maxLoggedUnknownTypes = 64

func newIngress(n *Node, l *ledger, service Service, reader *Reader, clientTimeout time.Duration) *ingress {
	if clientTimeout < 0 {
		close(n.noTimeout)
	}

	recorder, _ := kernel.SystemOf(n.System).Executor().(inputRecorder)
	return &ingress{
		node:          n,
		ledger:        l,
		service:       service,
		reader:        reader,
		clientTimeout: clientTimeout,
		recorder:      recorder,
		routes:        newRouteTable(n.declared.routes),
		loggedUnknown: make(map[string]bool),
	}
}

// take handles a message that has left the admitter, and records it if the node is being recorded.
func (in *ingress) take(d *delivery) {
	if in.recorder != nil {
		in.recorder.BeginInput(d.encode())
		defer in.recorder.EndInput()
	}
	in.deliver(d)
}

// deliver handles a message from the admitter or from a recording. If the node must exit, it sets fatalErr.
func (in *ingress) deliver(d *delivery) {
	switch {
	case d.rejection != "":
		in.rejectUnadmitted(d)
	case isInit(d.Message):
		in.fatalErr = in.initialise(*d.Message)
	default:
		in.dispatch(d)
	}
}

// dispatch passes a reply to the request table, and any other message to its route.
func (in *ingress) dispatch(d *delivery) {
	n := in.node
	m := d.Message
	if n.tracer != nil {
		n.tracer.RecordReceive(m, d.at, d.waited)
	}

	// Only the tracer may see the mark. If it reached a handler, tracing could change a run's verdict.
	m.Body = in.unmarked(m)
	if !in.agrees(m) {
		// The sender has another strategy or list of nodes, or the message is about such a disagreement.
		return
	}

	if m.HasInReplyTo {
		n.rpc.deliverReply(m.InReplyTo, &rpcReply{from: m.Src, typ: m.Type, body: m.Body}, n.tracer.Source())
		return
	}

	r := in.routes.find(m.Type)
	if r == nil {
		in.rejectUnknownType(*m)
		return
	}

	if err := in.routeRequest(r, d); err != nil {
		n.log.Warn("refused a request", zap.String("src", nodelog.Truncate(m.Src)), zap.String("type", m.Type),
			nodelog.Error(err), nodelog.Stack(err))
		// The controller, and possibly the ledger, already count the request. The reply of reject carries neither its
		// ticket nor its entry, so the stdout actor will not report it to them.
		n.reportReply(d.ticket, asFailure)
		n.replied.report([]entryID{d.entry})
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
		// Only nodes add marks, so a client's field with that name is its own data.
		return m.Body
	}
	return mark.Cut(m.Body)
}

// routeRequest decodes a request, lists it in the ledger, and sends it to the actor of its route. It returns a panic in
// the program's functions as an error, so that the panic affects only this message.
func (in *ingress) routeRequest(r *route, d *delivery) (err error) {
	defer func() {
		if value := recover(); value != nil {
			failure := kernel.Recovered("route "+d.Type, value)
			err = (*actor.PanicError)(failure)
			event := kernel.Event{Kind: kernel.EventPanic, Path: failure.Path, Type: d.Type, Err: err, Panic: failure}
			kernel.SystemOf(in.node.System).Report(&event)
		}
	}()

	body, err := in.decode(r, d)
	if err != nil {
		return err
	}
	shard := r.shardOf(body)

	o := in.originOf(r, d)
	in.node.observations.addRequest(d.Message, r.paths[shard], o.arrived)

	// The entry must exist before the actor can reply. The poll of an orderly stop gets none, because its reply does
	// not leave the node.
	var t tie
	if o.wantsReply && r.typ != handover.Type {
		r.watch.add(&o)
		o.entry, t = in.ledger.add(&o, r.typ, r.paths[shard], r.quota, r.watch)
		// If send panics, dispatch needs the entry to remove it.
		d.entry = o.entry
	}

	r.typed.send(shard, body, o, t)
	return nil
}

// decode decodes the fields of a request.
func (in *ingress) decode(r *route, d *delivery) (body any, err error) {
	body = r.typed.newBody()
	if _, isNone := body.(*None); isNone { // None has no fields to decode.
		return body, nil
	}
	if err := r.typed.unmarshal(d.Body, body); err != nil {
		return nil, Errorf(maelstrom.MalformedRequest, "%s: %v", r.typ, err)
	}
	r.first.check(in.node, r, d.Body)
	return body, nil
}

// originOf returns what is needed to reply to a request.
func (in *ingress) originOf(r *route, d *delivery) origin {
	return origin{
		node:       in.node,
		from:       d.Src,
		typ:        r.replyType,
		isDynamic:  r.hasDynamicReply,
		id:         d.MsgID,
		wantsReply: wantsReply(d.Message),
		arrived:    d.at - d.aged,
		deadline:   in.deadlineOf(d),
		ticket:     d.ticket,
		source:     in.node.tracer.Source(),
	}
}

// rejectUnadmitted replies with error 11 to a message that the admitter has rejected.
func (in *ingress) rejectUnadmitted(d *delivery) {
	if !in.initialised {
		// The node may have no ID yet, and only reject can reply without one.
		in.reject(*d.Message, Errorf(maelstrom.TemporarilyUnavailable, "%s", d.rejection))
		return
	}

	n := in.node
	if n.tracer != nil {
		n.tracer.RecordReceive(d.Message, d.at, d.waited)
	}

	// Unlike reject, an origin drops the reply if the client has already timed out, which it may have after its wait.
	o := origin{node: n, from: d.Src, id: d.MsgID, arrived: d.at - d.aged, source: n.tracer.Source()}
	o.send(rejectionOutput{n}, "error", in.rejectionBody(d.rejection), asFailure, d.at)
}

// rejectionBody returns the encoded fields of a rejection.
func (in *ingress) rejectionBody(rejection string) any {
	if body := in.rejectionBodies[rejection]; body != nil {
		return body
	}

	if in.rejectionBodies == nil || len(in.rejectionBodies) >= maxRejectionTexts {
		// The texts name actors, which a service may keep spawning, so the cache needs a bound.
		in.rejectionBodies = make(map[string]any)
	}

	text := jsontext.AppendString(nil, nodelog.Truncate(rejection))
	fields := fmt.Sprintf(`"code":%d,"text":%s`, maelstrom.TemporarilyUnavailable, text)
	in.rejectionBodies[rejection] = wire.Encoded(fields)
	return in.rejectionBodies[rejection]
}

// rejectionOutput marks the lines of rejections as free of service time. Otherwise a simulated rejection would cost as
// much as the request, and no node could keep serving under overload.
type rejectionOutput struct{ node *Node }

func (r rejectionOutput) Send(l Line) actor.Delivery {
	l.cost = kernel.Free()
	return r.node.output.Send(l)
}

// rejectUnknownType rejects a message without a route, and logs a warning for the first one of its type.
func (in *ingress) rejectUnknownType(m wire.Message) {
	typ := nodelog.Truncate(m.Type)
	in.reject(m, Errorf(maelstrom.NotSupported, "this node does not support messages of type %q", typ))

	// The sender chooses the types, so both the log and the map need a bound.
	if !in.loggedUnknown[typ] && len(in.loggedUnknown) < maxLoggedUnknownTypes {
		in.loggedUnknown[typ] = true
		in.node.log.Warn(mistake.UnknownType, zap.String("type", typ), zap.String("src", nodelog.Truncate(m.Src)),
			in.routesFor(m.Src))
	}
}

// routesFor returns the field of a warning that lists the routed types, with which a report takes the warning for a
// mistake. The field is empty unless the sender is a peer, and if the service may declare routes while it holds init.
func (in *ingress) routesFor(sender string) zap.Field {
	if !in.initialised || in.node.initHeld {
		return zap.Skip()
	}
	if _, isPeer := in.node.Place(sender); !isPeer {
		return zap.Skip()
	}

	var types []string
	for _, r := range in.routes.inOrder {
		if r.typ != handover.Type {
			types = append(types, r.typ)
		}
	}
	return zap.String(mistake.RoutesField, strings.Join(types, ", "))
}

// rejectLine rejects a malformed or oversized line. If the line names its sender, the sender gets an error reply.
func (in *ingress) rejectLine(m wire.Message, err error) {
	in.node.log.Warn("refused a line", zap.String("src", nodelog.Truncate(m.Src)), nodelog.Error(err))
	in.reject(m, Errorf(maelstrom.MalformedRequest, "%v", err))
}

// rejectLongLine rejects a line that exceeds the limit. If the beginning of the line names its sender, the sender gets
// an error reply.
func (in *ingress) rejectLongLine(tooLong *lineTooLongError) {
	m, _ := in.reader.decoder.Decode(tooLong.Prefix)
	in.rejectLine(m, tooLong)
}

// reject replies to a request with an error. It does nothing for replies, or for messages whose sender expects no
// reply. Before init, the node uses the message's destination as its own ID.
func (in *ingress) reject(m wire.Message, err *Error) {
	self := in.node.id
	if self == "" {
		self = m.Dest
	}
	if !wantsReply(&m) || m.HasInReplyTo || self == "" { // Without an ID, the reply would have no src.
		return
	}

	header := wire.Header{Src: self, Dest: m.Src, Type: "error", InReplyTo: m.MsgID, HasInReplyTo: true}
	in.node.write(header, errorBody(err), in.node.tracer.Source())
}
