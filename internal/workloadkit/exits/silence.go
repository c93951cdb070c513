package exits

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/logformat/crash"
	"eddy/internal/workloadkit/faults"
	"eddy/workload/checker"
)

// KindSilence is the kind of problem in which a node stops replying.
const KindSilence = "silence"

// Silent returns the nodes that have stopped replying, with the time at which each began to leave requests unanswered.
func Silent(problems []checker.Problem) map[string]time.Duration {
	since := make(map[string]time.Duration)
	for _, p := range problems {
		if p.Kind != KindSilence {
			continue
		}

		since[p.Node] = p.First
		for i, at := range p.OthersFirst { // Early releases stored no times for the other nodes.
			since[p.Others[i]] = at
		}
	}
	return since
}

// stderrLinesMax is the number of lines of a node's log that are stored with an inferred exit.
const stderrLinesMax = 10

// Unnamed is a node under Maelstrom whose last request has timed out, in a test for which Maelstrom has named another
// node as exited.
type Unnamed struct {
	Node   string
	Since  time.Duration // its last sign of life if it has exited, and otherwise when it stopped replying
	Stderr []string      // the end of its log, without routine lines
	Exited bool          // its log shows that it has exited
}

// Problems returns a problem for each of the nodes that has exited, and a single one for all others.
func Problems(nodes []Unnamed) (all []checker.Problem) {
	var silent []Unnamed
	for _, n := range nodes {
		if !n.Exited {
			silent = append(silent, n)
			continue
		}

		all = append(all, checker.Problem{
			Node:       n.Node,
			Kind:       checker.Exit,
			Text:       fmt.Sprintf("exited during the run, as its log shows (%s).", crash.Reason(n.Stderr)),
			Stderr:     crash.Excerpt(n.Stderr, stderrLinesMax),
			First:      n.Since,
			AfterFirst: true,
			Suspected:  true,
		})
	}

	if len(silent) > 0 {
		all = append(all, silence(silent))
	}
	return all
}

// silence returns the problem of one or more nodes that have stopped replying.
func silence(nodes []Unnamed) checker.Problem {
	p := checker.Problem{Node: nodes[0].Node, Kind: KindSilence, First: nodes[0].Since, Suspected: true}
	for _, n := range nodes[1:] {
		p.Others = append(p.Others, n.Node)
		p.OthersFirst = append(p.OthersFirst, n.Since)
	}

	p.Text = "stopped replying. Its log shows no exit, so it may only be waiting for a dead peer."
	if len(p.Others) > 0 {
		p.Text = "stopped replying, and so did " + faults.Names(p.Others) +
			". Their logs show no exit, so they may only be waiting for a dead peer."
	}
	return p
}

// Upgrade corrects the problems that an earlier release has stored, which took every silent node for a possible exit.
// It reports whether there was such a node.
func Upgrade(stored []checker.Problem) (upgraded []checker.Problem, changed bool) {
	isGuess := func(p checker.Problem) bool { return p.Suspected && strings.HasPrefix(p.Text, "may have exited") }
	if !slices.ContainsFunc(stored, isGuess) {
		return stored, false
	}

	var named []string // the log of the node that Maelstrom has named, whose problem precedes the guesses
	var nodes []Unnamed
	for _, p := range stored {
		if isGuess(p) {
			nodes = append(nodes, Unnamed{p.Node, p.First, p.Stderr, crash.EndsFatally(p.Stderr, named)})
			continue
		}

		if p.Kind == checker.Exit {
			named = p.Stderr
		}
		upgraded = append(upgraded, p)
	}
	return append(upgraded, Problems(nodes)...), true
}
