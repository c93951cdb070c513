package node

import (
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/internal/method"
	"eddy/actor/node/internal/nilerror"
	"eddy/actor/node/internal/nodelog"
)

// Serve routes messages of type typ to a method of an actor's state (see [actor.Own]), and replies with its result:
//
//	func (s *set) read(node.None) (values, error) { return values{s.known}, nil }
//
//	node.Serve(n, "read", owner, (*set).read)
//
// The fields of the message are decoded into a Q, as by [Handle]. The reply is encoded before the actor handles its
// next message, so it may refer to the state. An error becomes an error reply, as in [Request.Fail], or is logged if
// the sender expects no reply. If the method panics, the sender gets error 13, and the actor restarts. If its
// result cannot be encoded, only that request fails; see [Request.Reply].
//
// A trace names a generic method or a function literal by the state and typ, as in "set@read".
//
// A method that needs its sender, or replies later, takes the [Request] itself. So does a method of a shard, with
// [HandleByKey]:
//
//	func (s *set) merge(r node.Request[values, node.None]) { ... r.From ... }
//
//	node.Handle(n, "merge", owner, actor.To((*set).merge))
func Serve[S, Q, R any](n *Node, typ string, to actor.Ref[actor.Method[S]], handler func(*S, Q) (R, error)) {
	routeToMethod(n, typ, to, handler, func(state *S, r Request[Q, R]) {
		reply, err := handler(state, r.Body)
		if nilerror.Normalize(err) != nil {
			r.origin.warnOfUnreportedError(typ, err)
			r.Fail(err)
			return
		}
		r.Reply(reply)
	})
}

// Accept is [Serve] for a method without results. When the method has returned, the sender gets a reply without fields,
// such as broadcast_ok, unless it expects none.
func Accept[S, Q any](n *Node, typ string, to actor.Ref[actor.Method[S]], handler func(*S, Q)) {
	routeToMethod(n, typ, to, handler, func(state *S, r Request[Q, None]) {
		handler(state, r.Body)
		r.Reply(None{})
	})
}

// routeToMethod routes messages of type typ to the function serve. A trace gives them the name of handler.
func routeToMethod[S, Q, R any](
	n *Node, typ string, to actor.Ref[actor.Method[S]], handler any, serve func(*S, Request[Q, R]),
) {
	name := method.NameInRoute(handler, typ)
	if name == "" {
		panic("node: route " + typ + ": the method is nil")
	}
	if _, isRequest := any(*new(Q)).(interface{ payload() any }); isRequest { // It would be decoded as an empty one.
		panic("node: route " + typ + ": " + name + " takes a Request instead of its body: " +
			"route it with node.Handle and actor.To, and let it reply")
	}
	Handle(n, typ, to, func(r Request[Q, R]) actor.Method[S] { return method.New(name, serve, r) })
}

// Acknowledge replies to each message of type typ without fields, and does nothing else. It is for a request that the
// node has no use for, such as topology. It spawns an actor named ack/TYPE.
func Acknowledge(n *Node, typ string) {
	type request = Request[None, None]
	to := actor.Spawn(n, "ack/"+typ, func(*actor.Context[request]) actor.Actor[request] {
		return actor.Func[request](func(_ *actor.Context[request], r request) { r.Reply(None{}) })
	})
	Handle(n, typ, to, func(r request) request { return r })
}

// warnOfUnreportedError logs the error of a method if no reply will carry it.
func (o *origin) warnOfUnreportedError(typ string, err error) {
	if !o.wantsReply {
		o.node.log.Warn("a handler failed, and its sender expects no reply",
			zap.String("type", typ), zap.String("src", nodelog.Truncate(o.from)), zap.Error(err))
	}
}
