package kv

import (
	"slices"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/internal/nodekit/limits"
	"eddy/internal/services/kv/internal/exchange"
	"eddy/internal/services/kv/internal/raftid"
)

// leader holds a leader's state about its followers. It decides when their queued messages are sent, so that an idle
// cluster is cheap. Entries and read index requests first go to just enough followers to form a majority; the others
// receive them with their next scheduled message.
type leader struct {
	config    Config
	since     int        // tick at which this replica became the leader
	followers []follower // indexed by node index
	snapshots []sentSnapshot
	round     *round // the current wait for a majority; nil if there is none
	lease     lease
}

// follower holds a leader's state about one other node.
type follower struct {
	silence       silence
	heardAt       int  // tick at which the follower's last message arrived
	owesReply     bool // the follower has yet to reply to a message that required a reply
	owedSince     int  // tick at which owesReply was set
	requested     bool // it just sent a proposal or a read index request, so it will get a message soon
	snapshotsLost int  // number of large snapshots that it has missed since its last acknowledgement
}

type sentSnapshot struct {
	to     uint64
	lostAt int // tick at which the snapshot is considered lost
	// queued is set while a large snapshot may still be waiting on a slow link. The heartbeats wait behind it, so it is
	// not considered lost before the follower replies to one.
	queued bool
}

// round tracks one wait for replies from a majority.
type round struct {
	since     int   // tick at which the round started, or at which a majority was last known to reply
	followers []int // indexes of the followers whose messages are sent immediately
	retryAt   int   // tick at which to retry with all followers
	backoff   int   // ticks between retries; doubles each time
}

func newLeader(config Config, nodes, tick int) *leader {
	l := &leader{config: config, since: tick, followers: make([]follower, nodes), lease: newLease(config)}
	initial := follower{
		silence: silence{least: config.Heartbeat, most: config.Silence, sentAt: tick, announced: config.Heartbeat},
		heardAt: tick,
	}
	for i := range l.followers {
		l.followers[i] = initial
	}
	return l
}

// holdsLease reports whether no other node can be the leader. It returns false if l is nil.
func (l *leader) holdsLease(now time.Duration) bool {
	return l != nil && (now < l.lease.until || l.config.Bug == UnconfirmedIndex)
}

// received records that a message from a follower has arrived.
func (l *leader) received(nodeIndex, tick int) {
	f := &l.followers[nodeIndex]
	f.heardAt = tick
	f.owesReply = false
}

// send records that a message is sent to a follower, and returns the message's header.
func (l *leader) send(nodeIndex, tick int, wantsReply bool) exchange.Body {
	f := &l.followers[nodeIndex]
	if !f.owesReply {
		f.owedSince = tick
	}
	f.requested = false
	f.owesReply = f.owesReply || wantsReply

	return exchange.Body{Silence: f.silence.send(tick) - l.config.Heartbeat, ReplyNow: f.owesReply}
}

// expedite marks the messages that need replies from a majority, so that they are sent immediately. The argument waits
// is true if entries or reads are waiting for a majority, and quorum is the number of peers that form a majority
// together with the leader.
//
// A round begins with the fastest followers. If the wait outlasts a heartbeat, it includes all peers, and sends to them
// again at intervals that double.
func (l *leader) expedite(tick int, waits bool, peers []int, quorum int, out *outbox) {
	switch {
	case !waits:
		l.round = nil
		return
	case l.round == nil:
		l.round = &round{
			since:     tick,
			followers: l.fastest(peers, quorum),
			retryAt:   tick + l.config.Heartbeat,
			backoff:   l.config.Heartbeat,
		}
	case tick >= l.round.retryAt:
		l.round.backoff *= 2
		l.round.retryAt = tick + l.round.backoff
		l.round.followers = peers
		for _, nodeIndex := range peers {
			out.expedite(nodeIndex, true)
		}
	}

	for _, nodeIndex := range peers {
		if !out.peers[nodeIndex].needsQuorum() {
			continue
		}
		if l.followers[nodeIndex].silence.isShort() || slices.Contains(l.round.followers, nodeIndex) {
			out.expedite(nodeIndex, true)
		}
	}
}

// fastest picks the followers to contact first. It prefers followers that are responsive, and among them the ones that
// will get a message soon anyway.
func (l *leader) fastest(peers []int, quorum int) []int {
	rank := func(nodeIndex int) int {
		f := &l.followers[nodeIndex]
		switch {
		case f.owesReply:
			return l.config.Silence + f.silence.due() // rank unresponsive followers last
		case f.requested:
			return 0
		}
		return f.silence.due()
	}

	sorted := slices.Clone(peers)
	slices.SortStableFunc(sorted, func(a, b int) int { return rank(a) - rank(b) })
	return sorted[:quorum]
}

// lostQuorum reports whether the leader has waited a whole election timeout without replies from a majority. The Raft
// library checks this too, but much later, because it must allow for the leader's longest idle period.
func (l *leader) lostQuorum(tick int, peers []int, quorum int) bool {
	if l.round == nil || tick-l.round.since < l.config.Election {
		return false
	}

	replied := 0
	for _, nodeIndex := range peers {
		if l.followers[nodeIndex].heardAt >= l.round.since {
			replied++
		}
	}

	l.round.since = tick
	return replied < quorum
}

