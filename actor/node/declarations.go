package node

import (
	"fmt"
	"slices"
)

// declarations holds what a service declares about its node's input. Apart from the routes, only the service writes it,
// while it runs. The ingress and the admitter read it when the service has returned. The copies of a Node share it.
type declarations struct {
	routes declaredRoutes

	rejectsOverload bool     // see [Node.RejectOverload]
	waitingTypes    []string // the arguments of [Node.MayWait]
}

// RejectOverload declares that the node's clients have timeouts. The node then replies with error 11 to a client's
// request that it cannot serve in time, before the request has any effect, so that it goes on serving as many as it
// can. Without this call, or [Options.ClientTimeout], an overloaded node slows down its input instead. The call has
// no effect if the input is a regular file, or with EDDY_CLIENT_TIMEOUT=none. Only a [Service] may call it.
func (n *Node) RejectOverload() { n.declared.rejectsOverload = true }

// MayWait declares that requests of the given types wait on purpose, like a long poll, a barrier or the acquisition of
// a lock. The node then never takes their latency or their timeouts for overload, and does not limit how many are in
// progress. They still wait for admission, and may be rejected, while the node's own actors have a backlog. An orderly
// stop waits for them only until they are 250 ms old, and fails those that remain.
//
// Only a [Service] may call it, before or after it declares the routes. The service fails if a type gets no route.
func (n *Node) MayWait(types ...string) {
	n.declared.waitingTypes = append(n.declared.waitingTypes, types...)
}

func (d *declarations) mayWait(typ string) bool { return slices.Contains(d.waitingTypes, typ) }

// check is called when the service has returned.
func (d *declarations) check() error {
	for _, typ := range d.waitingTypes {
		if !d.routes.has(typ) {
			const remedy = "correct the name, or add a handler for it"
			return fmt.Errorf("MayWait names the type %q, which has no route: %s", typ, remedy)
		}
	}
	return nil
}
