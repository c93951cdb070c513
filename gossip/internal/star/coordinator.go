package star

import (
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/gossip/internal/set"
	"eddy/internal/servicekit/route"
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
	// SendToLink sends a command to the link to a peer. If there is no such link yet, the host first creates one with
	// [Coordinator.LinkConfig]. If the link misses a command or restarts, the host calls [Coordinator.Resync].
	SendToLink(peer int, command Command)
	// SetTimer calls [Coordinator.Expire] after a delay. It replaces a pending timer of the same kind.
	SetTimer(t Timer, after time.Duration)
	// Learned is called for each value that is new to the set.
	Learned(value []byte)
}

// Timer identifies a timer of a [Coordinator].
type Timer string

// The timers of a coordinator. Any other timer belongs to its router.
const (
	TimerWindow  Timer = "Window"      // the current window closes
	timerForward Timer = "ForwardLate" // values that just missed the last window are forwarded
)

// Coordinator is the state machine that owns a node's values, its position in the tree and its windows. It knows
// nothing about what the peers have acknowledged, which belongs to the links.
type Coordinator struct {
	host        Host
	config      Config
	layout      route.Layout
	self        int
	incarnation int64
	lastSeq     int64 // sequence number of the last value added by a client in this incarnation
	lastAdopted int64 // the same for [Coordinator.Adopt]
	history     history
	recalled    int             // number of items that were restored from the journal
	members     map[int]*member // peers by index; absent until a peer has sent or been sent a message
	started     bool            // Start has been called
	newCluster  bool            // the whole cluster has just started, so no node has any values
	windows     windows
	router      *route.Router
}

// NewCoordinator returns the coordinator of the node with index self. The incarnation is a random number from 1 to
// [IncarnationMax].
func NewCoordinator(host Host, config Config, layout route.Layout, self int, incarnation int64) *Coordinator {
	c := &Coordinator{
		host:        host,
		config:      config,
		layout:      layout,
		self:        self,
		incarnation: incarnation,
		members:     make(map[int]*member),
		windows:     newWindows(config),
	}
	c.router = route.New(routerHost{c}, route.Config{
		Layout: layout, Self: self, Window: config.Window, Thrifty: true,
	})
	return c
}

// LinkConfig returns the configuration of the link to a peer.
func (c *Coordinator) LinkConfig(peer int) LinkConfig {
	config := c.config
	// A failed hub of a group must be noticed quickly, because its leaves rarely send and will not notice it
	// themselves.
	if saved := config.AckDelay - config.Window; saved > 0 && c.layout.IsHub(c.self) && c.layout.IsHub(peer) {
		config.AckDelay = config.Window
		config.Retry = max(config.Retry-saved, config.Window) // Retry includes AckDelay
	}

	// In a new cluster, the usual neighbours start empty and can skip the handshake. Once the tree has changed, any
	// peer may have got values by another route.
	return LinkConfig{
		Config:      config,
		self:        c.self,
		peer:        peer,
		incarnation: c.incarnation,
		peerEmpty:   c.newCluster && c.router.Advert().Version == 0 && c.adjacent(peer),
	}
}

// adjacent reports whether a peer is this node's neighbour when there are no faults.
func (c *Coordinator) adjacent(peer int) bool {
	return c.layout.Home(peer) == c.self || c.layout.Home(c.self) == peer
}

// Values returns the node's set.
func (c *Coordinator) Values() *set.Set { return &c.history.values }

// Len returns the length of the history, the log of received values. It can exceed the size of the set, because the
// history may hold duplicates; see [history.learn].
func (c *Coordinator) Len() int { return len(c.history.items) }

// Hub returns the index of this node's hub, which is the node itself if it is the root of its tree.
func (c *Coordinator) Hub() int { return c.router.Hub() }

// Waiting returns the number of values that wait for the current window to close.
func (c *Coordinator) Waiting() int {
	if !c.windows.running {
		return 0
	}
	return c.Len() - c.windows.released
}

// Own assigns a unique ID to a client's value, and returns a Part to pass to [Coordinator.Add].
func (c *Coordinator) Own(v set.Value) Part {
	c.lastSeq++
	ids := appendRun(nil, idRun{node: int64(c.self), incarnation: c.incarnation, first: c.lastSeq, count: 1})
	return Part{From: c.self, IDs: ids, Values: []wire.Raw{v.Text}, own: &v}
}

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
	if from == c.self || !b.valid(from, c.layout.Nodes) {
		return
	}
	isCurrent := c.observeIncarnation(from, b)
	if !isCurrent {
		return // the positions, the times and the advert do not apply to the current incarnation
	}

	// The order matters. The link may acknowledge only values that are in the set, and its snapshot must have the role
	// that results from the advert in this message.
	fresh := c.learn(Part{From: from, IDs: b.IDs, Values: b.Values})
	c.member(from).inbound.receive(b)
	c.passToRouter(from, b)
	role := c.passToLink(from, b)
	c.spread(from, role, b, fresh)
}

