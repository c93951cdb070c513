// Package panicsite finds the source line of a panic, so that an error message can name it without printing the whole
// stack.
package panicsite

import (
	"fmt"
	"runtime"
	"strings"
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
