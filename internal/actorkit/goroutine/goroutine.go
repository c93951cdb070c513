// Package goroutine identifies goroutines and reads their stacks. The actor runtime uses it to attribute events in a
// recording, to report handlers that block, and to recognize the messages that an actor sends while it terminates.
// The package also has a [Coroutine] whose stack these reports can follow.
package goroutine

import (
	"bytes"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/base/modpath"
)

// Key distinguishes the goroutines that exist at one time. A new goroutine may get the Key of one that has exited.
type Key uintptr

// Number returns the number of the calling goroutine, as tracebacks show it. It takes several microseconds.
func Number() uint64 {
	var header [32]byte
	fields := bytes.Fields(header[:runtime.Stack(header[:], false)])
	n, _ := strconv.ParseUint(string(fields[1]), 10, 64)
	return n
}

// Stack is the traceback of one goroutine.
type Stack struct {
	Number uint64
	State  string // such as "running", "sleep" or "chan receive"
	Text   string // as the runtime prints it
}

// dumpBytesMax bounds the tracebacks of all goroutines together. Goroutines beyond it are missing from [All].
const dumpBytesMax = 64 << 20

// All returns the stacks of all goroutines. It stops the world while it collects them.
func All() []Stack {
	dump := make([]byte, 64<<10)
	n := runtime.Stack(dump, true)
	for n == len(dump) && len(dump) < dumpBytesMax {
		dump = make([]byte, 4*len(dump))
		n = runtime.Stack(dump, true)
	}
	return joinCoroutines(Parse(string(dump[:n])))
}

// Parse splits a dump of goroutines, as the runtime prints it, into their stacks.
func Parse(dump string) (all []Stack) {
	for text := range strings.SplitSeq(strings.TrimSpace(dump), "\n\n") {
		header, _, _ := strings.Cut(text, "\n")
		number, _, _ := strings.Cut(strings.TrimPrefix(header, "goroutine "), " ")
		_, state, _ := strings.Cut(header, "[")
		if end := strings.IndexAny(state, ",]"); end >= 0 {
			state = state[:end]
		}
		id, _ := strconv.ParseUint(number, 10, 64)
		all = append(all, Stack{id, state, strings.TrimSpace(text)})
	}
	return all
}

// Computing reports whether the goroutine is using the CPU or waiting for its turn, as opposed to being blocked.
func (s Stack) Computing() bool {
	return s.State == "running" || s.State == "runnable" || s.State == "preempted" || strings.HasPrefix(s.State, "GC ")
}

// Receiver returns the address of the receiver in the innermost call of a method, such as "net.(*conn).Read", as the
// verb %p formats it. It returns "" if the stack has no such call.
func (s Stack) Receiver(method string) string {
	_, arguments, found := strings.Cut(s.Text, "\n"+method+"(")
	if !found {
		return ""
	}
	return arguments[:max(strings.IndexAny(arguments, "?,)"), 0)]
}

// Sleep returns the duration that a sleeping goroutine has passed to time.Sleep. It returns 0 for any other goroutine.
func (s Stack) Sleep() time.Duration {
	if s.State != "sleep" {
		return 0
	}
	nanoseconds, _ := strconv.ParseInt(s.Receiver("time.Sleep"), 0, 64) // A receiver is the first argument.
	return time.Duration(nanoseconds)
}

// Frame is one call in a stack.
type Frame struct {
	Function string
	Position string // FILE:LINE
}

// Frames returns the calls of the stack, innermost first.
func (s Stack) Frames() (frames []Frame) {
	lines := strings.Split(s.Text, "\n")
	for i := 2; i < len(lines); i++ {
		position, isPosition := strings.CutPrefix(lines[i], "\t")
		open := strings.LastIndexByte(lines[i-1], '(')
		if isPosition && open > 0 && !strings.HasPrefix(lines[i-1], "created by ") {
			position, _, _ = strings.Cut(position, " +0x")
			frames = append(frames, Frame{lines[i-1][:open], position})
		}
	}
	return frames
}

// Callers are the program counters of the innermost calls of a goroutine. They are cheap to take, and are resolved to
// source positions only when needed.
type Callers [16]uintptr

// Here returns the calls that led to its caller.
func Here() (c Callers) {
	runtime.Callers(2, c[:])
	return c
}

// Frames returns the calls, innermost first.
func (c Callers) Frames() (all []Frame) {
	n := 0
	for n < len(c) && c[n] != 0 {
		n++
	}

	frames := runtime.CallersFrames(c[:n])
	for more := n > 0; more; {
		var f runtime.Frame
		f, more = frames.Next()
		all = append(all, Frame{f.Function, f.File + ":" + strconv.Itoa(f.Line)})
	}
	return all
}

// Origin returns the position of the innermost call that is in a user's code: neither in the standard library nor in
// the actor runtime. It is empty if there is none.
func Origin(frames []Frame) string {
	for _, f := range frames {
		if !isLibrary(f.Function) {
			return f.Position
		}
	}
	return ""
}

// InTask reports whether the frames are those of a function that package task runs.
func InTask(frames []Frame) bool {
	return slices.ContainsFunc(frames, func(f Frame) bool { return modpath.PackageOf(f.Function) == modpath.Task })
}

// At returns " at " followed by a position, or "" if the position is unknown.
func At(position string) string {
	if position == "" {
		return ""
	}
	return " at " + position
}

// libraries are Eddy's packages, apart from the runtime, that lie between a user's code and a call of [Here].
var libraries = []string{
	modpath.Actor + "/internal/method", modpath.Actor + "/internal/ownership", modpath.Node + "/wire",
	reflect.TypeFor[Key]().PkgPath(),
}

// libraryPrefixes match the names of the functions in other packages that are not a user's code.
var libraryPrefixes = []string{
	"go.uber.org/zap", "runtime.", "runtime/", "internal/", "time.", "sync.", "os.", "os/", "syscall.", "io.",
	"bufio.", "net.", "net/", modpath.Task + ".", "iter.",
}

func isLibrary(function string) bool {
	path := modpath.PackageOf(function)
	if modpath.IsRuntime(path) || modpath.IsNode(path) || slices.Contains(libraries, path) {
		return true
	}
	return slices.ContainsFunc(libraryPrefixes, func(prefix string) bool { return strings.HasPrefix(function, prefix) })
}

// WatchdogVariable is the environment variable that switches off the search for blocked handlers, with the value "off".
const WatchdogVariable = "EDDY_WATCHDOG"

// IsWatchdogOff reports whether [WatchdogVariable] has switched off the watchdogs.
func IsWatchdogOff() bool { return os.Getenv(WatchdogVariable) == "off" }

// Debugged reports whether a handler may stand still for a good reason: because a debugger is attached to the process,
// which is detected on Linux only, or because [WatchdogVariable] says so.
func Debugged() bool { return IsWatchdogOff() || Traced() }

// Traced reports whether a debugger is attached to the process. It is always false on systems other than Linux.
func Traced() bool {
	status, _ := os.ReadFile("/proc/self/status")
	_, tracer, found := bytes.Cut(status, []byte("TracerPid:\t"))
	return found && !bytes.HasPrefix(tracer, []byte("0\n"))
}
