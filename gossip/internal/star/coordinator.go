package star

import (
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/gossip/set"
)

// Config holds the timing and the limits of a node. Package paced documents the fields.
type Config struct {
	Window        time.Duration
	LatencyTarget time.Duration
	AckDelay      time.Duration
	Retry         time.Duration
	BatchBytes    int
	SkipRetries   bool
}

// IncarnationMax is the largest incarnation number, the random ID that a node chooses at each start. The limit keeps
// messages short, because each carries two such numbers.
const IncarnationMax = 1 << 40

// Host is the environment of a [Coordinator]. Peers are identified by their index in the cluster's node list.
type Host interface {
	Now() time.Duration
	// Tell sends a command to the link to a peer. If there is no such link yet, the host first creates one with
	// [Coordinator.LinkConfig].
	Tell(peer int, command Command)
	// SetTimer calls [Coordinator.Expire] after a delay. It replaces a pending timer of the same kind.
	SetTimer(t Timer, after time.Duration)
	// Learned is called for each value that is new to the set.
	Learned(value []byte)
}

// Timer identifies a timer of a [Coordinator].
type Timer string

// The timers of a coordinator.
const (
	TimerWindow       Timer = "Window"       // the current window closes
	timerForward      Timer = "ForwardLate"  // values that just missed the last window are forwarded
	timerPong         Timer = "Pong"         // the pings to candidate hubs have timed out
	timerReturn       Timer = "EarlierHub"   // look again for a hub with a lower node index
	timerSecondChoice Timer = "SecondChoice" // ping a second candidate hub, headStart after node 0
)

// Coordinator is the state machine that owns a node's values and decides which node is the hub. It knows nothing about
// acknowledgements, which belong to the links.
type Coordinator struct {
	host        Host
	config      Config
	self        int
	incarnation int64
	lastSeq     int64 // sequence number of the last value added by a client in this incarnation
	history     history
	recalled    int       // number of items that were restored from the journal
	members     []*member // peers by index; nil until a peer has sent or been sent a message
	started     bool      // Greet has been called
	newCluster  bool      // the whole cluster has just started, so no node has any values
	windows     windows
	failover    failover
}

// member holds the state that a peer has reported about itself.
type member struct {
	index       int
	incarnation int64         // 0 before the first message
	retired     []int64       // earlier incarnations, whose messages are ignored
	hub         int           // index of the peer's hub
	moves       int64         // number of times the peer's hub has changed
	lead        time.Duration // how far ahead of a batch the peer must send (see [pacer.lead]); 0 if unknown
	linked      bool          // a link to the peer exists
}

// NewCoordinator returns the coordinator of the node with index self. The incarnation is a random number from 1 to
// [IncarnationMax].
func NewCoordinator(host Host, config Config, self, nodes int, incarnation int64) *Coordinator {
	return &Coordinator{
		host: host, config: config, self: self, incarnation: incarnation,
		members: make([]*member, nodes), windows: newWindows(config), failover: failover{self: self},
	}
}

// LinkConfig returns the configuration of the link to a peer.
func (c *Coordinator) LinkConfig(peer int) LinkConfig {
	return LinkConfig{
		Config: c.config, self: c.self, peer: peer, incarnation: c.incarnation, recalled: c.recalled,
		peerEmpty: c.newCluster && (c.self == 0 || peer == 0),
	}
}

// Values returns the node's set.
func (c *Coordinator) Values() *set.Set { return &c.history.values }

// Len returns the length of the history, the log of received values. It can exceed the size of the set, because the
// history may hold duplicates; see [history.learn].
func (c *Coordinator) Len() int { return len(c.history.items) }

// History returns the history starting at index first, in parts of about maxBytes bytes.
func (c *Coordinator) History(first, maxBytes int) []Part { return c.history.parts(first, maxBytes) }

// Hub returns the index of this node's hub.
func (c *Coordinator) Hub() int { return c.failover.hub }

// Waiting returns the number of values that wait for the current window to close.
func (c *Coordinator) Waiting() int {
	if !c.windows.running {
		return 0
	}
	return c.Len() - c.windows.released
}

// Recall restores the values of a journal record after a restart. It must be called before any other method.
func (c *Coordinator) Recall(p Part) {
	c.history.learn(p)
	c.recalled = c.Len()
}

// Greet starts the protocol. It must be called before the node handles its first message; later calls
// do nothing. topology reports whether that message is Maelstrom's topology, which all nodes get when the cluster
// starts, but a restarted node does not. A restarted node exchanges version vectors with its peers. It cannot do so at
// init, because in a new cluster the peers may not be running yet.
func (c *Coordinator) Greet(topology bool) {
	if c.started {
		return
	}
	c.started, c.newCluster = true, topology && c.Len() == 0
	first, last := 0, 0
	if c.self == 0 {
		first, last = 1, len(c.members)-1
	}
	for index := first; index <= last; index++ {
		if m := c.member(index); !c.newCluster {
			c.tell(m, handshake{c.snapshot(m)})
		}
	}
}

// Own assigns a unique ID to a client's value, and returns a Part to pass to [Coordinator.Add].
func (c *Coordinator) Own(v set.Value) Part {
	c.lastSeq++
	ids := []int64{int64(c.self), c.incarnation, c.lastSeq, 1}
	return Part{From: c.self, IDs: ids, Values: []wire.Raw{v.Text}, own: &v}
}

