package kv

import (
	"slices"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/actorkit/describe"
	"eddy/internal/nodekit/limits"
	"eddy/internal/servicekit/deadline"
	"eddy/internal/services/kv/internal/bootstrap"
	"eddy/internal/services/kv/internal/exchange"
	"eddy/internal/services/kv/internal/kvstore"
	"eddy/internal/services/kv/internal/membership"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/raftlog"
)

// These are the messages that the replica receives from peers and timers. Client requests are in protocol.go.
type (
	raftMessage struct {
		node.Request[exchange.Body, node.None]
	}
	bootstrapRequest struct {
		node.Request[bootstrap.Body, node.None]
	}

	timerTick  struct{}                   // one tick has passed; Raft's timeouts are measured in ticks
	timerFlush struct{ at time.Duration } // the batching interval has passed; see pacer
)

// replica is the actor that owns a node's copy of the store and its Raft state. It drives the Raft library's RawNode
// and the state machines in this package: it feeds them messages and ticks, and carries out the actions that they
// request.
type replica struct {
	config Config
	node   *node.Node
	id     uint64 // this replica's raft ID
	ticks  int    // number of ticks since the replica started

	raft    *raft.RawNode
	role    raft.StateType // role, lead and term are copied from the last raft.Ready
	lead    uint64
	term    uint64
	storage raftlog.Storage[message]
	state   state

	snapshotter    actor.Ref[snapshotOrder]
	hasSnapshotter bool
	uploads        map[int]*upload // snapshots that followers may download, by node index
	download       *download       // nil unless this replica is downloading a snapshot

	joiner      joiner
	replyToInit func()            // sends the reply to init; only the first call has an effect
	members     *membership.State // the same value as state.members
	election    election
	leader      *leader // nil unless this replica is the leader
	readIndex   readIndexRequests
	departure   *departure // nil unless the node is stopping

	requests  *requests
	reads     reads
	additions additions
	alarm     deadline.Alarm `eddy:"-"`
	removals  []removal
	currentAt time.Duration // the state includes everything that any node acknowledged before this time

	outbox   outbox
	partly   map[int]*exchange.Assembly // partly received messages, by the sender's node index
	replyNow bool                       // the leader is waiting for a reply
	pacer    pacer

	decisions *describe.Decisions `eddy:"-"`
}

// Receive handles one message, and then performs any work that results from it.
func (r *replica) Receive(c *actor.Context[message], m message) {
	m.handle(r, c)
	if deadline.IsDue(c, &r.alarm) {
		timerDeadline{}.handle(r, c)
	}
	r.follow(c)
}

// follow performs the work that results from a message or from a completed disk write.
func (r *replica) follow(c *actor.Context[message]) {
	r.joiner.advance(r, c)
	r.passOnLeadership()
	r.advanceRemovals(c.Elapsed())
	r.handleReady(c)
	r.flush(c)
	if r.decisions != nil {
		r.logDecisions()
	}
}

func (m timerFlush) handle(r *replica, _ *actor.Context[message]) { r.pacer.timerFired(m.at) }

// timerRetrySave fires when failed writes are to be retried.
type timerRetrySave struct{}

func (timerRetrySave) handle(r *replica, c *actor.Context[message]) { r.storage.Writer.Retry(c) }

// submit queues a command for execution. A read-only command goes through the log only with ReadLog.
func (r *replica) submit(
	c *actor.Context[message], cmd kvstore.Command, deadline time.Duration, reply func(kvstore.Result),
) {
	r.expireAt(c, deadline)
	reply = r.explain(reply)

	reads, err := cmd.Check(r.config.stateMachine)
	switch {
	case err != nil:
		reply(kvstore.Rejected(err))
	case r.storage.IsStalled():
		reply(kvstore.Failure(maelstrom.TemporarilyUnavailable, r.storage.Trouble()))
	case r.joiner.hasWithdrawn():
		reply(kvstore.Failure(maelstrom.TemporarilyUnavailable, "this node has withdrawn from the cluster"))
	case r.members.Excluded:
		reply(kvstore.Failure(node.NotAMember, r.node.ID()+" is not a member of the cluster: try another node"))
	case !reads:
		r.requests.add(&request{command: cmd, reply: reply, deadline: deadline})
	case r.config.Bug == StaleLocalRead || r.isFreshFor(&cmd, c.Elapsed()):
		reply(r.state.store.Perform(&cmd))
	case r.config.Read == ReadLog:
		// Reads need no deduplication.
		cmd.Client = ""
		cmd.ID = 0
		r.requests.add(&request{command: cmd, reply: reply, deadline: deadline})
	default:
		r.reads.add(pendingRead{command: cmd, reply: reply, deadline: deadline})
	}
}

