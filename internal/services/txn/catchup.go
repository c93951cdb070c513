package txn

import (
	"fmt"
	"slices"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/internal/nodekit/limits"
	"eddy/internal/nodekit/peers"
	"eddy/internal/servicekit/link"
)

// A node streams its own transactions to each peer. Everything else is sent in a catch-up, which has three steps:
//
//  1. The sender offers its registers (itemOffer). It does so after a start with data, after the link has lost items,
//     and when it has writes that their origin may not have delivered (relay.go).
//  2. The receiver replies with its version vector (itemHas), unless it already has what is offered. It may first
//     wait for another peer's transfer (turns.go).
//  3. The sender transfers the registers that this vector does not cover, in parts (itemPart), and finally its own
//     vector (itemState). The receiver applies all parts together, so that no transaction is partly visible.

// peer holds the state of the replication to and from another node.
type peer struct {
	id   string
	link *link.Link

	flight link.FlightTrace `eddy:"-"`

	// Sending.
	held       bool      // the stream has a gap, so the peer gets no transactions until a transfer has begun
	transfer   *transfer // nil unless a transfer has parts that are not queued yet
	confirmed  int64     // the last confirmation that was sent (relay.go)
	handedOver bool      // the last transfer began during this node's stop

	// Receiving.
	incarnation int64        // the peer's incarnation; 0 before its first frame
	epoch       int64        // the epoch of the peer's link
	awaiting    bool         // itemHas was sent, and the transfer has not been completed
	staged      []recordBody // the parts of that transfer, and the transactions that were streamed between them
	offered     bool         // the peer has offered more during that transfer
}

// transfer is the remainder of a catch-up. It shares its keys and values with the registers, and is encoded only as
// fast as the peer acknowledges it.
type transfer struct {
	groups []group
	have   []int64
}

const (
	controlItems = 4 // space in a link's queue for the items that begin a catch-up
)

// handle processes a frame from a peer.
func (r replicate) handle(s *store, c *actor.Context[message]) {
	s.startHandshakes(c)
	i := slices.IndexFunc(s.peers, func(p *peer) bool { return p.id == r.From })
	if i < 0 {
		return
	}

	p := s.peers[i]
	frame := (*link.Frame)(&r.Body)
	h := p.link.ReceiveTraced(c.Elapsed(), frame, peerTracer{c, p})
	p.flight.EndStep(c, p.id, p.link)
	if h.Present {
		s.resynchronize(p, frame, h.Lost)
	}

	if s.config.Strategy == Writes { // individual writes are applied as they arrive, even out of order
		for _, item := range s.decode(p, frame.Items) {
			if item.Kind == itemWrites {
				s.absorb(c, item.Groups, nil)
			}
		}
	}
	for _, item := range s.decode(p, h.Items) {
		s.receive(c, p, item)
	}

	stopping := frame.Every == stoppingEvery
	if stopping {
		s.requestOutOfTurn(p)
	}
	s.continueTransfer(p)
	s.confirm(c, frame)
	if stopping {
		s.flush(c, p, c.Elapsed())
	}
	s.watchLinks(c)
}

func (s *store) decode(p *peer, items []wire.Raw) (all []recordBody) {
	for _, item := range items {
		var r recordBody
		if err := shapeOfRecord.Unmarshal(item, &r); err != nil {
			s.node.Log().Error(fmt.Sprintf("cannot read an item from %s: %v: %.200s", p.id, err, item))
			continue
		}
		all = append(all, r)
	}
	return all
}

// resynchronize begins the catch-ups that a frame from the peer's current incarnation makes necessary. lost is set if
// this node's link has discarded items.
func (s *store) resynchronize(p *peer, frame *link.Frame, lost bool) {
	if p.incarnation == 0 && s.relay.confirmed {
		// The origins may have delivered their writes only to an earlier incarnation of the peer.
		s.offer(p, s.have)
	}

	s.departure.ledger.Observe(p.id, frame.From)
	if frame.Every == stoppingEvery {
		s.departure.ledger.MarkStopping(p.id)
	}

	if frame.From != p.incarnation || frame.Epoch > p.epoch {
		p.incarnation = frame.From
		p.epoch = frame.Epoch
		p.stopAwaiting() // the rest of the peer's transfer will not arrive
	}

	if lost {
		p.held = true
		p.transfer = nil
		s.offer(p, nil)
	}
	if lost && p.awaiting { // the request may have been discarded
		s.request(p)
	}
}

// stopAwaiting records that no transfer from the peer is in progress, and releases the parts that have arrived.
func (p *peer) stopAwaiting() {
	p.awaiting = false
	p.staged = nil
}

// list encodes as much of a vector as fits into half a message.
func (s *store) list(v versions) []int64 { return v.list(peers.PayloadMax(s.node) / 2 / versionBytes) }

// offer makes the peer request a transfer, unless it has the given transactions. If v is empty, it always requests one.
func (s *store) offer(p *peer, v versions) {
	p.link.Push(record{kind: itemOffer, have: s.list(v)}.encode(), 0)
}

