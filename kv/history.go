package kv

import (
	"cmp"
	"encoding/base64"
	"math/rand/v2"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/internal/limits"
)

// history identifies a log by the positions of the first and the last entry of each term, in ascending order. Unlike
// the entries, it survives compaction.
//
// Raft assumes that two entries with the same position are equal. If terms were consecutive, that would be false for
// two clusters, and for the logs from before and after a rollback. A replica with a disk therefore campaigns in a
// random term; see drawTerm.
//
// Any position may be missing. That can hide a conflict between two histories, but never causes one.
type history []position

const (
	// A shortened history keeps its oldestPositions first positions, which identify the cluster.
	oldestPositions = 2
	// outlinePositions is the length to which a history is shortened for a query, a report or a request for a vote.
	outlinePositions = 8
)

// excludes reports whether one log cannot contain both p and o, given that terms never decrease along a log.
func (p position) excludes(o position) bool {
	return p.Index <= o.Index && p.Term > o.Term || p.Index >= o.Index && p.Term < o.Term
}

func positionOf(e *pb.Entry) position { return position{e.GetTerm(), e.GetIndex()} }

// endOf returns the position of the last entry that a snapshot covers.
func endOf(s *pb.Snapshot) position {
	return position{s.GetMetadata().GetTerm(), s.GetMetadata().GetIndex()}
}

// last returns the last position, or the zero value if there is none.
func (h history) last() position {
	if len(h) == 0 {
		return position{}
	}
	return h[len(h)-1]
}

// add appends the positions that are beyond the end of h. It skips index 1, which is the same in all logs.
func (h *history) add(positions ...position) {
	for _, p := range positions {
		switch n := len(*h); {
		case p.Index <= max(h.last().Index, 1):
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
func (h *history) addLog(log raftLog, index uint64) {
	snapshot, err := log.Snapshot()
	must("read the in-memory log", err)
	h.add(endOf(snapshot))
	for _, e := range entriesBetween(log, max(h.last().Index, endOf(snapshot).Index), index) {
		h.add(positionOf(e))
	}
}

// search returns the number of positions before the given log index.
func (h history) search(index uint64) int {
	n, _ := slices.BinarySearchFunc(h, index, func(p position, index uint64) int { return cmp.Compare(p.Index, index) })
	return n
}

// upTo returns a copy of h that ends with the given position of the same log.
func (h history) upTo(end position) history {
	prefix := slices.Clone(h[:h.search(end.Index)])
	prefix.add(end)
	return prefix
}

// around returns the positions on both sides of a log index. They bound the term of the entry with that index.
func (h history) around(index uint64) history {
	n := h.search(index)
	return h[max(n-1, 0):min(n+1, len(h))]
}

// excludes reports whether one log cannot contain both h and all of the positions. It ignores those without a term.
func (h history) excludes(positions ...position) bool {
	return slices.ContainsFunc(positions, func(p position) bool {
		return p.Term != 0 && slices.ContainsFunc(h.around(p.Index), p.excludes)
	})
}

// outline returns a short copy of h that conflicts with other if h does.
func (h history) outline(other history) history {
	short := slices.Concat(h[:min(oldestPositions, len(h))], h[max(len(h)+oldestPositions-outlinePositions, 0):])
	for _, p := range other {
		if h.excludes(p) {
			short = append(short, h.around(p.Index)...)
		}
	}
	slices.SortFunc(short, func(a, b position) int { return cmp.Compare(a.Index, b.Index) })
	return slices.Compact(short)
}

// encode returns two varints for each position: the increase of the term, and the increase of the index.
func (h history) encode() (data []byte) {
	var previous position
	for _, p := range h {
		data = appendVarints(data, p.Term-previous.Term, p.Index-previous.Index)
		previous = p
	}
	return data
}

func decodeHistory(data []byte) (h history, err error) {
	in := varintReader{rest: data}
	for len(in.rest) > 0 {
		previous := h.last()
		h = append(h, position{previous.Term + in.number(), previous.Index + in.number()})
	}
	return h, in.err
}

// MarshalText implements [encoding.TextMarshaler].
func (h history) MarshalText() ([]byte, error) {
	return base64.StdEncoding.AppendEncode(nil, h.encode()), nil
}

// UnmarshalText implements [encoding.TextUnmarshaler].
func (h *history) UnmarshalText(text []byte) error {
	data, err := base64.StdEncoding.AppendDecode(nil, text)
	if err == nil {
		*h, err = decodeHistory(data)
	}
	return err
}

// termsDrawn is the number of terms among which a candidate chooses. After a billion elections, a term still fits
// into the 53 bits that every JSON parser represents exactly.
const termsDrawn = 1 << 24

// drawTerm moves a campaign that the Raft library has just begun to a random later term. To Raft, this looks like a
// series of campaigns whose messages were lost.
func (r *replica) drawTerm(random *rand.Rand) {
	if r.recovery == nil {
		return
	}
	status := r.raft.BasicStatus()
	if status.RaftState != raft.StateCandidate || status.GetTerm() == r.election.drawnTerm {
		return
	}
	r.election.drawnTerm = status.GetTerm() + 2 + random.Uint64N(termsDrawn)
	r.raiseTerm(r.election.drawnTerm - 1)
	_ = r.raft.Step(&pb.Message{Type: pb.MsgTimeoutNow.Enum()}) // campaigns in the next term, without another pre-vote
}
