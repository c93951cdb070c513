package cluster

import (
	"errors"
	"slices"
	"strings"
)

// ending records whether a run is over and, if it could not be completed, the
// reasons.
type ending struct {
	Over     bool
	failures []failure
	end      func() // ends the run after the other events scheduled for the same instant
}

// failure is one reason why a run could not be completed.
type failure struct {
	node   string // the node that caused the failure, if any
	what   string
	others []string // nodes with the same failure
}

// Fail ends the run with an error. All errors reported at the same instant are
// kept.
func (e *ending) Fail(err error) { e.add(failure{what: err.Error()}) }

// abort ends the run because a node misbehaved. what describes the behaviour in
// a clause such as "exited with status 2".
func (e *ending) abort(n *Node, what string) { e.add(failure{node: n.ID, what: what}) }

// add records a failure. The first failure ends the run. Identical failures of
// several nodes are merged, even if each text contains its own node's name.
func (e *ending) add(f failure) {
	if len(e.failures) == 0 {
		e.end()
	}
	for i := range e.failures {
		if known := &e.failures[i]; f.node != "" && (known.what == f.what || known.what == strings.ReplaceAll(f.what, f.node, known.node)) {
			known.others = append(known.others, f.node)
			return
		}
	}
	e.failures = append(e.failures, f)
}

// blames reports whether n has caused a failure.
func (e *ending) blames(n *Node) bool {
	return slices.ContainsFunc(e.failures, func(f failure) bool { return f.node == n.ID || slices.Contains(f.others, n.ID) })
}

func (e *ending) Err() (err error) {
	for _, f := range e.failures {
		err = errors.Join(err, f)
	}
	return err
}

func (f failure) Error() string {
	if f.node == "" {
		return f.what
	}
	text := "node " + f.node + " " + f.what
	if len(f.others) > 0 {
		text += "\n" + nodeList(f.others) + " did the same."
	}
	return text
}
