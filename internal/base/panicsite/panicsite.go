// Package panicsite finds the source line of a panic, so that an error message can name it without printing the whole
// stack.
package panicsite

import (
	"encoding/json"
	"fmt"
	"path"
	"runtime"
	"slices"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/modpath"
)

const framesMax = 64

// Here returns " at FILE:LINE" for the current panic or call of runtime.Goexit, or "" if the line is unknown. It must
// be called, directly or indirectly, by a deferred function.
func Here() string {
	if position := find(Callers().frames()); position != "" {
		return " at " + position
	}
	return ""
}

// Stack is a call stack whose positions have not been looked up yet.
type Stack []uintptr

// Callers returns the stack of the calling goroutine. It begins with a call in package runtime, for [sourcesOf].
func Callers() Stack {
	var callers [framesMax]uintptr
	return slices.Clone(callers[:runtime.Callers(0, callers[:])])
}

func (s Stack) frames() (stack []frame) {
	frames := runtime.CallersFrames(s)
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		stack = append(stack, frame{f.Function, fmt.Sprintf("%s:%d", f.File, f.Line)})
	}
	return stack
}

// InProgram returns the FILE:LINE of the innermost call that is outside Eddy and the standard library, or "" if there
// is none. It ignores the callers of the kernel, such as the main function of a program that runs a simulation.
func (s Stack) InProgram() string {
	stack := s.frames()
	dirs := sourcesOf(stack, 0)
	for _, f := range stack {
		if modpath.PackageOf(f.function) == kernelPackage {
			break
		}
		if dirs.owner(f) == program {
			return f.position
		}
	}
	return ""
}

// InLogLine returns the FILE:LINE at which a panic began, from the field "stack" of a JSON log line. It returns "" if
// the line has no stack of a panic.
func InLogLine(line []byte) string {
	var text string
	if json.Unmarshal(jsontext.Field(line, "stack"), &text) != nil {
		return ""
	}
	var stack []frame
	lines := strings.Split(text, "\n")
	for i := 1; i < len(lines); i++ { // Each frame has a line for its function, and an indented one for its position.
		if position, indented := strings.CutPrefix(lines[i], "\t"); indented {
			function := lines[i-1][:max(0, strings.LastIndexByte(lines[i-1], '('))]
			position, _, _ = strings.Cut(position, " +0x")
			stack = append(stack, frame{function, position})
		}
	}
	return find(stack)
}

// frame is a call on a stack.
type frame struct{ function, position string }

// isolator recovers from a message that cannot be sent. The program has called it, so the search for the position
// continues through its callers, up to the kernel that runs the actor.
var (
	isolator      = modpath.Module + "/actor/node.(*Node).isolate"
	kernelPackage = modpath.Module + "/actor/internal/kernel"
)

// find returns the position of the innermost call that led to a panic and is outside Eddy and the standard library. If
// there is none, it prefers Eddy's services to its runtime. It ignores the callers of the function that recovers, such
// as the main function of a program that runs a simulation.
func find(stack []frame) string {
	start := slices.IndexFunc(stack, func(f frame) bool {
		return f.function == "panic" || f.function == "runtime.gopanic" || f.function == "runtime.Goexit"
	})
	if start < 0 {
		return ""
	}

	dirs := sourcesOf(stack, start)
	position := ""
	highest := library
	isIsolated := start > 0 && strings.HasPrefix(stack[start-1].function, isolator+".")
	for _, f := range stack[start+1:] {
		if o := dirs.owner(f); o > highest {
			position = f.position
			highest = o
		}

		// The search normally ends at the function that has deferred the recovering closure.
		isLast := start > 0 && strings.HasPrefix(stack[start-1].function, f.function+".")
		if isIsolated {
			isLast = modpath.PackageOf(f.function) == kernelPackage
		}
		if isLast {
			break
		}
	}

	if highest == eddyRuntime || highest == eddyOther { // [Short] must recognise it, wherever the node was built.
		return moduleDir() + "/" + strings.TrimPrefix(position, dirs.eddy)
	}
	return position
}

// Short removes the directory from a FILE:LINE, so that a report does not depend on where the program was built. A file
// of Eddy keeps its directory within the module, because a user's project may have a file of the same name.
func Short(position string) string {
	_, file := path.Split(position)
	if relative, ok := strings.CutPrefix(position, moduleDir()+"/"); ok && ownerInModule(relative) != program {
		return path.Join(modpath.Module, relative)
	}
	return file
}

// moduleDir returns the directory of Eddy's source, as it appears in the stack traces of this program.
func moduleDir() string {
	_, file, _, _ := runtime.Caller(0)
	return strings.TrimSuffix(path.Dir(file), "/internal/base/panicsite")
}

// Insert adds a FILE:LINE to the text of an actor.PanicError, unless the text has one already.
func Insert(text, position string) string {
	before, after, found := strings.Cut(text, " panicked: ")
	if !found || position == "" || strings.Contains(before, " panicked at ") {
		return text
	}
	return before + " panicked at " + Short(position) + ": " + after
}
