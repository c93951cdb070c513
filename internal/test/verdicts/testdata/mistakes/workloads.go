package mistakes

import (
	"maps"
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

// This file has the mistakes that need an actor or a workload of their own.

// lender replies with its own map, and goes on writing to it.
type lender struct{ texts map[string]bool }

func (l *lender) add(t text) { l.texts[t.Echo] = true }

func (l *lender) all(r actor.Reply[map[string]bool]) { r.Send(l.texts) }

func serveLending(n *node.Node) error {
	owner := actor.Spawn(n, "lender", actor.Own(func(actor.Self[lender]) *lender {
		return &lender{map[string]bool{}}
	}))
	task.Handle(n, "echo", func(t *task.Task, body text) (text, error) {
		texts, err := task.Call(t, owner, actor.To((*lender).all))
		clear(texts)
		owner.Send(actor.To((*lender).add)(body))
		return body, err
	})
	return nil
}

// registers reads a key without a value as 0 instead of null.
type registers struct{ values map[any]any }

type transaction struct {
	Txn [][3]any `json:"txn"`
}

func (r *registers) execute(t transaction) (transaction, error) {
	steps := slices.Clone(t.Txn)
	for i, step := range steps {
		if step[0] == "w" {
			r.values[step[1]] = step[2]
		} else if value, ok := r.values[step[1]]; ok {
			steps[i][2] = value
		} else {
			steps[i][2] = 0
		}
	}
	return transaction{steps}, nil
}

func serveRegisters(n *node.Node) error {
	owner := actor.Spawn(n, "registers", actor.Own(func(actor.Self[registers]) *registers {
		return &registers{map[any]any{}}
	}))
	node.Serve(n, "txn", owner, (*registers).execute)
	return nil
}

// serveCounter serves a counter at which only adds of 0 succeed.
func serveCounter(n *node.Node) error {
	task.Handle(n, "add", func(_ *task.Task, add struct{ Delta int }) (node.None, error) {
		if add.Delta != 0 {
			return node.None{}, node.Errorf(22, "the sum has changed")
		}
		return node.None{}, nil
	})
	task.Handle(n, "read", func(*task.Task, node.None) (map[string]int, error) {
		return map[string]int{"value": 0}, nil
	})
	return nil
}

// spreader is a correct broadcast node that passes each value on after a second.
type spreader struct {
	self   actor.Self[spreader]
	node   *node.Node
	values map[int]bool
}

type value struct {
	Message int `json:"message"`
}

func (s *spreader) learn(v value) { s.values[v.Message] = true }

func (s *spreader) broadcast(v value) {
	s.learn(v)
	s.self.After(time.Second, actor.To((*spreader).spread)(v))
}

func (s *spreader) spread(v value) {
	for _, id := range s.node.IDs() {
		s.node.Send(id, "learn", v)
	}
}

func (s *spreader) read(node.None) (map[string][]int, error) {
	return map[string][]int{"messages": slices.Sorted(maps.Keys(s.values))}, nil
}

func serveBroadcast(n *node.Node) error {
	owner := actor.Spawn(n, "spreader", actor.Own(func(self actor.Self[spreader]) *spreader {
		return &spreader{self, n, map[int]bool{}}
	}))
	node.Acknowledge(n, "topology")
	node.Accept(n, "broadcast", owner, (*spreader).broadcast)
	node.Accept(n, "learn", owner, (*spreader).learn)
	node.Serve(n, "read", owner, (*spreader).read)
	return nil
}
