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
	Contents string // the message as JSON, shortened; empty if it is not known
	State    string // what the handler's goroutine is doing, as in a traceback, such as "chan receive" or "running"
	Position string // FILE:LINE of the innermost call in the handler's own code; empty if it is not known
	Stack    string // the calls from the handler inward, one per line
}

func (e *BlockedError) Error() string {
	return fmt.Sprintf("actor %s of %s has not returned from %s (%s%s)", e.Path, e.System, strings.TrimSpace(e.Message+" "+e.Contents),
		e.State, at(e.Position))
}

// Guard calls run, which steps the simulator, and watches the handlers in real time. If a handler is blocked for three
// seconds, or computes for ten, Guard returns a [*BlockedError] without waiting for run. The simulator is then
// abandoned and must not be used again. Otherwise Guard returns nil when run has returned.
//
// The function runs in its own goroutine. If it panics or calls runtime.Goexit, so does Guard. Guard never times out
// while a debugger is attached on Linux, or if the environment variable EDDY_WATCHDOG is "off".
func (w *Simulator) Guard(run func()) error {
	if w.guard != nil {
		run()
		return nil
	}
	g := &guard{current: make(chan stepInProgress, 1), returned: make(chan struct{}), abandoned: make(chan struct{}), rules: w.rules}
	started, exited := make(chan uint64, 1), make(chan func(), 1)
	go func() {
		exit := runtime.Goexit
		defer func() {
			if value := recover(); value != nil {
				exit = func() { panic(value) }
			}
			w.guard = nil
			exited <- exit
		}()
		g.key, w.guard = goroutine.Current(), g
		started <- goroutine.Number()
		run()
		exit = func() {}
	}()
	number := <-started
	for pause := samplePause; ; {
		select {
		case exit := <-exited:
			exit()
			return nil
		case <-time.After(pause):
		}
		select {
		case step := <-g.current:
			looked, err := g.await(step, number)
			if err != nil {
				close(g.abandoned)
				return err
			}
			if looked {
				pause = min(2*pause, time.Second) // Reading a stack stops the world, so do it less and less often.
			}
		default:
		}
	}
}

// guard connects a simulator with the goroutine that watches it. The simulator puts each step into current before it
// runs the handler, and takes it out afterwards. If the watcher has taken the step in the meantime, the simulator
// reports the handler's return instead.
type guard struct {
	current   chan stepInProgress
	returned  chan struct{}
	abandoned chan struct{} // closed when the watcher has given up
	key       goroutine.Key // identifies the simulator's goroutine
	rules     *rules        // nil unless the rules are checked
}

// The watcher counts pauses instead of reading the clock, so that a process that was suspended does not time out.
const (
	samplePause     = 10 * time.Millisecond // initial interval between samples of the current step
	handlerPause    = 2 * time.Millisecond  // a handler that takes longer has its stack read
	blockedPause    = 500 * time.Millisecond
	pausesBlocked   = 6
	pausesComputing = 20
)

func (g *guard) leave() {
	select {
	case <-g.current:
		return
	default:
	}
	select {
	case g.returned <- struct{}{}:
	case <-g.abandoned:
		select {} // The caller of Guard has moved on, so the run must have no further effects.
	}
}

// await waits for the handler of a step to return. It reports whether it had to read the handler's stack.
func (g *guard) await(s stepInProgress, number uint64) (looked bool, blocked *BlockedError) {
	for pause, pauses, waiting := handlerPause, 0, 0; ; pause, pauses = blockedPause, pauses+1 {
		select {
		case <-g.returned:
			return pauses > 0, nil
		case <-time.After(pause):
		}
		all := goroutine.All()
		i := slices.IndexFunc(all, func(s goroutine.Stack) bool { return s.Number == number })
		if i < 0 {
			continue
		}
		stack := all[i]
		if pauses == 0 && stack.State == "sleep" && g.rules != nil && !s.actor.isWorker() {
			g.rules.report(s.actor.blockingCall("time.Sleep", goroutine.Origin(stack.Frames()), "Use Context.After, which sends a message later"))
		}
		if waiting++; stack.Computing() {
			waiting = 0
		}
		// Work that was started by Do may block, although it holds up the simulation.
		if (waiting > pausesBlocked || pauses >= pausesComputing) && !s.actor.isWorker() && !goroutine.Debugged() {
			return true, s.blocked(stack)
		}
	}
}

func (s stepInProgress) blocked(stack goroutine.Stack) *BlockedError {
	e := &BlockedError{Step: s.describe(), State: stack.State}
	e.Position, e.Stack = goroutine.Origin(stack.Frames()), handlerFrames(stack)
	if !stack.Computing() && s.parcel.message != nil { // A handler that computes could be modifying the message.
		e.Contents = string(inspect.Append(nil, s.parcel.message, inspect.Limits{Depth: 4, Elements: 8, Bytes: 160}))
	}
	return e
}

// handlerFrames returns the calls of a stack that are inside a handler, one per line.
func handlerFrames(stack goroutine.Stack) string {
	var lines []string
	inside := false
	for _, f := range stack.Frames() {
		own := strings.HasPrefix(f.Function, "eddy/actor.")
		if own && inside {
			break
		}
		inside = inside || goroutine.Origin([]goroutine.Frame{f}) != ""
		lines = append(lines, f.Function+" "+f.Position)
	}
	return strings.Join(lines, "\n")
}
