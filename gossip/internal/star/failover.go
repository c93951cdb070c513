package star

import (
	"slices"
	"time"
)

// failover decides which node is this node's hub.
//
// A hub is suspected when it does not acknowledge in time, or when another node reports that it is silent. Silence
// alone is not enough, because a cluster without new values is silent. The suspected hub is pinged. If no pong arrives,
// all earlier nodes are pinged, and the first of those that reply, in the order of nodes, becomes the hub. If none
// replies, this node becomes its own hub and pings the later nodes, which may not have noticed anything. In this way
// the nodes on each side of a partition agree on the first of them, without a vote.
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

	hub           int   // index of the current hub in the order of nodes
	moves         int64 // how often hub has changed
	state         hubState
	since         time.Duration // when the first pings of this state were sent
	best          int           // the earliest node that has replied, or else self
	rounds        int           // how often all earlier nodes have been pinged
	lastHeardAt   time.Duration // when the last message from the hub arrived
	roundTrip     time.Duration // round-trip time of the last ping
	returnPending bool          // timerReturn is set
	lastPinged    int           // the node between the first one and the hub that was pinged last
}

type hubState uint8

const (
	hubTrusted hubState = iota
	hubPinged
	hubSought
)

const (
	// suspectWindows is the number of windows without an acknowledgement after which a hub is suspected. A hub
	// acknowledges within one and a half.
	suspectWindows = 2
	// minPongTimeout and maxPongTimeout bound the time that a node waits for a pong.
	minPongTimeout = 500 * time.Millisecond
	maxPongTimeout = 4 * time.Second
	// A node looks for an earlier hub every returnWindows windows, but at most once per minReturnInterval.
	returnWindows     = 4
	minReturnInterval = 2 * time.Second
	// headStart is how long the first node is pinged before another earlier one. If both are reachable, the first
	// node's pong should arrive first, or this node would join one hub after the other and send its values to both.
	headStart = 20 * time.Millisecond
	// maxPingRounds is how often a node pings all earlier nodes before it becomes its own hub.
	maxPingRounds = 2
	// settleWindows is the number of windows in which a new hub gets from each leaf only that leaf's own values.
	settleWindows = 3
)

// returnInterval is the time between attempts to reach a node that is considered unreachable.
func (c Config) returnInterval() time.Duration { return max(returnWindows*c.Window, minReturnInterval) }

func (f *failover) pongTimeout() time.Duration {
	return min(max(2*f.roundTrip, minPongTimeout), maxPongTimeout)
}

// timeout is called when pongs are overdue. Unless it decides on a hub, the caller pings all earlier nodes.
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

// pong handles the reply to a ping, which may decide on a hub.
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

// nextEarlier returns the nodes between the first one and the hub in turn.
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

// pongsOverdue chooses a hub from the pongs that have arrived, or pings all earlier nodes.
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

// follow ends the suspicion, and makes a node the hub or confirms it.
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

// lookForEarlierHub pings the first node, and after headStart one of the others that precede the hub.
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

// pingSecondChoice pings one of the nodes between the first one and the hub.
func (c *Coordinator) pingSecondChoice() {
	if c.failover.hub > 1 {
		c.pingEarlier(c.failover.nextEarlier(), 0)
	}
}

// watchHub looks in a peer's message for signs of a better hub, or of a failed one.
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
		c.pongsOverdue() // the hub did not reply to that node either
	}
}

// pingEarlier pings a node if it would be a better hub, unless it was pinged less than minGap ago.
func (c *Coordinator) pingEarlier(index int, minGap time.Duration) {
	if index < c.failover.hub {
		m := c.member(index)
		c.tell(m, pingCandidate{c.snapshot(m), minGap})
	}
}
