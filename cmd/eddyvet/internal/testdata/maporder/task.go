package maporder

import (
	"maps"
	"slices"

	"eddy/actor/node"
	"eddy/actor/node/task"
)

type (
	byKey   struct{ Offsets map[string]int }
	keyList struct{ Keys []string }
)

func unorderedReply(_ *task.Task, q byKey) (keyList, error) {
	return keyList{slices.Collect(maps.Keys(q.Offsets))}, nil // want `reaches the message`
}

func sequential(n *node.Node) {
	task.Handle(n, "a", unorderedReply)
	task.Handle(n, "b", func(t *task.Task, q byKey) (keyList, error) {
		for key, offset := range q.Offsets { // want `decides the order of the calls`
			task.Write(t, n.LinKV(), key, offset)
		}
		read := func(key string) (int, error) { return task.Read[int](t, n.LinKV(), key) }
		task.Each(t, slices.Sorted(maps.Keys(q.Offsets)), read)
		task.Each(t, slices.Collect(maps.Keys(q.Offsets)), read)  // want `reaches the message`
		return keyList{slices.Collect(maps.Keys(q.Offsets))}, nil // want `reaches the message`
	})
}
