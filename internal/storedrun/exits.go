package storedrun

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/model"
	"eddy/internal/text/crash"
	"eddy/internal/text/jepsenlog"
	"eddy/testbench"
	"eddy/workload/history"
	"eddy/workload/report"
)

// exitTime returns the last time at which a node under Maelstrom is known to have been running.
func (r *Run) exitTime(node string) time.Duration {
	var last time.Duration
	if r.hasOptions() {
		last = lastServed(r.readHistory().ops, node, r.Meta.NodeOf)
	}
	if !r.HasJournal() {
		return last
	}

	files, err := r.openFiles()
	if err != nil { // The caller of Convert reports this.
		return last
	}
	return max(last, files.LastActive(node))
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
