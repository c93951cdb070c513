package kernel

import (
	"path"
	"reflect"
	"runtime"
	"slices"
	"strings"

	"eddy/internal/actorkit/goroutine"
	"eddy/internal/actorkit/modpath"
)

// This file finds the kernel's own functions in stack traces.

func functionName(f any) string { return runtime.FuncForPC(reflect.ValueOf(f).Pointer()).Name() }

// FindActor returns the address of the live actor that a goroutine runs, and that of the actor in whose mailbox it
// waits for space, as the verb %p formats them. Either may be empty.
func FindActor(stack goroutine.Stack) (running, waitsFor string) {
	return stack.Receiver(functionName((*Actor).run)), stack.Receiver(functionName((*Actor).backPressure))
}

// CallsHandlers reports whether a frame belongs to one of the methods from which the kernel calls the code of an actor
// that has hooks.
func CallsHandlers(f goroutine.Frame) bool {
	// A Cell has a method with the same name as Actor.handle.
	isHandle := strings.HasPrefix(f.Function, modpath.Kernel+".") &&
		path.Ext(f.Function) == path.Ext(functionName((*Actor).handle))
	return isHandle || f.Function == functionName((*Actor).protect)
}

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
