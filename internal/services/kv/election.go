package kv

import (
	"fmt"
	"math/rand/v2"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/internal/nodekit/nodestate"
)

// election decides when this replica campaigns, and when it withholds its vote.
//
// The timeout is random, between [Config.Election] and twice that (Raft paper, section 5.2). The raft library has such
// a timer too, but seeds it itself, which would make simulations nondeterministic. Followers therefore pass no ticks to
// the library, and use this timer instead.
type election struct {
	rng        *rand.Rand
	timeout    int  // minimum timeout, in ticks
	silence    int  // extra idle time that the leader announced, in ticks beyond one heartbeat
	elapsed    int  // ticks since the last reset
	campaignAt int  // value of elapsed at which to campaign
	attempts   int  // campaigns since the last reset
	noVotes    int  // ticks left during which this replica grants no votes; see lease
	yields     bool // another candidate has priority, so pre-votes for this replica are ignored

	invited   bool   // the leader has requested the current campaign; see departure
	drawnTerm uint64 // the term of the last campaign; see drawTerm

	late lateVotes `eddy:"-"`
}

// lateVotes counts the campaigns since the last leader in which a reply arrived after the next campaign had begun.
type lateVotes struct {
	campaigns int
	term      uint64 // the term of the last such campaign
	warned    bool
}

// lateCampaignsMax is the number of those campaigns at which the network is taken to be too slow for the timeout.
const lateCampaignsMax = 3

// noteLateVote warns once if the election timeout keeps expiring before the votes arrive.
func (r *replica) noteLateVote(m *pb.Message, status raft.BasicStatus) {
	late := &r.election.late
	if status.Lead != raft.None {
		late.campaigns = 0
	}

	if m.GetType() != pb.MsgVoteResp || m.GetTerm() <= late.term || m.GetTerm() > status.GetTerm() {
		return
	}
	inLaterTerm := status.RaftState == raft.StateCandidate && m.GetTerm() < status.GetTerm()
	if status.RaftState != raft.StatePreCandidate && !inLaterTerm {
		return
	}

	late.term = m.GetTerm()
	late.campaigns++
	if late.campaigns == lateCampaignsMax && !late.warned {
		late.warned = true
		nodestate.Of(r.node).Log.Warn(fmt.Sprintf("elections keep failing because the votes arrive too late: "+
			"raise the node's own --latency from %v to the network's latency; in a test, that flag follows --",
			r.config.Latency))
	}
}

// reset restarts the election timeout. It is called when the leader sends a message, when this replica grants a vote,
// and when a term starts. The timeout begins only after the idle period that the leader announced, which is silence
// ticks long.
func (e *election) reset(silence int) {
	e.silence = silence
	e.elapsed = 0
	e.attempts = 0
	e.campaignAt = silence + e.timeout + e.rng.IntN(e.timeout)
}

// ignores reports whether a message must be dropped instead of being passed to the Raft library.
func (e *election) ignores(m *pb.Message) bool {
	switch m.GetType() {
	case pb.MsgVote, pb.MsgPreVote:
		return e.noVotes > 0
	case pb.MsgPreVoteResp:
		return e.yields && !m.GetReject()
	}
	return false
}

// tick advances the clock of a follower or candidate, and reports whether it is time to campaign. From the third
// attempt on, the timeout is doubled, because a partitioned node cannot win anyway.
func (e *election) tick() (campaign bool) {
	e.elapsed++
	e.noVotes = max(e.noVotes-1, 0)
	if e.elapsed < e.campaignAt {
		return false
	}

	attempts := e.attempts + 1
	e.reset(0)
	e.attempts = attempts
	if attempts > 2 {
		e.campaignAt *= 2
	}

	e.yields = false
	e.invited = false
	return true
}

// leaderLost reports whether the leader has just become overdue. From then on, this replica may vote for other nodes.
func (e *election) leaderLost() bool { return e.elapsed == e.silence+e.timeout }

// termsDrawn is the number of terms among which a candidate chooses. After a billion elections, a term still fits
// into the 53 bits that every JSON parser represents exactly.
const termsDrawn = 1 << 24

// drawTerm moves a campaign that the Raft library has just begun to a random later term. To Raft, this looks like a
// series of campaigns whose messages were lost.
func (r *replica) drawTerm(random *rand.Rand) {
	if !r.storage.HasDisk() {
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

// raiseTerm makes the replica a follower in the given term, unless it has reached that term. The library does that for
// any message from a later term, and this message has no other effect.
func (r *replica) raiseTerm(term uint64) {
	status := r.raft.BasicStatus()
	if term <= status.GetTerm() {
		return
	}

	if r.config.Read == ReadLease && status.Lead != raft.None {
		r.election.noVotes = r.config.Election // the library forgets the leader, which may still hold a lease
	}
	_ = r.raft.Step(&pb.Message{Type: pb.MsgForgetLeader.Enum(), Term: new(term)})
}
