package kafka

import (
	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/setting"
)

// Service returns a service that implements Maelstrom's kafka workload.
func Service(config Config) node.Service {
	return func(n *node.Node) error {
		config, err := config.withDefaults()
		if err != nil {
			return err
		}
		if config.Strategy == Local && len(n.IDs()) > 1 {
			return setting.Errorf("{strategy} local: there are %d nodes, whose logs would diverge; "+
				"this strategy supports only one", len(n.IDs()))
		}
		d, restored, err := openDisk(n, config)
		if err != nil {
			return err
		}
		to := actor.Spawn(n, "kafka", func(c *actor.Context[message]) actor.Actor[message] {
			return newBroker(c, n.For(c), config, d, restored)
		}, append(config.mailboxOptions(), d.journal.Restarts())...)
		node.Route[send](n, "send", to)
		node.Route[poll](n, "poll", to)
		node.Route[commit](n, "commit_offsets", to)
		node.Route[list](n, "list_committed_offsets", to)
		node.Route[peerMessage](n, peerType, to)
		return nil
	}
}
