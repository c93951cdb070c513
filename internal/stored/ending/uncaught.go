package ending

import (
	"fmt"
	"slices"
	"strings"

	"eddy/internal/logformat/crash"
	"eddy/internal/logformat/jepsenlog"
	"eddy/internal/workloadkit/alike"
	"eddy/workload/report"
)

// interruptions are parts of the errors with which Ctrl-C itself ends a node, directly or by closing its output.
var interruptions = []string{"Interrupt", "SIGINT", "Broken pipe", "broken pipe", "EPIPE"}

// UncaughtErrors returns a clause about the uncaught errors in the logs of some nodes of the run in dir, or "" if there
// are none. They stand in for the exits that an unfinished run has not stored.
func UncaughtErrors(dir string, nodes []string) string {
	var failed, reasons []string
	for _, node := range nodes {
		stderr, _ := jepsenlog.LastStderr(dir, node) // A missing log has no lines.
		reason := crash.Report(crash.Condense(stderr))
		isInterruption := slices.ContainsFunc(interruptions, func(s string) bool { return strings.Contains(reason, s) })
		if reason != "" && !isInterruption {
			failed = append(failed, node)
			reasons = append(reasons, reason)
		}
	}
	if len(failed) == 0 {
		return ""
	}

	text := fmt.Sprintf("the log of %s has an uncaught error (%s)", failed[0], report.OneLine(reasons[0]))
	if len(failed) > 1 {
		text += ". There is also one on " + alike.Names(failed[1:])
	}
	return text
}
