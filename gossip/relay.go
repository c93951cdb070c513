package gossip

import (
	"slices"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/gossip/set"
	"eddy/internal/peer/link"
)

// The messages of the relay strategies.
type (
	// topologyRequest is Maelstrom's topology message. It is used only with --topology=given.
	topologyRequest struct {
		node.Request[topologyBody, node.None]
	}
	// batchMessage is a message from a peer with --ack each or none.
	batchMessage struct {
		node.Request[gossipBody, node.None]
	}
	// frameMessage is a message from a peer with --ack cumulative.
	frameMessage struct {
		node.Request[link.Frame, node.None]
	}
	// hubTick ends a batch interval of the links between hubs.
	hubTick struct{}
	// timerSavePositions fires when it is time to persist how much of the log each neighbour has.
	timerSavePositions struct{}
)

func (topologyRequest) isMessage()    {}
func (batchMessage) isMessage()       {}
func (frameMessage) isMessage()       {}
func (hubTick) isMessage()            {}
func (timerSavePositions) isMessage() {}

// relay implements the strategies with a fixed topology: flood, origin, detour and batch. It offers new values to its
// links, and each link decides when to send them.
//
// Every command for a link carries a snapshot of the whole log, and the link remembers how much of the log it has seen.
// Any command therefore replaces those that a full mailbox has dropped.
type relay struct {
	c        *actor.Context[message]
	node     *node.Node
	config   Config `eddy:"-"`
	topology topology
	set      set.Set
	storage  *storage
	started  bool // the node has handled its first message
	greeting bool // the node may have restarted, so its links announce it

	links     *link.Set[message, linkCommand, linkReport] // by index of the peer
	peers     []*peer
	byID      map[string]*peer `eddy:"-"`
	interval  time.Duration    // time between ticks; 0 for none
	ticker    *link.Ticker[message]
	hubTicker *link.Ticker[message] // ticks for the links between hubs, if their interval differs
}

// peer is a node that this one sends values to, or has received a message from.
type peer struct {
	id           string
	index        int32 // position in relay.peers, as in [set.Origin]
	role         linkRole
	pendingTicks int // number of further ticks to deliver to the link
}

func newRelay(c *actor.Context[message], n *node.Node, config Config, saved savedState) *relay {
	t, err := parseTopology(config.Topology)
	if err != nil {
		panic(err) // Config.Check rejects such a topology
	}
	r := &relay{
		c: c, node: n, config: config, topology: t, byID: make(map[string]*peer),
		ticker:    link.NewTicker[message](c, "ticker", tick{}),
		hubTicker: link.NewTicker[message](c, "ticker/hubs", hubTick{}),
	}
	r.links = link.NewSet(c, link.Spec[linkCommand, linkReport]{
		Node: n, Options: config.mailboxOptions(), Open: r.openLink, Resync: r.resyncLink,
		OnReport: func(index int, p linkReport) { r.storage.setPosition(r.peers[index].id, p) },
	})
	r.storage = openStorage(c, saved, &r.set)
	self, _ := n.Place(n.ID())
	var neighbours []string
	for _, i := range t.neighbours(self, len(n.IDs())) {
		neighbours = append(neighbours, n.IDs()[i])
	}
	r.connect(neighbours)
	return r
}

func (r *relay) values() *set.Set { return &r.set }
func (r *relay) view() string     { return r.set.String() }

func (r *relay) handshake(topology bool) {
	if r.started {
		return
	}
	r.started = true
	if topology && r.set.Len() == 0 {
		return
	}
	r.greeting = true
	for _, p := range r.peers {
		r.tell(p, handshake{r.set.Log})
	}
}

func (r *relay) add(v set.Value, done func(error)) {
	if r.set.Knows(v) {
		r.storage.saveReceived(r.set.Len(), done) // the value may not be durable yet
		return
	}
	r.storage.saveFromClient(v.Text, func(err error) {
		done(err)
		if err == nil && r.set.Learn(v, set.Origin{Link: set.FromClient}) {
			traceLearned(r.c, r.set.Last())
			r.offerAll(set.Origin{Link: set.FromClient})
		}
	})
}

func (r *relay) receive(m message) {
	switch m := m.(type) {
	case frameMessage:
		r.receiveValues(m.From, m.Body.Items, decodeNote(m.Body.Note).returned, func(saved bool) linkCommand {
			if !saved {
				m.Body.Items = nil
			}
			return receivedFrame{r.set.Log, m.Body}
		})
	case batchMessage:
		r.receiveValues(m.From, m.Body.Values, false, func(saved bool) linkCommand {
			if !saved {
				m.Body.ID = 0
			}
			return receivedBatch{r.set.Log, m.Body.ID, m.Body.Acked}
		})
	case topologyRequest:
		r.applyTopology(m)
	case tick:
		r.endInterval(r.ticker)
	case hubTick:
		r.endInterval(r.hubTicker)
	case timerSavePositions:
		r.storage.savePositions()
	}
}

