package blocking

import (
	"time"

	"eddy/actor"
	"eddy/actor/node/task"
)

func sequential(t *task.Task, to actor.Ref[actor.Reply[int]]) {
	build := func(r actor.Reply[int]) actor.Reply[int] { return r }
	t.Sleep(time.Second)
	task.Call(t, to, build)
	time.Sleep(time.Second) // want `time.Sleep blocks the actor, in sequential: wait with Task.Sleep`
	task.Each(t, []int{1}, func(int) (int, error) {
		return actor.Call(to, time.Second, build) // want `actor.Call blocks`
	})
}
