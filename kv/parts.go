package kv

import (
	"maps"
	"slices"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/actor"
	"eddy/internal/limits"
	"eddy/kv/internal/exchange"
	"eddy/kv/internal/raftid"
	"eddy/kv/internal/raftlog"
)

// The snapshot of a key-value store is a single Raft message, and followers of earlier releases cannot download it. If
// the leader sent it at once, its messages to the other followers would wait behind it on a shared link. So it sends
// the message in small parts, a burst at a time. Each burst ends with the query of a roll call, whose reply shows that
// the burst has left the link. The bursts are sized and retransmitted like the chunks of a download.
//
// A single lost part goes unnoticed until the snapshot times out. It is then split in the same way again, so that the
// follower can fill its gaps. On a lossy link that takes much longer than one message does, so the leader sends the whole
// message if a burst may be that large anyway, or if there is no majority without the follower that it could protect.

// partSender is the progress of an [upload] that is sent in parts.
type partSender struct {
	whole *pb.Message     `eddy:"-"`
	parts []exchange.Part `eddy:"-"` // the parts that the follower has not confirmed; empty for a download
	burst int             // how many of them are in flight
	nonce uint64          // identifies the query that follows those
	pace  chunkPace

	partTime time.Duration // the shortest round trip per part so far; a part occupies the link for at most that long
}

const (
	// partChunks is the size of a part, as a multiple of the smallest chunk.
	partChunks = 4
	// idleBytesPerSecond sets a minimum size for the next burst, in proportion to how long the link was idle during the
	// last one. Without it, chunkPace would mistake jitter for low bandwidth, and send one part per round trip.
	idleBytesPerSecond = 256 << 10
)

// confirm removes the burst in flight, and selects the size of the next one. election is the election timeout.
func (s *partSender) confirm(now, election time.Duration) {
	took, parts := now-s.pace.requestedAt, time.Duration(s.burst)
	if s.partTime == 0 || took/parts < s.partTime {
		s.partTime = took / parts
	}
	s.parts, s.burst = s.parts[s.burst:], 0
	// A burst may take half as long as a chunk, because it also delays the entries that the majority is waiting for.
	s.pace.arrived(now, election/2, inflightBytesMax)
	idle := min(took-parts*s.partTime, maxRequestBackoff*election) // The limit guards against a paused follower.
	s.pace.bytes = max(s.pace.bytes, int(idle.Seconds()*idleBytesPerSecond))
}

// offerParts reports whether m is a large snapshot, and if so, takes over its transfer.
func (r *replica) offerParts(m *pb.Message) bool {
	size := min(partChunks*limits.RaftChunkBytes.Get(), r.outbox.partSize)
	if r.leader == nil || r.config.statefulMachine() != nil || len(m.GetSnapshot().GetData()) <= max(size, limits.BlindBytes.Get()) {
		return false
	}
	index, conf := m.GetSnapshot().GetMetadata().GetIndex(), m.GetSnapshot().GetMetadata().GetConfState()
	if !slices.Contains(slices.Concat(conf.GetVoters(), conf.GetLearners(), conf.GetVotersOutgoing()), m.GetTo()) {
		r.leader.snapshotSent(m.GetTo(), r.ticks, 0) // A new member would reject it, and the next one is being built.
		return true
	}
	if u := r.uploads[raftid.Place(m.GetTo())]; u != nil && len(u.parts) > 0 && u.to == m.GetTo() && u.term == m.GetTerm() && u.index == index {
		return true // a slow burst has made the snapshot time out
	}
	r.addUpload(m).partSender = partSender{whole: m, parts: exchange.Split(raftlog.Marshal(m), size), pace: chunkPace{bytes: size}}
	return true
}

// sendParts sends the next burst to each follower that has none in flight.
func (r *replica) sendParts(c *actor.Context[message]) {
	if len(r.uploads) == 0 {
		return
	}
	for _, place := range slices.Sorted(maps.Keys(r.uploads)) {
		switch u := r.uploads[place]; {
		case len(u.parts) == 0 || r.leader == nil || r.term != u.term:
		case u.burst == 0 && u.pace.bytes >= u.parts[0].Size || r.needsForMajority(place):
			r.leader.snapshotSent(u.to, r.ticks, u.parts[0].Size)
			r.outbox.add(u.whole, r.ticks)
			u.parts, u.burst, u.pace.sends = nil, 0, 0
			r.flush(c)
		case u.burst == 0:
			u.burst = min(max(u.pace.bytes/len(u.parts[0].Data), 1), len(u.parts))
			u.nonce = raftid.Random(raftid.Place(r.id), c.Rand().Uint64())
			r.sendBurst(c, u)
		}
	}
}

// needsForMajority reports whether too few of the other followers reply, and need no snapshot themselves.
func (r *replica) needsForMajority(place int) bool {
	peers := r.members.Peers(r.id)
	others := slices.DeleteFunc(slices.Clone(peers), func(other int) bool {
		f := &r.leader.followers[other]
		return r.uploads[other] != nil || f.owesReply && r.ticks-f.owedSince >= r.config.Election
	})
	return slices.Contains(peers, place) && len(others) < r.members.Quorum(peers)
}

func (r *replica) sendBurst(c *actor.Context[message], u *upload) {
	u.pace.sends, u.pace.requestedAt = u.pace.sends+1, c.Elapsed()
	if r.leader == nil || r.term != u.term || !r.joiner.maySend(r, c, raftid.Place(u.to)) {
		return
	}
	peer := r.nameOf(u.to)
	for i := range u.parts[:u.burst] {
		r.node.Send(peer, exchange.Type, exchange.Body{
			Part: &u.parts[i], Silence: r.config.Silence - r.config.Heartbeat, ReplyNow: true, Migrated: r.storage.Migrated,
		})
	}
	r.node.Send(peer, exchange.Type, r.facts().Query(exchange.Query{Nonce: u.nonce}, u.to))
	r.leader.snapshotSent(u.to, r.ticks, u.parts[0].Size)
}

// retryBurst retransmits an overdue burst if m is the reply to a heartbeat, which must then have overtaken the burst.
// Other messages from the follower are no sign of loss, because they also arrive while the burst waits on a slow link.
func (r *replica) retryBurst(c *actor.Context[message], m *pb.Message) {
	u := r.uploads[raftid.Place(m.GetFrom())]
	if u != nil && u.to == m.GetFrom() && m.GetType() == pb.MsgHeartbeatResp && u.pace.overdue(c.Elapsed(), r.config.electionTimeout()) {
		r.sendBurst(c, u)
	}
}

// confirmBurst handles a peer's report if it replies to a burst, and reports whether it does.
func (r *replica) confirmBurst(c *actor.Context[message], place int, p *exchange.Report) bool {
	u := r.uploads[place]
	if p == nil || u == nil || u.burst == 0 || u.nonce != p.Nonce {
		return false
	}
	if p.Legacy { // its release may not know parts
		r.outbox.add(u.whole, r.ticks)
		u.burst = len(u.parts)
	}
	u.activeAt = r.ticks
	u.confirm(c.Elapsed(), r.config.electionTimeout())
	return true
}
