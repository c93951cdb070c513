package locals

import (
	"eddy/actor/node"
	"eddy/actor/node/task"
)

type adder interface{ add(key string) }

type set map[string]bool

func (s set) add(key string) { s[key] = true } // want `a task modifies front.keys`

type tally struct{ count int }

func (t *tally) add(string) { t.count++ } // want `a task modifies counts.count`

type discard struct{ limit int }

func (d discard) add(string) { d.limit++ }

// scratch is only ever a local variable of a handler.
type scratch struct{ keys []string }

func (s *scratch) add(key string) { s.keys = append(s.keys, key) }

type front struct{ keys, sink adder }

func (f *front) handle(t *task.Task, b body) (body, error) {
	f.keys.add(t.From())
	f.sink.add(t.From())
	var own adder = &scratch{}
	own.add(t.From())
	return b, nil
}

func throughInterfaces(n *node.Node) error {
	f := &front{keys: set{}, sink: discard{}}
	task.Handle(n, "a", f.handle)
	var counts adder = &tally{}
	ignored := 0
	task.Handle(n, "b", func(t *task.Task, b body) (body, error) {
		counts.add(t.From())
		ignored++ //eddyvet:ignore locals the comment works for this rule too
		return b, nil
	})
	return nil
}
