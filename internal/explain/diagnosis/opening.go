package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/cluster"
	"eddy/internal/explain/claim"
	"eddy/internal/logformat/crash"
	"eddy/internal/traceview/timeline"
	"eddy/internal/workloadkit/exits"
	"eddy/workload/checker"
)

// This file decides how an explanation begins. A crash or a deadlock is certain and has a source line, so it precedes
// the failure and its cause, which are partly inferred.

// firstExit returns the earliest exit of the run, or nil.
func (d *diagnosis) firstExit() *claim.Stop {
	all := exits.List(d.out.Results.Problems, nil)
	if len(all) == 0 {
		return nil
	}
	if len(all) > 1 && all[0].Vague { // The stops are ordered by their earliest possible times.
		all = d.Run.Files().Exits(d.out.Results.Problems)
	}

	i := slices.IndexFunc(d.Stops, func(s claim.Stop) bool { return s.Exited && s.Node == all[0].Node })
	return &d.Stops[i]
}

// opensWithExit reports whether the earliest exit begins the explanation. Its node must have reported an error. It
// follows a protocol error that ended a node's output, which is just as certain and may be its reason, and a failure
// that had shown before it and does not depend on any exit.
func (e *Explanation) opensWithExit() bool {
	d := e.d
	if d.exit.Error == "" || !d.Stops[0].Exited {
		return false
	}

	preventedRead := d.isLoss() && !d.readFinally(d.reader()) && d.StopOf(d.reader(), 0, claim.Forever) != nil
	return d.exit.At <= d.Symptom.At || e.Cause.Mechanism == claim.NodeStopped || preventedRead
}

// open begins the text with a crash or a panic. isCause is true if the text starts with its consequence.
func (e *Explanation) open(i *Incident, isCause bool) {
	first := i.text
	rest, isFirst := strings.CutPrefix(e.Text, i.core)
	rest = strings.Replace(rest, inAddition+i.core+".", "", 1) // The opening replaces a sentence that says no more.
	switch {
	case isFirst:
		first = i.core
	case rest == "":
	case isCause:
		first += " So "
	default:
		first += inAddition
	}

	if i.Kind == checker.Exit {
		rest = e.d.withoutRepeatedError(rest)
	}
	e.Text = first + rest
}

// withoutRepeatedError shortens the descriptions of the exits that have the same error as the opening one.
func (d *diagnosis) withoutRepeatedError(text string) string {
	for _, stop := range d.Stops {
		if stop.Exited && crash.SameWords(stop.Error, d.exit.Error) {
			text = strings.ReplaceAll(text, stop.Text, stop.Brief)
		}
	}
	return text
}

// deadlock holds the lines of source code at which the goroutines of a node are stuck. The zero value means none.
type deadlock struct {
	node   string
	since  time.Duration // when the node began to leave requests unanswered
	silent bool          // it has stopped replying for good
	sites  []string
}

// heldLock is a part of the wait site that an engine reports for a lock that has long been held.
const heldLock = " for a lock that has been held since "

// blockedStates are the states in which an idle goroutine does not wait.
var blockedStates = []string{"[sync.Mutex.", "[sync.RWMutex.", "[chan send"}

// findDeadlock returns the deadlock of the node that was the first to leave requests unanswered. There is none if a
// node has exited, because the others may only be waiting for it, or after a protocol error that ended a node's output.
func (d *diagnosis) findDeadlock() deadlock {
	if len(d.Stops) > 0 {
		return deadlock{}
	}

	var all []deadlock
	add := func(candidate deadlock, stack []string) {
		isInnocent := func(site string) bool { return !candidate.isStuckAt(site) }
		candidate.sites = slices.DeleteFunc(waitSitesOf(candidate.node, stack), isInnocent)
		if len(candidate.sites) == 0 {
			return
		}

		// The locks come first. Unless the holder of one is known, any of the waiting goroutines may be to blame.
		if strings.Contains(candidate.sites[0], heldLock) {
			candidate.sites = candidate.sites[:1]
		}
		all = append(all, candidate)
	}

	for _, p := range d.out.Results.Problems {
		if p.Kind != cluster.KindSilence {
			continue
		}
		add(deadlock{node: p.Node, since: p.First, silent: true}, p.Stack)
		for i, since := range p.OthersFirst {
			add(deadlock{node: p.Others[i], since: since, silent: true}, p.Stack)
		}
	}
	if hang := &d.out.Run.Hang; len(all) == 0 && d.out.Run.Unanswered != "" && len(hang.Nodes) > 0 {
		add(deadlock{node: hang.Nodes[0], since: hang.First}, hang.Stack)
	}

	if len(all) == 0 {
		return deadlock{}
	}
	return slices.MinFunc(all, func(a, b deadlock) int { return cmp.Compare(a.since, b.since) })
}

// isStuckAt reports whether the node's goroutines at a wait site are stuck. In a node that still replies to some
// requests, they may only be queueing, unless their lock has long been held.
func (l deadlock) isStuckAt(site string) bool {
	isBlocked := slices.ContainsFunc(blockedStates, func(state string) bool { return strings.Contains(site, state) })
	return strings.Contains(site, heldLock) || (l.silent && isBlocked)
}

// String describes the deadlock in a sentence.
func (l deadlock) String() string {
	verb := "hangs"
	if l.silent && strings.Contains(l.sites[0], heldLock) {
		verb = "is deadlocked"
	}
	return fmt.Sprintf("%s %s: at the end of the run, %s.", l.node, verb, strings.Join(l.sites, "; "))
}

// isStuckInDeadlock reports whether the cause is that a lost value was not passed on by the deadlocked node, which
// received it only when it had stopped replying.
func (e *Explanation) isStuckInDeadlock() bool {
	d := e.d
	omission := e.Cause.Omission
	if !d.deadlock.silent || !d.isLoss() || e.Cause.Mechanism != claim.NotSent || omission == nil {
		return false
	}
	if omission.Node != "" && omission.Node != d.deadlock.node {
		return false
	}

	v, err := timeline.TraceValue(d.Run, string(d.witness.Value))
	if err != nil {
		return false
	}
	arrival, received := v.LearnedBy(d.deadlock.node)
	return received && arrival.At >= d.deadlock.since
}
