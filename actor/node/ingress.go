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
// or to a Simulator. It may wait for room in a mailbox.
type ingress struct {
	node     *Node
	service  Service
	reader   *Reader
	ready    bool // init has been handled
	waiting  queue
	unrouted map[string]bool // logged types without a route

	failure      error // why the last line has ended the node
	endDelivered bool  // the request table knows that the input has ended
}

// unroutedMax is the number of unknown types to log.
const unroutedMax = 64

func newIngress(sys *actor.System, log *zap.Logger, output output, service Service, reader *Reader, tracer *tracer) *ingress {
	return &ingress{
		service:  service,
		reader:   reader,
		unrouted: make(map[string]bool),
		node: &Node{
			System: sys, log: log, output: output, rpc: requestsRef{}, routes: make(map[string]route), tracer: tracer,
			now: sys.Elapsed, answerWithin: clientTimeout - answerMargin,
		},
	}
}

// feed handles one line, whose bytes must not change later. A malformed line has no effect on others. An error means
// that the node must end.
func (in *ingress) feed(line []byte) error {
	m, err := in.reader.decoder.Decode(line)
	if err != nil {
		in.refuseLine(m, err)
		return nil
	}
	return in.take(m)
}

// take handles a message; see feed.
func (in *ingress) take(m wire.Message) error {
	switch {
	case m.Type == "init" && !m.HasInReplyTo:
		return in.initialise(m)
	case in.ready:
		in.dispatch(m, in.node.now())
	default:
		in.wait(m)
	}
	return nil
}

func (in *ingress) dispatch(m wire.Message, arrived time.Duration) {
	if in.node.tracer != nil {
		in.node.tracer.arrives(&m, arrived)
	}
	if m.HasInReplyTo {
		in.node.rpc.answered(m.InReplyTo, &rpcReply{from: m.Src, typ: m.Type, body: m.Body}, in.node.tracer.source())
		return
	}
	to, known := in.node.routes[m.Type]
	if !known {
		in.refuse(m, Errorf(maelstrom.NotSupported, "this node does not support messages of type %q", clip(m.Type)))
		in.logUnrouted(m)
		return
	}
	if err := follow(to, m, arrived); err != nil {
		in.node.log.Warn("refused a request", zap.String("src", clip(m.Src)), zap.String("type", m.Type), because(err), stackOf(err))
		in.refuse(m, errorFor(err))
	}
}

// follow calls the route of a message. It returns a panic of the route as an error, so that it only affects this
// message.
func follow(to route, m wire.Message, arrived time.Duration) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = &actor.PanicError{Path: "route " + m.Type, Value: value, Stack: debug.Stack()}
		}
	}()
	return to(m, arrived)
}

// logUnrouted logs a type without a route, once.
func (in *ingress) logUnrouted(m wire.Message) {
	if typ := clip(m.Type); !in.unrouted[typ] && len(in.unrouted) < unroutedMax {
		in.unrouted[typ] = true
		in.node.log.Warn("unknown type of message", zap.String("type", typ), zap.String("src", clip(m.Src)))
	}
}

// refuseLine refuses a malformed or too long line. If the line names its sender, the sender gets an error.
func (in *ingress) refuseLine(m wire.Message, err error) {
	in.node.log.Warn("refused a line", zap.String("src", clip(m.Src)), because(err))
	in.refuse(m, Errorf(maelstrom.MalformedRequest, "%v", err))
}

// refuse replies to a request with an error. It does nothing for replies, and for messages whose sender expects no
// reply. Before init the node uses the id to which the message was sent.
func (in *ingress) refuse(m wire.Message, err *Error) {
	self := in.node.id
	if self == "" {
		self = m.Dest
	}
	if !asks(m) || m.HasInReplyTo || self == "" {
		return
	}
	in.node.write(wire.Header{Src: self, Dest: m.Src, Type: "error", InReplyTo: m.MsgID, HasInReplyTo: true}, errorBody(err), in.node.tracer.source())
}
