package capture

import (
	"eddy/actor"
	"eddy/actor/node/task"
)

func sequential(t *task.Task, to actor.Ref[*task.Task]) {
	go func() { t.Sleep(1) }() // want `the goroutine takes the Task out of its handler`
	to.Send(t)                 // want `takes the Task out of its handler`
}
