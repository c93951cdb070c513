package gossip

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/gossip/internal/relay"
	"eddy/gossip/internal/star"
	"eddy/internal/actorkit/overrides"
	"eddy/internal/setting"
)

// Dissemination selects how values spread.
type Dissemination string

const (
	// Flood immediately sends a new value to every neighbour except the one that it came from.
	Flood Dissemination = "flood"
	// Origin sends each value directly from the node that received it from a client to all other nodes.
	Origin Dissemination = "origin"
	// Detour is like Origin, but each node also sends new values to its neighbours, so a value can bypass a cut link
	// through a third node.
	Detour Dissemination = "detour"
	// Paced is like Batch with a star topology, but each leaf times its batch to arrive just before the hub sends the
	// next batch.
	Paced Dissemination = "paced"
	// Batch periodically sends each neighbour the values that it is missing.
	Batch Dissemination = "batch"
)

// Ack selects how a node learns what a neighbour has received.
type Ack string

const (
	// AckNone sends no acknowledgements, so values that the network loses stay lost.
	AckNone Ack = "none"
	// AckEach acknowledges each message. The sender retransmits a message until it is acknowledged.
	AckEach Ack = "each"
	// AckCumulative acknowledges all values up to a sequence number. Acknowledgements are piggybacked on other messages
	// when possible.
	AckCumulative Ack = "cumulative"
)

// Config selects and tunes a strategy. Fields with the zero value take their defaults. [Config.Settings] lists the
// meaning, default and limits of each field.
type Config struct {
	Dissemination Dissemination
	Topology      string
	Ack           Ack

	Interval      time.Duration
	LeafInterval  time.Duration // batch interval of a node with one neighbour; 0 sends values immediately
	HubInterval   time.Duration // batch interval between hubs; can be short, as few values start at each hub
	LatencyTarget time.Duration
	AckDelay      time.Duration
	Retry         time.Duration // retransmission timeout; it should exceed AckDelay plus a round trip
	RetryMax      time.Duration
	BatchBytes    int
	Mailbox       int
	Overflow      node.Overflow   // overflow policy of a full mailbox
	Journal       journal.Options // storage options; only Dir, SyncLatency and Bug are used
	// Bug deliberately breaks the strategy, to check that tests notice. SkipRetries works with AckEach and
	// AckCumulative, the other bugs only with AckCumulative.
	Bug Bug

	// Deprecated: Use Bug.
	Fault Fault
	// Deprecated: Set Bug to [SkipRetries].
	SkipRetries bool
}

// With the defaults, `eddy serve broadcast` passes challenges 3a to 3e. docs/performance.md has the measurements.
const (
	defaultInterval    = 250 * time.Millisecond
	defaultWindow      = 482 * time.Millisecond // default batch interval of Paced
	retryAfterAck      = time.Second            // the default Retry exceeds AckDelay by this much
	maxDefaultAckDelay = 2 * time.Second        // bounds the default AckDelay of Paced
)

var defaultTopology = map[Dissemination]string{
	Flood: "grid", Origin: "mesh", Detour: "line", Batch: "star", Paced: "star",
}

