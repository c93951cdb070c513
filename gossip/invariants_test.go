package gossip

import (
	"testing"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/gossip/internal/set"
	"eddy/simtest"
	"eddy/workload/broadcast"
)

// The strategy paced has no deliberate bug that counts too much as acknowledged, so this test empties a peer's set.
func TestThePacedLinkNoticesAValueThatItsPeerLacks(t *testing.T) {
	serve := Broadcast(Config{Dissemination: Paced})
	service := func(n *node.Node) error {
		actor.Invariant(n, "the set of n1 is emptied", func() error {
			if s, found := actor.StateOf[*store](n, "n1", "gossip"); found {
				*s.replica.values() = set.Set{}
			}
			return nil
		})
		return serve(n)
	}

	cluster := simtest.Cluster{Workload: broadcast.New(), Nodes: 3, Seeds: 1, Service: service}
	simtest.Finds(t, cluster, "invariant the peer has what a link counts as acknowledged is broken")
}
