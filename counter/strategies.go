package counter

import (
	"time"

	"eddy/actor/node"
	"eddy/internal/peer/peers"
	"eddy/internal/setting"
)

// row describes a strategy. The flags, the help, the validation and the tests all read [strategyTable].
type row struct {
	setting.Strategy
	interval   time.Duration // the default of --interval
	start      func(n *node.Node, c Config) error
	compatible func(a, b []string) bool // see [peers.Terms]
}

var strategyTable = setting.Table[row]{
	{
		Strategy: setting.Strategy{
			Name:    string(CRDT),
			Summary: "every node has all shards, and gossips changes to its neighbours",
			Flags:   "topology interval patience data",
			Ignores: "retry",
			Reasons: map[string]string{
				"max-age": "its interval sets the staleness",
				"retry":   "it retransmits at a later interval",
			},
			Survives: setting.NetworkFaults | setting.DiskLoss | setting.NodeLoss,
		},
		interval: 1500 * time.Millisecond, start: startCRDT,
		compatible: peers.SamePrefix, // The router's messages name nodes by their indexes.
	},
	{
		Strategy: setting.Strategy{
			Name: string(Store),
			Summary: "each shard is a key in seq-kv. A node writes its shard before it acknowledges an add " +
				"(--write through) or at intervals (--write behind). A read gathers the shards from seq-kv " +
				"(--read store) or from the nodes (--read owners)",
			Flags:    "write read interval max-age patience data",
			Survives: setting.NetworkFaults | setting.DiskLoss | setting.NodeLoss,
		},
		interval: time.Second, start: startStore,
	},
}

func (c *Config) row() row { return strategyTable.Row(string(c.Strategy)) }
