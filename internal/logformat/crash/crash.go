// Package crash determines why a program exited from its standard error output. It recognises how the runtimes of Go,
// Rust, Java, .NET, JavaScript, Ruby, Python, Elixir and C++ report an uncaught error.
package crash

import (
	"encoding/json"
	"path"
	"slices"
	"strings"
	"unicode"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/lazy"
	"eddy/internal/base/panicsite"
	"eddy/internal/base/prose"
	"eddy/internal/logformat/logline"
)

// Reason returns the line that explains why a program exited, with the position in its source. If no runtime has
// reported an error, it returns the last line, or the one before it if only that one names an error. The argument must
// not contain blank lines. If it is empty, so is the result.
func Reason(stderr []string) string {
	if reason := Error(stderr); reason != "" || len(stderr) == 0 {
		return reason
	}
	return strings.TrimSpace(stderr[len(stderr)-1])
}

// Error is like [Reason], but returns "" if neither of the last two lines reports an error. The last line of such
// output may be an ordinary log line, which must not be presented as the cause.
func Error(stderr []string) string {
	if reason := Report(stderr); reason != "" {
		return reason
	}

	// The program has survived any error before the last two lines.
	for _, line := range slices.Backward(stderr[max(0, len(stderr)-2):]) {
		namesError := strings.Contains(line, "Error") || strings.Contains(line, "Exception") ||
			strings.Contains(line, "panic")
		if namesError && !isGoHeader(line) {
			return strings.TrimSpace(line)
		}
	}
	return ""
}

// Report is like [Error], but returns "" unless a runtime has reported an uncaught error.
func Report(stderr []string) string {
	if at := begin(stderr); at >= 0 {
		return reported(stderr, at)
	}
	return ""
}

// EndsFatally reports whether stderr ends with an uncaught error, or in the same words as exited, which is the stderr of
// a copy of the program that is known to have exited. Neither counts if the program has survived that line before.
func EndsFatally(stderr, exited []string) bool {
	at := begin(stderr)
	if at < 0 {
		at = len(stderr) - 1
		if at < 0 || len(exited) == 0 || !SameWords(stderr[at], exited[len(exited)-1]) {
			return false
		}
	}

	return !slices.ContainsFunc(stderr[:at], func(line string) bool { return SameWords(line, stderr[at]) })
}

// SameWords reports whether two lines differ only in their numbers, such as times and the IDs of nodes.
func SameWords(a, b string) bool {
	return slices.Equal(strings.FieldsFunc(a, unicode.IsDigit), strings.FieldsFunc(b, unicode.IsDigit))
}

// First is like [Report], but describes the first report in a log, whose program may have kept running afterwards.
func First(log []string) string {
	const linesMax = 200
	log = Unstamp(log)

	from := -1
	for i := range log {
		begins := beginsReport(log, i)
		beginsNext := begins && i > from+1 // Python names the thread before its traceback
		switch {
		case from < 0 && begins:
			from = i
		case from >= 0 && (beginsNext || i == from+linesMax):
			return Report(log[from:i])
		}
	}

	if from < 0 {
		return ""
	}
	return Report(log[from:])
}

// beginsReport reports whether a line is the first one of a report. A log may be long, so cheap tests come first.
func beginsReport(log []string, i int) bool {
	line := log[i]
	if isGoHeader(line) {
		return false
	}
	if strings.Contains(line, "Error") || strings.Contains(line, "Exception") {
		precedesCalls := i+1 < len(log) && call().MatchString(log[i+1]) && !strings.HasPrefix(line, causedBy)
		if precedesCalls || ruby().MatchString(line) {
			return true
		}
	}
	return strings.HasPrefix(line, "Traceback (most recent call last)") || opening().MatchString(line)
}

// Excerpt returns the lines that a report should show, but no more than most. They are the last ones or, if the line
// that explains the program's exit comes before those, that line and the ones after it. The last two are then replaced
// if necessary, so that the excerpt has the innermost call of the program itself.
func Excerpt(stderr []string, most int) []string {
	from := max(0, len(stderr)-most)
	at := begin(stderr)
	if at < 0 || at >= from {
		return stderr[from:]
	}

	lines := slices.Clone(stderr[at : at+most])
	if cause := rootCause(stderr[at+most:]); cause != "" {
		lines[most-1] = cause
	} else if i := firstOwnCall(stderr[at+1:]); i >= most-1 && most > 2 {
		copy(lines[most-2:], stderr[at+i:at+i+2]) // Go names the function in the line before its position.
	}
	return lines
}

