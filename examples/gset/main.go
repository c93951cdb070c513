// Command gset is a complete Maelstrom node that implements a grow-only set. Twice a second, it sends its whole set to
// the other nodes, so it tolerates lost messages without acknowledgements. See examples/README.md for how to run it.
package main

import (
	"os"
	"strconv"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

type element struct {
	Element int64 `json:"element" wire:"required"`
}

type elements struct {
	Value []int64 `json:"value" wire:"required"`
}

// Messages to the set.
type (
	message interface {
		handle(*set, *actor.Context[message])
	}
	learn struct {
		elements []int64
		reply    actor.Reply[node.None]
	}
	list struct{ reply actor.Reply[elements] }
	tick struct{}
)

// set is the actor that owns the elements. Only its goroutine uses it, so it needs no lock.
type set struct {
	node *node.Node
	held []int64 // only appended to, so replies can share it
	seen map[int64]bool
}

func (s *set) Receive(c *actor.Context[message], m message) { m.handle(s, c) }

func (m list) handle(s *set, _ *actor.Context[message]) { m.reply.Send(elements{s.held}) }

func (m learn) handle(s *set, c *actor.Context[message]) {
	for _, e := range m.elements {
		if !s.seen[e] {
			s.seen[e] = true
			s.held = append(s.held, e)
			c.Trace(actor.RecordState, actor.Fact{About: actor.FactLearned, Value: strconv.FormatInt(e, 10)})
		}
	}
	m.reply.Send(node.None{})
}

// The next tick replaces any message that the network loses.
func (tick) handle(s *set, _ *actor.Context[message]) {
	for _, peer := range s.node.IDs() {
		if peer != s.node.ID() {
			s.node.Send(peer, "merge", elements{s.held})
		}
	}
}

// serve spawns the actor and a ticker, and declares the handlers.
func serve(n *node.Node) error {
	owner := actor.Spawn(n, "set", func(*actor.Context[message]) actor.Actor[message] {
		return &set{node: n, seen: map[int64]bool{}}
	})
	actor.SpawnTicker[message](n, "ticker", 500*time.Millisecond, tick{}, owner)
	task.Handle(n, "add", func(t *task.Task, e element) (node.None, error) {
		return task.Call(t, owner, func(r actor.Reply[node.None]) message { return learn{[]int64{e.Element}, r} })
	})
	task.Handle(n, "merge", func(t *task.Task, e elements) (node.None, error) {
		return task.Call(t, owner, func(r actor.Reply[node.None]) message { return learn{e.Value, r} })
	})
	task.Handle(n, "read", func(t *task.Task, _ node.None) (elements, error) {
		return task.Call(t, owner, func(r actor.Reply[elements]) message { return list{r} })
	})
	return nil
}

func main() {
	if node.Run(serve, node.Options{}) != nil {
		os.Exit(1) // the node has logged why
	}
}
