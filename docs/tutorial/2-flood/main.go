// Command 2-flood is the second step of the tutorial: nodes send new values to all neighbours. The third step uses the
// same program on a lossy network, where nodes send several copies in the hope that one arrives.
package main

import (
	"github.com/spf13/pflag"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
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

// Messages to the actor. Each has a method that handles it.
type (
	message interface {
		handle(*store, *actor.Context[message])
	}
	connect struct {
		neighbours []string
		reply      actor.Reply[node.None]
	}
	add struct {
		value int64
		from  string
		reply actor.Reply[node.None]
	}
	list struct{ reply actor.Reply[values] }
)

// store is the actor. Only its goroutine touches it, so it needs no lock.
type store struct {
	node       *node.Node
	copies     int // of each message
	neighbours []string
	known      []int64
	seen       map[int64]bool
}

func (s *store) Receive(c *actor.Context[message], m message) { m.handle(s, c) }

func (m connect) handle(s *store, _ *actor.Context[message]) {
	s.neighbours = m.neighbours
	m.reply.Send(node.None{})
}

// handle learns a value of a client or a neighbour. Only the client waits for the reply.
func (m add) handle(s *store, _ *actor.Context[message]) {
	s.learn(m.value, m.from)
	m.reply.Send(node.None{})
}

func (m list) handle(s *store, _ *actor.Context[message]) { m.reply.Send(values{s.known}) }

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

// serve spawns the actor, and declares the handlers.
func serve(copies int) node.Service {
	return func(n *node.Node) error {
		owner := actor.Spawn(n, "store", func(*actor.Context[message]) actor.Actor[message] {
			return &store{node: n, copies: copies, seen: map[int64]bool{}}
		})
		task.Handle(n, "topology", func(t *task.Task, all topology) (node.None, error) {
			return task.Call(t, owner, func(r actor.Reply[node.None]) message { return connect{all.Topology[n.ID()], r} })
		})
		task.Handle(n, "broadcast", func(t *task.Task, v value) (node.None, error) {
			return task.Call(t, owner, func(r actor.Reply[node.None]) message { return add{v.Message, t.From(), r} })
		})
		task.Handle(n, "read", func(t *task.Task, _ node.None) (values, error) {
			return task.Call(t, owner, func(r actor.Reply[values]) message { return list{r} })
		})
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
