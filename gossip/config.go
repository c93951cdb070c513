package gossip

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/gossip/internal/star"
	"eddy/internal/setting"
)

// Dissemination is how values spread.
type Dissemination string

const (
	// Flood sends a new value at once to every neighbour but the one that it came from.
	Flood Dissemination = "flood"
	// Origin sends a value from the node that a client gave it to, to all others.
	Origin Dissemination = "origin"
	// Detour is Origin, and each node also sends what is new to its neighbours. So a value passes a cut link by way of
	// a third node.
	Detour Dissemination = "detour"
	// Paced is Batch over a star, with the batches of the leaves timed to reach the hub just before it sends its own.
	Paced Dissemination = "paced"
	// Batch sends each neighbour at intervals what it has not acknowledged.
	Batch Dissemination = "batch"
)

// Ack is how a node learns what a neighbour has received.
type Ack string

const (
	// AckNone does not acknowledge: what the network loses is lost.
	AckNone Ack = "none"
	// AckEach acknowledges each message, which is repeated until then.
	AckEach Ack = "each"
	// AckCumulative acknowledges everything up to a number, if possible on a message with values.
	AckCumulative Ack = "cumulative"
)

// Config is a strategy. Zero fields stand for defaults, which [Config.Settings] has with the meaning and the limits of
// each.
type Config struct {
	Dissemination Dissemination
	Topology      string
	Ack           Ack

	Interval      time.Duration
	LeafInterval  time.Duration // 0 sends at once, since the neighbour batches
	HubInterval   time.Duration // a short one costs little, since few values begin at one hub, and sends most of them at once
	LatencyTarget time.Duration
	AckDelay      time.Duration
	Retry         time.Duration // should be longer than AckDelay and a round trip
	RetryMax      time.Duration
	BatchBytes    int
	Mailbox       int
	Overflow      node.Overflow   // of full mailboxes
	Journal       journal.Options // Dir, SyncLatency and Bug are used
	// Bug breaks the strategy on purpose, to test the tests. SkipRetries works with each Ack but AckNone, the others
	// with AckCumulative.
	Bug Bug

	// Deprecated: Use Bug.
	Fault Fault
	// Deprecated: Set Bug to [SkipRetries].
	SkipRetries bool
}

// With the defaults `eddy serve broadcast` meets challenges 3a to 3e: docs/broadcast.md has the measurements.
const (
	defaultInterval = 250 * time.Millisecond
	defaultWindow   = 482 * time.Millisecond // of Paced
	retryAfterAck   = time.Second            // on top of the acknowledgement's delay
	ackDelayLong    = 2 * time.Second        // of Paced
)

// Settings describes the fields. Defaults come after those that they depend on.
func (c *Config) Settings() setting.List {
	isPaced := func() bool { return c.Dissemination == Paced }
	batches := func() bool { return c.Dissemination == Batch || isPaced() }
	return append(setting.List{
		{Name: "strategy", Field: &c.Dissemination, Default: Batch, Choices: setting.Names(Flood, Origin, Detour, Batch, Paced)},
		{Name: "ack", Field: &c.Ack, Choices: setting.Names(AckNone, AckEach, AckCumulative), Default: setting.Rule("cumulative for batch and paced, else each", func() Ack {
			if batches() {
				return AckCumulative
			}
			return AckEach
		})},
		{Name: "topology", Field: &c.Topology, Help: "one of " + topologyNames, Default: setting.Rule(fmt.Sprintf("star for batch and paced; for batch from %d nodes on clusters:k, k the root of their number; grid for flood, mesh for origin, line for detour", starNodesMax+1), func() string {
			return map[Dissemination]string{Flood: "grid", Origin: "mesh", Detour: "line", Batch: "star", Paced: "star"}[c.Dissemination]
		})},
		{Name: "latency-target", Field: &c.LatencyTarget, Default: setting.Words("none"), Help: "paced: longest stable latency wanted; the hub then chooses its interval, up to {interval}"},
		{Name: "interval", Field: &c.Interval, Help: "time between two batches to a neighbour", Default: setting.Rule(fmt.Sprintf("%v for batch, %v from %d nodes on; %v for paced", defaultInterval, largeInterval, starNodesMax+1, defaultWindow), func() time.Duration {
			switch {
			case isPaced():
				return cmp.Or(star.WindowMax(c.LatencyTarget), defaultWindow)
			case batches():
				return defaultInterval
			}
			return 0
		})},
		{Name: "leaf-interval", Field: &c.LeafInterval, Help: "batch: {interval} of a node with one neighbour; 0: at once"},
		{Name: "hub-interval", Field: &c.HubInterval, Help: "batch: time between two batches of a hub to another, with clusters:k", Default: setting.Words(fmt.Sprintf("{interval}; %v where clusters are the default", hubInterval))},
		{Name: "ack-delay", Field: &c.AckDelay, Help: "cumulative: how long an acknowledgement waits for a message that can carry it", Default: setting.Rule("3 intervals; for paced 4, at most 2s or a window and a quarter", func() time.Duration {
			switch {
			case isPaced():
				return min(4*c.Interval, max(ackDelayLong, c.Interval*5/4))
			case c.Ack == AckCumulative:
				return max(3*c.Interval, defaultInterval)
			}
			return 0
		})},
		{Name: "retry", Field: &c.Retry, Help: "time until unacknowledged values are sent again", Default: setting.Rule("1s, plus {ack-delay}; for paced an interval, at least 500ms, plus {ack-delay}", func() time.Duration {
			if isPaced() {
				return c.AckDelay + max(c.Interval, retryAfterAck/2)
			}
			return c.AckDelay + retryAfterAck
		})},
		{Name: "retry-max", Field: &c.RetryMax, Help: "bound on the doubling of {retry}", Default: setting.Rule("{retry} for cumulative, else twice that", func() time.Duration {
			if c.Ack == AckCumulative {
				return c.Retry // it includes the delay of acknowledgements, and one message asks for all of them
			}
			return 2 * c.Retry
		})},
		{Name: "batch-bytes", Field: &c.BatchBytes, Default: 64 << 10, Help: "most bytes of values in one message; a longer value has one of its own"},
		{Name: "mailbox", Field: &c.Mailbox, Default: 256, Help: "messages that an actor's mailbox holds"},
		{Name: "overflow", Field: &c.Overflow, Default: node.Reject, Choices: setting.Names(node.Reject, node.DropNewest, node.DropOldest), Help: "what a full mailbox does with a message"},
	}, journal.Settings(&c.Journal.Dir, &c.Journal.SyncLatency, "the set")...)
}

