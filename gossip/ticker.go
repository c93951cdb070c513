package gossip

import (
	"time"

	"eddy/actor"
)

// ticks is the store's handle on a ticker actor, which is spawned when it is first needed. The store requests one tick
// at a time, so an idle node receives none.
type ticks struct {
	name    string  // name of the ticker
	message message // what the ticker sends
	ticker  actor.Ref[actor.Pace]
	started time.Duration // when the ticker was spawned
	pending bool          // a tick has been requested; the store clears this when the tick arrives
}

// after requests a tick after a delay, unless one is pending.
func (t *ticks) after(c *actor.Context[message], delay time.Duration) {
	if t.pending {
		return
	}
	if t.ticker.IsZero() {
		t.ticker, t.started = actor.SpawnTicker(c, t.name, 0, t.message, c.Self()), c.Elapsed()
	}
	t.pending = true
	t.ticker.Send(actor.Pace{Every: delay, Once: true})
}

// next requests a tick at the end of the current interval. Intervals keep their phase, which the neighbours rely on.
func (t *ticks) next(c *actor.Context[message], interval time.Duration) {
	switch {
	case t.pending:
	case t.ticker.IsZero():
		t.after(c, interval)
	default:
		t.after(c, interval-(c.Elapsed()-t.started)%interval)
	}
}
