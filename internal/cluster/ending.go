package cluster

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"eddy/internal/logformat/crash"
	"eddy/internal/workloadkit/alike"
)

// ending records whether a run is over and, if it could not be completed, the
// reasons.
type ending struct {
	cluster  *Cluster
	Over     bool
	failures []failure
	end      func() // ends the run after the other events scheduled for the same instant
}

// failure is one reason why a run could not be completed.
type failure struct {
	nodes []string // the nodes that failed in this way, if any, ordered by number
	what  string   // describes the failure of the first node
}

// staggered is the port of a node in an engine that sets up its nodes at different times.
type staggered interface {
	// SetupLag returns how far the setup of another node may lag behind this node's.
	SetupLag() time.Duration
}

// Fail ends the run with an error. All errors reported at the same instant are
// kept.
func (e *ending) Fail(err error) {
	e.failures = append(e.failures, failure{what: err.Error()})
	e.end()
}

// abort ends the run because a node misbehaved during its setup. what describes the behaviour in a clause such as
// "exited with status 2". Nodes that lag behind get the time to reach the same point, so that a mistake of all nodes is
// not blamed on the first to start.
func (e *ending) abort(n *Node, what string) {
	n.blamed = true
	e.add(n.ID, what)

	port, ok := n.Port.(staggered)
	if ok && port.SetupLag() > 0 && e.cluster.Any((*Node).inSetup) {
		e.cluster.clock.At(e.cluster.Now()+port.SetupLag(), e.end)
	} else {
		e.end()
	}
}

// inSetup reports whether the node has neither failed nor replied to its current setup request.
func (n *Node) inSetup() bool { return !n.blamed && (!n.Ready || n.topologyPending) }

// add records the failure of a node. Equal failures are merged, and the node with the lowest number represents them,
// so that the text does not depend on the order in which the nodes started.
func (e *ending) add(node, what string) {
	i := slices.IndexFunc(e.failures, func(f failure) bool { return f.matches(node, what) })
	if i < 0 {
		e.failures = append(e.failures, failure{nodes: []string{node}, what: what})
		return
	}

	f := &e.failures[i]
	position, known := slices.BinarySearchFunc(f.nodes, node, func(a, b string) int {
		return cmp.Or(len(a)-len(b), cmp.Compare(a, b))
	})
	if known {
		return
	}

	f.nodes = slices.Insert(f.nodes, position, node)
	if position == 0 {
		f.what = what
	}
}

// stderrIndent precedes each line of stderr in the text of a failure.
const stderrIndent = "\n  "

// matches reports whether a node has failed in the same way as f. Each text may contain its own node's name.
func (f failure) matches(node, what string) bool {
	if len(f.nodes) == 0 {
		return false
	}

	known := strings.Split(f.what, stderrIndent)
	lines := strings.Split(what, stderrIndent)
	if known[0] != lines[0] && known[0] != strings.ReplaceAll(lines[0], node, f.nodes[0]) {
		return false
	}
	return alike.Errors(crash.Reason(known[1:]), crash.Reason(lines[1:]))
}

func (e *ending) Err() (err error) {
	for _, f := range e.failures {
		err = errors.Join(err, f)
	}
	return err
}

func (f failure) Error() string {
	if len(f.nodes) == 0 {
		return f.what
	}
	text := "node " + f.nodes[0] + " " + f.what
	if len(f.nodes) > 1 {
		text += "\n" + nodeList(f.nodes[1:]) + " did the same."
	}
	return text
}
