package recovery

import (
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"

	"eddy/internal/services/kv/internal/exchange"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/raftlog"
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
func (v *Machine) markForeign(nodeIndex int, p *exchange.Report) {
	s := &v.survey
	known := s.foreign[nodeIndex] != nil
	s.reports[nodeIndex] = nil
	s.foreign[nodeIndex] = p
	v.peers[nodeIndex].held = nil
	v.do(Forget{nodeIndex})

	leader := slices.IndexFunc(s.foreign, func(p *exchange.Report) bool { return p != nil && p.Leads })
	if v.isOutnumbered() && leader >= 0 {
		v.withdraw(leader)
		return
	}

	if v.isOutnumbered() && v.phase == settled {
		v.phase = surveying
	}
	if !known {
		v.do(Log{zap.ErrorLevel, v.dispute()})
	}
}

// reviewReports compares the reports with this replica's history again, which may have grown since they arrived.
func (v *Machine) reviewReports() {
	for nodeIndex, p := range v.survey.reports {
		if p != nil && v.phase != diverged && v.replica.IsForeign(p.Outline, p.Sample) {
			v.markForeign(nodeIndex, p)
		}
	}
}

// isOutnumbered reports whether most nodes are foreign.
func (v *Machine) isOutnumbered() bool {
	return len(v.survey.foreigners()) > len(v.config.Nodes)/2
}

// isDisputed reports whether this replica is outnumbered, or whether at least as many voters are foreign as share its
// history. A voter whose log ends before the histories part counts for neither side, because it would vote for both.
func (v *Machine) isDisputed() bool {
	s := &v.survey
	margin := 1
	for _, nodeIndex := range v.replica.Members.Peers(v.replica.ID) {
		p := s.reports[nodeIndex]
		opposes := func(other *exchange.Report) bool { return other != nil && v.conflicts(p, other) }
		switch {
		case s.foreign[nodeIndex] != nil:
			margin--
		case p != nil && slices.ContainsFunc(s.foreign, opposes):
			margin++
		}
	}
	return margin <= 0 || v.isOutnumbered()
}

// conflicts reports whether the log of a peer that shares this replica's history, as shown by its report p, extends
// beyond the point at which the history in the foreign report parts from it.
func (v *Machine) conflicts(p, foreign *exchange.Report) bool {
	return foreign.Outline.Excludes(p.Last) ||
		v.replica.History.UpTo(p.Commit).Excludes(foreign.Outline...) ||
		foreign.Sample.DiffersFrom(v.replica.Log, min(p.Commit.Index, v.replica.Applied))
}

// dispute returns the cause and the remedy if any peer is foreign. Otherwise it returns "".
func (v *Machine) dispute() string {
	foreigners := v.survey.foreigners()
	if len(foreigners) == 0 {
		return ""
	}
	return fmt.Sprintf("%s has another history than %s, so they do not replicate to each other: %s. "+
		"Restart the nodes whose history you do not want with an empty data directory, "+
		"and with --recover if they are a majority",
		v.name(), v.namesOf(foreigners), divergenceCauses)
}

const divergenceCauses = "a data directory comes from another cluster or from before a rollback, " +
	"or a majority has lost data and continued"

// Verify checks a Raft message against this replica's log, and reports whether the Raft library may process it.
// It removes the commit index from a heartbeat that must not commit anything. The argument status is the library's.
func (v *Machine) Verify(f Facts, m *pb.Message, in exchange.Body, status raft.BasicStatus) (bool, []Action) {
	v.replica = f
	leads := status.RaftState == raft.StateLeader && m.GetTerm() == status.GetTerm()
	v.marks.observe(m, f.Log, leads)

	valid := v.isValid(m, in, status.GetTerm())
	return valid, v.take()
}

func (v *Machine) isValid(m *pb.Message, in exchange.Body, term uint64) bool {
	log := v.replica.Log
	switch {
	case !v.accepts(raftid.NodeIndex(m.GetFrom())) || v.survey.ignores(m, v.replica.History, v.replica.Ticks):
		return false
	case m.GetType() == pb.MsgPreVote || m.GetType() == pb.MsgVote:
		// An uncommitted entry of another history can make a log look up to date although it is missing committed ones.
		return !v.replica.IsForeign(in.Outline, raftlog.Sample{})
	case !exchange.IsFromLeader(m) || m.GetTerm() < term:
	case v.replica.Unchecked:
	case v.replica.History.Contradicts(m):
		v.withdraw(raftid.NodeIndex(m.GetFrom()))
		return false
	case m.GetType() == pb.MsgSnap:
		v.do(Offer{m})
	case m.GetType() != pb.MsgHeartbeat:
	// A heartbeat commits only entries that this replica has acknowledged, so the library does not check them.
	case m.GetCommit() > raftlog.LastPosition(log).Index:
		v.lose(fmt.Sprintf("its journal is missing entries that it acknowledged to %s", v.senderOf(m)))
		return false
	case raftlog.LastPosition(log).Term != m.GetTerm():
		m.Commit = nil // the log may end with entries that this leader had already replaced
	}
	return true
}

// withdraw stops this replica from taking part in the cluster, and leaves its journal for the operator.
func (v *Machine) withdraw(leader int) {
	v.phase = diverged
	v.loss = fmt.Sprintf("%s has committed entries that the leader %s is missing, so it has another history: %s. %s",
		v.name(), v.config.Nodes[leader], divergenceCauses, DivergenceRemedy(v.name()))
	v.do(Log{zap.ErrorLevel, v.loss})
	v.do(Send{leader, exchange.Body{Diverged: true}})
}

// DivergenceRemedy returns the advice for an operator whose node has committed entries that the cluster has lost.
func DivergenceRemedy(name string) string {
	return fmt.Sprintf("To keep the cluster's data, restart %s with an empty data directory. "+
		"To keep the data of %[1]s instead, "+
		"stop all nodes, move the directories of the others away, and start all nodes with --recover", name)
}
