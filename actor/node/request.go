package node

import (
	"fmt"
	"reflect"
	"strings"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node/wire"
)

// Request is a message from a client or another node. Its fields are decoded into a Q, and its reply is an R. Each
// request must get one reply. An actor may keep it and reply later, or pass it to another actor.
type Request[Q, R any] struct {
	From string // the node or client that sent it
	Body Q
	origin
}

// origin holds the parts of a request that are needed to reply to it.
type origin struct {
	node       *Node
	from       string        // the sender of the request
	typ        string        // message type of the reply
	id         int64         // msg_id of the request
	wantsReply bool          // the sender waits for a reply
	arrived    time.Duration // when the node read the request
	source     *actor.Source // cause of the reply, for the trace; nil if the node is not traced
}

// WantsReply reports whether the sender waits for a reply. If it does not, Reply and Fail do nothing.
func (r Request[Q, R]) WantsReply() bool { return r.wantsReply }

// Reply sends a reply with the fields of body. The reply's type is the request's type followed by _ok.
func (r Request[Q, R]) Reply(body R) { r.reply(r.typ, body) }

// ReplyWith sends a reply whose fields are already encoded.
func (r Request[Q, R]) ReplyWith(fields wire.Appender) { r.reply(r.typ, fields) }

// Fail replies with an error. An [*Error] keeps its code. [actor.ErrFull] and [actor.ErrStopped] become temporarily
// unavailable (11), [actor.ErrTimeout] becomes timeout (0), and any other cause, such as a panic, becomes crash (13).
func (r Request[Q, R]) Fail(cause error) { r.fail(toProtocolError(cause)) }

// MessageType returns the type of the request, for traces.
func (r Request[Q, R]) MessageType() string { return strings.TrimSuffix(r.typ, "_ok") }

// Refuse implements [actor.Refusable]. It rejects the request by replying with an error. If the actor panics after it
// has already replied, Refuse sends a second reply, which clients and nodes drop.
func (r Request[Q, R]) Refuse(cause error) { r.Fail(cause) }

func (o *origin) fail(err *Error) { o.reply("error", errorBody(err)) }

// reply sends a reply, unless the sender expects none or is a client that has timed out.
func (o *origin) reply(typ string, fields any) {
	if !o.wantsReply {
		return
	}
	o.node.observations.removeRequest(o.from, o.id)
	header := wire.Header{Src: o.node.id, Dest: o.from, Type: typ, InReplyTo: o.id, HasInReplyTo: true}
	if wire.IsClient(o.from) && o.node.now()-o.arrived > o.node.replyTimeout {
		o.node.log.Warn("reply dropped: the client has stopped waiting", zap.String("dest", truncate(o.from)), zap.Int64("in_reply_to", o.id))
		if o.node.recorded { // Record the dropped reply too, because a replay compares all replies.
			line, _ := wire.AppendMessage(nil, header, fields)
			o.node.Output(line)
		}
		return
	}
	o.node.write(header, fields, o.source)
}

// wantsReply reports whether the sender of m expects a reply, which is the case if m has a msg_id and a source.
func wantsReply(m wire.Message) bool { return m.HasMsgID && m.Src != "" }

// None is an empty message body, such as the body of broadcast_ok.
type None struct{}

// route decodes a message and sends it to an actor. arrived is the time at which the message was read.
type route func(m wire.Message, arrived time.Duration) error

// Handle routes messages of type typ to an actor. It decodes their fields into a Q, and wrap turns the request into a
// message for the actor. Requests whose fields cannot be decoded get error 12 and never reach the actor. Messages from
// one sender arrive in the order in which they were read.
//
// M must implement [actor.Refusable], as Request and types that embed it do, so that the sender gets an error if the
// actor panics or terminates. If M is an interface, the values that wrap returns must implement Refusable.
//
// Only a [Service] may call Handle, once for each type. It panics if the type already has a route, or if to is the zero
// Ref.
func Handle[Q, R, M any](n *Node, typ string, to actor.Ref[M], wrap func(Request[Q, R]) M) {
	shape, err := wire.ShapeOf[Q]()
	n.checkRoute(typ, err, to.IsZero(), reflect.TypeFor[M]())
	replyType := typ + "_ok"
	_, isNone := any(*new(Q)).(None) // None has no fields to decode
	// Only the first request is checked against these names.
	untagged := untaggedFields(reflect.TypeFor[Q]())
	n.routes[typ] = func(m wire.Message, arrived time.Duration) error {
		if untagged != nil {
			n.warnOfSpelling(typ, untagged, m.Body)
			untagged = nil
		}
		r := Request[Q, R]{From: m.Src, origin: origin{
			node: n, from: m.Src, typ: replyType, id: m.MsgID, wantsReply: wantsReply(m), arrived: arrived,
		}}
		if !isNone {
			if err := shape.Unmarshal(m.Body, &r.Body); err != nil {
				return Errorf(maelstrom.MalformedRequest, "%s: %v", typ, err)
			}
		}
		r.source = n.tracer.source()
		n.observations.addRequest(&m, to.Path(), arrived)
		wrapped := wrap(r)
		n.readerMeter.pause()
		to.SendFrom(wrapped, r.source) // If the actor has terminated, this rejects the request.
		n.readerMeter.resume()
		return nil
	}
}

// checkRoute panics if messages of type typ cannot be routed to an actor with the given message type. shapeErr is the
// error from [wire.ShapeOf] for their fields, and zeroRef reports whether the actor's Ref is zero.
func (n *Node) checkRoute(typ string, shapeErr error, zeroRef bool, message reflect.Type) {
	_, taken := n.routes[typ]
	switch {
	case shapeErr != nil:
		panic(fmt.Sprintf("node: route %s: %v", typ, shapeErr))
	case taken || typ == "init":
		panic("node: route " + typ + ": this type already has a route")
	case zeroRef:
		panic("node: route " + typ + ": the Ref is zero")
	case message.Kind() != reflect.Interface && !message.Implements(reflect.TypeFor[actor.Refusable]()):
		panic(fmt.Sprintf("node: route %s: %v has no Refuse method, so its sender would get no reply after a panic", typ, message))
	}
}
