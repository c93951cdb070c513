package gossip

import (
	"fmt"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/gossip/internal/relay"
	"eddy/gossip/internal/set"
	"eddy/internal/nodekit/handover"
	"eddy/internal/nodekit/peers"
	"eddy/internal/servicekit/link"
)

// The messages of a hand-over. The stopping node receives all but the last two.
type (
	handOverPoll struct {
		node.Request[node.None, handover.Status]
	}
	handOverSummary struct {
		node.Request[handOverSummaryBody, node.None]
	}
	handOverAck struct {
		node.Request[handOverAckBody, node.None]
	}
	// timerRetryHandOver is like timerRetryLinks.
	timerRetryHandOver struct{}

	handOverQuery struct {
		node.Request[relay.Query, node.None]
	}
	handOverValues struct {
		node.Request[relay.Body, node.None]
	}
)

// These are the replies to a stopping node. Transient is set if their sender is stopping too and has no disk, so that
// its copy does not count.
type (
	handOverSummaryBody struct {
		relay.Summary
		Transient bool `json:"transient,omitzero"`
	}
	handOverAckBody struct {
		Acked     int64 `json:"acked"`
		Transient bool  `json:"transient,omitzero"`
	}
)

func (handOverPoll) isMessage()       {}
func (handOverSummary) isMessage()    {}
func (handOverAck) isMessage()        {}
func (timerRetryHandOver) isMessage() {}
func (handOverQuery) isMessage()      {}
func (handOverValues) isMessage()     {}

func routeHandOver(n *node.Node, to actor.Ref[message]) {
	node.Route[handOverPoll](n, handover.Type, to)
	node.Route[handOverSummary](n, relay.HandOverSummaryType, to)
	node.Route[handOverAck](n, relay.HandOverAckType, to)
	node.Route[handOverQuery](n, relay.HandOverQueryType, to)
	node.Route[handOverValues](n, relay.HandOverValuesType, to)
}

const (
	// initialRecipients is the number of peers that a stopping node contacts first. It doubles after each widenAfter
	// until one of them has confirmed the set, but not beyond maxSlowRecipients if one has replied.
	initialRecipients = 2
	maxSlowRecipients = 8
	widenAfter        = 400 * time.Millisecond
)

// handOver is the part of the store that hands the set to other nodes during an orderly stop, and accepts their sets.
// It is the same for all strategies. It ignores the topology, because a node's only neighbour may be down, and contacts
// the next nodes in the node list. They spread the values that they were missing as if clients had added them.
type handOver struct {
	c     *actor.Context[message]
	node  *node.Node `eddy:"-"`
	store *store     `eddy:"-"`

	// links is nil until the stop begins. Key 0 stands for the next node in the list, and so on.
	links      *link.Set[message, relay.Command, int]
	log        set.Log     `eddy:"-"` // the values to hand over; those that peers gossip during the stop are left out
	outdated   bool        // the node has acknowledged values that are not in log
	recipients []recipient // by the key of their link

	widenedAt   time.Duration // when the last recipients were added
	remainingAt time.Duration // the last poll at which no peer had confirmed log
}

// recipient is the state of a peer to which the set is being handed.
type recipient struct {
	confirmed int // how much of the log it has confirmed
	replied   bool
	transient bool // its copy does not count
}

func (r *recipient) noteReply(transient bool) {
	r.replied = true
	r.transient = r.transient || transient
}

// isReceiving reports whether the peer can be expected to confirm the set.
func (r *recipient) isReceiving() bool { return r.replied && !r.transient }

// receive handles m if it belongs to a hand-over, and reports whether it does.
func (h *handOver) receive(m message) bool {
	switch m := m.(type) {
	case handOverSummary:
		if key, ok := h.keyOf(m.From); ok {
			h.recipients[key].noteReply(m.Body.Transient)
			keys := h.store.sketchKeys()[:h.log.Len()]
			h.links.Send(key, relay.ReceivedSummary{Log: h.log, Keys: keys, Summary: m.Body.Summary})
		}
	case handOverAck:
		if key, ok := h.keyOf(m.From); ok {
			h.recipients[key].noteReply(m.Body.Transient)
			h.links.Send(key, relay.ReceivedBatch{Log: h.log, Acked: m.Body.Acked})
		}
	case timerRetryHandOver:
		h.links.Retry()
	case handOverQuery:
		keys := h.store.sketchKeys()
		reply := handOverSummaryBody{Summary: keys.Summarize(m.Body, len(keys)), Transient: h.isTransient()}
		h.accept(m.From, nil, relay.HandOverSummaryType, reply)
	case handOverValues:
		reply := handOverAckBody{Acked: m.Body.ID, Transient: h.isTransient()}
		h.accept(m.From, m.Body.Values, relay.HandOverAckType, reply)
	default:
		return false
	}
	return true
}

