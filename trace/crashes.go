package trace

import (
	"fmt"
	"slices"
	"time"

	"eddy/internal/exits"
	"eddy/internal/runfiles"
	"eddy/internal/text/crash"
	"eddy/internal/text/logline"
)

// Crashes returns the time and cause of each node crash, starting with the earliest. It reads them from the run's
// results, because a node's log does not record when the node exited. It returns nil if the run has no results. Under
// Maelstrom, the time is that of the node's last activity, and all crashes but one are [Failure.Suspected].
func (r *Run) Crashes() (all []Failure) {
	for _, exit := range r.listExits() {
		all = append(all, Failure{
			At:        exit.At,
			Node:      exit.Node,
			Text:      exitText(&exit),
			Suspected: exit.Suspected,
			earliest:  exit.Vague,
		})
	}
	return all
}

func (r *Run) listExits() []exits.Exit {
	results := runfiles.ReadResults(r.Dir)
	return exits.List(slices.Concat(results.Problems, results.Later), r.LastActive)
}

// activity holds the times that [Run.LastActive] has read.
type activity struct {
	end        time.Duration            // the time of the last line of the journal
	lastSent   map[string]time.Duration // by sender
	lastActive map[string]time.Duration // by node, for those whose logs have been read
}

// LastActive returns the time of the last message that a node has sent, or of the last line in its log that can be
// placed, whichever is later. It returns 0 if there is neither. It is intended for Eddy's own analyses. The first call
// reads the network's journal, and the first for each node reads its log. It is not safe for concurrent use.
func (r *Run) LastActive(node string) time.Duration {
	if r.activity == nil {
		r.activity = r.readActivity()
	}
	if last, known := r.activity.lastActive[node]; known {
		return last
	}

	last := r.activity.lastSent[node]
	for _, path := range r.Logs {
		if nodeOfLog(path) == node {
			last = max(last, r.lastLine(path, r.activity.end))
		}
	}
	r.activity.lastActive[node] = last
	return last
}

// readActivity reads the network's journal. A damaged file gives earlier times, which are still lower bounds.
func (r *Run) readActivity() *activity {
	a := &activity{lastSent: make(map[string]time.Duration), lastActive: make(map[string]time.Duration)}
	_ = r.EachMessage(func(m *Message) error {
		a.end = max(a.end, m.At)
		if m.Kind == MessageSent {
			a.lastSent[m.Src] = max(a.lastSent[m.Src], m.At)
		}
		return nil
	})
	return a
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
func exitText(exit *exits.Exit) string {
	verb := "exited"
	if exit.Suspected {
		verb = "may have exited"
	} else if reason := crash.Error(exit.Stderr); reason != "" {
		return reason
	}

	if reason := crash.Report(exit.Stderr); reason != "" {
		return verb + "; " + reason
	}
	if len(exit.Stderr) == 0 {
		return verb
	}
	return fmt.Sprintf("%s; the last line of its log was %q", verb, crash.Reason(exit.Stderr))
}
