package raftlog

import pb "go.etcd.io/raft/v3/raftpb"

// Position identifies a log entry.
type Position struct {
	Term  uint64 `json:"term,omitzero"`
	Index uint64 `json:"index,omitzero"`
}

// Before reports whether a log that ends at p is less up to date than one that ends at o (Raft paper, section 5.4.1).
func (p Position) Before(o Position) bool {
	if p.Term != o.Term {
		return p.Term < o.Term
	}
	return p.Index < o.Index
}

// PositionAt returns the position of the entry with the given index. Its term is 0 if the log does not have the entry.
func PositionAt(log Log, index uint64) Position {
	term, _ := log.Term(index)
	return Position{term, index}
}

// LastPosition returns the position at which a log ends.
func LastPosition(log Log) Position {
	last, err := log.LastIndex()
	must("read the in-memory log", err)
	return PositionAt(log, last)
}

// excludes reports whether one log cannot contain both p and o, given that terms never decrease along a log.
func (p Position) excludes(o Position) bool {
	termFallsAfterP := p.Index <= o.Index && p.Term > o.Term
	termFallsAfterO := p.Index >= o.Index && p.Term < o.Term
	return termFallsAfterP || termFallsAfterO
}

// PositionOf returns the position of an entry.
func PositionOf(e *pb.Entry) Position { return Position{e.GetTerm(), e.GetIndex()} }

// EndOf returns the position of the last entry that a snapshot covers.
func EndOf(s *pb.Snapshot) Position {
	return Position{s.GetMetadata().GetTerm(), s.GetMetadata().GetIndex()}
}
