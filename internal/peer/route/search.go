package route

import (
	"maps"
	"slices"
	"time"
)

const (
	// The first probes of a thrifty search go to half of the candidates, but to at least minFirstProbes. They include
	// the firstLowest candidates with the lowest indices, one of which is likely to become the root if node 0 has
	// failed.
	minFirstProbes = 8
	firstLowest    = 3
)

// search makes the node a root after it has lost its parent, and probes its candidates for a new one. One failure makes
// many nodes search, so a thrifty one probes some candidates at first, and the others if it is still a root after that.
func (r *Router) search() {
	r.searchUntil, r.inherited = r.host.Now()+RoundInterval(r.window), nil
	r.publish(r.layout.Home(r.self), Path{int64(r.self)})
	first, _ := r.splitCandidates()
	r.answerWaiting()
	r.probeAll(first)
	r.host.SetTimer(timerWiden, replyTime)
}

// economizes reports whether the router saves probes. In a small cluster there is little to save.
func (r *Router) economizes() bool { return r.thrifty && len(r.candidates()) > minFirstProbes }

// splitCandidates returns the candidates for the first probes of a search, and the others. The first ones mostly follow
// this node in the node list, so that different nodes probe different candidates.
func (r *Router) splitCandidates() (first, rest []int) {
	all := r.candidates()
	if !r.economizes() {
		return all, nil
	}
	others := all[firstLowest:]
	next, _ := slices.BinarySearch(others, r.self)
	all = slices.Concat(all[:firstLowest], others[next:], others[:next])
	n := max(minFirstProbes, len(all)/2)
	return all[:n], all[n:]
}

// widen completes the search of a node that has not found a parent yet.
func (r *Router) widen() {
	if _, rest := r.splitCandidates(); r.IsRoot() && r.best == nil {
		r.probeAll(slices.DeleteFunc(rest, r.IsChild))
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
		r.host.Send(p.index, Stamp(now), 0)
	}
}

func (r *Router) awaits(p *peer) bool { return p.probedAt != 0 && r.host.Now()-p.probedAt < replyTime }

// recent reports whether a message that arrived at the given time can be the latest one from a busy parent.
func (r *Router) recent(at time.Duration) bool {
	return at != 0 && r.host.Now()-at <= min(r.window, maxFreshWindow)+replyTime/2
}

// couldAdopt reports whether this node would be a better parent for a peer.
//
// A node that has just moved to a foreign parent makes no offers. Its parent may be about to notice the same failure,
// and the nodes would then pass the broken path around among themselves.
func (r *Router) couldAdopt(p *peer) bool {
	settling := r.isAway() && !r.IsRoot() && r.host.Now()-r.movedAt < settleTime
	return !settling && r.prefers(p.index, p.parent, p.path, r.advert.Path)
}

// answer replies to a peer's probe if this node would be a better parent for it, and has recently confirmed its own
// path. It reports whether it has replied.
func (r *Router) answer(p *peer) bool {
	if !r.couldAdopt(p) || !r.IsRoot() && !r.recent(r.peer(r.advert.Parent).confirmedAt) {
		r.probesWaiting = true
		return false
	}
	r.host.Send(p.index, 0, p.probe)
	p.probe, p.probedAt = 0, r.host.Now() // the reply makes a probe unnecessary
	return true
}

// answerWaiting replies to the recent probes for which this node had no fresh or better path when they arrived.
func (r *Router) answerWaiting() {
	if !r.probesWaiting {
		return
	}
	r.probesWaiting = false
	for _, node := range slices.Sorted(maps.Keys(r.peers)) {
		if p := r.peers[node]; p.probe != 0 && r.host.Now()-p.probeAt <= maxProbeWait {
			r.answer(p)
		}
	}
}

// court handles a message that shows a better path but is not a reply, so the peer may not hear this node. A node that
// is searching probes the peer immediately, unless it has just probed an equally good one.
func (r *Router) court(p *peer) {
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
	now, interval := r.host.Now(), RoundInterval(r.window)
	switch since := now - p.offeredAt; {
	case r.searching() && p.path.root() < r.advert.Path.root(),
		p.offeredAt != 0 && interval/2 <= since && since <= 3*interval:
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
	p.offeredAt, r.inherited, r.movedAt = 0, nil, r.host.Now()
	if p.path.root() != 0 {
		// The nodes whose probes are waiting are electing a root too. If each node told all others its choice, that
		// would double the cost of an election.
		for _, other := range r.peers {
			other.probe = 0
		}
	}
	r.publish(p.index, r.pathThrough(p))
}
