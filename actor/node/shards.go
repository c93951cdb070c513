package node

import (
	"reflect"

	"eddy/actor"
	"eddy/actor/node/internal/admission"
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/actorpath"
)

// HandleByKey is like [Handle] for a group of shards. It sends each request directly to the [actor.Group.Owner] of the
// key that the function key finds in its fields:
//
//	logs := actor.SpawnShards(n, "log", newLog, actor.Shards(4))
//	node.HandleByKey(n, "send", logs, func(b sendBody) string { return b.Key }, wrap)
//
// Each shard has its own queue at the edge of an overloaded node, so a busy shard does not hold up other senders'
// requests for the others. To find that queue, the node decodes a request and calls key once more before it admits the
// request. The result of key must therefore depend only on its argument. A panic in key fails only that request.
func HandleByKey[Q, R, M any](n *Node, typ string, to actor.Group[M], key func(Q) string, wrap func(Request[Q, R]) M) {
	shape, err := wire.ShapeOf[Q]()
	n.checkRoute(typ, err, len(to) == 0, reflect.TypeFor[M]())
	if key == nil {
		panic("node: route " + typ + ": the function that returns the key is nil")
	}
	requests := n.newRequestDecoder(typ, reflect.TypeFor[Q](),
		func(body []byte, into any) error { return shape.Unmarshal(body, into.(*Q)) })
	r := route{prepare: func() { shape = shape.With(n.anyForm) }}
	for _, shard := range to {
		r.edges = append(r.edges, n.edge.addRoute(typ, shard))
	}
	r.key = func(body []byte) string {
		var fields Q
		if shape.Unmarshal(body, &fields) != nil {
			return "" // The request is rejected when it is sent.
		}
		return key(fields)
	}
	r.send = func(d *delivery) error {
		body := new(Q) // See Handle.
		if err := requests.decode(d, body); err != nil {
			return err
		}
		request, owner := Request[Q, R]{From: d.Src, Body: *body}, to.Owner(key(*body))
		request.tie = requests.open(d, owner.Path(), &request.origin)
		owner.SendFrom(wrap(request), admitted{request.origin.source})
		return nil
	}
	n.routes[typ] = r
}

// edgeOf returns the edge's route for a message, or nil if r is the zero route.
func (r *route) edgeOf(in *ingress, m *wire.Message) *admission.Route {
	switch len(r.edges) {
	case 0:
		return nil
	case 1:
		return r.edges[0]
	}
	return r.edges[actorpath.ShardOf(r.keyOf(in.unmarked(m)), len(r.edges))]
}

// keyOf is like r.key, but ignores a panic, which happens again when the message is sent.
func (r *route) keyOf(body []byte) string {
	defer func() { _ = recover() }()
	return r.key(body)
}
