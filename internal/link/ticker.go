package link

import (
	"reflect"
	"time"

	"eddy/actor"
)

// Ticker is the owner's side of a ticker actor, which keeps the schedule of a service's batches. The owner requests one
// tick at a time, and the tick is the reply. So a full mailbox cannot drop a tick or let clients starve it, which it
// can with [actor.SpawnTicker], and a service with nothing to send causes no ticks.
type Ticker[M any] struct {
	c       *actor.Context[M]
	name    string
	tick    M
	ref     actor.Ref[tickerMessage] // zero until the first request
	waiting bool                     // a tick has been requested
}

// NewTicker returns a Ticker that sends tick to the calling actor. The ticker actor becomes a child with the given name
// when the first tick is requested.
func NewTicker[M any](c *actor.Context[M], name string, tick M) *Ticker[M] {
	return &Ticker[M]{c: c, name: name, tick: tick}
}

// Next requests the tick at the end of the current interval. Intervals follow each other without drift, and those that
// were missed are skipped. Like the other methods, Next does nothing while a tick is pending.
func (t *Ticker[M]) Next(interval time.Duration) { t.request(nextInterval(interval)) }

// Soon requests a tick immediately, or one window after the previous tick if that is later.
func (t *Ticker[M]) Soon(window time.Duration) { t.request(nextWindow(window)) }

// At requests a tick at a time of [actor.Context.Elapsed].
func (t *Ticker[M]) At(at time.Duration) { t.request(nextDeadline(at)) }

func (t *Ticker[M]) request(rule tickRule) {
	if t.waiting {
		return
	}
	if t.ref.IsZero() {
		t.ref = actor.Spawn(t.c, t.name, newTickerActor, actor.Capacity(1), actor.Restarts(0, 0))
	}
	t.waiting = true
	actor.Ask(t.c, t.ref, noTimeout, func(reply actor.Reply[struct{}]) tickerMessage {
		return tickerMessage{rule, reply}
	}, func(actor.Answer[struct{}]) M {
		t.waiting = false
		return t.tick
	})
}

// tickRule chooses the time of the next tick.
type tickRule interface {
	// due returns that time. If ticked is false, there has been no tick yet, and last is meaningless.
	due(now, last time.Duration, ticked bool) time.Duration
}

type (
	nextInterval time.Duration
	nextWindow   time.Duration
	nextDeadline time.Duration
)

func (r nextInterval) due(now, last time.Duration, ticked bool) time.Duration {
	interval := time.Duration(r)
	if !ticked {
		return now + interval
	}
	return now + interval - (now-last)%interval
}

func (r nextWindow) due(now, last time.Duration, ticked bool) time.Duration {
	if !ticked {
		return now
	}
	return max(now, last+time.Duration(r))
}

func (r nextDeadline) due(now, _ time.Duration, _ bool) time.Duration {
	return max(now, time.Duration(r))
}

// tickerMessage is a request for a tick or, without a rule, the ticker's own timer.
type tickerMessage struct {
	rule  tickRule              `eddy:"-"`
	reply actor.Reply[struct{}] `eddy:"-"`
}

// MessageType implements [actor.MessageTyper].
func (m tickerMessage) MessageType() string {
	if m.rule == nil {
		return "link.timerTick"
	}
	return reflect.TypeOf(m.rule).String()
}

type tickerActor struct {
	last   time.Duration // when the latest tick was or is due
	ticked bool
	reply  actor.Reply[struct{}] // delivers the pending tick
}

func newTickerActor(*actor.Context[tickerMessage]) actor.Actor[tickerMessage] { return &tickerActor{} }

func (t *tickerActor) Receive(c *actor.Context[tickerMessage], m tickerMessage) {
	if m.rule != nil {
		now := c.Elapsed()
		t.last, t.ticked, t.reply = m.rule.due(now, t.last, t.ticked), true, m.reply
		if t.last > now {
			c.After(t.last-now, tickerMessage{})
			return
		}
	}
	t.reply.Send(struct{}{})
	t.reply = actor.Reply[struct{}]{}
}
