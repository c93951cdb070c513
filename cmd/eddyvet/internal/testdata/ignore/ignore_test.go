package ignore

import (
	"testing"
	"time"

	"eddy/actor"
)

func inTest(*actor.Context[any]) { time.Sleep(1) }

func TestNothing(*testing.T) {}
func Example_besideATest()   {}
