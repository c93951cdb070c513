package kv

import (
	"fmt"
	"math"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"google.golang.org/protobuf/proto"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/limits"
)

// These are the messages that the replica receives from peers and timers. Client requests are in protocol.go.
type (
	raftMessage struct {
		node.Request[raftBody, node.None]
	}
	bootstrapRequest struct {
		node.Request[bootstrapBody, node.None]
	}

	timerTick  struct{}                   // one tick has passed; all timeouts are measured in ticks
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
	storage storage
	state   state

	snapshotter    actor.Ref[snapshotOrder]
	hasSnapshotter bool
	uploads        map[int]*upload // snapshots that followers may download, by node index
	download       *download       // nil unless this replica is downloading a snapshot

	recovery     *recovery  // nil if the node has no disk
	bootstrap    *bootstrap // nil if the node has a disk
	bootstrapped bool
	replyToInit  func()      // sends the reply to init; only the first call has an effect
	members      *membership // the same value as state.members
	election     election
	leader       *leader // nil unless this replica is the leader
	readIndex    readIndexRequests
	departure    *departure // nil unless the node is stopping

	requests  *requests
	reads     reads
	additions additions
	removals  []removal
	currentAt time.Duration // the state includes everything that any node acknowledged before this time

	outbox   outbox
	partly   map[int]*assembly // partly received messages, by the sender's node index
	replyNow bool              // the leader is waiting for a reply
	pacer    pacer
}

// Receive handles one message, and then performs any work that results from it.
func (r *replica) Receive(c *actor.Context[message], m message) {
	m.handle(r, c)
	r.follow(c)
}

// follow performs the work that results from a message or from a completed disk write.
func (r *replica) follow(c *actor.Context[message]) {
	r.advanceRecovery(c)
	r.passOnLeadership()
	r.advanceRemovals(c.Elapsed())
	r.handleReady(c)
	r.flush(c)
}

func (m timerFlush) handle(r *replica, _ *actor.Context[message]) { r.pacer.timerFired(m.at) }

// submit queues a command for execution. A read-only command goes through the log only with ReadLog.
func (r *replica) submit(c *actor.Context[message], cmd command, answer func(result)) {
	deadline := r.deadline(c)
	answer = r.explain(answer)
	reads, err := cmd.check(r.config.stateMachine)
	switch {
	case err != nil:
		answer(refused(err))
	case r.storage.isRefused():
		answer(failed(maelstrom.TemporarilyUnavailable, r.storage.trouble()))
	case r.recovery != nil && r.recovery.phase == diverged:
		answer(failed(maelstrom.TemporarilyUnavailable, "this node has withdrawn from the cluster"))
	case r.members.excluded:
		answer(failed(node.NotAMember, r.node.ID()+" is not a member of the cluster: try another node"))
	case !reads:
		r.requests.add(&request{command: cmd, answer: answer, deadline: deadline})
	case r.config.Bug == StaleLocalRead || r.isFreshFor(&cmd, c.Elapsed()):
		answer(r.state.store.perform(&cmd))
	case r.config.Read == ReadLog:
		cmd.Client, cmd.ID = "", 0 // reads need no deduplication
		r.requests.add(&request{command: cmd, answer: answer, deadline: deadline})
	default:
		r.reads.add(pendingRead{command: cmd, answer: answer, deadline: deadline})
	}
}

func (r *replica) deadline(c *actor.Context[message]) time.Duration {
	return c.Elapsed() + r.config.ClientTimeout - answerMargin
}

// memberChange is a configuration change that a client requested.
type memberChange struct {
	place int
	add   bool
	call  *rollCall // nil for an addition; see removal
}

func (r *replica) changeMembers(c *actor.Context[message], m node.Request[memberBody, node.None], add bool) {
	place, known := r.node.Place(m.Body.Node)
	if !known {
		m.Fail(node.Errorf(maelstrom.MalformedRequest, "node %q is unknown: expected one of the %d nodes listed in init", m.Body.Node, len(r.node.IDs())))
		return
	}
	if _, heard := r.members.latest[place]; add && r.bootstrap != nil && !heard {
		m.Fail(node.Errorf(maelstrom.TemporarilyUnavailable, "this node has received no message from %s since it started", m.Body.Node))
		return
	}
	answer := r.explain(replyTo(m, noFields))
	change := &memberChange{place: place, add: add}
	if add {
		a := addition{place, answer, min(r.deadline(c), c.Elapsed()+promotionElections*r.config.electionTimeout())}
		answer = func(res result) { r.additions.applied(a, res) }
	} else {
		change.call = r.newRollCall(c.Rand())
	}
	r.requests.add(&request{change: change, answer: answer, deadline: r.deadline(c)})
}