func (c *Coordinator) passToRouter(from int, b *Body) {
	header := b.header()
	if b.AckIncarnation != c.incarnation {
		header.Pong = 0 // the ping came from an earlier incarnation
	} else {
		header.RoundTrip = b.roundTrip(c.host.Now())
	}
	c.router.Receive(from, header)
}

// passToLink gives a message without its values to the link that acknowledges it, and returns the role of its sender.
func (c *Coordinator) passToLink(from int, b *Body) role {
	body := *b
	body.IDs = nil
	body.Values = nil

	m := c.member(from)
	m.messages++
	r := received{numbered{&body, m.messages}, c.snapshot(from)}
	m.keep(r.numbered)

	c.host.SendToLink(from, r)
	return r.role
}

// spread schedules the batches that a message causes. fresh reports whether it had new values.
func (c *Coordinator) spread(from int, sender role, b *Body, fresh bool) {
	// Only a leaf times its batches for this node's windows, so only its batches have a lead, or can be late.
	if sender == peerIsLeaf {
		c.member(from).lead = fromMicros(b.Lead)
		if fresh {
			c.forwardIfLate(b)
		}
	}

	switch {
	case fresh && sender == peerIsHub && !c.router.IsRoot():
		// Closing the window now keeps it aligned with the hub's; see [windows]. A root still treats its home as its
		// hub, in case messages pass in one direction, but keeps its own schedule.
		c.followHub(fromMicros(b.Window))
	case fresh:
		// New values go to all neighbours in the tree. Each link skips those that came from its peer.
		c.wakeWindows()
		c.offerToHub()
	case b.Epoch != 0 && sender == peerIsLeaf:
		c.wakeWindows() // a hub sends its acknowledgements with the next batch, so schedule one
	}
}

// Report handles a report from the link to a peer.
func (c *Coordinator) Report(peer int, r Report) {
	switch r {
	case leafBehind:
		c.wakeWindows()
	case peerSilent:
		c.router.Silent(peer)
		if !c.router.IsChild(peer) && peer != c.router.Parent() {
			c.host.SendToLink(peer, update{c.snapshot(peer)}) // the link can stop trying
		}
	}
}

// Resync makes up for the commands that the link to a peer has missed, or for the state that it has lost.
func (c *Coordinator) Resync(peer int) {
	c.host.SendToLink(peer, flush{acks: true, snapshot: c.snapshot(peer)})
}

// Expire handles the expiry of timer t.
func (c *Coordinator) Expire(t Timer) {
	switch t {
	case TimerWindow:
		c.expireWindow()
	case timerForward:
		c.forwardLateValues()
	default:
		c.router.Expire(route.Timer(t))
	}
}

func (c *Coordinator) offerToHub() {
	if hub := c.router.Parent(); hub != c.self {
		c.host.SendToLink(hub, update{c.snapshot(hub)})
	}
}

func (c *Coordinator) member(index int) *member {
	if c.members[index] == nil {
		c.members[index] = &member{inbound: inbound{lostBefore: c.recalled}}
	}
	return c.members[index]
}

func (c *Coordinator) snapshot(peer int) snapshot {
	m := c.member(peer)
	s := snapshot{
		items:   slices.Clip(c.history.items), // the link reads this prefix while the history grows
		inbound: m.inbound,
		recent:  m.recent,
		checks:  m.checks,
		advert:  c.router.AdvertFor(peer),
		timing:  c.router.Timing(peer),
		signals: c.router.Signals(peer),
	}

	// The link sends values only to a neighbour in the tree. Any other peer keeps the role peerIsNeither.
	switch {
	case peer == c.router.Parent():
		s.role = peerIsHub
	case c.router.IsChild(peer):
		s.role = peerIsLeaf
	}

	// A stopped batch timer has no schedule that a leaf could follow.
	if c.windows.running {
		s.closes = c.windows.closed + c.windows.length
		s.window = c.windows.length
	}
	return s
}

func fromMicros(us int64) time.Duration { return time.Duration(us) * time.Microsecond }
