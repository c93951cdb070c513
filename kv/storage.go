package kv

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/internal/durable"
	"eddy/internal/limits"
)

// storage holds the state that Raft needs after a restart: the log, the last snapshot, the term and the vote. The
// library reads it from memory. With a disk, it is written to the journal first.
type storage struct {
	log     raftLog
	journal *journal.Journal[message] // nil if the node has no disk
	writer  *durable.Writer[message]
	first   [][]byte // records to save ahead of the next write, such as the initial members

	history history // identifies the committed part of the log
	offered history // the history of the most recent snapshot that a leader has sent
	starts  startCounts

	id          uint64 // the replica's raft ID
	savedID     uint64 // the raft ID according to the journal
	savedCommit uint64 // the highest commit index that was sent to the journal

	migrated bool // the log was imported from a database; see migrate.go

	saving bool // a record that Raft waits for is being written
}

// entryBytes is the approximate size of an entry in the journal. It is used to compact the journal about as often as
// the log.
const entryBytes = 100

// open loads the node's journal, and reports whether it contained any Raft state.
func (s *storage) open(n *node.Node, config Config) (found bool, err error) {
	s.starts.counts = make([]uint64, len(n.IDs()))
	s.journal, err = journal.Load[message](n, journal.Options{
		Dir: config.Data, Holds: config.Owner, Format: 3, OldestFormat: 1,
		Earlier:     &journal.Earlier{Suffix: databaseSuffix, Read: func(path string) ([][]byte, error) { return migrate(path, config) }},
		SyncLatency: config.DiskLatency, Bug: journal.Bug(config.Bug), SnapshotBytes: int64(cmp.Or(config.SnapshotEvery, limits.RaftSnapshotEntries.Get())) * entryBytes,
	}, func(_ journal.Position, data []byte) error {
		s.migrated = s.migrated || isMigrated(data)
		return s.load(data)
	})
	if err != nil {
		return false, err
	}
	s.writer = durable.NewWriter[message](s.journal, timerRetrySave{})
	hard, _, _ := s.log.InitialState()
	found, s.savedCommit = hard.GetTerm() > 0, hard.GetCommit()
	s.history.addLog(s.log, min(hard.GetCommit(), lastPosition(s.log).Index))
	s.log.blocks().staged = nil // a download does not continue after a restart
	s.journal.SnapshotBy(func() [][]byte {
		if s.migrated {
			return [][]byte{s.everything(), migratedRecord}
		}
		return s.log.blocks().around([][]byte{s.everything()})
	})
	if n.Disk() == nil && !s.migrated {
		_, err = actor.External(n, func() (struct{}, error) { return struct{}{}, checkDatabases(config.Data, n, found) })
	}
	return found, err
}

// found creates the log of a new cluster with the given initial members. Every member creates an identical log. The
// caller must not have saved anything before.
func (s *storage) found(conf *pb.ConfState) error {
	first := &pb.SnapshotMetadata{Index: proto.Uint64(1), Term: proto.Uint64(1), ConfState: conf}
	r := record{snapshot: &pb.Snapshot{Metadata: first}, hard: &pb.HardState{Term: proto.Uint64(1), Commit: proto.Uint64(1)}}
	if s.journal != nil {
		s.first = [][]byte{r.encode()}
	}
	return r.load(s.log)
}

// isBusy reports whether a record is being written, in which case Raft must wait.
func (s *storage) isBusy() bool { return s.saving }

// isRefused reports whether Raft is waiting for a disk that is full or has failed.
func (s *storage) isRefused() bool {
	return s.saving && (s.writer.DiskFull() || s.journal.Failed() != nil)
}

// timerRetrySave fires when failed writes are to be retried.
type timerRetrySave struct{}

func (timerRetrySave) handle(r *replica, c *actor.Context[message]) { r.storage.writer.Retry(c) }