// routine matches the metrics of a node that is built on Eddy, and the trace records that it writes when all is well.
var routine = lazy.Regexp(`^\{("time":\d+,"event":"(receive|send|tick|state|retry|timeout|spawn|stop)","node":|` +
	`"level":"info","time":\d+,"event":"metrics","node":"[^"]*","interval_ns":)`)

// Condense prepares stderr for a report. It removes routine trace records and metrics, which would hide the program's
// own lines, and in which a message's body could be mistaken for an error. If Eddy's runtime has logged why the node
// failed, a [NodeFailure] replaces the runtime's lines. Stamps are removed, and long lines are shortened.
func Condense(stderr []string) []string {
	lines := slices.DeleteFunc(Unstamp(stderr), routine().MatchString)
	fromRuntime := func(line string) bool {
		return json.Valid([]byte(line)) && line[0] == '{' && logline.FromRuntime([]byte(line))
	}
	isFailure := func(line string) bool { return strings.Contains(line, `:"`+FailureEvent+`"`) && fromRuntime(line) }

	if i := slices.IndexFunc(lines, isFailure); i >= 0 {
		reason, _ := jsontext.Text(jsontext.Field([]byte(lines[i]), "error"))
		lines[i] = NodeFailure(reason, panicsite.InLogLine([]byte(lines[i])))
		lines = slices.DeleteFunc(lines, fromRuntime)
	}

	for i, line := range lines {
		lines[i] = prose.ShortLine(line)
	}
	return lines
}

// Unstamp returns a copy of stderr that has the program's own text in the place of each line that a traced node has
// stamped. It omits the blank lines of that text.
func Unstamp(stderr []string) []string {
	lines := make([]string, 0, len(stderr))
	for _, line := range stderr {
		text, isStamped := logline.Unstamped([]byte(line))
		if !isStamped {
			lines = append(lines, line)
			continue
		}

		// The stamp has replaced the date, without which a logged "panic: " would pass for the report of a runtime.
		if opening().MatchString(text) {
			text = logline.PlainLogger + ": " + text
		}
		for part := range strings.SplitSeq(text, "\n") {
			if strings.TrimSpace(part) != "" {
				lines = append(lines, part)
			}
		}
	}
	return lines
}

// FailureEvent is the message with which Eddy's runtime logs the error that terminates a node.
const FailureEvent = "the node failed"

// NodeFailure returns the line that stands for that log entry in a report. position is the FILE:LINE of a panic, or
// empty.
func NodeFailure(reason, position string) string {
	return FailureEvent + ": " + strings.ReplaceAll(panicsite.Insert(reason, position), "\n", "; ")
}

// causedBy begins a line in which Java names the cause of an error. The last such cause happened first.
const causedBy = "Caused by: "

func rootCause(lines []string) string {
	for i, line := range slices.Backward(lines) {
		if strings.HasPrefix(line, causedBy) {
			return line
		}
		if line != rustCauses {
			continue
		}
		for i+1 < len(lines) && strings.HasPrefix(lines[i+1], "    ") {
			i++
		}
		if lines[i] != rustCauses {
			return causedBy + causeNumber().ReplaceAllString(lines[i], "")
		}
	}
	return ""
}

var (
	// opening matches the first line of a runtime's report. The lines after it name the position in the source.
	opening = lazy.Regexp(`^(panic: |fatal error: |SIG[A-Z]+: |thread .* panicked at |Exception in thread |` +
		`Unhandled exception|\*\* \(|terminate called |` + FailureEvent + `: )`)
	// ruby names the position first: later.rb:3:in 'load': settings.yml is missing (RuntimeError).
	ruby = lazy.Regexp("^\\S.*:\\d+:in [`'].*': ")
	// caret is the line below the source that JavaScript quotes: the error follows it.
	caret = lazy.Regexp(`^\s*\^+$`)
	// call is a line of a trace of calls that begins with a word.
	call = lazy.Regexp(`^\s+(at|from) `)
	// causeNumber matches the start of a line in Rust's list of causes, which is numbered if there are several.
	causeNumber = lazy.Regexp(`^\s+(\d+: )?`)
	// sourcePosition matches the file and the line of a call. A script may have no extension, but its path then has a
	// directory.
	sourcePosition = lazy.Regexp(`([^\s("']+\.[a-z]+|[^\s("']*/[^\s("':]+)(?::|", line )(\d+)`)
	// library matches the files of a runtime or a library, except Go's standard library.
	library = lazy.Regexp(`/pkg/mod/|@v\d|^node:|/node_modules/|/rustc/|/\.cargo/|^<internal:|/lib/ruby/|` +
		`/gems/|^java\.|/(site|dist)-packages/|/lib/python[\d.]+/|^\./(csu|nptl|misc)/`)
	// goHeader matches the line that begins the stack of a goroutine.
	goHeader = lazy.Regexp(`^goroutine \d+ [^\[]*\[.*\]( \{.*\})?:$`)
	// goLibrary matches a function of Go's standard library. A trace names it in the line before its file, whose path
	// depends on where Go is installed and on -trimpath.
	goLibrary = lazy.Regexp(`^(created by )?(panic\(|` + goRoots + `(/[^ (]*)?\.[^/ (]*(\(| in goroutine|$))`)
	// goInlined matches a closure within an exported function that Go has inlined, such as the iterator of maps.Keys. A
	// trace names it after the caller, as in main.read.Keys[...].func1, so only its file shows whose code it is.
	goInlined = lazy.Regexp(`\.\w[^/]*\.[A-Z]\w*(\[\.\.\.\])?[^/ ]*(\.|\.func|-range)\d+(\(| in goroutine|$)`)
	// goFile matches a file that may belong to Go's standard library. A program's directory may have such a name too.
	goFile = lazy.Regexp(`(^|/src/)` + goRoots + `(/\w+)+\.go$`)
)

