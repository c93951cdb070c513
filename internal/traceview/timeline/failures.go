package timeline

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/trace"
	"eddy/workload/report"
)

// This file finds the failures of actors that touched a value on its way over a link.

const (
	// failuresShown is the maximum number of failures that a cause lists.
	failuresShown = 4
	// failuresMax limits the failures that are kept until it is known which links their actors serve.
	failuresMax = 1 << 12
)

// failure is the first drop of the value by an actor, or that actor's first failure of another kind since the value
// reached its node.
type failure struct {
	node, actor, kind string

	at     time.Duration
	reason string
}

// addFailure takes the record of a drop, a panic, a restart or an escalation on one of the link's nodes.
func (l *link) addFailure(e *trace.Record, flow *valueFlow) {
	arrived, hasArrived := l.arrivalOn(e.Node)
	if !hasArrived || e.At < arrived || e.At > l.readBegan || len(l.failures) == failuresMax {
		return
	}
	if e.Kind == trace.Drop && !flow.brings(e) {
		return
	}

	isSame := func(f failure) bool { return f.node == e.Node && f.actor == e.Actor && f.kind == e.Kind }
	if !slices.ContainsFunc(l.failures, isSame) {
		l.failures = append(l.failures, failure{e.Node, e.Actor, e.Kind, e.At, strings.Clone(e.Words())})
	}
}

// arrivalOn returns a time before which no actor of one of the link's nodes can have had the value.
func (l *link) arrivalOn(node string) (at time.Duration, hasArrived bool) {
	// The clocks of the journal and of a node can differ slightly.
	const skew = time.Millisecond
	if i := slices.IndexFunc(l.Requests, func(a Arrival) bool { return a.Node == node }); i >= 0 {
		return l.Requests[i].At - skew, true
	}
	if t := l.firstDelivery(node); t != nil {
		return t.Received - skew, true
	}
	had, hasIt := l.LearnedBy(node)
	return had.At - skew, hasIt
}

// selectFailures keeps the first failures of those actors that the value reached, and that serve this link. flow has
// seen all records of the two nodes.
func (l *link) selectFailures(flow *valueFlow) {
	l.failures = slices.DeleteFunc(l.failures, func(f failure) bool {
		wasReached := flow.byActor[[2]string{f.node, f.actor}] != nil
		return !wasReached || (f.node == l.src && !flow.routes.mayServe(f.node, f.actor, l.dest))
	})
	l.failures = l.failures[:min(len(l.failures), failuresShown)]
}

func (l *link) describeFailures() string {
	var parts []string
	for _, f := range l.failures {
		at := report.Seconds(f.at)
		if f.kind == trace.Drop {
			parts = append(parts, fmt.Sprintf("%s %s dropped it at %s, because %s", f.node, f.actor, at, f.reason))
		} else {
			parts = append(parts, fmt.Sprintf("%s %s: %s %s at %s", f.node, f.actor, f.kind, f.reason, at))
		}
	}
	return strings.Join(parts, "; ")
}