// handle advances all timers by one tick. The Raft library's own clock advances only on the leader; see election.
func (timerTick) handle(r *replica, c *actor.Context[message]) {
	r.ticks++
	r.tickTransfers()
	r.pacer.tick()
	if r.pacer.isRepairing() {
		r.requests.flights = nil
	}

	switch {
	case r.leader != nil:
		r.tickLeader(c)
	case r.election.tick():
		r.electionTimedOut()
	case r.election.leaderLost():
		_ = r.raft.ForgetLeader()
	}

	r.joiner.tick(r, c)
	r.requests.tick(c.Elapsed(), r.config.electionTimeout(), r.config.Latency, r.term)
	r.additions.tick(c.Elapsed(), r.members)
	r.reads.tick(r.config.electionTimeout(), r.ticks, r.term)
}

// electionTimedOut starts a campaign if the replica may do so.
func (r *replica) electionTimedOut() {
	switch {
	case r.members.Excluded:
	case r.members.IsVoter(r.id) && r.departure == nil && r.joiner.mayCampaign(r):
		_ = r.raft.Campaign()
	case r.joiner.isOutside(r):
		r.members.Excluded = true // no member would notify this node, because it sends them no messages
	}
}

// tickLeader advances a leader's timers by one tick, and proposes the next change of the members if one is due.
func (r *replica) tickLeader(c *actor.Context[message]) {
	if r.raftLeads() {
		r.raft.Tick()
		r.renewLease(c)
		r.checkQuorum()
	}

	for _, to := range r.leader.lostSnapshots(r.ticks) {
		r.raft.ReportSnapshot(to, raft.SnapshotFailure)
	}
	r.admitMembers()
}

// raftLeads reports whether the Raft library is in the leader state. The field leader follows that state only with the
// next raft.Ready.
func (r *replica) raftLeads() bool { return r.raft.BasicStatus().RaftState == raft.StateLeader }

// renewLease requests a renewal of the leader's lease once in each heartbeat interval, if reads use a lease.
func (r *replica) renewLease(c *actor.Context[message]) {
	if r.config.Read == ReadLease && r.ticks%r.config.Heartbeat == 0 {
		context := r.reads.nextContext()
		r.leader.lease.renew(context, c.Elapsed())
		r.requestReadIndex(context)
	}
}

// checkQuorum makes the leader step down if it has lost contact with the majority.
func (r *replica) checkQuorum() {
	peers := r.members.Peers(r.id)
	if r.members.IsJoint() || !r.leader.lostQuorum(r.ticks, peers, r.members.Quorum(peers)) {
		return
	}

	// Tick through two quorum checks to make the Raft library step down. The first check still counts replies that
	// arrived earlier.
	for range 2 * r.config.quorumCheck() {
		if r.raftLeads() {
			r.raft.Tick()
		}
	}
}

// admitMembers proposes the next step in the admission of new members, at most once per heartbeat interval.
func (r *replica) admitMembers() {
	if r.ticks-r.members.ProposedAt < r.config.Heartbeat {
		return
	}

	if change := r.members.Admission(r.caughtUp); change != nil {
		r.members.ProposedAt = r.ticks
		if r.raft.ProposeConfChange(change) == nil {
			clear(r.members.Joining) // nodes that still want to join will ask again
		}
	}
}

