package kv

import (
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/peer/handover"
)

// handOver is the request with which a stopping node polls its replica.
type handOver struct {
	node.Request[node.None, handover.Status]
}

// departure is the state of a replica whose node is stopping. Such a replica does not campaign, and sends its messages
// without delay.
//
// A leader passes on its leadership (Ongaro's thesis, section 3.10). It accepts no proposals during the transfer, so it
// first sends heartbeats, and chooses a successor that replies and is up to date. Each attempt lasts one election
// timeout. The followers propose their pending requests again when the term changes.
type departure struct {
	since     int             // tick at which the stop began
	until     int             // tick at which the current attempt expires; 0 if there has been none
	commit    uint64          // the commit index at the start of the attempt, which a successor must have reached
	willing   map[uint64]bool // for each replica that has replied during the attempt, whether it keeps running
	successor uint64          // raft.None until the attempt has chosen one
	failed    uint64          // the successor of the previous attempt, which yields to other followers
	hopeless  bool            // an attempt has expired without a reply from a possible successor
	copies    copies
}

func (m handOver) handle(r *replica, c *actor.Context[message]) {
	if r.departure == nil {
		r.departure = &departure{since: r.ticks, willing: map[uint64]bool{}}
		r.departure.copies = copies{call: r.newRollCall(c.Rand()), last: lastPosition(r.storage.log).Index, shown: map[uint64]uint64{}}
	}
	status := handover.Status{
		Busy: len(r.requests.bySerial)+len(r.additions) > 0 || r.reads.isWaiting() || r.lingers() || r.isPassingOn(),
	}
	if r.recovery != nil {
		r.storage.saveCommit(c)
	}
	r.callRoll(r.departure.copies.call)
	switch v := r.recovery; {
	case v != nil && (v.phase == diverged || v.phase == surveying && r.isDisputed()):
		status.Remains, status.Futile = "the log entries of another history", true
	case r.state.store.isEmpty() && !hasCommands(r.storage.log):
	case r.members.isVoter(r.id) && len(r.members.peers(r.id)) == 0:
		status.Remains, status.Futile = "the whole store", true
	case !r.isCopied():
		status.Remains, status.Futile = "the latest log entries", !r.expectsCopy()
	}
	m.Reply(status)
}

// lingerHeartbeats is the number of heartbeat intervals for which a stopping member keeps taking part in the cluster.
const lingerHeartbeats = 2

// lingers reports whether peers that stop at the same time may still need this replica for their last requests, or to
// confirm their logs.
func (r *replica) lingers() bool {
	return len(r.members.peers(r.id)) > 0 && r.ticks < r.departure.since+lingerHeartbeats*r.config.Heartbeat
}

// isPassingOn reports whether the cluster still needs this stopping replica as its leader, or to install the next one.
func (r *replica) isPassingOn() bool {
	d := r.departure
	if r.leader == nil {
		return r.ticks < d.until && positionAt(r.storage.log, r.state.applied).Term != r.term
	}
	if d.hopeless {
		return false
	}
	for _, id := range r.members.conf.GetVoters() {
		if willing, replied := d.willing[id]; id != r.id && (willing || !replied) {
			return true
		}
	}
	// All members are stopping, but their last requests still need a leader.
	return r.storage.isBusy() || r.state.applied < lastPosition(r.storage.log).Index || r.readIndex.waits(r.term)
}

// noteReply records a follower's reply. It does nothing if d is nil.
func (d *departure) noteReply(m *pb.Message, in raftBody) {
	if d != nil && (m.GetType() == pb.MsgHeartbeatResp || m.GetType() == pb.MsgAppResp) {
		d.willing[m.GetFrom()] = !in.Stopping
	}
}

// passOnLeadership advances the transfer of the leadership, if this replica is a stopping leader.
func (r *replica) passOnLeadership() {
	d := r.departure
	if d == nil || r.leader == nil || r.raft.BasicStatus().RaftState != raft.StateLeader {
		return
	}
	if r.ticks >= d.until || d.successor != raft.None && !d.willing[d.successor] {
		r.startAttempt()
	}
	if d.successor != raft.None {
		return
	}
	for _, id := range r.members.conf.GetVoters() {
		p := r.progressOf(id)
		yields := id == d.failed && r.ticks < d.until-r.config.Election/2
		if d.willing[id] && !yields && p.State == tracker.StateReplicate && p.Match >= d.commit {
			d.successor, d.until, d.hopeless = id, r.ticks+r.config.Election, false
			r.leader.lease.resign() // the successor's voters will not wait for it to expire
			r.raft.TransferLeader(id)
			return
		}
	}
}

// startAttempt abandons any transfer, and sends heartbeats to find out which followers are reachable.
func (r *replica) startAttempt() {
	d := r.departure
	d.hopeless = d.until > 0 && d.successor == raft.None
	for _, id := range r.members.conf.GetVoters() {
		d.hopeless = d.hopeless && !d.willing[id]
	}
	d.until, d.commit = r.ticks+r.config.Election, r.raft.BasicStatus().GetCommit()
	d.failed, d.successor = d.successor, raft.None
	clear(d.willing)
	r.raft.TransferLeader(r.id)
	r.requestReadIndex(r.reads.nextContext())
}

// screenTransfer handles the messages of a leadership transfer, and reports whether the Raft library may process m.
func (r *replica) screenTransfer(m *pb.Message, term uint64) bool {
	switch m.GetType() {
	case pb.MsgTimeoutNow:
		if m.GetTerm() != term || !r.mayCampaign() {
			return false
		}
		r.election.invited = true
	case pb.MsgVote:
		// The context overrides the lease of the current leader, but only the candidate's last leader has resigned.
		if m.GetLogTerm() < term {
			m.Context = nil
		}
	}
	return true
}
