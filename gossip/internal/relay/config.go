package relay

import (
	"time"

	"eddy/gossip/internal/set"
	"eddy/internal/servicekit/link"
)

// Config is the configuration of a [Link]. It never changes.
type Config struct {
	Rules        Rules
	Index        int32 // identifies the link in [set.Origin]
	Role         Role  // the initial role
	Durable      bool  // the node has a journal
	Restored     int   // number of values in the log that came from the journal
	MessageBytes int   // how many bytes of values or sketches fit into a line

	// Package gossip documents these settings.
	Ack                       Ack
	AckDelay, Retry, RetryMax time.Duration
	BatchBytes                int
	Bug                       link.Bug
}

// Ack selects how a link learns what its peer has received.
type Ack string

// The values of the flag --ack.
const (
	AckNone       Ack = "none"
	AckEach       Ack = "each"
	AckCumulative Ack = "cumulative"
)

// Rules describes how a strategy spreads values.
type Rules struct {
	SendsToAll bool // values from clients go to every node, not only to the neighbours
	Forwards   bool // values from peers go to the neighbours
	Batches    bool // the strategy is batch
}

// Direct reports whether the origin of a value sends it to every node.
func (r Rules) Direct() bool { return r.SendsToAll || !r.Forwards }

// Role describes how the topology uses a link.
type Role struct {
	Neighbour   bool          // the peer is adjacent in the topology
	Interval    time.Duration // time between batches; 0 sends values immediately
	BetweenHubs bool          // both nodes are hubs of clusters
}

// used reports whether a strategy sends any values over the link.
func (r Role) used(rules Rules) bool { return r.Neighbour || rules.SendsToAll }

// Carries reports whether a strategy sends a value over the link, provided that it did not come from the link's peer.
func (r Role) Carries(rules Rules, from set.Origin) bool {
	switch {
	case from.Link == set.FromClient:
		return r.used(rules)
	case r.BetweenHubs && from.Hub && rules.Batches:
		return false // the first hub to receive the value sends it to all other hubs
	}
	return r.Neighbour && rules.Forwards
}
