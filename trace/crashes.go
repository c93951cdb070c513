package trace

import (
	"fmt"
	"slices"
	"time"

	"eddy/internal/runfiles"
	"eddy/internal/text/crash"
	"eddy/internal/text/logline"
	"eddy/workload/checker"
)

// Crashes returns the time and cause of each node crash. It reads them from the run's results, because a node's log
// does not record when the node exited. It returns nil if the run has no results. If the results have only the earliest
// possible time, as under Maelstrom, Crashes uses the time of the node's last activity.
func (r *Run) Crashes() (all []Failure) {
	results := runfiles.ReadResults(r.Dir)
	for _, p := range append(results.Problems, results.Later...) {
		if p.Kind == checker.Exit {
			if p.AfterFirst {
				p.First = max(p.First, r.LastActive(p.Node))
			}
			all = append(all, Failure{At: p.First, Node: p.Node, Text: exitText(p.Stderr), earliest: p.AfterFirst})
			for i, at := range p.OthersFirst[:min(len(p.OthersFirst), len(p.Others))] {
				all = append(all, Failure{At: at, Node: p.Others[i], Text: exitText(p.Stderr)})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Failure) int { return int(a.At - b.At) })
	return all
}

// LastActive returns the time of the last message that a node has sent, or of the last line in its log that can be
// placed, whichever is later. It returns 0 if there is neither. It is intended for Eddy's own analyses. The first call
// for a node reads its log and the network's journal, and is not safe for concurrent use.
func (r *Run) LastActive(node string) time.Duration {
	if last, known := r.lastActive[node]; known {
		return last
	}

	var last, end time.Duration
	_ = r.EachMessage(func(m *Message) error { // A damaged file gives an earlier time, which is still a lower bound.
		end = max(end, m.At)
		if m.Kind == MessageSent && m.Src == node {
			last = max(last, m.At)
		}
		return nil
	})
	for _, path := range r.Logs {
		if nodeOfLog(path) == node {
			last = max(last, r.lastLine(path, end))
		}
	}

	if r.lastActive == nil {
		r.lastActive = make(map[string]time.Duration)
	}
	r.lastActive[node] = last
	return last
}

// lastLine returns the latest time of a line in a log. It ignores times after end, which may be from a wrong clock.
func (r *Run) lastLine(path string, end time.Duration) (last time.Duration) {
	add := func(e *Record) error {
		if e.Log.Timing != logline.Untimed && e.At <= end {
			last = max(last, e.At)
		}
		return nil
	}
	reader := r.newLogReader(path, newParser(), r.newCrossings())
	_ = r.readLog(reader, &Tally{}, Visitor{Record: add, Line: add}, nil)

	// A line that only repeats a message gets no time of its own.
	if bounds, found := reader.placer.bounds(&Record{}); found {
		last = max(last, bounds.After.At)
	}
	return last
}

// exitText returns the error with which a node exited. It does not present an ordinary log line as that error.
func exitText(stderr []string) string {
	if reason := crash.Error(stderr); reason != "" {
		return reason
	}
	if len(stderr) == 0 {
		return "exited"
	}
	return fmt.Sprintf("exited; the last line of its log was %q", crash.Reason(stderr))
}
