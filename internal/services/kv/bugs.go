package kv

import (
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"google.golang.org/protobuf/proto"

	"eddy/internal/services/kv/internal/raftlog"
)

// Bug names a deliberate bug, which tests are expected to detect.
type Bug string

// These are the deliberate bugs. Those that would belong in the Raft library are injected at its call sites.
const (
	// StaleLocalRead serves reads from the node's own copy without consulting any other node.
	StaleLocalRead Bug = "stale-local-read"
	// VoteTwice counts each vote twice, by forging a second vote from the next member.
	VoteTwice Bug = "vote-twice"
	// NoTruncation keeps log entries that conflict with the leader's.
	NoTruncation Bug = "no-truncation"
	// OlderTermByCounting makes a leader commit entries from older terms as soon as a majority has them.
	OlderTermByCounting Bug = "older-term-by-counting"
	// CASTwice applies a command every time it appears in the log, without deduplication.
	CASTwice Bug = "cas-twice"
	// SnapshotWithoutLast omits the last entry from snapshots.
	SnapshotWithoutLast Bug = "snapshot-without-last"
	// SnapshotWithoutSessions omits the record of applied requests from snapshots.
	SnapshotWithoutSessions Bug = "snapshot-without-sessions"
	// LeaseTooLong makes a leader trust its lease for three times as long as it is valid.
	LeaseTooLong Bug = "lease-too-long"
	// ReadsBeforeApplied serves reads as soon as their read index is known, before it has been applied.
	ReadsBeforeApplied Bug = "reads-before-applied"
	// UnconfirmedIndex makes a leader hand out its commit index without confirming that it is still the leader.
	UnconfirmedIndex Bug = "unconfirmed-index"
	// AnswersEarly acknowledges a write when it is proposed.
	AnswersEarly Bug = "answers-early"
	// AnswersForEarlierIncarnations replies to a request when an earlier incarnation's proposal with the same serial
	// number is applied.
	AnswersForEarlierIncarnations Bug = "answers-for-earlier-incarnations"
)

// forge returns the extra votes that VoteTwice counts in addition to the vote m.
func (b Bug) forge(m *pb.Message, voters []uint64) []*pb.Message {
	isVote := m.GetType() == pb.MsgVoteResp || m.GetType() == pb.MsgPreVoteResp
	if b != VoteTwice || len(voters) == 0 || !isVote || m.GetReject() {
		return nil
	}

	next := slices.Index(voters, m.GetFrom()) + 1
	if voters[next%len(voters)] == m.GetTo() {
		next++
	}

	forged := proto.CloneOf(m)
	forged.From = new(voters[next%len(voters)])
	return []*pb.Message{forged}
}

func (b Bug) newLog() raftlog.Log {
	if b == NoTruncation {
		return untruncated{raftlog.New()}
	}
	return raftlog.New()
}

// untruncated is a log that never discards conflicting entries.
type untruncated struct{ raftlog.Log }

func (u untruncated) Append(entries []*pb.Entry) error {
	last, err := u.LastIndex()
	for err == nil && len(entries) > 0 && entries[0].GetIndex() <= last {
		entries = entries[1:]
	}
	if err != nil {
		return err
	}
	return u.Log.Append(entries)
}

// hold supports the bug OlderTermByCounting. It delays the entries of a new leader's own term, as a network might, to
// give commitByCounting time to act. The delay is harmless by itself.
func (r *replica) hold(m *pb.Message) *pb.Message {
	if r.config.Bug != OlderTermByCounting || m.GetType() != pb.MsgApp || r.ticks-r.leader.since > holdTicks {
		return m
	}
	held := proto.CloneOf(m)
	held.Entries = slices.DeleteFunc(held.Entries, func(e *pb.Entry) bool { return e.GetTerm() == r.term })
	return held
}

const holdTicks = 40

// commitByCounting implements the bug OlderTermByCounting. It applies entries from older terms as soon as a majority
// has them in its log.
func (r *replica) commitByCounting() {
	if r.config.Bug != OlderTermByCounting || r.leader == nil {
		return
	}

	var matches []uint64
	r.raft.WithProgress(func(_ uint64, _ raft.ProgressType, p tracker.Progress) { matches = append(matches, p.Match) })
	slices.Sort(matches)
	held := matches[(len(matches)-1)/2]
	last, err := r.storage.Log.LastIndex()
	if err != nil || min(held, last) <= r.state.applied {
		return
	}

	entries, err := r.storage.Log.Entries(r.state.applied+1, min(held, last)+1, ^uint64(0))
	for i := 0; err == nil && i < len(entries) && entries[i].GetTerm() < r.term; i++ {
		r.apply(entries[i])
	}
}
