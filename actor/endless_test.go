//go:build !race

package actor_test

import (
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/test/testscale"
)

// These tests run the simulator to its limit of steps. The race detector would take a minute for each, although only
// one goroutine runs at a time.

func TestExploreReportsEndlessRuns(t *testing.T) {
	testscale.CheckOnly(t) // Reaching the limit takes seconds of CPU time.
	mustContain(t, failure(t, actor.Bounds{}, func(sim *actor.Simulator) error {
		spawnHandler(actor.NewSystem("s", sim), "a", func(c *actor.Context[int], n int) { c.Self().Send(n) }).Send(1)
		sim.Run(time.Second)
		return nil
	}), "has not ended after 1000000 steps")
}

func TestSimulatedStopEndsALoopThatTakesNoTime(t *testing.T) {
	testscale.CheckOnly(t)
	sys := actor.NewSystem("s", actor.NewSimulator(1), actor.WithObserver(nil))
	actor.Spawn(sys, "idle", newStepper)
	spawnWith(sys, "loop", func(c *actor.Context[int], n int) { c.Self().Send(n) }).Send(0)
	expectHung(t, sys.Stop(time.Hour), "loop")
}
