// Package stdlog passes the lines of package log, and so those of slog's default logger, to the simulated node that
// writes them. Simulations run in parallel, so it finds the node by the calling goroutine.
//
// It does not see a logger or an output that the program has created itself, nor the goroutines that a node starts.
// All nodes share the prefix and the flags of package log, so a prefix cannot identify a node.
package stdlog

import (
	"io"
	"log"
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"

	"eddy/internal/actorkit/goroutine"
)

// Line is the output of one call of package log or slog.
type Line struct {
	Text    string // without the wall clock's date and time
	Level   string // the level of a line of slog, such as "WARN"; empty for package log
	FatalAt string // the FILE:LINE of the call if it is one of log.Fatal
}

// A Sink logs a line, and reports whether a node has written it. It runs under the lock of package log, so it must not
// wait for code that may log. If it returns from a fatal line, the process exits.
type Sink func(Line) bool

// table is the state of the package.
type table struct {
	sinks map[goroutine.Key]Sink
	used  bool // a sink has taken a line
}

// shared passes the table from one goroutine to the next. An actor or a [goroutine.Local] would need new channels, and
// those cannot be used outside the bubble of package synctest in which they happen to be made.
var shared = make(chan *table, 1)

func init() { shared <- &table{sinks: make(map[goroutine.Key]Sink)} }

// Capture redirects package log for the rest of the process, unless the program has done so. The lines that no sink
// takes still go to standard error.
func Capture() {
	if log.Writer() == os.Stderr {
		log.SetOutput(writer{os.Stderr})
	}
}

// Swap sets the sink of the calling goroutine, and returns the previous one. The goroutine must restore that before it
// exits.
func Swap(sink Sink) (previous Sink) {
	key, t := goroutine.Current(), <-shared
	previous = t.sinks[key]
	if sink == nil {
		delete(t.sinks, key)
	} else {
		t.sinks[key] = sink
	}
	shared <- t
	return previous
}

// Used reports whether any simulated node of this process has logged a line.
func Used() bool {
	t := <-shared
	defer func() { shared <- t }()
	return t.used
}

type writer struct{ stderr io.Writer }

func (w writer) Write(p []byte) (int, error) {
	t := <-shared
	sink := t.sinks[goroutine.Current()]
	shared <- t
	if sink == nil || !sink(lineOf(string(p))) {
		return w.stderr.Write(p)
	}
	t = <-shared
	t.used = true
	shared <- t
	return len(p), nil
}

// lineOf describes the call of package log that is writing text. Only the stack shows which function that is.
func lineOf(text string) Line {
	line := Line{Text: withoutTime(strings.TrimSuffix(text, "\n"))}
	var callers [8]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(3, callers[:])])
	for f, more := frames.Next(); more; f, more = frames.Next() {
		switch name := strings.Replace(f.Function, "(*Logger).", "", 1); {
		case strings.HasPrefix(name, "log.Fatal"):
			caller, _ := frames.Next()
			line.FatalAt = caller.File + ":" + strconv.Itoa(caller.Line)
			return line
		case strings.HasPrefix(name, "log/slog."):
			line.Level = levelOf(line.Text)
			return line
		}
	}
	return line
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

// levelOf returns the level in a line of slog, which may follow a prefix and a source position.
func levelOf(text string) string {
	for word := range strings.FieldsSeq(text) {
		switch word {
		case "DEBUG", "INFO", "WARN", "ERROR":
			return word
		}
	}
	return ""
}
