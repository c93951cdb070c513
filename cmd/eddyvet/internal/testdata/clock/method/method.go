package method

import (
	"time"

	"eddy/actor"
)

type timed struct {
	self actor.Self[timed]
	last time.Time
}

type plain struct{ last time.Time }

func (t *timed) stamp(to actor.Ref[actor.Method[plain]]) {
	t.last = time.Now() // want `in timed.stamp`
	to.Send(actor.Tick(func(p *plain) {
		p.last = time.Now() // want `in func in timed.stamp`
	}))
}

func (p *plain) tick() {
	p.last = time.Now() // want `in plain.tick`
}

func (p *plain) unused() { p.last = time.Now() }

var _, _ = actor.To((*timed).stamp), actor.Tick((*plain).tick)
