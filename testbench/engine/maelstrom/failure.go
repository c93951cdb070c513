package maelstrom

import (
	"bytes"
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/internal/lazy"
	"eddy/internal/setting"
	"eddy/internal/text/jepsenlog"
	"eddy/internal/text/textfile"
	"eddy/testbench"
	"eddy/testbench/engine/internal/prerequisites"
	"eddy/testbench/stored"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// nodeCrash matches the exception that Maelstrom throws when it aborts a test because a node has exited. Its groups
// capture the node, the exit status, and the last lines of the node's stderr.
var nodeCrash = lazy.Regexp(`(?s)Node (\S+) crashed with exit status (-?\d+)\. .*?\nAnd to STDERR:\n(.*?)` +
	`\nFull STDERR logs are available in `)

// noResults returns the error for a run in which Maelstrom stored no results. Maelstrom's output ends with a long
// stack trace, so the error includes the last lines of output only if the cause cannot be found.
func noResults(out *testbench.Outcome, e ending) error {
	o, dir := &out.Options, out.Meta.Dir
	path := filepath.Join(dir, OutputFile)
	log, _ := textfile.ReadFile(path, textfile.ReportBytesMax) // If the log is unreadable, the last lines are used.
	_, exception, _ := strings.Cut(string(log), "Jepsen broke. Here's why:\n")
	r, _ := replay(o, currentDir(dir), &testbench.Run{}, exitIn(exception, currentDir(dir))) // The journal may be incomplete.
	out.Meta.Warnings = append(out.Meta.Warnings, r.Cluster.Findings.Warnings()...)
	if strings.Contains(exception, "Client read timeout") || strings.Contains(exception, "node did not respond") {
		r.SetupTimedOut()
	}
	if err := r.Cluster.Ending.Err(); err != nil {
		return err
	}
	if problems := r.Cluster.Findings.Problems(false); problems != nil {
		exception = problems[0].Node + " " + problems[0].Text + "\n" + exception
	}
	message, _, _ := strings.Cut(exception, "\n\tat ")
	lines := strings.Split(strings.TrimSpace(message), "\n")
	cause := cmp.Or(strings.Join(lines[:min(len(lines), outputLines)], "\n"), e.lastLines)
	return failure(fmt.Sprintf("maelstrom exited with %s and left no results (its log is %s)", e.status, path), cause)
}

// failure returns the error for a Maelstrom that has failed with the given output. It ends with the remedies.
func failure(summary, output string) error {
	return setting.Errorf("%s:\n%s\n%sTo test without Maelstrom, use {engine} builtin.",
		summary, cmp.Or(output, "It printed nothing."), strings.TrimLeft(prerequisites.Remedy(output)+" ", " "))
}

// nodeExit describes a node that has exited on its own.
type nodeExit struct {
	node, status string
	stderr       []string // the last lines that are not blank
}

// loggedCrash returns the exception that has aborted a test in Maelstrom's store, or an empty string. afterRun reports
// whether all operations had completed before it.
func loggedCrash(store string) (exception string, afterRun bool) {
	log, _ := textfile.ReadFile(filepath.Join(store, jepsenlog.File), textfile.ReportBytesMax) // A missing log names no crash.
	before, after, crashed := bytes.Cut(log, []byte("Test crashed!\n"))
	return string(after), crashed && bytes.Contains(before, []byte("jepsen.core: Run complete"))
}

// loggedExit returns the exit that has aborted a test in Maelstrom's store, or nil.
func loggedExit(store string) *nodeExit {
	exception, _ := loggedCrash(store)
	return exitIn(exception, store)
}

// exitIn returns the exit that an exception reports, or nil.
func exitIn(exception, store string) *nodeExit {
	found := nodeCrash().FindStringSubmatch(exception)
	if found == nil {
		return nil
	}
	// Maelstrom quotes only the last 32 lines, but the cause may precede a stack trace that is longer than that.
	stderr, log := found[3], filepath.Join(store, stored.LogDir, filepath.Base(found[1])+".log")
	if whole, err := textfile.ReadFile(log, textfile.ReportBytesMax); err == nil {
		if stderr = string(whole); len(stderr) > stderrBytesMax {
			_, stderr, _ = strings.Cut(stderr[len(stderr)-stderrBytesMax:], "\n")
		}
	}
	lines := slices.DeleteFunc(strings.Split(stderr, "\n"), func(line string) bool { return strings.TrimSpace(line) == "" })
	return &nodeExit{node: found[1], status: "exit status " + found[2], stderr: lines}
}

// stderrBytesMax is the number of bytes at the end of a node's log that are searched for the cause of its exit.
const stderrBytesMax = 256 << 10

// readCrashed reads a test that Maelstrom has run to its end, but has not checked. That happens if a node has exited,
// which makes the run invalid as on the other engines. It also happens to correct nodes, if a service replies to one
// that Maelstrom has just removed. Eddy's checker then takes Maelstrom's place. isCrash is false for any other test.
func readCrashed(out *testbench.Outcome) (isCrash bool, err error) {
	store, isExit := currentDir(out.Meta.Dir), func(p checker.Problem) bool { return p.Kind == checker.Exit }
	exception, afterRun := loggedCrash(store)
	var reason string
	switch {
	case exitIn(exception, store) != nil || slices.ContainsFunc(innerProblems(store), isExit):
		reason = "Maelstrom checks nothing after a node has exited"
	case afterRun:
		reason = "Maelstrom itself crashed after the last operation (its log has the exception)"
	default:
		return false, nil
	}
	h, err := history.ReadFile(filepath.Join(store, "history.edn"))
	if err != nil { // The node exited during the setup, so the test could not run.
		return false, nil
	}
	judge(out, store, testbench.Run{History: h, Warnings: []string{reason + ", so these results are from Eddy's checker."}})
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
