package alias

import (
	"slices"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

type (
	listing struct{ Values []int }
	copied  struct{ Values []int }
	query   struct {
		keys   map[int]bool
		shared actor.Reply[listing]
		copied actor.Reply[copied]
	}
	lister struct{ values []int }
	front  struct{ to actor.Ref[query] }
)

func (l *lister) Receive(_ *actor.Context[query], q query) {
	l.values = append(l.values, 1)
	q.copied.Send(copied{slices.Clone(l.values)})
	q.shared.Send(listing{l.values}) // want `which the sender keeps, and the receiver modifies it`
}

func (f front) sorted(t *task.Task, _ node.None) (listing, error) {
	keys := map[int]bool{}
	f.to.Send(query{keys: keys}) // want `modified afterwards`
	keys[1] = true
	own, _ := task.Call(t, f.to, func(r actor.Reply[copied]) query { return query{copied: r} })
	slices.Sort(own.Values)
	all, err := task.Call(t, f.to, func(r actor.Reply[listing]) query { return query{shared: r} })
	slices.Sort(all.Values)
	return all, err
}

func (f front) serve(n *node.Node) { task.Handle(n, "sorted", f.sorted) }
