package gossip

import (
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/gossip/internal/relay"
	"eddy/gossip/internal/set"
	"eddy/internal/servicekit/link"
	"eddy/internal/servicekit/ticks"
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

func routeRelay(n *node.Node, c Config, to actor.Ref[message]) {
	node.Route[queryMessage](n, relay.QueryType, to)
	node.Route[summaryMessage](n, relay.SummaryType, to)
	if c.Ack == AckCumulative {
		node.Route[frameMessage](n, relay.MessageType, to)
	} else {
		node.Route[batchMessage](n, relay.MessageType, to)
	}
}

// relayer implements the strategies with a fixed topology: flood, origin, detour and batch. It offers new values to its
// links, and each link decides when to send them.
//
// Every command for a link carries a snapshot of the whole log, and the link remembers how much of the log it has seen.
// Any command therefore replaces those that a full mailbox has dropped.
type relayer struct {
	store  *store `eddy:"-"`
	c      *actor.Context[message]
	node   *node.Node
	config *Config       `eddy:"-"`
	set    *journaledSet `eddy:"-"`
	rules  relay.Rules   `eddy:"-"`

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
	ticker    *ticks.Ticker
	hubTicker *ticks.Ticker // ticks for the links between hubs, if their interval differs
}

func newRelayer(s *store) strategy {
	r := &relayer{
		store:     s,
		c:         s.c,
		node:      s.node,
		config:    &s.config,
		set:       s.set,
		rules:     s.config.rules(),
		byID:      make(map[string]*peer),
		ticker:    ticks.New[message](s.c, "ticker", "--interval", tick{}),
		hubTicker: ticks.New[message](s.c, "ticker/hubs", "--hub-interval", hubTick{}),
	}
	r.links = link.NewSet[message](s.c, timerRetryLinks{}, link.Spec[relay.Command, relay.Report]{
		Node: s.node, Options: s.config.mailboxOptions(), Open: r.openLink, Resync: r.resyncLink,
		OnReport: r.handleReport,
	})

	r.connect(s.neighbours())
	return r
}

// ensureStarted begins the handshake, because a peer may contact this node before any client does.
func (r *relayer) ensureStarted() { r.handshake(false) }

func (r *relayer) handshake(topology bool) {
	if r.started {
		return
	}
	r.started = true

	if r.store.topology.kind == "given" && !topology {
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
	hasExchangedValues := r.contacted && r.set.Len() > 0
	if r.greeting || hasExchangedValues {
		return
	}

	r.greeting = true
	for _, p := range r.peers {
		r.sendToLink(p, relay.Handshake{Log: r.set.Log})
	}
}

func (r *relayer) spread() { r.offerAll(fromClient) }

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
			r.sendToLink(p, relay.ReceivedSummary{Log: r.set.Log, Keys: r.store.sketchKeys(), Summary: m.Body})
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
			r.sendToLink(p, command)
		}
	}
}

// sendToLink sends a command to the link to a peer, and makes sure that the link gets the next two ticks: one to send
// what is queued, and one to notice that it is idle. Apart from ticks, every command must go through sendToLink.
func (r *relayer) sendToLink(p *peer, command relay.Command) {
	p.pendingTicks = 2
	if p.role.Interval > 0 {
		r.tickerOf(p).Next(p.role.Interval)
	}
	r.links.Send(int(p.index), command)
}

func (r *relayer) tickerOf(p *peer) *ticks.Ticker {
	if p.role.Interval != r.interval {
		return r.hubTicker
	}
	return r.ticker
}

// endInterval passes a tick to the active links of a ticker. The ticker pauses when there are none.
func (r *relayer) endInterval(ticker *ticks.Ticker) {
	ticker.Done()

	var command relay.Command = relay.BatchDue{Log: r.set.Log}
	for _, p := range r.peers {
		if p.pendingTicks == 0 || p.role.Interval == 0 || r.tickerOf(p) != ticker {
			continue
		}
		r.links.Send(int(p.index), command)
		p.pendingTicks--
		if p.pendingTicks > 0 {
			ticker.Next(p.role.Interval)
		}
	}
}
