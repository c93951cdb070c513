package kv

import (
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"

	"eddy/actor"
	"eddy/internal/nodekit/limits"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/raftlog"
)

// begin initialises the log from the raft IDs of the initial members. A replica that is not among them has no log until
// a leader sends it one.
func (r *replica) begin(members []uint64) error {
	r.members.Know(members)
	if !slices.Contains(members, r.id) {
		r.members.Excluded = len(raftid.At(members, raftid.NodeIndex(r.id))) == 0
		return nil
	}
	return r.storage.Found(&pb.ConfState{Voters: slices.Sorted(slices.Values(members))})
}

func (r *replica) startRaft() error {
	s, err := r.storage.Log.Snapshot()
	if err != nil {
		return err
	}
	if !raft.IsEmptySnap(s) {
		if err := r.state.restore(s, r.storage.Log.Blocks().Current); err != nil {
			return err
		}
	}
	return r.newRawNode()
}

// appliedLog is a log whose initial configuration is the one after the last applied entry, instead of the snapshot's.
type appliedLog struct {
	raftlog.Log
	conf *pb.ConfState
}

func (l appliedLog) InitialState() (*pb.HardState, *pb.ConfState, error) {
	hard, _, err := l.Log.InitialState()
	return hard, l.conf, err
}

// newRawNode starts the Raft library after the last applied entry.
func (r *replica) newRawNode() (err error) {
	log := appliedLog{r.storage.Log, pb.EnsureConfState(proto.CloneOf(r.members.Conf))}
	r.raft, err = raft.NewRawNode(&raft.Config{
		ID:                        r.id,
		Storage:                   log,
		Applied:                   r.state.applied,
		ElectionTick:              r.config.quorumCheck(),
		HeartbeatTick:             r.config.Heartbeat,
		PreVote:                   true,
		CheckQuorum:               true,
		StepDownOnRemoval:         true,
		MaxSizePerMsg:             uint64(r.config.BatchBytes),
		MaxInflightMsgs:           limits.RaftInflightMessages.Get(),
		MaxUncommittedEntriesSize: uncommittedBytesMax,
		MaxInflightBytes:          uint64(max(inflightBytesMax, r.config.BatchBytes)),
		Logger:                    newLogger(r.node.Log()),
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

// start starts an incarnation.
func (r *replica) start(c *actor.Context[message]) {
	r.node = r.node.For(c)
	incarnation := c.Rand().Uint64()
	r.election.rng = c.Rand()
	r.election.reset(0)

	r.limitInitDelay(c)
	r.joiner.start(r, c, incarnation)
	r.requests = newRequests(r.id, incarnation, r.config.Bug)
	r.reads = reads{incarnation: incarnation, tickLength: r.config.Latency}
}

// logger forwards the Raft library's log output to the node's log. Info messages are demoted to debug level, because
// they are useful only for debugging elections. A fatal error in the library stops the actor, and with it the node.
type logger struct{ *zap.SugaredLogger }

func newLogger(log *zap.Logger) logger { return logger{log.Named("raft").Sugar()} }

func (l logger) Info(v ...any)                    { l.Debug(v...) }
func (l logger) Infof(format string, v ...any)    { l.Debugf(format, v...) }
func (l logger) Warning(v ...any)                 { l.Warn(v...) }
func (l logger) Warningf(format string, v ...any) { l.Warnf(format, v...) }
func (l logger) Fatal(v ...any)                   { panic("raft: " + fmt.Sprint(v...)) }
func (l logger) Fatalf(format string, v ...any)   { panic("raft: " + fmt.Sprintf(format, v...)) }
