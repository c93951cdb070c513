package raftlog

import (
	"cmp"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/internal/servicekit/durable"
)

// Storage holds the state that Raft needs after a restart: the log, the last snapshot, the term and the vote. The
// library reads it from memory. With a disk, it is written to the journal first.
type Storage[M any] struct {
	Log     Log
	Journal *journal.Journal[M] // nil if the node has no disk
	Writer  *durable.Writer[M]
	first   [][]byte // records to save ahead of the next write, such as the initial members

	History History  // identifies the committed part of the log
	offered History  // the history of the most recent snapshot that a leader has sent
	Starts  []uint64 // how often each node has started, by node index; package recovery updates the elements

	ID          uint64 // the replica's raft ID
	savedID     uint64 // the raft ID according to the journal
	savedCommit uint64 // the highest commit index that was sent to the journal

	Migrated bool // the log was imported from a database; see migrate.go

	saving bool // a record that Raft waits for is being written
}

// NewStorage returns a storage without a disk. M is the message type of the actor that owns it.
func NewStorage[M any](log Log, id uint64) Storage[M] {
	var noRetry M
	return Storage[M]{Log: log, Writer: durable.NewWriter(nil, noRetry), ID: id, savedID: id}
}

// Open loads the node's journal, and reports whether it contained any Raft state. It sets the options that concern the
// format. The argument transactions is true if the service has a state machine. When the owner receives the message
// retry, it must call the writer's Retry method.
func (s *Storage[M]) Open(n *node.Node, options journal.Options, transactions bool, retry M) (found bool, err error) {
	s.Starts = make([]uint64, len(n.IDs()))
	options.Format = 3
	options.OldestFormat = 1
	options.Earlier = &journal.Earlier{Suffix: DatabaseSuffix, Read: func(path string) ([][]byte, error) {
		return migrate(path, options.Holds, transactions)
	}}

	s.Journal, err = journal.Load[M](n, options, func(_ journal.Position, data []byte) error {
		s.Migrated = s.Migrated || isMigrated(data)
		return s.load(data)
	})
	if err != nil {
		return false, err
	}

	s.ID = s.savedID
	s.Writer = durable.NewWriter(s.Journal, retry)
	hard, _, _ := s.Log.InitialState()
	found = hard.GetTerm() > 0
	s.savedCommit = hard.GetCommit()
	s.History.addLog(s.Log, min(hard.GetCommit(), LastPosition(s.Log).Index))
	s.Log.Blocks().Staged = nil // a download does not continue after a restart

	s.Journal.SnapshotBy(func() [][]byte {
		if s.Migrated {
			return [][]byte{s.everything(), migratedRecord}
		}
		return s.Log.Blocks().around([][]byte{s.everything()})
	})

	if n.Disk() == nil && !s.Migrated {
		_, err = actor.External(n, func() (struct{}, error) {
			return struct{}{}, checkDatabases(options.Dir, n, found)
		})
	}
	return found, err
}

// FirstTerm is the term in which the log of a new cluster starts.
const FirstTerm = 1

// Found creates the log of a new cluster with the given initial members. Every member creates an identical log. The
// caller must not have saved anything before.
func (s *Storage[M]) Found(conf *pb.ConfState) error {
	first := &pb.SnapshotMetadata{Index: proto.Uint64(1), Term: proto.Uint64(FirstTerm), ConfState: conf}
	r := Record{
		snapshot: &pb.Snapshot{Metadata: first},
		Hard:     &pb.HardState{Term: proto.Uint64(FirstTerm), Commit: proto.Uint64(1)},
	}
	if s.Journal != nil {
		s.first = [][]byte{r.Encode()}
	}
	return r.Load(s.Log)
}

// HasDisk reports whether the log survives a restart.
func (s *Storage[M]) HasDisk() bool { return s.Journal != nil }

// MarkMigrated records with the next write that the log continues one that was imported from a database.
func (s *Storage[M]) MarkMigrated() {
	s.Migrated = true
	s.first = append(s.first, migratedRecord)
}

// IsBusy reports whether a record is being written, in which case Raft must wait.
func (s *Storage[M]) IsBusy() bool { return s.saving }

// IsStalled reports whether Raft is waiting for a disk that is full or has failed.
func (s *Storage[M]) IsStalled() bool {
	return s.saving && (s.Writer.DiskFull() || s.Journal.Failed() != nil)
}