// saveCommit saves the commit index if no record has included it yet. Raft does not need it, so nothing waits for the
// write, but it lets the replica notice after a restart that the cluster has lost its last entries.
func (s *storage) saveCommit(c *actor.Context[message]) {
	hard, _, _ := s.log.InitialState()
	if !s.isBusy() && len(s.first) == 0 && hard.GetCommit() > s.savedCommit {
		s.savedCommit = hard.GetCommit()
		s.writer.Background(c, record{hard: hard}.encode(), nil)
	}
}

// saveNewTerm saves the commit index as soon as it reaches a new term, because that is where two histories part.
func (s *storage) saveNewTerm(c *actor.Context[message]) {
	if s.journal != nil && positionAt(s.log, s.savedCommit).Term < s.history.last().Term {
		s.saveCommit(c)
	}
}

// outline returns an outline of the whole log, including the entries that are not committed.
func (s *storage) outline() history {
	whole := slices.Clone(s.history)
	whole.addLog(s.log, lastPosition(s.log).Index)
	return whole.outline(nil)
}

// trouble describes the disk problem that keeps this replica from taking part in the cluster. It returns "" if there
// is none.
func (s *storage) trouble() string {
	switch {
	case !s.isRefused():
		return ""
	case s.journal.Failed() != nil:
		return "this node's disk failed: restart the node"
	}
	return "this node's disk is full: free some space"
}

// save appends a record to the journal and calls then when it is durable.
//
// If the disk is full, the write is retried. If the disk has failed, the replica stays silent until the node is
// restarted, because it must not make promises that it cannot persist.
func (s *storage) save(c *actor.Context[message], r record, then func()) {
	s.saving = true
	for _, first := range s.first {
		s.writer.Background(c, first, nil)
	}
	s.first = nil
	if r.hard == nil {
		// The Raft paper does not require the commit index to be saved, but the library makes a configuration change
		// take effect when it is applied, not when it is appended. Suppose that a replica restarts with a change in its
		// log, and does not know that the previous change was committed. It would count votes by the configuration from
		// two changes ago, whose majorities need not overlap with the current ones. Every record therefore includes the
		// commit index.
		r.hard, _, _ = s.log.InitialState()
	}
	if s.id != s.savedID {
		r.id = s.id
	}
	if r.snapshot != nil {
		r.history = s.offered.upTo(endOf(r.snapshot))
	}
	s.savedCommit = r.hard.GetCommit()
	s.writer.Background(c, r.encode(), func(_ journal.Position, err error) {
		if err == nil {
			s.saving, s.savedID = false, cmp.Or(r.id, s.savedID)
			s.history.add(r.history...)
			then()
		}
	})
}

// raftLog is the in-memory log that the Raft library reads.
type raftLog interface {
	raft.Storage
	Append([]*pb.Entry) error
	SetHardState(*pb.HardState) error
	ApplySnapshot(*pb.Snapshot) error
	CreateSnapshot(index uint64, conf *pb.ConfState, data []byte) error
	Compact(index uint64) error
	blocks() *snapshotBlocks
}

// memoryLog wraps the Raft library's MemoryStorage. It keeps the snapshot's data separately, because the library would
// copy it on every use.
type memoryLog struct {
	*raft.MemoryStorage
	data []byte
	held snapshotBlocks `eddy:"-"`
}

func (l *memoryLog) blocks() *snapshotBlocks { return &l.held }

func newMemoryLog() *memoryLog { return &memoryLog{MemoryStorage: raft.NewMemoryStorage()} }

func (l *memoryLog) Snapshot() (*pb.Snapshot, error) {
	s, err := l.MemoryStorage.Snapshot()
	if err == nil {
		s.Data = l.data
	}
	return s, err
}

func (l *memoryLog) ApplySnapshot(s *pb.Snapshot) error {
	err := l.MemoryStorage.ApplySnapshot(&pb.Snapshot{Metadata: s.Metadata})
	if err == nil {
		l.data = s.Data
		err = l.held.install(s.Data)
	}
	return err
}

func (l *memoryLog) CreateSnapshot(index uint64, conf *pb.ConfState, data []byte) error {
	_, err := l.MemoryStorage.CreateSnapshot(index, conf, nil)
	if err == nil {
		l.data = data
	}
	return err
}

