package stdlog

import (
	"log"
	"runtime"
	"strconv"
	"strings"
	"time"

	"eddy/internal/logformat/logline"
)

// Line is the output of one call of package log or slog.
type Line struct {
	Text  string        // without the wall clock's date and time
	Level logline.Level // the level of a call of slog, Fatal for log.Fatal, and otherwise NoLevel
	At    string        // the FILE:LINE of the call if the level is Error or Fatal
}

// slogHandler is the function through which slog's default logger calls package log.
const slogHandler = "log/slog.(*defaultHandler).Handle"

// lineOf describes the call of package log that is writing text. Only the stack shows which function that is.
func lineOf(text string) Line {
	line := Line{Text: withoutTime(strings.TrimSuffix(text, "\n"))}

	var callers [16]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers[:])])
	frame, more := frames.Next()
	for more && !inLog(frame) {
		frame, more = frames.Next()
	}

	// Only the innermost call of package log counts. An outer one may be calling a String method that logs.
	for more && inLog(frame) {
		switch function := strings.Replace(frame.Function, "(*Logger).", "", 1); {
		case function == slogHandler:
			line.Level = levelOf(line.Text)
			if line.Level != logline.Error {
				return line
			}
		case strings.HasPrefix(function, "log.Fatal"):
			line.Level = logline.Fatal
		}
		frame, more = frames.Next()
	}

	if line.Level >= logline.Error {
		line.At = frame.File + ":" + strconv.Itoa(frame.Line)
	}
	return line
}

// inLog reports whether a frame belongs to package log or slog.
func inLog(frame runtime.Frame) bool {
	return strings.HasPrefix(frame.Function, "log.") || strings.HasPrefix(frame.Function, "log/slog.")
}

// withoutTime removes the date and the time that the flags of package log have added to a line.
func withoutTime(text string) string {
	prefix := ""
	if log.Flags()&log.Lmsgprefix == 0 && strings.HasPrefix(text, log.Prefix()) {
		prefix = log.Prefix()
	}
	text = strings.TrimPrefix(text, prefix)
	if log.Flags()&log.Ldate != 0 {
		text = trimStamp(text, "2006/01/02")
	}
	if log.Flags()&(log.Ltime|log.Lmicroseconds) != 0 {
		text = trimStamp(text, time.TimeOnly)
	}
	return prefix + text
}

// trimStamp removes the first word of text if it is a time in the layout. The flags alone do not prove that, because a
// program may write to [log.Writer] itself, and a parallel run may have changed them or the prefix.
func trimStamp(text, layout string) string {
	word, rest, _ := strings.Cut(text, " ")
	if _, err := time.Parse(layout, word); err != nil {
		return text
	}
	return rest
}

// levelOf returns the level in a line of slog, which is the first word after the prefix and the source position.
func levelOf(text string) logline.Level {
	flags := log.Flags()
	if flags&log.Lmsgprefix == 0 {
		text = strings.TrimPrefix(text, log.Prefix())
	}
	if flags&(log.Lshortfile|log.Llongfile) != 0 {
		_, text, _ = strings.Cut(text, ": ")
	}
	if flags&log.Lmsgprefix != 0 {
		text = strings.TrimPrefix(text, log.Prefix())
	}

	word, _, _ := strings.Cut(text, " ")
	return min(logline.ParseLevel(word), logline.Error) // Fatal would terminate a simulated node.
}
