package txn

import (
	"eddy/actor"
	"eddy/internal/peer/link"
)

// With a journal, the store waits until a client transaction's record is durable before it applies the transaction,
// replies, and sends it to peers. Writes from peers are saved too, but nothing waits for that, because the peers have
// them on their own disks.
//
// For each peer, the journal also records a time on that peer's clock; this node has all of the peer's transactions
// from before that time. When two nodes reconnect after a restart, each asks the other for that time. A node that is
// behind is sent all registers written since then, by any node, in a single item, so that it never applies part of a
// transaction.

// resume holds the state that a store with a journal needs to resume replication after a restart.
type resume struct {
	disk      int64 // this node's disk ID; see recordBody
	published int64 // time of the last transaction that was sent to the peers
	regained  bool  // peers returned writes from an earlier disk, which other peers may be missing
}

// progress records which of a peer's transactions this node has.
type progress struct {
	disk     int64 // the peer's disk ID
	received int64 // this node has all transactions before this time; 0 if it has none
	unsaved  bool  // a journal write failed, so the journal lags behind until the next start
	asked    bool  // the peer was asked for its progress, and gets no new transactions until it replies
}

// on records the peer's disk ID. If the ID has changed, the progress is reset, because it referred to the old disk.
func (p *progress) on(disk int64) {
	if p.disk != disk {
		p.disk, p.received = disk, 0
	}
}

// restore applies the journal's records, or initialises an empty journal.
func (s *store) restore(c *actor.Context[message], records []recordBody) {
	for _, r := range records {
		s.apply(r.Groups)
		s.resume.disk = max(s.resume.disk, r.Disk)
		for _, g := range r.Groups {
			if g.Node == s.place {
				s.resume.published = max(s.resume.published, g.Time)
			}
		}
		for _, p := range s.peers {
			if len(r.Received) == 3 && r.Received[0] == int64(p.place) {
				p.progress.disk, p.progress.received = r.Received[1], r.Received[2]
			}
		}
	}
	if s.resume.disk == 0 {
		s.resume.disk = 1 + c.Rand().Int64N(link.IncarnationMax)
		// If this write fails, the next start treats the disk as new.
		s.journal.Append(c, record{disk: s.resume.disk}.encode(), func(error) {})
	}
	if len(records) > 0 {
		for _, p := range s.peers {
			s.ask(p)
		}
		c.After(aloneFor, timerAlone{})
	}
	s.journal.SnapshotBy(func() [][]byte {
		all := [][]byte{record{groups: s.registers.groups(0), disk: s.resume.disk}.encode()}
		for _, p := range s.peers {
			all = append(all, record{received: p.position()}.encode())
		}
		return all
	})
}

func (p *peer) position() []int64 {
	return []int64{int64(p.place), p.progress.disk, p.progress.received}
}

func (s *store) ask(p *peer) {
	p.progress.asked = true
	p.link.Push(record{kind: itemAsk}.encode(), 0)
}

// savePeers saves the changes that an item from a peer made, and this node's progress in that peer's transactions. It
// then replies to the item.
func (s *store) savePeers(c *actor.Context[message], p *peer, r *recordBody, news []group) {
	entry := record{groups: news}
	if r.Kind == 0 && r.Next > 0 {
		if p.progress.received = r.Next; !p.progress.unsaved {
			entry.received = p.position()
		}
	}
	if len(news) > 0 || entry.received != nil {
		s.journal.Append(c, entry.encode(), func(err error) { p.progress.unsaved = p.progress.unsaved || err != nil })
	}
	switch r.Kind {
	case itemAsk:
		p.link.Push(record{kind: itemHas, next: p.progress.received}.encode(), 0)
		if p.progress.asked { // the peer may have dropped its reply along with its queue
			p.link.Push(record{kind: itemAsk}.encode(), 0)
		}
		s.flushSoon(c)
	case itemHas:
		has := r.Next
		if s.resume.regained {
			has = 0
		}
		if p.progress.asked && len(s.registers.byKey) > 0 && (has == 0 || has <= s.resume.published) {
			p.link.Push(s.since(has), 0)
			s.flushSoon(c)
		}
		p.progress.asked = false
	}
}
