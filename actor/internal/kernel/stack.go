package kernel

import (
	"path"
	"reflect"
	"runtime"
	"slices"
	"strings"

	"eddy/internal/actorkit/goroutine"
	"eddy/internal/base/modpath"
)

// This file finds the kernel's own functions in stack traces.

func functionName(f any) string { return runtime.FuncForPC(reflect.ValueOf(f).Pointer()).Name() }

// FindActor returns the address of the live actor that a goroutine runs, and that of the actor in whose mailbox it
// waits for space, as the verb %p formats them. Either may be empty.
func FindActor(stack goroutine.Stack) (running, waitsFor string) {
	return stack.Receiver(functionName((*Actor).run)), stack.Receiver(functionName((*Actor).backPressure))
}

// FindSendWait returns the address of the actor in whose mailbox a goroutine waits for space in SendWait, or "".
func FindSendWait(stack goroutine.Stack) string {
	return stack.Receiver(functionName((*Actor).holdSender))
}

// CallsHandlers reports whether a frame belongs to one of the methods from which the kernel calls the code of an actor.
func CallsHandlers(f goroutine.Frame) bool {
	if !strings.HasPrefix(f.Function, modpath.Kernel+".") {
		return false
	}

	// The name of a Cell's method includes type arguments, so only its last element is compared.
	method := path.Ext(f.Function)
	return method == ".pump" || method == ".handle" || method == ".protect"
}

// RunWork calls the work of actor.Do, which isInActor then recognises.
//
//go:noinline
func RunWork(work func()) { work() }

// isInActor reports whether the calling goroutine runs code of an actor, or the work of actor.Do.
func isInActor() bool { return callerRole() != outsideActors }

// role is the kind of code that a goroutine is running.
type role uint8

const (
	outsideActors role = iota
	inHandler          // any code of an actor, including a task
	inWork             // the work of actor.Do
)

// callerRole returns the role of the calling goroutine. It reads the whole stack, so it is only for paths that are rare
// or about to wait.
func callerRole() role {
	callers := make([]uintptr, 64)
	n := runtime.Callers(2, callers)
	for n == len(callers) {
		callers = make([]uintptr, 2*n)
		n = runtime.Callers(2, callers)
	}

	runWork := functionName(RunWork)
	found := outsideActors
	for _, returnAddress := range callers[:n] {
		// Unlike CallersFrames, this does not look up the source position, which would take most of the time.
		function := runtime.FuncForPC(returnAddress - 1).Name()
		switch {
		case function == runWork:
			return inWork
		case CallsHandlers(goroutine.Frame{Function: function}):
			return inHandler
		case strings.HasPrefix(function, modpath.Task+"."):
			// A task has a goroutine of its own. But the package also wraps work, so the search continues.
			found = inHandler
		}
	}
	return found
}

// SendWaitRemedy is the advice for a handler that calls SendWait.
const SendWaitRemedy = "Use Send, with the policy actor.Grow if the message must not be rejected"

// DescribeCall returns the name of the function in which a handler with the given frames waits as a [Caller], and the
// advice for that handler.
func DescribeCall(frames []goroutine.Frame) (name, remedy string) {
	await := functionName((*Actor).Await)
	if slices.ContainsFunc(frames, func(f goroutine.Frame) bool { return f.Function == await }) {
		return "Ref.Await", "Use actor.Watch, which reports the termination as a message"
	}
	if goroutine.InTask(frames) {
		return "actor.Call", "Use task.Call, which lets other tasks run while it waits"
	}
	return "actor.Call", "Use actor.Ask, whose reply arrives as a message"
}

// Blocked describes a handler that has not returned. It has the fields of actor.BlockedError.
type Blocked struct {
	Step
	Contents, State, Position, Stack string
}

// BlockedIn describes a step that has not finished, given the stack of its goroutine.
func BlockedIn(step Step, stack goroutine.Stack) *Blocked {
	var lines []string // the frames of the handler and its callees
	inside := false

	// The innermost frame comes first. Frames of the actor runtime before the program's first frame show where the
	// handler waits. The first one after it has called the handler, so the rest does not concern the user.
	for _, f := range stack.Frames() {
		if inside && modpath.IsRuntime(modpath.PackageOf(f.Function)) {
			break
		}
		inside = inside || goroutine.Origin([]goroutine.Frame{f}) != ""
		lines = append(lines, f.Function+" "+f.Position)
	}

	return &Blocked{
		Step:     step,
		State:    stack.State,
		Position: goroutine.Origin(stack.Frames()),
		Stack:    strings.Join(lines, "\n"),
	}
}
