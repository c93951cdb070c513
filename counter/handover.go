package counter

import (
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/nodekit/handover"
)

// With CRDT, a node that stops sends a hello with its shards to every peer, and not only to its neighbours, because the
// hub may be down. That includes its copies of other shards, whose owners may be lost. Its messages request a
// confirmation; see [handover.Ledger]. With Store, it writes its shard.

type (
	// handOver polls the service during an orderly stop.
	handOver struct {
		node.Request[node.None, handover.Status]
	}
	// savedMessage is a peer's confirmation.
	savedMessage struct {
		node.Request[savedBody, node.None]
	}
	// deliver makes a link send a hello, even if its peer is not a neighbour.
	deliver struct{ state snapshot }
)

// drainTimeout is how long a stopping node waits for seq-kv on behalf of requests that it has not acknowledged.
const drainTimeout = 1500 * time.Millisecond

// departure is the state of the orderly stops of a crdtCounter and its peers.
type departure struct {
	ledger *handover.Ledger `eddy:"-"`
	polled bool             // this node is stopping
	own    shard            // this node's shard as of replica.stopChange
}

func (m handOver) applyToCRDT(r *crdtCounter, c *actor.Context[crdtMessage]) {
	r.releaseReads()
	d := &r.departure
	d.polled = true

	writing := !r.saved.inFlight.empty()
	if len(r.replica.shards) == 0 {
		m.Reply(handover.Status{Busy: writing})
		return
	}

	if !d.ledger.Begun() || !d.own.equal(r.saved.durable) {
		r.replica.lastChange++
		r.replica.stopChange = r.replica.lastChange
		d.own = r.saved.durable
		d.ledger.Require(r.replica.stopChange, c.Elapsed())
	}

	for peer, id := range r.node.IDs() {
		if id == r.node.ID() {
			continue
		}
		isDue := d.ledger.Request(id, c.Elapsed())
		if isDue {
			r.sendToLink(peer, deliver{r.replica.snapshot(peer)})
		}
	}

	status := d.ledger.Status("its state of the counter", c.Elapsed())
	status.Busy = status.Busy || writing
	m.Reply(status)
}

// confirmHandOver sends the confirmation that a message requests, if any. The message's shards must have been merged.
func (r *crdtCounter) confirmHandOver(peer string, h stateHeader) {
	if !r.isPeer(peer) {
		return
	}

	ledger := r.departure.ledger
	ledger.Observe(peer, h.From)
	if h.Stop == 0 {
		return
	}
	ledger.MarkStopping(peer)

	hasAllChanges := h.addressedTo(r.replica.incarnation) && h.UpTo >= h.Stop
	if !hasAllChanges || r.saved.writer.Err() != nil {
		return
	}

	r.writeCopies()
	reply := savedBody{
		From:      r.replica.incarnation,
		To:        h.From,
		UpTo:      h.Stop,
		Transient: r.saved.journal == nil && r.departure.polled,
	}
	r.saved.writer.Sync(ledger.Serve(peer, func() { r.node.Send(peer, savedType, reply) }))
}

func (m savedMessage) applyToCRDT(r *crdtCounter, _ *actor.Context[crdtMessage]) {
	if r.isPeer(m.From) && m.Body.To == r.replica.incarnation {
		r.departure.ledger.Observe(m.From, m.Body.From)
		r.departure.ledger.Confirm(m.From, m.Body.UpTo, m.Body.Transient)
	}
}

func (r *crdtCounter) isPeer(id string) bool {
	_, listed := r.node.Place(id)
	return listed && id != r.node.ID()
}

func (m deliver) apply(l *crdtLink) {
	l.update(m.state)
	l.send(m.state, helloMessage)
}

func (m handOver) applyToStore(s *storeCounter, c *actor.Context[storeMessage]) {
	if s.drainEnds == 0 {
		s.drainEnds = c.Elapsed() + drainTimeout
		tick{}.applyToStore(s, c)
	}
	s.write(c)

	drains := c.Elapsed() < s.drainEnds && len(s.waiting)+len(s.inWrite)+len(s.others.pendingReads) > 0
	status := handover.Status{Busy: drains || len(s.held) > 0 || !s.saved.inFlight.empty(), Futile: s.foreign}

	mayBeUnstored := !s.pending.empty() || (!s.loaded && !s.saved.durable.empty())
	if s.config.Write == Behind && mayBeUnstored {
		status.Remains = "that its latest adds are in seq-kv"
	}
	m.Reply(status)
}
