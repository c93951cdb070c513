package star

import (
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/internal/servicekit/route"
)

// clusterNode connects a coordinator to its links, as the actors of package gossip do. It is the coordinator's host.
type clusterNode struct {
	cluster     *cluster
	index       int
	coordinator *Coordinator
	links       []*Link  // by peer; nil until needed
	internal    []func() // commands and reports that wait for delivery
}

func newClusterNode(c *cluster, index int, incarnation int64) *clusterNode {
	n := &clusterNode{cluster: c, index: index, links: make([]*Link, len(c.nodes))}
	n.coordinator = NewCoordinator(n, testConfig, route.Layout{Nodes: len(c.nodes)}, index, incarnation)
	return n
}

// step handles one input, and then delivers all resulting commands and reports between the coordinator and the links.
func (n *clusterNode) step(input func()) {
	input()

	for i := 0; i < len(n.internal); i++ {
		n.internal[i]()
	}
	n.internal = nil
}

// start starts the protocol, after Maelstrom's topology or without it. Later calls do nothing.
func (n *clusterNode) start(topology bool) { n.step(func() { n.coordinator.Start(topology) }) }

func (n *clusterNode) expire(t nodeTimer) {
	n.step(func() {
		if t.link == nil {
			n.coordinator.Expire(t.coordinator)
		} else {
			n.links[t.peer].Handle(t.link)
		}
	})
}

func (n *clusterNode) Now() time.Duration   { return n.cluster.now }
func (n *clusterNode) Learned(value []byte) { n.cluster.learned(n.index, value) }

func (n *clusterNode) SetTimer(t Timer, after time.Duration) {
	n.cluster.timers[nodeTimer{node: n.index, coordinator: t}] = n.Now() + after
}

func (n *clusterNode) SendToLink(peer int, command Command) {
	if n.links[peer] == nil {
		n.links[peer] = NewLink(clusterLink{n, peer}, n.coordinator.LinkConfig(peer), 0)
	}
	n.internal = append(n.internal, func() { n.links[peer].Handle(command) })
}

// clusterLink is the environment of one of a node's links. Its timers have no jitter.
type clusterLink struct {
	node *clusterNode
	peer int
}

func (l clusterLink) Now() time.Duration               { return l.node.Now() }
func (clusterLink) Log() *zap.Logger                   { return zap.NewNop() }
func (clusterLink) Trace(actor.RecordKind, actor.Fact) {}

func (l clusterLink) Send(_ string, body wire.Appender) {
	l.node.cluster.send(l.node.index, l.peer, body)
}

func (l clusterLink) timer(c Command) nodeTimer {
	return nodeTimer{node: l.node.index, link: c, peer: l.peer}
}

func (l clusterLink) SetTimer(c Command, after time.Duration) {
	l.node.cluster.timers[l.timer(c)] = l.Now() + after
}

func (l clusterLink) SetJitteredTimer(c Command, after time.Duration, _ float64) {
	l.SetTimer(c, after)
}

func (l clusterLink) StopTimer(c Command) { delete(l.node.cluster.timers, l.timer(c)) }

func (l clusterLink) Report(r Report) {
	l.node.internal = append(l.node.internal, func() { l.node.coordinator.Report(l.peer, r) })
}
