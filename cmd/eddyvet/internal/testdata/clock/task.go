package clock

import (
	"time"

	"eddy/actor/node/task"
)

func sequential(t *task.Task) time.Time {
	return time.Now() // want `use Task.Now`
}
