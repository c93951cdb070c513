package maelstrom

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/internal/lazy"
	"eddy/internal/setting"
	"eddy/internal/text/crash"
	"eddy/internal/text/jepsenlog"
	"eddy/internal/text/textfile"
	"eddy/testbench"
	"eddy/testbench/engine/internal/prerequisites"
	"eddy/testbench/stored"
	"eddy/workload/checker"
	"eddy/workload/history"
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
	_, exception, _ := strings.Cut(string(log), "Jepsen broke. Here's why:\n")
	if found := nodeCrash().FindStringSubmatch(exception); found != nil {
		exit := exitProblem(found, found[4])
		lines := slices.Concat([]string{exit.Node + " " + exit.Text + " Its stderr is in " + found[4]}, exit.Stderr)
		return fmt.Errorf("maelstrom exited with %s and left no results (its log is %s):\n%s", e.status, path, strings.Join(lines, "\n    "))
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

// exitProblem describes a match of nodeCrash. log is the path of the node's stderr.
func exitProblem(found []string, log string) checker.Problem {
	// Maelstrom quotes only the last 32 lines, but the cause may precede a stack trace that is longer than that.
	stderr := found[3]
	if whole, err := textfile.ReadFile(log, textfile.ReportBytesMax); err == nil {
		if stderr = string(whole); len(stderr) > stderrBytesMax {
			_, stderr, _ = strings.Cut(stderr[len(stderr)-stderrBytesMax:], "\n")
		}
	}
	lines := crash.WithoutTrace(slices.DeleteFunc(strings.Split(stderr, "\n"), func(line string) bool { return strings.TrimSpace(line) == "" }))
	text := "exited during the run with exit status " + found[2]
	if reason := crash.Error(lines); reason != "" {
		text += " (" + report.OneLine(reason) + ")"
	}
	return checker.Problem{Node: found[1], Kind: checker.Exit, Text: text + ".", Stderr: crash.Excerpt(lines, stderrLines)}
}

const (
	stderrBytesMax = 256 << 10 // bytes at the end of a node's log that are searched for the cause of its exit
	stderrLines    = 10        // number of lines of a node's log that a report shows
)

// readCrashed reads a test that Maelstrom has run to its end, but has not checked because a node had exited. Eddy's
// checker takes its place, and the exit makes the run invalid, as on the other engines. isCrash is false for any other
// test.
func readCrashed(out *testbench.Outcome) (isCrash bool, err error) {
	store := currentDir(out.Meta.Dir)
	log, _ := textfile.ReadFile(filepath.Join(store, jepsenlog.File), textfile.ReportBytesMax) // A missing log names no crash.
	_, exception, _ := strings.Cut(string(log), "Test crashed!\n")
	found := nodeCrash().FindStringSubmatch(exception)
	if found == nil {
		return false, nil
	}
	h, err := history.ReadFile(filepath.Join(store, "history.edn"))
	if err != nil { // The node exited during the setup, so the test could not run.
		return false, nil
	}
	exit := exitProblem(found, filepath.Join(store, stored.LogDir, filepath.Base(found[1])+".log"))
	exit.First, exit.AfterFirst = lastServed(h, exit.Node, out.Options.NodeOf()), true
	judge(out, testbench.Run{
		History: h, Problems: []checker.Problem{exit},
		Warnings: []string{"Maelstrom checks nothing after a node has exited, so these results are from Eddy's checker."},
	})
	if out.Err != nil {
		return true, fmt.Errorf("%s %s Also, %w", exit.Node, exit.Text, out.Err)
	}
	keep(out, "current", true)
	return true, nil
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
