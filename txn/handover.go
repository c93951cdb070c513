package txn

import (
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/peer/handover"
)

// A node that stops begins a catch-up with every peer (catchup.go), which also passes on the writes of lost nodes. From
// then on, neither side waits for the end of a window.

// stoppingEvery is the interval that a stopping node announces in the field Every of its frames, which is otherwise 0.
// Earlier releases ignore it.
const stoppingEvery = 1

// handOver polls the service during an orderly stop.
type handOver struct {
	node.Request[node.None, handover.Status]
}

// departure is the state of a store's orderly stop.
type departure struct {
	begun     bool
	graceEnds time.Duration
}

// holdings records which transactions the current incarnation of a peer is known to have.
type holdings struct {
	has        versions
	inTransfer versions // the transactions of the last transfer, until the peer has acknowledged it
	caughtUp   bool     // the peer has acknowledged a transfer since this node began to stop
}

// noteAcknowledged updates a peer's holdings after a frame that has shown its link to be intact.
func (s *store) noteAcknowledged(p *peer) {
	if p.held || p.transfer != nil || p.link.Queued() > 0 {
		return
	}
	h := &p.holdings
	h.has.merge(s.incarnation, s.have[s.incarnation])
	if h.inTransfer != nil {
		h.has.merge(h.inTransfer.list(len(h.inTransfer))...)
		h.inTransfer, h.caughtUp = nil, s.departure.begun
	}
}

// hasUnconfirmed reports whether the registers include a transaction that no peer is known to have.
func (s *store) hasUnconfirmed() bool {
	for incarnation, at := range s.have {
		if !slices.ContainsFunc(s.peers, func(p *peer) bool { return p.holdings.has[incarnation] >= at }) {
			return true
		}
	}
	return len(s.peers) == 0
}

func (m handOver) handle(s *store, c *actor.Context[message]) {
	if len(s.registers.byKey) == 0 {
		m.Reply(handover.Status{Busy: s.saver.open > 0})
		return
	}
	if !s.departure.begun {
		s.departure = departure{begun: true, graceEnds: c.Elapsed() + handover.Grace}
		s.greet(c)
		for _, p := range s.peers {
			s.offer(p, nil)
		}
	}
	behind := false
	for _, p := range s.peers {
		s.flush(c, p, c.Elapsed())
		behind = behind || !p.holdings.caughtUp || p.link.Queued() > 0
	}
	lingers := behind && c.Elapsed() < s.departure.graceEnds
	status := handover.Status{Busy: lingers || s.saver.open > 0, Futile: len(s.peers) == 0}
	if s.hasUnconfirmed() {
		status.Remains = "some of its transactions"
	}
	m.Reply(status)
}