// enqueue adds a message from the Raft library to the outbox, and decides when the message is due.
func (r *replica) enqueue(m *pb.Message) {
	due := r.ticks
	r.pacer.noteRejection(m)

	switch m.GetType() {
	case pb.MsgVote:
		if m.GetTerm() < r.term {
			return // drawTerm has replaced this campaign
		}
		if !r.election.invited {
			m.Context = nil // drawTerm makes every campaign look like a transfer, which would override a lease
		}
	case pb.MsgVoteResp:
		if !m.GetReject() {
			r.election.reset(0)
		}
	case pb.MsgPreVoteResp:
		// Two concurrent candidates would split the vote, so the one with the higher node index yields.
		if !m.GetReject() && r.role == raft.StatePreCandidate && raftid.NodeIndex(m.GetTo()) < raftid.NodeIndex(r.id) {
			r.election.yields = true
		}
	case pb.MsgProp:
		if membership.ProposesChange(m) {
			m.Index = new(r.state.applied) // see membership.isOutdated
		}
	case pb.MsgReadIndexResp:
		r.readIndex.done(contextOf(m))
	case pb.MsgSnap:
		if r.leader != nil && predatesReceiver(m) {
			r.leader.snapshotSent(m.GetTo(), r.ticks, 0) // the retry sends the snapshot that is being built
			return
		}
		r.prepareSnapshot(m)
	case pb.MsgApp, pb.MsgHeartbeat:
		if r.leader == nil {
			return // this replica is no longer the leader
		}
		m = r.hold(r.lighten(m))
		if nodeIndex := raftid.NodeIndex(m.GetTo()); nodeIndex < len(r.leader.followers) {
			due = r.leader.followers[nodeIndex].silence.due()
		}
	case pb.MsgAppResp, pb.MsgHeartbeatResp:
		if !m.GetReject() && !r.replyNow && m.GetTo() == r.lead {
			due = r.ticks + r.config.Heartbeat + 2*r.election.silence
		}
	}

	r.outbox.add(m, due)
}

// prepareSnapshot records that the snapshot in m is being sent, and attaches the log's history to the message.
func (r *replica) prepareSnapshot(m *pb.Message) {
	if r.leader != nil {
		r.offer(m)
		r.leader.snapshotSent(m.GetTo(), r.ticks, len(m.GetSnapshot().GetData()))
	}
	if r.storage.HasDisk() {
		// The library does not use this field of a snapshot message.
		m.Context = r.storage.History.UpTo(raftlog.EndOf(m.GetSnapshot())).Encode()
	}
}

// lighten removes large entries from a message that probes where a follower's log ends. The library repeats a probe
// after every reply to a heartbeat, and sends the entries again once the follower has accepted one.
func (r *replica) lighten(m *pb.Message) *pb.Message {
	bytes := 0
	for _, e := range m.GetEntries() {
		bytes += len(e.GetData())
	}
	if bytes <= limits.BlindBytes.Get() || r.progressOf(m.GetTo()).State != tracker.StateProbe {
		return m
	}

	return &pb.Message{
		Type:    m.Type,
		From:    m.From,
		To:      m.To,
		Term:    m.Term,
		LogTerm: m.LogTerm,
		Index:   m.Index,
		Commit:  m.Commit,
	}
}

// flush submits queued proposals and reads to the leader, and sends the messages that are due. It acts as soon as
// the pacer allows.
func (r *replica) flush(c *actor.Context[message]) {
	r.expedite()
	if !r.outbox.isDue(r.ticks) && !r.hasWorkForLeader() {
		return
	}

	now := c.Elapsed()
	if now < r.pacer.flushAt && r.departure == nil {
		if r.pacer.needsTimer() {
			r.pacer.timerAt = r.pacer.flushAt
			c.After(r.pacer.flushAt-now, message(timerFlush{r.pacer.flushAt}))
		}
		return
	}

	r.propose()
	r.readFromLeader(c)
	r.handleReady(c)

	r.expedite()
	if r.outbox.isDue(r.ticks) {
		r.outbox.flush(r.ticks, r.header, func(nodeIndex int, body exchange.Body) {
			if r.joiner.maySend(r, c, nodeIndex) {
				r.node.Send(r.node.IDs()[nodeIndex], exchange.Type, body)
			}
		})
		r.pacer.flushed(now, max(r.requests.queueing(), r.reads.queueing(r.ticks)))
	}
}

// hasWorkForLeader reports whether requests or reads are queued, and there is a leader to pass them to.
func (r *replica) hasWorkForLeader() bool {
	return r.hasLeader() && len(r.requests.queue)+len(r.reads.queue) != 0
}

// expedite marks the queued messages that a leader or a stopping replica must send immediately.
func (r *replica) expedite() {
	if r.departure != nil {
		for nodeIndex := range r.outbox.peers {
			r.outbox.expedite(nodeIndex, true)
		}
	}
	if r.leader == nil {
		return
	}

	r.raft.WithProgress(func(id uint64, kind raft.ProgressType, p tracker.Progress) {
		nodeIndex := raftid.NodeIndex(id)
		catchesUp := kind == raft.ProgressTypeLearner || p.State != tracker.StateReplicate
		if nodeIndex < len(r.outbox.peers) && catchesUp && r.outbox.peers[nodeIndex].appends() {
			r.outbox.expedite(nodeIndex, true)
		}
	})

	last, err := r.storage.Log.LastIndex()
	hasUncommitted := err == nil && last > r.raft.BasicStatus().GetCommit()
	waits := hasUncommitted || r.readIndex.waits(r.term)
	peers := r.members.Peers(r.id)
	r.leader.expedite(r.ticks, waits, peers, r.members.Quorum(peers), &r.outbox)
}

