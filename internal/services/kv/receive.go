package kv

import (
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"eddy/actor"
	"eddy/internal/services/kv/internal/exchange"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/raftlog"
	"eddy/internal/services/kv/internal/recovery"
)

func (m raftMessage) handle(r *replica, c *actor.Context[message]) {
	if nodeIndex, known := r.node.Place(m.From); known {
		r.receive(c, nodeIndex, m.Body)
	}
}

// receive decodes the Raft messages from the node with the given index, and passes them to the Raft library.
func (r *replica) receive(c *actor.Context[message], nodeIndex int, in exchange.Body) {
	if !r.joiner.screen(r, c, nodeIndex, in) {
		return
	}
	if in.NotAMember {
		r.exclude(in.Applied)
		return
	}

	peer := r.node.IDs()[nodeIndex]
	isVoter := !r.members.Excluded && r.members.IsVoter(r.id)
	if isVoter && r.members.MustNotify(nodeIndex, r.ticks, r.config.Heartbeat) {
		applied := raftlog.PositionAt(r.storage.Log, r.state.applied)
		r.node.Send(peer, exchange.Type, exchange.Body{NotAMember: true, Applied: applied})
	}

	r.decisions.Suspect(peer, false)
	if in.ReplyNow {
		r.replyNow = true
		r.pacer.leaderWaits(c.Elapsed())
	}
	if r.leader != nil {
		r.leader.received(nodeIndex, r.ticks)
	}

	for _, encoded := range r.assemble(nodeIndex, in) {
		r.receiveMessage(c, nodeIndex, encoded, in)
	}
}

// assemble returns the encoded Raft messages in a peer's batch, including a long one whose last part is in the batch.
func (r *replica) assemble(nodeIndex int, in exchange.Body) [][]byte {
	messages := in.Whole()
	if in.Part == nil {
		return messages
	}

	if r.partly[nodeIndex] == nil {
		r.partly[nodeIndex] = new(exchange.Assembly)
	}
	if whole := r.partly[nodeIndex].Add(in.Part); whole != nil {
		messages = append(messages, whole)
	}
	return messages
}

// receiveMessage decodes one Raft message of a peer's batch, checks its sender and receiver, and processes it.
func (r *replica) receiveMessage(c *actor.Context[message], nodeIndex int, encoded []byte, in exchange.Body) {
	m := &pb.Message{}
	err := proto.Unmarshal(encoded, m)
	from, to := raftid.NodeIndex(m.GetFrom()), raftid.NodeIndex(m.GetTo())
	if err != nil || from != nodeIndex || to != raftid.NodeIndex(r.id) {
		peer := r.node.IDs()[nodeIndex]
		r.node.Log().Warn(fmt.Sprintf("dropped a Raft message from %s that has the wrong sender or receiver ID", peer))
		return
	}

	if m.GetTo() != r.id {
		r.joiner.misaddressed(r, c, nodeIndex)
		return
	}

	if r.storage.HasDisk() {
		r.members.Announce(nodeIndex, m.GetFrom())
	}
	r.step(c, m, in)
	for _, forged := range r.config.Bug.forge(m, r.members.Conf.GetVoters()) {
		r.step(c, forged, exchange.Body{})
	}
}

// exclude handles a peer's notice that this node is not a member as of the given entry. A voter with a more recent log
// ignores it, because the peer may have missed its addition, and the cluster may need it to campaign.
func (r *replica) exclude(asOf raftlog.Position) {
	mayIgnore := asOf != raftlog.Position{} && r.members.IsVoter(r.id)
	outdated := mayIgnore && asOf.Before(raftlog.LastPosition(r.storage.Log))
	if r.leader == nil && !outdated {
		r.members.Excluded = true
	}
}

// announceRemoval tells the only remaining member, which requests a pre-vote in m, that this replica's removal is
// committed. Until it learns that, it needs this replica's vote, which it cannot get if its log is shorter. An append
// without entries is safe from any replica, because it commits only a matching entry.
func (r *replica) announceRemoval(m *pb.Message) {
	isLast := !r.members.IsMember(r.id) && slices.Equal(r.members.Conf.GetVoters(), []uint64{m.GetFrom()})
	isBehind := raftlog.Position{Term: m.GetLogTerm(), Index: m.GetIndex()}.Before(raftlog.LastPosition(r.storage.Log))
	if !isLast || !isBehind || r.storage.IsBusy() { // while the disk is busy, the term may be unsaved
		return
	}

	applied := raftlog.PositionAt(r.storage.Log, r.state.applied)
	commit := raftlog.Marshal(&pb.Message{
		Type:    pb.MsgApp.Enum(),
		From:    new(r.id),
		To:      m.From,
		Term:    new(r.term),
		LogTerm: &applied.Term,
		Index:   &applied.Index,
		Commit:  &applied.Index,
	})
	body := exchange.Body{Messages: [][]byte{commit}, Migrated: r.storage.Migrated}
	r.node.Send(r.nameOf(m.GetFrom()), exchange.Type, body)
}

