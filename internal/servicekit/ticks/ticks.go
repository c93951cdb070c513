// Package ticks lets an actor request one tick at a time from a ticker, so that an idle actor receives none. The
// services use it to end their batch intervals. It also protects all their tickers from the actor setting interval.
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
// name. flag is as for [Fixed].
func New[M any](c *actor.Context[M], name, flag string, tick M) *Ticker {
	spawn := func() pacer { return actor.SpawnTicker(Fixed(c, flag), name, 0, tick, c.Self()) }
	return &Ticker{clock: c, spawn: spawn}
}

// Fixed returns a scope for [actor.SpawnTicker] in which --actor cannot set the interval. The error for an attempt
// names flag, the service's own flag for that purpose.
func Fixed(s actor.Scope, flag string) actor.Scope { return fixedScope{s, flag} }

type fixedScope struct {
	actor.Scope
	flag string
}

// WhyIntervalIsFixed is the method that [actor.SpawnTicker] looks for.
func (s fixedScope) WhyIntervalIsFixed() string { return "use the service's flag " + s.flag }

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