// request requests a transfer from the peer, by sending it this node's version vector.
func (s *store) request(p *peer) {
	p.awaiting = true
	p.offered = false
	p.link.Push(record{kind: itemHas, have: s.list(s.have)}.encode(), 0)
}

// receive handles the next item from a peer.
func (s *store) receive(c *actor.Context[message], p *peer, r recordBody) {
	switch {
	case r.Kind == itemSync:
		s.confirmHandOver(c, p, r.Serial)
	case r.Kind == itemSaved || r.Kind == itemTransient:
		s.departure.ledger.Confirm(p.id, r.Serial, r.Kind == itemTransient)
	case r.Kind == itemOffer:
		s.consider(c, p, r)
	case r.Kind == itemHas:
		has := versions{}
		has.merge(r.Have...)
		s.beginTransfer(p, has)
	case r.Kind == itemState:
		s.completeTransfer(c, p, append(p.staged, r))
	case r.Kind == itemPart || p.staged != nil:
		p.staged = append(p.staged, r)
		s.turns.progressed = s.turns.progressed || r.Kind == itemPart
	default:
		s.absorb(c, r.Groups, r.completes())
		s.awaitConfirmation(c, r.completes())
	}
}

// consider requests a transfer if the peer offers something new.
func (s *store) consider(c *actor.Context[message], p *peer, offer recordBody) {
	switch {
	case len(offer.Have) > 0 && s.have.coversAll(offer.Have):
	case p.staged != nil: // A request would restart the transfer in progress, which might then never finish.
		p.offered = true
	case !p.awaiting: // Otherwise the awaited transfer begins after this offer, and includes what it offers.
		s.requestInTurn(c, p)
	}
}

// beginTransfer begins to send the peer all registers that has does not cover. It replaces any transfer in progress.
func (s *store) beginTransfer(p *peer, has versions) {
	p.held = false
	p.transfer = &transfer{groups: s.registers.groups(has), have: s.list(s.have)}
	p.handedOver = s.departure.ledger.Begun()
	s.pushPart(p) // the first part must precede the next transaction, however full the queue is
}

// continueTransfer queues further parts of the peer's transfer while its link has capacity for them.
func (s *store) continueTransfer(p *peer) {
	window := limits.TxnQueueBytes.Get() / 4 // a transfer that overflowed the queue would restart forever
	for p.transfer != nil && p.link.QueuedBytes() < window && p.link.Queued() <= s.config.QueueMax/2 {
		s.pushPart(p)
	}
}

// pushPart queues the next part of the peer's transfer.
func (s *store) pushPart(p *peer) {
	t := p.transfer
	space := min(peers.PayloadMax(s.node), limits.TxnPartBytes.Get())

	r := record{kind: itemPart}
	r.groups, space = t.take(space)

	mark := int64(0)
	vectorFits := len(r.groups) == 0 || space >= len(t.have)/2*versionBytes
	if len(t.groups) == 0 && vectorFits {
		r.kind = itemState
		r.have = t.have
		mark = s.have[s.incarnation]
		p.transfer = nil
	}
	p.push(r.encode(), mark)
}

// push queues an item. mark is the time up to which the peer has this incarnation's transactions once it has the item.
func (p *peer) push(item []byte, mark int64) {
	if p.transfer != nil {
		mark = 0
	}
	p.link.Push(item, mark)
	if p.link.Queued() == 0 { // The queue has overflowed, so the catch-up starts again when the peer replies.
		p.transfer = nil
	}
}

// take removes and returns the writes that fit into the given number of bytes, but at least one, and the space left.
func (t *transfer) take(space int) (part []group, left int) {
	for len(t.groups) > 0 {
		g := &t.groups[0]
		space -= groupBytes

		n := 0
		for n < len(g.writes) {
			isFirst := n == 0 && len(part) == 0
			if g.writes[n].size() > space && !isFirst {
				break
			}
			space -= g.writes[n].size()
			n++
		}

		if n > 0 {
			part = append(part, group{g.stamp, g.writes[:n]})
		}
		g.writes = g.writes[n:]
		if len(g.writes) > 0 {
			break
		}
		t.groups = t.groups[1:]
	}
	return part, space
}

// completeTransfer applies the items of a transfer. The other peers may be missing the same writes.
func (s *store) completeTransfer(c *actor.Context[message], p *peer, items []recordBody) {
	p.stopAwaiting()

	var groups []groupBody
	var have []int64
	for _, r := range items {
		groups = append(groups, r.Groups...)
		have = append(have, r.completes()...)
	}

	news := s.absorb(c, groups, have)
	if len(news) > 0 {
		s.awaitConfirmation(c, have)
	}

	if p.offered {
		s.request(p)
	}
	s.requestWaiting()
}

// absorb applies and saves writes from a peer, after which the registers include the transactions of the vector have.
// It returns the writes that changed a register.
func (s *store) absorb(c *actor.Context[message], groups []groupBody, have []int64) (news []group) {
	s.saver.noteBacklog(s.have)
	traceArrivals(c, s.have, have)
	r := record{groups: s.apply(groups), have: s.have.merge(have...)}
	s.saveCopies(c, r)
	return r.groups
}
