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

// nodeCrash matches the exception with which Maelstrom abandons a test after a node has exited. Its groups are the
// node, the exit status, the node's last lines on stderr, and the path of its log.
var nodeCrash = lazy.Regexp(`(?s)Node (\S+) crashed with exit status (-?\d+)\. .*?\nAnd to STDERR:\n(.*?)` +
	`\nFull STDERR logs are available in ([^\n]+)`)

// noResults returns the error of a run for which Maelstrom stored no results. Maelstrom's output ends with a long stack
// trace, so its last lines are shown only if the cause cannot be found.
func noResults(dir string, e ending) error {
	path := filepath.Join(dir, OutputFile)
	log, _ := textfile.ReadFile(path, textfile.ReportBytesMax) // Without the log, the last lines remain.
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
	// Maelstrom quotes only the last 32 lines, and the reason may precede a longer stack trace.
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

// stderrBytesMax is how much of the end of a node's log is searched for the reason of its exit.
const stderrBytesMax = 256 << 10
