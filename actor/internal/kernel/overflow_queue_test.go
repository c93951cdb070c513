package kernel

import (
	"slices"
	"testing"
)

// messageChannel is the part of a typed channel that an overflow queue uses.
type messageChannel struct {
	typed
	entries chan Envelope
}

func (c messageChannel) len() int { return len(c.entries) }

func (c messageChannel) offer(p Envelope) bool {
	c.entries <- p
	return true
}

// A sender has seen an unused overflow queue, and puts its message into the channel only after the marker. Its next
// message goes to the overflow queue, and must not overtake the first.
func TestSpillwayDoesNotOvertakeOneMessageBehindTheMarker(t *testing.T) {
	channel := messageChannel{entries: make(chan Envelope, 8)}
	a := &Actor{typed: channel}
	a.id.sys = &System{}
	a.box.held = newCounter()
	q := liveQueue{a}
	s := newOverflowQueue(q)

	s.intake <- Envelope{Message: "second"}
	a.box.held.increment()
	s.atMarker = true
	channel.offer(Envelope{Message: "first"})

	b := <-s.store
	s.takeBatch(b)

	const restarting = false
	var order []any
	for p, found := s.front.Pop(restarting); found; p, found = s.front.Pop(restarting) {
		order = append(order, p.Message)
	}
	order = append(order, (<-channel.entries).Message)
	if want := []any{"first"}; !slices.Equal(order, want) {
		t.Fatalf("the actor gets %v, want %v", order, want)
	}
	if next := <-channel.entries; next.Signal != markerSignal {
		t.Errorf("the next entry is %+v, want another marker", next)
	}
}
