package kafka

import (
	"slices"

	"eddy/actor"
	"eddy/actor/node"
	cluster "eddy/internal/peer/peers"
	"eddy/internal/setting"
)

// Service returns a service that implements Maelstrom's kafka workload.
func Service(config Config) node.Service {
	return func(n *node.Node) error { return serve(n, config, newBroker) }
}

// constructor is a function that creates a broker.
type constructor func(*actor.Context[message], *node.Node, Config, *disk, *restoredState) actor.Actor[message]

// serve spawns the broker and routes all messages to it.
func serve(n *node.Node, config Config, build constructor) error {
	config, err := config.withDefaults()
	if err != nil {
		return err
	}
	if config.Strategy == Local && len(n.IDs()) > 1 {
		return setting.Errorf("{strategy} local: there are %d nodes, whose logs would diverge; "+
			"this strategy supports only one", len(n.IDs()))
	}
	cluster.Declare(n, config.terms())
	d, restored, err := openDisk(n, config)
	if err != nil {
		return err
	}
	if len(n.IDs()) > 1 && len(restored.promises) == 0 && (config.Strategy == Leaderless || config.Strategy == Owner) {
		// An empty node needs all its peers before its first send. Clients and faults start when every node has replied
		// to init, so the handshake of a new cluster goes first.
		restored.replyToInit = n.HoldInit()
	}
	to := actor.Spawn(n, "kafka", func(c *actor.Context[message]) actor.Actor[message] {
		if c.Restarts() == 0 {
			return build(c, n.For(c), config, d, restored)
		}
		// Only a broker without a journal is restarted. It starts empty, because the panic may have left its
		// predecessor's state half updated.
		d, restored := newDisk(config)
		return build(c, n.For(c), config, d, restored)
	}, append(config.mailboxOptions(), d.journal.Restarts())...)
	node.Route[send](n, "send", to)
	node.Route[poll](n, "poll", to)
	node.Route[commit](n, "commit_offsets", to)
	node.Route[list](n, "list_committed_offsets", to)
	node.Route[peerMessage](n, peerType, to)
	return nil
}

// terms returns what the nodes of a cluster must agree on.
func (c *Config) terms() cluster.Terms {
	switch c.Strategy {
	case CAS, Fallback: // These share the logs in lin-kv, to which any node may append.
		return cluster.Terms{Strategy: "kafka --strategy cas or fallback", Compatible: func(_, _ []string) bool { return true }}
	case Owner:
		return cluster.Terms{Strategy: "kafka --strategy owner", Compatible: cluster.SameSet}
	}
	return cluster.Terms{Strategy: "kafka --strategy " + string(c.Strategy), Compatible: slices.Equal[[]string]}
}
