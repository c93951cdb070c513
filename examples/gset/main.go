// Command gset is a complete Maelstrom node that implements a grow-only set. Twice a second, it sends its whole set to
// the other nodes, so it tolerates lost messages without acknowledgements. See examples/README.md for how to run it.
package main

import (
	"os"
	"strconv"
	"time"

	"eddy/actor"
	"eddy/actor/node"
)

type element struct {
	Element int64 `json:"element" wire:"required"`
}

type elements struct {
	Value []int64 `json:"value" wire:"required"`
}

// set is the actor that owns the elements. Only its goroutine uses it, so it needs no lock.
type set struct {
	self actor.Self[set]
	node *node.Node
	held []int64
	seen map[int64]bool
}

func (s *set) read(node.None) (elements, error) { return elements{s.held}, nil }

func (s *set) add(e element) {
	if s.seen[e.Element] {
		return
	}
	s.seen[e.Element] = true
	s.held = append(s.held, e.Element)
	s.self.Trace(actor.RecordState, actor.Fact{About: actor.FactLearned, Value: strconv.FormatInt(e.Element, 10)})
}

func (s *set) merge(theirs elements) {
	for _, e := range theirs.Value {
		s.add(element{e})
	}
}

// The next tick replaces any message that the network loses.
func (s *set) tick() {
	for _, peer := range s.node.IDs() {
		if peer != s.node.ID() {
			s.node.Send(peer, "merge", elements{s.held})
		}
	}
}

func serve(n *node.Node) error {
	owner := actor.Spawn(n, "set", actor.Own(func(self actor.Self[set]) *set {
		return &set{self: self, node: n, seen: map[int64]bool{}}
	}))
	actor.SpawnTicker(n, "ticker", 500*time.Millisecond, actor.Tick((*set).tick), owner)
	node.Accept(n, "add", owner, (*set).add)
	node.Accept(n, "merge", owner, (*set).merge)
	node.Serve(n, "read", owner, (*set).read)
	return nil
}

func main() {
	if node.Run(serve, node.Options{}) != nil {
		os.Exit(1) // the node has logged why
	}
}
