package replicated

import "slices"

// recovery is the part of a [replication] that decides when a node that has just started may assign offsets and make
// promises.
//
// A node cannot tell from its disk whether it has lost data, because an empty directory looks like a first start, and a
// backup looks like a restart. So at every start, each peer sends it a [transfer], which includes the entries of its
// earlier incarnations that it is missing. Until all transfers are complete, its promises stay at [offsets.complete].
//
// It assigns offsets once it knows the clocks of all peers, which are at or above every offset that they have received.
// It need not wait for a minority that is down: after a timeout, it relies on its journal's reservation, or takes this
// to be its first start, if a majority has no evidence to the contrary. If only the minority had that evidence, offsets
// may be assigned twice. The first transfer to each peer therefore repeats all entries that the journal does not know
// to be complete, and the peer reports those that differ from its own (conflict.go).
//
// An earlier incarnation may also have acknowledged offsets that no peer received. A restarted node therefore skips
// some offsets, and waits until its peers have seen that, so that its own successor skips further.
type recovery struct {
	started  bool  // startHandshake has been called
	overdue  bool  // the handshake has timed out, so a majority may suffice
	trusted  bool  // the journal has a reservation for this list of nodes, and no peer has shown it to be out of date
	reserved int64 // the journal's reservation at the start

	restarted bool  // the journal or a peer shows that this node has run before
	skippedTo int64 // the clock after the skip, or 0 before it
	ready     bool  // offsets may be assigned
	regained  bool  // entries of earlier incarnations have arrived, which other peers may be missing
}

// restartSkip is the number of offsets that a restarted node skips. It is small because the memory that Maelstrom's
// checker needs grows with the offsets.
const restartSkip = 1 << 12

// restore initializes the state from the promises in the journal.
func (r *replication) restore(saved restoredPromises) {
	r.offsets.reserved = saved.reserved
	r.offsets.complete = saved.own

	r.recovery.reserved = saved.reserved
	r.recovery.trusted = saved.sameNodes
	r.recovery.restarted = saved.reserved > 0

	for i, p := range r.progress {
		p.received = saved.peers[i]
		p.hasRun = saved.reserved > 0
		if saved.reserved > 0 {
			p.resendAbove = saved.own
		}
	}
}

// startHandshake asks the peers for their clocks and transfers, and reports whether this is the first call. It must not
// be called at init, because the peers may not be running yet.
func (r *replication) startHandshake() (first bool) {
	if r.recovery.started {
		return false
	}
	r.recovery.started = true
	for _, p := range r.progress {
		r.requestTransfer(p)
		r.links.ScheduleHandshake(p.peer)
	}
	return true
}

// expireHandshake ends the wait for a minority of the peers.
func (r *replication) expireHandshake() {
	r.recovery.overdue = true
	r.advanceRecovery()
}

// learnOfPredecessor handles evidence that an earlier incarnation of this node has used or promised an offset.
func (r *replication) learnOfPredecessor(offset int64) {
	s := &r.recovery
	s.restarted = true
	s.trusted = s.trusted && offset <= s.reserved
}

// regain handles an entry of an earlier incarnation that this node was missing.
func (r *replication) regain(offset int64) {
	r.learnOfPredecessor(offset)
	r.recovery.trusted = false
	r.recovery.regained = true
}

// finishCatchUp handles the end of a transfer from a peer. If entries were regained, it starts new transfers to all
// peers, so that the entries precede every promise that covers them.
func (r *replication) finishCatchUp(from *progress) {
	from.caughtUp = true
	if r.recovery.regained {
		r.recovery.regained = false
		for _, p := range r.progress {
			clear(p.queued)
			r.requestTransfer(p)
		}
	}

	if r.offsets.recovering && !slices.ContainsFunc(r.progress, func(p *progress) bool { return !p.caughtUp }) {
		r.offsets.recovering = false
		r.lastOffset = r.offsets.clock
	}
}

// advanceRecovery allows offsets to be assigned if enough peers have replied.
func (r *replication) advanceRecovery() {
	s := &r.recovery
	if s.ready || !r.hasQuorum() {
		return
	}

	if s.restarted && s.skippedTo == 0 {
		s.skippedTo = r.offsets.clock + restartSkip
		r.offsets.observe(s.skippedTo)
		for _, p := range r.progress {
			r.push(p, item{Type: itemAsk}) // The reply carries the peer's clock.
		}
		return
	}

	s.ready = true
	for _, p := range r.progress {
		if !s.restarted && !p.replied { // This peer may know of an earlier incarnation after all.
			p.resendAbove = 0
		}
	}
}

// hasQuorum reports whether all peers have replied, or a majority has confirmed the journal or the first start.
func (r *replication) hasQuorum() bool {
	if len(r.awaited()) == 0 {
		return true
	}

	confirmed := 1 // this node
	for _, p := range r.progress {
		if r.hasReplied(p) && p.caughtUp {
			confirmed++
		}
	}

	s := &r.recovery
	majoritySuffices := s.overdue && (s.trusted || !s.restarted)
	return majoritySuffices && 2*confirmed > len(r.progress)+1
}

// hasReplied reports whether a peer has sent everything that this node needs to assign offsets. If polls do not wait
// for promises, that includes the transfer, because new entries must not overtake regained ones.
func (r *replication) hasReplied(p *progress) bool {
	return p.replied && p.clock >= r.recovery.skippedTo && (r.eagerPromises || p.caughtUp)
}

// awaited returns the IDs of the peers that have not replied.
func (r *replication) awaited() (ids []string) {
	for _, p := range r.progress {
		if !r.hasReplied(p) {
			ids = append(ids, p.id)
		}
	}
	return ids
}

// mayAssign reports whether offsets may be assigned.
func (r *replication) mayAssign() bool { return r.recovery.ready }

// mayList reports whether the committed offsets may be listed: all peers have sent theirs or, after the timeout, the
// journal or one peer has provided them.
func (r *replication) mayList() bool {
	if !r.offsets.recovering {
		return true
	}
	fromPeer := slices.ContainsFunc(r.progress, func(p *progress) bool { return p.caughtUp })
	return r.recovery.overdue && (r.recovery.trusted || fromPeer)
}
