package jepsenlog

import (
	"bytes"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/lazy"
	"eddy/internal/base/textfile"
)

// crashBytesMax limits the text that is kept of the exception that has aborted a test. It quotes 64 lines of a node's
// output, each of which is cut to exceptionBytesMax.
const crashBytesMax = 8 << 20

// Crash returns the exception that has aborted the test in dir, or an empty string. afterRun reports whether all
// operations had completed before it.
func Crash(dir string) (exception string, afterRun bool) {
	var text strings.Builder
	var complete, crashed bool
	_ = scan(dir, func(line []byte, _ time.Time) bool { // A log that cannot be read names no crash.
		line = bytes.TrimRight(line, "\r\n")
		entry := ParseEntry(line)
		switch {
		case crashed:
			text.Write(line[:min(len(line), exceptionBytesMax)])
			text.WriteByte('\n')
		case entry.isShutdown(): // Ctrl-C also terminates the nodes.
			return false
		case entry.matches("jepsen.core", "Test crashed!"):
			crashed = true
		case entry.matches("jepsen.core", "Run complete"):
			complete = true
		}
		return text.Len() < crashBytesMax
	})
	return text.String(), crashed && complete
}

// WasShutDown reports whether the log in dir says that a signal has stopped Maelstrom.
func WasShutDown(dir string) (found bool) {
	_ = scan(dir, func(line []byte, _ time.Time) bool { // A log that cannot be read does not say so.
		entry := ParseEntry(bytes.TrimRight(line, "\r\n"))
		found = entry.isShutdown()
		return !found
	})
	return found
}

// An Exit describes a node that has exited on its own. Maelstrom names only one such node for each test.
type Exit struct {
	Node   string
	Status string   // such as "exit status 2"
	Stderr []string // the last lines that are not blank
}

// nodeCrash matches the exception that Maelstrom throws when it aborts a test because a node has exited. Its groups
// capture the node, the exit status, and the last lines of the node's stderr.
var nodeCrash = lazy.Regexp(`(?s)Node (\S+) crashed with (exit status -?\d+)\. .*?\nAnd to STDERR:\n(.*?)` +
	`\nFull STDERR logs are available in `)

// LoggedExit returns the exit that has aborted the test in dir, or nil.
func LoggedExit(dir string) *Exit {
	exception, _ := Crash(dir)
	return ExitIn(exception, dir)
}

// ExitIn returns the exit that an exception of the test in dir reports, or nil.
func ExitIn(exception, dir string) *Exit {
	found := nodeCrash().FindStringSubmatch(exception)
	if found == nil {
		return nil
	}

	// Maelstrom quotes only the last 32 lines, but the cause may precede a stack trace that is longer than that.
	stderr, err := LastStderr(dir, found[1])
	if err != nil {
		stderr = linesOf(found[3])
	}
	return &Exit{Node: found[1], Status: found[2], Stderr: stderr}
}

// stderrBytesMax is the number of bytes at the end of a node's log that are searched for the cause of its exit.
const stderrBytesMax = 256 << 10

// LastStderr returns the last lines of a node's log in the test in dir, without blank ones.
func LastStderr(dir, node string) ([]string, error) {
	file, err := textfile.OpenBinary(filepath.Join(dir, "node-logs", filepath.Base(node)+".log"))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}

	from := max(0, info.Size()-stderrBytesMax)
	text, err := io.ReadAll(io.NewSectionReader(file, from, stderrBytesMax))
	if from > 0 {
		_, text, _ = bytes.Cut(text, []byte("\n"))
	}
	return linesOf(string(text)), err
}

func linesOf(text string) []string {
	isBlank := func(line string) bool { return strings.TrimSpace(line) == "" }
	return slices.DeleteFunc(strings.Split(text, "\n"), isBlank)
}
