package serial

import (
	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/nodekit/handover"
	"eddy/internal/nodekit/nodestate"
	"eddy/internal/nodekit/peers"
	"eddy/internal/servicekit/deadline"
	"eddy/internal/services/kv"
)

// Service returns the service for Maelstrom's txn-list-append workload.
func Service(config Config) node.Service {
	if err := config.Check(); err != nil {
		return func(*node.Node) error { return err }
	}

	config = config.filled()
	if config.Strategy == Raft {
		if config.Bug == StaleRead {
			config.Raft.Bug = kv.StaleLocalRead
		}
		config.Raft.Owner = "txn-list-append"
	}

	return func(n *node.Node) error {
		nodestate.Announce(n, "txn-list-append", config.Settings)
		if config.Strategy == Raft {
			return kv.Transactions(config.Raft, stateMachine{config.Bug})(n)
		}
		serveChunks(n, config)
		return nil
	}
}

// serveChunks starts the transactor of the Chunks strategy, and routes messages to it.
func serveChunks(n *node.Node, config Config) {
	n.AnswerWithin(config.Raft.ClientTimeout)
	deadline.AllowFor(n, config.Raft.Latency)
	peers.Declare(n, peers.Terms{Strategy: "txn-list-append --strategy chunks"})

	to := actor.Spawn(n, "transactor", func(c *actor.Context[message]) actor.Actor[message] {
		return newTransactor(c, n, config)
	}, actor.Capacity(mailboxCapacity), actor.WhenFull(actor.Reject))
	node.Route[txnRequest](n, "txn", to)
	node.Route[handOver](n, handover.Type, to)
}

// mailboxCapacity is large enough for a burst of requests from every client.
const mailboxCapacity = 1024

// stateMachine executes transactions on the store that package kv replicates: see [kv.StateMachine].
type stateMachine struct{ bug Bug }

// Check implements [kv.StateMachine].
func (stateMachine) Check(txn wire.Raw) (reads bool, err error) {
	t, err := parse(txn)
	return t.reads(), err
}

// Execute implements [kv.StateMachine].
func (m stateMachine) Execute(values map[string]wire.Raw, txn wire.Raw) wire.Raw {
	t, err := parse(txn)
	if err != nil {
		panic("serial: cannot parse a transaction that was already validated: " + err.Error())
	}
	if m.bug == Interleaved {
		return interleave(replicated(values), t)
	}
	return t.execute(replicated(values))
}

// replicated adapts the values of a replica to the lists interface.
type replicated map[string]wire.Raw

func (r replicated) get(key string) wire.Raw       { return r[key] }
func (r replicated) put(key string, list wire.Raw) { r[key] = list }
