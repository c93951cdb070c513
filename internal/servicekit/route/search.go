package route

import (
	"maps"
	"slices"
	"time"
)

const (
	// fanout is the number of nodes that one suspicion involves at first. The package comment explains why it must be
	// less than 8.
	fanout = 6
	// wideFanout limits the further candidates that a search probes if the suspect stays silent.
	wideFanout = 24
	// chooseDelay is how long a node waits for better replies after the first useful one.
	chooseDelay = 20 * time.Millisecond
	// settleTime is how long a node waits after a move before it offers its path to others.
	settleTime = time.Second
)

// search makes the node a root after it has lost its parent, and probes some candidates for a new one.
func (r *Router) search() {
	r.suspect = r.peer(r.advert.Parent)
	r.searchUntil = r.host.Now() + r.roundInterval()
	r.inherited = nil
	r.publish(r.layout.Home(r.self), Path{int64(r.self)})
	r.replyToWaitingProbes()

	r.unprobed = r.searchOrder()
	r.probe(r.peer(r.layout.Home(r.self)))
	r.probeNext(fanout)
	r.host.SetTimer(timerWiden, r.timeout())
}

// searchOrder returns the candidates, apart from the home, in the order in which a search probes them. Those that have
// just shown a path to node 0 come first. Of the others, every third is the one with the lowest index, which may become
// the root if node 0 has failed. The rest begin at a position that differs for each node, so that together the first
// probes of all nodes form a de Bruijn graph, in which news of a failure reaches every node in a few steps.
func (r *Router) searchOrder() (order []int) {
	var rest []int
	for _, node := range r.candidates() {
		switch p := r.peers[node]; {
		case node == r.layout.Home(r.self):
		case p != nil && p.heardAt != 0 && r.host.Now()-p.heardAt < r.roundInterval() && p.path.root() == 0:
			order = append(order, node)
		default:
			rest = append(rest, node)
		}
	}

	next := r.self * (fanout * 2 / 3) % max(len(rest), 1)
	for len(rest) > 0 && len(order) < fanout+wideFanout {
		next %= len(rest)
		i := next
		if len(order)%3 == 0 {
			i = 0
			next = max(next-1, 0)
		}
		order = append(order, rest[i])
		rest = slices.Delete(rest, i, i+1)
	}
	return order
}

// probeNext probes the next candidates of a search.
func (r *Router) probeNext(count int) {
	count = min(count, len(r.unprobed))
	r.probeAll(r.unprobed[:count])
	r.unprobed = r.unprobed[count:]
}

// widen completes a search, unless the suspect has replied in the meantime. The better the node's path is by now, the
// fewer candidates it probes.
func (r *Router) widen() {
	r.unprobed = slices.DeleteFunc(r.unprobed, r.IsChild)
	switch {
	case r.suspect == nil || !r.isAway():
	case r.IsRoot() && r.best == nil:
		r.probeNext(wideFanout)
	case r.advert.Path.root() != 0:
		r.probeNext(wideFanout / 2)
	default:
		r.probeNext(fanout) // only to wake the nodes that have not noticed the failure
	}
}

func (r *Router) searching() bool { return r.IsRoot() || r.host.Now() < r.searchUntil }