// Disown undoes [Coordinator.Own] for a value that could not be saved. It releases the ID of that value and all later
// IDs.
func (c *Coordinator) Disown(p Part) { c.lastSeq = min(c.lastSeq, p.IDs[2]-1) }

// Add adds a client's value.
func (c *Coordinator) Add(p Part) {
	c.learn(p)
	c.wakeWindows()
	c.offerToHub()
}

// learn adds values to the history and reports whether it has grown.
func (c *Coordinator) learn(p Part) bool {
	before := c.Len()
	for _, value := range c.history.learn(p) {
		c.host.Learned(value)
	}
	return c.Len() > before
}

// Receive handles a message from a peer. It ignores malformed messages, and those that come from an earlier
// incarnation.
func (c *Coordinator) Receive(from int, b *Body) {
	if from == c.self || !b.valid(len(c.members)) {
		return
	}
	m := c.member(from)
	current, restarted := m.observe(b.Incarnation)
	if !current {
		return
	}
	r := received{body: *b, restarted: restarted, known: c.Len()}
	r.body.IDs, r.body.Values = nil, nil
	r.joined = m.setHub(int(b.Hub), b.Moves) && c.isLeaf(m)
	if from != c.failover.hub {
		m.lead = fromMicros(b.Lead)
	}
	fresh := c.learn(Part{From: from, IDs: b.IDs, Values: b.Values})
	if fresh && c.isLeaf(m) && c.windows.late(fromMicros(b.Closes)) {
		c.host.SetTimer(timerForward, c.windows.gatherTime())
	}
	r.snapshot = c.snapshot(m)
	c.tell(m, r)

	if b.Epoch != 0 && c.isLeaf(m) {
		c.wakeWindows() // a hub sends its acknowledgements with the next batch, so schedule one
	}
	c.watchHub(m, b)
	if b.Pong != 0 {
		if hub, decided := c.failover.pong(c.host.Now(), from, fromMicros(b.Pong)); decided {
			c.failover.lastHeardAt = c.host.Now() // the pong came from the new hub
			c.follow(hub)
		}
	}
	if fresh || b.WantsVersions != 0 || restarted {
		c.wakeWindows()
	}
	if fresh && from != c.failover.hub {
		c.offerToHub()
	}
}

// Report handles a report from the link to a peer.
func (c *Coordinator) Report(peer int, r Report) {
	switch {
	case r == leafBehind:
		c.wakeWindows()
	case r == hubOverdue && peer == c.failover.hub:
		c.suspectHub()
	}
}

// Expire handles the expiry of timer t.
func (c *Coordinator) Expire(t Timer) {
	switch t {
	case TimerWindow:
		c.closeWindow()
	case timerForward:
		c.forwardLateValues()
	case timerPong:
		c.pongsOverdue()
	case timerReturn:
		c.lookForEarlierHub()
	case timerSecondChoice:
		c.pingSecondChoice()
	}
}

func (c *Coordinator) offerToHub() {
	if c.failover.hub != c.self {
		hub := c.member(c.failover.hub)
		c.tell(hub, offer{c.snapshot(hub)})
	}
}

func (c *Coordinator) member(index int) *member {
	if c.members[index] == nil {
		c.members[index] = &member{index: index}
	}
	return c.members[index]
}

// isLeaf reports whether a peer is a leaf of this node. A hub always has a lower node index than its leaves, so there
// are no cycles.
func (c *Coordinator) isLeaf(m *member) bool { return m != nil && m.hub == c.self && m.index > c.self }

func (c *Coordinator) tell(m *member, command Command) {
	m.linked = true
	c.host.Tell(m.index, command)
}

func (c *Coordinator) snapshot(to *member) snapshot {
	s := snapshot{
		items: slices.Clip(c.history.items), hub: c.failover.hub, moves: c.failover.moves,
		hubTrusted: c.failover.state == hubTrusted, isLeaf: c.isLeaf(to), pongTimeout: c.failover.pongTimeout(),
	}
	if c.windows.running {
		s.closes, s.window = c.windows.closed+c.windows.length, c.windows.length
	}
	return s
}

// observe records which incarnation of the peer sent a message. It reports whether that is the current incarnation,
// and whether it replaces an earlier one.
func (m *member) observe(incarnation int64) (current, restarted bool) {
	switch {
	case incarnation == 0 || slices.Contains(m.retired, incarnation):
		return false, false
	case incarnation == m.incarnation:
		return true, false
	}
	if restarted = m.incarnation != 0; restarted {
		m.retired = append(m.retired, m.incarnation)
	}
	m.incarnation, m.hub, m.moves, m.lead = incarnation, 0, 0, 0
	return true, restarted
}

// setHub records the peer's hub and reports whether it has changed. It ignores reports older than the last one.
func (m *member) setHub(hub int, moves int64) bool {
	if moves < m.moves {
		return false
	}
	changed := hub != m.hub
	m.hub, m.moves = hub, moves
	return changed
}

func fromMicros(us int64) time.Duration { return time.Duration(us) * time.Microsecond }
