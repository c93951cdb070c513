// Command 1-state is the first step of the tutorial: an actor owns the values of a node.
package main

import (
	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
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

// Messages to the actor. Each has a method that handles it.
type (
	message interface {
		handle(*store, *actor.Context[message])
	}
	add struct {
		value int64
		reply actor.Reply[node.None]
	}
	list struct{ reply actor.Reply[values] }
)

// store is the actor. Only its goroutine touches it, so it needs no lock.
type store struct {
	known []int64 // only appended to, so replies can share it
}

func (s *store) Receive(c *actor.Context[message], m message) { m.handle(s, c) }

func (m add) handle(s *store, _ *actor.Context[message]) {
	s.known = append(s.known, m.value)
	m.reply.Send(node.None{})
}

func (m list) handle(s *store, _ *actor.Context[message]) { m.reply.Send(values{s.known}) }

// serve spawns the actor, and declares the handlers.
func serve(n *node.Node) error {
	owner := actor.Spawn(n, "store", func(*actor.Context[message]) actor.Actor[message] { return &store{} })
	task.Handle(n, "topology", func(*task.Task, node.None) (node.None, error) { return node.None{}, nil })
	task.Handle(n, "broadcast", func(t *task.Task, v value) (node.None, error) {
		return task.Call(t, owner, func(r actor.Reply[node.None]) message { return add{v.Message, r} })
	})
	task.Handle(n, "read", func(t *task.Task, _ node.None) (values, error) {
		return task.Call(t, owner, func(r actor.Reply[values]) message { return list{r} })
	})
	return nil
}

func main() {
	cli.Main(service.Service{Workload: workload.New(), Short: "One node", Flags: service.Fixed(serve)})
}
