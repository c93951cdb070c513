package recovery

import (
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"

	"eddy/internal/services/kv/internal/exchange"
	"eddy/internal/services/kv/internal/raftid"
)

// announcedID returns the raft ID for queries and reports. It is raft.None while the replica may still become an
// initial member, because the peers would take its provisional ID as a sign that it has lost data.
func (v *Machine) announcedID() uint64 {
	if v.blank && v.phase == surveying && !v.replica.Members.Excluded {
		return raft.None
	}
	return v.replica.ID
}

// query sends a query to each of the given peers, unless it has sent one recently.
func (v *Machine) query(nodeIndexes ...int) {
	for _, nodeIndex := range nodeIndexes {
		if nodeIndex == v.survey.self || v.phase == diverged || v.replica.Ticks < v.peers[nodeIndex].askAt {
			continue
		}

		v.peers[nodeIndex].askAt = v.replica.Ticks + v.config.Heartbeat
		q := exchange.Query{Nonce: v.nonce, ID: v.announcedID(), Starts: v.starts.counts[v.survey.self]}
		v.do(Send{nodeIndex, v.replica.Query(q, raftid.New(nodeIndex, 0))})
	}
}

// queryAll sends a query to every peer.
func (v *Machine) queryAll() {
	for nodeIndex := range v.peers {
		v.peers[nodeIndex].askAt = 0
		v.query(nodeIndex)
	}
}

// MaySend reports whether Raft messages may be sent to a peer. A peer that may have another history gets a query
// instead.
func (v *Machine) MaySend(f Facts, nodeIndex int) (bool, []Action) {
	if v.survey.reports[nodeIndex] != nil {
		return true, nil
	}
	v.replica = f
	v.query(nodeIndex)
	return false, v.take()
}

// reportFor returns the reply to a query from the node with the given index.
func (v *Machine) reportFor(nodeIndex int, q *exchange.Query) *exchange.Report {
	if v.phase == diverged {
		return &exchange.Report{Nonce: q.Nonce, ID: v.announcedID(), History: true}
	}

	p := v.replica.Report(q)
	p.ID = v.announcedID()
	p.Mark = v.marks[q.ID]
	p.Starts = v.starts.counts[v.survey.self]
	p.SeenStarts = v.starts.counts[nodeIndex]

	// The log of a new cluster ends at index 1. A replica without a log gets a term above 1 only from such a cluster.
	_, seen := v.marks[raftid.New(nodeIndex, 0)]
	hasTermWithoutLog := p.Last.Index == 0 && p.Term > 1
	p.History = seen || v.loss != "" || p.Last.Index > 1 || hasTermWithoutLog
	return p
}

// Screen handles the parts of a peer's message that concern recovery, and reports whether to process the rest.
func (v *Machine) Screen(f Facts, nodeIndex int, m exchange.Body) (bool, []Action) {
	v.replica = f
	v.awake = true

	switch {
	case m.Query != nil: // The Raft message beside it must be ignored; see [Facts.Query].
		v.receiveQuery(nodeIndex, m.Query)
	case m.Report != nil:
		v.receiveReport(nodeIndex, m.Report)
	case m.Diverged:
		v.logf(zap.ErrorLevel, "%s has committed entries that this cluster has lost: see its log",
			v.config.Nodes[nodeIndex])
	case m.NotAMember && v.survey.foreign[nodeIndex] == nil, v.accepts(nodeIndex):
		return true, nil
	default:
		v.postpone(nodeIndex, m)
	}

	reportedAsForeign := m.Report != nil && v.survey.foreign[nodeIndex] != nil
	if v.survey.reports[nodeIndex] == nil && !reportedAsForeign {
		v.query(nodeIndex)
	}
	return false, v.take()
}

// receiveQuery records what a query shows about its sender, and replies with a report.
func (v *Machine) receiveQuery(nodeIndex int, q *exchange.Query) {
	v.do(Announce{nodeIndex, q.ID})
	foreign := v.replica.IsForeign(q.Outline, q.Sample)
	if !foreign {
		v.starts.note(nodeIndex, q.Starts)
	}

	if v.survey.reports[nodeIndex] == nil || foreign {
		v.query(nodeIndex) // ask first, so that the peer has reported by the time that it replies to init
	}
	v.do(Send{nodeIndex, exchange.Body{Report: v.reportFor(nodeIndex, q)}})
}

