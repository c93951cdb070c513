// Command 2-flood is the second step of the tutorial: nodes send new values to all neighbours. The third step uses the
// same program on a lossy network, where nodes send several copies in the hope that one arrives.
package main

import (
	"github.com/spf13/pflag"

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
	copies     int // of each message
	neighbours []string
	known      []int64
	seen       map[int64]bool
}

func (s *store) Receive(c *actor.Context[message], m message) { m.handle(s, c) }

func (m topology) handle(s *store, _ *actor.Context[message]) {
	s.neighbours = m.Body.Topology[s.node.ID()]
	m.Reply(node.None{})
}

// handle learns a value of a client or a neighbour. Only the client waits for the reply.
func (m broadcast) handle(s *store, _ *actor.Context[message]) {
	s.learn(m.Body.Message, m.From)
	m.Reply(node.None{})
}

func (m read) handle(s *store, _ *actor.Context[message]) { m.Reply(values{s.known}) }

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

func (s *store) send(neighbour string, v int64) {
	for range s.copies {
		s.node.Send(neighbour, "broadcast", value{v})
	}
}

// serve spawns the actor and routes messages to it.
func serve(copies int) node.Service {
	return func(n *node.Node) error {
		to := actor.Spawn(n, "store", func(*actor.Context[message]) actor.Actor[message] {
			return &store{node: n, copies: copies, seen: map[int64]bool{}}
		})
		node.Route[topology](n, "topology", to)
		node.Route[broadcast](n, "broadcast", to)
		node.Route[read](n, "read", to)
		return nil
	}
}

// flags declares --copies, a flag for after --.
func flags(set *pflag.FlagSet) service.Build {
	copies := set.Int("copies", 1, "how often each message is sent")
	return func() (node.Service, error) { return serve(*copies), nil }
}

func main() {
	cli.Main(service.Service{Workload: workload.New(), Short: "Floods", Flags: flags})
}
