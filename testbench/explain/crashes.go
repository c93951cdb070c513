package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/crash"
	"eddy/testbench"
	"eddy/testbench/explain/timeline"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// crashesOf returns the ends of nodes before the failure showed, one for each node, in the order of time.
func crashesOf(out *testbench.Outcome) []checker.Problem {
	var all []checker.Problem
	shown := shownAt(out)
	add := func(p checker.Problem, node string, at time.Duration) {
		if p.Node, p.First = node, at; at <= shown {
			all = append(all, p)
		}
	}
	for _, p := range out.Results.Problems {
		if p.Kind != checker.Exit {
			continue
		}
		add(p, p.Node, p.First)
		for i, at := range p.OthersFirst { // a stored run of an earlier release has none
			add(p, p.Others[i], at)
		}
	}
	slices.SortStableFunc(all, func(a, b checker.Problem) int { return cmp.Compare(a.First, b.First) })
	return all
}

// describeCrash says in a sentence when a node died, and of what.
func describeCrash(p *checker.Problem) string {
	reason, at := crash.Reason(p.Stderr), report.Seconds(p.First)
	switch text, panicked := strings.CutPrefix(reason, "panic: "); {
	case panicked:
		return fmt.Sprintf("%s panicked (%s) at %s.", p.Node, text, at)
	case reason != "" && crash.Error(p.Stderr) == "":
		return fmt.Sprintf("%s exited at %s, and the last line of its log was %q.", p.Node, at, reason)
	case reason != "":
		return fmt.Sprintf("%s died at %s of this: %s.", p.Node, at, strings.TrimSuffix(reason, "."))
	}
	return strings.TrimSpace(p.Node + " " + p.Text)
}

// lostByCrash says in a sentence that a value was lost because a node died: it was only in its memory, or the node was to
// pass it on. It is empty if the value was lost for another reason.
func lostByCrash(crashes []checker.Problem, w *checker.Witness, c timeline.Cause, nodeOf func(int) string) string {
	for i := range crashes {
		died := &crashes[i]
		crash := strings.TrimSuffix(describeCrash(died), ".")
		switch {
		case c.Kind == timeline.LostInCrash && c.Node == died.Node:
			return fmt.Sprintf("%s, and %s, was only in its memory.", crash, knownValue(w, nodeOf))
		case c.Src != died.Node:
		case c.At > died.First: // the network delivers to it nonetheless
			return fmt.Sprintf("%s, so %s, did not get past it to %s.", crash, knownValue(w, nodeOf), c.Dest)
		case c.Kind == timeline.NotSent || c.Kind == timeline.NotKept:
			return fmt.Sprintf("%s, before it had sent %s, to %s.", crash, knownValue(w, nodeOf), c.Dest)
		case c.Kind == timeline.NotRepeated || c.Kind == timeline.GaveUp:
			return fmt.Sprintf("%s, before it could repeat %s: %s.", crash, knownValue(w, nodeOf), c.Text)
		}
	}
	return ""
}
