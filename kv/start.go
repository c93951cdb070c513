package kv

import (
	"fmt"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"eddy/actor"
	"eddy/internal/limits"
)

// begin initialises the log from the raft IDs of the initial members. A replica that is not among them has no log until
// a leader sends it one.
func (r *replica) begin(members []uint64) error {
	r.members.know(members)
	if !slices.Contains(members, r.id) {
		r.members.excluded = len(idsAt(members, placeOf(r.id))) == 0
		return nil
	}
	return r.storage.found(&pb.ConfState{Voters: slices.Sorted(slices.Values(members))})
}

func (r *replica) startRaft() error {
	s, err := r.storage.log.Snapshot()
	if err != nil {
		return err
	}
	if !raft.IsEmptySnap(s) {
		if err := r.state.restore(s, r.storage.log.blocks().current); err != nil {
			return err
		}
	}
	return r.newRawNode()
}

// appliedLog is a log whose initial configuration is the one after the last applied entry, instead of the snapshot's.
type appliedLog struct {
	raftLog
	conf *pb.ConfState
}

func (l appliedLog) InitialState() (*pb.HardState, *pb.ConfState, error) {
	hard, _, err := l.raftLog.InitialState()
	return hard, l.conf, err
}

// newRawNode starts the Raft library after the last applied entry.
func (r *replica) newRawNode() (err error) {
	r.raft, err = raft.NewRawNode(&raft.Config{
		ID: r.id, Storage: appliedLog{r.storage.log, pb.EnsureConfState(proto.CloneOf(r.members.conf))}, Applied: r.state.applied,
		ElectionTick: r.config.quorumCheck(), HeartbeatTick: r.config.Heartbeat,
		PreVote: true, CheckQuorum: true, StepDownOnRemoval: true,
		MaxSizePerMsg: uint64(r.config.BatchBytes), MaxInflightMsgs: limits.RaftInflightMessages.Get(), MaxUncommittedEntriesSize: uncommittedBytesMax,
		MaxInflightBytes: uint64(max(inflightBytesMax, r.config.BatchBytes)),
		Logger:           newLogger(r.node.Log()),
	})
	if err != nil {
		return fmt.Errorf("start Raft: %w", err)
	}
	r.term = r.raft.BasicStatus().GetTerm()
	return nil
}

const (
	inflightBytesMax    = 8 << 20 // limits the unacknowledged entries that are sent to one follower
	uncommittedBytesMax = 64 << 20
)

// start starts an incarnation. Without a disk, it gets a new raft ID, and has no log until the bootstrap has determined
// the initial members. With an empty disk, the same holds until the survey is over.
func (r *replica) start(c *actor.Context[message]) {
	r.node = r.node.For(c)
	incarnation := c.Rand().Uint64()
	r.election.rng = c.Rand()
	r.election.reset(0)
	if r.bootstrap != nil {
		r.id = randomID(placeOf(r.id), incarnation)
		r.bootstrap.self = r.id
		must("start Raft", r.startRaft())
	}
	if v := r.recovery; v != nil {
		v.nonce = randomID(placeOf(r.id), c.Rand().Uint64())
		if v.blank {
			r.id = randomID(placeOf(r.id), incarnation)
		}
	}
	r.requests = newRequests(r.id, incarnation, r.config.Bug)
	r.reads = reads{incarnation: incarnation, tickLength: r.config.Latency}
}

// initDelayMax limits how long the reply to init waits for the bootstrap. Clients and faults start only when every node
// has replied to init, for which a node has 10 s.
const initDelayMax = 3 * time.Second

func (m bootstrapRequest) handle(r *replica, _ *actor.Context[message]) {
	place, known := r.node.Place(m.From)
	if !known || placeOf(m.Body.ID) != place {
		return
	}
	if m.Body.Kind == bootstrapHello {
		r.members.join(m.Body.ID)
	}
	if r.bootstrap != nil {
		r.bootstrap.step(place, m.Body)
		r.advanceBootstrap()
	}
}

// advanceBootstrap sends the bootstrap's outgoing messages, and starts Raft once the initial members are known.
func (r *replica) advanceBootstrap() {
	for _, m := range r.bootstrap.out {
		r.node.Send(r.node.IDs()[m.to], bootstrapType, m.body)
	}
	r.bootstrap.out = nil
	members := r.bootstrap.decided
	if members == nil || r.bootstrapped {
		if time.Duration(r.ticks)*r.config.Latency >= initDelayMax {
			r.replyToInit()
		}
		return
	}
	r.bootstrapped = true
	if !slices.Contains(members, r.id) && len(idsAt(members, placeOf(r.id))) > 0 {
		r.node.Log().Warn(fmt.Sprintf("%s was killed and has no disk, so its votes, its log and its store are gone. It will rejoin the cluster as a learner and become a voter once it has caught up", r.node.ID()))
	}
	r.replyToInit()
	must("initialize the log", r.begin(members))
	must("start Raft", r.startRaft())
	r.election.reset(0)
}
