package txn

import (
	"slices"
	"time"

	"eddy/actor"
)

// A node that has missed many writes gets offers from all its peers, and each would transfer the same registers. So it
// requests one transfer first, and the others when that has ended. Those contain only what the first peer did not have.

// sourceTimeout is how long the first transfer may make no progress before the next peer is asked as well. So
// several peers are asked if a link needs longer than this for one part.
const sourceTimeout = 3 * time.Second

// turns holds the order in which a store requests transfers.
type turns struct {
	source     *peer   // the peer that was asked last; nil once a transfer has ended
	waiting    []*peer // the peers whose offers wait for that transfer
	progressed bool    // a part of it has arrived since the timer was set
	timer      actor.Timer
}

// timerSource checks the progress of the transfer for which offers wait.
type timerSource struct{}

// requestInTurn requests a transfer from p, now or after the one in progress.
func (s *store) requestInTurn(c *actor.Context[message], p *peer) {
	switch t := &s.turns; {
	case slices.Contains(t.waiting, p):
	case t.source == nil || !t.source.awaiting:
		t.source = p
		s.request(p)
	default:
		t.waiting = append(t.waiting, p)
		if len(t.waiting) == 1 {
			s.watchSource(c)
		}
	}
}

// requestOutOfTurn requests a transfer from p now, if its offer is waiting.
func (s *store) requestOutOfTurn(p *peer) {
	t := &s.turns
	i := slices.Index(t.waiting, p)
	if i < 0 {
		return
	}

	t.waiting = slices.Delete(t.waiting, i, i+1)
	if len(t.waiting) == 0 {
		t.timer.Cancel()
	}
	s.request(p)
}

// watchSource sets the timer that checks whether the current transfer makes progress.
func (s *store) watchSource(c *actor.Context[message]) {
	s.turns.progressed = false
	s.turns.timer = c.After(sourceTimeout, timerSource{})
}

func (timerSource) handle(s *store, c *actor.Context[message]) {
	t := &s.turns
	if len(t.waiting) > 0 && !t.progressed {
		t.source = t.waiting[0]
		t.waiting = t.waiting[1:]
		s.request(t.source)
		s.flushSoon(c)
	}
	if len(t.waiting) > 0 {
		s.watchSource(c)
	}
}

// requestWaiting requests the transfers that have waited for the one that has ended.
func (s *store) requestWaiting() {
	for _, p := range s.turns.waiting {
		s.request(p)
	}
	s.turns.timer.Cancel()
	s.turns = turns{}
}
