// Package echo provides [Service], which replies to every echo request with the request's payload.
//
// It is the smallest service, so it shows the overhead of a node itself. Its only actor, echo, has no state and handles
// only client requests. Without state it needs no struct with methods, so it is a function of one message type.
package echo

import (
	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
)

type body struct {
	Echo wire.Raw `json:"echo" wire:"required"`
}

type request struct{ node.Request[body, body] }

// Service implements Maelstrom's echo workload.
func Service(n *node.Node) error {
	to := actor.Spawn(n, "echo", func(*actor.Context[request]) actor.Actor[request] {
		return actor.Func[request](func(_ *actor.Context[request], r request) { r.Reply(r.Body) })
	}, actor.Capacity(256), actor.WhenFull(actor.Reject))
	node.Route[request](n, "echo", to)
	return nil
}
