package raftlog

import (
	"fmt"
	"math"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// Log is the in-memory log that the Raft library reads.
type Log interface {
	raft.Storage
	Append([]*pb.Entry) error
	SetHardState(*pb.HardState) error
	ApplySnapshot(*pb.Snapshot) error
	CreateSnapshot(index uint64, conf *pb.ConfState, data []byte) error
	Compact(index uint64) error
	Blocks() *Blocks
}

// memoryLog wraps the Raft library's MemoryStorage. It keeps the snapshot's data separately, because the library would
// copy it on every use.
type memoryLog struct {
	*raft.MemoryStorage
	data []byte
	held Blocks `eddy:"-"`
}

func (l *memoryLog) Blocks() *Blocks { return &l.held }

// New returns an empty log.
func New() Log { return &memoryLog{MemoryStorage: raft.NewMemoryStorage()} }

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

// HasCommands reports whether the log after the last snapshot contains client requests, committed or not.
func HasCommands(log Log) bool {
	first, _ := log.FirstIndex()
	last, err := log.LastIndex()
	must("read the in-memory log", err)

	isCommand := func(e *pb.Entry) bool { return e.GetType() == pb.EntryNormal && len(e.GetData()) > 0 }
	return slices.ContainsFunc(EntriesBetween(log, first-1, last), isCommand)
}

// EntriesBetween returns the entries with indexes in the range (after, last].
func EntriesBetween(log Log, after, last uint64) []*pb.Entry {
	if last <= after {
		return nil
	}
	entries, err := log.Entries(after+1, last+1, math.MaxUint64)
	must("read the in-memory log", err)
	return entries
}

// SavedTerm returns the term that the log has recorded.
func SavedTerm(log Log) uint64 {
	hard, _, err := log.InitialState()
	must("read the in-memory log", err)
	return hard.GetTerm()
}

func must(do string, err error) {
	if err != nil {
		panic(fmt.Sprintf("kv: %s: %v", do, err))
	}
}
