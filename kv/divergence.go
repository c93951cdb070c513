package kv

import (
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// If a survey ends without the only peer that has some committed entries, the cluster continues without them. Raft
// assumes that this cannot happen: when the peer returns, the library would panic, or would keep two different stores.
// A replica with a disk therefore compares each leader's log with its own committed entries, and withdraws if they
// differ.

// termStarts lists the first entry of each recent term among the entries that a replica has applied since it started.
// A leader sends the list with a snapshot, which does not show which entries it replaces.
type termStarts []position

const termStartsMax = 64

func (t *termStarts) add(e *pb.Entry) {
	if n := len(*t); n == 0 || (*t)[n-1].Term != e.GetTerm() {
		*t = append((*t)[max(n+1-termStartsMax, 0):], position{e.GetTerm(), e.GetIndex()})
	}
}

// excludes reports whether one log cannot contain both p and o, given that terms never decrease along a log.
func (p position) excludes(o position) bool {
	return p.Index <= o.Index && p.Term > o.Term || p.Index >= o.Index && p.Term < o.Term
}

// contradicts reports whether a leader's message shows that its log is missing entries that are committed in log.
func contradicts(m *pb.Message, starts termStarts, log raftLog, committed uint64) bool {
	commit := positionAt(log, committed)
	differs := func(p position) bool {
		if p.Term == 0 || commit.Term == 0 {
			return false
		}
		if p.Index >= committed {
			return p.excludes(commit)
		}
		own := positionAt(log, p.Index)
		return p.excludes(commit) || own.Term != 0 && own != p
	}
	switch m.GetType() {
	case pb.MsgApp:
		return differs(position{m.GetLogTerm(), m.GetIndex()}) || slices.ContainsFunc(m.GetEntries(), func(e *pb.Entry) bool {
			return differs(position{e.GetTerm(), e.GetIndex()})
		})
	case pb.MsgSnap:
		for i, start := range starts {
			if differs(start) || i > 0 && differs(position{starts[i-1].Term, start.Index - 1}) {
				return true
			}
		}
		meta := m.GetSnapshot().GetMetadata()
		return differs(position{meta.GetTerm(), meta.GetIndex()})
	}
	return false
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
	case !v.accepts(placeOf(m.GetFrom())) || v.survey.ignores(m, r.ticks):
		return false
	case !isFromLeader(m) || m.GetTerm() < status.GetTerm():
	case r.config.Bug == NoTruncation: // the checks below would hide this bug from clients
	case contradicts(m, in.TermStarts, log, r.state.applied):
		r.withdraw(r.nameOf(m.GetFrom()))
		return false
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
	v.loss = fmt.Sprintf("%s has committed entries that the leader %s is missing: other members lost data, and continued while %[1]s was unreachable. %[3]s",
		r.node.ID(), leader, divergenceRemedy(r.node.ID()))
	r.node.Log().Error(v.loss)
	r.node.Send(leader, raftType, raftBody{Diverged: true})
}

func divergenceRemedy(name string) string {
	return fmt.Sprintf("To keep the cluster's data, restart %s with an empty data directory. To keep the data of %[1]s instead, "+
		"stop all nodes, empty the directories of the others, and start all nodes with --recover", name)
}
