package actor

import (
	"fmt"
	"strings"
	"time"

	"eddy/internal/actorkit/goroutine"
)

// BlockedError describes a handler that has not returned; see [Simulator.Guard] and [WithWatchdog].
type BlockedError struct {
	Step            // the step that has not finished
	Contents string // the message being handled, as truncated JSON; empty if unknown
	State    string // goroutine state as shown in a traceback, such as "chan receive" or "running"
	Position string // FILE:LINE of the innermost call in the handler's own code; empty if it is not known
	Stack    string // stack frames of the handler and the functions that it called, one per line
}

func (e *BlockedError) Error() string {
	return fmt.Sprintf("actor %s of %s has not returned from %s (%s%s)", e.Path, e.System, strings.TrimSpace(e.Message+" "+e.Contents),
		e.State, atPosition(e.Position))
}

// Guard calls run, which steps the simulator, and watches the handlers in real time. If a handler is blocked for three
// seconds, or computes for ten, Guard returns a [*BlockedError] without waiting for run. The simulator is then
// abandoned and must not be used again. Otherwise Guard returns nil when run has returned.
//
// The function runs in its own goroutine. If it panics or calls runtime.Goexit, so does Guard. Guard never times out
// while a debugger is attached on Linux, or if the environment variable EDDY_WATCHDOG is "off".
func (sim *Simulator) Guard(run func()) error {
	if sim.guard != nil {
		run()
		return nil
	}
	guard, rules := goroutine.NewGuard[stepInProgress](), sim.rules
	step, stack, gaveUp := guard.Run(func() {
		sim.guard = guard
		defer func() { sim.guard = nil }()
		run()
	}, func(s stepInProgress, stall goroutine.Stall) (giveUp bool) {
		if s.actor.isWorker() { // Work started by Do is allowed to block, even though it stalls the simulation.
			return false
		}
		if stall.Elapsed == 0 && stall.Stack.State == "sleep" && rules != nil {
			rules.report(s.actor.blockingCall("time.Sleep", goroutine.Origin(stall.Stack.Frames()), "Use Context.After, which sends a message later"))
		}
		return stall.Blocked >= 3*time.Second || stall.Elapsed >= 10*time.Second
	})
	if gaveUp {
		return step.blockedError(stack)
	}
	return nil
}

// blockedError describes a step whose handler has not returned, given the handler's stack.
func (s stepInProgress) blockedError(stack goroutine.Stack) *BlockedError {
	e := &BlockedError{Step: s.describe(), State: stack.State}
	e.Position, e.Stack = goroutine.Origin(stack.Frames()), handlerFrames(stack)
	if !stack.Computing() && s.parcel.message != nil { // A running handler could be modifying the message.
		e.Contents = s.parcel.brief()
	}
	return e
}

// handlerFrames formats the frames of stack that belong to a handler and its callees, one per line.
func handlerFrames(stack goroutine.Stack) string {
	var lines []string
	inside := false
	for _, f := range stack.Frames() {
		inRuntime := strings.HasPrefix(f.Function, "eddy/actor.")
		if inRuntime && inside {
			break
		}
		inside = inside || goroutine.Origin([]goroutine.Frame{f}) != ""
		lines = append(lines, f.Function+" "+f.Position)
	}
	return strings.Join(lines, "\n")
}
