package txn

import (
	"time"

	"eddy/actor"
	"eddy/internal/servicekit/link"
)

// A node may be lost after only some of its peers have received a transaction. Each frame therefore confirms the time
// up to which all peers have acknowledged the transactions of its sender. A node that gets no confirmation for a
// transaction offers it to the other nodes itself. While all links work, no such offers are sent.

// confirmDelay is how long a confirmation waits to be piggybacked on another message.
const confirmDelay = 1500 * time.Millisecond

// relay tracks the confirmations that a store sends and awaits.
type relay struct {
	delivered  int64    // all peers have acknowledged this incarnation's transactions up to this time
	announcing bool     // timerConfirm is set
	recent     versions // unconfirmed transactions that have arrived since the timer was set
	overdue    versions // unconfirmed transactions that are offered when the timer fires; nil if it is not set
	confirmed  bool     // some transactions were confirmed, and therefore not offered
}

type (
	timerRelay   struct{}                  // confirmations are overdue
	timerConfirm struct{ delivered int64 } // every peer should have been sent this confirmation by now
)

// note returns the value of [link.Frame.Note]. It must be negative, because a peer of the release 8b367bfe would
// otherwise speak another protocol with this node.
func (r *relay) note() int64 { return -1 - r.delivered }

// confirm handles the confirmation in a frame, and confirms the transactions that all peers have now acknowledged.
func (s *store) confirm(c *actor.Context[message], frame *link.Frame) {
	for _, v := range []versions{s.relay.recent, s.relay.overdue} {
		if at, found := v[frame.From]; found && at <= -1-frame.Note {
			delete(v, frame.From)
			s.relay.confirmed = true
		}
	}

	delivered := s.have[s.incarnation]
	for _, p := range s.peers {
		delivered = min(delivered, p.link.Reached())
	}
	if delivered > s.relay.delivered && len(s.peers) > 1 {
		s.relay.delivered = delivered
		s.announceLater(c)
	}
}

func (s *store) announceLater(c *actor.Context[message]) {
	if !s.relay.announcing {
		s.relay.announcing = true
		c.After(confirmDelay, timerConfirm{s.relay.delivered})
	}
}

func (t timerConfirm) handle(s *store, c *actor.Context[message]) {
	s.relay.announcing = false
	for _, p := range s.peers {
		if p.confirmed < t.delivered {
			p.link.Announce(c.Elapsed())
		}
	}
	if t.delivered < s.relay.delivered {
		s.announceLater(c)
	}
	s.watchLinks(c)
}

// awaitConfirmation records that the transactions of a vector have arrived from a peer.
func (s *store) awaitConfirmation(c *actor.Context[message], have []int64) {
	if len(s.peers) == 1 {
		return
	}

	s.relay.recent.merge(have...)
	if s.relay.overdue == nil {
		s.setRelayTimer(c)
	}
}

func (s *store) setRelayTimer(c *actor.Context[message]) {
	s.relay.overdue = s.relay.recent
	s.relay.recent = versions{}
	c.After(2*confirmDelay+s.config.Retry, timerRelay{})
}

func (timerRelay) handle(s *store, c *actor.Context[message]) {
	if len(s.relay.overdue) > 0 {
		for _, p := range s.peers {
			s.offer(p, s.relay.overdue)
		}
		s.flushSoon(c)
	}

	s.relay.overdue = nil
	if len(s.relay.recent) > 0 {
		s.setRelayTimer(c)
	}
}