// handle advances all timers by one tick. The Raft library's own clock advances only on the leader; see election.
func (timerTick) handle(r *replica, c *actor.Context[message]) {
	r.ticks++
	r.tickTransfers()
	r.pacer.tick()
	switch {
	case r.leader != nil:
		r.tickLeader(c)
	case r.election.tick():
		switch {
		case r.members.excluded:
		case r.members.isVoter(r.id) && r.mayCampaign():
			_ = r.raft.Campaign()
		case r.recovery != nil && r.isOutside():
			r.members.excluded = true // no member would tell this node, because it sends them no messages
		}
	case r.election.leaderLost():
		_ = r.raft.ForgetLeader()
	}
	if r.recovery != nil {
		r.tickRecovery(c)
	}
	if r.bootstrap != nil {
		r.bootstrap.tick(r.ticks, r.config, r.members.isVoter(r.id))
		r.advanceBootstrap()
	}
	r.advanceRemovals(c.Elapsed()) // before a deadline fails them for a less precise reason
	r.requests.tick(c.Elapsed(), r.config.electionTimeout(), r.config.Latency, r.term, r.storage.trouble())
	r.additions.tick(c.Elapsed(), r.members)
	r.reads.tick(c.Elapsed(), r.config.electionTimeout(), r.ticks, r.term)
}

func (r *replica) tickLeader(c *actor.Context[message]) {
	leads := func() bool { return r.raft.BasicStatus().RaftState == raft.StateLeader }
	if leads() {
		r.raft.Tick()
		if r.config.Read == ReadLease && r.ticks%r.config.Heartbeat == 0 {
			context := r.reads.nextContext()
			r.leader.lease.renew(context, c.Elapsed())
			r.requestReadIndex(context)
		}
		peers := r.members.peers(r.id)
		if !r.members.isJoint() && r.leader.lostQuorum(r.ticks, peers, r.members.quorum(peers)) {
			// Tick through two quorum checks to make the Raft library step down. The first check still counts replies
			// that arrived earlier.
			for range 2 * r.config.quorumCheck() {
				if leads() {
					r.raft.Tick()
				}
			}
		}
	}
	for _, to := range r.leader.lostSnapshots(r.ticks) {
		r.raft.ReportSnapshot(to, raft.SnapshotFailure)
	}
	if r.ticks-r.members.proposedAt < r.config.Heartbeat {
		return
	}
	if change := r.members.admission(r.caughtUp); change != nil {
		r.members.proposedAt = r.ticks
		if r.raft.ProposeConfChange(change) == nil {
			clear(r.members.joining) // nodes that still want to join will ask again
		}
	}
}

// handleReady processes the Raft library's Ready values until there are none left or the replica must wait for the
// disk.
func (r *replica) handleReady(c *actor.Context[message]) {
	for !r.storage.isBusy() && r.raft.HasReady() {
		if r.storage.journal != nil {
			r.propose() // the disk may be busy again by the next flush
		}
		r.drawTerm(c.Rand())
		rd := r.raft.Ready()
		r.observe(c, &rd)
		// Skip the disk if only the commit index changed, which is not worth a sync.
		if r.storage.journal != nil && (rd.MustSync || !raft.IsEmptySnap(rd.Snapshot)) {
			rd = r.finishEarly(rd)
			r.storage.save(c, recordOf(&rd), func() { r.finish(&rd) })
			return
		}
		r.finish(&rd)
	}
	r.storage.saveNewTerm(c)
	r.compactBeside(c)
	r.commitByCounting()
	applied := r.state.applied
	if r.config.Bug == ReadsBeforeApplied {
		applied = math.MaxUint64
	}
	r.reads.serve(applied, r.state.store)
}

