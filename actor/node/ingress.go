package node

import (
	"runtime/debug"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node/wire"
)

// ingress decodes lines of input and routes messages to actors. It belongs to the goroutine that reads standard input,
// or to a Simulator. It may block while a mailbox is full.
type ingress struct {
	node          *Node
	service       Service
	reader        *Reader
	initialised   bool                     // init has been handled
	preInit       preInitQueue             // messages that arrived before init
	loggedUnknown map[string]bool          // message types without a route that have been logged
	disagreements map[string]*disagreement // by peer

	fatalErr     error // non-nil if handling the most recent line terminated the node
	endDelivered bool  // the request table has been notified that the input has ended
}

// maxLoggedUnknownTypes is the maximum number of unknown message types that are logged.
const maxLoggedUnknownTypes = 64

func newIngress(sys *actor.System, log *zap.Logger, output output, service Service, reader *Reader, tracer *tracer) *ingress {
	return &ingress{
		service:       service,
		reader:        reader,
		loggedUnknown: make(map[string]bool),
		node: &Node{
			System: sys, log: log, output: output, rpc: rpcTableRef{}, routes: make(map[string]route), tracer: tracer,
			now: sys.Elapsed, replyTimeout: clientTimeout - replyMargin, handlers: new(any),
		},
	}
}

// feed handles one line, which the caller must not modify afterwards. A malformed line has no effect on other lines. An
// error means that the node must exit.
func (in *ingress) feed(line []byte) error {
	m, err := in.reader.decoder.Decode(line)
	if err != nil {
		in.rejectLine(m, err)
		return nil
	}
	return in.handleMessage(m)
}

// handleMessage handles a decoded message. An error means that the node must exit.
func (in *ingress) handleMessage(m wire.Message) error {
	switch {
	case m.Type == "init" && !m.HasInReplyTo:
		return in.initialise(m)
	case in.initialised:
		in.dispatch(m, in.node.now())
	default:
		in.queueUntilInit(m)
	}
	return nil
}

// dispatch passes a reply to the request table, and any other message to its route.
func (in *ingress) dispatch(m wire.Message, arrived time.Duration) {
	if in.node.tracer != nil {
		in.node.tracer.recordReceive(&m, arrived)
	}
	if !in.admit(&m) {
		return
	}
	if m.HasInReplyTo {
		in.node.rpc.deliverReply(m.InReplyTo, &rpcReply{from: m.Src, typ: m.Type, body: m.Body}, in.node.tracer.source())
		return
	}
	to, known := in.node.routes[m.Type]
	if !known {
		in.reject(m, Errorf(maelstrom.NotSupported, "this node does not support messages of type %q", truncate(m.Type)))
		in.logUnknownType(m)
		return
	}
	if err := callRoute(to, m, arrived); err != nil {
		in.node.log.Warn("refused a request", zap.String("src", truncate(m.Src)), zap.String("type", m.Type), errorField(err), stackField(err))
		in.reject(m, toProtocolError(err))
	}
}

// callRoute passes a message to its route. It returns a panic in the route as an error, so that the panic affects only
// this message.
func callRoute(to route, m wire.Message, arrived time.Duration) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = &actor.PanicError{Path: "route " + m.Type, Value: value, Stack: debug.Stack()}
		}
	}()
	return to(m, arrived)
}

// logUnknownType logs a warning the first time that a message type without a route is received.
func (in *ingress) logUnknownType(m wire.Message) {
	if typ := truncate(m.Type); !in.loggedUnknown[typ] && len(in.loggedUnknown) < maxLoggedUnknownTypes {
		in.loggedUnknown[typ] = true
		in.node.log.Warn("unknown type of message", zap.String("type", typ), zap.String("src", truncate(m.Src)))
	}
}

// rejectLine rejects a malformed or oversized line. If the line names its sender, the sender gets an error reply.
func (in *ingress) rejectLine(m wire.Message, err error) {
	in.node.log.Warn("refused a line", zap.String("src", truncate(m.Src)), errorField(err))
	in.reject(m, Errorf(maelstrom.MalformedRequest, "%v", err))
}

// reject replies to a request with an error. It does nothing for replies, or for messages whose sender expects no
// reply. Before init, the node uses the message's destination as its own ID.
func (in *ingress) reject(m wire.Message, err *Error) {
	self := in.node.id
	if self == "" {
		self = m.Dest
	}
	if !wantsReply(m) || m.HasInReplyTo || self == "" {
		return
	}
	in.node.write(wire.Header{Src: self, Dest: m.Src, Type: "error", InReplyTo: m.MsgID, HasInReplyTo: true}, errorBody(err), in.node.tracer.source())
}
