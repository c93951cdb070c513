// Command 5-batch is the fifth step of the tutorial: nodes send many values in one message. The sixth step uses the
// same program with a star topology.
package main

import (
	"time"

	"github.com/spf13/pflag"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/cli"
	"eddy/cli/service"
	workload "eddy/workload/broadcast"
)

type value struct {
	Message int64 `json:"message" wire:"required"`
}

type items struct {
	Items []int64 `json:"items" wire:"required"`
}

type values struct {
	Messages []int64 `json:"messages"`
}

// store is the actor that owns the values. The links and the ticker are its children.
type store struct {
	self       actor.Self[store]
	node       *node.Node
	interval   time.Duration
	eager      bool // whether its links are eager
	known      []int64
	seen       map[int64]bool
	neighbours []string
	links      []actor.Ref[actor.Method[link]] // one for each neighbour
}

type topology struct {
	Topology map[string][]string `json:"topology" wire:"required"`
}

func (s *store) topology(t topology) { s.connect(t.Topology[s.node.ID()]) }

func (s *store) connect(neighbours []string) {
	if s.links != nil || len(neighbours) == 0 {
		return // Only the first neighbours count.
	}
	s.neighbours = neighbours
	for _, id := range neighbours {
		s.links = append(s.links, actor.Spawn(s.self, "link/"+id, newLink(s.node, id, s.eager)))
	}
	actor.SpawnTicker(s.self, "ticker", s.interval, actor.Tick((*link).send), s.links...)
}

func (s *store) batch(r node.Request[items, node.None]) {
	for _, v := range r.Body.Items {
		s.learn(v, r.From)
	}
	r.Reply(node.None{})
}

func (s *store) learn(v int64, from string) {
	if s.seen[v] {
		return
	}
	s.seen[v] = true
	s.known = append(s.known, v)
	for i, neighbour := range s.neighbours {
		if neighbour != from {
			s.links[i].Send(actor.To((*link).offer)(v))
		}
	}
}

func (s *store) broadcast(v value) { s.learn(v.Message, "") }

func (s *store) read(node.None) (values, error) { return values{s.known}, nil }

// link is the actor that owns the values that one neighbour has not acknowledged.
type link struct {
	self      actor.Self[link]
	node      *node.Node
	neighbour string
	eager     bool // it sends without waiting for a tick
	pending   []int64
	inFlight  int // the number of values in the batch that waits for its reply
}

func newLink(n *node.Node, neighbour string, eager bool) actor.Constructor[actor.Method[link]] {
	return actor.Own(func(self actor.Self[link]) *link {
		return &link{self: self, node: n, neighbour: neighbour, eager: eager}
	})
}

func (l *link) offer(v int64) {
	l.pending = append(l.pending, v)
	if l.eager {
		l.send()
	}
}

func (l *link) send() {
	if len(l.pending) == 0 || l.inFlight > 0 {
		return
	}
	l.inFlight = len(l.pending)
	call := node.Call{Dest: l.neighbour, Type: "batch", Fields: items{l.pending}, Within: 500 * time.Millisecond}
	node.RPC(l.self, l.node, call, actor.To((*link).replied))
}

func (l *link) replied(a actor.Answer[node.None]) {
	if a.Err == nil {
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

// serve spawns the store, and routes the requests.
func serve(interval time.Duration, useStar bool) node.Service {
	return func(n *node.Node) error {
		owner := actor.Spawn(n, "store", actor.Own(func(self actor.Self[store]) *store {
			s := &store{self: self, node: n, interval: interval, seen: map[int64]bool{}}
			if useStar {
				s.eager = n.ID() != n.IDs()[0] // In a star, only the hub collects values.
				s.connect(star(n))
			}
			return s
		}))
		node.Accept(n, "topology", owner, (*store).topology)
		node.Accept(n, "broadcast", owner, (*store).broadcast)
		node.Handle(n, "batch", owner, actor.To((*store).batch))
		node.Serve(n, "read", owner, (*store).read)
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
