package gossip

import (
	"slices"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/gossip/internal/relay"
	"eddy/gossip/set"
	"eddy/internal/limits"
	"eddy/internal/peer/link"
	"eddy/internal/peer/peers"
)

// The messages of the relay strategies.
type (
	// topologyRequest is Maelstrom's topology message. It is used only with --topology=given.
	topologyRequest struct {
		node.Request[topologyBody, node.None]
	}
	// batchMessage is a message from a peer with --ack each or none.
	batchMessage struct {
		node.Request[relay.Body, node.None]
	}
	// frameMessage is a message from a peer with --ack cumulative.
	frameMessage struct {
		node.Request[link.Frame, node.None]
	}
	// hubTick ends a batch interval of the links between hubs.
	hubTick struct{}
	// queryMessage is a peer's request for a summary of the set.
	queryMessage struct {
		node.Request[relay.Query, node.None]
	}
	// summaryMessage is a peer's reply to such a request.
	summaryMessage struct {
		node.Request[relay.Summary, node.None]
	}
)

func (topologyRequest) isMessage() {}
func (batchMessage) isMessage()    {}
func (frameMessage) isMessage()    {}
func (hubTick) isMessage()         {}
func (queryMessage) isMessage()    {}
func (summaryMessage) isMessage()  {}

// relayer implements the strategies with a fixed topology: flood, origin, detour and batch. It offers new values to its
// links, and each link decides when to send them.
//
// Every command for a link carries a snapshot of the whole log, and the link remembers how much of the log it has seen.
// Any command therefore replaces those that a full mailbox has dropped.
type relayer struct {
	c           *actor.Context[message]
	node        *node.Node
	config      Config `eddy:"-"`
	topology    topology
	rules       relay.Rules `eddy:"-"`
	set         set.Set
	keys        relay.Keys `eddy:"-"` // computed only when sets are compared
	restored    int        // number of values that came from the journal
	storage     *storage
	started     bool          // the node has handled its first message
	greeting    bool          // the node may have restarted, so its links announce it
	contacted   bool          // a message from a peer has arrived
	contactedAt time.Duration // when the first one arrived

	auditPending bool          // timerAudit is set
	auditedAt    time.Duration // when the last audit started
	auditUpTo    int           // the last audit covers the log before this position

	links     *link.Set[message, relay.Command, relay.Report] // by index of the peer
	peers     []*peer
	byID      map[string]*peer `eddy:"-"`
	interval  time.Duration    // time between ticks; 0 for none
	ticker    *ticks
	hubTicker *ticks // ticks for the links between hubs, if their interval differs
}

// peer is a node that this one sends values to, or has received a message from.
type peer struct {
	id           string
	index        int32 // position in relayer.peers, as in [set.Origin]
	role         relay.Role
	pendingTicks int // number of further ticks to deliver to the link

	detector  relay.RestartDetector
	restarts  int  // number of restarts that detector has found
	auditUpTo int  // see [relay.Resync]
	silent    bool // the link's last report
}

func newRelayer(c *actor.Context[message], n *node.Node, config Config, saved savedState) *relayer {
	t, err := parseTopology(config.Topology)
	if err != nil {
		panic(err) // Config.Check rejects such a topology
	}
	r := &relayer{
		c: c, node: n, config: config, topology: t, rules: config.rules(), byID: make(map[string]*peer),
		ticker:    &ticks{name: "ticker", message: tick{}},
		hubTicker: &ticks{name: "ticker/hubs", message: hubTick{}},
	}
	r.links = link.NewSet[message](c, timerRetryLinks{}, link.Spec[relay.Command, relay.Report]{
		Node: n, Options: config.mailboxOptions(), Open: r.openLink, Resync: r.resyncLink,
		OnReport: r.handleReport,
	})
	for _, record := range saved.records {
		for _, value := range record.Values {
			v, _ := set.ValueOf(value) // cannot fail: the record is valid JSON
			r.set.Learn(v, set.Origin{Link: set.FromClient})
		}
	}
	r.restored, r.storage = r.set.Len(), newStorage(c, saved.journal, r)
	self, _ := n.Place(n.ID())
	var neighbours []string
	for _, i := range t.neighbours(self, len(n.IDs())) {
		neighbours = append(neighbours, n.IDs()[i])
	}
	r.connect(neighbours)
	return r
}