// Settings describes the fields of c. Each setting is listed after the settings that its default depends on.
func (c *Config) Settings() setting.List {
	isPaced := func() bool { return c.Dissemination == Paced }
	batches := func() bool { return c.Dissemination == Batch || isPaced() }
	topologyRule := fmt.Sprintf("star for batch and paced, but with %d or more nodes clusters:k, "+
		"where k is the square root of the node count; grid for flood, mesh for origin, line for detour", maxStarNodes+1)
	intervalRule := fmt.Sprintf("%v for batch, or %v with %d or more nodes; %v for paced",
		defaultInterval, largeInterval, maxStarNodes+1, defaultWindow)
	return append(setting.List{
		{Name: "strategy", Field: &c.Dissemination, Default: Batch,
			Choices: setting.Names(Flood, Origin, Detour, Batch, Paced)},
		{Name: "ack", Field: &c.Ack,
			Choices: setting.Names(AckNone, AckEach, AckCumulative),
			Default: setting.Rule("cumulative for batch and paced, otherwise each", func() Ack {
				if batches() {
					return AckCumulative
				}
				return AckEach
			})},
		{Name: "topology", Field: &c.Topology,
			Help:    "one of " + topologyNames,
			Default: setting.Rule(topologyRule, func() string { return defaultTopology[c.Dissemination] })},
		{Name: "latency-target", Field: &c.LatencyTarget,
			Default: setting.Words("none"),
			Help:    "paced: target for the maximum stable latency; the hub then chooses its interval, up to {interval}"},
		{Name: "interval", Field: &c.Interval,
			Help: "interval between batches to a neighbour",
			Default: setting.Rule(intervalRule, func() time.Duration {
				switch {
				case isPaced():
					return cmp.Or(star.WindowMax(c.LatencyTarget), defaultWindow)
				case batches():
					return defaultInterval
				}
				return 0
			})},
		{Name: "leaf-interval", Field: &c.LeafInterval,
			Help: "batch: {interval} for a node with only one neighbour; 0 sends immediately"},
		{Name: "hub-interval", Field: &c.HubInterval,
			Help:    "batch: interval between batches from one hub to another, with clusters:k",
			Default: setting.Words(fmt.Sprintf("{interval}; %v where clusters are the default", hubInterval))},
		{Name: "ack-delay", Field: &c.AckDelay,
			Help: "cumulative: how long an acknowledgement waits to be piggybacked on another message",
			Default: setting.Rule("3 intervals; for paced 4, at most 2s or a window and a quarter",
				func() time.Duration {
					switch {
					case isPaced():
						return min(4*c.Interval, max(maxDefaultAckDelay, c.Interval*5/4))
					case c.Ack == AckCumulative:
						return max(3*c.Interval, defaultInterval)
					}
					return 0
				})},
		{Name: "retry", Field: &c.Retry,
			Help: "timeout before unacknowledged values are retransmitted",
			Default: setting.Rule("1s, plus {ack-delay}; for paced an interval, at least 500ms, plus {ack-delay}",
				func() time.Duration {
					if isPaced() {
						return c.AckDelay + max(c.Interval, retryAfterAck/2)
					}
					return c.AckDelay + retryAfterAck
				})},
		{Name: "retry-max", Field: &c.RetryMax,
			Help: "upper limit for the exponential backoff of {retry}, unless round trips are longer",
			Default: setting.Rule("{retry} for cumulative, otherwise twice that", func() time.Duration {
				if c.Ack == AckCumulative {
					return c.Retry // no backoff: Retry includes AckDelay, and a retry to a silent peer is one message
				}
				return 2 * c.Retry
			})},
		{Name: "batch-bytes", Field: &c.BatchBytes, Default: 64 << 10,
			Help: "maximum bytes of values per message; a longer value is sent alone"},
		{Name: "mailbox", Field: &c.Mailbox, Default: 256, Max: overrides.MailboxMax, Help: "capacity of each actor's mailbox, in messages"},
		{Name: "overflow", Field: &c.Overflow, Default: node.Reject,
			Choices: setting.Names(node.Reject, node.DropNewest, node.DropOldest, node.Grow),
			Help:    "overflow policy of a full mailbox"},
	}, journal.Settings(&c.Journal.Dir, &c.Journal.SyncLatency, "the set")...)
}

// mailboxOptions returns the options of the store and of its links.
func (c *Config) mailboxOptions() []actor.Option {
	return []actor.Option{actor.Capacity(c.Mailbox), c.Overflow.Option()}
}

// rules returns how a strategy other than Paced spreads values.
func (c *Config) rules() relay.Rules {
	direct := c.Dissemination == Origin || c.Dissemination == Batch && c.Topology == "mesh"
	return relay.Rules{
		SendsToAll: c.Dissemination == Origin || c.Dissemination == Detour,
		Forwards:   !direct,
		Batches:    c.Dissemination == Batch,
	}
}

