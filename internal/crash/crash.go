// Package crash determines why a program exited from its standard error output. It recognises how the runtimes of Go,
// Rust, Java, .NET, JavaScript, Ruby, Python, Elixir and C++ report an uncaught error.
package crash

import (
	"path"
	"slices"
	"strings"

	"eddy/internal/lazy"
)

// Reason returns the line that says why a program ended, with the place in its source. Without a report of a runtime it is
// the last line that names an error, or else the last line. Lines are without blank ones; without any it is empty.
func Reason(stderr []string) string {
	if reason := Error(stderr); reason != "" || len(stderr) == 0 {
		return reason
	}
	return strings.TrimSpace(stderr[len(stderr)-1])
}

// Error is like [Reason], but returns "" if no line reports an error. The last line of such output may be an ordinary
// log line, which must not be presented as the cause.
func Error(stderr []string) string {
	if at := begin(stderr); at >= 0 {
		return reported(stderr, at)
	}
	for _, line := range slices.Backward(stderr) {
		if strings.Contains(line, "Error") || strings.Contains(line, "Exception") || strings.Contains(line, "panic") {
			return strings.TrimSpace(line)
		}
	}
	return ""
}

// Excerpt returns at most so many lines that a report should show: the last ones or, if the line that says why the program
// ended stands before them, that line and those after it.
func Excerpt(stderr []string, most int) []string {
	from := max(0, len(stderr)-most)
	at := begin(stderr)
	if at < 0 || at >= from {
		return stderr[from:]
	}
	lines := slices.Clone(stderr[at : at+most])
	if cause := rootCause(stderr[at+most:]); cause != "" {
		lines[most-1] = cause
	}
	return lines
}

// causedBy begins what Java names as the cause of an error; the last one is the first that happened.
const causedBy = "Caused by: "

func rootCause(lines []string) string {
	for _, line := range slices.Backward(lines) {
		if strings.HasPrefix(line, causedBy) {
			return line
		}
	}
	return ""
}

var (
	// opening begins the report of a runtime; what follows names the place.
	opening = lazy.Regexp(`^(panic: |fatal error: |SIG[A-Z]+: |thread .* panicked at |Exception in thread |Unhandled exception|\*\* \(|terminate called )`)
	// ruby names the place first: later.rb:3:in 'load': settings.yml is missing (RuntimeError).
	ruby = lazy.Regexp("^\\S.*:\\d+:in [`'].*': ")
	// caret is the line below the source that JavaScript quotes: the error follows it.
	caret = lazy.Regexp(`^\s*\^+$`)
	// call is a line of a trace of calls that begins with a word.
	call = lazy.Regexp(`^\s+(at|from) `)
	// place is where a call stands in the source.
	place = lazy.Regexp(`([^\s("']+\.[a-z]+)(?::|", line )(\d+)`)
	// foreign are places in a runtime or a library. Go's have no root if the program was built with -trimpath.
	foreign = lazy.Regexp(`/pkg/mod/|@v\d|^node:|/rustc/|^<internal:|^java\.|/site-packages/|` +
		`(^|/go[^/]*/src/)(bufio|bytes|container|context|crypto|encoding|fmt|internal|io|math|net|os|reflect|runtime|slices|sort|strconv|strings|sync|syscall|testing|time)/`)
)

// begin finds the last report of an error. It is -1 without one.
func begin(lines []string) int {
	for i, line := range slices.Backward(lines) {
		switch {
		case opening().MatchString(line), ruby().MatchString(line):
			return i
		case strings.TrimLeft(line, " \t") != line:
			continue
		case tracedBack(lines[:i]): // Python names the error after the calls
			return i
		case i > 0 && caret().MatchString(lines[i-1]) && !strings.HasPrefix(line, "(Use "):
			return i
		case i+1 < len(lines) && call().MatchString(lines[i+1]) && !strings.HasPrefix(line, causedBy):
			return beginOfMessage(lines, i)
		}
	}
	return -1
}

// beginOfMessage finds the first line of a message of JavaScript, which may have several, by its last.
func beginOfMessage(lines []string, last int) int {
	for i := last - 1; i >= 0; i-- {
		if caret().MatchString(lines[i]) {
			return i + 1
		}
		if strings.HasPrefix(lines[i], " ") {
			break
		}
	}
	return last
}

// tracedBack reports whether lines end with Python's trace of calls.
func tracedBack(lines []string) bool {
	for _, line := range slices.Backward(lines) {
		if !strings.HasPrefix(line, "  ") || strings.HasPrefix(line, `  File "`) {
			return strings.HasPrefix(line, `  File "`)
		}
	}
	return false
}

// reported returns the reason that a report gives, whose message stands at an index.
func reported(lines []string, at int) string {
	why, after := strings.TrimSpace(lines[at]), lines[at+1:]
	if len(after) > 0 && (strings.HasSuffix(why, ":") || strings.HasPrefix(why, "terminate called ")) { // Rust, C++
		why += " " + strings.TrimSpace(after[0])
	}
	if cause := rootCause(after); cause != "" {
		why += ", caused by " + strings.TrimPrefix(cause, causedBy)
	}
	if place().MatchString(why) {
		return why
	}
	if tracedBack(lines[:at]) {
		after = slices.Clone(lines[:at])
		slices.Reverse(after)
	}
	for _, line := range after {
		if found := place().FindStringSubmatch(line); found != nil && !foreign().MatchString(found[1]) {
			return why + ", at " + path.Base(found[1]) + ":" + found[2]
		}
	}
	return why
}
