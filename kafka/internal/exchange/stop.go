package exchange

import "eddy/internal/nodekit/handover"

// This file holds what [Peers] does during an orderly stop of the node.

// BeginStop ends the current window and all later ones immediately, and asks the peers not to delay their
// acknowledgements.
func (p *Peers) BeginStop() {
	p.stopping = true
	p.stoppingSince = p.c.Elapsed()
	p.Hurry()
}

// Hurry ends the current window immediately, if any items are waiting for that.
func (p *Peers) Hurry() {
	if p.ticker.Pending() {
		p.nextWindow = p.c.Elapsed() + p.config.Window
		p.ticker.Hurry()
	}
}

// Stopping reports whether BeginStop has been called.
func (p *Peers) Stopping() bool { return p.stopping }

// Responsive reports whether a stopping node can expect an acknowledgement from a peer.
func (p *Peers) Responsive(index int) bool {
	q := p.all[index]
	return !q.stalled && p.c.Elapsed()-max(q.lastFrameAt, p.stoppingSince) < handover.Grace
}

// Drain selects the items that have been pushed so far as those that [Peers.Draining] waits for.
func (p *Peers) Drain() {
	for i, q := range p.all {
		q.drainTo = p.Pushed(i)
	}
}

// Draining reports whether a responsive peer has yet to acknowledge an item from before the last call of Drain.
func (p *Peers) Draining() bool {
	for i, q := range p.all {
		if q.acknowledged < q.drainTo && p.Responsive(i) {
			return true
		}
	}
	return false
}