// SaveCommit saves the commit index if no record has included it yet. Raft does not need it, so nothing waits for the
// write, but it lets the replica notice after a restart that the cluster has lost its last entries.
func (s *Storage[M]) SaveCommit(c *actor.Context[M]) {
	hard, _, _ := s.Log.InitialState()
	if !s.IsBusy() && len(s.first) == 0 && hard.GetCommit() > s.savedCommit {
		s.savedCommit = hard.GetCommit()
		s.Writer.Background(c, Record{Hard: hard}.Encode(), nil)
	}
}

// SaveNewTerm saves the commit index as soon as it reaches a new term, because that is where two histories part.
func (s *Storage[M]) SaveNewTerm(c *actor.Context[M]) {
	if s.Journal != nil && PositionAt(s.Log, s.savedCommit).Term < s.History.Last().Term {
		s.SaveCommit(c)
	}
}

// Outline returns an outline of the whole log, including the entries that are not committed.
func (s *Storage[M]) Outline() History {
	whole := slices.Clone(s.History)
	whole.addLog(s.Log, LastPosition(s.Log).Index)
	return whole.Outline(nil)
}

// Trouble describes the disk problem that keeps this replica from taking part in the cluster. It returns "" if there
// is none.
func (s *Storage[M]) Trouble() string {
	switch {
	case !s.IsStalled():
		return ""
	case s.Journal.Failed() != nil:
		return "this node's disk failed: restart the node"
	}
	return "this node's disk is full: free some space"
}

// Save appends a record to the journal and calls then when it is durable.
//
// If the disk is full, the write is retried. If the disk has failed, the replica stays silent until the node is
// restarted, because it must not make promises that it cannot persist.
func (s *Storage[M]) Save(c *actor.Context[M], r Record, then func()) {
	s.saving = true
	for _, first := range s.first {
		s.Writer.Background(c, first, nil)
	}
	s.first = nil

	if r.Hard == nil {
		// The Raft paper does not require the commit index to be saved, but the library makes a configuration change
		// take effect when it is applied, not when it is appended. Suppose that a replica restarts with a change in its
		// log, and does not know that the previous change was committed. It would count votes by the configuration from
		// two changes ago, whose majorities need not overlap with the current ones. Every record therefore includes the
		// commit index.
		r.Hard, _, _ = s.Log.InitialState()
	}
	if s.ID != s.savedID {
		r.id = s.ID
	}
	if r.snapshot != nil {
		r.history = s.offered.UpTo(EndOf(r.snapshot))
	}
	s.savedCommit = r.Hard.GetCommit()

	s.Writer.Background(c, r.Encode(), func(_ journal.Position, err error) {
		if err == nil {
			s.saving = false
			s.savedID = cmp.Or(r.id, s.savedID)
			s.History.Add(r.history...)
			then()
		}
	})
}

// load decodes a journal record and applies it to the state in memory.
func (s *Storage[M]) load(data []byte) error {
	if IsBlock(data) {
		s.Log.Blocks().Staged = append(s.Log.Blocks().Staged, slices.Clone(data))
		return nil
	}

	r, err := decodeRecord(data)
	if err != nil {
		return err
	}
	s.savedID = cmp.Or(r.id, s.savedID)
	s.History.Add(r.history...)
	copy(s.Starts, r.Starts)
	return r.Load(s.Log)
}

// everything encodes the whole log as one record, which becomes the start of a compacted journal.
func (s *Storage[M]) everything() []byte {
	r := Record{id: s.savedID, Starts: s.Starts}
	snapshot, err := s.Log.Snapshot()
	if err == nil {
		r.Hard, _, err = s.Log.InitialState()
	}
	must("read the in-memory log", err)
	if !raft.IsEmptySnap(snapshot) {
		r.snapshot = snapshot
		r.history = s.History.UpTo(EndOf(snapshot))
	}

	last, err := s.Log.LastIndex()
	must("read the in-memory log", err)
	r.Entries = EntriesBetween(s.Log, snapshot.GetMetadata().GetIndex(), last)
	return r.Encode()
}

// Offer keeps the history of the snapshot in m, which is saved if the Raft library accepts that snapshot.
func (s *Storage[M]) Offer(m *pb.Message) {
	if EndOf(m.GetSnapshot()).Index > s.offered.Last().Index {
		s.offered = historyOf(m)
	}
}
