package globals

import (
	"eddy/actor/node/task"
)

var served int

func sequential(*task.Task) {
	served++ // want `package-level variable globals.served is modified`
}
