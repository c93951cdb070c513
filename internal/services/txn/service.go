package txn

import (
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/internal/nodekit/handover"
	"eddy/internal/nodekit/nodestate"
	"eddy/internal/nodekit/peers"
	"eddy/internal/servicekit/deadline"
)

// Service returns the service for Maelstrom's txn-rw-register workload.
func Service(config Config) node.Service { return config.serve }

// serve loads the node's journal, starts the store and routes messages to it.
func (c Config) serve(n *node.Node) error {
	config, err := c.filled()
	if err != nil {
		return err
	}

	nodestate.Announce(n, "txn-rw-register", config.Settings)
	if config.Strategy == Local && len(n.IDs()) > 1 {
		n.Log().Warn("strategy local does not replicate writes, so the nodes will never converge",
			zap.Int("nodes", len(n.IDs())))
	}
	deadline.AllowFor(n, 0)
	peers.Declare(n, peers.Terms{Strategy: "txn-rw-register --strategy " + string(config.Strategy)})

	config.BatchBytes = min(config.BatchBytes, peers.PayloadMax(n))
	config.Journal.Holds = "txn-rw-register"
	config.Journal.Format = 1

	index, _ := n.Place(n.ID())
	loaded := newReplica(index, config.Bug)
	j, err := journal.Load[message](n, config.Journal, func(_ journal.Position, text []byte) error {
		return loaded.replay(text)
	})
	if err != nil {
		return err
	}

	to := actor.Spawn(n, "txn", func(c *actor.Context[message]) actor.Actor[message] {
		if j == nil { // only then is the store restarted after a panic, and it must start empty
			return newStore(c, n.For(c), config, nil, newReplica(index, config.Bug))
		}
		return newStore(c, n.For(c), config, j, loaded)
	}, actor.Capacity(config.Mailbox), config.Overflow.Option())

	node.Route[txn](n, "txn", to)
	node.Route[replicate](n, replicateType, to)
	node.Route[handOver](n, handover.Type, to)
	return nil
}