// withDefaults returns c with its defaults filled in, or an error if c is invalid.
func (c Config) withDefaults() (Config, error) {
	c.Bug = c.bug()
	err := c.Settings().Complete(c.checkCombination)
	return c, err
}

// Check returns an error if c is invalid.
func (c Config) Check() error {
	_, err := c.withDefaults()
	return err
}

// checkCombination rejects combinations of fields that are each valid on their own.
func (c *Config) checkCombination() error {
	if c.Topology != "" {
		if _, err := parseTopology(c.Topology); err != nil {
			return err
		}
	}
	switch {
	case c.RetryMax != 0 && c.Retry > c.RetryMax:
		return setting.Errorf("{retry} %v is longer than {retry-max} %v", c.Retry, c.RetryMax)
	case c.Dissemination == Origin && c.Topology != "" && c.Topology != "mesh":
		return setting.Errorf("{strategy} origin cannot be used with {topology} %s: the origin sends directly to every node, so it "+
			"needs mesh",
			c.Topology)
	case c.Dissemination == Paced && c.Topology != "" && c.Topology != "star" && !strings.HasPrefix(c.Topology, "clusters:"):
		return setting.Errorf("{strategy} paced cannot be used with {topology} %s: pacing needs a star or clusters",
			c.Topology)
	case c.Dissemination == Paced && c.Ack != "" && c.Ack != AckCumulative:
		return setting.Errorf("{strategy} paced cannot be used with {ack} %s: it piggybacks acknowledgements on batches, so it "+
			"needs cumulative",
			c.Ack)
	case c.Dissemination == Paced && c.LeafInterval != 0:
		return setting.Errorf("{leaf-interval} %v cannot be used with {strategy} paced: a leaf's batches follow the hub's {interval}",
			c.LeafInterval)
	case c.Dissemination == Detour && c.Topology == "mesh":
		return setting.Errorf(
			"{strategy} detour cannot be used with {topology} mesh: every node would send every value to every other; choose a " +
				"sparser topology")
	case c.Ack == AckNone && c.Journal.Dir != "":
		return setting.Errorf("{data} %s cannot be used with {ack} none: the network could still lose values; choose {ack} each "+
			"or cumulative",
			c.Journal.Dir)
	case c.Dissemination == Batch && c.Ack == AckNone:
		return setting.Errorf(
			"{strategy} batch cannot be used with {ack} none: batches retransmit unacknowledged values; choose {ack} each or " +
				"cumulative")
	case c.Dissemination != Batch && c.Dissemination != Paced && c.Interval != 0:
		return setting.Errorf("{interval} %v cannot be used with {strategy} %s: only batch and paced have an interval",
			c.Interval, c.Dissemination)
	case c.Dissemination != Paced && c.LatencyTarget != 0:
		return setting.Errorf("{latency-target} %v cannot be used with {strategy} %s: only paced chooses its interval",
			c.LatencyTarget, c.Dissemination)
	case c.Dissemination != Batch && c.LeafInterval != 0:
		return setting.Errorf("{leaf-interval} %v cannot be used with {strategy} %s: only batch has an interval",
			c.LeafInterval, c.Dissemination)
	case c.HubInterval != 0 && (c.Dissemination != Batch || !strings.HasPrefix(c.Topology, "clusters:")):
		return setting.Errorf("{hub-interval} %v cannot be used with {strategy} %s: only batch with {topology} clusters:k has "+
			"batches from hub to hub",
			c.HubInterval, c.Dissemination)
	case c.Ack == AckNone && (c.Retry != 0 || c.RetryMax != 0):
		return setting.Errorf("{retry} cannot be used with {ack} none: without acknowledgements, nothing is retransmitted")
	case c.AckDelay != 0 && (c.Ack == AckNone || c.Ack == AckEach || c.Ack == "" && c.Dissemination != Batch &&
		c.Dissemination != Paced):
		return setting.Errorf("{ack-delay} %v: only {ack} cumulative delays its acknowledgements", c.AckDelay)
	}
	return nil
}
