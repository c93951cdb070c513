package storedrun

import (
	"fmt"
	"time"

	"eddy/internal/model"
	"eddy/internal/text/crash"
	"eddy/internal/text/jepsenlog"
	"eddy/testbench/cluster"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// stderrLinesMax is the number of lines of a node's log that are stored with a suspected exit.
const stderrLinesMax = 10

// signsOfLife holds the evidence about when the nodes of a test under Maelstrom were running.
type signsOfLife struct {
	dir     string
	history history.History          // empty if the options are unknown
	nodeOf  func(process int) string // nil if the options are unknown
	files   *trace.Run               // nil if the journal cannot be used
}

func (r *Run) readSignsOfLife() *signsOfLife {
	s := &signsOfLife{dir: r.Dir, nodeOf: r.Meta.NodeOf}
	if r.hasOptions() {
		s.history = r.readHistory().ops
	}
	if !r.HasJournal() {
		return s
	}

	if files, err := r.openFiles(); err == nil { // The caller of Convert reports an error.
		s.files = files
	}
	return s
}

// last returns the last time at which a node is known to have been running.
func (s *signsOfLife) last(node string) time.Duration {
	last := lastServed(s.history, node, s.nodeOf)
	if s.files != nil {
		last = max(last, s.files.LastActive(node))
	}
	return last
}

// lastServed returns when the last successful operation at a node was invoked, or 0 if there is none. The node was
// running then.
func lastServed(h history.History, node string, nodeOf func(process int) string) (last time.Duration) {
	invoked := make(map[int]time.Duration) // by process
	for _, op := range h {
		switch {
		case !needsReply(&op):
		case op.Type == history.Invoke:
			invoked[op.Process] = op.Time
		case op.Type == history.OK && nodeOf(op.Process) == node:
			last = max(last, invoked[op.Process])
		}
	}
	return last
}

// needsReply reports whether an operation depends on a reply from a node. A client of kafka can complete a crash or an
// assign by itself.
func needsReply(op *history.Op) bool {
	return op.Process != history.Nemesis && op.F != "crash" && op.F != "assign"
}

// suspectedExits returns a problem for each node that may have exited like the one that Maelstrom has named, whose log
// ends with the lines in named. The last operation of such a node has timed out. In addition, the node has shown no
// sign of life since that operation began, or its log ends fatally. A node that only waits for a dead peer usually
// shows a sign of life.
func (s *signsOfLife) suspectedExits(nodes []*cluster.Node, named []string) (all []checker.Problem) {
	named = crash.Condense(named)
	timeouts := s.finalTimeouts()
	for _, n := range nodes {
		invoked, timedOut := timeouts[n.ID]
		if !timedOut || n.Mute() { // Another problem explains the silence of a mute node.
			continue
		}

		stderr, _ := jepsenlog.LastStderr(s.dir, n.ID) // A missing log has no lines.
		stderr = crash.Condense(stderr)
		last := s.last(n.ID)
		if last <= invoked || crash.EndsFatally(stderr, named) {
			all = append(all, suspectedExit(n.ID, last, stderr))
		}
	}
	return all
}

// finalTimeouts returns, for each node whose last operation has timed out, when that operation was invoked.
func (s *signsOfLife) finalTimeouts() map[string]time.Duration {
	invoked := make(map[int]time.Duration) // by process
	timeouts := make(map[string]time.Duration)

	for i := range s.history {
		op := &s.history[i]
		switch {
		case !needsReply(op):
		case op.Type == history.Invoke:
			invoked[op.Process] = op.Time
		case model.ErrorName(op.Error) == model.Timeout:
			timeouts[s.nodeOf(op.Process)] = invoked[op.Process]
		default:
			delete(timeouts, s.nodeOf(op.Process))
		}
	}
	return timeouts
}

func suspectedExit(node string, last time.Duration, stderr []string) checker.Problem {
	text := "may have exited too: it showed no sign of life after " + report.Seconds(last)
	if reason := crash.Reason(stderr); reason != "" {
		text += fmt.Sprintf(", and its log ends with %#q", reason)
	}

	return checker.Problem{
		Node:       node,
		Kind:       checker.Exit,
		Text:       text + ".",
		Stderr:     crash.Excerpt(stderr, stderrLinesMax),
		First:      last,
		AfterFirst: true,
		Suspected:  true,
	}
}
