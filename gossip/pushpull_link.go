package gossip

import (
	"fmt"
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/gossip/internal/set"
	"eddy/internal/actorkit/describe"
	"eddy/internal/servicekit/link"
	"eddy/internal/servicekit/rtt"
)

// This file is the link of push-pull, which any strategy can use through an [exchanger]. In an exchange, a node pushes
// values to a peer, and pulls the peer's values in the reply. The strategy decides only with whom, and when.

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

// routeExchanges routes the peers' messages to the store. typ is their type on the wire.
func routeExchanges(n *node.Node, typ string, to actor.Ref[message]) {
	node.Route[pushPullMessage](n, typ, to)
}

// exchanger is the store's side of the links. It reads the settings retry, retry-max and batch-bytes.
type exchanger struct {
	store  *store            `eddy:"-"`
	typ    string            `eddy:"-"`
	behind func(peer string) `eddy:"-"`
	links  map[string]actor.Ref[pushPullCommand]
}

// newExchanger returns an exchanger whose messages have the type typ. After each call of begin and each message from a
// peer, it calls behind unless that peer has acknowledged the whole log. Any message may be lost, in the network or in
// a full mailbox, so the strategy must then begin another exchange with that peer at some time.
func newExchanger(s *store, typ string, behind func(peer string)) *exchanger {
	return &exchanger{store: s, typ: typ, behind: behind, links: make(map[string]actor.Ref[pushPullCommand])}
}

// begin begins an exchange, unless the peer is up to date or the link is still waiting for a reply.
func (e *exchanger) begin(peer string) { e.instruct(peer, nil) }

// receive handles m if it is a message from a peer, and reports whether the log has grown.
func (e *exchanger) receive(m message) (grown bool) {
	received, ok := m.(pushPullMessage)
	if !ok {
		return false
	}
	if _, listed := e.store.node.Place(received.From); !listed {
		return false
	}

	// The link acknowledges the values, so it gets the message only when they are durable.
	return e.store.set.learn(received.Body.Values, set.Origin{}, func(err error) {
		if err == nil {
			e.instruct(received.From, &received.Body)
		}
	})
}

// instruct sends a command to a link. The peer counts as behind unless the link replies that it is up to date.
func (e *exchanger) instruct(peer string, received *pushPullBody) {
	actor.AskFor(e.store.c, e.link(peer), time.Second, func(reply actor.Reply[bool]) pushPullCommand {
		return pushPullCommand{Reply: reply, log: e.store.set.Log, received: received}
	}, func(upToDate actor.Answer[bool]) {
		if upToDate.Err != nil || !upToDate.Value {
			e.behind(peer)
		}
	})
}

// link returns the link to a peer, and spawns it on first use.
func (e *exchanger) link(peer string) actor.Ref[pushPullCommand] {
	if !e.links[peer].IsZero() {
		return e.links[peer]
	}

	// The constructor runs in the link's actor, so it must not read the store.
	n := e.store.node
	typ := e.typ
	window := e.store.batchBytes()
	config := e.store.config
	create := func(c *actor.Context[pushPullCommand]) actor.Actor[pushPullCommand] {
		l := &pushPullLink{node: n.For(c), typ: typ, peer: peer, window: window, config: &config}
		l.incarnation = 1 + c.Rand().Int64N(1<<48)
		l.reset()
		return l
	}

	e.links[peer] = actor.Spawn(e.store.c, "link/"+peer, create, config.mailboxOptions()...)
	return e.links[peer]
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
	typ    string     `eddy:"-"` // type of the messages on the wire
	peer   string
	window int     // maximum bytes of unacknowledged values
	config *Config `eddy:"-"`

	incarnation, peerIncarnation int64 // random numbers that reveal a restart

	acked, sent int             // positions in this node's log
	inFlight    []int           // the positions between those two whose values were sent, and not skipped
	attempt     int             // increases whenever sent moves back, which outdates earlier acknowledgements
	confirmed   bool            // the peer's current incarnation has sent an acknowledgement
	unanswered  int             // number of requests since the last reply
	retryAt     time.Duration   // no new request is sent before this time
	fromPeer    map[string]bool // values that the peer has sent, and therefore does not need
	ack         pushPullAck     // how much of the peer's log has arrived

	flight link.FlightTrace `eddy:"-"`
}

func (l *pushPullLink) Receive(c *actor.Context[pushPullCommand], m pushPullCommand) {
	if c.Traced() {
		defer l.traceChanges(c, *l)
	}
	switch {
	case m.received != nil:
		l.handle(m.received, m.log)
	case !l.isUpToDate(m.log) && c.Elapsed() >= l.retryAt:
		l.request(c, m.log)
	}
	m.Send(l.isUpToDate(m.log))
}

// request sends a request, and sets the time before which the link waits for the reply.
func (l *pushPullLink) request(c *actor.Context[pushPullCommand], log set.Log) {
	if l.unanswered > 0 && c.Traced() {
		c.Trace(actor.RecordRetry, actor.Fact{Peer: l.peer, About: actor.FactSent})
	}
	l.retryAt = c.Elapsed() + rtt.Backoff(l.config.Retry, l.unanswered, l.config.RetryMax)
	l.unanswered++
	l.send(log, true)
}

