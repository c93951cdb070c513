package counter

import (
	"time"

	"eddy/actor/node"
	"eddy/internal/base/setting"
	"eddy/internal/nodekit/peers"
)

// row describes a strategy. The flags, the help, the validation and the tests all read [strategyTable].
type row struct {
	setting.Strategy
	interval   time.Duration // the default of --interval
	start      func(n *node.Node, c Config) error
	compatible func(a, b []string) bool // see [peers.Terms]
	// convergence estimates how long an add can take to show in the reads of every node.
	convergence func(c *Config, in setting.Cluster) time.Duration
}

var strategyTable = setting.Table[row]{
	{
		Name:    string(CRDT),
		Summary: "every node has all shards, and gossips changes to its neighbours",
		Flags:   "topology interval patience data",
		Ignores: "retry",
		Reasons: map[string]string{
			"max-age": "its interval sets the staleness",
			"retry":   "it retransmits at a later interval",
		},
		Survives: setting.NetworkFaults | setting.DiskLoss | setting.NodeLoss,
		interval: 1500 * time.Millisecond, start: startCRDT,
		compatible:  peers.SamePrefix, // The router's messages name nodes by their indexes.
		convergence: crdtConvergence,
	},
	{
		Name: string(Store),
		Summary: "each shard is a key in seq-kv. A node writes its shard before it acknowledges an add " +
			"(--write through) or at intervals (--write behind). A read gathers the shards from seq-kv " +
			"(--read store) or from the nodes (--read owners)",
		Flags:    "write read interval max-age patience data",
		Survives: setting.NetworkFaults | setting.DiskLoss | setting.NodeLoss,
		interval: time.Second, start: startStore,
		convergence: storeConvergence,
	},
}

func (c *Config) row() row { return strategyTable.Row(string(c.Strategy)) }

// convergence returns the estimate of the selected strategy, if its row has one; see [setting.Convergence].
func (c *Config) convergence(in setting.Cluster) (needed time.Duration, known bool) {
	if estimate := c.row().convergence; estimate != nil {
		return estimate(c, in), true
	}
	return 0, false
}

// crdtConvergence allows an interval and a latency for each hop.
func crdtConvergence(c *Config, in setting.Cluster) time.Duration {
	hop := c.Interval + in.Latency
	if c.Topology == Star && in.Nodes > 2 {
		return 2 * hop // from one leaf through the hub to another
	}
	return hop
}

// storeConvergence allows for the cache of the reader, and for the delay of a write if the reader depends on it.
func storeConvergence(c *Config, _ setting.Cluster) time.Duration {
	if c.Write == Behind && c.Read == FromStore {
		return c.Interval + c.MaxAge
	}
	return c.MaxAge
}
