package gossip

import (
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/base/setting"
)

// strategy decides which peer gets which values, and when. Its methods run in the store, which serves the clients and
// provides the set, the journal and the hand-over.
type strategy interface {
	// handshake is called before the first request, or after a few seconds without one, and for every topology message.
	// The node may have restarted with any part of its values, so it should contact its peers.
	handshake(topology bool)
	// spread is called when a client or a stopping peer has added values to the set.
	spread()
	// receive handles the strategy's own messages: its ticks, its timers, and what its routes deliver.
	receive(m message)
}

// row describes a strategy. The flags, the help, the validation and the tests all read [strategyTable].
type row struct {
	setting.Strategy
	defaults Config // only Topology, Ack and Interval are used
	create   func(s *store) strategy
	routes   func(n *node.Node, c Config, to actor.Ref[message]) // routes the messages of peers to the store
	// convergence estimates how long a value can take to reach every node; see convergence.go.
	convergence func(c *Config, in network) time.Duration

	check        func(c *Config) error // optionally rejects further combinations of settings
	handlesGiven bool                  // the strategy handles topologyRequest, and so supports --topology given
	ownsSet      bool                  // the strategy implements [replica], and has its own journal records
}

// linkFlags apply to the strategies that use package eddy/internal/servicekit/link.
const linkFlags = "topology ack ack-delay retry retry-max batch-bytes data"

var strategyTable = setting.Table[row]{
	{
		Name:     "push-pull",
		Summary:  "in every interval, a node exchanges values with two random neighbours; there is no hub",
		Flags:    "topology interval retry retry-max batch-bytes data",
		Survives: setting.NetworkFaults | setting.DiskLoss | setting.NodeLoss,
		defaults: Config{Topology: "mesh", Interval: pushPullInterval},
		create:   newPushPull, routes: routePushPull,

		convergence: pushPullConvergence,
	},
	{
		Name:     "flood",
		Summary:  "a new value is sent immediately to every neighbour except its sender",
		Flags:    linkFlags,
		Survives: setting.NetworkFaults | setting.DiskLoss | setting.LeafLoss,
		defaults: Config{Topology: "grid", Ack: AckEach},
		create:   newRelayer, routes: routeRelay, handlesGiven: true,

		convergence: hopByHopConvergence,
	},
	{
		Name:     "origin",
		Summary:  "the node that receives a value from a client sends it to all others",
		Flags:    linkFlags,
		Survives: setting.NetworkFaults | setting.DiskLoss | setting.NodeLoss,
		defaults: Config{Topology: "mesh", Ack: AckEach},
		create:   newRelayer, routes: routeRelay, check: checkOrigin,

		convergence: directConvergence,
	},
	{
		Name:     "detour",
		Summary:  "like origin, and every node also sends new values to its neighbours",
		Flags:    linkFlags,
		Survives: setting.NetworkFaults | setting.DiskLoss | setting.NodeLoss,
		defaults: Config{Topology: "line", Ack: AckEach},
		create:   newRelayer, routes: routeRelay, check: checkDetour, handlesGiven: true,

		convergence: directConvergence,
	},
	{
		Name:     "batch",
		Summary:  "each neighbour is periodically sent the values that it is missing",
		Flags:    linkFlags + " interval leaf-interval hub-interval",
		Survives: setting.NetworkFaults | setting.DiskLoss | setting.LeafLoss,
		defaults: Config{Topology: "star", Ack: AckCumulative, Interval: defaultInterval},
		create:   newRelayer, routes: routeRelay, check: checkBatch, handlesGiven: true,

		convergence: hopByHopConvergence,
	},
	{
		Name: "paced",
		Summary: "batch over a star, timed so that the hub gets each node's batch just before it sends its own; " +
			"it routes around cut links and failed hubs",
		Flags:    "topology ack ack-delay retry batch-bytes data interval latency-target",
		Ignores:  "retry-max",
		Reasons:  map[string]string{"retry-max": "its timeouts follow the measured round trips"},
		Survives: setting.NetworkFaults | setting.DiskLoss | setting.NodeLoss,
		defaults: Config{Topology: "star", Ack: AckCumulative, Interval: defaultWindow},
		create:   newPacedStar, routes: routePaced, check: checkPaced, ownsSet: true,

		convergence: hopByHopConvergence,
	},
}