// mailboxOptions returns the options of the store and of its links.
func (c *Config) mailboxOptions() []actor.Option {
	return []actor.Option{actor.Capacity(c.Mailbox), c.Overflow.Option()}
}

// sendsToAll reports whether a node sends its clients' values directly to every other node.
func (c *Config) sendsToAll() bool { return c.Dissemination == Origin || c.Dissemination == Detour }

// filled returns c with its defaults filled in, or why it makes no sense.
func (c Config) filled() (Config, error) {
	c.Bug = c.bug()
	err := c.Settings().Complete(c.checkSense)
	return c, err
}

// Check reports why c makes no sense.
func (c Config) Check() error {
	_, err := c.filled()
	return err
}

// checkSense refuses valid parts that make no sense together.
func (c *Config) checkSense() error {
	if c.Topology != "" {
		if _, err := parseTopology(c.Topology); err != nil {
			return err
		}
	}
	switch {
	case c.RetryMax != 0 && c.Retry > c.RetryMax:
		return setting.Errorf("{retry} %v is longer than {retry-max} %v", c.Retry, c.RetryMax)
	case c.Dissemination == Origin && c.Topology != "" && c.Topology != "mesh":
		return setting.Errorf("{strategy} origin with {topology} %s: the origin sends to every node itself, only mesh fits", c.Topology)
	case c.Dissemination == Paced && c.Topology != "" && c.Topology != "star":
		return setting.Errorf("{strategy} paced with {topology} %s: pacing is between the leaves and the hub of a star", c.Topology)
	case c.Dissemination == Paced && c.Ack != "" && c.Ack != AckCumulative:
		return setting.Errorf("{strategy} paced with {ack} %s: its acknowledgements ride on its batches, only cumulative fits", c.Ack)
	case c.Dissemination == Paced && c.LeafInterval != 0:
		return setting.Errorf("{leaf-interval} %v with {strategy} paced: a leaf's batches follow the hub's {interval}", c.LeafInterval)
	case c.Dissemination == Detour && c.Topology == "mesh":
		return setting.Errorf("{strategy} detour with {topology} mesh: every node would send every value to every other; choose a sparser topology")
	case c.Ack == AckNone && c.Journal.Dir != "":
		return setting.Errorf("{data} %s with {ack} none: what the network loses is lost anyway; choose {ack} each or cumulative", c.Journal.Dir)
	case c.Dissemination == Batch && c.Ack == AckNone:
		return setting.Errorf("{strategy} batch with {ack} none: a batch repeats what is not acknowledged; choose {ack} each or cumulative")
	case c.Dissemination != Batch && c.Dissemination != Paced && c.Interval != 0:
		return setting.Errorf("{interval} %v with {strategy} %s: only batch and paced have an interval", c.Interval, c.Dissemination)
	case c.Dissemination != Paced && c.LatencyTarget != 0:
		return setting.Errorf("{latency-target} %v with {strategy} %s: only paced chooses its interval", c.LatencyTarget, c.Dissemination)
	case c.Dissemination != Batch && c.LeafInterval != 0:
		return setting.Errorf("{leaf-interval} %v with {strategy} %s: only batch has an interval", c.LeafInterval, c.Dissemination)
	case c.HubInterval != 0 && (c.Dissemination != Batch || !strings.HasPrefix(c.Topology, "clusters:")):
		return setting.Errorf("{hub-interval} %v with {strategy} %s: only batch with {topology} clusters:k has batches from hub to hub", c.HubInterval, c.Dissemination)
	case c.Ack == AckNone && (c.Retry != 0 || c.RetryMax != 0):
		return setting.Errorf("{retry} with {ack} none: without acknowledgement nothing is sent again")
	case c.AckDelay != 0 && (c.Ack == AckNone || c.Ack == AckEach || c.Ack == "" && c.Dissemination != Batch && c.Dissemination != Paced):
		return setting.Errorf("{ack-delay} %v: only {ack} cumulative delays its acknowledgements", c.AckDelay)
	}
	return nil
}
