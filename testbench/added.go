package testbench

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/cluster"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// This file accounts for the time that the simulator adds to programs, so that a report can name it wherever it may
// have changed a result. The stalls of actors count as faults instead; see [Runner.Stalled].

// The report names the simulator's delays if they make up more than one part in addedShare of a wait.
const addedShare = 10

// addedDelays holds the periods for which the simulator has delayed the nodes.
type addedDelays []*nodeDelays

// nodeDelays holds one node's delays of one kind.
type nodeDelays struct {
	node    string
	polling bool            // the delays are those of loops that poll, rather than pauses of goroutines
	periods []delayedPeriod // disjoint, and in order of time
}

type delayedPeriod struct {
	from, until time.Duration
	before      time.Duration // total length of the earlier periods
}

// Delayed reports that the simulator delays a node for the duration d from now on: either its whole program, because
// it seems to poll, or one of its goroutines.
func (c *Runner) Delayed(node string, d time.Duration, polling bool) {
	i := slices.IndexFunc(c.added, func(n *nodeDelays) bool { return n.node == node && n.polling == polling })
	if i < 0 {
		i = len(c.added)
		c.added = append(c.added, &nodeDelays{node: node, polling: polling})
	}

	n := c.added[i]
	now := c.clock.Now()
	if last := len(n.periods) - 1; last >= 0 && n.periods[last].until >= now {
		n.periods[last].until = max(n.periods[last].until, now+d)
		return
	}
	n.periods = append(n.periods, delayedPeriod{from: now, until: now + d, before: n.upTo(now)})
}

// ClientWaits reports whether any client is waiting for a reply.
func (c *Runner) ClientWaits() bool { return c.threads.busy > 0 }

// upTo returns for how long the node was delayed before the time t.
func (n *nodeDelays) upTo(t time.Duration) time.Duration {
	i, _ := slices.BinarySearchFunc(n.periods, t, func(p delayedPeriod, t time.Duration) int {
		return cmp.Compare(p.from, t)
	})
	if i == 0 {
		return 0
	}
	p := n.periods[i-1]
	return p.before + min(p.until, t) - p.from
}

// describe returns a sentence for each kind of delay that took more than least between from and until. The phrase when
// names that period. It considers all nodes, because a request may depend on any of them.
func (all addedDelays) describe(from, until, least time.Duration, when string) string {
	var sentences []string
	for _, polling := range []bool{true, false} {
		var node string
		var longest time.Duration
		for _, n := range all {
			if d := n.upTo(until) - n.upTo(from); n.polling == polling && d > longest {
				node = n.node
				longest = d
			}
		}

		switch {
		case longest <= least:
		case polling:
			sentences = append(sentences, fmt.Sprintf("The simulator delayed %s by %v %s, because it kept "+
				"repeating messages, as a loop that polls does; eddy test adds no such delay.",
				node, report.Brief(longest), when))
		default:
			sentences = append(sentences, fmt.Sprintf("The simulator paused goroutines of %s for %v %s; to run "+
				"without pauses, add --pauses never.", node, report.Brief(longest), when))
		}
	}
	return strings.Join(sentences, " ")
}

// timeoutMin is the shortest time after which an error may be a node's own timeout.
const timeoutMin = 20 * time.Millisecond

// timeoutWarning returns a warning if the simulator's delays may have made an operation time out, on its client or in
// a node.
func (r *Run) timeoutWarning(o *Options, verdict checker.Verdict) string {
	if len(r.added) == 0 {
		return ""
	}

	injected := r.History.Faults().Where(func(f *faults.Fault) bool { return !f.Idle })
	polling := slices.DeleteFunc(slices.Clone(r.added), func(n *nodeDelays) bool { return !n.polling })
	timeout := o.RequestTimeout()
	// Pauses are short, so they explain a late reply, but not one that never comes.
	hangs := len(r.Hang.Nodes) > 0 && r.Hang.First+timeout/2 < r.Elapsed &&
		!slices.ContainsFunc(r.Problems, isLateReply)

	began := make(map[int]time.Duration)
	for i := range r.History {
		op := &r.History[i]
		if op.Type == history.Invoke {
			began[op.Process] = op.Time
			continue
		}

		from := began[op.Process]
		took := op.Time - from
		failedSlowly := op.Process != history.Nemesis && op.Type != history.OK && took >= timeoutMin
		if !failedSlowly || !model.TimedOut(op) {
			continue
		}

		// A node may only be forwarding a timeout, so the delays must be longer to be suspected of an early failure.
		least := took / 2
		if took >= timeout {
			least = took / addedShare
		}

		faulty := o.Loss > 0 || len(injected.During(from, op.Time)) > 0
		if faulty && verdict == checker.Valid {
			continue
		}
		suspects := r.added
		if faulty || hangs {
			suspects = polling
		}

		if text := suspects.describe(from, op.Time, least, "in that time"); text != "" {
			return fmt.Sprintf("A timeout may be due to the simulator rather than the program. "+
				"The %s that began on %s at %s ended without success after %v. %s",
				op.F, o.NodeOf()(op.Process), report.Seconds(from), report.Brief(took), text)
		}
	}
	return ""
}

// isLateReply reports whether p may be about a reply to a client that had given up.
func isLateReply(p checker.Problem) bool { return p.About == cluster.AboutLateReply }
