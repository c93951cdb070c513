package kv

import (
	"fmt"
	"slices"
	"strconv"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"eddy/internal/actorkit/describe"
	"eddy/internal/services/kv/internal/raftid"
)

// This file describes the messages and the decisions for traces; see package describe.

func (timerTick) View() string      { return "advance the timeouts" }
func (timerDeadline) View() string  { return "the deadline of a request may have passed" }
func (timerInit) View() string      { return "the reply to init no longer waits for the peers" }
func (timerFlush) View() string     { return "the batch is due" }
func (timerRetrySave) View() string { return "retry the failed journal writes" }

func (e execution) Describe(d *describe.Description) { d.Add("execute {txn}", e.Body) }
func (o snapshotOrder) Describe(d *describe.Description) {
	d.Add("add {entries} entries to the last snapshot", len(o.entries))
}
func (m snapshotMade) Describe(d *describe.Description) {
	d.Outcome(m.Err, "snapshot up to index {index}", m.index)
}

func (r *chunkRange) Describe(d *describe.Description) {
	d.Add("requests a [chunk] of the snapshot at index {index}, from byte {byte} of block {block}",
		r.Index, r.Byte, r.Block)
}

func (c *chunk) Describe(d *describe.Description) {
	d.Encoded = true
	d.Add("[chunk] with {bytes} bytes of the snapshot at index {index}, from byte {byte} of block {block}",
		len(c.Data), c.From.Index, c.From.Byte, c.From.Block)
}

// logElection logs how the term and the leader differ from the given earlier ones.
func (r *replica) logElection(term, lead uint64) {
	if r.decisions != nil {
		r.decisions.Change("term", "", strconv.FormatUint(term, 10), strconv.FormatUint(r.term, 10))
		r.decisions.Change("leader", "", r.nameOf(lead), r.nameOf(r.lead))
	}
}

// logVote logs a new vote. It must be called before the state is saved.
func (r *replica) logVote(state *pb.HardState) {
	if r.decisions == nil || state.GetVote() == raft.None {
		return
	}
	text := func(s *pb.HardState) string { return fmt.Sprintf("%s in term %d", r.nameOf(s.GetVote()), s.GetTerm()) }
	saved, _, _ := r.storage.Log.InitialState()
	r.decisions.Track("vote", "", text(saved), text(state))
}

// logDecisions logs the changes of the voters, of this replica's catch-up, and of a leader's followers.
func (r *replica) logDecisions() {
	d := r.decisions
	var voters []int
	for _, id := range r.members.Conf.GetVoters() {
		voters = append(voters, raftid.NodeIndex(id))
	}
	slices.Sort(voters)
	if len(voters) > 0 {
		d.Track("voters", "", "none", raftid.Names(d.Nodes, voters...))
	}

	isLearner := r.members.IsMember(r.id) && !r.members.IsVoter(r.id)
	switch {
	case r.members.Excluded || r.joiner.hasWithdrawn():
		d.Abandon("")
	case r.download != nil || isLearner:
		d.CatchUp("", "receiving")
	case !r.joiner.isSettled() || !r.members.IsVoter(r.id):
		d.CatchUp("", "joining")
	default:
		d.CatchUp("", describe.Idle)
	}

	r.logFollowers()
}

// logFollowers logs the followers that have owed a reply for an election timeout, and those whose logs do not match.
func (r *replica) logFollowers() {
	d := r.decisions
	phases := make(map[int]string) // by node, which may have an old and a new raft ID
	if r.leader != nil {
		r.raft.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) {
			if nodeIndex := raftid.NodeIndex(id); phases[nodeIndex] == "" || p.IsLearner {
				phases[nodeIndex] = progressPhases[p.State]
			}
		})
	}

	for nodeIndex, peer := range d.Nodes {
		if phases[nodeIndex] == "" {
			d.Abandon(peer)
			d.Unwatch(peer)
			continue
		}

		d.CatchUp(peer, phases[nodeIndex])
		f := &r.leader.followers[nodeIndex]
		if f.owesReply && r.ticks-f.owedSince >= r.config.Election {
			d.Suspect(peer, true)
		}
	}
}

var progressPhases = map[tracker.StateType]string{
	tracker.StateProbe:     "comparing",
	tracker.StateReplicate: describe.Idle,
	tracker.StateSnapshot:  "sending",
}
