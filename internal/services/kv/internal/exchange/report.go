package exchange

import (
	"slices"

	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/raftlog"
)

// Query asks a peer for a report.
type Query struct {
	Nonce uint64 `json:"nonce"` // identifies this start of the sender, or a roll call
	ID    uint64 `json:"id"`    // the sender's raft ID

	// These fields describe the sender's committed entries.
	Outline raftlog.History `json:"outline,omitempty"`
	Sample  raftlog.Sample  `json:"sample,omitzero"`

	Starts uint64 `json:"starts,omitzero"` // how often the sender has started
}

// Report describes a replica's durable state to the peer that sent a query.
type Report struct {
	Nonce   uint64           `json:"nonce"` // copied from the query
	ID      uint64           `json:"id"`    // the sender's raft ID
	Term    uint64           `json:"term,omitzero"`
	Leads   bool             `json:"leads,omitzero"`
	History bool             `json:"history,omitzero"` // this is not the first start of the cluster
	Last    raftlog.Position `json:"last,omitzero"`
	Commit  raftlog.Position `json:"commit,omitzero"` // the last entry applied
	Mark    Mark             `json:"mark,omitzero"`   // how far the sender saw the receiver advance

	// These fields describe the sender's committed entries, for comparison with the query's.
	Outline raftlog.History `json:"outline,omitempty"`
	Sample  raftlog.Sample  `json:"sample,omitzero"`

	Starts     uint64 `json:"starts,omitzero"`      // how often the sender has started
	SeenStarts uint64 `json:"seen_starts,omitzero"` // the count that the sender has recorded for the receiver

	Voters   []uint64 `json:"voters,omitempty"`
	Learners []uint64 `json:"learners,omitempty"`
	Changing bool     `json:"changing,omitzero"` // other replicas may already use a later configuration

	Unavailable bool `json:"unavailable,omitzero"` // the sender is stopping, or its disk rejects writes
	Transient   bool `json:"transient,omitzero"`   // the sender is stopping and has no disk
}

// MembersAt returns the voters and learners of the node with the given index.
func (p *Report) MembersAt(nodeIndex int) []uint64 {
	return raftid.At(slices.Concat(p.Voters, p.Learners), nodeIndex)
}

// Mark is the furthest state that a replica has shown in its messages. It saved that state before it sent them, so a
// journal that is behind the mark has lost data.
//
// Marks are deliberately not saved. If they were, a cluster could not be restored from backups that were taken at
// different times, because the latest backup would disqualify the others.
type Mark struct {
	ID   uint64 `json:"id,omitzero"`
	Term uint64 `json:"term,omitzero"`
	// Entry is an entry that the replica had in Term. The entry's own term may be unknown.
	Entry raftlog.Position `json:"entry,omitzero"`
}

// IsAheadOf reports whether log is missing part of the state that the mark records.
func (k Mark) IsAheadOf(log raftlog.Log) bool {
	if term := raftlog.SavedTerm(log); k.Term != term {
		return k.Term > term // the leader of a later term may have replaced the entry
	}

	own := raftlog.PositionAt(log, k.Entry.Index)
	hasOtherEntry := own.Term != 0 && k.Entry.Term != 0 && own != k.Entry
	return raftlog.LastPosition(log).Index < k.Entry.Index || hasOtherEntry
}
