package actor

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"eddy/internal/goroutine"
	"eddy/internal/inspect"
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
	g := &guard{current: make(chan stepInProgress, 1), returned: make(chan struct{}), abandoned: make(chan struct{}), rules: sim.rules}
	started, exited := make(chan uint64, 1), make(chan func(), 1)
	go func() {
		exit := runtime.Goexit
		defer func() {
			if value := recover(); value != nil {
				exit = func() { panic(value) }
			}
			sim.guard = nil
			exited <- exit
		}()
		g.key, sim.guard = goroutine.Current(), g
		started <- goroutine.Number()
		run()
		exit = func() {}
	}()
	goroutineID := <-started
	for delay := sampleInterval; ; {
		select {
		case exit := <-exited:
			exit()
			return nil
		case <-time.After(delay):
		}
		select {
		case step := <-g.current:
			readStack, err := g.await(step, goroutineID)
			if err != nil {
				close(g.abandoned)
				return err
			}
			if readStack {
				delay = min(2*delay, time.Second) // Reading a stack stops the world, so do it less and less often.
			}
		default:
		}
	}
}

// guard connects a simulator with the goroutine that watches it. The simulator puts each step into current before it
// runs the handler, and takes it out afterwards. If the watcher has taken the step in the meantime, the simulator
// reports the handler's return instead.
type guard struct {
	current   chan stepInProgress // holds the step in progress, unless the watcher has taken it
	returned  chan struct{}       // notifies the watcher that the handler of the step it took has returned
	abandoned chan struct{}       // closed when the watcher has given up
	key       goroutine.Key       // identifies the simulator's goroutine
	rules     *ruleChecker        // nil unless the rules are checked
}

// The watcher counts its own sleep intervals instead of reading the clock, so that suspending the process (with
// SIGSTOP, for example) does not cause a false timeout.
const (
	sampleInterval    = 10 * time.Millisecond  // initial interval between samples of the current step
	slowHandlerDelay  = 2 * time.Millisecond   // how long a handler may run before its stack is first read
	stackInterval     = 500 * time.Millisecond // interval between further reads of the stack
	maxBlockedSamples = 6                      // consecutive samples for which a handler may be blocked
	maxSamples        = 20                     // total samples for which a handler may run
)

// endStep notifies the watcher that the current handler has returned. It blocks forever if the watcher has given up.
func (g *guard) endStep() {
	select {
	case <-g.current:
		return
	default:
	}
	select {
	case g.returned <- struct{}{}:
	case <-g.abandoned:
		select {} // Guard has already returned an error, so block forever to prevent further effects.
	}
}

// await waits for the handler of a step to return. It reports whether it had to read the handler's stack.
func (g *guard) await(s stepInProgress, goroutineID uint64) (readStack bool, blocked *BlockedError) {
	for delay, samples, blockedSamples := slowHandlerDelay, 0, 0; ; delay, samples = stackInterval, samples+1 {
		select {
		case <-g.returned:
			return samples > 0, nil
		case <-time.After(delay):
		}
		all := goroutine.All()
		i := slices.IndexFunc(all, func(s goroutine.Stack) bool { return s.Number == goroutineID })
		if i < 0 {
			continue
		}
		stack := all[i]
		if samples == 0 && stack.State == "sleep" && g.rules != nil && !s.actor.isWorker() {
			g.rules.report(s.actor.blockingCall("time.Sleep", goroutine.Origin(stack.Frames()), "Use Context.After, which sends a message later"))
		}
		if blockedSamples++; stack.Computing() {
			blockedSamples = 0
		}
		// Work started by Do is allowed to block, even though it stalls the simulation.
		if (blockedSamples > maxBlockedSamples || samples >= maxSamples) && !s.actor.isWorker() && !goroutine.Debugged() {
			return true, s.blockedError(stack)
		}
	}
}

// blockedError describes a step whose handler has not returned, given the handler's stack.
func (s stepInProgress) blockedError(stack goroutine.Stack) *BlockedError {
	e := &BlockedError{Step: s.describe(), State: stack.State}
	e.Position, e.Stack = goroutine.Origin(stack.Frames()), handlerFrames(stack)
	if !stack.Computing() && s.parcel.message != nil { // A running handler could be modifying the message.
		e.Contents = string(inspect.Append(nil, s.parcel.message, inspect.Limits{Depth: 4, Elements: 8, Bytes: 160}))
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