// header returns the header for a message to the node with the given index.
func (r *replica) header(nodeIndex int, q peerQueue) exchange.Body {
	if r.leader != nil {
		body := r.leader.send(nodeIndex, r.ticks, q.replyNow)
		body.Migrated = r.storage.Migrated
		if slices.ContainsFunc(q.messages, func(m *pb.Message) bool { return m.GetType() == pb.MsgSnap }) {
			body.Source = r.requests.incarnation >> 12 // every JSON parser represents 52 bits exactly
		}
		return body
	}

	body := exchange.Body{Stopping: r.departure != nil}
	for _, m := range q.messages {
		switch m.GetType() {
		case pb.MsgPreVote, pb.MsgVote:
			if r.storage.HasDisk() {
				body.Outline = r.storage.Outline()
			}
		case pb.MsgReadIndex:
			body.Term = r.raft.BasicStatus().GetTerm()
		case pb.MsgAppResp, pb.MsgHeartbeatResp:
			if announcesDownloads(m) && r.config.statefulMachine() == nil {
				body.Downloads = true
			}
			r.replyNow = r.replyNow && (r.storage.IsBusy() || r.raft.HasReady())
		}
	}
	return body
}

// hasLeader reports whether client requests can be passed to a leader. A joining replica could serve as a learner, but
// an operator would take its first reply as the signal to restart the next node.
func (r *replica) hasLeader() bool {
	return r.lead != raft.None && r.joiner.isSettled() && !r.members.IsJoining(r.id)
}

// propose proposes the queued requests, batching many commands into one entry. They stay queued while there is no
// leader, and while the disk is busy, when proposing them would only make the entries smaller. So do requests
// that cannot meet their deadline, which then fail with a definite error.
func (r *replica) propose() {
	if late := r.requests.withhold(); len(late) > 0 {
		defer r.requests.putBack(late)
	}

	for r.hasLeader() && !r.storage.IsBusy() && len(r.requests.queue) > 0 {
		taken := r.requests.take(r.config.BatchBytes)
		if len(taken) == 0 {
			return
		}

		var err error
		if m := taken[0].change; m != nil {
			if len(r.absentees(m)) > 0 {
				r.postponeRemoval(taken[0])
				continue
			}
			change := r.members.Change(m.place, m.add)
			change.Context = kvstore.Encode(taken[0].command)
			err = r.raft.ProposeConfChange(change)
		} else {
			err = r.raft.Propose(r.requests.encode(taken, r.config.statefulMachine() != nil))
		}
		if err != nil {
			r.requests.putBack(taken)
			return
		}

		r.requests.proposed(taken, r.term)
	}
}

// readFromLeader obtains a read index for all queued reads.
func (r *replica) readFromLeader(c *actor.Context[message]) {
	if !r.hasLeader() || len(r.reads.queue) == 0 {
		return
	}

	b := r.reads.batch(r.ticks, r.term)
	if r.leader.holdsLease(c.Elapsed()) {
		b.confirmed = true
		b.index = r.raft.BasicStatus().GetCommit()
		return
	}
	r.requestReadIndex(b.context)
}

// requestReadIndex asks the leader, which may be this replica, for its commit index.
func (r *replica) requestReadIndex(context string) {
	if status := r.raft.BasicStatus(); status.RaftState == raft.StateLeader {
		r.readIndex.add(status.GetTerm(), context)
	}
	r.raft.ReadIndex([]byte(context))
}

// caughtUp reports whether a learner has the log up to its own addition, and is receiving the rest. It is called only
// on the leader.
func (r *replica) caughtUp(id uint64) bool {
	p := r.progressOf(id)
	return p.State == tracker.StateReplicate && p.RecentActive && p.Match >= r.members.LastChange(id)
}

// progressOf returns the leader's state about a member, or the zero value if it is not one.
func (r *replica) progressOf(id uint64) (progress tracker.Progress) {
	r.raft.WithProgress(func(of uint64, _ raft.ProgressType, p tracker.Progress) {
		if of == id {
			progress = p
		}
	})
	return progress
}

// nameOf returns the name of the node with the given raft ID, for display.
func (r *replica) nameOf(id uint64) string { return raftid.Names(r.node.IDs(), raftid.NodeIndex(id)) }