func (l *pushPullLink) isUpToDate(log set.Log) bool { return l.confirmed && l.acked == log.Len() }

// reset forgets what the peer has, because a restart may have lost any of it.
func (l *pushPullLink) reset() {
	l.attempt++
	l.acked = 0
	l.sent = 0
	l.inFlight = nil
	l.confirmed = false
	l.fromPeer = make(map[string]bool)
	l.ack = pushPullAck{}
}

// handle processes a peer's message, whose values are in the log already, and replies to a request.
func (l *pushPullLink) handle(b *pushPullBody, log set.Log) {
	peerRestarted := l.peerIncarnation != 0 && l.peerIncarnation != b.Sender
	if peerRestarted {
		l.reset()
	}
	l.peerIncarnation = b.Sender

	l.handleValues(b)
	l.handleAck(b, log)

	if b.Pull {
		l.send(log, false)
	} else {
		l.retryAt = 0
		l.unanswered = 0
	}
}

// handleValues updates the acknowledgement of the peer's log.
func (l *pushPullLink) handleValues(b *pushPullBody) {
	for _, v := range b.Values {
		l.fromPeer[string(v)] = true
	}

	// A message to an earlier incarnation omits values that this one may have lost, so it does not count.
	toEarlier := b.Receiver != 0 && b.Receiver != l.incarnation
	contiguous := b.First <= l.ack.Count
	if contiguous && !toEarlier {
		l.ack.Count = max(l.ack.Count, b.End)
	}
	l.ack.Attempt = b.Attempt
	l.ack.Gap = l.ack.Count < b.End
}

// handleAck processes the peer's acknowledgement of this node's log.
func (l *pushPullLink) handleAck(b *pushPullBody, log set.Log) {
	ack := b.Ack
	if b.Receiver != l.incarnation || ack.Attempt != l.attempt {
		return // It refers to an earlier incarnation, or to messages from before sent last moved back.
	}
	if ack.Count < 0 || ack.Count > log.Len() {
		return // No correct peer sends this.
	}

	l.confirmed = true
	if ack.Gap { // A timeout alone retransmits no values, so a slow link carries each only once.
		l.attempt++
		l.acked = ack.Count
		l.sent = ack.Count
		l.inFlight = nil
		return
	}
	l.acked = max(l.acked, ack.Count)
	l.sent = max(l.sent, ack.Count)
	l.inFlight = slices.DeleteFunc(l.inFlight, func(position int) bool { return position < l.acked })
}

// send sends the acknowledgement, and as many new values as the window allows.
func (l *pushPullLink) send(log set.Log, pull bool) {
	b := pushPullBody{
		Pull:     pull,
		Sender:   l.incarnation,
		Receiver: l.peerIncarnation,
		Attempt:  l.attempt,
		First:    l.sent,
		Ack:      l.ack,
	}

	end := batchEnd(log, l.acked, l.window)
	for ; l.sent < end; l.sent++ {
		if v := log.At(l.sent); !l.fromPeer[string(v)] {
			b.Values = append(b.Values, v)
			l.inFlight = append(l.inFlight, l.sent)
		}
	}
	b.End = l.sent
	if b.End == log.Len() { // All values from the peer are in the log, so each has been skipped.
		l.fromPeer = make(map[string]bool)
	}

	l.node.Send(l.peer, l.typ, b)
}

func (l *pushPullLink) View() string {
	return fmt.Sprintf("%s acknowledged up to %d, sent up to %d, %d in flight; received up to %d",
		l.peer, l.acked, l.sent, l.InFlight(), l.ack.Count)
}

// InFlight implements [link.FlightCounter].
func (l *pushPullLink) InFlight() int { return len(l.inFlight) }

// traceChanges records the progress of the link since an earlier copy of it, as docs/log-formats.md defines the facts.
func (l *pushPullLink) traceChanges(c *actor.Context[pushPullCommand], before pushPullLink) {
	traceIf := func(changed bool, kind actor.RecordKind, about string, first, last int) {
		if changed {
			l.flight.Trace(c, kind, actor.Fact{About: about, Peer: l.peer, First: int64(first), Last: int64(last)}, l)
		}
	}

	restarted := before.peerIncarnation != 0 && before.peerIncarnation != l.peerIncarnation
	if restarted {
		before.reset()
	}
	traceIf(restarted, actor.RecordState, actor.FactForgot, 0, 0)
	traceIf(l.ack.Count > before.ack.Count, actor.RecordState, actor.FactHas, 0, l.ack.Count)
	traceIf(l.acked > before.acked, actor.RecordState, actor.FactAcked, 0, l.acked)

	rewound := l.attempt > before.attempt && l.acked < before.sent
	traceIf(rewound, actor.RecordRetry, actor.FactSent, l.acked+1, before.sent)
	sent := max(before.sent, l.acked)
	traceIf(l.sent > sent, actor.RecordState, actor.FactSent, sent+1, l.sent)
	l.flight.EndStep(c, l.peer, l)
}
