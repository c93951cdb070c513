package kv

import (
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// Two replicas have different histories if one log cannot contain the committed entries of both. That happens if a
// journal comes from another cluster or from before a rollback, or if a survey ended without the only peer that had
// some committed entries. Raft assumes that it cannot happen: the library would panic, or would keep two different
// stores.
//
// Replicas with a disk therefore compare their histories in the survey, before they exchange any Raft message. A peer
// with another history is foreign, and only gets queries, so neither its term nor its log has any effect. A starting
// replica waits while its history is disputed. It withdraws until its next start if most nodes have continued with
// another history.
//
// Histories can also part after a survey, so each message from a leader or a candidate is checked too.

// markForeign records that the report of the node with the given index shows another history.
func (r *replica) markForeign(place int, p *report) {
	v, s := r.recovery, &r.recovery.survey
	known := s.foreign[place] != nil
	s.reports[place], s.foreign[place], v.peers[place].held = nil, p, nil
	delete(r.members.running, place)
	leader := slices.IndexFunc(s.foreign, func(p *report) bool { return p != nil && p.Leads })
	if r.isOutnumbered() && leader >= 0 {
		r.withdraw(r.node.IDs()[leader])
		return
	}
	if r.isOutnumbered() && v.phase == settled {
		v.phase = surveying
	}
	if !known {
		r.node.Log().Error(r.dispute())
	}
}

// reviewReports compares the reports with this replica's history again, which may have grown since they arrived.
func (r *replica) reviewReports() {
	for place, p := range r.recovery.survey.reports {
		if p != nil && r.recovery.phase != diverged && r.isForeign(p.Outline, p.Sample) {
			r.markForeign(place, p)
		}
	}
}

// isForeign reports whether a peer's log conflicts with this replica's committed entries.
func (r *replica) isForeign(outline history, s sample) bool {
	if r.config.Bug == NoTruncation {
		return false // the check would hide this bug from clients
	}
	own := r.storage.history
	return own.excludes(outline...) || s.differsFrom(r.storage.log, own.last().Index)
}

// isOutnumbered reports whether most nodes are foreign.
func (r *replica) isOutnumbered() bool {
	return len(r.recovery.survey.foreigners()) > len(r.node.IDs())/2
}

// isDisputed reports whether this replica is outnumbered, or whether at least as many voters are foreign as share its
// history. A voter whose log ends before the histories part counts for neither side, because it would vote for both.
func (r *replica) isDisputed() bool {
	s := &r.recovery.survey
	margin := 1
	for _, place := range r.members.peers(r.id) {
		p := s.reports[place]
		opposes := func(other *report) bool {
			return other != nil && (other.Outline.excludes(p.Last) || r.storage.history.upTo(p.Commit).excludes(other.Outline...) ||
				other.Sample.differsFrom(r.storage.log, min(p.Commit.Index, r.state.applied)))
		}
		switch {
		case s.foreign[place] != nil:
			margin--
		case p != nil && slices.ContainsFunc(s.foreign, opposes):
			margin++
		}
	}
	return margin <= 0 || r.isOutnumbered()
}

// dispute returns the cause and the remedy if any peer is foreign. Otherwise it returns "".
func (r *replica) dispute() string {
	foreigners := r.recovery.survey.foreigners()
	if len(foreigners) == 0 {
		return ""
	}
	return fmt.Sprintf("%s has another history than %s, so they do not replicate to each other: %s. "+
		"Restart the nodes whose history you do not want with an empty data directory, and with --recover if they are a majority",
		r.node.ID(), r.namesOf(foreigners), divergenceCauses)
}

const divergenceCauses = "a data directory comes from another cluster or from before a rollback, or a majority has lost data and continued"

// contradicts reports whether an append or a snapshot shows that the leader's log conflicts with h.
func (h history) contradicts(m *pb.Message) bool {
	switch m.GetType() {
	case pb.MsgApp:
		return h.excludes(position{m.GetLogTerm(), m.GetIndex()}) ||
			slices.ContainsFunc(m.GetEntries(), func(e *pb.Entry) bool { return h.excludes(positionOf(e)) })
	case pb.MsgSnap:
		return h.excludes(historyOf(m)...)
	}
	return false
}

// historyOf returns the history of the snapshot in m. If an earlier release has sent it, only its end is known.
func historyOf(m *pb.Message) history {
	h, err := decodeHistory(m.GetContext())
	if err != nil {
		h = nil
	}
	return h.upTo(endOf(m.GetSnapshot()))
}

// verify checks a Raft message against this replica's log, and reports whether the Raft library may process it.
func (r *replica) verify(m *pb.Message, in raftBody, status raft.BasicStatus) bool {
	v, log := r.recovery, r.storage.log
	leads := status.RaftState == raft.StateLeader && m.GetTerm() == status.GetTerm()
	if leads && m.GetType() == pb.MsgAppResp && !m.GetReject() && m.GetIndex() > lastPosition(log).Index {
		r.node.Log().Error(fmt.Sprintf("%s has committed entries that this cluster has lost. %s", r.nameOf(m.GetFrom()), divergenceRemedy(r.nameOf(m.GetFrom()))))
		return false
	}
	if v == nil {
		return true
	}
	v.marks.observe(m, log, leads)
	switch {
	case !v.accepts(placeOf(m.GetFrom())) || v.survey.ignores(m, r.storage.history, r.ticks):
		return false
	case m.GetType() == pb.MsgPreVote || m.GetType() == pb.MsgVote:
		// An uncommitted entry of another history can make a log look up to date although it is missing committed ones.
		return !r.isForeign(in.Outline, sample{})
	case !isFromLeader(m) || m.GetTerm() < status.GetTerm():
	case r.config.Bug == NoTruncation: // the checks below would hide this bug from clients
	case r.storage.history.contradicts(m):
		r.withdraw(r.nameOf(m.GetFrom()))
		return false
	case m.GetType() == pb.MsgSnap && endOf(m.GetSnapshot()).Index > r.storage.offered.last().Index:
		r.storage.offered = historyOf(m)
	case m.GetType() != pb.MsgHeartbeat:
	// A heartbeat commits only entries that this replica has acknowledged, so the library does not check them.
	case m.GetCommit() > lastPosition(log).Index:
		v.lose(fmt.Sprintf("its journal is missing entries that it acknowledged to %s", r.nameOf(m.GetFrom())))
		return false
	case lastPosition(log).Term != m.GetTerm():
		m.Commit = nil // the log may end with entries that this leader had already replaced
	}
	return true
}

// withdraw stops this replica from taking part in the cluster, and leaves its journal for the operator.
func (r *replica) withdraw(leader string) {
	v := r.recovery
	v.phase = diverged
	v.loss = fmt.Sprintf("%s has committed entries that the leader %s is missing, so it has another history: %s. %s",
		r.node.ID(), leader, divergenceCauses, divergenceRemedy(r.node.ID()))
	r.node.Log().Error(v.loss)
	r.node.Send(leader, raftType, raftBody{Diverged: true})
}

func divergenceRemedy(name string) string {
	return fmt.Sprintf("To keep the cluster's data, restart %s with an empty data directory. To keep the data of %[1]s instead, "+
		"stop all nodes, empty the directories of the others, and start all nodes with --recover", name)
}