// receiveValues learns a peer's values, and then passes the message to the link, which acknowledges it. So only values
// that are in the set and, with --data, on the disk are acknowledged. If the disk fails, the link gets the message
// without the values, and the peer retransmits them. Clients and other nodes may see the values before they are on this
// disk, because the node that received them from a client has them on its own.
func (r *relay) receiveValues(from string, values []wire.Raw, returned bool, command func(saved bool) linkCommand) {
	r.handshake(false)
	p := r.byID[from]
	if p == nil {
		if _, listed := r.node.Place(from); !listed {
			return
		}
		p = r.addPeer(from)
	}
	origin := set.Origin{Link: p.index, Hub: p.role.betweenHubs}
	if returned {
		origin = set.Origin{Link: set.FromClient} // these may be this node's own values, so send them to all nodes
	}
	before := r.set.Len()
	for _, value := range values {
		if v, err := set.ValueOf(value); err == nil && r.set.Learn(v, origin) {
			traceLearned(r.c, r.set.Last())
		}
	}
	r.storage.saveReceived(before, func(err error) { r.tell(p, command(err == nil)) })
	if r.set.Len() > before {
		r.offerAll(origin)
	}
}

// offerAll offers new values with the given origin to the links that carry them. With a journal it offers them to the
// other links too, so that those links can advance their log positions past the new values.
func (r *relay) offerAll(origin set.Origin) {
	var command linkCommand = offer{r.set.Log}
	for _, p := range r.peers {
		switch {
		case p.index == origin.Link: // this link gets the log with the peer's message
		case r.storage.diskID == 0 && !p.role.carries(&r.config, origin):
		default:
			r.tell(p, command)
		}
	}
}

// tell sends a command to the link to a peer, and makes sure that the link gets the next two ticks: one to send what is
// queued, and one to notice that it is idle. Apart from ticks, every command must go through tell.
func (r *relay) tell(p *peer, command linkCommand) {
	if p.pendingTicks = 2; p.role.interval > 0 {
		r.tickerOf(p).Next(p.role.interval)
	}
	r.links.Send(int(p.index), command)
}

func (r *relay) tickerOf(p *peer) *link.Ticker[message] {
	if p.role.interval != r.interval {
		return r.hubTicker
	}
	return r.ticker
}

// endInterval passes a tick to the active links of a ticker. The ticker pauses when there are none.
func (r *relay) endInterval(ticker *link.Ticker[message]) {
	var command linkCommand = batchDue{r.set.Log}
	for _, p := range r.peers {
		if p.pendingTicks == 0 || p.role.interval == 0 || r.tickerOf(p) != ticker {
			continue
		}
		r.links.Send(int(p.index), command)
		if p.pendingTicks--; p.pendingTicks > 0 {
			ticker.Next(p.role.interval)
		}
	}
}

func (r *relay) applyTopology(m topologyRequest) {
	r.handshake(true)
	neighbours, err := givenTo(r.node.ID(), m.Body.Topology)
	if err != nil {
		m.Fail(node.Errorf(maelstrom.MalformedRequest, "topology: %v", err))
		return
	}
	r.connect(slices.DeleteFunc(neighbours, func(id string) bool {
		_, listed := r.node.Place(id)
		return !listed
	}))
	if r.set.Len() > 0 {
		r.offerAll(set.Origin{Link: set.FromClient})
	}
	m.Reply(node.None{})
}

// connect sets this node's neighbours. With origin and detour, all other nodes become peers too.
func (r *relay) connect(neighbours []string) {
	r.interval = r.config.Interval
	if len(neighbours) == 1 {
		r.interval = r.config.LeafInterval
	}
	ids := neighbours
	if r.config.sendsToAll() {
		ids = r.node.IDs()
	}
	for _, id := range ids {
		if r.byID[id] == nil && id != r.node.ID() {
			r.addPeer(id)
		}
	}
	for _, p := range r.peers {
		if p.role = r.role(p.id, neighbours); r.links.Has(int(p.index)) {
			r.resyncLink(int(p.index), 0)
		}
		if p.role.interval > 0 {
			r.tickerOf(p).Next(p.role.interval) // the first tick sets the phase of all later ticks
		}
	}
}

// role returns how the link to a peer is used, given this node's neighbours.
func (r *relay) role(id string, neighbours []string) linkRole {
	self, _ := r.node.Place(r.node.ID())
	other, _ := r.node.Place(id)
	role := linkRole{
		neighbour: slices.Contains(neighbours, id), interval: r.interval,
		betweenHubs: r.topology.betweenHubs(self, other),
	}
	if role.betweenHubs && r.config.HubInterval > 0 && role.interval > 0 {
		role.interval = r.config.HubInterval
	}
	return role
}

func (r *relay) addPeer(id string) *peer {
	p := &peer{id: id, index: int32(len(r.peers))}
	r.peers, r.byID[id] = append(r.peers, p), p
	return p
}

func (r *relay) openLink(index int) (string, link.Constructor[linkCommand, linkReport]) {
	p := r.peers[index]
	config := linkConfig{Config: r.config, index: p.index, diskID: r.storage.diskID, role: p.role}
	config.resume = r.storage.position(p.id)
	return p.id, func(env linkEnv, start link.Start) link.Machine[linkCommand] {
		return newRelayLink(env, &config, start.Incarnation(), start.Restarts > 0)
	}
}

func (r *relay) resyncLink(index, _ int) {
	p := r.peers[index]
	r.tell(p, resync{r.set.Log, p.role, r.greeting})
}
