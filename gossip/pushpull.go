package gossip

import (
	"fmt"
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/gossip/set"
	"eddy/internal/actorkit/describe"
	"eddy/internal/peer/rtt"
)

// This file is the whole strategy push-pull (Demers et al., "Epidemic Algorithms for Replicated Database Maintenance").
// On each tick, a node pushes values to random peers, and pulls theirs in the replies. Any message may be lost, in the
// network or in a full mailbox, because a peer stays due until it has acknowledged the node's whole log.

const (
	pushPullType     = "push-pull"           // type of the messages between nodes
	pushPullInterval = 60 * time.Millisecond // default time between ticks
	pushPullFanout   = 2                     // number of peers per tick
)

// pushPullBody is a request or a reply. Each carries a part of the sender's log, and acknowledges the receiver's log.
type pushPullBody struct {
	Pull     bool        `json:"pull,omitzero"` // the sender requests a reply
	Sender   int64       `json:"sender"`        // incarnation of the sender's link
	Receiver int64       `json:"receiver"`      // incarnation of the receiver's link; 0 if it is unknown
	Attempt  int         `json:"attempt"`       // see pushPullLink.attempt
	First    int         `json:"first"`
	End      int         `json:"end"`
	Values   []wire.Raw  `json:"values,omitzero"` // the log from First to End, without values from the receiver
	Ack      pushPullAck `json:"ack"`
}

// pushPullAck reports how much of a log has arrived.
type pushPullAck struct {
	Attempt int  `json:"attempt"`      // copied from the last message
	Count   int  `json:"count"`        // the log has arrived up to this position
	Gap     bool `json:"gap,omitzero"` // the last message ended after Count, so an earlier one is missing
}

// Describe writes the line that eddy trace shows for the message.
func (b pushPullBody) Describe(d *describe.Description) {
	d.AddIf(len(b.Values) > 0, "values {values}", b.Values)
	d.Add("log up to {end}; acknowledges {ack}", b.End, b.Ack.Count)
	d.AddIf(b.Ack.Gap, "reports a [gap]")
	d.AddIf(b.Pull, "[pull]")
}

// pushPullMessage delivers a peer's message to the store.
type pushPullMessage struct {
	node.Request[pushPullBody, node.None]
}

func (pushPullMessage) isMessage() {}

func routePushPull(n *node.Node, _ Config, to actor.Ref[message]) {
	node.Route[pushPullMessage](n, pushPullType, to)
}

// pushPull chooses the peers. It runs in the store, and spawns the ticker and the links.
type pushPull struct {
	store      *store `eddy:"-"`
	neighbours []string
	due        []string // the peers that may be missing values
	links      map[string]actor.Ref[pushPullCommand]
	ticker     actor.Ref[actor.Pace]
	ticking    bool // a tick has been requested
}

func newPushPull(s *store) strategy {
	return &pushPull{
		store: s, neighbours: s.neighbours(), links: make(map[string]actor.Ref[pushPullCommand]),
		ticker: actor.SpawnTicker[message](s.c, "ticker", 0, tick{}, s.c.Self()),
	}
}

func (p *pushPull) handshake(bool) { p.spread() }

// spread makes all neighbours due, because the log has grown.
func (p *pushPull) spread() {
	p.due = append(p.due[:0], p.neighbours...)
	p.requestTick()
}

// requestTick requests one tick if a peer is due, so an idle node receives none.
func (p *pushPull) requestTick() {
	if len(p.due) > 0 && !p.ticking {
		p.ticking = true
		p.ticker.Send(actor.Pace{Every: p.store.config.Interval, Once: true})
	}
}

func (p *pushPull) receive(m message) {
	switch m := m.(type) {
	case tick:
		for range min(pushPullFanout, len(p.due)) {
			i := p.store.c.Rand().IntN(len(p.due))
			p.instruct(p.due[i], nil)
			p.due = slices.Delete(p.due, i, i+1)
		}
		p.ticking = false
		p.requestTick()
	case pushPullMessage:
		if _, listed := p.store.node.Place(m.From); !listed {
			return
		}
		// The link acknowledges the values, so it gets the message only when they are durable.
		grown := p.store.set.learn(m.Body.Values, set.Origin{}, func(err error) {
			if err == nil {
				p.instruct(m.From, &m.Body)
			}
		})
		if grown {
			p.spread()
		}
	}
}

// instruct sends a command to a link. The peer becomes due again unless the link replies that it is up to date.
func (p *pushPull) instruct(peer string, received *pushPullBody) {
	actor.AskFor(p.store.c, p.link(peer), time.Second, func(reply actor.Reply[bool]) pushPullCommand {
		return pushPullCommand{Reply: reply, log: p.store.set.Log, received: received}
	}, func(upToDate actor.Answer[bool]) {
		if (upToDate.Err != nil || !upToDate.Value) && !slices.Contains(p.due, peer) {
			p.due = append(p.due, peer)
			p.requestTick()
		}
	})
}

