package kv

import (
	"errors"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/actor"
	"eddy/internal/nodekit/limits"
	"eddy/internal/servicekit/stateful"
	"eddy/internal/services/kv/internal/kvstore"
	"eddy/internal/services/kv/internal/raftlog"
	"eddy/internal/services/kv/internal/varint"
)

// compaction decides when to take a snapshot and discard the log before it. A snapshot is due when the entries since
// the last snapshot take as many bytes as that snapshot. The amortised cost of a write is then independent of the size
// of the store, and the log never takes much more space than the store. Snapshots of a [stateful.Machine] copy no
// data, so they are taken more often.
type compaction struct {
	config   Config
	at       uint64 // index of the last snapshot
	bytes    int    // size of the last snapshot's data
	since    int    // size of the entries applied since the last snapshot
	due      bool   // a snapshot is needed now, because new members reject snapshots from before they joined
	underWay bool   // the snapshotter is building a snapshot

	uploading bool // a follower is downloading a snapshot, or receiving the entries after it
}

const (
	// A snapshot of a stateful.Machine is due when the new entries take 1/blocksFraction of the size of the last one.
	blocksFraction = 8
)

// restart records a snapshot of the given size that covers all applied entries.
func (s *compaction) restart(index uint64, bytes int) {
	s.at = index
	s.bytes = bytes
	s.since = 0
}

func (s *compaction) isDue(applied uint64) bool {
	entries := applied - s.at
	switch {
	case s.underWay || entries == 0:
		return false
	case s.due:
		return true
	case s.uploading && s.since < s.bytes:
		return false
	case s.config.SnapshotEvery > 0:
		return entries >= uint64(s.config.SnapshotEvery)
	case s.config.statefulMachine() != nil:
		isLong := entries >= uint64(limits.RaftSnapshotEntries.Get()) || s.since > limits.RaftLargeBytes.Get()
		return isLong && s.since >= s.bytes/blocksFraction
	}
	return entries >= uint64(limits.RaftSnapshotEntries.Get()) && s.since >= s.bytes
}

// isLarge reports whether taking a snapshot would stall the replica.
func (s *compaction) isLarge() bool {
	return s.bytes+s.since > limits.RaftLargeBytes.Get() && s.config.statefulMachine() == nil
}

// compact takes a snapshot if one is due. Large stores are left to compactConcurrently.
func (s *state) compact(log raftlog.Log) {
	if !s.compaction.isDue(s.applied) || s.compaction.isLarge() {
		return
	}

	s.compaction.due = false
	if m := s.config.statefulMachine(); m != nil {
		s.compactBlocks(m, log)
		return
	}

	data := s.store.Snapshot()
	switch s.config.Bug {
	case SnapshotWithoutLast:
		data = s.previous
	case SnapshotWithoutSessions:
		data = (&kvstore.Store{Values: s.store.Values}).Snapshot()
	}
	s.replaceLog(log, s.applied, s.members.Conf, data, s.compaction.since)
}

// replaceLog installs a snapshot that covers the log up to index, and discards the log before it. The argument bytes is
// the size of the entries that this snapshot covers and the previous one did not.
func (s *state) replaceLog(log raftlog.Log, index uint64, conf *pb.ConfState, data []byte, bytes int) {
	must("make a snapshot", log.CreateSnapshot(index, conf, data))
	s.compaction.at = index
	s.compaction.bytes = len(data)
	s.compaction.since -= bytes
	s.discardLog(log, index)
}

// discardLog discards the entries up to index, except for the last Config.SnapshotBehind of them.
func (s *state) discardLog(log raftlog.Log, index uint64) {
	behind := uint64(s.config.SnapshotBehind)
	if index <= behind {
		return
	}

	err := log.Compact(index - behind)
	if !errors.Is(err, raft.ErrCompacted) {
		must("compact the log", err)
	}
}

// snapshotter is the actor that builds snapshots of a large store, so that the replica does not stall. It shares no
// state with the replica: it restores the last snapshot and applies the later entries to it.
type snapshotter struct {
	config Config
}

// snapshotOrder asks the snapshotter to build a snapshot.
type snapshotOrder struct {
	last    []byte      // data of the last snapshot
	entries []*pb.Entry // entries applied since the last snapshot
	done    actor.Reply[[]byte]
}

func (s snapshotter) Receive(_ *actor.Context[snapshotOrder], o snapshotOrder) {
	o.done.Send(s.snapshot(o.last, o.entries))
}

func (s snapshotter) snapshot(last []byte, entries []*pb.Entry) []byte {
	if s.config.stateMachine == nil {
		return kvstore.MergeSnapshot(last, kvstore.CommandsOf(entries), kvstore.Bug(s.config.Bug))
	}

	store, err := kvstore.Restore(last)
	must("restore the last snapshot", err)
	store.StateMachine = s.config.stateMachine
	for _, e := range entries {
		if e.GetType() == pb.EntryNormal {
			store.ApplyEntry(e, kvstore.Bug(s.config.Bug))
		}
	}
	return store.Snapshot()
}

// snapshotBuildTimeout limits the wait for the snapshotter. It is long because the process may be paused in the
// meantime.
const snapshotBuildTimeout = time.Hour

type snapshotMade struct {
	index uint64
	conf  *pb.ConfState
	bytes int // size of the entries that are new in this snapshot
	actor.Answer[[]byte]
}

// compactConcurrently asks the snapshotter to build a snapshot concurrently, if one is due and the store is large.
func (r *replica) compactConcurrently(c *actor.Context[message]) {
	s := &r.state
	if !s.compaction.isDue(s.applied) || !s.compaction.isLarge() {
		return
	}

	if !r.hasSnapshotter {
		r.hasSnapshotter = true
		r.snapshotter = actor.Spawn(c, "snapshotter", func(*actor.Context[snapshotOrder]) actor.Actor[snapshotOrder] {
			return snapshotter{r.config}
		}, actor.WhenFull(actor.Reject), actor.Restarts(0, 0))
	}

	s.compaction.due = false
	s.compaction.underWay = true

	last, err := r.storage.Log.Snapshot()
	must("read the in-memory log", err)
	entries := raftlog.EntriesBetween(r.storage.Log, s.compaction.at, s.applied)
	made := snapshotMade{index: s.applied, conf: s.members.Conf, bytes: s.compaction.since}
	actor.Ask(c, r.snapshotter, snapshotBuildTimeout, func(done actor.Reply[[]byte]) snapshotOrder {
		return snapshotOrder{last.GetData(), entries, done}
	}, func(a actor.Answer[[]byte]) message {
		made.Answer = a
		return made
	})
}

func (m snapshotMade) handle(r *replica, _ *actor.Context[message]) {
	s := &r.state
	must("make a snapshot", m.Err)
	s.compaction.underWay = false
	if m.index > s.compaction.at { // otherwise a newer snapshot has arrived from the leader in the meantime
		s.replaceLog(r.storage.Log, m.index, m.conf, m.Value, m.bytes)
	}
}

// compactBlocks takes a snapshot of m. The entries since the previous snapshot stay in the log, so that a follower has
// to download the whole state only if it has missed a fixed fraction of it.
func (s *state) compactBlocks(m stateful.Machine, log raftlog.Log) {
	blocks := m.Snapshot()
	previous := s.compaction.at
	head := s.store.AppendProposers(varint.Append([]byte{stateful.Mark}, uint64(len(blocks))))
	must("make a snapshot", log.CreateSnapshot(s.applied, s.members.Conf, head))
	log.Blocks().Current = blocks

	s.compaction.restart(s.applied, len(head)+sizeOf(blocks))
	s.discardLog(log, previous)
}