func (h *handOver) isTransient() bool { return h.links != nil && !h.store.storage.hasJournal() }

// accept adds a stopping peer's values, and sends a reply once the whole set is durable. After a failed write, the peer
// retransmits its message or turns to another node.
func (h *handOver) accept(peer string, values []wire.Raw, replyType string, reply any) {
	if _, listed := h.node.Place(peer); !listed {
		return
	}

	// The peer relies on this node's copy, so if this node is stopping too, it must hand over its current set.
	h.outdated = true
	h.store.ensureStarted()
	h.store.replica.adopt(values, func(err error) {
		if err == nil {
			h.node.Send(peer, replyType, reply)
		}
	})
}

// keyOf returns the key of the link to a peer, and reports whether there is one.
func (h *handOver) keyOf(peer string) (key int, ok bool) {
	self, _ := h.node.Place(h.node.ID())
	index, listed := h.node.Place(peer)
	key = (index - self - 1 + len(h.node.IDs())) % len(h.node.IDs())
	return key, listed && key < len(h.recipients)
}

// poll advances this node's hand-over, and returns its state.
func (h *handOver) poll() handover.Status {
	if h.links == nil {
		h.outdated = true
		h.links = link.NewSet[message](h.c, timerRetryHandOver{}, link.Spec[relay.Command, int]{
			Node: h.node, Name: "handover", Open: h.openLink,
			OnReport: func(key, length int) { h.recipients[key].confirmed = length },
			Resync:   func(key, _ int) { h.links.Send(key, relay.Offer{Log: h.log}) },
		})
	}

	// A peer's gossip does not extend the log, or the hand-over would never end under load.
	if h.outdated {
		h.outdated = false
		h.log = h.store.replica.values().Log
		for key := range h.recipients {
			h.links.Send(key, relay.Offer{Log: h.log})
		}
	}

	now := h.c.Elapsed()
	var copies, transient int
	receiving := false
	for _, r := range h.recipients {
		switch {
		case r.transient:
			transient++
		case r.confirmed == h.log.Len():
			copies++
		}
		receiving = receiving || r.isReceiving()
	}

	switch {
	case h.log.Len() == 0:
		return handover.Status{}
	case copies > 0:
		wanted := min(initialRecipients, len(h.recipients)-transient)
		return handover.Status{Busy: copies < wanted && now-h.remainingAt < handover.Grace}
	}

	// No peer has confirmed the log, so further peers may be needed.
	h.remainingAt = now
	others := len(h.node.IDs()) - 1
	limit := others
	if receiving {
		limit = min(limit, maxSlowRecipients)
	}
	if transient == len(h.recipients) || now-h.widenedAt >= widenAfter {
		h.widen(limit)
	}

	// If other nodes are stopping, those that stay silent have probably exited.
	restHaveExited := transient > 0 && !receiving && now-h.widenedAt >= handover.JointStopTimeout
	futile := transient == others || restHaveExited
	return handover.Status{Remains: fmt.Sprintf("the whole set (size %d)", h.log.Len()), Futile: futile}
}

// widen doubles the number of recipients, up to a limit.
func (h *handOver) widen(limit int) {
	wanted := min(max(2*len(h.recipients), initialRecipients), limit)
	for len(h.recipients) < wanted {
		h.widenedAt = h.c.Elapsed()
		h.recipients = append(h.recipients, recipient{})
		h.links.Send(len(h.recipients)-1, relay.Offer{Log: h.log})
	}
}

func (h *handOver) openLink(key int) (string, link.Constructor[relay.Command, int]) {
	self, _ := h.node.Place(h.node.ID())
	ids := h.node.IDs()
	peer := ids[(self+1+key)%len(ids)]

	logLen := h.log.Len()
	limit := peers.PayloadMax(h.node)
	return peer, func(env link.Env[relay.Command, int], start link.Start) link.Machine[relay.Command] {
		return relay.NewHandOver(env, logLen, limit, start.Incarnation())
	}
}
