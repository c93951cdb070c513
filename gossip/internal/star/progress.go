package star

import (
	"cmp"
	"slices"
)

// progress tracks how much of this node's history one peer has received.
//
// It differs from a Link of package link, which queues items for one peer in an order of its own. Here all links share
// one history, and each skips what its peer got elsewhere. So a node that becomes a hub needs no queue for each leaf.
//
// The parts of the history that go to one peer follow each other without a gap, so one position acknowledges everything
// before it. They omit the values that the peer has, according to its version vector or because they came from it.
//
// Invariant: acked <= sent <= scanned <= the length of the history.
type progress struct {
	self, peer  int
	incarnation int64 // the peer's incarnation; 0 before its first message

	synced        bool          // versions is current: the peer has sent it, or is known to have nothing
	known         bool          // synced has been true for the peer's current incarnation
	versions      versionVector // values that the peer is known to have
	epoch         int64         // increases whenever the link starts again from position 0
	acked         int           // the peer has acknowledged everything before this position
	sent          int           // everything before this position has been sent
	sentMax       int           `eddy:"-"` // the highest value of sent in this epoch; only for the trace
	scanned       int           // nothing before this position remains to be sent
	lostBefore    int           // the peer may have lost the values before this position, so resend even those it sent
	ownOnly       bool          // for now, only values that started on this node are sent
	lastGapResent int           // start of the last gap that was retransmitted; -1 for none
	flight        flight        // the messages between acked and sent, except those to a silent peer
}

// epochsPerStart is the number of epochs that are reserved for each start of a link actor.
const epochsPerStart = 1 << 20

func newProgress(c LinkConfig, restarts int) progress {
	empty := c.peerEmpty && restarts == 0
	return progress{
		self:          c.self,
		peer:          c.peer,
		synced:        empty,
		known:         empty,
		epoch:         1 + int64(restarts)*epochsPerStart,
		lastGapResent: -1,
	}
}

func (p *progress) startEpoch() {
	p.epoch++
	p.acked = 0
	p.sent = 0
	p.sentMax = 0
	p.scanned = 0
	p.lastGapResent = -1
	p.flight = flight{}
}

// rewind restarts sending from the last acknowledged position, with the smallest send window.
func (p *progress) rewind() {
	p.sent = p.acked
	p.scanned = p.acked
	p.flight = flight{}
}

// forget discards what is known about a peer that has restarted.
func (p *progress) forget() {
	p.versions = nil
	p.synced = false
	p.known = false
	p.startEpoch()
}

// skipTo makes the link send only the values from a position on, until the next rewind.
func (p *progress) skipTo(position int) {
	p.sent = position
	p.scanned = position
}

// needs reports whether the item at a position of the history must be sent to the peer.
func (p *progress) needs(position int, it *item) bool {
	peerHasIt := int(it.from) == p.peer && position >= p.lostBefore
	isWithheld := p.ownOnly && int(it.node) != p.self
	if peerHasIt || isWithheld {
		return false
	}
	return !p.versions.covers(it.valueID)
}

// missing returns the values between two positions that the peer needs.
func (p *progress) missing(items []item, from, to int) (values [][]byte) {
	for i := from; i < to; i++ {
		if p.needs(i, &items[i]) {
			values = append(values, items[i].raw)
		}
	}
	return values
}

// pending reports whether anything remains to be sent.
func (p *progress) pending(items []item) bool {
	for p.scanned < len(items) && !p.needs(p.scanned, &items[p.scanned]) {
		p.scanned++
	}
	return p.scanned < len(items)
}

// next returns a message with the next part of the history: one value, or up to maxBytes bytes of values that take up
// to maxEncoded bytes with their IDs. The values are sorted by ID, so that the IDs form few runs.
func (p *progress) next(items []item, maxBytes, maxEncoded int) Outgoing {
	m := Outgoing{Epoch: p.epoch, First: int64(p.sent)}
	bytes := 0
	for ; p.sent < len(items); p.sent++ {
		it := &items[p.sent]
		if !p.needs(p.sent, it) {
			continue // the range from First to To still covers it, so the peer sees no gap
		}
		bytes += len(it.raw) + 1 // with its comma
		encoded := bytes + maxIDBytes*(len(m.items)+1)
		// The first value is taken whatever its size, or a long one would block the link forever.
		if (bytes > maxBytes || encoded > maxEncoded) && len(m.items) > 0 {
			break
		}
		m.items = append(m.items, *it)
	}
	m.To = int64(p.sent)
	p.scanned = max(p.scanned, p.sent)

	slices.SortFunc(m.items, func(a, b item) int {
		return cmp.Or(a.incarnation.compare(b.incarnation), cmp.Compare(a.seq, b.seq))
	})
	return m
}

// ack handles an acknowledgement and reports whether it covers more than the previous ones.
func (p *progress) ack(b *Body, historyLen int) bool {
	if b.AckEpoch != p.epoch || b.Ack <= int64(p.acked) || b.Ack > int64(historyLen) {
		return false
	}
	p.acked = int(b.Ack)
	p.sent = max(p.sent, p.acked) // the link may have rewound while the acknowledgement was in flight
	p.scanned = max(p.scanned, p.sent)
	return true
}

func (p *progress) unacked() bool { return p.acked < p.sent }

// reportsGap reports whether the peer is missing the values that directly follow the last ones it acknowledged. It is
// true only once for each gap, because the peer may have sent a second report before the retransmission arrived.
func (p *progress) reportsGap(b *Body) bool {
	followsAcked := b.AckEpoch == p.epoch && int(b.Ack) == p.acked
	if b.Gap == 0 || !followsAcked || p.lastGapResent == p.acked {
		return false
	}
	p.lastGapResent = p.acked
	return true
}
