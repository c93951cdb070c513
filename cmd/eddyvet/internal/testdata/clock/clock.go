package clock

import (
	"math/rand/v2"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"example.org/testdata/helper"
)

type state struct{ now func() time.Time }

func serve(*node.Node) error {
	_ = rand.Int() // want `rand.Int ignores the simulation's seed, in serve`
	_ = state{now: time.Now}
	return nil
}

func (s *state) Receive(c *actor.Context[any], m any) { // want Receive:"a goroutine waits"
	start := time.Now()            // want `time.Now reads the wall clock, in state.Receive: use Context.Now`
	_ = time.Since(start)          // want `time.Since`
	_ = rand.IntN(3)               // want `rand.IntN .* use Context.Rand`
	_ = s.now()                    // want `time.Now`
	_ = helper.Stamp()             // want `in state.Receive -> helper.Stamp at helper.go`
	time.AfterFunc(1, func() {})   // want `time.AfterFunc uses the wall clock`
	if c := 1; rand.IntN(c) == 0 { // want `rand.IntN`
		return
	}
}

func (s *state) correct(c *actor.Context[any]) {
	_ = c.Now().Sub(time.Unix(0, 0))
	_ = c.Rand().IntN(3)
	_ = rand.New(rand.NewPCG(1, 2)).IntN(3)
}

func outside() time.Time { return time.Now() }
