// Package panicsite finds the source line of a panic, so that an error message can name it without printing the whole
// stack.
package panicsite

import (
	"encoding/json"
	"fmt"
	"path"
	"runtime"
	"strings"

	"eddy/internal/text/jsontext"
)

const framesMax = 64

// Here returns " at FILE:LINE" for the current panic or call of runtime.Goexit, or "" if the line is unknown. It must be
// called, directly or indirectly, by a deferred function.
func Here() string {
	callers := make([]uintptr, framesMax)
	frames := runtime.CallersFrames(callers[:runtime.Callers(1, callers)])
	panicking := false
	for {
		frame, more := frames.Next()
		switch of := strings.HasPrefix(frame.Function, "runtime."); {
		case of && (frame.Function == "runtime.gopanic" || frame.Function == "runtime.Goexit"):
			panicking = true
		case panicking && !of && frame.File != "":
			return fmt.Sprintf(" at %s:%d", frame.File, frame.Line)
		}
		if !more {
			return ""
		}
	}
}

// InLogLine returns the FILE:LINE at which a panic began, from the field "stack" of a JSON log line. It returns "" if
// the line has no stack of a panic.
func InLogLine(line []byte) string {
	var stack string
	if json.Unmarshal(jsontext.Field(line, "stack"), &stack) != nil {
		return ""
	}
	_, stack, _ = strings.Cut(stack, "\npanic(")
	lines := strings.Split(stack, "\n")
	for i := 2; i+1 < len(lines); i += 2 { // Each frame has a line for its function and one for its position.
		if !strings.HasPrefix(lines[i], "runtime.") {
			place, _, _ := strings.Cut(strings.TrimSpace(lines[i+1]), " +0x")
			return place
		}
	}
	return ""
}

// Short removes the directory from a FILE:LINE, so that a report does not depend on where the program was built.
func Short(place string) string {
	_, file := path.Split(place)
	return file
}

// Insert adds a FILE:LINE to the text of an actor.PanicError, unless the text has one already.
func Insert(text, place string) string {
	before, after, found := strings.Cut(text, " panicked: ")
	if !found || place == "" || strings.Contains(before, " panicked at ") {
		return text
	}
	return before + " panicked at " + Short(place) + ": " + after
}
