package main

import (
	"eddy/actor"
	"eddy/internal/perf/peers/savina/suite"
)

// chameneos has creatures meet in pairs at one mall, and change their colours.
func chameneos(sys *actor.System, result actor.Ref[int]) {
	sum := spawnSum(sys, suite.Chameneos, result)
	mall := spawn(sys, "mall", &mall{meetingsLeft: suite.Meetings})
	for i := range suite.Chameneos {
		ref := spawn(sys, numbered("creature", i), &creature{mall: mall, sum: sum, colour: i % 3})
		ref.Send(encounter{kind: opened})
	}
}

// visitor is a creature that has come to the mall.
type visitor struct {
	ref    actor.Ref[encounter]
	colour int
}

// encounter is a message to a creature.
type encounter struct {
	kind    encounterKind
	partner visitor
}

type encounterKind uint8

const (
	opened  encounterKind = iota // the mall has opened
	paired                       // the mall has found a partner
	changed                      // the partner has chosen the new colour of both
	closed                       // there are no more meetings
)

type mall struct {
	meetingsLeft int
	waiting      visitor
	occupied     bool
}

func (m *mall) Receive(_ *actor.Context[visitor], v visitor) {
	switch {
	case m.meetingsLeft == 0:
		v.ref.Send(encounter{kind: closed})
	case !m.occupied:
		m.waiting = v
		m.occupied = true
	default:
		m.meetingsLeft--
		m.occupied = false
		m.waiting.ref.Send(encounter{paired, v})
	}
}

type creature struct {
	mall             actor.Ref[visitor]
	sum              actor.Ref[int]
	colour, meetings int
}

func (a *creature) Receive(c *actor.Context[encounter], m encounter) {
	switch m.kind {
	case paired:
		a.meetings++
		a.colour = suite.Complement(a.colour, m.partner.colour)
		m.partner.ref.Send(encounter{changed, visitor{c.Self(), a.colour}})
	case changed:
		a.meetings++
		a.colour = m.partner.colour
	case closed:
		a.sum.Send(a.meetings)
		return
	}
	a.mall.Send(visitor{c.Self(), a.colour})
}
