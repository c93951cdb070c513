package recovery

import (
	"cmp"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/internal/services/kv/internal/exchange"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/raftlog"
)

// survey finds out whether a replica's journal still holds everything that the replica promised. It is a state machine
// whose inputs are the peers' reports and ticks; recovery.go acts on its conclusions.
//
// An empty directory looks like a first start, and an older copy looks like an ordinary restart, so only the peers can
// tell. After every start, a replica therefore asks all nodes for a report before it votes or acknowledges anything. A
// report can protect the cluster in two ways:
//
//   - It proves a loss: the cluster has a history but the journal is empty, or the peer saw this replica further ahead
//     than its journal is (see mark). The replica then gives up its raft ID.
//   - It bounds a loss that nobody can prove, because the peer has restarted too or a message is still in flight. A
//     forgotten vote went to a candidate whose term is at least as high as the vote's, and a forgotten entry came from
//     a leader that still has it. So the replica casts no vote in any reported term, and none for a log that is behind
//     a reported one.
//
// A majority must be able to restart without the other nodes, so the survey ends after a timeout even if reports are
// missing, provided that the replica has a journal. It still ignores each peer until it has that peer's report. With
// [Config.Recover], or if the journal is known to be a backup (see startCounts), it waits for all voters.
type survey struct {
	self     int                // this node's index
	timeout  int                // ticks to wait for missing reports
	reports  []*exchange.Report // the latest report of each peer, by node index; nil if there is none
	deadline int                // tick at which to stop waiting; 0 until enough peers have reported

	// foreign holds the latest report of each peer that has another history, in which case reports has none; see
	// divergence.go.
	foreign []*exchange.Report

	first     []*exchange.Report // each peer's first report, which covers everything that happened before this start
	term      uint64             // the highest term in the first reports
	last      raftlog.Position   // the end of the most recent log in the first reports
	lastUntil int                // tick until which the ends of the reported logs restrict votes
}

// surveyElections is the survey's timeout, in election timeouts.
const surveyElections = 5

func newSurvey(config Config) survey {
	nodes := len(config.Nodes)
	return survey{
		self:    config.Self,
		timeout: surveyElections * config.Election,
		reports: make([]*exchange.Report, nodes),
		foreign: make([]*exchange.Report, nodes),
		first:   make([]*exchange.Report, nodes),
	}
}

func (s *survey) add(nodeIndex int, p *exchange.Report, tick int) {
	s.reports[nodeIndex] = p
	s.foreign[nodeIndex] = nil
	if s.first[nodeIndex] != nil {
		return
	}

	s.first[nodeIndex] = p
	s.term = max(s.term, p.Term)
	if s.last.Before(p.Last) {
		s.last = p.Last
		s.protectLast(tick)
	}
}

// protectLast gives the peer with the most recent log time to become the leader. The restriction must expire, because
// that peer may fail, and the end of its log may never have been committed.
func (s *survey) protectLast(tick int) { s.lastUntil = tick + 2*s.timeout }

// missing returns the indexes of the peers that have not reported.
func (s *survey) missing() []int {
	var nodeIndexes []int
	for nodeIndex, p := range s.reports {
		if p == nil && s.foreign[nodeIndex] == nil && nodeIndex != s.self {
			nodeIndexes = append(nodeIndexes, nodeIndex)
		}
	}
	return nodeIndexes
}

// foreigners returns the indexes of the peers that have another history.
func (s *survey) foreigners() []int {
	var nodeIndexes []int
	for nodeIndex, p := range s.foreign {
		if p != nil {
			nodeIndexes = append(nodeIndexes, nodeIndex)
		}
	}
	return nodeIndexes
}

// present counts the replicas among ids whose node is this one or has reported.
func (s *survey) present(ids []uint64) (n int) {
	for _, id := range ids {
		if nodeIndex := raftid.NodeIndex(id); nodeIndex == s.self || s.reportOf(id) != nil {
			n++
		}
	}
	return n
}

// reportOf returns the report of the node that a raft ID belongs to, or nil.
func (s *survey) reportOf(id uint64) *exchange.Report {
	if nodeIndex := raftid.NodeIndex(id); nodeIndex >= 0 && nodeIndex < len(s.reports) {
		return s.reports[nodeIndex]
	}
	return nil
}

