package history

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/lazy"
)

// opLine matches an operation as Jepsen prints it, either in history.txt or after the logger's name in a log. The
// groups are the logger, the process, the type, f, and the value followed by any error.
var opLine = lazy.Regexp(`^[ \t]*(.*\bjepsen\.(?:util|print)\s*[-:]?\s+)?` +
	`(\d+|:?nemesis)\s+:(invoke|ok|fail|info)\s+(\S+)\s*(.*)$`)

// crashLine matches the entry that Jepsen logs instead of a completion if an operation throws an exception. The groups
// are the logger and the process.
var crashLine = lazy.Regexp(`^(.*\bjepsen\.[\w.]+\s*[-:]?\s+)Process (\d+) crashed\s*$`)

// exceptionClass matches the name of the class before the message of an exception.
var exceptionClass = lazy.Regexp(`^(?:\w+\.)+[\w$]+: `)

// logStamp matches the timestamp of a log line.
var logStamp = lazy.Regexp(`\b(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d)[,.](\d{3})`)

// lineNumber matches a line number as printed by cat -n, nl and grep -n. The pattern numbered matches a text whose
// first line is an operation with such a number.
var (
	lineNumber = lazy.Regexp(`(?m)^[ \t]*\d+[\t:][ \t]*`)
	numbered   = lazy.Regexp(`^\s*\d+[\t:][ \t]*([\[({#;]|\d+\s+:|:?nemesis\s|[A-Z]+\s.*\bjepsen\.)`)
)

// heading matches the comment lines and the Markdown code fence that may precede a pasted history.
var heading = lazy.Regexp("^(?:\\s*(?:# |//|```).*\n)+")

var fence = []byte("```")

// brokenLine matches a line that looks like an operation but has an invalid process.
var brokenLine = lazy.Regexp(`^\s*\S+\s+:(invoke|ok|fail|info)\s`)

// hasOpLine reports whether a text has a line that opLine matches.
func hasOpLine(text []byte) bool {
	for line := range bytes.Lines(text) {
		if opLine().Match(trimmed(line)) {
			return true
		}
	}
	return false
}

// trimmed removes a line's terminator, and replaces the non-breaking spaces that web pages use with plain ones.
func trimmed(line []byte) []byte {
	return bytes.ReplaceAll(bytes.TrimRight(line, "\r\n"), []byte("\u00a0"), []byte(" "))
}

// readOpLines reads operations printed by Jepsen. In a log, it skips all other lines. In other files, the lines after
// an error are a continuation of that error.
func readOpLines(src *bufio.Reader, name string) (h History, assumed []string, err error) {
	r := opLines{open: map[int]json.RawMessage{}, pending: map[int]string{}, threw: map[int]bool{}}
	for n := 1; ; n++ {
		line, err := src.ReadBytes('\n')
		if err != nil && err != io.EOF {
			return r.h, nil, fmt.Errorf("%s, line %d: %w", name, n, err)
		}
		if err := r.read(trimmed(line)); err != nil {
			return r.h, nil, fmt.Errorf("%s, line %d: %w", name, n, err)
		}
		if err == io.EOF {
			r.endError()
			return r.h, append(r.sentences(), r.finalReads()...), nil
		}
	}
}

// opLines holds the state of readOpLines, including the operations that it has read so far.
type opLines struct {
	assumptions
	h       History
	open    map[int]json.RawMessage // value of each process's open invocation
	pending map[int]string          // f of each invocation that has not been completed, by process
	log     bool
	final   bool      // the log has announced the start of the recovery
	started time.Time // the first timestamp in a log
	failure []byte    // the last operation's error as printed; nil if it has none
	longer  bool      // failure has more than one line

	crashed   bool         // the last operation has thrown an exception, whose message is being read
	exception []byte       // the lines of that message so far
	threw     map[int]bool // the processes whose last operation has thrown an exception
}

// finalReads infers which reads are final, unless a log has already announced the recovery period. It returns a
// description of what it assumed.
func (r *opLines) finalReads() []string {
	if r.final {
		return nil
	}

	marked, applies := r.h.markFinals(!r.log)
	switch {
	case !applies:
		return nil
	case marked == 0:
		return []string{"This format does not mark final reads, and the history does not end with a read " +
			"by each client, so no read is treated as final."}
	}
	return []string{fmt.Sprintf("This format does not mark final reads: "+
		"the last read of each client is assumed to be final (%d).", marked)}
}

func (r *opLines) read(line []byte) error {
	parts := opLine().FindSubmatch(line)
	blank := len(bytes.TrimSpace(line)) == 0

	switch {
	case parts != nil:
		r.log = r.log || len(parts[1]) > 0
		return r.add(parts)
	case r.log && bytes.Contains(line, []byte(" crashed")) && crashLine().Match(line):
		return r.addCrash(crashLine().FindSubmatch(line))
	case r.crashed && !endsException(line):
		r.exception = append(append(r.exception, line...), '\n')
	case r.failure != nil && !r.log:
		r.failure = append(r.failure, '\n')
		r.failure = append(r.failure, line...)
		r.longer = true
	case blank:
	case (len(r.h) == 0 || r.log) && !brokenLine().Match(line):
		r.endError()
		if !r.final && len(r.h) > 0 {
			r.final = bytes.Contains(line, []byte(waitingForRecovery))
		}
		r.skipped++
	default:
		return fmt.Errorf("%q is not an operation: expected process, :type, :f and value, separated by tabs, "+
			"such as 0\t:invoke\t:write\t3", excerpt(line))
	}
	return nil
}

