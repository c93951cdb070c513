package network

import (
	"slices"
	"time"

	"eddy/internal/actorkit/eventqueue"
	"eddy/internal/base/saturate"
	"eddy/trace"
)

// The methods below implement actions. Unlike faults, which affect future
// messages, Drop and Delay affect messages that are already in flight.

// Drop discards all copies of a message in flight, and reports whether there
// were any.
func (n *Network) Drop(id int64) bool {
	e, found := n.takeOut(id)
	for _, m := range found {
		n.lose(m, trace.LostOnTheWay)
	}
	return e != nil
}

// Delay delays all copies of a message in flight, and reports whether there
// were any.
func (n *Network) Delay(id int64, by time.Duration) bool {
	e, found := n.takeOut(id)
	for _, m := range found {
		m.Due = saturate.Add(max(m.Due, n.clock.Now()), by)
		e.push(m)
	}
	if e != nil {
		e.arm()
	}
	return e != nil
}

// takeOut removes all copies of a message from its receiver's queue, and
// returns the receiver and the copies. The receiver is nil if there are none.
// Its callback stays scheduled and will find either another message or an empty
// queue.
func (n *Network) takeOut(id int64) (receiver *endpoint, found []*Message) {
	for _, e := range n.endpoints {
		if e.holding && e.held.ID == id {
			e.holding = false
			receiver = e
			found = append(found, e.held)
		}

		isCopy := func(q eventqueue.Event[*Message]) bool { return q.Value.ID == id }
		if !slices.ContainsFunc(e.queue, isCopy) {
			continue
		}
		receiver = e
		eventqueue.DeleteFunc(&e.queue, func(q eventqueue.Event[*Message]) bool {
			if isCopy(q) {
				found = append(found, q.Value)
			}
			return isCopy(q)
		})
	}
	return receiver, found
}

// Mend lets dest receive messages from src again.
func (n *Network) Mend(dest, src string) {
	if to := n.endpoints[dest]; to != nil && to.cut[src] {
		delete(to.cut, src)
		n.cuts--
		n.changes++
	}
}

// Latency returns the latency of messages between servers.
func (n *Network) Latency() Latency { return n.config.Latency }

// SetLatency changes the latency of future messages.
func (n *Network) SetLatency(l Latency) { n.config.Latency = l }
