// Package stateful defines an extension of the state machines that package kv replicates, for a state that is too large
// to be copied or to be sent in one message.
package stateful

import (
	"time"

	"eddy/actor"
)

// Machine is implemented by a kv.StateMachine that keeps its own state instead of using the store's values. From the
// call of kv.Replicate on, it belongs to the replica.
//
// Each call of kv.Execute on such a machine takes effect at most once. The Client and ID of a transaction are ignored.
type Machine interface {
	// Snapshot returns the current state. The replica calls it between two messages, so it should share memory with the
	// state instead of copying it.
	Snapshot() Blocks
	// Restore replaces the state with a snapshot, whose memory it may share. No blocks stand for the initial state.
	Restore(Blocks) error
	// Staleness returns the age below which the node's own state may serve a read-only transaction, without any message
	// to a peer. It returns 0 for a transaction that writes or that must be linearizable.
	Staleness(txn []byte) time.Duration
	// View describes the state for people.
	View() string
}

// Blocks is a snapshot. Each block begins with [Mark] and is never modified. The blocks should be lines of text,
// because eddy journal prints them.
type Blocks [][]byte

// Mark is the first byte of a block. It distinguishes blocks from the other records in a journal, so that they can be
// written without being copied first.
const Mark = '#'

// Traced is implemented by a state machine that records its changes in the trace of its replica.
type Traced interface{ TraceTo(replica Tracer) }

// Tracer is the Context of an actor.
type Tracer interface {
	Traced() bool
	Trace(kind actor.RecordKind, what any)
}
