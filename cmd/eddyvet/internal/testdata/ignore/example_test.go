package ignore

import (
	"time"

	"eddy/actor"
)

func Example() {
	_ = func(*actor.Context[any]) { time.Sleep(1) } // want `time.Sleep`
}
