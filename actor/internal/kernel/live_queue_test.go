package kernel

import "testing"

// busyChannel lets a signal pass through a mailbox around each of the next readings of its channel's length.
type busyChannel struct {
	typed
	queue   liveQueue
	signals int // number of signals that have yet to pass
}

func (c *busyChannel) len() int {
	if c.signals == 0 {
		return c.typed.len()
	}
	c.signals--

	c.queue.Put(Envelope{Signal: PokeSignal})
	length := c.typed.len()
	p, _ := c.typed.poll()
	c.queue.left(p)
	return length
}

func TestPassingSignalsDoNotFillAMailbox(t *testing.T) {
	for signals := 1; signals <= 8; signals++ {
		o := DefaultOptions()
		o.Capacity = 1
		o.Overflow = Reject
		sys := NewSystem("s", NewLive(), nil)
		sys.Observe(nil)
		c := &Cell[int, struct{}]{}
		c.Init(struct{}{}, nil, sys, "a", o)
		a := c.Actor()
		a.typed = &busyChannel{typed: c, queue: liveQueue{a}, signals: signals}

		if got := a.Admit(Envelope{Message: 1}, Sender{}); got != Accepted {
			t.Errorf("an empty mailbox rejects a message while %d signals pass through it", signals)
		}
		if got := a.Admit(Envelope{Message: 2}, Sender{}); got != Rejected {
			t.Errorf("a full mailbox accepts a message after %d signals have passed through it", signals)
		}
	}
}
