package ignore

import (
	"time"

	"eddy/actor"
)

func inTest(*actor.Context[any]) { time.Sleep(1) }
