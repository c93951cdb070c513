package capture

import (
	"eddy/actor"
	"eddy/actor/node/task"
)

func sequential(t *task.Task, to actor.Ref[*task.Task]) {
	go func() { t.Sleep(1) }() // want `the goroutine takes the Task out of its handler`
	to.Send(t)                 // want `takes the Task out of its handler`
}

func pause(t *task.Task) { t.Sleep(1) }

func spawns(t *task.Task) {
	task.Spawn(t.Node(), "a", func(*task.Task) { t.Sleep(1) }) // want `the function for task.Spawn .* uses the Task or Context of another function`
	task.Spawn(t.Node(), "b", func(own *task.Task) {
		pause(own)
		pause(t) // want `uses the Task or Context of another function`
	})
	task.Spawn(t.Node(), "c", func(own *task.Task) { own.Sleep(1); t.Node().Send(t.From(), "done", nil) })
	task.Spawn(t.Node(), "d", pause)
}
