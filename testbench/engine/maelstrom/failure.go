package maelstrom

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/internal/model"
	"eddy/internal/setting"
	"eddy/internal/text/crash"
	"eddy/internal/text/jepsenlog"
	"eddy/internal/text/textfile"
	"eddy/testbench"
	"eddy/testbench/engine/internal/prerequisites"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// noResults returns the error for a run in which Maelstrom stored no results. Maelstrom's output ends with a long
// stack trace, so the error includes the last lines of output only if the cause cannot be found.
func noResults(out *testbench.Outcome, e ending) error {
	path := filepath.Join(out.Meta.Dir, OutputFile)
	log, _ := textfile.ReadFile(path, textfile.ReportBytesMax) // If the log is unreadable, the last lines are used.
	_, exception, _ := strings.Cut(string(log), "Jepsen broke. Here's why:\n")
	cause, err := reviewAbort(out, currentDir(out.Meta.Dir), exception)
	if err != nil {
		return err
	}
	summary := fmt.Sprintf("maelstrom exited with %s and left no results (its log is %s)", e.status, path)
	return failure(summary, cmp.Or(cause, e.lastLines))
}

// aborted returns the reason why Maelstrom has aborted a test in its store that has no history, or nil if it has not.
func aborted(out *testbench.Outcome, store string) error {
	exception, _ := jepsenlog.Crash(store)
	if exception == "" {
		return nil
	}

	cause, err := reviewAbort(out, store, exception)
	if err != nil {
		return err
	}
	return fmt.Errorf("the test was aborted (its log is %s):\n%s", filepath.Join(store, jepsenlog.File), cause)
}

// reviewAbort reviews a test that an exception has aborted. If a node failed in the setup, the error says how.
// Otherwise, cause holds the first lines of the exception, after any mistake of a node.
func reviewAbort(out *testbench.Outcome, store, exception string) (cause string, err error) {
	exit := jepsenlog.ExitIn(exception, store)
	r, _, _ := replay(&out.Options, store, &testbench.Run{}, exit) // The journal may be incomplete.
	out.Meta.Warnings = append(out.Meta.Warnings, r.Cluster.Findings.Warnings()...)
	if strings.Contains(exception, "Client read timeout") || strings.Contains(exception, "node did not respond") {
		r.SetupTimedOut()
	}
	if err := r.Cluster.Ending.Err(); err != nil {
		return "", err
	}

	if problems := r.Cluster.Findings.Problems(false); problems != nil {
		exception = problems[0].Node + " " + problems[0].Text + "\n" + exception
	}
	message, _, _ := strings.Cut(exception, "\n\tat ")
	lines := strings.Split(strings.TrimSpace(message), "\n")
	return strings.Join(lines[:min(len(lines), outputLines)], "\n"), nil
}

// failure returns the error for a Maelstrom that has failed with the given output. It ends with the remedies.
func failure(summary, output string) error {
	return setting.Errorf("%s:\n%s\n%sTo test without Maelstrom, use {engine} builtin.",
		summary, cmp.Or(output, "It printed nothing."), strings.TrimLeft(prerequisites.Remedy(output)+" ", " "))
}

// uncheckedWarning says why Maelstrom has not checked a test that it has run to its end. That happens if a node has
// exited, which makes the run invalid as on the other engines. It also happens to correct nodes, if a service replies
// to one that Maelstrom has just removed. For any other test, the result is "".
func uncheckedWarning(store string) string {
	const consequence = ", so these results are from Eddy's checker."
	exception, afterRun := jepsenlog.Crash(store)
	switch {
	case jepsenlog.ExitIn(exception, store) != nil || slices.ContainsFunc(innerProblems(store), isExit):
		return "Maelstrom checks nothing after a node has exited" + consequence
	case afterRun:
		return "Maelstrom itself crashed after the last operation (its log has the exception)" + consequence
	}
	return ""
}

func isExit(p checker.Problem) bool { return p.Kind == checker.Exit }

// readCrashed reads a test that Maelstrom has run to its end, but has not checked. Eddy's checker then takes
// Maelstrom's place. isCrash is false for any other test.
func readCrashed(out *testbench.Outcome) (isCrash bool, err error) {
	store := currentDir(out.Meta.Dir)
	warning := uncheckedWarning(store)
	if warning == "" {
		return false, nil
	}
	h, err := history.ReadFile(filepath.Join(store, "history.edn"))
	if err != nil { // The node exited during the setup, so the test could not run.
		return false, nil
	}
	judge(out, store, testbench.Run{History: h, Warnings: []string{warning}})
	keep(out, "current", true)
	if i := slices.IndexFunc(out.Run.Problems, isExit); i >= 0 && out.Err != nil {
		return true, fmt.Errorf("%s %s Also, %w", out.Run.Problems[i].Node, out.Run.Problems[i].Text, out.Err)
	}
	return true, out.Err
}

// lastServed returns when the last successful operation at a node was invoked, or 0 if there is none. The node was
// running then.
func lastServed(h history.History, node string, nodeOf func(process int) string) (last time.Duration) {
	invoked := make(map[int]time.Duration) // by process
	for _, op := range h {
		if op.Type == history.Invoke {
			invoked[op.Process] = op.Time
		} else if op.Type == history.OK && op.Process != history.Nemesis && nodeOf(op.Process) == node {
			last = max(last, invoked[op.Process])
		}
	}
	return last
}

// otherExits returns a warning about the nodes that may have exited like the one that Maelstrom has named, because
// their last operations timed out. It returns nil if there are none.
func otherExits(o *testbench.Options, store string, h history.History, named string) []string {
	const quotedMax = 4

	nodeOf := o.NodeOf()
	timedOut := make(map[string]bool)
	for i := range h {
		if op := &h[i]; op.Type != history.Invoke && op.Process != history.Nemesis {
			timedOut[nodeOf(op.Process)] = model.ErrorName(op.Error) == model.Timeout
		}
	}
	silent := slices.DeleteFunc(o.Nodes(), func(node string) bool { return node == named || !timedOut[node] })
	if len(silent) == 0 {
		return nil
	}

	text := fmt.Sprintf("Maelstrom names only one node that has exited. %s stopped replying, and may have exited too.",
		report.Clip(strings.Join(silent, ", ")))
	for _, node := range silent[:min(len(silent), quotedMax)] {
		stderr, _ := jepsenlog.LastStderr(store, node) // A missing log has no lines.
		if reason := crash.Reason(crash.Condense(stderr)); reason != "" {
			text += fmt.Sprintf(" The log of %s ends with %q.", node, report.Clip(reason))
		}
	}
	return []string{text}
}
