package raft

import (
	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/base/setting"
	"eddy/internal/nodekit/nodestate"
	"eddy/internal/services/kv"
)

// Service returns a service that implements Maelstrom's kafka workload on Raft.
func Service(config Config) node.Service { return config.serve }

func (c Config) serve(n *node.Node) error {
	if err := c.Check(); err != nil {
		return err
	}
	c.Settings().Fill()
	nodestate.Announce(n, "kafka", func() setting.List {
		return append(c.Settings(), setting.Setting{Name: "strategy", Field: new("raft")})
	})

	c.Raft.Owner = "kafka --strategy raft"
	replica, err := kv.Replicate(n, c.Raft, newMachine(c))
	if err != nil {
		return err
	}

	to := actor.Spawn(n, "kafka", func(*actor.Context[message]) actor.Actor[message] {
		return &broker{replica: replica, timeout: c.Raft.ClientTimeout}
	}, actor.Capacity(mailboxCapacity), actor.WhenFull(actor.Reject))

	node.Route[send](n, "send", to)
	node.Route[poll](n, "poll", to)
	node.Route[commit](n, "commit_offsets", to)
	node.Route[list](n, "list_committed_offsets", to)
	return nil
}

const mailboxCapacity = 256
