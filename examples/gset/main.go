// Command gset is a complete Maelstrom node that implements a grow-only set. Twice a second, it sends its whole set to
// a random node, so it tolerates lost messages without needing acknowledgements. See examples/README.md for how to run
// it.
package main

import (
	"os"
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node"
)

// Messages to the actor. Each knows its handler.
type (
	message interface {
		handle(*owner, *actor.Context[message])
	}
	add struct {
		node.Request[element, node.None]
	}
	read  struct{ node.Request[node.None, set] }
	merge struct{ node.Request[set, node.None] }
	beat  struct{} // of the ticker
)

type element struct {
	Element int64 `json:"element" wire:"required"`
}

type set struct {
	Value []int64 `json:"value" wire:"required"`
}

// owner is the actor. Only its goroutine touches the set, so it needs no lock.
type owner struct {
	node *node.Node
	set
}

func (o *owner) Receive(c *actor.Context[message], m message) { m.handle(o, c) }

func (m add) handle(o *owner, _ *actor.Context[message]) {
	o.learn(m.Body.Element)
	m.Reply(node.None{})
}

func (m read) handle(o *owner, _ *actor.Context[message])  { m.Reply(o.set) }
func (m merge) handle(o *owner, _ *actor.Context[message]) { o.learn(m.Body.Value...) }

func (beat) handle(o *owner, c *actor.Context[message]) {
	o.node.Send(o.node.IDs()[c.Rand().IntN(len(o.node.IDs()))], "merge", o.set)
}

func (o *owner) learn(v ...int64) {
	o.Value = slices.Compact(slices.Sorted(slices.Values(append(o.Value, v...))))
}

func serve(n *node.Node) error {
	to := actor.Spawn(n, "set", func(*actor.Context[message]) actor.Actor[message] {
		return &owner{node: n}
	})
	node.Route[add](n, "add", to)
	node.Route[read](n, "read", to)
	node.Route[merge](n, "merge", to)
	actor.SpawnTicker[message](n, "ticker", 500*time.Millisecond, beat{}, to)
	return nil
}

func main() {
	if node.Run(serve, node.Options{}) != nil {
		os.Exit(1) // the node has logged why
	}
}
