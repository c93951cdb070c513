package star

import (
	"eddy/actor"
	"eddy/gossip/internal/set"
)

// This file holds what a [Coordinator] and a [Link] do about the journal, and when a node starts or stops.

// History returns the history starting at index first, in parts of about maxBytes bytes.
func (c *Coordinator) History(first, maxBytes int) []Part { return c.history.parts(first, maxBytes) }

// Recall restores the values of a journal record after a restart. It must be called before any other method.
func (c *Coordinator) Recall(p Part) {
	c.history.learn(p)
	c.recalled = c.Len()
}

// Start starts the protocol. It must be called before the node handles its first message; later calls
// do nothing. topology reports whether that message is Maelstrom's topology, which all nodes get when the cluster
// starts, but a restarted node does not. A restarted node exchanges version vectors with its peers. It cannot do so at
// init, because in a new cluster the peers may not be running yet.
func (c *Coordinator) Start(topology bool) {
	if c.started {
		return
	}
	c.started = true

	c.newCluster = topology && c.Len() == 0
	if !c.newCluster {
		c.checkNeighbours()
	}
}

// Announce starts the exchange that [Coordinator.Start] skips in a new cluster, unless it has exchanged values.
func (c *Coordinator) Announce() {
	if c.newCluster && (len(c.members) == 0 || c.Len() == 0) {
		c.checkNeighbours()
	}
}

func (c *Coordinator) checkNeighbours() {
	for peer := range c.layout.Nodes {
		if peer != c.self && c.adjacent(peer) {
			c.check(peer)
		}
	}
}

func (c *Coordinator) check(peer int) {
	c.member(peer).checks++
	c.host.SendToLink(peer, check{c.snapshot(peer)})
}

// Disown undoes [Coordinator.Own] for a value that could not be saved. It releases the ID of that value and all later
// IDs.
func (c *Coordinator) Disown(p Part) { c.lastSeq = min(c.lastSeq, firstRun(p.IDs).first-1) }

// Adopt adds values that have arrived without their IDs, and gives the unknown ones new IDs. These have their own
// incarnation number, so that [Coordinator.Disown] never releases them.
func (c *Coordinator) Adopt(values []set.Value) {
	p := Part{From: c.self}
	// A new ID for a known value would only send it through the whole cluster again.
	for _, v := range values {
		if !c.Values().Knows(v) {
			p.Values = append(p.Values, v.Text)
		}
	}

	if count := int64(len(p.Values)); count > 0 {
		adopter := c.incarnation%IncarnationMax + 1 // the next number, within the valid range
		p.IDs = appendRun(nil, idRun{node: int64(c.self), incarnation: adopter, first: c.lastAdopted + 1, count: count})
		c.lastAdopted += count
		c.Add(p)
	}
}

// observeIncarnation notices that a peer has restarted, and reports whether a message is from its current incarnation.
func (c *Coordinator) observeIncarnation(from int, b *Body) bool {
	m := c.member(from)
	m.reconsider(c.host.Now(), b, c.incarnation)
	current, restarted := m.observe(c.host.Now(), b.Incarnation, c.Len())
	if restarted {
		c.router.Restarted(from)
	}
	return current
}

// settleWindows is the number of windows during which a leaf sends a restarted hub only the values from its own
// clients.
const settleWindows = 3

func (l *Link) peerRestarted() {
	l.progress.forget()
	l.trace(actor.RecordState, actor.FactForgot, 0, 0)

	// If the hub was back before it was missed, it still has all its leaves, and each would send it the whole history.
	if l.snapshot.role == peerIsHub && !l.detector.silent() {
		l.progress.ownOnly = true
		l.env.SetTimer(timerSendAll{}, settleWindows*l.config.Window+l.retryTimeout())
	}

	// The pending pongs and acknowledgements, in both directions, concern the old incarnation.
	l.stopAwaiting()
	l.pacer = pacer{} // the new process has a different clock
	l.owesAck = false
}

func (timerSendAll) apply(l *Link) {
	if p := &l.progress; p.ownOnly {
		// The link has moved past the withheld values, so only a new epoch reaches them. The handshake lets it skip
		// those that the hub has got from other leaves.
		p.ownOnly = false
		p.synced = false
		p.startEpoch()
	}
}