func (r *Router) candidates() (nodes []int) {
	for node := range r.layout.Nodes {
		if r.layout.candidate(r.self, node) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

func (r *Router) probeAll(nodes []int) {
	for _, node := range nodes {
		r.probe(r.peer(node))
	}
}

// probe probes a peer, unless the reply to an earlier probe may still arrive.
func (r *Router) probe(p *peer) {
	if now := r.host.Now(); !r.awaits(p) {
		p.probedAt = now
		p.signals.Probe = Stamp(now)
		r.host.Send(p.index)
	}
}

func (r *Router) awaits(p *peer) bool {
	return p.probedAt != 0 && r.host.Now()-p.probedAt < r.retryInterval()
}

// couldAdopt reports whether this node would be a better parent for a peer.
//
// A node that has just moved to a foreign parent makes no offers. Its parent may be about to notice the same failure,
// and the nodes would then pass the broken path around among themselves.
func (r *Router) couldAdopt(p *peer) bool {
	settling := r.isAway() && !r.IsRoot() && r.host.Now()-r.movedAt < settleTime
	return !settling && r.prefers(p.index, p.parent, p.path, r.advert.Path)
}

// hasFreshPath reports whether the node is a root, or has a recent confirmation from its parent.
func (r *Router) hasFreshPath() bool {
	return r.IsRoot() || r.recent(r.peer(r.advert.Parent).confirmedAt)
}

// replyToProbe replies to a peer's probe if this node would be a better parent for it, and has recently confirmed its
// own path. It reports whether it has replied.
func (r *Router) replyToProbe(p *peer) bool {
	if !r.couldAdopt(p) || !r.hasFreshPath() {
		r.probesWaiting = true
		return false
	}

	p.signals.Pong = Echo(p.probe, r.host.Now()-p.probeAt)
	r.host.Send(p.index)
	p.probe = 0
	p.probedAt = r.host.Now() // The reply makes a probe unnecessary.
	return true
}

// replyToWaitingProbes replies to the recent probes for which this node had no fresh or better path when they arrived.
func (r *Router) replyToWaitingProbes() {
	if !r.probesWaiting {
		return
	}
	r.probesWaiting = false
	for _, node := range slices.Sorted(maps.Keys(r.peers)) {
		if p := r.peers[node]; p.probe != 0 && r.host.Now()-p.probeAt <= r.roundInterval() {
			r.replyToProbe(p)
		}
	}
}

// probeBetterPath handles a message that shows a better path but is not a reply, so the peer may not hear this node. A
// node that is searching probes the peer immediately, unless it has just probed an equally good one.
func (r *Router) probeBetterPath(p *peer) {
	switch last := r.courted; {
	case !r.searching() || p.path.root() == r.advert.Path.root():
		r.heard = p
		r.publish(r.advert.Parent, r.advert.Path)
	case last == nil || !r.awaits(last) || r.ranksHigher(p, last):
		r.courted = p
		r.probe(p)
	}
}

// considerOffer handles a reply that shows a better path.
//
// A node that has a working parent moves only if the peer has also replied in the previous round. When a partition
// heals, the root of the separate tree therefore moves first, and the data that either side has missed crosses over
// only once.
func (r *Router) considerOffer(p *peer) {
	now := r.host.Now()
	interval := r.roundInterval()
	since := now - p.offeredAt
	urgent := r.searching() && p.path.root() < r.advert.Path.root()
	repliedLastRound := p.offeredAt != 0 && interval/2 <= since && since <= 3*interval

	switch {
	case urgent || repliedLastRound:
		if r.best == nil {
			r.host.SetTimer(timerChoose, chooseDelay)
		}
		if r.best == nil || r.ranksHigher(p, r.best) {
			r.best = p
		}
	default:
		if p.offeredAt == 0 || since > 3*interval {
			p.offeredAt = now
		}
		r.heard = p
		r.publish(r.advert.Parent, r.advert.Path)
	}
}

// ranksHigher reports whether p would be a better parent than other.
func (r *Router) ranksHigher(p, other *peer) bool {
	return r.prefers(r.self, other.index, append(slices.Clip(other.path), int64(r.self)), p.path)
}

func (r *Router) join(p *peer) {
	p.offeredAt = 0
	r.inherited = nil
	r.movedAt = r.host.Now()
	if p.path.root() != 0 {
		// The nodes whose probes are waiting are electing a root too. If each node told all others its choice, that
		// would double the cost of an election.
		for _, other := range r.peers {
			other.probe = 0
		}
	}
	r.publish(p.index, r.pathThrough(p))
}
