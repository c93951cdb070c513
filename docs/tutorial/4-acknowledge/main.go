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

// Messages to the actor. Each knows its handler.
type (
	message interface {
		handle(*store, *actor.Context[message])
	}

	topology  struct{ node.Request[links, node.None] }
	broadcast struct{ node.Request[value, node.None] }
	read      struct {
		node.Request[node.None, values]
	}

	// answered is the result of sending a value.
	answered struct {
		neighbour string
		value     int64
		err       error
	}
)

type links struct {
	Topology map[string][]string `json:"topology" wire:"required"`
}

type value struct {
	Message int64 `json:"message" wire:"required"`
}

type values struct {
	Messages []int64 `json:"messages"`
}

// store is the actor. Only its goroutine touches it, so it needs no lock.
type store struct {
	node       *node.Node
	neighbours []string
	known      []int64
	seen       map[int64]bool
}

func (s *store) Receive(c *actor.Context[message], m message) { m.handle(s, c) }

func (m topology) handle(s *store, _ *actor.Context[message]) {
	s.neighbours = m.Body.Topology[s.node.ID()]
	m.Reply(node.None{})
}

// handle learns a value of a client or a neighbour. Both wait for the reply.
func (m broadcast) handle(s *store, c *actor.Context[message]) {
	s.learn(c, m.Body.Message, m.From)
	m.Reply(node.None{})
}

func (m answered) handle(s *store, c *actor.Context[message]) {
	if m.err != nil {
		s.send(c, m.neighbour, m.value)
	}
}

func (m read) handle(s *store, _ *actor.Context[message]) { m.Reply(values{s.known}) }

// learn stores a new value, and sends it to all neighbours except its sender.
func (s *store) learn(c *actor.Context[message], v int64, from string) {
	if s.seen[v] {
		return
	}
	s.seen[v] = true
	s.known = append(s.known, v)
	for _, neighbour := range s.neighbours {
		if neighbour != from {
			s.send(c, neighbour, v)
		}
	}
}

// send sends a value to a neighbour. The reply or the timeout arrives as a message.
func (s *store) send(c *actor.Context[message], neighbour string, v int64) {
	call := node.Call{Dest: neighbour, Type: "broadcast", Fields: value{v}, Within: 500 * time.Millisecond}
	node.RPC(c, s.node, call, func(a actor.Answer[node.None]) message { return answered{neighbour, v, a.Err} })
}

// serve spawns the actor and routes messages to it.
func serve(n *node.Node) error {
	to := actor.Spawn(n, "store", func(*actor.Context[message]) actor.Actor[message] {
		return &store{node: n, seen: map[int64]bool{}}
	})
	node.Route[topology](n, "topology", to)
	node.Route[broadcast](n, "broadcast", to)
	node.Route[read](n, "read", to)
	return nil
}

func main() {
	cli.Main(service.Service{Workload: workload.New(), Short: "Floods until it is acknowledged", Flags: service.Fixed(serve)})
}
