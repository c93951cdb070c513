package network

import (
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/actorkit/eventqueue"
	"eddy/trace"
)

// endpoint receives the messages addressed to one id. It consists of a queue
// ordered by due time and a loop that delivers from that queue.
type endpoint struct {
	network *Network
	id      string
	client  bool
	receive Receiver
	step    func() // takeInTurn or takeWhenDue, bound once so that arming allocates nothing

	queue   eventqueue.Queue[*Message]
	listens bool
	removed bool
	cut     map[string]bool   // sources whose messages are dropped
	down    bool              // whether this is a node that has been killed
	admits  string            // the only client whose messages are delivered while it is down
	hasInit bool              // whether that client has reached the node
	hasSent bool              // whether the node has sent a message since then, after which servers can reach it too
	used    map[string]moment // latest use of the link from each source; see count

	busyUntil map[string]time.Duration // when the link from each source has transmitted its queue; see transmit
	postponed map[string]time.Duration // when the last postponed message from each source is due; see postpone
	falls     int                      // number of times that the node has gone down

	armed    bool          // whether a callback is scheduled
	armedFor time.Duration // time of that callback
	holding  bool          // whether held contains a dequeued message that is not yet due
	held     *Message
}

func newEndpoint(n *Network, id string, receive Receiver) *endpoint {
	e := &endpoint{network: n, id: id, client: wire.IsClient(id), receive: receive, listens: true}
	e.step = e.takeInTurn
	if n.config.IdealDelivery {
		e.step = e.takeWhenDue
	}
	return e
}

// push queues a message until it is due. Messages that are due at the same time
// are delivered in the order in which they were sent.
func (e *endpoint) push(m *Message) {
	eventqueue.Push(&e.queue, eventqueue.Event[*Message]{At: m.Due, Order: uint64(m.ID), Value: m})
}

// arm schedules the next run of the delivery loop if the queue is not empty.
// Send never delivers directly, because two nodes without latency would then
// call each other recursively.
func (e *endpoint) arm() {
	if e.removed || !e.listens || len(e.queue) == 0 {
		return
	}

	at := e.network.clock.Now()
	if e.network.config.IdealDelivery {
		at = max(at, e.queue[0].At)
		if e.armed && e.armedFor <= at {
			return
		}
	} else if e.armed {
		return
	}

	e.armed = true
	e.armedFor = at
	e.network.clock.At(at, e.step)
}

// takeInTurn models the loop of Maelstrom's receiving thread: it delivers the
// held message, takes the next one and waits until that one is due.
//
// The endpoint stays armed while the loop runs, so that a receiver that sends to itself does not start a second loop. A
// callback from before the receiver went down is ignored.
func (e *endpoint) takeInTurn() {
	if e.removed || !e.armed || e.network.clock.Now() < e.armedFor {
		return
	}

	if e.holding {
		e.holding = false
		e.deliver(e.held)
	}

	for e.listens && !e.removed && len(e.queue) > 0 {
		m := eventqueue.Pop(&e.queue).Value
		if e.drops(m) {
			continue
		}
		if wait := m.waitFrom(e.network.clock.Now()); wait > 0 {
			e.held = m
			e.holding = true
			e.armedFor = e.network.clock.Now() + wait
			e.network.clock.At(e.armedFor, e.step)
			return
		}
		e.deliver(m)
	}
	e.armed = false
}

// takeWhenDue is the loop for ideal delivery: it delivers every message that is
// due and schedules a callback for the next one. If a new message is due
// earlier, the previously scheduled callback becomes redundant and does
// nothing.
func (e *endpoint) takeWhenDue() {
	if !e.armed || e.network.clock.Now() < e.armedFor {
		return
	}

	e.armed = false
	for e.listens && !e.removed && len(e.queue) > 0 && e.queue[0].At <= e.network.clock.Now() {
		m := eventqueue.Pop(&e.queue).Value
		if m.jitter > 0 {
			e.postpone(m)
		} else if !e.drops(m) {
			e.deliver(m)
		}
	}
	e.arm()
}

// postpone queues a message again until its jitter has passed, and the previous message of its link has arrived. It is
// called when the message is due rather than when it is sent, so that latencies and faults can still reorder a link.
func (e *endpoint) postpone(m *Message) {
	if e.postponed == nil {
		e.postponed = make(map[string]time.Duration)
	}
	m.Due = max(m.Due+m.jitter, e.postponed[m.Src])
	m.jitter = 0
	e.postponed[m.Src] = m.Due
	e.push(m)
}

// drops reports whether the message is lost because of a partition or because the node is down. The loop calls it when
// it takes the message.
func (e *endpoint) drops(m *Message) bool {
	switch {
	case e.excludes(m.Src):
		e.network.lose(m, trace.LostWithNode)
		return true
	case e.network.Spares():
	case e.cut[m.Src], e.network.division != nil && !m.InvolvesClient() && e.network.division(e.id, m.Src):
		e.network.lose(m, trace.LostInPartition)
		return true
	}
	return false
}

// excludes reports whether the node is down for a source; see [Network.Admit].
func (e *endpoint) excludes(src string) bool {
	return e.down && src != e.admits && (!e.hasSent || wire.IsClient(src))
}

// setDown sets whether the node is down, and forgets the progress of any earlier restart.
func (e *endpoint) setDown(down bool) {
	e.down = down
	e.admits = ""
	e.hasInit = false
	e.hasSent = false
}

// fall marks the endpoint as down and drops the messages in flight to it.
func (e *endpoint) fall() {
	e.setDown(true)
	e.falls++
	clear(e.busyUntil)
	clear(e.postponed)

	if e.holding {
		e.holding = false
		e.network.lose(e.held, trace.LostWithNode)
	}
	for len(e.queue) > 0 {
		m := eventqueue.Pop(&e.queue).Value
		e.network.lose(m, trace.LostWithNode)
	}
	e.armed = false
}

// deliver passes a message to the receiver, with the time at which it should have arrived. A real clock calls back
// late, so that time may be earlier than now.
func (e *endpoint) deliver(m *Message) {
	client := m.InvolvesClient()
	if e.down && m.Src == e.admits {
		e.hasInit = true
	}

	e.network.stats.received(client)
	e.network.journal.Received(e.network.clock.Now(), m)
	e.receive(m, max(e.armedFor, m.Due))
	if client && e.network.config.Recycle {
		e.network.recycle(m)
	}
}

// waitFrom returns how long a receiver that has taken the message waits for it. A real machine wakes up late enough to
// make up for Maelstrom's rounding, so a wait with jitter is not rounded: a timeout of exactly one round trip expires.
// The jitter of an overdue message has passed in the queue, so jitter does not limit the throughput.
func (m *Message) waitFrom(now time.Duration) time.Duration {
	if m.jitter > 0 {
		return m.Due + m.jitter - now
	}
	return wholeMilliseconds(m.Due - now)
}

// wholeMilliseconds returns how long to wait for a message due in d. Maelstrom rounds the wait down to whole
// milliseconds. Some time passes between taking the message and reading the clock, so it waits 99 ms for a latency of
// 100 ms.
func wholeMilliseconds(d time.Duration) time.Duration {
	if d <= 0 {
		return 0
	}
	return (d - 1).Truncate(time.Millisecond)
}