// goRoots matches the top-level directories of Go's standard library.
const goRoots = `(archive|bufio|bytes|cmp|compress|container|context|crypto|database|debug|embed|encoding|errors|` +
	`expvar|flag|fmt|go|hash|html|image|index|internal|io|iter|log|maps|math|mime|net|os|path|plugin|reflect|regexp|` +
	`runtime|slices|sort|strconv|strings|structs|sync|syscall|testing|text|time|unicode|unique|unsafe|uuid|vendor|weak)`

// isGoHeader reports whether a line begins the stack of a goroutine. Such a line has the goroutine's profile labels,
// which may look like an error or a source position.
func isGoHeader(line string) bool {
	return strings.HasPrefix(line, "goroutine ") && goHeader().MatchString(line)
}

// begin returns the index of the line that begins the last report of an error, or -1 if there is none.
func begin(lines []string) int {
	for i, line := range slices.Backward(lines) {
		switch {
		case isGoHeader(line):
			continue
		case opening().MatchString(line), ruby().MatchString(line), returnedError(lines, i):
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

// rustCauses begins the list of causes of an error in Rust. They follow on indented lines, with the root cause last.
const rustCauses = "Caused by:"

// returnedError reports whether a line begins the report of an error that the main function of a Rust program returned.
func returnedError(lines []string, i int) bool {
	if !strings.HasPrefix(lines[i], "Error: ") || i+1 >= len(lines) {
		return false
	}
	return lines[i+1] == rustCauses || lines[i+1] == "Stack backtrace:"
}

// beginOfMessage returns the index of the first line of a JavaScript error message, given the index of its last line.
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

// reported returns the reason that a report gives, whose message is in the line with the index at.
func reported(lines []string, at int) string {
	why := strings.TrimSpace(lines[at])
	after := lines[at+1:]
	if reason, ok := strings.CutPrefix(why, FailureEvent+": "); ok {
		return reason
	}

	if len(after) > 0 && (strings.HasSuffix(why, ":") || strings.HasPrefix(why, "terminate called ")) { // Rust, C++
		why += " " + strings.TrimSpace(after[0])
	}
	if cause := rootCause(after); cause != "" {
		why += ", caused by " + strings.TrimPrefix(cause, causedBy)
	}
	if sourcePosition().MatchString(why) {
		return why
	}

	if tracedBack(lines[:at]) {
		after = slices.Clone(lines[:at])
		slices.Reverse(after)
	}
	if i := firstOwnCall(after); i >= 0 {
		found := sourcePosition().FindStringSubmatch(after[i])
		return why + ", at " + path.Base(found[1]) + ":" + found[2]
	}
	return why
}

// firstOwnCall returns the index of the first line of a trace that names a position outside the libraries, or -1.
func firstOwnCall(lines []string) int {
	for i, line := range lines {
		found := sourcePosition().FindStringSubmatch(line)
		if found == nil || isGoHeader(line) || library().MatchString(found[1]) {
			continue
		}
		if i == 0 || !isOfGo(lines[i-1], found[1]) {
			return i
		}
	}
	return -1
}

// isOfGo reports whether a frame belongs to Go's standard library, given the line that names its function, and its
// file.
func isOfGo(function, file string) bool {
	return goLibrary().MatchString(function) || (goInlined().MatchString(function) && goFile().MatchString(file))
}
