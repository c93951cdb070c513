package kv

import (
	"encoding/json"
	"fmt"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"eddy/internal/stateful"
)

// state is the result of applying the log so far: the store and the cluster configuration. Its inputs are committed
// entries and snapshots. Its outputs are the results of commands, and new snapshots that replace the log.
type state struct {
	config     Config
	store      *store
	members    *membership
	applied    uint64 // index of the last entry applied
	compaction compaction
	previous   []byte // snapshot of the store before the last entry; only for SnapshotWithoutLast
}

func (s *state) restore(snapshot *pb.Snapshot, blocks stateful.Blocks) (err error) {
	var store *store
	if m := s.config.statefulMachine(); m != nil {
		store, err = restoreBlocks(m, snapshot.GetData(), blocks)
	} else {
		store, err = restoreStore(snapshot.GetData())
	}
	if err != nil {
		return err
	}
	store.stateMachine = s.config.stateMachine
	meta := snapshot.GetMetadata()
	s.store, s.applied = store, meta.GetIndex()
	s.compaction.restart(s.applied, len(snapshot.GetData())+sizeOf(blocks))
	s.members.set(meta.GetConfState())
	s.members.restoredAt = s.applied
	return nil
}

// apply applies a committed entry and returns its commands and their results. It calls reconfigure to make a
// configuration change take effect.
func (s *state) apply(e *pb.Entry, reconfigure func(pb.ConfChangeI) *pb.ConfState) ([]command, []result) {
	if e.GetIndex() <= s.applied {
		return nil, nil
	}
	if s.config.Bug == SnapshotWithoutLast {
		s.previous = s.store.snapshot()
	}
	s.applied = e.GetIndex()
	s.compaction.since += len(e.GetData())
	if e.GetType() != pb.EntryNormal {
		return s.applyConfChange(e, reconfigure)
	}
	return s.store.applyEntry(e, s.config.Bug)
}

func (s *state) applyConfChange(e *pb.Entry, reconfigure func(pb.ConfChangeI) *pb.ConfState) ([]command, []result) {
	change := &pb.ConfChangeV2{}
	must(fmt.Sprintf("apply the configuration change in entry %d", e.GetIndex()), proto.Unmarshal(e.GetData(), change))
	for _, c := range change.GetChanges() {
		s.members.changedAt[placeOf(c.GetNodeId())] = e.GetIndex()
	}
	var res result
	if s.members.allows(change) {
		s.members.set(reconfigure(change))
		s.compaction.due = true
	} else {
		res = failed(maelstrom.PreconditionFailed, "the last member cannot be removed")
	}
	var cmd command
	if json.Unmarshal(change.GetContext(), &cmd) != nil {
		return nil, nil // the change did not come from a client
	}
	return []command{cmd}, []result{res}
}

func must(do string, err error) {
	if err != nil {
		panic(fmt.Sprintf("kv: %s: %v", do, err))
	}
}
