package contract

import (
	"math"
	"math/rand/v2"
	"time"
	"weak"

	"eddy/actor"
)

// Some situations are too unlikely to arise by chance, so each program also has a few actors that bring them about. No
// other actor knows their Refs.

// plainSpec returns the settings of a top-level actor that does nothing by itself.
func (r *run) plainSpec(random *rand.Rand) *spec {
	s := r.newSpec(random, nil, maxDepth)
	s.overflow = actor.Reject
	s.oneForAll = false
	s.idler = false
	s.quiet = true
	return s
}

// startTicker adds an actor that receives ticks for a while.
func (r *run) startTicker(d *doer) {
	s := r.newSpec(d.random, nil, 0)
	s.ticker = true
	s.overflow = pick(d.random, actor.Reject, actor.DropNewest, actor.DropOldest, actor.Grow)
	d.spawn(r.sys, s, spawn)

	ticker := actor.SpawnTicker(r.sys, "ticker", d.duration(), message{}, d.peers[len(d.peers)-1].ref)
	ticker.Send(actor.Pace{Every: pick(d.random, shortTime, forever, 0, -1)})
	actor.Spawn(r.sys, "ticker-stopper", func(c *actor.Context[struct{}]) actor.Actor[struct{}] {
		c.After(3*shortTime, struct{}{})
		return actor.Func[struct{}](func(*actor.Context[struct{}], struct{}) { ticker.Stop() })
	})
}

// startFlaky adds an actor whose incarnations fail by themselves, some within the budget's window and some after it.
func (r *run) startFlaky(d *doer) {
	s := r.plainSpec(d.random)
	s.flaky = true
	s.serviceTime = 0
	s.restarts = pick(d.random, 1, 2, 3, math.MaxInt)
	s.window = shortTime / 4
	s.firstBackoff = pick(d.random, 0, shortTime/32, shortTime/16)
	s.maxBackoff = pick(d.random, shortTime/5, shortTime)
	d.spawn(r.sys, s, spawn)
}

// failLater sets the timer that ends an incarnation of the flaky actor.
func (m *member) failLater() {
	delay := pick(m.random, 0, 0, m.spec.window/2, m.spec.window, 2*m.spec.window)
	m.doer(m.random, maxDepth+3, nil, nil).startTimer(item{kind: timer, delay: delay, fails: true})
}

// jam is an actor with the policy Wait that takes no messages, because it is busy or in an endless backoff. Calls fill
// its mailbox, and must all time out. It belongs to one client.
type jam struct {
	peer
	release chan struct{} // ends the actor's first step
}

// jamCalls is enough calls to fill the mailbox of a jam.
const jamCalls = 2*reservedSlots + 1

func (r *run) startJam(d *doer) *jam {
	s := r.plainSpec(d.random)
	s.capacity = 1
	s.overflow = actor.Wait
	s.restarts = 1
	s.window = forever
	s.firstBackoff = 0
	s.maxBackoff = 0

	// The first message either keeps the actor busy, or makes it fail.
	release := make(chan struct{})
	first := item{kind: send, to: s, waits: true, depth: maxDepth, holds: release}
	if d.random.IntN(2) == 0 {
		s.firstBackoff = forever
		s.maxBackoff = forever
		first.holds = nil
		first.fails = true
	}

	d.peers = nil
	d.spawn(r.sys, s, spawn)
	it := d.invoke(first)
	delivery := d.peers[0].ref.Send(message{run: r, item: it})
	d.log(event{kind: returned, item: it, delivery: delivery})
	return &jam{d.peers[0], release}
}

// step is a message that runs itself in the actor.
type step func(*actor.Context[step])

// startTransient adds an actor that lives on, and a short-lived one that is connected with it by watches and a request.
// Nothing may refer to the second one afterwards.
func (r *run) startTransient() {
	construct := func(*actor.Context[step]) actor.Actor[step] {
		return actor.Func[step](func(c *actor.Context[step], m step) { m(c) })
	}
	nothing := func(*actor.Context[step]) {}

	actor.Spawn(r.sys, "anchor", construct).Send(func(c *actor.Context[step]) {
		anchor := c.Self()
		transient := actor.Spawn(c, "transient", construct)
		actor.Watch(c, transient, func(actor.Ended) step { return nothing })
		transient.Send(func(c *actor.Context[step]) {
			r.transient <- weak.Make(c)
			actor.Watch(c, anchor, func(actor.Ended) step { return nothing })
			actor.Ask(c, anchor, forever, func(reply actor.Reply[time.Time]) step {
				return func(c *actor.Context[step]) {
					reply.Keep(c)
					reply.Send(c.Now())
				}
			}, func(actor.Answer[time.Time]) step { return (*actor.Context[step]).Stop })
		})
	})
}
