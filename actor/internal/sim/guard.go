package sim

import (
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/goroutine"
)

// Guard calls run in another goroutine. It returns nil when run has returned, or describes a handler that does not.
func (sim *Simulator) Guard(run func()) *kernel.Blocked {
	if sim.guard != nil {
		run()
		return nil
	}

	guard := goroutine.NewGuard[kernel.StepInProgress]()
	rules := sim.rules
	step, stack, gaveUp := guard.Run(func() {
		sim.guard = guard
		defer func() { sim.guard = nil }()
		run()
	}, func(s kernel.StepInProgress, stall goroutine.Stall) (giveUp bool) {
		if s.Actor.IsWorker() { // Work started by Do is allowed to block, even though it stalls the simulation.
			return false
		}
		if stall.Elapsed == 0 && stall.Stack.State == "sleep" && rules != nil {
			position := goroutine.Origin(stall.Stack.Frames())
			const remedy = "Use Context.After, which sends a message later, or Task.Sleep"
			rules.report(blockingCall(s.Actor, "time.Sleep", position, remedy))
		}
		return stall.Blocked >= 3*time.Second || stall.Elapsed >= 10*time.Second
	})

	if gaveUp {
		return describeBlocked(step, stack)
	}
	return nil
}

// describeBlocked describes a step whose handler has not returned, given the handler's stack.
func describeBlocked(s kernel.StepInProgress, stack goroutine.Stack) *kernel.Blocked {
	e := kernel.BlockedIn(s.Describe(), stack)
	if !stack.Computing() && s.Parcel.Message != nil { // A running handler could be modifying the message.
		e.Contents = s.Parcel.Brief()
	}
	return e
}
