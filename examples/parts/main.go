// Command parts solves challenge 4 with an actor that uses a store. Each node writes its part of the sum to a key of
// seq-kv, and fetches the parts of the others. It acknowledges an add before that is stored, so a kill can lose it.
package main

import (
	"os"
	"time"

	"eddy/actor"
	"eddy/actor/node"
)

type change struct {
	Delta int64 `json:"delta" wire:"required"`
}

type total struct {
	Value int64 `json:"value"`
}

// counter is the actor that owns the parts.
type counter struct {
	self  actor.Self[counter]
	node  *node.Node
	parts map[string]int64 // by node; a part only grows
}

func (c *counter) add(by change) { c.parts[c.node.ID()] += by.Delta }

func (c *counter) read(node.None) (sum total, err error) {
	for _, part := range c.parts {
		sum.Value += part
	}
	return sum, nil
}

func (c *counter) tick() {
	kv := c.node.SeqKV()
	for _, id := range c.node.IDs() {
		if id == c.node.ID() {
			node.Write(c.self, kv, id, c.parts[id], node.KVOptions{}, actor.To((*counter).written))
		} else {
			node.ReadFresh(c.self, kv, id, node.KVOptions{}, actor.With((*counter).fetched, id))
		}
	}
}

func (c *counter) fetched(peer string, a actor.Answer[int64]) {
	if a.Err == nil {
		c.parts[peer] = max(c.parts[peer], a.Value)
	}
}

// written ignores the result, because the next tick replaces a write that has failed, or that has arrived too late.
func (c *counter) written(error) {}

func serve(n *node.Node) error {
	owner := actor.Spawn(n, "counter", actor.Own(func(self actor.Self[counter]) *counter {
		return &counter{self: self, node: n, parts: map[string]int64{}}
	}))
	actor.SpawnTicker(n, "ticker", 500*time.Millisecond, actor.Tick((*counter).tick), owner)
	node.Accept(n, "add", owner, (*counter).add)
	node.Serve(n, "read", owner, (*counter).read)
	return nil
}

func main() {
	if node.Run(serve, node.Options{}) != nil {
		os.Exit(1)
	}
}
