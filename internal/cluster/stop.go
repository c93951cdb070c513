package cluster

import (
	"encoding/json"
	"slices"
)

// stoppable is the port of a node that can be stopped in an orderly way, as with SIGTERM.
type stoppable interface {
	// Stop begins the stop, and calls exited after a bounded time unless the node is killed first.
	Stop(exited func())
}

// Stop begins the orderly stop of a node, and reports whether the node was running. It calls down when the node has
// exited, unless the node is killed first. A node whose engine has no orderly stop is terminated immediately.
func (c *Cluster) Stop(id string, down func(state json.RawMessage)) (running bool) {
	n := c.ByID[id]
	if n.State == NodeKilled || n.stopping || c.Network.Spares() {
		return false
	}

	n.pollExit()
	c.Resume(id) // Service managers send SIGCONT together with SIGTERM.
	n.stopping = true
	n.Maintained = true
	c.Silence.starting(n, true)

	kills := n.kills
	exited := func() {
		if n.kills == kills && !c.Ending.Over {
			down(c.terminate(n, true))
		}
	}
	if port, orderly := n.Port.(stoppable); orderly && n.Text() == NodeRunning {
		port.Stop(exited)
	} else {
		exited()
	}
	return true
}

// deferred is a call that waits until none of its nodes is stopping.
type deferred struct {
	nodes []string
	do    func()
}

// AfterStops calls do as soon as none of the nodes is stopping. Calls that wait for the same nodes keep their order.
func (c *Cluster) AfterStops(nodes []string, do func()) {
	if slices.ContainsFunc(nodes, func(id string) bool { return c.ByID[id].stopping }) {
		c.deferred = append(c.deferred, deferred{nodes, do})
	} else if !c.Ending.Over {
		do()
	}
}

// Stopping reports whether any node is in an orderly stop.
func (c *Cluster) Stopping() bool { return c.Any(func(n *Node) bool { return n.stopping }) }

// finishStop makes the calls that were waiting for n to exit.
func (c *Cluster) finishStop(n *Node) {
	waiting := c.deferred
	n.stopping = false
	c.deferred = nil
	for _, d := range waiting {
		c.AfterStops(d.nodes, d.do)
	}
}