// record is one journal record, which holds the changes since the previous one. Its entries replace the log from the
// index of the first entry onwards. A snapshot replaces the whole log.
type record struct {
	id       uint64 // the replica's raft ID from now on; 0 if it is unchanged
	snapshot *pb.Snapshot
	history  history // identifies the entries that the snapshot replaces
	hard     *pb.HardState
	entries  []*pb.Entry
	starts   []uint64 // see startCounts; nil if they are unchanged
}

func recordOf(rd *raft.Ready) record {
	r := record{entries: rd.Entries}
	if !raft.IsEmptySnap(rd.Snapshot) {
		r.snapshot = rd.Snapshot
	}
	if !raft.IsEmptyHardState(rd.HardState) {
		r.hard = rd.HardState
	}
	return r
}

// load applies the record to the in-memory log. It returns an error if the record contradicts earlier ones.
func (r record) load(log raftLog) error {
	if r.snapshot != nil {
		if err := log.ApplySnapshot(r.snapshot); err != nil && !errors.Is(err, raft.ErrSnapOutOfDate) {
			return fmt.Errorf("apply snapshot: %w", err)
		}
	}
	if r.hard != nil {
		if err := log.SetHardState(r.hard); err != nil {
			return fmt.Errorf("restore term and vote: %w", err)
		}
	}
	if len(r.entries) == 0 {
		return nil
	}
	last, err := log.LastIndex()
	if err == nil && r.entries[0].GetIndex() > last+1 {
		err = fmt.Errorf("entries are missing between %d and %d", last, r.entries[0].GetIndex())
	}
	if err == nil {
		err = log.Append(r.entries)
	}
	if err != nil {
		return fmt.Errorf("append entries: %w", err)
	}
	return nil
}

// load decodes a journal record and applies it to the state in memory.
func (s *storage) load(data []byte) error {
	if isBlock(data) {
		s.log.blocks().staged = append(s.log.blocks().staged, slices.Clone(data))
		return nil
	}
	r, err := decodeRecord(data)
	if err != nil {
		return err
	}
	s.savedID = cmp.Or(r.id, s.savedID)
	s.history.add(r.history...)
	copy(s.starts.counts, r.starts)
	return r.load(s.log)
}

// everything encodes the whole log as one record, which becomes the start of a compacted journal.
func (s *storage) everything() []byte {
	r, log := record{id: s.savedID, starts: s.starts.counts}, s.log
	snapshot, err := log.Snapshot()
	if err == nil {
		r.hard, _, err = log.InitialState()
	}
	must("read the in-memory log", err)
	if !raft.IsEmptySnap(snapshot) {
		r.snapshot, r.history = snapshot, s.history.upTo(endOf(snapshot))
	}
	last, err := log.LastIndex()
	must("read the in-memory log", err)
	r.entries = entriesBetween(log, snapshot.GetMetadata().GetIndex(), last)
	return r.encode()
}

// hasCommands reports whether the log after the last snapshot contains client requests, committed or not.
func hasCommands(log raftLog) bool {
	first, _ := log.FirstIndex()
	last, err := log.LastIndex()
	must("read the in-memory log", err)
	return slices.ContainsFunc(entriesBetween(log, first-1, last), func(e *pb.Entry) bool { return e.GetType() == pb.EntryNormal && len(e.GetData()) > 0 })
}

// entriesBetween returns the entries with indexes in the range (after, last].
func entriesBetween(log raftLog, after, last uint64) []*pb.Entry {
	if last <= after {
		return nil
	}
	entries, err := log.Entries(after+1, last+1, math.MaxUint64)
	must("read the in-memory log", err)
	return entries
}

// An encoded record is a sequence of parts. Each part consists of one of these type bytes, a varint length, and a
// protocol buffer, varints for the history and the start counts, or 8 bytes for the raft ID.
const (
	partID       = 'i' // since format 2
	partHistory  = 't' // since format 3
	partStarts   = 'c' // since format 3
	partSnapshot = 's'
	partHard     = 'h'
	partEntry    = 'e'
)