// link returns the link to a peer, and spawns it on first use.
func (p *pushPull) link(peer string) actor.Ref[pushPullCommand] {
	if p.links[peer].IsZero() {
		n, window, config := p.store.node, p.store.batchBytes(), p.store.config
		p.links[peer] = actor.Spawn(p.store.c, "link/"+peer, func(c *actor.Context[pushPullCommand]) actor.Actor[pushPullCommand] {
			l := &pushPullLink{node: n.For(c), peer: peer, window: window, config: &config, incarnation: 1 + c.Rand().Int64N(1<<48)}
			l.reset()
			return l
		}, config.mailboxOptions()...)
	}
	return p.links[peer]
}

// pushPullCommand passes a peer's message to its link, or without one makes the link begin an exchange.
type pushPullCommand struct {
	actor.Reply[bool]         // whether the peer has acknowledged the whole log
	log               set.Log // a snapshot of the store's values, in the order in which it learned them
	received          *pushPullBody
}

func (m pushPullCommand) Describe(d *describe.Description) {
	if m.received != nil {
		m.received.Describe(d)
		return
	}
	d.Add("an exchange is due; the log has {count} values", m.log.Len())
}

// pushPullLink is the actor gossip/link/n7. It owns what one peer has acknowledged.
type pushPullLink struct {
	node   *node.Node `eddy:"-"`
	peer   string
	window int     // maximum bytes of unacknowledged values
	config *Config `eddy:"-"`

	incarnation, peerIncarnation int64 // random numbers that reveal a restart

	acked, sent int             // positions in this node's log
	attempt     int             // increases whenever sent moves back, which outdates earlier acknowledgements
	confirmed   bool            // the peer's current incarnation has sent an acknowledgement
	unanswered  int             // number of requests since the last reply
	retryAt     time.Duration   // no new request is sent before this time
	fromPeer    map[string]bool // values that the peer has sent, and therefore does not need
	ack         pushPullAck     // how much of the peer's log has arrived
}

func (l *pushPullLink) Receive(c *actor.Context[pushPullCommand], m pushPullCommand) {
	switch {
	case m.received != nil:
		l.handle(m.received, m.log)
	case !l.isUpToDate(m.log) && c.Elapsed() >= l.retryAt:
		l.retryAt = c.Elapsed() + rtt.Backoff(l.config.Retry, l.unanswered, l.config.RetryMax)
		if l.unanswered++; l.unanswered > 1 && c.Traced() {
			c.Trace(actor.RecordRetry, actor.Fact{Peer: l.peer, About: "the request has no reply"})
		}
		l.send(m.log, true)
	}
	m.Send(l.isUpToDate(m.log))
}

func (l *pushPullLink) isUpToDate(log set.Log) bool { return l.confirmed && l.acked == log.Len() }

// reset forgets what the peer has, because a restart may have lost any of it.
func (l *pushPullLink) reset() {
	l.attempt++
	l.acked, l.sent, l.confirmed = 0, 0, false
	l.fromPeer, l.ack = make(map[string]bool), pushPullAck{}
}

// handle processes a peer's message, whose values are in the log already, and replies to a request.
func (l *pushPullLink) handle(b *pushPullBody, log set.Log) {
	if l.peerIncarnation != 0 && l.peerIncarnation != b.Sender {
		l.reset()
	}
	l.peerIncarnation = b.Sender
	for _, v := range b.Values {
		l.fromPeer[string(v)] = true
	}
	// A message to an earlier incarnation omits values that this one may have lost, so it does not count.
	if b.First <= l.ack.Count && (b.Receiver == l.incarnation || b.Receiver == 0) {
		l.ack.Count = max(l.ack.Count, b.End)
	}
	l.ack.Attempt, l.ack.Gap = b.Attempt, l.ack.Count < b.End
	// An acknowledgement counts only if it refers to what this incarnation has sent since it last moved back.
	if b.Receiver == l.incarnation && b.Ack.Attempt == l.attempt && 0 <= b.Ack.Count && b.Ack.Count <= log.Len() {
		l.confirmed = true
		l.acked, l.sent = max(l.acked, b.Ack.Count), max(l.sent, b.Ack.Count)
		if b.Ack.Gap { // A timeout alone retransmits no values, so a slow link carries each only once.
			l.attempt++
			l.acked, l.sent = b.Ack.Count, b.Ack.Count
		}
	}
	if b.Pull {
		l.send(log, false)
	} else {
		l.retryAt, l.unanswered = 0, 0
	}
}

// send sends the acknowledgement, and as many new values as the window allows.
func (l *pushPullLink) send(log set.Log, pull bool) {
	b := pushPullBody{Pull: pull, Sender: l.incarnation, Receiver: l.peerIncarnation, Attempt: l.attempt, First: l.sent, Ack: l.ack}
	for end := batchEnd(log, l.acked, l.window); l.sent < end; l.sent++ {
		if v := log.At(l.sent); !l.fromPeer[string(v)] {
			b.Values = append(b.Values, v)
		}
	}
	if b.End = l.sent; b.End == log.Len() { // All values from the peer are in the log, so each has been skipped.
		l.fromPeer = make(map[string]bool)
	}
	l.node.Send(l.peer, pushPullType, b)
}

func (l *pushPullLink) View() string {
	return fmt.Sprintf("sent %d values, of which %s has acknowledged %d; received %d", l.sent, l.peer, l.acked, l.ack.Count)
}
