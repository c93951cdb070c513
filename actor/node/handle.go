package node

import (
	"fmt"
	"reflect"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/node/internal/admission"
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/actorpath"
)

// Handle routes messages of type typ to an actor. It decodes their fields into a Q, and wrap turns the request into a
// message for the actor. Requests whose fields cannot be decoded get error 12 and never reach the actor. Messages from
// one sender arrive in the order in which they were read.
//
// M must implement [actor.Refusable], as Request and types that embed it do, so that the sender gets an error if the
// actor panics or terminates. If M is an interface, the values that wrap returns must implement Refusable.
//
// Handle panics if the type is init or already has a route, or if to is the zero Ref.
//
// A [Service] usually calls it. An actor may do so later, for example while the reply to init is held (see
// [Node.HoldInit]). Until then, messages of that type get error 10. Such a late route has the same back-pressure, but
// [Node.MayWait] does not apply to it, and a trace shows its messages as JSON instead of their descriptions.
func Handle[Q, R, M any](n *Node, typ string, to actor.Ref[M], wrap func(Request[Q, R]) M) {
	shape, err := wire.ShapeOf[Q]()
	checkRoute(typ, err, to.IsZero(), reflect.TypeFor[M]())

	typed := &typedRoute[Q, R, M]{shape: shape.With(n.anyForm), to: []actor.Ref[M]{to}, wrap: wrap}
	r := n.newRoute(typ, reflect.TypeFor[Q](), reflect.TypeFor[R](), reflect.TypeFor[M](), typed)
	r.addReceiver(to, to.Path())
	n.declared.routes.add(r)
}

// HandleByKey is like [Handle] for a group of shards. It sends each request directly to the [actor.Group.Owner] of the
// key that the function key finds in its fields:
//
//	logs := actor.SpawnShards(n, "log", newLog, actor.Shards(4))
//	node.HandleByKey(n, "send", logs, func(b sendBody) string { return b.Key }, wrap)
//
// Each shard has its own admission queue in an overloaded node, so a busy shard does not hold up other senders'
// requests for the others. To find that queue, the node decodes a request and calls key once more before it admits the
// request. The result of key must therefore depend only on its argument. A panic in key fails only that request.
func HandleByKey[Q, R, M any](n *Node, typ string, to actor.Group[M], key func(Q) string, wrap func(Request[Q, R]) M) {
	shape, err := wire.ShapeOf[Q]()
	checkRoute(typ, err, len(to) == 0, reflect.TypeFor[M]())
	if key == nil {
		panic("node: route " + typ + ": the function that returns the key is nil")
	}

	typed := &typedRoute[Q, R, M]{shape: shape.With(n.anyForm), to: to, key: key, wrap: wrap}
	r := n.newRoute(typ, reflect.TypeFor[Q](), reflect.TypeFor[R](), reflect.TypeFor[M](), typed)
	for _, shard := range to {
		r.addReceiver(shard, shard.Path())
	}
	n.declared.routes.add(r)
}

// checkRoute panics if messages of type typ cannot be routed to an actor with the given message type. shapeErr is the
// error from [wire.ShapeOf] for their fields, and zeroRef reports whether the actor's Ref is zero.
func checkRoute(typ string, shapeErr error, zeroRef bool, message reflect.Type) {
	switch {
	case shapeErr != nil:
		panic(fmt.Sprintf("node: route %s: %v", typ, shapeErr))
	case typ == "init":
		panic("node: route init: the service itself runs on init, so move the handler's code there; " +
			"if it must wait, use task.Spawn, and n.HoldInit to delay init_ok")
	case zeroRef:
		panic("node: route " + typ + ": the Ref is zero, or the group is empty")
	case message.Kind() != reflect.Interface && !message.Implements(reflect.TypeFor[actor.Refusable]()):
		panic(fmt.Sprintf("node: route %s: %v has no Refuse method, so its sender would get no reply after a panic",
			typ, message))
	}
}

