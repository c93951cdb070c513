package actor

import "time"

// Pace is the message that controls a ticker. It sets the period, starting now. A period of 0 pauses the ticker.
type Pace struct {
	Every time.Duration

	tick bool // the message is the ticker's own timer
}

// SpawnTicker starts an actor that sends m to each of the given Refs, in order, once per period. The first tick comes
// after one period, and the following ticks at multiples of it. A ticker that falls behind skips ticks. A receiver
// whose mailbox is full misses a tick.
func SpawnTicker[T any](s Scope, name string, every time.Duration, m T, to ...Ref[T]) Ref[Pace] {
	return spawnTicker(s, name, every, func(ticker Scope) {
		for _, to := range to {
			to.SendBy(ticker, m)
		}
	})
}

func spawnTicker(s Scope, name string, every time.Duration, tick func(ticker Scope)) Ref[Pace] {
	return Spawn(s, name, func(c *Context[Pace]) Actor[Pace] {
		t := &ticker{tick: tick}
		t.pace(c, every)
		return t
	}, Capacity(4))
}

type ticker struct {
	every time.Duration
	due   time.Duration
	timer Timer
	tick  func(ticker Scope)
}

func (t *ticker) Receive(c *Context[Pace], p Pace) {
	if !p.tick {
		t.pace(c, p.Every)
		return
	}
	t.tick(c)
	behind := (c.Elapsed() - t.due) / t.every
	t.due += (behind + 1) * t.every
	t.timer = c.After(t.due-c.Elapsed(), Pace{tick: true})
}

func (t *ticker) pace(c *Context[Pace], every time.Duration) {
	t.timer.Cancel()
	t.every = every
	if every > 0 {
		t.due = c.Elapsed() + every
		t.timer = c.After(every, Pace{tick: true})
	}
}
