// Command 4-acknowledge is the fourth step of the tutorial: nodes retransmit values until they are acknowledged.
package main

import (
	"time"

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

	// answered is the result of sending a value.
	answered struct {
		neighbour string
		value     int64
		err       error
	}
)

// store is the actor. Only its goroutine touches it, so it needs no lock.
type store struct {
	node       *node.Node
	neighbours []string
	known      []int64
	seen       map[int64]bool
}

func (s *store) Receive(c *actor.Context[message], m message) { m.handle(s, c) }

func (m connect) handle(s *store, _ *actor.Context[message]) {
	s.neighbours = m.neighbours
	m.reply.Send(node.None{})
}

// handle learns a value of a client or a neighbour. Both wait for the reply.
func (m add) handle(s *store, c *actor.Context[message]) {
	s.learn(c, m.value, m.from)
	m.reply.Send(node.None{})
}

func (m answered) handle(s *store, c *actor.Context[message]) {
	if m.err != nil {
		s.send(c, m.neighbour, m.value)
	}
}

func (m list) handle(s *store, _ *actor.Context[message]) { m.reply.Send(values{s.known}) }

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

// serve spawns the actor, and declares the handlers.
func serve(n *node.Node) error {
	owner := actor.Spawn(n, "store", func(*actor.Context[message]) actor.Actor[message] {
		return &store{node: n, seen: map[int64]bool{}}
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

func main() {
	cli.Main(service.Service{Workload: workload.New(), Short: "Floods until it is acknowledged", Flags: service.Fixed(serve)})
}
