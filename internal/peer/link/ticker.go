package link

import (
	"math"
	"reflect"
	"time"

	"eddy/actor"
)

// Ticker is the owner's side of a ticker actor, which schedules a service's batches. The owner requests one tick at a
// time, and the tick is the reply. Unlike with [actor.SpawnTicker], a tick therefore cannot be dropped by a full
// mailbox or starved by client requests, and an idle service receives no ticks.
type Ticker[M any] struct {
	c       *actor.Context[M]
	name    string                   // name of the ticker actor
	tick    M                        // the message that the owner receives for each tick
	onTick  func()                   // if not nil, it is called for each tick instead
	ref     actor.Ref[tickerMessage] // the ticker actor; zero until the first tick is requested
	pending bool                     // a tick has been requested
}

// NewTicker returns a Ticker that sends tick to the calling actor. The ticker actor is spawned as a child with the
// given name when the first tick is requested.
func NewTicker[M any](c *actor.Context[M], name string, tick M) *Ticker[M] {
	return &Ticker[M]{c: c, name: name, tick: tick}
}

// Next requests the tick at the end of the current interval. Intervals follow each other without drift, and those that
// were missed are skipped. Like the other methods, Next does nothing while a tick is pending.
func (t *Ticker[M]) Next(interval time.Duration) { t.request(nextInterval(interval)) }

// Soon requests a tick immediately, or one window after the previous tick if that is later.
func (t *Ticker[M]) Soon(window time.Duration) { t.request(nextWindow(window)) }

// At requests a tick at the given time, as measured by [actor.Context.Elapsed].
func (t *Ticker[M]) At(at time.Duration) { t.request(nextDeadline(at)) }

// noDeadline is the timeout of a request for a tick or for reports. A node whose input has ended waits for open
// requests, but not for those without a deadline.
const noDeadline = math.MaxInt64

// request requests one tick at the time that schedule chooses, unless a tick is pending.
func (t *Ticker[M]) request(schedule tickSchedule) {
	if t.pending {
		return
	}
	if t.ref.IsZero() {
		t.ref = actor.Spawn(t.c, t.name, newTickerActor, actor.Capacity(1), actor.Restarts(0, 0))
	}
	t.pending = true
	ask := func(reply actor.Reply[struct{}]) tickerMessage { return tickerMessage{schedule, reply} }
	if t.onTick != nil {
		actor.AskFor(t.c, t.ref, noDeadline, ask, func(actor.Answer[struct{}]) {
			t.pending = false
			t.onTick()
		})
		return
	}
	actor.Ask(t.c, t.ref, noDeadline, ask, func(actor.Answer[struct{}]) M {
		t.pending = false
		return t.tick
	})
}

// tickSchedule chooses the time of the next tick.
type tickSchedule interface {
	// due returns the time of the next tick. If ticked is false, there has been no tick yet, and last is meaningless.
	due(now, last time.Duration, ticked bool) time.Duration
}

type (
	nextInterval time.Duration // ticks at the end of the current interval; see [Ticker.Next]
	nextWindow   time.Duration // ticks at least this long after the previous tick; see [Ticker.Soon]
	nextDeadline time.Duration // ticks at this time; see [Ticker.At]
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

// tickerMessage is the message type of the ticker actor. It is a request for a tick or, if schedule is nil, a
// notification that the actor's timer has fired.
type tickerMessage struct {
	schedule tickSchedule          `eddy:"-"` // nil for the ticker's own timer message
	reply    actor.Reply[struct{}] `eddy:"-"`
}

// MessageType implements [actor.MessageTyper].
func (m tickerMessage) MessageType() string {
	if m.schedule == nil {
		return "link.timerTick"
	}
	return reflect.TypeOf(m.schedule).String()
}

// tickerActor replies to each request for a tick when the tick is due.
type tickerActor struct {
	last   time.Duration         // due time of the most recently scheduled tick
	ticked bool                  // a tick has been scheduled before, so last is valid
	reply  actor.Reply[struct{}] // delivers the pending tick
}

func newTickerActor(*actor.Context[tickerMessage]) actor.Actor[tickerMessage] { return &tickerActor{} }

func (t *tickerActor) Receive(c *actor.Context[tickerMessage], m tickerMessage) {
	if m.schedule != nil {
		now := c.Elapsed()
		t.last, t.ticked, t.reply = m.schedule.due(now, t.last, t.ticked), true, m.reply
		if t.last > now {
			c.After(t.last-now, tickerMessage{})
			return
		}
	}
	t.reply.Send(struct{}{})
	t.reply = actor.Reply[struct{}]{}
}