func (r record) encode() []byte {
	var data []byte
	add := func(kind byte, encoded []byte) {
		data = binary.AppendUvarint(append(data, kind), uint64(len(encoded)))
		data = append(data, encoded...)
	}
	if r.id != 0 {
		data = binary.BigEndian.AppendUint64(append(data, partID, 8), r.id)
	}
	if len(r.history) > 0 {
		add(partHistory, r.history.encode())
	}
	if len(r.starts) > 0 {
		add(partStarts, appendVarints(nil, r.starts...))
	}
	if r.snapshot != nil {
		add(partSnapshot, marshal(r.snapshot))
	}
	if r.hard != nil {
		add(partHard, marshal(r.hard))
	}
	for _, e := range r.entries {
		add(partEntry, marshal(e))
	}
	return data
}

func decodeRecord(data []byte) (record, error) {
	var r record
	for len(data) > 0 {
		kind := data[0]
		size, n := binary.Uvarint(data[1:])
		if n <= 0 || size > uint64(len(data)-1-n) {
			return r, errors.New("part of the record has an invalid length")
		}
		part := data[1+n : 1+n+int(size)]
		data = data[1+n+int(size):]
		var m proto.Message
		switch kind {
		case partID:
			if len(part) != 8 {
				return r, fmt.Errorf("a raft ID has %d bytes: expected 8", len(part))
			}
			r.id = binary.BigEndian.Uint64(part)
			continue
		case partHistory:
			var err error
			if r.history, err = decodeHistory(part); err != nil {
				return r, fmt.Errorf("cannot read the history of a snapshot: %w", err)
			}
			continue
		case partStarts:
			in := varintReader{rest: part}
			for len(in.rest) > 0 {
				r.starts = append(r.starts, in.number())
			}
			if in.err != nil {
				return r, fmt.Errorf("cannot read the start counts: %w", in.err)
			}
			continue
		case partSnapshot:
			r.snapshot = &pb.Snapshot{}
			m = r.snapshot
		case partHard:
			r.hard = &pb.HardState{}
			m = r.hard
		case partEntry:
			e := &pb.Entry{}
			r.entries, m = append(r.entries, e), e
		default:
			return r, fmt.Errorf("unknown record part kind %q: expected i, t, c, s, h or e", kind)
		}
		if err := proto.Unmarshal(part, m); err != nil {
			return r, fmt.Errorf("cannot read a record part of kind %q: %w", kind, err)
		}
	}
	return r, nil
}

// Describe returns a readable description of a journal record.
func Describe(data []byte) string {
	if isBlock(data) {
		return "snapshot block: " + strings.ReplaceAll(string(data[1:]), "\n", " ")
	}
	r, err := decodeRecord(data)
	if err != nil {
		return err.Error()
	}
	var parts []string
	if r.id != 0 {
		parts = append(parts, fmt.Sprintf("raft ID %x", r.id))
	}
	if r.snapshot != nil {
		meta := r.snapshot.GetMetadata()
		parts = append(parts, fmt.Sprintf("snapshot of %d bytes up to entry %d of term %d", len(r.snapshot.GetData()), meta.GetIndex(), meta.GetTerm()))
	}
	if len(r.history) > 0 {
		parts = append(parts, fmt.Sprintf("history since entry %d of term %d", r.history[0].Index, r.history[0].Term))
	}
	if len(r.starts) > 0 {
		parts = append(parts, fmt.Sprintf("starts of each node: %v", r.starts))
	}
	if r.hard != nil {
		vote := "no vote"
		if r.hard.GetVote() != raft.None {
			vote = fmt.Sprintf("vote for node %d", placeOf(r.hard.GetVote())+1)
		}
		parts = append(parts, fmt.Sprintf("term %d, %s, committed up to %d", r.hard.GetTerm(), vote, r.hard.GetCommit()))
	}
	for _, e := range r.entries {
		what := "configuration change"
		if e.GetType() == pb.EntryNormal {
			what = describeEntry(e.GetData())
		}
		parts = append(parts, fmt.Sprintf("entry %d of term %d: %s", e.GetIndex(), e.GetTerm(), what))
	}
	return strings.Join(parts, "; ")
}