// snapshotSent starts the timeout of a snapshot of the given size, in place of any earlier one to the same follower.
func (l *leader) snapshotSent(to uint64, tick, bytes int) {
	l.snapshots = slices.DeleteFunc(l.snapshots, func(s sentSnapshot) bool { return s.to == to })
	l.snapshots = append(l.snapshots, sentSnapshot{
		to:     to,
		lostAt: tick + l.config.Election + bytes/snapshotBytesPerTick,
		queued: bytes > limits.BlindBytes.Get(),
	})
}

// maxSnapshotDoublings limits the backoff between the retransmissions of a large snapshot.
const maxSnapshotDoublings = 3

// noteReply starts the timeout of a large snapshot when a message shows that it has left the link.
func (l *leader) noteReply(m *pb.Message, tick int) {
	f := &l.followers[raftid.NodeIndex(m.GetFrom())]
	switch {
	case m.GetType() == pb.MsgAppResp && !m.GetReject():
		f.snapshotsLost = 0
	case m.GetType() == pb.MsgHeartbeatResp:
		for i := range l.snapshots {
			s := &l.snapshots[i]
			if s.to == m.GetFrom() && s.queued && tick >= s.lostAt {
				s.queued = false
				s.lostAt = tick + l.config.Election<<min(f.snapshotsLost, maxSnapshotDoublings)
				f.snapshotsLost++
			}
		}
	}
}

// snapshotBytesPerTick is the rate at which a follower is expected to receive and restore a snapshot.
const snapshotBytesPerTick = 64 << 10

// lostSnapshots returns the replicas that should have acknowledged their snapshot by now. The library sends them
// nothing else until it is told that the snapshot failed.
func (l *leader) lostSnapshots(tick int) (lost []uint64) {
	l.snapshots = slices.DeleteFunc(l.snapshots, func(s sentSnapshot) bool {
		late := tick >= s.lostAt && !s.queued
		if late {
			lost = append(lost, s.to)
		}
		return late
	})
	return lost
}

// silence tracks how long a leader may send nothing to a follower. The leader announces this period in each message,
// and the follower's election timeout starts when it has passed. An idle leader can therefore send few messages without
// being presumed dead, while a busy leader announces only a few ticks and is replaced as quickly as usual if it fails.
type silence struct {
	least, most int // bounds of the announced period, in ticks
	gap         int // moving average of the time between messages, in sixteenths of a tick
	sentAt      int // tick of the last message
	announced   int // announced ticks from sentAt until the next message
}

// send records a message and returns the number of ticks to announce in it, which is three times the average gap,
// within the bounds.
func (s *silence) send(tick int) int {
	s.gap += (16*(tick-s.sentAt) - s.gap) / 4
	s.sentAt = tick
	s.announced = min(max(3*s.gap/16, s.least), s.most)
	return s.announced
}

// due returns the tick by which the next message must be sent.
func (s *silence) due() int { return s.sentAt + s.announced }

// isShort reports whether messages are so frequent that delaying one saves nothing.
func (s *silence) isShort() bool { return s.announced <= 2*s.least }

// readIndexRequests counts the read index requests of a leader's term that are waiting for a majority.
//
// Before a leader replies to such a request, a majority must confirm through a heartbeat that it is still the leader. A
// follower that sends a request in the leader's term confirms this implicitly, because it cannot have voted for a later
// leader before sending it. The heartbeat to that follower can then be skipped. However, the library applies a
// confirmation to all requests ahead in its queue, some of which may have been issued after the follower's, so the
// shortcut is safe only while no other request is pending.
type readIndexRequests struct {
	term    uint64
	pending map[string]int // number of times each request was received, by request context
	last    *pb.Message    // the latest request, if its sender was in this term
}

func (q *readIndexRequests) add(term uint64, context string) {
	if q.term != term || q.pending == nil {
		*q = readIndexRequests{term: term, pending: map[string]int{}}
	}
	q.pending[context]++
}

func (q *readIndexRequests) done(context string) {
	if q.pending[context] > 1 {
		q.pending[context]--
	} else {
		delete(q.pending, context)
	}
}

// waits reports whether any request from the given term is pending.
func (q *readIndexRequests) waits(term uint64) bool { return q.term == term && len(q.pending) > 0 }

// implicitReply returns a synthetic reply to a heartbeat whose receiver has already confirmed the leader by sending a
// request. It returns nil if the message must really be sent, which includes every message that is not a heartbeat.
func (q *readIndexRequests) implicitReply(heartbeat *pb.Message) *pb.Message {
	last := q.last
	if heartbeat.GetType() != pb.MsgHeartbeat || len(heartbeat.GetContext()) == 0 || last == nil {
		return nil
	}
	receiverConfirmed := last.GetFrom() == heartbeat.GetTo() && q.term == heartbeat.GetTerm()
	if !receiverConfirmed || !q.isOnlyPending(last) {
		return nil
	}

	q.last = nil
	return &pb.Message{
		Type:    pb.MsgHeartbeatResp.Enum(),
		From:    last.From,
		To:      heartbeat.From,
		Term:    heartbeat.Term,
		Context: heartbeat.Context,
	}
}

// isOnlyPending reports whether the request m is pending exactly once, and no other request is.
func (q *readIndexRequests) isOnlyPending(m *pb.Message) bool {
	return len(q.pending) == 1 && q.pending[contextOf(m)] == 1
}

// contextOf returns the context of a read index request or reply.
func contextOf(m *pb.Message) string { return string(m.GetEntries()[0].GetData()) }
