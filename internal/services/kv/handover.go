package kv

import (
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/nodekit/handover"
	"eddy/internal/services/kv/internal/exchange"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/raftlog"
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
		r.departure.copies = copies{
			call:  r.newRollCall(c.Rand()),
			last:  raftlog.LastPosition(r.storage.Log).Index,
			shown: map[uint64]uint64{},
		}
	}

	hasRequests := len(r.requests.bySerial)+len(r.additions) > 0 || r.reads.isWaiting()
	status := handover.Status{Busy: hasRequests || r.lingers() || r.isPassingOn()}
	if r.storage.HasDisk() {
		r.storage.SaveCommit(c)
	}
	r.callRoll(r.departure.copies.call)

	status.Remains, status.Futile = r.uncopiedData()
	m.Reply(status)
}

// uncopiedData describes the data of this stopping replica that no peer is known to have, or returns "" if there is
// none. It also reports whether waiting for a peer to confirm a copy is futile.
func (r *replica) uncopiedData() (remains string, futile bool) {
	d := r.departure
	switch {
	case r.joiner.hasOtherHistory(r):
		return "the log entries of another history", true
	case r.state.store.IsEmpty() && !raftlog.HasCommands(r.storage.Log):
		// There is nothing to copy.
	case r.members.IsVoter(r.id) && len(r.members.Peers(r.id)) == 0:
		return "the whole store", true
	case !d.copies.isCopied(r.storage.Log, r.raft.BasicStatus().GetCommit()):
		return "the latest log entries", !d.expectsCopy(r.ticks, r.config.Election, r.lead != raft.None)
	}
	return "", false
}

// lingerHeartbeats is the number of heartbeat intervals for which a stopping member keeps taking part in the cluster.
const lingerHeartbeats = 2

// lingers reports whether peers that stop at the same time may still need this replica for their last requests, or to
// confirm their logs.
func (r *replica) lingers() bool {
	return len(r.members.Peers(r.id)) > 0 && r.ticks < r.departure.since+lingerHeartbeats*r.config.Heartbeat
}

// isPassingOn reports whether the cluster still needs this stopping replica as its leader, or to install the next one.
func (r *replica) isPassingOn() bool {
	d := r.departure
	if r.leader == nil {
		return r.ticks < d.until && raftlog.PositionAt(r.storage.Log, r.state.applied).Term != r.term
	}
	if d.hopeless {
		return false
	}

	for _, id := range r.members.Conf.GetVoters() {
		willing, replied := d.willing[id]
		maySucceed := willing || !replied
		if id != r.id && maySucceed {
			return true
		}
	}

	// All members are stopping, but their last requests still need a leader.
	hasUnapplied := r.storage.IsBusy() || r.state.applied < raftlog.LastPosition(r.storage.Log).Index
	return hasUnapplied || r.readIndex.waits(r.term)
}

// noteReply records a follower's reply. It does nothing if d is nil.
func (d *departure) noteReply(m *pb.Message, in exchange.Body) {
	isReply := m.GetType() == pb.MsgHeartbeatResp || m.GetType() == pb.MsgAppResp
	if d != nil && isReply {
		d.willing[m.GetFrom()] = !in.Stopping
	}
}

// passOnLeadership advances the transfer of the leadership, if this replica is a stopping leader.
func (r *replica) passOnLeadership() {
	d := r.departure
	if d == nil || r.leader == nil || !r.raftLeads() {
		return
	}

	successorStops := d.successor != raft.None && !d.willing[d.successor]
	if r.ticks >= d.until || successorStops {
		r.startAttempt()
	}
	if d.successor != raft.None {
		return
	}

	for _, id := range r.members.Conf.GetVoters() {
		p := r.progressOf(id)
		yields := id == d.failed && r.ticks < d.until-r.config.Election/2
		upToDate := p.State == tracker.StateReplicate && p.Match >= d.commit
		if d.willing[id] && !yields && upToDate {
			d.successor = id
			d.until = r.ticks + r.config.Election
			d.hopeless = false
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
	for _, id := range r.members.Conf.GetVoters() {
		d.hopeless = d.hopeless && !d.willing[id]
	}

	d.until = r.ticks + r.config.Election
	d.commit = r.raft.BasicStatus().GetCommit()
	d.failed = d.successor
	d.successor = raft.None
	clear(d.willing)

	r.raft.TransferLeader(r.id)
	r.requestReadIndex(r.reads.nextContext())
}

// screenTransfer handles the messages of a leadership transfer, and reports whether the Raft library may process m.
func (r *replica) screenTransfer(m *pb.Message, term uint64) bool {
	switch m.GetType() {
	case pb.MsgTimeoutNow:
		if m.GetTerm() != term || r.departure != nil || !r.joiner.mayCampaign(r) {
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

// copies holds a stopping replica's evidence that a peer has its log. A majority once had every committed entry, but
// those peers may have lost their data since, so only a peer that replies during the stop counts. A replica with a disk
// reports, acknowledges and sends only entries that it has synced. One without a disk does not count if it is stopping.
type copies struct {
	call *rollCall
	// last is the end of the log when the stop began. Entries up to it may have been acknowledged although this replica
	// has not learned of their commit, or has lost the commit index in a restart.
	last uint64
	// shown is the highest index that each replica's Raft messages have shown it to have. Under load, a report alone
	// would always be outdated.
	shown map[uint64]uint64
}

// copyElections is how long a stopping replica waits for a peer to confirm its log, in election timeouts.
const copyElections = 2

// note records the evidence in a message that the Raft library has just processed.
func (k *copies) note(m *pb.Message, status raft.BasicStatus) {
	switch from := m.GetFrom(); {
	case m.GetTerm() != status.GetTerm():
	case exchange.IsFromLeader(m):
		k.shown[from] = max(k.shown[from], status.GetCommit())
	case m.GetType() == pb.MsgAppResp && !m.GetReject() && status.RaftState == raft.StateLeader:
		k.shown[from] = max(k.shown[from], m.GetIndex())
	}
}

// isCopied reports whether another member has every entry of this stopping replica that may have been acknowledged.
func (k *copies) isCopied(log raftlog.Log, commit uint64) bool {
	last := raftlog.LastPosition(log).Index
	needed := max(commit, min(k.last, last))
	return slices.ContainsFunc(k.call.reports, func(p *exchange.Report) bool {
		if p == nil || p.Transient {
			return false
		}
		isMember := len(p.MembersAt(raftid.NodeIndex(p.ID))) > 0
		if !isMember {
			return false
		}

		// Two logs that have entries of the same term are equal up to the earlier of those entries.
		shared := raftlog.PositionAt(log, min(p.Last.Index, last))
		logsMatch := shared.Term == p.Last.Term && shared.Index >= needed
		return max(p.Commit.Index, k.shown[p.ID]) >= needed || logsMatch
	})
}

// expectsCopy reports whether a peer may still confirm the log. Peers catch up only while there is a leader.
func (d *departure) expectsCopy(tick, election int, hasLeader bool) bool {
	transient := 0
	for _, p := range d.copies.call.reports {
		if p != nil && p.Transient {
			transient++
		}
	}
	if transient == len(d.copies.call.reports)-1 {
		return false
	}

	since := d.since
	if hasLeader {
		since = max(since, d.copies.call.heardAt)
	}
	return tick < since+copyElections*election
}
