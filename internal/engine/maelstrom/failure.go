package maelstrom

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"

	"eddy/internal/base/prerequisites"
	"eddy/internal/base/setting"
	"eddy/internal/base/textfile"
	"eddy/internal/recheck"
	"eddy/testbench"
)

// noResults returns the error for a run in which Maelstrom stored no results. Maelstrom's output ends with a long
// stack trace, so the error includes the last lines of output only if the cause cannot be found.
func noResults(out *testbench.Outcome, test *recheck.Checker, e ending) error {
	path := filepath.Join(out.Meta.Dir, OutputFile)
	log, _ := textfile.ReadFile(path, textfile.ReportBytesMax) // If the log is unreadable, the last lines are used.
	_, exception, _ := strings.Cut(string(log), "Jepsen broke. Here's why:\n")
	cause, err := test.ReviewAbort(out, exception)
	if err != nil {
		return err
	}

	summary := fmt.Sprintf("maelstrom exited with %s and left no results (its log is %s)", e.status, path)
	return failure(summary, cmp.Or(cause, e.lastLines))
}

// failure returns the error for a Maelstrom that has failed with the given output. It ends with the remedies.
func failure(summary, output string) error {
	return setting.Errorf("%s:\n%s\n%sTo test without Maelstrom, use {engine} builtin.",
		summary, cmp.Or(output, "It printed nothing."), strings.TrimLeft(prerequisites.Remedy(output)+" ", " "))
}