func (r *opLines) add(line [][]byte) error {
	r.endError()
	op, has, failure, err := opOfLine(line, r.open)
	if err != nil {
		return err
	}
	if r.repeatsCrash(op) {
		return nil
	}

	r.failure = failure
	return r.append(op, has, line[1])
}

// repeatsCrash reports whether op is the completion that addCrash has already added. Some versions of Jepsen log both.
func (r *opLines) repeatsCrash(op Op) bool {
	isRepeated := op.Type == Info && r.threw[op.Process]
	delete(r.threw, op.Process)
	return isRepeated
}

// addCrash completes the operation of the process in the submatches of crashLine. Its outcome is unknown.
func (r *opLines) addCrash(line [][]byte) error {
	r.endError()
	process, err := parseInt[int]("process", line[2])
	f, isPending := r.pending[process]
	if err != nil || !isPending { // The log may be an excerpt.
		r.skipped++
		return nil
	}

	r.crashed = true
	r.threw[process] = true
	op := Op{Type: Info, Process: process, F: f, Value: r.open[process]}
	return r.append(op, parts{process: true, f: true}, line[1])
}

// endsException reports whether a line begins the stack trace of an exception, or the next entry of the log.
func endsException(line []byte) bool {
	return bytes.HasPrefix(line, []byte("\tat ")) || logStamp().Match(line[:min(len(line), stampEndMax)])
}

// stampEndMax is the last column in which the timestamp of an entry can end. A later one is part of a quoted reply.
const stampEndMax = len("ERROR [2006-01-02 15:04:05,000]")

// append adds an operation to the history, with the time in the prefix of its line.
func (r *opLines) append(op Op, has parts, logger []byte) error {
	if op.Type == Invoke {
		r.pending[op.Process] = op.F
	} else {
		delete(r.pending, op.Process)
	}

	if at, stamped := timeOfLine(logger); stamped {
		if r.started.IsZero() {
			r.started = at
		}
		op.Time = at.Sub(r.started)
		has.time = true
		// Threads may log in a different order than they read the clock, so keep times from decreasing.
		if len(r.h) > 0 {
			op.Time = max(op.Time, r.h[len(r.h)-1].Time)
		}
	}

	op.Final = op.Process != Nemesis && r.final
	if err := r.complete(&op, has); err != nil {
		return err
	}
	r.h = append(r.h, op)
	return nil
}

// endError converts a multi-line error once its last line has been read.
func (r *opLines) endError() {
	if r.longer {
		r.h[len(r.h)-1].Error = errorOf(bytes.TrimSpace(r.failure))
	}
	if r.crashed { // This is the error that Jepsen writes to the history.
		message := exceptionClass().ReplaceAll(bytes.TrimSpace(r.exception), nil)
		r.h[len(r.h)-1].Error = jsontext.Requote(nil, "indeterminate: "+string(message))
	}

	r.failure = nil
	r.longer = false
	r.crashed = false
	r.exception = nil
}

func timeOfLine(logger []byte) (at time.Time, ok bool) {
	stamp := logStamp().FindSubmatch(logger)
	if stamp == nil {
		return at, false
	}
	at, err := time.Parse("2006-01-02 15:04:05.000", fmt.Sprintf("%s %s.%s", stamp[1], stamp[2], stamp[3]))
	return at, err == nil
}

// opOfLine builds an operation from the submatches of opLine. If an operation did not succeed and has a keyword in
// place of its value, the keyword is its error, and the value is taken from the invocation. The result failure is the
// error text that was printed after the value.
func opOfLine(line [][]byte, open map[int]json.RawMessage) (op Op, has parts, failure []byte, err error) {
	has = parts{process: true, f: true}
	op.Type, _ = parseType(string(line[3]))
	op.Process = Nemesis
	if isNemesis := line[2][len(line[2])-1] == 's'; !isNemesis {
		if op.Process, err = parseInt[int]("process", line[2]); err != nil {
			return op, has, nil, err
		}
	}
	op.F = string(bytes.TrimPrefix(line[4], []byte(":")))

	r := &ednReader{src: line[5]}
	value, found, err := r.next(nil)
	if err != nil {
		return op, has, nil, fmt.Errorf("the value %s: %w", excerpt(line[5]), err)
	}
	if found {
		op.Value = present(value)
	}
	if rest := bytes.TrimSpace(line[5][r.pos:]); len(rest) > 0 {
		op.Error = errorOf(rest)
		failure = rest
	}

	switch {
	case op.Process == Nemesis:
	case op.Type == Invoke:
		open[op.Process] = op.Value
	case op.Type != OK && op.Error == nil && bytes.HasPrefix(line[5], []byte(":")):
		op.Error = op.Value
		op.Value = open[op.Process]
	}
	return op, has, failure, nil
}

// errorOf converts an error printed by Jepsen to JSON. Text that is not valid EDN becomes a string.
func errorOf(text []byte) json.RawMessage {
	if form, _, err := ednToJSON(text); err == nil {
		return form
	}
	return jsontext.Requote(nil, string(text))
}
