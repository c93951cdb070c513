package kv

import (
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"eddy/actor"
)

// handle decodes the Raft messages from a peer and passes them to the Raft library.
func (m raftMessage) handle(r *replica, c *actor.Context[message]) {
	place, known := r.node.Place(m.From)
	if !known || r.bootstrap != nil && r.bootstrap.decided == nil {
		return
	}
	if p := m.Body.Report; p != nil && r.notePresence(place, p) {
		return
	}
	if q := m.Body.Query; q != nil && r.recovery == nil {
		r.node.Send(m.From, raftType, raftBody{Report: r.reportFor(place, q)})
		return
	}
	if r.recovery != nil {
		proceed := r.screen(place, m)
		if !proceed {
			return
		}
	}
	if m.Body.NotAMember {
		r.exclude(m.Body.Applied)
		return
	}
	if !r.members.excluded && r.members.isVoter(r.id) && r.members.mustNotify(place, r.ticks, r.config.Heartbeat) {
		r.node.Send(m.From, raftType, raftBody{NotAMember: true, Applied: positionAt(r.storage.log, r.state.applied)})
	}
	if m.Body.ReplyNow {
		r.replyNow = true
		r.pacer.leaderWaits(c.Elapsed())
	}
	if r.leader != nil {
		r.leader.received(place, r.ticks)
	}
	messages := m.Body.Messages
	if p := m.Body.Part; p != nil {
		if r.partly[place] == nil {
			r.partly[place] = new(assembly)
		}
		if whole := r.partly[place].add(p); whole != nil {
			messages = append(messages, whole)
		}
	}
	for _, encoded := range messages {
		message := &pb.Message{}
		if err := proto.Unmarshal(encoded, message); err != nil || placeOf(message.GetFrom()) != place || placeOf(message.GetTo()) != placeOf(r.id) {
			r.node.Log().Warn(fmt.Sprintf("dropped a Raft message from %s that has the wrong sender or receiver ID", m.From))
			continue
		}
		if message.GetTo() != r.id {
			r.misaddressed(place, message)
			continue
		}
		if r.recovery != nil {
			r.members.announce(place, message.GetFrom())
		}
		r.step(c, message, m.Body)
		for _, forged := range r.config.Bug.forge(message, r.members.conf.GetVoters()) {
			r.step(c, forged, raftBody{})
		}
	}
}

// exclude handles a peer's notice that this node is not a member as of the given entry. A voter with a more recent log
// ignores it, because the peer may have missed its addition, and the cluster may need it to campaign.
func (r *replica) exclude(asOf position) {
	outdated := asOf != position{} && r.members.isVoter(r.id) && asOf.before(lastPosition(r.storage.log))
	if r.leader == nil && !outdated {
		r.members.excluded = true
	}
}

// announceRemoval tells the only remaining member, which requests a pre-vote in m, that this replica's removal is
// committed. Until it learns that, it needs this replica's vote, which it cannot get if its log is shorter. An append
// without entries is safe from any replica, because it commits only a matching entry.
func (r *replica) announceRemoval(m *pb.Message) {
	isLast := !r.members.isMember(r.id) && slices.Equal(r.members.conf.GetVoters(), []uint64{m.GetFrom()})
	isBehind := position{m.GetLogTerm(), m.GetIndex()}.before(lastPosition(r.storage.log))
	if !isLast || !isBehind || r.storage.isBusy() { // while the disk is busy, the term may be unsaved
		return
	}
	applied := positionAt(r.storage.log, r.state.applied)
	commit := marshal(&pb.Message{
		Type: pb.MsgApp.Enum(), From: proto.Uint64(r.id), To: m.From, Term: proto.Uint64(r.term),
		LogTerm: &applied.Term, Index: &applied.Index, Commit: &applied.Index,
	})
	r.node.Send(r.nameOf(m.GetFrom()), raftType, raftBody{Messages: [][]byte{commit}, Migrated: r.storage.migrated})
}

// step passes one message to the Raft library, unless the replica ignores the message or replies to it directly.
func (r *replica) step(c *actor.Context[message], m *pb.Message, in raftBody) {
	if r.election.ignores(m) || r.members.isOutdated(m) {
		return
	}
	if m.GetType() == pb.MsgPreVote {
		r.announceRemoval(m)
	}
	if isFromLeader(m) {
		r.checkOrigin(m, in.Migrated)
	}
	status := r.raft.BasicStatus()
	valid := r.verify(m, in, status) && r.screenTransfer(m, status.GetTerm())
	if !valid {
		return
	}
	leads := status.RaftState == raft.StateLeader
	if m.GetType() == pb.MsgReadIndex {
		if r.leader.holdsLease(c.Elapsed()) {
			r.outbox.add(&pb.Message{
				Type: pb.MsgReadIndexResp.Enum(), From: proto.Uint64(r.id), To: m.From, Term: proto.Uint64(r.term),
				Index: proto.Uint64(status.GetCommit()), Entries: m.Entries,
			}, r.ticks)
			return
		}
		if leads {
			r.readIndex.add(status.GetTerm(), contextOf(m))
			if in.Term == status.GetTerm() {
				r.readIndex.last = m
			}
		}
	}
	if leads && r.leader != nil && (m.GetType() == pb.MsgProp || m.GetType() == pb.MsgReadIndex) {
		r.leader.followers[placeOf(m.GetFrom())].requested = true
	}
	if r.leader != nil {
		r.leader.noteReply(m, r.ticks)
		r.departure.noteReply(m, in)
	}
	r.retryDownload(c, m)
	if r.needsDownload(m) {
		r.startDownload(c, m, in)
		return
	}
	if err := r.raft.Step(m); err != nil {
		return // for example, a proposal arrived while there is no leader; its sender will retry
	}
	r.noteCopy(m)
	switch m.GetType() {
	case pb.MsgApp, pb.MsgHeartbeat, pb.MsgSnap:
		if r.raft.BasicStatus().GetTerm() == m.GetTerm() {
			r.election.reset(in.Silence)
			r.members.excluded = false
		}
	case pb.MsgReadIndexResp:
		if m.GetFrom() == r.lead && m.GetTerm() == r.term {
			r.election.reset(in.Silence)
		}
	}
}

func isFromLeader(m *pb.Message) bool {
	k := m.GetType()
	return k == pb.MsgApp || k == pb.MsgSnap || k == pb.MsgHeartbeat
}

// checkOrigin stops this replica if its log and the leader's have different origins, one imported from a database and
// the other not. Raft would otherwise overwrite one with the other.
func (r *replica) checkOrigin(m *pb.Message, migrated bool) {
	switch {
	case r.storage.migrated == migrated || r.storage.journal == nil || m.GetTerm() < r.term:
	case migrated && r.state.store.isEmpty() && !hasCommands(r.storage.log):
		r.storage.migrated, r.storage.first = true, append(r.storage.first, migratedRecord)
	default:
		panic(fmt.Sprintf("kv: the data of %s and of %s are not from the same cluster: one node imported a legacy %s database, and the other did not; stop all nodes and move the data of one of these two to another directory", r.nameOf(m.GetFrom()), r.node.ID(), databaseSuffix))
	}
}