func (r *relayer) values() *set.Set { return &r.set }
func (r *relayer) logLen() int      { return r.set.Len() }
func (r *relayer) durable() bool    { return r.storage.journal != nil }
func (r *relayer) view() string     { return viewOf(r.values()) }

func (r *relayer) records(first int) (records [][]byte) {
	for first < r.set.Len() {
		var values []wire.Raw
		for bytes := 0; first < r.set.Len() && bytes < limits.GossipRecordBytes.Get(); first++ {
			values = append(values, r.set.At(first))
			bytes += len(r.set.At(first))
		}
		records = append(records, record{Values: values}.encode())
	}
	return records
}

func (r *relayer) handshake(topology bool) {
	if r.started {
		return
	}
	r.started = true
	if r.topology.kind == "given" && !topology {
		r.connect(r.node.IDs()) // a restarted node may never get its topology, so any node may be a neighbour
	}
	switch {
	case !topology || r.set.Len() > 0:
		r.announce()
	case r.config.Ack != AckNone: // A late handshake would repair the losses that this setting exists to show.
		r.c.After(announceAfter, timerAnnounce{})
	}
}

func (r *relayer) announce() {
	if r.greeting || r.contacted && r.set.Len() > 0 {
		return
	}
	r.greeting = true
	for _, p := range r.peers {
		r.tell(p, relay.Handshake{Log: r.set.Log})
	}
}

func (r *relayer) add(v set.Value, done func(error)) {
	if r.set.Knows(v) {
		r.storage.save(done) // the value may not be durable yet
		return
	}
	r.storage.saveFromClient(record{Values: []wire.Raw{v.Text}}, func(err error) {
		done(err)
		if err == nil && r.set.Learn(v, set.Origin{Link: set.FromClient}) {
			traceLearned(r.c, r.set.Last())
			r.offerAll(set.Origin{Link: set.FromClient})
		}
	})
}

func (r *relayer) adopt(values []set.Value, done func(error)) {
	before, origin := r.set.Len(), set.Origin{Link: set.FromClient}
	for _, v := range values {
		if r.set.Learn(v, origin) {
			traceLearned(r.c, r.set.Last())
		}
	}
	r.storage.save(done)
	if r.set.Len() > before {
		r.offerAll(origin)
	}
}

func (r *relayer) hasJournal() bool { return r.storage.journal != nil }

func (r *relayer) sketchKeys() relay.Keys {
	r.keys = r.keys.Extend(r.set.Log)
	return slices.Clip(r.keys)
}

func (r *relayer) receive(m message) {
	switch m := m.(type) {
	case frameMessage:
		r.receiveFrame(m.From, m.Body)
	case batchMessage:
		r.receiveBatch(m.From, m.Body)
	case queryMessage:
		if p := r.sender(m.From); p != nil {
			r.summarize(p, m.Body)
		}
	case summaryMessage:
		if p := r.sender(m.From); p != nil {
			r.tell(p, relay.ReceivedSummary{Log: r.set.Log, Keys: r.sketchKeys(), Summary: m.Body})
		}
	case topologyRequest:
		r.applyTopology(m)
	case timerRetryLinks:
		r.links.Retry()
	case timerAnnounce:
		r.announce()
	case tick:
		r.endInterval(r.ticker)
	case hubTick:
		r.endInterval(r.hubTicker)
	case timerAudit:
		r.startAudit(m.upTo)
	case timerRetrySave:
		r.storage.retry()
	}
}

// offerAll offers new values with the given origin to the links that carry them.
func (r *relayer) offerAll(origin set.Origin) {
	var command relay.Command = relay.Offer{Log: r.set.Log}
	for _, p := range r.peers {
		switch {
		case p.index == origin.Link: // this link gets the log with the peer's message
		case !p.role.Carries(r.rules, origin):
		default:
			r.tell(p, command)
		}
	}
}