// route leads the messages of one type to an actor, or to a group of shards. Once it has been declared, it belongs
// to the [routeTable]. [ingress.routeRequest] follows it.
type route struct {
	typ       string
	replyType string
	index     int          // its position in the routeTable
	body      reflect.Type // the type of a request's fields
	typed     routeSteps
	quota     *admission.Quota // counts its requests in the ledger; set by the admitter
	watch     *replyWatch      // nil unless the route leads to a method
	first     firstRequest

	// hasDynamicReply is set if the type of a reply's fields is an interface. Each reply is then checked for mistakes,
	// whereas any other type is checked only once, when the route is declared.
	hasDynamicReply bool

	// These lists have an element for each shard, or only one.
	receivers []*kernel.Actor
	paths     []string
}

// newRoute returns a route that has no receivers yet. It takes the types of a request's fields, of a reply's fields,
// and of the actor's messages.
func (n *Node) newRoute(typ string, body, reply, message reflect.Type, typed routeSteps) *route {
	n.checkBodiesOfRoute(body, reply)
	return &route{
		typ:       typ,
		replyType: typ + "_ok",
		body:      body,
		typed:     typed,
		watch:     newReplyWatch(typ, message),
		first:     newFirstRequest(body),

		hasDynamicReply: reply.Kind() == reflect.Interface,
	}
}

// addReceiver takes an actor.Ref.
func (r *route) addReceiver(to any, path string) {
	r.receivers = append(r.receivers, kernel.ActorOf(to))
	r.paths = append(r.paths, path)
}

// shardOf returns the index of the receiver for the decoded fields of a request.
func (r *route) shardOf(body any) int {
	key, isKeyed := r.typed.keyOf(body)
	if !isKeyed {
		return 0
	}
	return actorpath.ShardOf(key, len(r.receivers))
}

// guessShard is like shardOf for fields that are still encoded. It ignores an error or a panic, which happens again
// when the request is sent.
func (r *route) guessShard(text []byte) (shard int) {
	shard = actorpath.ShardOf("", len(r.receivers))
	defer func() { _ = recover() }()

	body := r.typed.newBody()
	if err := r.typed.unmarshal(text, body); err == nil {
		shard = r.shardOf(body)
	}
	return shard
}

// routeSteps has the steps of a route that depend on the types of its request and its actor. [typedRoute] is the only
// implementation. The steps are small, because they are compiled again for each route. A body is a *Q.
type routeSteps interface {
	decodeAnyAs(form wire.AnyForm)
	newBody() any
	unmarshal(text []byte, body any) error
	keyOf(body any) (key string, isKeyed bool)
	send(shard int, body any, o origin, t tie)
}

// typedRoute holds the arguments of [Handle] or [HandleByKey].
type typedRoute[Q, R, M any] struct {
	shape wire.Shape[Q]
	to    []actor.Ref[M]
	key   func(Q) string // nil for Handle
	wrap  func(Request[Q, R]) M
}

func (r *typedRoute[Q, R, M]) decodeAnyAs(form wire.AnyForm) { r.shape = r.shape.With(form) }

// newBody allocates only the fields. Decoding into a Request would move all of that to the heap.
func (r *typedRoute[Q, R, M]) newBody() any { return new(Q) }

func (r *typedRoute[Q, R, M]) unmarshal(text []byte, body any) error {
	return r.shape.Unmarshal(text, body.(*Q))
}

func (r *typedRoute[Q, R, M]) keyOf(body any) (key string, isKeyed bool) {
	if r.key == nil {
		return "", false
	}
	return r.key(*body.(*Q)), true
}

// send puts a request into a mailbox. If the actor has terminated, that rejects the request.
func (r *typedRoute[Q, R, M]) send(shard int, body any, o origin, t tie) {
	request := Request[Q, R]{From: o.from, Body: *body.(*Q), origin: o, tie: t}
	r.to[shard].SendFrom(r.wrap(request), admitted{o.source})
}

// admitted is the origin of a message that has passed admission control; see [kernel.Admitted].
type admitted struct{ *actor.Source }

func (a admitted) Admitted() any { return a.Source }
