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
	node       *node.Node
	copies     int // of each message
	neighbours []string
	known      []int64
	seen       map[int64]bool
}

func (s *store) topology(t topology) { s.neighbours = t.Topology[s.node.ID()] }

func (s *store) read(node.None) (values, error) { return values{s.known}, nil }

// broadcast takes a value from a client or a neighbour. Only a client waits for the reply.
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

func (s *store) send(neighbour string, v int64) {
	for range s.copies {
		s.node.Send(neighbour, "broadcast", value{v})
	}
}

// serve spawns the actor, and routes the requests.
func serve(copies int) node.Service {
	return func(n *node.Node) error {
		owner := actor.Spawn(n, "store", actor.Own(func(actor.Self[store]) *store {
			return &store{node: n, copies: copies, seen: map[int64]bool{}}
		}))
		node.Accept(n, "topology", owner, (*store).topology)
		node.Handle(n, "broadcast", owner, actor.To((*store).broadcast))
		node.Serve(n, "read", owner, (*store).read)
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
