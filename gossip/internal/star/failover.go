package star

import (
	"slices"
	"time"
)

// failover decides which node is this node's hub.
//
// A hub is suspected when it does not acknowledge in time, or when another node reports that it is silent. Silence
// alone is not enough, because a cluster without new values is silent. The suspected hub is pinged. If no pong arrives,
// all earlier nodes (those with a lower index than this one) are pinged, and the earliest one that replies becomes the
// hub. If none replies, this node becomes its own hub and pings the later nodes, which may not have noticed anything.
// In this way the nodes on each side of a partition agree on the first of them, without a vote.
//
// While its hub is not the first node, a node periodically pings earlier ones, and returns to the first that replies. A
// pong proves that messages pass in both directions, whereas any other message proves only one.
//
//	hubTrusted -> hubPinged   the hub is suspected, or is new
//	hubPinged  -> hubTrusted  the hub replies
//	hubPinged  -> hubSought   the pong is overdue
//	hubSought  -> hubTrusted  the first node replies, or the pongs are overdue and timeout decides
type failover struct {
	self int

	hub           int   // node index of the current hub
	moves         int64 // number of times hub has changed
	state         hubState
	since         time.Duration // when the first pings of this state were sent
	best          int           // lowest index of a node that has replied, or self if none has
	rounds        int           // number of rounds of pings to all nodes with a lower index
	lastHeardAt   time.Duration // when the last message from the hub arrived
	roundTrip     time.Duration // round-trip time of the last ping
	returnPending bool          // timerReturn is set
	lastPinged    int           // the index that nextEarlier last returned
}

type hubState uint8

const (
	hubTrusted hubState = iota
	hubPinged
	hubSought
)

const (
	// suspectWindows is the number of windows without an acknowledgement after which a hub is suspected. A healthy hub
	// acknowledges within 1.5 windows.
	suspectWindows = 2
	// minPongTimeout and maxPongTimeout bound the time that a node waits for a pong.
	minPongTimeout = 500 * time.Millisecond
	maxPongTimeout = 4 * time.Second
	// A node looks for a hub with a lower node index every returnWindows windows, but at most once per
	// minReturnInterval.
	returnWindows     = 4
	minReturnInterval = 2 * time.Second
	// headStart is the delay between pinging node 0, the preferred hub, and pinging a second candidate. If both are
	// reachable, node 0's pong should arrive first, or this node would join one hub after the other and send its values
	// to both.
	headStart = 20 * time.Millisecond
	// maxPingRounds is the number of times that a node pings all nodes with a lower index before it becomes its own
	// hub.
	maxPingRounds = 2
	// settleWindows is the number of windows after a change of hub during which a leaf sends the new hub only the
	// values from its own clients.
	settleWindows = 3
)

// returnInterval is the time between attempts to reach a node that is considered unreachable.
func (c Config) returnInterval() time.Duration { return max(returnWindows*c.Window, minReturnInterval) }

func (f *failover) pongTimeout() time.Duration {
	return min(max(2*f.roundTrip, minPongTimeout), maxPongTimeout)
}

// timeout handles a ping timeout, and returns the new hub if it can choose one. If decided is false, the caller must
// ping all nodes with a lower index.
func (f *failover) timeout(now time.Duration) (hub int, decided bool) {
	switch {
	case f.state == hubPinged:
		f.state, f.since, f.best, f.rounds = hubSought, now, f.self, 0
	case f.best != f.self || f.rounds >= maxPingRounds:
		return f.best, true
	}
	f.rounds++
	return 0, false
}

// pong handles the reply to a ping. If the reply determines the hub, pong returns that hub and true.
func (f *failover) pong(now time.Duration, from int, pinged time.Duration) (hub int, decided bool) {
	f.roundTrip = max(now-pinged, 0)
	current := pinged+time.Microsecond >= f.since // pings carry whole microseconds
	switch {
	case f.state == hubPinged && current && from == f.hub, f.state == hubSought && current && from == 0:
		return from, true
	case f.state == hubSought && current:
		f.best = min(f.best, from)
	case f.state != hubSought && from < f.hub && f.roundTrip <= minReturnInterval+maxPongTimeout:
		return from, true
	}
	return 0, false
}

// nextEarlier returns the next candidate hub, cycling through the node indices from 1 to hub-1.
func (f *failover) nextEarlier() int {
	f.lastPinged = f.lastPinged%(f.hub-1) + 1
	return f.lastPinged
}