// observe tracks changes of the term, the role and the leader.
func (r *replica) observe(c *actor.Context[message], rd *raft.Ready) {
	term, lead, led := r.term, r.lead, r.leader != nil
	if rd.SoftState != nil {
		r.role, r.lead = rd.RaftState, rd.Lead
	}
	if !raft.IsEmptyHardState(rd.HardState) {
		r.term = rd.GetTerm()
	}
	leads := r.role == raft.StateLeader
	if r.term != term || led != leads {
		if r.term != term {
			r.outbox.clear()
		}
		for place := range r.outbox.peers {
			r.outbox.expedite(place, false) // queued messages may include the commit of its own removal
		}
		r.leader, r.replyNow = nil, false
		if leads {
			r.leader = newLeader(r.config, len(r.node.IDs()), r.ticks)
			r.members.excluded = false
		}
		r.election.reset(0)
	}
	if r.term != term || r.lead != lead {
		if r.lead != raft.None {
			r.election.reset(r.election.silence)
		}
		if c.Traced() {
			c.Trace(actor.RecordState, actor.Fact{About: r.role.String(), Value: fmt.Sprintf("in term %d, leader %s", r.term, r.nameOf(r.lead))})
		}
	}
}

// finish performs the steps that are allowed once a Ready is durable: it sends messages, applies entries and confirms
// reads.
func (r *replica) finish(rd *raft.Ready) {
	if err := recordOf(rd).load(r.storage.log); err != nil {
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
	learns := slices.Contains(r.members.conf.GetLearners(), r.id)
	if !raft.IsEmptySnap(rd.Snapshot) {
		must("restore a snapshot", r.state.restore(rd.Snapshot, r.storage.log.blocks().current))
	}
	for _, e := range rd.CommittedEntries {
		r.apply(e)
	}
	if learns && r.members.isVoter(r.id) {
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
	r.state.compact(r.storage.log)
}

// apply applies a committed entry, and replies to those of this node's requests that it contains.
func (r *replica) apply(e *pb.Entry) {
	commands, results := r.state.apply(e, r.raft.ApplyConfChange)
	r.storage.history.add(positionOf(e))
	r.pacer.commands += len(commands)
	for i := range commands {
		if place := placeOf(commands[i].Origin); r.leader != nil && e.GetType() == pb.EntryNormal && place >= 0 && place < len(r.outbox.peers) {
			// Send the commit immediately, because the node that proposed the command cannot reply to its client until
			// it has applied the entry too.
			r.outbox.expedite(place, false)
		}
		r.requests.applied(&commands[i], results[i])
	}
}

// enqueue adds a message from the Raft library to the outbox, and decides when the message is due.
func (r *replica) enqueue(m *pb.Message) {
	due := r.ticks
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
		if !m.GetReject() && r.role == raft.StatePreCandidate && placeOf(m.GetTo()) < placeOf(r.id) {
			r.election.yields = true
		}
	case pb.MsgProp:
		if proposesChange(m) {
			m.Index = proto.Uint64(r.state.applied) // see membership.isOutdated
		}
	case pb.MsgReadIndexResp:
		r.readIndex.done(contextOf(m))
	case pb.MsgSnap:
		if r.leader != nil {
			r.leader.snapshotSent(m.GetTo(), r.ticks, len(m.GetSnapshot().GetData()))
			r.offerBlocks(m)
		}
		if r.recovery != nil {
			m.Context = r.storage.history.upTo(endOf(m.GetSnapshot())).encode() // the library does not use this field
		}
	case pb.MsgApp, pb.MsgHeartbeat:
		if r.leader == nil {
			return // this replica is no longer the leader
		}
		m = r.hold(r.lighten(m))
		if place := placeOf(m.GetTo()); place < len(r.leader.followers) {
			due = r.leader.followers[place].silence.due()
		}
	case pb.MsgAppResp, pb.MsgHeartbeatResp:
		if !m.GetReject() && !r.replyNow && m.GetTo() == r.lead {
			due = r.ticks + r.config.Heartbeat + 2*r.election.silence
		}
	}
	r.outbox.add(m, due)
}

// lighten removes large entries from a message that probes where a follower's log ends. The library repeats a probe after
// every reply to a heartbeat, and sends the entries again once the follower has accepted one.
func (r *replica) lighten(m *pb.Message) *pb.Message {
	bytes := 0
	for _, e := range m.GetEntries() {
		bytes += len(e.GetData())
	}
	if bytes <= limits.BlindBytes.Get() || r.progressOf(m.GetTo()).State != tracker.StateProbe {
		return m
	}
	return &pb.Message{Type: m.Type, From: m.From, To: m.To, Term: m.Term, LogTerm: m.LogTerm, Index: m.Index, Commit: m.Commit}
}

// flush submits queued proposals and reads to the leader, and sends the messages that are due. It acts as soon as
// the pacer allows.
func (r *replica) flush(c *actor.Context[message]) {
	r.expedite()
	if !r.outbox.isDue(r.ticks) && (!r.hasLeader() || len(r.requests.queue)+len(r.reads.queue) == 0) {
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
		r.outbox.flush(r.ticks, r.header, r.send)
		r.pacer.flushed(now)
	}
}

// send sends Raft messages to the node with the given index. If that node may have another history, it gets a query
// instead.
func (r *replica) send(place int, body raftBody) {
	if r.recovery != nil && r.recovery.survey.reports[place] == nil {
		r.ask(place)
		return
	}
	r.node.Send(r.node.IDs()[place], raftType, body)
}

// expedite marks the queued messages that a leader or a stopping replica must send immediately.
func (r *replica) expedite() {
	if r.departure != nil {
		for place := range r.outbox.peers {
			r.outbox.expedite(place, true)
		}
	}
	if r.leader == nil {
		return
	}
	r.raft.WithProgress(func(id uint64, kind raft.ProgressType, p tracker.Progress) {
		place := placeOf(id)
		catchesUp := kind == raft.ProgressTypeLearner || p.State != tracker.StateReplicate
		if place < len(r.outbox.peers) && catchesUp && r.outbox.peers[place].appends() {
			r.outbox.expedite(place, true)
		}
	})
	last, err := r.storage.log.LastIndex()
	waits := err == nil && last > r.raft.BasicStatus().GetCommit() || r.readIndex.waits(r.term)
	peers := r.members.peers(r.id)
	r.leader.expedite(r.ticks, waits, peers, r.members.quorum(peers), &r.outbox)
}

// header returns the header for a message to the node with the given index.
func (r *replica) header(place int, q peerQueue) raftBody {
	if r.leader != nil {
		body := r.leader.send(place, r.ticks, q.replyNow)
		body.Migrated = r.storage.migrated
		if slices.ContainsFunc(q.messages, func(m *pb.Message) bool { return m.GetType() == pb.MsgSnap }) {
			body.Source = r.requests.incarnation >> 12 // Every JSON parser represents 52 bits exactly.
		}
		return body
	}
	body := raftBody{Stopping: r.departure != nil}
	for _, m := range q.messages {
		switch m.GetType() {
		case pb.MsgPreVote, pb.MsgVote:
			if r.recovery != nil {
				body.Outline = r.storage.outline()
			}
		case pb.MsgReadIndex:
			body.Term = r.raft.BasicStatus().GetTerm()
		case pb.MsgAppResp, pb.MsgHeartbeatResp:
			r.replyNow = r.replyNow && (r.storage.isBusy() || r.raft.HasReady())
		}
	}
	return body
}

// hasLeader reports whether client requests can be passed to a leader. A joining replica could serve as a learner, but
// an operator would take its first reply as the signal to restart the next node.
func (r *replica) hasLeader() bool {
	return r.lead != raft.None && r.recovery.isSettled() && !r.members.isJoining(r.id)
}

// propose proposes the queued requests, batching many commands into one entry. They stay queued while there is no
// leader, and while the disk is busy, when proposing them would only make the entries smaller.
func (r *replica) propose() {
	for r.hasLeader() && !r.storage.isBusy() && len(r.requests.queue) > 0 {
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
			change := r.members.change(m.place, m.add)
			change.Context = encode(taken[0].command)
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
		b.confirmed, b.index = true, r.raft.BasicStatus().GetCommit()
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
	return p.State == tracker.StateReplicate && p.RecentActive && p.Match >= r.members.lastChange(id)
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
func (r *replica) nameOf(id uint64) string {
	if place := placeOf(id); place >= 0 && place < len(r.node.IDs()) {
		return r.node.IDs()[place]
	}
	return "none"
}
