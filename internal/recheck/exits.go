package recheck

import (
	"slices"
	"strings"
	"time"

	"eddy/internal/cluster"
	"eddy/internal/logformat/crash"
	"eddy/internal/logformat/jepsenlog"
	"eddy/internal/stored/ending"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/exits"
	"eddy/testbench"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// signsOfLife holds the evidence about when the nodes of a test under Maelstrom were running.
type signsOfLife struct {
	dir     string
	history history.History          // empty if the options are unknown
	nodeOf  func(process int) string // nil if the options are unknown
	files   *trace.Run               // nil if the journal cannot be used
}

func (r *Checker) readSignsOfLife() *signsOfLife {
	s := &signsOfLife{dir: r.Dir, nodeOf: r.Meta.NodeOf}
	if r.hasOptions() {
		s.history = r.readHistory().ops
	}
	if !r.HasJournal() {
		return s
	}

	if run, ok := r.openModel(); ok {
		s.files = run.Files()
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

// unnamed returns the nodes that have failed besides the one that Maelstrom has named, whose log ends with the lines in
// named. The last operation of such a node has timed out. It has exited if its log ends fatally, and has otherwise only
// stopped replying.
func (s *signsOfLife) unnamed(nodes []*cluster.Node, named []string) (all []exits.Unnamed) {
	named = crash.Condense(named)
	timeouts := s.finalTimeouts()
	for _, n := range nodes {
		invoked, timedOut := timeouts[n.ID]
		if !timedOut || n.Mute() { // Another problem explains the silence of a mute node.
			continue
		}

		stderr, _ := jepsenlog.LastStderr(s.dir, n.ID) // A missing log has no lines.
		stderr = crash.Condense(stderr)
		if crash.EndsFatally(stderr, named) {
			all = append(all, exits.Unnamed{Node: n.ID, Since: s.last(n.ID), Stderr: stderr, Exited: true})
		} else if lastServed(s.history, n.ID, s.nodeOf) <= invoked.last { // A timeout ends after later successes.
			all = append(all, exits.Unnamed{Node: n.ID, Since: invoked.first})
		}
	}
	return all
}

// invocations holds when the first and the last of some operations were invoked.
type invocations struct{ first, last time.Duration }

// finalTimeouts returns, for each node whose last operations have timed out, when those were invoked.
func (s *signsOfLife) finalTimeouts() map[string]invocations {
	invoked := make(map[int]time.Duration) // by process
	timeouts := make(map[string]invocations)

	for i := range s.history {
		op := &s.history[i]
		switch {
		case !needsReply(op):
		case op.Type == history.Invoke:
			invoked[op.Process] = op.Time
		case model.ErrorName(op.Error) == model.Timeout:
			node := s.nodeOf(op.Process)
			span, continues := timeouts[node]
			span.last = invoked[op.Process]
			if !continues {
				span.first = span.last
			}
			timeouts[node] = span
		default:
			delete(timeouts, s.nodeOf(op.Process))
		}
	}
	return timeouts
}

// orderExits sorts the exits among the problems of a test under Maelstrom, so that the earliest comes first. Maelstrom
// names any of the nodes that have exited.
func (r *Checker) orderExits(problems []checker.Problem) {
	var positions []int
	var exited []checker.Problem
	for i, p := range problems {
		if isExit(p) && p.AfterFirst {
			positions = append(positions, i)
			exited = append(exited, p)
		}
	}
	if len(exited) < 2 {
		return
	}

	run, _ := r.openModel() // Without its files, the times from the history still give an order.
	rank := make(map[string]int)
	for i, exit := range run.Files().Exits(exited) {
		rank[exit.Node] = i
	}

	slices.SortStableFunc(exited, func(a, b checker.Problem) int { return rank[a.Node] - rank[b.Node] })
	for i, position := range positions {
		problems[position] = exited[i]
	}
}

// loggedErrors returns a warning if the logs of an unfinished run have uncaught errors that its problems do not
// mention. Maelstrom reports an exit only at the end of a test, and Eddy's engines store theirs only then.
func (r *Checker) loggedErrors(run *testbench.Run) []string {
	if !run.Interrupted || r.isSeparate {
		return nil
	}

	exited := exits.List(run.Problems, nil)
	isKnown := func(node string) bool {
		return slices.ContainsFunc(exited, func(exit exits.Exit) bool { return exit.Node == node })
	}
	text := ending.UncaughtErrors(r.Dir, slices.DeleteFunc(slices.Clone(r.Options.Nodes()), isKnown))
	if text == "" {
		return nil
	}
	return []string{"The" + strings.TrimPrefix(text, "the") + "."}
}
