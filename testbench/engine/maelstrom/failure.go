package maelstrom

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"eddy/internal/crash"
	"eddy/internal/lazy"
	"eddy/internal/textfile"
	"eddy/workload/report"
)

// nodeCrash matches the exception that Maelstrom throws when it aborts a test because a node has exited. Its groups
// capture the node, the exit status, the last lines of the node's stderr, and the path of the node's log.
var nodeCrash = lazy.Regexp(`(?s)Node (\S+) crashed with exit status (-?\d+)\. .*?\nAnd to STDERR:\n(.*?)` +
	`\nFull STDERR logs are available in ([^\n]+)`)

// noResults returns the error for a run in which Maelstrom stored no results. Maelstrom's output ends with a long
// stack trace, so the error includes the last lines of output only if the cause cannot be found.
func noResults(dir string, e ending) error {
	path := filepath.Join(dir, OutputFile)
	log, _ := textfile.ReadFile(path, textfile.ReportBytesMax) // If the log is unreadable, the last lines are used.
	if cause := causeOfFailure(string(log)); cause != "" {
		return fmt.Errorf("maelstrom exited with %s and left no results (its log is %s):\n%s", e.status, path, cause)
	}
	return fmt.Errorf("maelstrom exited with %s and left no results. Its last output (the full log is %s):\n%s",
		e.status, path, e.lastLines)
}

// causeOfFailure describes the exception that ended a test, or returns "" if Maelstrom's output has none.
func causeOfFailure(log string) string {
	_, exception, _ := strings.Cut(log, "Jepsen broke. Here's why:\n")
	found := nodeCrash().FindStringSubmatch(exception)
	if found == nil {
		message, _, _ := strings.Cut(exception, "\n\tat ")
		lines := strings.Split(strings.TrimSpace(message), "\n")
		return strings.Join(lines[:min(len(lines), outputLines)], "\n")
	}
	cause := fmt.Sprintf("%s exited during the run with exit status %s", found[1], found[2])
	// Maelstrom quotes only the last 32 lines, but the cause may precede a stack trace that is longer than that.
	stderr := found[3]
	if whole, err := textfile.ReadFile(found[4], textfile.ReportBytesMax); err == nil {
		if stderr = string(whole); len(stderr) > stderrBytesMax {
			_, stderr, _ = strings.Cut(stderr[len(stderr)-stderrBytesMax:], "\n")
		}
	}
	lines := slices.DeleteFunc(strings.Split(stderr, "\n"), func(line string) bool { return strings.TrimSpace(line) == "" })
	if reason := crash.Error(crash.WithoutTrace(lines)); reason != "" {
		cause += " (" + report.OneLine(reason) + ")"
	}
	return cause + ". Its stderr is in " + found[4]
}

// stderrBytesMax is the number of bytes at the end of a node's log that are searched for the cause of its exit.
const stderrBytesMax = 256 << 10
