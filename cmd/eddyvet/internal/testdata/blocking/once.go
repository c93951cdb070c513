package blocking

import (
	"sync"

	"eddy/actor/node/task"
)

type lazy struct {
	once  sync.Once
	table []int
}

func create(t *task.Task) { _ = task.Write(t, t.Node().LinKV(), "sum", 0) }

func (l *lazy) handle(t *task.Task) {
	l.once.Do(func() { t.Sleep(1) })      // want `sync.Once.Do runs a function that waits, so a second caller blocks all tasks`
	l.once.Do(func() { create(t) })       // want `sync.Once.Do runs a function that waits`
	shared := sync.OnceValue(func() int { // want `sync.OnceValue runs a function that waits`
		n, _ := task.Read[int](t, t.Node().LinKV(), "sum")
		return n
	})
	shared()
	l.once.Do(func() { l.table = make([]int, len(t.From())) })
	l.once.Do(func() { task.Spawn(t.Node(), "create", create) })
}
