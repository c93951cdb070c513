package raftlog

import (
	"cmp"
	"encoding/base64"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/internal/nodekit/limits"
	"eddy/internal/services/kv/internal/varint"
)

// History identifies a log by the positions of the first and the last entry of each term, in ascending order. Unlike
// the entries, it survives compaction.
//
// Raft assumes that two entries with the same position are equal. If terms were consecutive, that would be false for
// two clusters, and for the logs from before and after a rollback. A replica with a disk therefore campaigns in a
// random term; see drawTerm in package kv.
//
// Any position may be missing. That can hide a conflict between two histories, but never causes one.
type History []Position

const (
	// A shortened history keeps its oldestPositions first positions, which identify the cluster.
	oldestPositions = 2
	// outlinePositions is the length to which a history is shortened for a query, a report or a request for a vote.
	outlinePositions = 8
)

// Last returns the last position, or the zero value if there is none.
func (h History) Last() Position {
	if len(h) == 0 {
		return Position{}
	}
	return h[len(h)-1]
}

// Add appends the positions that are beyond the end of h. It skips index 1, which is the same in all logs.
func (h *History) Add(positions ...Position) {
	for _, p := range positions {
		switch n := len(*h); {
		case p.Index <= max(h.Last().Index, 1):
		case n >= 2 && (*h)[n-2].Term == p.Term:
			(*h)[n-1] = p
		case n >= limits.RaftHistoryPositions.Get():
			*h = append(slices.Delete(*h, oldestPositions, oldestPositions+1), p)
		default:
			*h = append(*h, p)
		}
	}
}

// addLog appends the positions of the log's snapshot, and of its entries up to the given index.
func (h *History) addLog(log Log, index uint64) {
	snapshot, err := log.Snapshot()
	must("read the in-memory log", err)
	h.Add(EndOf(snapshot))
	for _, e := range EntriesBetween(log, max(h.Last().Index, EndOf(snapshot).Index), index) {
		h.Add(PositionOf(e))
	}
}

// search returns the number of positions before the given log index.
func (h History) search(index uint64) int {
	n, _ := slices.BinarySearchFunc(h, index, func(p Position, index uint64) int { return cmp.Compare(p.Index, index) })
	return n
}

// UpTo returns a copy of h that ends with the given position of the same log.
func (h History) UpTo(end Position) History {
	prefix := slices.Clone(h[:h.search(end.Index)])
	prefix.Add(end)
	return prefix
}

// around returns the positions on both sides of a log index. They bound the term of the entry with that index.
func (h History) around(index uint64) History {
	n := h.search(index)
	return h[max(n-1, 0):min(n+1, len(h))]
}

// Excludes reports whether one log cannot contain both h and all of the positions. It ignores those without a term.
func (h History) Excludes(positions ...Position) bool {
	return slices.ContainsFunc(positions, func(p Position) bool {
		return p.Term != 0 && slices.ContainsFunc(h.around(p.Index), p.excludes)
	})
}

// Outline returns a short copy of h that conflicts with other if h does.
func (h History) Outline(other History) History {
	oldest := h[:min(oldestPositions, len(h))]
	newest := h[max(len(h)+oldestPositions-outlinePositions, 0):]
	short := slices.Concat(oldest, newest)
	for _, p := range other {
		if h.Excludes(p) {
			short = append(short, h.around(p.Index)...)
		}
	}

	slices.SortFunc(short, func(a, b Position) int { return cmp.Compare(a.Index, b.Index) })
	return slices.Compact(short)
}

// Encode returns two varints for each position: the increase of the term, and the increase of the index.
func (h History) Encode() (data []byte) {
	var previous Position
	for _, p := range h {
		data = varint.Append(data, p.Term-previous.Term, p.Index-previous.Index)
		previous = p
	}
	return data
}

func decodeHistory(data []byte) (h History, err error) {
	in := varint.Reader{Rest: data}
	for len(in.Rest) > 0 {
		previous := h.Last()
		h = append(h, Position{previous.Term + in.Number(), previous.Index + in.Number()})
	}
	return h, in.Err
}

// MarshalText implements [encoding.TextMarshaler].
func (h History) MarshalText() ([]byte, error) {
	return base64.StdEncoding.AppendEncode(nil, h.Encode()), nil
}

// UnmarshalText implements [encoding.TextUnmarshaler].
func (h *History) UnmarshalText(text []byte) error {
	data, err := base64.StdEncoding.AppendDecode(nil, text)
	if err == nil {
		*h, err = decodeHistory(data)
	}
	return err
}

// Contradicts reports whether an append or a snapshot shows that the leader's log conflicts with h.
func (h History) Contradicts(m *pb.Message) bool {
	switch m.GetType() {
	case pb.MsgApp:
		return h.Excludes(Position{m.GetLogTerm(), m.GetIndex()}) ||
			slices.ContainsFunc(m.GetEntries(), func(e *pb.Entry) bool { return h.Excludes(PositionOf(e)) })
	case pb.MsgSnap:
		return h.Excludes(historyOf(m)...)
	}
	return false
}

// historyOf returns the history of the snapshot in m. If m carries no valid one, only its end is known.
func historyOf(m *pb.Message) History {
	h, err := decodeHistory(m.GetContext())
	if err != nil {
		h = nil
	}
	return h.UpTo(EndOf(m.GetSnapshot()))
}
