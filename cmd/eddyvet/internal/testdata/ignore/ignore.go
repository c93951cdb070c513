package ignore

import (
	"time"

	"eddy/actor"
)

func lines(*actor.Context[any]) {
	time.Sleep(1) //eddyvet:ignore blocking a reason
	time.Sleep(1) // want `time.Sleep`
	//eddyvet:ignore clock,blocking a reason
	time.Sleep(1)
	time.Sleep(1) //eddyvet:ignore clock another rule // want `time.Sleep`
	time.Sleep(1) //eddyvet:ignore blocking // want `time.Sleep`
	time.Sleep(1) //eddyvet:ignore sleep a reason // want `time.Sleep`
	helper()      //eddyvet:ignore blocking a call can be suppressed, too
}

func helper() { time.Sleep(1) }

//eddyvet:ignore blocking a reason
func whole(*actor.Context[any]) {
	time.Sleep(1)
	time.Sleep(1)
}
