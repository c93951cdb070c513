package recovery

import (
	"fmt"

	pb "go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap/zapcore"

	"eddy/internal/services/kv/internal/exchange"
)

// Action is an effect that the replica must carry out. It has one of the types in this file.
type Action any

// These actions produce output. Peers are given by their node index.
type (
	// Send sends a message immediately.
	Send struct {
		To   int
		Body exchange.Body
	}
	// RequestJoin asks a leader to admit the replica's raft ID.
	RequestJoin struct{ To int }
	// Log writes a line to the node's log.
	Log struct {
		Level zapcore.Level
		Text  string
	}
)

// These actions change the replica's state in memory.
type (
	// Found creates the log of a new cluster, in which the replica has the given raft ID.
	Found struct {
		ID      uint64
		Members []uint64
	}
	// Assume restarts the Raft library with a raft ID. The ID is saved with the next record, which precedes any promise
	// that the replica makes under it.
	Assume struct{ ID uint64 }
	// RaiseTerm makes the replica a follower in a term, unless it has reached that term.
	RaiseTerm struct{ Term uint64 }
	// SetExcluded records whether this node is outside the cluster.
	SetExcluded struct{ Excluded bool }
	// Announce records the raft ID that a peer is using.
	Announce struct {
		Peer int
		ID   uint64
	}
	// Forget reverts Announce.
	Forget struct{ Peer int }
	// Offer keeps the history that accompanies a leader's snapshot.
	Offer struct{ Snapshot *pb.Message }
)

// These actions write to the journal.
type (
	// SaveLog saves the log that Found has created.
	SaveLog struct{}
	// SaveCommit saves the commit index if it has risen.
	SaveCommit struct{}
	// SaveStarts saves the start counts, and then calls [Machine.StartsSaved].
	SaveStarts struct{ Counts []uint64 }
)

func (v *Machine) do(a Action) { v.actions = append(v.actions, a) }

func (v *Machine) logf(level zapcore.Level, format string, args ...any) {
	v.do(Log{level, fmt.Sprintf(format, args...)})
}

// take returns the actions of the current call.
func (v *Machine) take() []Action {
	actions := v.actions
	v.actions = nil
	return actions
}
