package kv

import (
	"cmp"
	"slices"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/internal/base/setting"
	"eddy/internal/nodekit/handover"
	"eddy/internal/nodekit/limits"
	"eddy/internal/nodekit/nodestate"
	"eddy/internal/nodekit/peers"
	"eddy/internal/servicekit/deadline"
	"eddy/internal/servicekit/stateful"
	"eddy/internal/servicekit/ticks"
	"eddy/internal/services/kv/internal/bootstrap"
	"eddy/internal/services/kv/internal/exchange"
	"eddy/internal/services/kv/internal/kvstore"
	"eddy/internal/services/kv/internal/membership"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/raftlog"
	"eddy/internal/services/kv/internal/recovery"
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
	nodestate.Announce(n, config.Owner, config.Settings)
	// A Raft ID contains the index of its node.
	peers.Declare(n, peers.Terms{Strategy: config.Owner, Compatible: peers.SameIndexes, Stored: true})

	r, err := newReplica(n, config)
	if err != nil {
		return actor.Ref[message]{}, err
	}

	n.AnswerWithin(config.ClientTimeout)
	deadline.AllowFor(n, config.Latency)
	r.replyToInit = func() {}
	if r.delaysInit() {
		r.replyToInit = n.HoldInit()
	}

	nodestate.Of(n).OpenMax = limits.RaftRequests.Get()
	capacity := mailboxCapacity
	if config.statefulMachine() != nil {
		// The requests come from an actor, which cannot wait for space in the mailbox as the node's reader does.
		capacity += limits.RaftRequests.Get()
	} else if config.stateMachine != nil {
		// Such requests may come from an actor too, and half of the mailbox remains for peers.
		nodestate.Of(n).OpenMax = capacity / 2
	}
	to := actor.Spawn(n, "replica", func(c *actor.Context[message]) actor.Actor[message] {
		r.start(c)
		if m, ok := config.stateMachine.(stateful.Traced); ok {
			m.TraceTo(c)
		}
		return r
	}, actor.Capacity(capacity), actor.WhenFull(actor.Reject), actor.Restarts(0, 0)) // a restart loses unsaved state
	actor.SpawnTicker[message](ticks.Fixed(n, "--latency"), "ticker", config.Latency, timerTick{}, to)

	routeReplication(n, to)
	return to, nil
}

// delaysInit reports whether the reply to init waits for the peers, with which the replica must first agree on the
// initial members.
func (r *replica) delaysInit() bool {
	if !r.storage.HasDisk() {
		return true
	}
	return raftlog.SavedTerm(r.storage.Log) == 0 && len(r.node.IDs()) > 1
}

// routeReplication routes the messages of peers, and the requests that manage the cluster, to the replica.
func routeReplication(n *node.Node, to actor.Ref[message]) {
	node.Route[raftMessage](n, exchange.Type, to)
	node.Route[bootstrapRequest](n, bootstrap.Type, to)
	node.Route[chunkRequest](n, chunkRequestType, to)
	node.Route[chunkMessage](n, chunkType, to)
	node.Route[addMember](n, "add_member", to)
	node.Route[removeMember](n, "remove_member", to)
	node.Route[handOver](n, handover.Type, to)
}

// entryBytes is the approximate size of an entry in the journal. It is used to compact the journal about as often as
// the log.
const entryBytes = 100

func newReplica(n *node.Node, config Config) (*replica, error) {
	nodeIndex, _ := n.Place(n.ID())
	members := membership.New(len(n.IDs()))
	r := &replica{
		config:  config,
		node:    n,
		id:      raftid.New(nodeIndex, 0),
		storage: raftlog.NewStorage[message](config.Bug.newLog(), raftid.New(nodeIndex, 0)),
		state: state{
			config:     config,
			store:      kvstore.New(),
			members:    members,
			compaction: compaction{config: config},
		},
		members:   members,
		election:  election{timeout: config.Election},
		outbox:    newOutbox(len(n.IDs()), config.BatchBytes),
		partly:    make(map[int]*exchange.Assembly),
		pacer:     pacer{config: config},
		decisions: nodestate.Decisions(n),
	}
	if config.wholeMax > 0 {
		r.outbox.wholeMax = config.wholeMax
		r.outbox.partSize = config.wholeMax / 6
	}

	initial, err := initialMembers(n, config)
	if err != nil {
		return nil, err
	}
	dir, err := nodestate.Of(n).JournalDir(config.Data)
	if err != nil {
		return nil, err
	}
	if dir == "" {
		r.joiner = &memoryJoiner{machine: bootstrap.New(initial, len(n.IDs()))}
		return r, nil
	}

	options := journal.Options{
		Dir:           dir,
		Holds:         config.Owner,
		SyncLatency:   config.DiskLatency,
		Bug:           journal.Bug(config.Bug),
		SnapshotBytes: int64(cmp.Or(config.SnapshotEvery, limits.RaftSnapshotEntries.Get())) * entryBytes,
	}
	found, err := r.storage.Open(n, options, config.stateMachine != nil, timerRetrySave{})
	if err != nil {
		return nil, err
	}

	r.storage.Journal.OnWrite(r.follow)
	r.id = r.storage.ID
	r.joiner = &diskJoiner{config: recovery.Config{
		Nodes:     n.IDs(),
		Self:      nodeIndex,
		Initial:   initial,
		Blank:     !found,
		Heartbeat: config.Heartbeat,
		Election:  config.Election,
		Recover:   config.Recover,
	}}

	r.members.Excluded = !found && !slices.Contains(initial, nodeIndex)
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

	var nodeIndexes []int
	for _, id := range members {
		nodeIndex, known := n.Place(id)
		if !known {
			return nil, setting.Errorf("{members} includes the unknown node %q: expected one or more of %v",
				id, n.IDs())
		}
		nodeIndexes = append(nodeIndexes, nodeIndex)
	}

	slices.Sort(nodeIndexes)
	return slices.Compact(nodeIndexes), nil
}

// Describe returns a readable description of a journal record.
func Describe(data []byte) string { return raftlog.Describe(data) }
