// Command 5-batch is the fifth step of the tutorial: nodes send many values in one message. The sixth step uses the
// same program with a star topology.
package main

import (
	"time"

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

type items struct {
	Items []int64 `json:"items" wire:"required"`
}

type values struct {
	Messages []int64 `json:"messages"`
}

// Messages to the store. Each has a method that handles it.
type (
	message interface {
		handle(*store, *actor.Context[message])
	}
	connect struct {
		neighbours []string
		eager      bool // the links do not wait for a tick
		reply      actor.Reply[node.None]
	}
	add struct {
		values []int64
		from   string
		reply  actor.Reply[node.None]
	}
	list struct{ reply actor.Reply[values] }
)

// store is the actor that owns the values. The links and the ticker are its children.
type store struct {
	node       *node.Node
	interval   time.Duration
	known      []int64
	seen       map[int64]bool
	neighbours []string
	links      []actor.Ref[linkMessage] // one for each neighbour
}

func (s *store) Receive(c *actor.Context[message], m message) { m.handle(s, c) }

func (m connect) handle(s *store, c *actor.Context[message]) {
	if s.neighbours == nil && len(m.neighbours) > 0 { // Only the first topology counts.
		s.neighbours = m.neighbours
		s.spawnLinks(c, m.eager)
	}
	m.reply.Send(node.None{})
}

func (s *store) spawnLinks(c *actor.Context[message], eager bool) {
	for _, id := range s.neighbours {
		s.links = append(s.links, actor.Spawn(c, "link/"+id, func(*actor.Context[linkMessage]) actor.Actor[linkMessage] {
			return &link{node: s.node, neighbour: id, eager: eager}
		}))
	}
	actor.SpawnTicker[linkMessage](c, "ticker", s.interval, tick{}, s.links...)
}

func (m add) handle(s *store, _ *actor.Context[message]) {
	for _, v := range m.values {
		s.learn(v, m.from)
	}
	m.reply.Send(node.None{})
}

func (m list) handle(s *store, _ *actor.Context[message]) { m.reply.Send(values{s.known}) }

// learn stores a new value, and offers it to the links of all neighbours except its sender.
func (s *store) learn(v int64, from string) {
	if s.seen[v] {
		return
	}
	s.seen[v] = true
	s.known = append(s.known, v)
	for i, neighbour := range s.neighbours {
		if neighbour != from {
			s.links[i].Send(offer{v})
		}
	}
}

// Messages to a link.
type (
	linkMessage interface {
		handle(*link, *actor.Context[linkMessage])
	}
	offer   struct{ value int64 }
	tick    struct{}
	replied struct{ err error } // the result of the batch in flight
)

// link is the actor that owns the values that one neighbour has not acknowledged.
type link struct {
	node      *node.Node
	neighbour string
	eager     bool
	pending   []int64
	inFlight  int // the number of values in the batch that waits for its reply
}

func (l *link) Receive(c *actor.Context[linkMessage], m linkMessage) { m.handle(l, c) }

func (m offer) handle(l *link, c *actor.Context[linkMessage]) {
	l.pending = append(l.pending, m.value)
	if l.eager {
		l.send(c)
	}
}

func (tick) handle(l *link, c *actor.Context[linkMessage]) { l.send(c) }

func (l *link) send(c *actor.Context[linkMessage]) {
	if len(l.pending) == 0 || l.inFlight > 0 {
		return
	}
	l.inFlight = len(l.pending)
	call := node.Call{Dest: l.neighbour, Type: "batch", Fields: items{l.pending}, Within: 500 * time.Millisecond}
	node.RPC(c, l.node, call, func(a actor.Answer[node.None]) linkMessage { return replied{a.Err} })
}

func (m replied) handle(l *link, _ *actor.Context[linkMessage]) {
	if m.err == nil {
		l.pending = l.pending[l.inFlight:]
	}
	l.inFlight = 0
}

// star returns the neighbours of a node: all others for the hub, the hub for the others.
func star(n *node.Node) []string {
	if n.ID() == n.IDs()[0] {
		return n.IDs()[1:]
	}
	return n.IDs()[:1]
}

// serve spawns the store, and declares the handlers.
func serve(interval time.Duration, useStar bool) node.Service {
	return func(n *node.Node) error {
		owner := actor.Spawn(n, "store", func(*actor.Context[message]) actor.Actor[message] {
			return &store{node: n, interval: interval, seen: map[int64]bool{}}
		})
		task.Handle(n, "topology", func(t *task.Task, all topology) (node.None, error) {
			neighbours := all.Topology[n.ID()]
			if useStar {
				neighbours = star(n)
			}
			eager := useStar && n.ID() != n.IDs()[0] // In a star, only the hub collects values.
			return task.Call(t, owner, func(r actor.Reply[node.None]) message { return connect{neighbours, eager, r} })
		})
		task.Handle(n, "broadcast", func(t *task.Task, v value) (node.None, error) {
			return task.Call(t, owner, func(r actor.Reply[node.None]) message { return add{[]int64{v.Message}, t.From(), r} })
		})
		task.Handle(n, "batch", func(t *task.Task, b items) (node.None, error) {
			return task.Call(t, owner, func(r actor.Reply[node.None]) message { return add{b.Items, t.From(), r} })
		})
		task.Handle(n, "read", func(t *task.Task, _ node.None) (values, error) {
			return task.Call(t, owner, func(r actor.Reply[values]) message { return list{r} })
		})
		return nil
	}
}

// flags declares the flags for after --.
func flags(set *pflag.FlagSet) service.Build {
	interval := set.Duration("interval", 100*time.Millisecond, "between two batches to a neighbour")
	star := set.Bool("star", false, "the nodes form a star")
	return func() (node.Service, error) { return serve(*interval, *star), nil }
}

func main() {
	cli.Main(service.Service{Workload: workload.New(), Short: "Floods in batches", Flags: flags})
}