// startTimeout starts the wait for the missing reports, unless it has started already.
func (s *survey) startTimeout(tick int) { s.deadline = cmp.Or(s.deadline, tick+s.timeout) }

func (s *survey) isOver(tick int) bool {
	timedOut := s.deadline > 0 && tick >= s.deadline
	return len(s.missing()) == 0 || timedOut
}

// newest returns the report with the most recent cluster configuration, or nil if no report has one.
func (s *survey) newest() (newest *exchange.Report) {
	for _, p := range s.reports {
		if p == nil || len(p.Voters) == 0 {
			continue
		}
		if newest == nil || newest.Commit.Before(p.Commit) {
			newest = p
		}
	}
	return newest
}

// supports reports whether this replica, whose history is own, may help to elect the node with the given index, whose
// log ends at last. Reports of another history than the replica's or the candidate's restrict nothing.
func (s *survey) supports(candidate int, last raftlog.Position, own raftlog.History, tick int) bool {
	candidateReport := s.reports[candidate]
	for _, p := range s.first {
		if p == nil || own.Excludes(p.Outline...) {
			continue
		}
		if candidateReport != nil && candidateReport.Outline.Excludes(p.Outline...) {
			continue
		}

		behindProtectedEnd := tick < s.lastUntil && last.Before(p.Last) && !own.Excludes(p.Last)
		if last.Before(p.Commit) || behindProtectedEnd {
			return false
		}
	}
	return true
}

// ignores reports whether m requests a vote that could contradict a promise from before this start.
func (s *survey) ignores(m *pb.Message, own raftlog.History, tick int) bool {
	isVote := m.GetType() == pb.MsgVote
	if isVote && m.GetTerm() <= s.term {
		return true
	}

	// A pre-vote for an old term goes to the library, whose rejection tells the candidate the current term.
	isCurrentPreVote := m.GetType() == pb.MsgPreVote && m.GetTerm() >= s.term
	if !isVote && !isCurrentPreVote {
		return false
	}

	last := raftlog.Position{Term: m.GetLogTerm(), Index: m.GetIndex()}
	return !s.supports(raftid.NodeIndex(m.GetFrom()), last, own, tick)
}

// vacancy returns the raft ID of this node's voter if a replica that has lost data may continue as that voter, and
// raft.None otherwise. It requires the reports of all voters.
//
// A voter of two cannot be replaced, because the change would need its own acknowledgement. It need not be either: the
// other voter took part in every election and has every committed entry. In larger clusters, continuing is unsafe if a
// majority has lost data, so it takes the operator's consent, which force conveys.
func (s *survey) vacancy(force bool) uint64 {
	p := s.newest()
	if p == nil || s.present(p.Voters) < len(p.Voters) {
		return raft.None
	}

	own := raftid.At(p.Voters, s.self)
	isPair := len(p.Voters) == 2 && slices.Contains(p.Voters, p.ID) && !p.Changing
	mayContinue := isPair || force
	if len(own) == 0 || !mayContinue {
		return raft.None
	}
	return own[0]
}

// marks holds the mark of each raft ID from which this replica has received a message.
type marks map[uint64]exchange.Mark

// observe advances the mark of a message's sender. The argument leads is true if this replica, whose log is given, is
// the leader of the message's term.
func (all marks) observe(m *pb.Message, log raftlog.Log, leads bool) {
	next := exchange.Mark{ID: m.GetFrom(), Term: m.GetTerm()}
	switch m.GetType() {
	case pb.MsgApp, pb.MsgHeartbeat:
		next.Entry.Index = m.GetCommit()
	case pb.MsgAppResp:
		if leads && !m.GetReject() {
			next.Entry = raftlog.PositionAt(log, m.GetIndex())
		}
	case pb.MsgVote, pb.MsgVoteResp, pb.MsgHeartbeatResp:
	default:
		return // other messages, such as pre-votes, may carry a term that the sender has not saved
	}

	old := all[next.ID]
	advancedInTerm := old.Term == next.Term && old.Entry.Index < next.Entry.Index
	if old.Term < next.Term || advancedInTerm {
		all[next.ID] = next
	}
}