// step passes one message to the Raft library, unless the replica ignores the message or replies to it directly.
func (r *replica) step(c *actor.Context[message], m *pb.Message, in exchange.Body) {
	if r.election.ignores(m) || r.members.IsOutdated(m) {
		return
	}

	if m.GetType() == pb.MsgPreVote {
		r.announceRemoval(m)
	}
	if exchange.IsFromLeader(m) {
		r.checkOrigin(m, in.Migrated)
	}

	status := r.raft.BasicStatus()
	r.noteLateVote(m, status)
	leads := status.RaftState == raft.StateLeader
	acknowledges := leads && m.GetType() == pb.MsgAppResp && m.GetTerm() == status.GetTerm() && !m.GetReject()
	if acknowledges && m.GetIndex() > raftlog.LastPosition(r.storage.Log).Index {
		peer := r.nameOf(m.GetFrom())
		remedy := recovery.DivergenceRemedy(peer)
		r.node.Log().Error(fmt.Sprintf("%s has committed entries that this cluster has lost. %s", peer, remedy))
		return
	}
	valid := r.joiner.verify(r, c, m, in, status) && r.screenTransfer(m, status.GetTerm())
	if !valid {
		return
	}

	if m.GetType() == pb.MsgReadIndex {
		if r.leader.holdsLease(c.Elapsed()) {
			r.replyWithLease(m, status.GetCommit())
			return
		}
		if leads {
			r.readIndex.add(status.GetTerm(), contextOf(m))
			if in.Term == status.GetTerm() {
				r.readIndex.last = m
			}
		}
	}
	if r.leader != nil {
		r.updateFollower(m, in, leads)
	}

	r.pacer.noteRejection(m)
	r.retryDownload(c, m)
	if r.needsDownload(m) {
		r.startDownload(c, m, in)
		return
	}

	if err := r.raft.Step(m); err != nil {
		return // for example, a proposal arrived while there is no leader; its sender will retry
	}
	if r.departure != nil {
		r.departure.copies.note(m, r.raft.BasicStatus())
	}
	r.postponeElection(m, in.Silence)
}

// replyWithLease replies to the read index request m without a round of heartbeats. The leader must hold a lease.
func (r *replica) replyWithLease(m *pb.Message, commit uint64) {
	reply := &pb.Message{
		Type:    pb.MsgReadIndexResp.Enum(),
		From:    new(r.id),
		To:      m.From,
		Term:    new(r.term),
		Index:   new(commit),
		Entries: m.Entries,
	}
	r.outbox.add(reply, r.ticks)
}

// updateFollower updates the leader's state about the sender of m. The argument leads is true if the Raft library is
// still in the leader state.
func (r *replica) updateFollower(m *pb.Message, in exchange.Body, leads bool) {
	nodeIndex := raftid.NodeIndex(m.GetFrom())
	isRequest := m.GetType() == pb.MsgProp || m.GetType() == pb.MsgReadIndex
	if leads && isRequest {
		r.leader.followers[nodeIndex].requested = true
	}

	r.leader.noteReply(m, r.ticks)
	r.departure.noteReply(m, in)
}

// postponeElection restarts the election timeout if m, which the Raft library has processed, is from the current
// leader. The argument silence is the idle period that the leader announced, in ticks.
func (r *replica) postponeElection(m *pb.Message, silence int) {
	switch m.GetType() {
	case pb.MsgApp, pb.MsgHeartbeat, pb.MsgSnap:
		if r.raft.BasicStatus().GetTerm() == m.GetTerm() {
			r.election.reset(silence)
			r.members.Excluded = false
		}
	case pb.MsgReadIndexResp:
		if m.GetFrom() == r.lead && m.GetTerm() == r.term {
			r.election.reset(silence)
		}
	}
}

// checkOrigin stops this replica if its log and the leader's have different origins, one imported from a database and
// the other not. Raft would otherwise overwrite one with the other.
func (r *replica) checkOrigin(m *pb.Message, migrated bool) {
	switch {
	case r.storage.Migrated == migrated || !r.storage.HasDisk() || m.GetTerm() < r.term:
	case migrated && r.state.store.IsEmpty() && !raftlog.HasCommands(r.storage.Log):
		r.storage.MarkMigrated()
	default:
		panic(fmt.Sprintf("kv: the data of %s and of %s are not from the same cluster: "+
			"one node imported a legacy %s database, and the other did not; "+
			"stop all nodes and move the data of one of these two to another directory",
			r.nameOf(m.GetFrom()), r.node.ID(), raftlog.DatabaseSuffix))
	}
}
