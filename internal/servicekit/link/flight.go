package link

import (
	"eddy/actor"
	"eddy/internal/actorkit/describe"
)

// FlightCounter is a [Machine] that numbers its items, and counts those in flight for its view and for the trace.
type FlightCounter interface {
	// InFlight returns the number of items that have been sent, and that the peer has not acknowledged.
	InFlight() int
}

// FlightTrace adds the number of items in flight to the facts of one link. The sequence numbers in those facts do not
// reveal it, because a link may skip the items that its peer has, or take items back in order to retransmit them later.
type FlightTrace struct {
	recorded int // the latest number in the trace
}

// tracedContext is the [actor.Context] of the actor that runs a link.
type tracedContext interface {
	Trace(kind actor.RecordKind, what any)
}

// Trace records a fact about the link.
func (t *FlightTrace) Trace(c tracedContext, kind actor.RecordKind, f actor.Fact, link FlightCounter) {
	if f.About == actor.FactHas { // It is about the other direction.
		c.Trace(kind, f)
		return
	}

	t.recorded = link.InFlight()
	c.Trace(kind, describe.LinkFact{About: f.About, Peer: f.Peer, First: f.First, Last: f.Last, InFlight: t.recorded})
}

// EndStep records the number of items in flight, if it has changed since the latest fact.
func (t *FlightTrace) EndStep(c tracedContext, peer string, link FlightCounter) {
	if link.InFlight() != t.recorded {
		t.Trace(c, actor.RecordState, actor.Fact{About: describe.AboutInFlight, Peer: peer}, link)
	}
}
