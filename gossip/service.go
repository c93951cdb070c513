package gossip

import (
	"fmt"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/gossip/internal/relay"
	"eddy/gossip/internal/star"
	"eddy/internal/deadline"
	"eddy/internal/peer/peers"
	"eddy/internal/setting"
)

// Broadcast returns a service that implements Maelstrom's broadcast workload.
func Broadcast(config Config) node.Service {
	return func(n *node.Node) error { return serve(n, config, "broadcast", "messages", newStore) }
}

// GSet returns a service that implements Maelstrom's g-set (grow-only set) workload, for which Maelstrom sends no
// topology.
func GSet(config Config) node.Service {
	return func(n *node.Node) error {
		if err := CheckGSet(config); err != nil {
			return err
		}
		return serve(n, config, "g-set", "value", newStore)
	}
}

// CheckGSet returns an error if config is invalid for a g-set.
func CheckGSet(config Config) error {
	if config.Topology == "given" {
		return setting.Errorf("{topology} given: Maelstrom sends no topology to a g-set; choose another one from %s",
			topologyNames)
	}
	return config.Check()
}

// constructor is a function that creates a store.
type constructor func(c *actor.Context[message], n *node.Node, s strategy, replyField string) actor.Actor[message]

// serve spawns the store and routes all messages to it.
func serve(n *node.Node, config Config, service, replyField string, build constructor) error {
	config, err := config.withSizeDefaults(len(n.IDs())).withDefaults()
	if err != nil {
		return err
	}
	deadline.AllowFor(n, 0)
	peers.Declare(n, config.terms())
	saved, err := loadJournal(n, config, service)
	if err != nil {
		return err
	}
	to := actor.Spawn(n, "gossip", func(c *actor.Context[message]) actor.Actor[message] {
		c.After(greetAfter(len(n.IDs())), timerGreet{})
		if config.Dissemination == Paced {
			return build(c, n, newPacedStar(c, n, config, saved), replyField)
		}
		return build(c, n, newRelayer(c, n, config, saved), replyField)
	}, append(config.mailboxOptions(), saved.journal.Restarts())...)

	routeHandOver(n, to)
	node.Route[readRequest](n, "read", to)
	switch {
	case service == "g-set":
		node.Route[addRequest](n, "add", to)
	case config.Topology == "given":
		node.Route[broadcastRequest](n, "broadcast", to)
		node.Route[topologyRequest](n, "topology", to)
	default:
		node.Route[broadcastRequest](n, "broadcast", to)
		node.Route[topologyNotice](n, "topology", to)
	}
	if config.Dissemination == Paced {
		node.Route[starMessage](n, star.MessageType, to)
		return nil
	}
	node.Route[queryMessage](n, relay.QueryType, to)
	node.Route[summaryMessage](n, relay.SummaryType, to)
	if config.Ack == AckCumulative {
		node.Route[frameMessage](n, relay.MessageType, to)
	} else {
		node.Route[batchMessage](n, relay.MessageType, to)
	}
	return nil
}

// terms returns what the nodes of a cluster must agree on.
func (c *Config) terms() peers.Terms {
	if c.Dissemination == Paced { // Its messages name nodes by their indexes.
		return peers.Terms{Strategy: "gossip --strategy paced", Compatible: peers.SamePrefix}
	}
	return peers.Terms{Strategy: fmt.Sprintf("gossip --strategy %s --topology %s --ack %s", c.Dissemination, c.Topology, c.Ack)}
}
