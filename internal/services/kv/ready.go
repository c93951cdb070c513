package kv

import (
	"fmt"
	"math"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/actor"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/raftlog"
)

// handleReady processes the Raft library's Ready values until there are none left or the replica must wait for the
// disk.
func (r *replica) handleReady(c *actor.Context[message]) {
	for !r.storage.IsBusy() && r.raft.HasReady() {
		if r.storage.HasDisk() {
			r.propose() // the disk may be busy again by the next flush
		}
		r.drawTerm(c.Rand())
		rd := r.raft.Ready()
		r.observe(c, &rd)

		// Skip the disk if only the commit index changed, which is not worth a sync.
		if r.storage.HasDisk() && (rd.MustSync || !raft.IsEmptySnap(rd.Snapshot)) {
			rd = r.finishEarly(rd)
			r.storage.Save(c, raftlog.RecordOf(&rd), func() { r.finish(&rd) })
			return
		}
		r.finish(&rd)
	}

	r.storage.SaveNewTerm(c)
	r.compactConcurrently(c)
	r.commitByCounting()

	applied := r.state.applied
	if r.config.Bug == ReadsBeforeApplied {
		applied = math.MaxUint64
	}
	r.reads.serve(applied, r.state.store)
}

// observe tracks changes of the term, the role and the leader.
func (r *replica) observe(c *actor.Context[message], rd *raft.Ready) {
	oldTerm := r.term
	oldLead := r.lead
	if rd.SoftState != nil {
		r.role = rd.RaftState
		r.lead = rd.Lead
	}
	if !raft.IsEmptyHardState(rd.HardState) {
		r.term = rd.GetTerm()
		r.logVote(rd.HardState)
	}

	termChanged := r.term != oldTerm
	led := r.leader != nil
	leads := r.role == raft.StateLeader
	if termChanged {
		r.outbox.clear()
	}
	if termChanged || led != leads {
		r.beginRole(leads)
	}
	if termChanged || r.lead != oldLead {
		r.leaderChanged(c, oldTerm, oldLead)
	}
}

// beginRole resets the state that lasts only until the term changes, or until the replica gains or loses the
// leadership.
func (r *replica) beginRole(leads bool) {
	for nodeIndex := range r.outbox.peers {
		r.outbox.expedite(nodeIndex, false) // queued messages may include the commit of this replica's own removal
	}

	r.leader = nil
	r.replyNow = false
	if leads {
		r.leader = newLeader(r.config, len(r.node.IDs()), r.ticks)
		r.members.Excluded = false
	}
	r.election.reset(0)
}

// leaderChanged handles a change of the term or of the leader, given their earlier values.
func (r *replica) leaderChanged(c *actor.Context[message], oldTerm, oldLead uint64) {
	r.requests.flights = nil
	if r.lead != raft.None {
		r.election.reset(r.election.silence)
	}

	r.logElection(oldTerm, oldLead)
	if c.Traced() {
		value := fmt.Sprintf("in term %d, leader %s", r.term, r.nameOf(r.lead))
		c.Trace(actor.RecordState, actor.Fact{About: r.role.String(), Value: value})
	}
}

// finishEarly performs the parts of a Ready that do not depend on the entries that it saves, and returns the rest.
// Under load, nearly every Ready has new entries, so each step of a request would otherwise wait for a sync of later
// requests. The effect is the same as if the new entries had arrived just after a Ready that needed no sync.
func (r *replica) finishEarly(rd raft.Ready) raft.Ready {
	saved, _, err := r.storage.Log.InitialState()
	must("read the in-memory log", err)
	if len(rd.Entries) == 0 || !raft.IsEmptySnap(rd.Snapshot) || saved.GetTerm() != r.term {
		return rd
	}
	isConfChange := func(e *pb.Entry) bool { return e.GetType() != pb.EntryNormal }
	if slices.ContainsFunc(rd.CommittedEntries, isConfChange) {
		return rd
	}

	unsaved := rd.Entries[0].GetIndex()
	var later []*pb.Message
	for _, m := range rd.Messages {
		// The commit index is announced by an append without entries.
		announces := m.GetType() == pb.MsgApp && len(m.GetEntries()) == 0 && m.GetIndex() < unsaved
		if announces || m.GetType() == pb.MsgProp {
			r.enqueue(m)
		} else {
			later = append(later, m)
		}
	}
	rd.Messages = later

	for len(rd.CommittedEntries) > 0 && rd.CommittedEntries[0].GetIndex() < unsaved {
		r.apply(rd.CommittedEntries[0])
		rd.CommittedEntries = rd.CommittedEntries[1:]
	}
	if r.state.applied > saved.GetCommit() { // a snapshot must never be ahead of the commit index
		hard := &pb.HardState{Term: saved.Term, Vote: saved.Vote, Commit: new(r.state.applied)}
		must("record the commit index", r.storage.Log.SetHardState(hard))
	}
	return rd
}

// finish performs the steps that are allowed once a Ready is durable: it sends messages, applies entries and confirms
// reads.
func (r *replica) finish(rd *raft.Ready) {
	if err := raftlog.RecordOf(rd).Load(r.storage.Log); err != nil {
		panic("kv: " + err.Error())
	}

	var implicit []*pb.Message
	for _, m := range rd.Messages {
		if reply := r.readIndex.implicitReply(m); reply != nil {
			implicit = append(implicit, reply)
			continue
		}
		r.enqueue(m)
	}

	learns := slices.Contains(r.members.Conf.GetLearners(), r.id)
	if !raft.IsEmptySnap(rd.Snapshot) {
		must("restore a snapshot", r.state.restore(rd.Snapshot, r.storage.Log.Blocks().Current))
	}
	for _, e := range rd.CommittedEntries {
		r.apply(e)
	}
	if learns && r.members.IsVoter(r.id) {
		r.node.Log().Info(fmt.Sprintf("%s has caught up and is now a voter", r.node.ID()))
	}

	for _, s := range rd.ReadStates {
		context := string(s.RequestCtx)
		r.readIndex.done(context)
		r.reads.confirm(context, s.Index, r.ticks)
		if r.leader != nil {
			r.leader.lease.confirm(context)
		}
	}

	r.raft.Advance(*rd)
	for _, m := range implicit {
		_ = r.raft.Step(m)
	}
	r.state.compact(r.storage.Log)
}

// apply applies a committed entry, and replies to those of this node's requests that it contains.
func (r *replica) apply(e *pb.Entry) {
	commands, results := r.state.apply(e, r.raft.ApplyConfChange)
	r.storage.History.Add(raftlog.PositionOf(e))
	r.pacer.commands += len(commands)

	for i := range commands {
		nodeIndex := raftid.NodeIndex(commands[i].Origin)
		originKnown := nodeIndex >= 0 && nodeIndex < len(r.outbox.peers)
		if r.leader != nil && e.GetType() == pb.EntryNormal && originKnown {
			// Send the commit immediately, because the node that proposed the command cannot reply to its client until
			// it has applied the entry too.
			r.outbox.expedite(nodeIndex, false)
		}
		r.requests.applied(&commands[i], results[i])
	}
}
