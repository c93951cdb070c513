package kv

import (
	"slices"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/durable"
	"eddy/internal/limits"
	"eddy/internal/peer/handover"
	"eddy/internal/peer/peers"
	"eddy/internal/setting"
)

// Service returns the service for Maelstrom's lin-kv workload.
func Service(config Config) node.Service { return config.serve }

// serve starts the replica and routes client requests to it: operations on keys or, if there is a StateMachine,
// transactions.
func (c Config) serve(n *node.Node) error {
	to, err := replicate(n, c)
	if err != nil {
		return err
	}
	if c.stateMachine != nil {
		node.Route[txnRequest](n, "txn", to)
		return nil
	}
	node.Route[readRequest](n, "read", to)
	node.Route[writeRequest](n, "write", to)
	node.Route[casRequest](n, "cas", to)
	return nil
}

// mailboxCapacity is large enough for a burst of messages from every client and peer.
const mailboxCapacity = 1024

// replicate starts a node's replica.
func replicate(n *node.Node, config Config) (actor.Ref[message], error) {
	if err := config.Check(); err != nil {
		return actor.Ref[message]{}, err
	}
	config = config.filled().fitted(peers.PayloadMax(n))
	// A Raft ID contains the index of its node.
	peers.Declare(n, peers.Terms{Strategy: config.Owner, Compatible: peers.SameIndexes, Stored: true})
	r, err := newReplica(n, config)
	if err != nil {
		return actor.Ref[message]{}, err
	}
	n.AnswerWithin(config.ClientTimeout)
	r.replyToInit = func() {}
	if r.recovery == nil || r.recovery.blank && len(n.IDs()) > 1 {
		r.replyToInit = n.HoldInit()
	}
	capacity := mailboxCapacity
	if config.statefulMachine() != nil {
		capacity += limits.RaftRequests.Get() // requests come from an actor, which cannot wait for space as the node's reader does
	}
	to := actor.Spawn(n, "replica", func(c *actor.Context[message]) actor.Actor[message] {
		r.start(c)
		return r
	}, actor.Capacity(capacity), actor.Restarts(0, 0)) // a restart would lose unsaved state
	actor.SpawnTicker[message](n, "ticker", config.Latency, timerTick{}, to)
	node.Route[raftMessage](n, raftType, to)
	node.Route[bootstrapRequest](n, bootstrapType, to)
	if config.statefulMachine() != nil {
		node.Route[chunkRequest](n, chunkRequestType, to)
		node.Route[chunkMessage](n, chunkType, to)
	}
	node.Route[addMember](n, "add_member", to)
	node.Route[removeMember](n, "remove_member", to)
	node.Route[handOver](n, handover.Type, to)
	routeDeprecated(n, to)
	return to, nil
}

func newReplica(n *node.Node, config Config) (*replica, error) {
	place, _ := n.Place(n.ID())
	members := newMembership(len(n.IDs()))
	r := &replica{
		config: config, node: n, id: raftID(place, 0),
		storage: storage{log: config.Bug.newLog(), writer: durable.NewWriter[message](nil, nil)},
		state:   state{config: config, store: newStore(), members: members, compaction: compaction{config: config}}, members: members, election: election{timeout: config.Election}, outbox: newOutbox(len(n.IDs()), config.BatchBytes),
		partly: make(map[int]*assembly), pacer: pacer{config: config},
	}
	if config.wholeMax > 0 {
		r.outbox.wholeMax, r.outbox.partSize = config.wholeMax, config.wholeMax/6
	}
	initial, err := initialMembers(n, config)
	if err != nil {
		return nil, err
	}
	if config.Data == "" {
		r.bootstrap = newBootstrap(initial, len(n.IDs()))
		return r, nil
	}
	r.storage.savedID = r.id
	found, err := r.storage.open(n, config)
	if err != nil {
		return nil, err
	}
	r.storage.journal.OnWrite(r.follow)
	r.id, r.storage.id = r.storage.savedID, r.storage.savedID
	r.recovery = newRecovery(place, len(n.IDs()), initial, config)
	r.recovery.blank = !found
	r.members.excluded = !found && !slices.Contains(initial, place)
	if found && config.Read == ReadLease {
		r.election.noVotes = config.Election
	}
	return r, r.startRaft()
}

// initialMembers returns the sorted node indexes of the cluster's initial members.
func initialMembers(n *node.Node, config Config) ([]int, error) {
	members := config.Members
	if len(members) == 0 {
		members = n.IDs()
	}
	var places []int
	for _, id := range members {
		place, known := n.Place(id)
		if !known {
			return nil, setting.Errorf("{members} includes the unknown node %q: expected one or more of %v", id, n.IDs())
		}
		places = append(places, place)
	}
	slices.Sort(places)
	return slices.Compact(places), nil
}
