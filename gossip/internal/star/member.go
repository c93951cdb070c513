package star

import (
	"slices"
	"time"

	"eddy/internal/servicekit/route"
)

// member holds what a coordinator has received from one peer.
type member struct {
	inbound inbound
	retired []retiree     // earlier incarnations, whose messages are ignored
	lead    time.Duration // how far ahead of a batch the peer must send (see [pacer.lead]); 0 if unknown
	checks  int           // number of check commands that the link has been sent

	// A full mailbox may drop the command for every ping or pong, and the two nodes would then suspect each other
	// forever. So each snapshot repeats the latest message of each kind.
	messages int        // number of messages so far
	recent   []numbered `eddy:"-"` // in order of arrival; never modified
}

// numbered is a message from a peer, with its values removed.
type numbered struct {
	body   *Body
	number int `eddy:"-"` // counts the messages from this peer
}

// keep adds a message to the recent ones, in place of those whose pings, pongs and versions it supersedes.
func (m *member) keep(latest numbered) {
	recent := make([]numbered, 0, len(m.recent)+1)
	for _, old := range m.recent {
		if !latest.body.supersedes(old.body) {
			recent = append(recent, old)
		}
	}
	m.recent = append(recent, latest)
}

// supersedes reports whether b replaces the ping, the pong and the versions of an earlier message.
func (b *Body) supersedes(old *Body) bool {
	losesPing := old.pingsLink() && !b.pingsLink()
	losesPong := old.Pong != 0 && b.Pong == 0
	losesVersions := old.WantsVersions > b.WantsVersions
	return !losesPing && !losesPong && !losesVersions
}

// inbound tracks how much of a peer's history this node has. It belongs to the coordinator, which sees every message,
// so that it survives a link's restart and the commands that a link misses.
//
// Invariant: upTo <= highest.
type inbound struct {
	incarnation int64 // the peer's incarnation; 0 before its first message
	lostBefore  int   // length of this node's history when the peer or this node last restarted

	epoch   int64 // the peer's epoch that the positions refer to
	upTo    int64 // everything before this position has arrived
	highest int64 // end of the furthest part that has arrived
	parts   int   // number of messages with values so far
}

// retiree is an incarnation of a peer that another one seems to have replaced.
type retiree struct {
	inbound inbound
	since   time.Duration
	alive   bool // a message has shown that it is the current incarnation after all
}

const (
	// maxRetirees is the number of earlier incarnations that a node remembers for each peer.
	maxRetirees = 8
	// retirement is how long the messages of a replaced incarnation are assumed to be late.
	retirement = 5 * time.Second
)

func (m *member) findRetiree(incarnation int64) int {
	return slices.IndexFunc(m.retired, func(r retiree) bool { return r.inbound.incarnation == incarnation })
}

// reconsider checks whether the sender of a message was retired by mistake. Incarnations have no order, so a late
// message from one that this node has never seen retires the current one. That one then replies to a later ping, or
// keeps sending. local is this node's incarnation.
func (m *member) reconsider(now time.Duration, b *Body, local int64) {
	if i := m.findRetiree(b.Incarnation); i >= 0 {
		r := &m.retired[i]
		repliesToLaterPing := b.AckIncarnation == local && b.Pong >= route.Stamp(r.since)
		keepsSending := now-r.since > retirement
		r.alive = repliesToLaterPing || keepsSending
	}
}

// observe records which incarnation of the peer sent a message. It reports whether that is the current incarnation,
// and whether it replaces another one.
func (m *member) observe(now time.Duration, incarnation int64, historyLen int) (current, restarted bool) {
	i := m.findRetiree(incarnation)
	isRetired := i >= 0 && !m.retired[i].alive
	switch {
	case incarnation == 0 || isRetired:
		return false, false // the message names no sender, or is a late one from a replaced incarnation
	case incarnation == m.inbound.incarnation || m.inbound.incarnation == 0:
		// The first incarnation that this node sees replaces none, so nothing has to be discarded.
		m.inbound.incarnation = incarnation
		return true, false
	}

	// Incarnations have no order, so an unknown one is assumed to be the successor. A retiree gets here only if
	// [member.reconsider] has found it alive.
	next := inbound{incarnation: incarnation}
	if i >= 0 {
		next = m.retired[i].inbound // the peer does not retransmit what this node has acknowledged
		m.retired = slices.Delete(m.retired, i, i+1)
	}
	next.lostBefore = historyLen // the peer may have lost even the values that came from it

	// The replaced incarnation is remembered so that its late messages do not count as another restart. The oldest
	// retiree is the least likely to have any in flight.
	if len(m.retired) == maxRetirees {
		m.retired = slices.Delete(m.retired, 0, 1)
	}
	m.retired = append(m.retired, retiree{inbound: m.inbound, since: now})

	// The lead and the recent pings and pongs came from the replaced incarnation.
	m.inbound = next
	m.lead = 0
	m.recent = nil
	return true, true
}

// receive records the part of the peer's history that a message covers, if any.
func (in *inbound) receive(b *Body) {
	if b.Epoch == 0 || b.Epoch < in.epoch {
		// The message has no values, or its positions are from before the peer started again from 0.
		return
	}
	if b.Epoch > in.epoch {
		// The peer has started again from position 0, and may now include values that it skipped before.
		in.epoch = b.Epoch
		in.upTo = 0
		in.highest = 0
	}

	// The acknowledgement is cumulative, so upTo advances only over a part that leaves no gap before it. A part after a
	// gap raises only highest. That keeps upTo <= highest, and their difference makes the link report the gap. The
	// values of such a part are in the set, but the peer sends them again when it fills the gap.
	if b.First <= in.upTo {
		in.upTo = max(in.upTo, b.To)
	}
	in.highest = max(in.highest, b.To)
	in.parts++
}

// hasGap reports whether a part of the peer's history is missing.
func (in *inbound) hasGap() bool { return in.highest > in.upTo }