func (c *Coordinator) suspectHub() {
	f := &c.failover
	if f.state != hubTrusted || f.hub == c.self {
		return
	}
	f.state, f.since = hubPinged, c.host.Now()
	c.host.SetTimer(timerPong, f.pongTimeout())
	hub := c.member(f.hub)
	c.tell(hub, probeHub{c.snapshot(hub)})
}

// pongsOverdue chooses a hub from the pongs that have arrived, or else pings all nodes with a lower index.
func (c *Coordinator) pongsOverdue() {
	if c.failover.state == hubTrusted {
		return
	}
	if hub, decided := c.failover.timeout(c.host.Now()); decided {
		c.follow(hub)
		return
	}
	for index := range c.self {
		m := c.member(index)
		c.tell(m, seekHub{c.snapshot(m)})
	}
	c.host.SetTimer(timerPong, c.failover.pongTimeout())
}

// follow completes a failover by making the given node this node's hub. That node may be the current hub.
func (c *Coordinator) follow(hub int) {
	f := &c.failover
	f.state = hubTrusted
	before := f.hub
	if hub == before {
		if hub != c.self {
			m := c.member(hub)
			c.tell(m, resumeHub{c.snapshot(m)})
		}
		return
	}
	// If this node was a plain leaf, other leaves with the same history are probably joining the new hub too.
	wasLeaf := before != c.self && !slices.ContainsFunc(c.members, c.isLeaf)
	f.hub = hub
	f.moves++
	for _, m := range c.members {
		if m != nil && m.linked && m.index != hub && m.index != before {
			c.tell(m, hubChanged{c.snapshot(m)})
		}
	}
	if hub == c.self {
		for index := c.self + 1; index < len(c.members); index++ {
			if m := c.member(index); !c.isLeaf(m) {
				c.tell(m, seekHub{c.snapshot(m)})
			}
		}
	} else {
		m := c.member(hub)
		c.tell(m, joinHub{c.snapshot(m), wasLeaf})
		c.suspectHub() // a new hub is suspected until it replies
	}
	if before != c.self {
		m := c.member(before)
		c.tell(m, leaveHub{c.snapshot(m)})
	}
	if hub != 0 && !f.returnPending {
		f.returnPending = true
		c.host.SetTimer(timerReturn, c.config.returnInterval())
	}
	c.wakeWindows()
}

// lookForEarlierHub pings node 0 and, after headStart, another node whose index is lower than the hub's.
func (c *Coordinator) lookForEarlierHub() {
	f := &c.failover
	if f.returnPending = f.hub != 0; !f.returnPending {
		return
	}
	c.host.SetTimer(timerReturn, c.config.returnInterval())
	c.pingEarlier(0, 0)
	if f.hub > 1 {
		c.host.SetTimer(timerSecondChoice, headStart)
	}
	if f.hub != c.self {
		if c.host.Now()-f.lastHeardAt > c.config.returnInterval() {
			c.suspectHub()
		}
		return
	}
	for index := c.self + 1; index < len(c.members); index++ {
		m := c.member(index)
		c.tell(m, inviteLeaf{c.snapshot(m)})
	}
}

// pingSecondChoice pings a candidate hub whose index is between 0 and the current hub's, exclusive.
func (c *Coordinator) pingSecondChoice() {
	if c.failover.hub > 1 {
		c.pingEarlier(c.failover.nextEarlier(), 0)
	}
}

// watchHub checks whether a peer's message indicates that a better hub is reachable, or that the current hub has
// failed.
func (c *Coordinator) watchHub(m *member, b *Body) {
	f := &c.failover
	if m.index == f.hub {
		f.lastHeardAt = c.host.Now()
		if m.hub < m.index { // the hub is a leaf itself, and its own hub may be reachable from here
			c.pingEarlier(m.hub, c.config.returnInterval())
		}
		return
	}
	c.pingEarlier(m.index, f.pongTimeout())
	if c.host.Now()-f.lastHeardAt <= suspectWindows*c.config.Window {
		return
	}
	claimsHub := m.hub == m.index && m.index != 0 && m.index < c.self
	if b.HubSilent != 0 && m.hub == f.hub || claimsHub {
		c.suspectHub()
	}
	if claimsHub && f.state == hubPinged {
		c.pongsOverdue() // the peer cannot reach the hub either, so stop waiting
	}
}

// pingEarlier pings a node if it would be a better hub, unless it was pinged less than minGap ago.
func (c *Coordinator) pingEarlier(index int, minGap time.Duration) {
	if index < c.failover.hub {
		m := c.member(index)
		c.tell(m, pingCandidate{c.snapshot(m), minGap})
	}
}