// postpone keeps a message that the replica cannot accept yet, so that it need not wait for a retransmission.
func (v *Machine) postpone(nodeIndex int, m exchange.Body) {
	for _, encoded := range m.Messages {
		message := &pb.Message{}
		if proto.Unmarshal(encoded, message) != nil {
			continue
		}

		v.peers[nodeIndex].held = &m
		if exchange.IsFromLeader(message) {
			v.ledUntil = v.replica.Ticks + v.config.Election + m.Silence
		}
	}
}

// Release returns a peer's postponed message once the replica can accept it, and otherwise nil.
func (v *Machine) Release(nodeIndex int) (m *exchange.Body) {
	if v.accepts(nodeIndex) {
		m = v.peers[nodeIndex].held
		v.peers[nodeIndex].held = nil
	}
	return m
}

// Misaddressed handles a Raft message for another raft ID of this node. Unless the message was delayed, the cluster
// does not know this replica's ID, and the sender's report will show that.
func (v *Machine) Misaddressed(f Facts, nodeIndex int) []Action {
	v.replica = f
	if f.Lead == raft.None && f.Ticks >= v.peers[nodeIndex].askAt {
		v.query(append(v.survey.missing(), nodeIndex)...)
	}
	return v.take()
}

// disowns reports whether the sender of p could not send the given Raft message in its reported state. A postponed
// message may be from before the whole cluster was restored, and would then look like proof that both its sender and
// its receiver have lost data.
func disowns(p *exchange.Report, encoded []byte) bool {
	m := &pb.Message{}
	if proto.Unmarshal(encoded, m) != nil {
		return false
	}

	leadsWrongly := exchange.IsFromLeader(m) && !p.Leads
	hasLaterTerm := m.GetType() != pb.MsgPreVote && m.GetTerm() > p.Term
	return leadsWrongly || hasLaterTerm
}

// receiveReport records a peer's reply to one of this start's queries, and acts on it.
func (v *Machine) receiveReport(nodeIndex int, p *exchange.Report) {
	if p.Nonce != v.nonce || v.phase == diverged {
		return
	}

	p.Outline.Add(p.Commit) // the history of a replica without a disk omits a snapshot from its leader
	if v.replica.IsForeign(p.Outline, p.Sample) {
		v.markForeign(nodeIndex, p)
		return
	}

	v.do(Announce{nodeIndex, p.ID})
	v.starts.note(nodeIndex, p.Starts)
	v.starts.seen = max(v.starts.seen, p.SeenStarts)
	v.survey.add(nodeIndex, p, v.replica.Ticks)

	isDisowned := func(encoded []byte) bool { return disowns(p, encoded) }
	if held := v.peers[nodeIndex].held; held != nil && slices.ContainsFunc(held.Messages, isDisowned) {
		v.peers[nodeIndex].held = nil
	}
	v.compareWith(nodeIndex, p)
}

// compareWith compares this replica's state with a peer's report of the same history, to detect a loss of data. A
// joining replica asks the leader to admit it instead.
func (v *Machine) compareWith(nodeIndex int, p *exchange.Report) {
	peer := v.config.Nodes[nodeIndex]
	own := p.MembersAt(v.survey.self)
	isCurrentLeader := p.Leads && p.Commit.Index >= v.replica.Applied
	isReplaced := isCurrentLeader && len(own) > 0 && !slices.Contains(own, v.replica.ID)

	switch {
	case v.phase == joining:
		if isReplaced && v.survey.vacancy(v.config.Recover) == raft.None {
			v.do(RequestJoin{nodeIndex})
		}
	case v.blank:
		if p.History {
			v.lose(fmt.Sprintf("its data directory is empty, but %s is in a cluster that has already started", peer))
		}
	case p.Mark.ID == v.replica.ID && p.Mark.IsAheadOf(v.replica.Log):
		v.lose(fmt.Sprintf("its journal is older than the messages that it sent to %s", peer))
	case isReplaced || v.mustTakeVacancy():
		v.lose("its journal is older than its current membership")
	case v.phase == settled:
		v.do(RaiseTerm{v.survey.term})
	}
}

// mustTakeVacancy reports whether this replica's raft ID was replaced by one that it may continue as. Unlike rejoining,
// that needs no leader.
func (v *Machine) mustTakeVacancy() bool {
	s := &v.survey
	if s.vacancy(v.config.Recover) == raft.None {
		return false
	}

	p := s.newest()
	return p.Commit.Index > v.replica.Applied && !slices.Contains(p.MembersAt(s.self), v.replica.ID)
}
