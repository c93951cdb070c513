package txn

import (
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
)

// Service returns the service for Maelstrom's txn-rw-register workload.
func Service(config Config) node.Service {
	return func(n *node.Node) error {
		config, err := config.filled()
		if err != nil {
			return err
		}
		if config.Strategy == Local && len(n.IDs()) > 1 {
			n.Log().Warn("strategy local does not replicate writes, so the nodes will never converge", zap.Int("nodes", len(n.IDs())))
		}
		j, records, err := openJournal(n, config)
		if err != nil {
			return err
		}
		to := actor.Spawn(n, "txn", func(c *actor.Context[message]) actor.Actor[message] {
			return newStore(c, n.For(c), config, j, records)
		}, actor.Capacity(config.Mailbox), config.Overflow.Option(), j.Restarts())
		node.Route[txn](n, "txn", to)
		node.Route[replicate](n, replicateType, to)
		return nil
	}
}

func openJournal(n *node.Node, config Config) (*journal.Journal[message], []recordBody, error) {
	o := config.Journal
	o.Holds, o.Format = "txn-rw-register", 1
	var records []recordBody
	j, err := journal.Load[message](n, o, func(_ journal.Position, text []byte) error {
		var r recordBody
		err := shapeOfRecord.Unmarshal(text, &r)
		records = append(records, r)
		return err
	})
	return j, records, err
}
