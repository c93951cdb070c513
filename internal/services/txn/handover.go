package txn

import (
	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/nodekit/handover"
)

// A node that stops begins a catch-up with every peer (catchup.go), which also passes on the writes of lost nodes. From
// then on, neither side waits for the end of a window. After the transfer, the node requests a confirmation
// (itemSync, itemSaved); see [handover.Ledger].

// stoppingEvery is the interval that a stopping node announces in the field Every of its frames, which is otherwise 0.
const stoppingEvery = 1

// handOver polls the service during an orderly stop.
type handOver struct {
	node.Request[node.None, handover.Status]
}

// departure is the state of the orderly stops of a store and its peers.
type departure struct {
	ledger *handover.Ledger `eddy:"-"`
	polled bool             // this node is stopping; the ledger begins only if it has data
}

func (m handOver) handle(s *store, c *actor.Context[message]) {
	s.departure.polled = true
	writing := s.saver.open > 0
	if len(s.registers.byKey) == 0 {
		m.Reply(handover.Status{Busy: writing})
		return
	}

	ledger := s.departure.ledger
	now := c.Elapsed()
	version := 1 + s.have[s.incarnation]
	if !ledger.Begun() {
		s.startHandshakes(c)
		for _, p := range s.peers {
			s.offer(p, nil)
		}
	}

	ledger.Require(version, now)
	for _, p := range s.peers {
		queuedAll := p.handedOver && !p.held && p.transfer == nil && !writing
		mayRequest := queuedAll && p.link.Queued() <= s.config.QueueMax/2
		if mayRequest && ledger.Request(p.id, now) {
			p.push(record{kind: itemSync, serial: version}.encode(), 0)
		}
		s.flush(c, p, now)
	}

	status := ledger.Status("its registers", now)
	status.Busy = status.Busy || writing
	m.Reply(status)
}

// confirmHandOver replies to an itemSync once the writes that preceded it are durable.
func (s *store) confirmHandOver(c *actor.Context[message], p *peer, version int64) {
	if s.saver.queued != nil { // Some writes have not been passed to the journal.
		return
	}

	reply := record{kind: itemSaved, serial: version}
	if s.journal == nil && s.departure.polled {
		reply.kind = itemTransient
	}
	s.saver.writer.Sync(s.departure.ledger.Serve(p.id, func() {
		p.push(reply.encode(), 0)
		s.flush(c, p, c.Elapsed())
		s.watchLinks(c)
	}))
}
