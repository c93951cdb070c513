package txn

import (
	"time"

	"eddy/actor"
	"eddy/internal/servicekit/link"
	"eddy/internal/servicekit/ticks"
)

// schedule decides when a store sends to its peers: to all together, and at most once per interval. After an idle
// period, new writes are sent immediately.
type schedule struct {
	ticker     *ticks.Ticker
	nextWindow time.Duration // the earliest time for the next tick
	linkTimer  actor.Timer   // delivers timerLinks
}

// flushSoon requests a tick for the end of the current window.
func (s *store) flushSoon(c *actor.Context[message]) {
	if w := &s.schedule; !w.ticker.Pending() && len(s.peers) > 0 {
		w.ticker.After(w.nextWindow - c.Elapsed())
	}
}

// watchLinks sets timerLinks for the earliest time at which a link has a message due.
func (s *store) watchLinks(c *actor.Context[message]) {
	s.schedule.linkTimer.Cancel()
	if s.schedule.ticker.Pending() {
		return
	}

	now := c.Elapsed()
	first := now
	found := false
	for _, p := range s.peers {
		at, wanted := p.link.Next(now)
		if wanted && (!found || at < first) {
			first = at
			found = true
		}
	}

	if found {
		s.schedule.linkTimer = c.After(first-now, timerLinks{})
	}
}

func (timerLinks) handle(s *store, c *actor.Context[message]) { s.flushSoon(c) }

// sendDue ends a window by sending the messages that are due.
func (s *store) sendDue(c *actor.Context[message]) {
	s.schedule.ticker.Done()
	now := c.Elapsed()
	for _, p := range s.peers {
		if s.flush(c, p, now) {
			s.schedule.nextWindow = now + s.config.Interval
		}
	}
	s.watchLinks(c)
}

// flush sends the messages that are due for a peer, and reports whether there were any.
func (s *store) flush(c *actor.Context[message], p *peer, now time.Duration) (sent bool) {
	if s.departure.ledger.Begun() && p.link.Queued() > 0 {
		p.link.StartHandshake() // The peer acknowledges a hello immediately.
	}

	p.link.FlushTraced(now, peerTracer{c, p}, func(o link.Outgoing) {
		o.Note = s.relay.note()
		p.confirmed = s.relay.delivered
		if s.departure.ledger.Begun() {
			o.Every = stoppingEvery
		}
		s.node.Send(p.id, replicateType, o)
		sent = true
	})
	p.flight.EndStep(c, p.id, p.link)
	return sent
}

// peerTracer is the [link.Tracer] of the link to one peer.
type peerTracer struct {
	c    *actor.Context[message]
	peer *peer
}

func (t peerTracer) Trace(kind actor.RecordKind, fact actor.Fact) {
	fact.Peer = t.peer.id
	t.peer.flight.Trace(t.c, kind, fact, t.peer.link)
}
