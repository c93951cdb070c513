// Package ticks lets an actor request one tick at a time from a ticker, so that an idle actor receives none. The
// services use it to end their batch intervals.
package ticks

import (
	"time"

	"eddy/actor"
)

// Ticker is an actor's handle on a ticker actor, which is spawned when it is first needed. Only that actor may use it.
//
// Its fields hide the generic types, whose methods every importer would otherwise compile again.
type Ticker struct {
	clock   interface{ Elapsed() time.Duration } `eddy:"-"`
	spawn   func() pacer                         `eddy:"-"`
	ticker  pacer                                `eddy:"-"` // nil until the ticker is spawned
	started time.Duration                        // when Next spawned the ticker
	pending bool
}

type pacer interface {
	Send(actor.Pace) actor.Delivery
}

// New returns a Ticker that sends the message tick to the actor of c. The ticker is that actor's child, with the given
// name.
func New[M any](c *actor.Context[M], name string, tick M) *Ticker {
	return &Ticker{clock: c, spawn: func() pacer { return actor.SpawnTicker(c, name, 0, tick, c.Self()) }}
}

// Start spawns the ticker unless it is running. It requests no tick.
func (t *Ticker) Start() {
	if t.ticker == nil {
		t.ticker = t.spawn()
	}
}

// After requests a tick after a delay, unless one is pending.
func (t *Ticker) After(delay time.Duration) {
	if !t.pending {
		t.Start()
		t.pending = true
		t.ticker.Send(actor.Pace{Every: delay, Once: true})
	}
}

// Next requests a tick at the end of the current interval, unless one is pending. The first call starts the ticker and
// the first interval, and later intervals keep that phase.
func (t *Ticker) Next(interval time.Duration) {
	switch {
	case t.pending:
	case t.ticker == nil:
		t.started = t.clock.Elapsed()
		t.After(interval)
	default:
		t.After(interval - (t.clock.Elapsed()-t.started)%interval)
	}
}

// Hurry makes a pending tick arrive immediately.
func (t *Ticker) Hurry() {
	if t.pending {
		t.ticker.Send(actor.Pace{Once: true})
	}
}

// Pending reports whether a tick has been requested, and [Ticker.Done] has not been called since.
func (t *Ticker) Pending() bool { return t.pending }

// Done allows the next request. The actor must call it when it handles a tick.
func (t *Ticker) Done() { t.pending = false }
