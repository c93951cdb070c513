// Command 1-state is the first step of the tutorial: an actor owns the values of a node.
package main

import (
	"eddy/actor"
	"eddy/actor/node"
	"eddy/cli"
	"eddy/cli/service"
	workload "eddy/workload/broadcast"
)

type value struct {
	Message int64 `json:"message" wire:"required"`
}

type values struct {
	Messages []int64 `json:"messages"`
}

// store is the actor. Only its goroutine calls its methods, so it needs no lock.
type store struct{ known []int64 }

func (s *store) broadcast(v value) { s.known = append(s.known, v.Message) }

func (s *store) read(node.None) (values, error) { return values{s.known}, nil }

// serve spawns the actor, and routes the requests.
func serve(n *node.Node) error {
	owner := actor.Spawn(n, "store", actor.Own(func(actor.Self[store]) *store { return &store{} }))
	node.Acknowledge(n, "topology")
	node.Accept(n, "broadcast", owner, (*store).broadcast)
	node.Serve(n, "read", owner, (*store).read)
	return nil
}

func main() {
	cli.Main(service.Service{Workload: workload.New(), Short: "One node", Flags: service.Fixed(serve)})
}
