// Command 4-acknowledge is the fourth step of the tutorial: nodes retransmit values until they are acknowledged.
package main

import (
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/cli"
	"eddy/cli/service"
	workload "eddy/workload/broadcast"
)

type topology struct {
	Topology map[string][]string `json:"topology" wire:"required"`
}

type value struct {
	Message int64 `json:"message" wire:"required"`
}

type values struct {
	Messages []int64 `json:"messages"`
}

// store is the actor. Only its goroutine calls its methods, so it needs no lock.
type store struct {
	self       actor.Self[store]
	node       *node.Node
	neighbours []string
	known      []int64
	seen       map[int64]bool
}

func (s *store) topology(t topology) { s.neighbours = t.Topology[s.node.ID()] }

func (s *store) read(node.None) (values, error) { return values{s.known}, nil }

// broadcast takes a value from a client or a neighbour. Both wait for the reply.
func (s *store) broadcast(r node.Request[value, node.None]) {
	s.learn(r.Body.Message, r.From)
	r.Reply(node.None{})
}

// learn stores a new value, and sends it to all neighbours except its sender.
func (s *store) learn(v int64, from string) {
	if s.seen[v] {
		return
	}
	s.seen[v] = true
	s.known = append(s.known, v)
	for _, neighbour := range s.neighbours {
		if neighbour != from {
			s.send(neighbour, v)
		}
	}
}

// send sends a value to a neighbour. The reply or the timeout arrives as a message.
func (s *store) send(neighbour string, v int64) {
	call := node.Call{Dest: neighbour, Type: "broadcast", Fields: value{v}, Within: 500 * time.Millisecond}
	node.RPC(s.self, s.node, call, func(a actor.Answer[node.None]) actor.Method[store] {
		return actor.To((*store).answered)(result{neighbour, v, a.Err})
	})
}

func (s *store) answered(r result) {
	if r.err != nil {
		s.send(r.neighbour, r.value)
	}
}

// result is the result of sending a value to a neighbour.
type result struct {
	neighbour string
	value     int64
	err       error
}

// serve spawns the actor, and routes the requests.
func serve(n *node.Node) error {
	owner := actor.Spawn(n, "store", actor.Own(func(self actor.Self[store]) *store {
		return &store{self: self, node: n, seen: map[int64]bool{}}
	}))
	node.Accept(n, "topology", owner, (*store).topology)
	node.Handle(n, "broadcast", owner, actor.To((*store).broadcast))
	node.Serve(n, "read", owner, (*store).read)
	return nil
}

func main() {
	cli.Main(service.Service{Workload: workload.New(), Short: "Floods until it is acknowledged", Flags: service.Fixed(serve)})
}
