// Package exits holds the list of the nodes that exited during a run. The report, the summary, the timelines and the
// diagnosis all take their exits from [List], and use a [Tracker] to mark the messages that came afterwards.
//
// The list is stored in the run's results, as the problems of kind [checker.Exit]. Eddy's own engines see each exit
// happen. Maelstrom names one node and no time, so package recheck adds the nodes whose logs show an exit, and gives
// each exit the time of the node's last sign of life. A node that is merely silent has not exited; see [Problems].
// [Doubts] finds the values that a node may not have kept before it exited or stopped replying.
package exits

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"eddy/internal/logformat/crash"
	"eddy/workload/checker"
)

// Loss is the reason for the loss of a message that the network delivered after the exit of its receiver.
const Loss = "exited"

// Exit describes a node that has exited on its own.
type Exit struct {
	Node      string
	At        time.Duration
	By        time.Duration // when the node had certainly exited; equal to At unless the run's files show otherwise
	Vague     bool          // the time is unknown, and At is the earliest that is possible
	Suspected bool          // no engine has seen the exit; it is inferred from the node's log
	Stderr    []string      // the last lines of the node's log
}

// List returns the exits among the problems of a run, starting with the earliest. lastActive returns the time of a
// node's last sign of life, which improves a vague time. It may be nil.
func List(problems []checker.Problem, lastActive func(node string) time.Duration) []Exit {
	var all []Exit
	for _, p := range problems {
		if p.Kind != checker.Exit {
			continue
		}
		first := Exit{Node: p.Node, At: p.First, Vague: p.AfterFirst, Suspected: p.Suspected, Stderr: p.Stderr}
		all = append(all, first)

		for i, node := range p.Others {
			other := first
			other.Node = node
			if i < len(p.OthersFirst) {
				other.At = p.OthersFirst[i]
			} else { // Early releases stored only the time of the first exit.
				other.Vague = true
			}
			all = append(all, other)
		}
	}

	for i, exit := range all {
		if exit.Vague && lastActive != nil {
			all[i].At = max(exit.At, lastActive(exit.Node))
		}
		all[i].By = all[i].At
	}
	slices.SortStableFunc(all, func(a, b Exit) int { return cmp.Compare(a.At, b.At) })
	return all
}

// Text returns the error with which a node exited, given the last lines of its log. It does not present an ordinary log
// line as that error. The report and the summary fold the exits whose texts are alike.
func Text(stderr []string) string {
	if reason := crash.Error(stderr); reason != "" {
		return reason
	}
	if len(stderr) == 0 {
		return "exited"
	}
	return fmt.Sprintf("exited; the last line of its log was %q", crash.Reason(stderr))
}

// skewMax is how far the times in a node's log may be behind those of the network. A vague time may come from the log,
// and must not drop a message that the node has logged.
const skewMax = 10 * time.Millisecond

// skew returns how far the times of the exit may be behind those of the network.
func (e *Exit) skew() time.Duration {
	if e.Vague {
		return skewMax
	}
	return 0
}

// Tracker follows the deliveries of a run in order of time. The network also delivers messages to a node that has
// exited, but that node receives none until it is restarted.
type Tracker struct {
	pending map[string][]time.Duration // by node, the times of its exits since its last start
}

// NewTracker returns a tracker for the result of [List].
func NewTracker(all []Exit) *Tracker {
	t := &Tracker{pending: make(map[string][]time.Duration)}
	for _, exit := range all {
		t.pending[exit.Node] = append(t.pending[exit.Node], exit.At+exit.skew())
	}
	return t
}

// Deliver records the next delivery, and reports whether the node has received it. An init message shows a restart.
func (t *Tracker) Deliver(node string, at time.Duration, isInit bool) bool {
	hasPassed := func(exit time.Duration) bool { return exit < at }
	if isInit {
		t.pending[node] = slices.DeleteFunc(t.pending[node], hasPassed)
	}
	return !slices.ContainsFunc(t.pending[node], hasPassed)
}
