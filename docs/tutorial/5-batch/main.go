// Command 5-batch is the fifth step of the tutorial: nodes send many values in one message. The sixth step uses the
// same program with a star topology.
package main

import (
	"slices"
	"time"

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
	batch struct{ node.Request[items, node.None] }
	tick  struct{}

	// answered is the result of sending a batch.
	answered struct {
		neighbour string
		count     int
		err       error
	}
)

type links struct {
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

// store is the actor. Only its goroutine touches it, so it needs no lock.
type store struct {
	node       *node.Node
	star       bool // all values pass through the first node, the hub
	neighbours []string
	known      []int64
	seen       map[int64]bool
	missing    map[string][]int64 // by neighbour: what it has not acknowledged
	asked      map[string]bool    // neighbours that have not answered their last batch yet
}

func (s *store) Receive(c *actor.Context[message], m message) { m.handle(s, c) }

func (m topology) handle(s *store, _ *actor.Context[message]) {
	s.neighbours = m.Body.Topology[s.node.ID()]
	if s.star {
		s.neighbours = star(s.node) // Maelstrom's topology is an offer
	}
	m.Reply(node.None{})
}

// star returns the neighbours of a node: all others for the hub, the hub for the others.
func star(n *node.Node) []string {
	if n.ID() == n.IDs()[0] {
		return n.IDs()[1:]
	}
	return n.IDs()[:1]
}

func (m broadcast) handle(s *store, c *actor.Context[message]) {
	s.learn(m.Body.Message, m.From)
	m.Reply(node.None{})
	if s.star && s.node.ID() != s.node.IDs()[0] {
		s.send(c, s.neighbours[0]) // at once: only the hub waits, to send more together
	}
}

func (m batch) handle(s *store, _ *actor.Context[message]) {
	for _, v := range m.Body.Items {
		s.learn(v, m.From)
	}
	m.Reply(node.None{})
}

func (tick) handle(s *store, c *actor.Context[message]) {
	for _, neighbour := range s.neighbours {
		s.send(c, neighbour)
	}
}

func (m answered) handle(s *store, _ *actor.Context[message]) {
	s.asked[m.neighbour] = false
	if m.err == nil {
		s.missing[m.neighbour] = s.missing[m.neighbour][m.count:]
	}
}

func (m read) handle(s *store, _ *actor.Context[message]) { m.Reply(values{s.known}) }

// learn stores a new value, and queues it for all neighbours except its sender.
func (s *store) learn(v int64, from string) {
	if s.seen[v] {
		return
	}
	s.seen[v] = true
	s.known = append(s.known, v)
	for _, neighbour := range s.neighbours {
		if neighbour != from {
			s.missing[neighbour] = append(s.missing[neighbour], v)
		}
	}
}

// send sends a neighbour its queue, unless the last batch has no reply yet.
func (s *store) send(c *actor.Context[message], neighbour string) {
	lacks := slices.Clone(s.missing[neighbour])
	if len(lacks) == 0 || s.asked[neighbour] {
		return
	}
	s.asked[neighbour] = true
	call := node.Call{Dest: neighbour, Type: "batch", Fields: items{lacks}, Within: 500 * time.Millisecond}
	node.RPC(c, s.node, call, func(a actor.Answer[node.None]) message { return answered{neighbour, len(lacks), a.Err} })
}

// serve spawns the actor and a ticker, and routes messages to the actor.
func serve(interval time.Duration, star bool) node.Service {
	return func(n *node.Node) error {
		to := actor.Spawn(n, "store", func(*actor.Context[message]) actor.Actor[message] {
			return &store{node: n, star: star, seen: map[int64]bool{}, missing: map[string][]int64{}, asked: map[string]bool{}}
		})
		actor.SpawnTicker[message](n, "ticker", interval, tick{}, to)
		node.Route[topology](n, "topology", to)
		node.Route[broadcast](n, "broadcast", to)
		node.Route[batch](n, "batch", to)
		node.Route[read](n, "read", to)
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