// tell sends a command to the link to a peer, and makes sure that the link gets the next two ticks: one to send what is
// queued, and one to notice that it is idle. Apart from ticks, every command must go through tell.
func (r *relayer) tell(p *peer, command relay.Command) {
	p.pendingTicks = 2
	if p.role.Interval > 0 {
		r.tickerOf(p).next(r.c, p.role.Interval)
	}
	r.links.Send(int(p.index), command)
}

func (r *relayer) tickerOf(p *peer) *ticks {
	if p.role.Interval != r.interval {
		return r.hubTicker
	}
	return r.ticker
}

// endInterval passes a tick to the active links of a ticker. The ticker pauses when there are none.
func (r *relayer) endInterval(ticker *ticks) {
	ticker.pending = false
	var command relay.Command = relay.BatchDue{Log: r.set.Log}
	for _, p := range r.peers {
		if p.pendingTicks == 0 || p.role.Interval == 0 || r.tickerOf(p) != ticker {
			continue
		}
		r.links.Send(int(p.index), command)
		p.pendingTicks--
		if p.pendingTicks > 0 {
			ticker.next(r.c, p.role.Interval)
		}
	}
}

func (r *relayer) applyTopology(m topologyRequest) {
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
func (r *relayer) connect(neighbours []string) {
	r.interval = r.config.Interval
	if len(neighbours) == 1 {
		r.interval = r.config.LeafInterval
	}
	ids := neighbours
	if r.rules.SendsToAll {
		ids = r.node.IDs()
	}
	for _, id := range ids {
		if r.byID[id] == nil && id != r.node.ID() {
			r.addPeer(id)
		}
	}
	for _, p := range r.peers {
		p.role = r.role(p.id, neighbours)
		if r.greeting || r.links.Has(int(p.index)) {
			r.resyncLink(int(p.index), 0)
		}
		if p.role.Interval > 0 {
			r.tickerOf(p).next(r.c, p.role.Interval) // the first tick sets the phase of all later ticks
		}
	}
}

// role returns how the link to a peer is used, given this node's neighbours.
func (r *relayer) role(id string, neighbours []string) relay.Role {
	self, _ := r.node.Place(r.node.ID())
	other, _ := r.node.Place(id)
	role := relay.Role{
		Neighbour: slices.Contains(neighbours, id), Interval: r.interval,
		BetweenHubs: r.topology.betweenHubs(self, other),
	}
	if role.BetweenHubs && r.config.HubInterval > 0 && role.Interval > 0 {
		role.Interval = r.config.HubInterval
	}
	return role
}

func (r *relayer) addPeer(id string) *peer {
	p := &peer{id: id, index: int32(len(r.peers))}
	r.peers, r.byID[id] = append(r.peers, p), p
	return p
}

func (r *relayer) openLink(index int) (string, link.Constructor[relay.Command, relay.Report]) {
	p, limit := r.peers[index], peers.PayloadMax(r.node)
	config := relay.Config{
		Rules: r.rules, Index: p.index, Role: p.role, Durable: r.durable(), Restored: r.restored,
		Ack: relay.Ack(r.config.Ack), AckDelay: r.config.AckDelay, Retry: r.config.Retry, RetryMax: r.config.RetryMax,
		BatchBytes: min(r.config.BatchBytes, limit), MessageBytes: limit, Bug: r.config.Bug,
	}
	return p.id, func(env relay.Env, start link.Start) link.Machine[relay.Command] {
		return relayLink{relay.NewLink(env, &config, start.Incarnation(), start.Restarts > 0)}
	}
}

func (r *relayer) resyncLink(index, _ int) {
	p := r.peers[index]
	r.tell(p, relay.Resync{
		Log: r.set.Log, Role: p.role, Greet: r.greeting, PeerRestarts: p.restarts, AuditUpTo: p.auditUpTo,
	})
}
