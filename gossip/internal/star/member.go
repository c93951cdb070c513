package star

import (
	"slices"
	"time"
)

// member holds what a coordinator has received from one peer.
type member struct {
	inbound inbound
	retired []int64       // earlier incarnations, whose messages are ignored
	lead    time.Duration // how far ahead of a batch the peer must send (see [pacer.lead]); 0 if unknown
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

// observe records which incarnation of the peer sent a message. It reports whether that is the current incarnation,
// and whether it replaces an earlier one.
func (m *member) observe(incarnation int64, historyLen int) (current, restarted bool) {
	switch {
	case incarnation == 0 || slices.Contains(m.retired, incarnation):
		return false, false
	case incarnation == m.inbound.incarnation:
		return true, false
	}
	if restarted = m.inbound.incarnation != 0; restarted {
		m.retired, m.lead = append(m.retired, m.inbound.incarnation), 0
		m.inbound = inbound{lostBefore: historyLen}
	}
	m.inbound.incarnation = incarnation
	return true, restarted
}

// receive records the part of the peer's history that a message covers, if any.
func (in *inbound) receive(b *Body) {
	if b.Epoch == 0 || b.Epoch < in.epoch {
		return
	}
	if b.Epoch > in.epoch {
		in.epoch, in.upTo, in.highest = b.Epoch, 0, 0
	}
	if b.First <= in.upTo {
		in.upTo = max(in.upTo, b.To)
	}
	in.highest = max(in.highest, b.To)
	in.parts++
}

// hasGap reports whether a part of the peer's history is missing.
func (in *inbound) hasGap() bool { return in.highest > in.upTo }
