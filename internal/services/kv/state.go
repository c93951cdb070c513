package kv

import (
	"encoding/json"
	"fmt"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"eddy/internal/servicekit/stateful"
	"eddy/internal/services/kv/internal/kvstore"
	"eddy/internal/services/kv/internal/membership"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/raftlog"
)

// state is the result of applying the log so far: the store and the cluster configuration. Its inputs are committed
// entries and snapshots. Its outputs are the results of commands, and new snapshots that replace the log.
type state struct {
	config     Config
	store      *kvstore.Store
	members    *membership.State
	applied    uint64 // index of the last entry applied
	compaction compaction
	previous   []byte // snapshot of the store before the last entry; only for SnapshotWithoutLast
}

func (s *state) restore(snapshot *pb.Snapshot, blocks stateful.Blocks) (err error) {
	var store *kvstore.Store
	if m := s.config.statefulMachine(); m != nil {
		store, err = restoreBlocks(m, snapshot.GetData(), blocks)
	} else {
		store, err = kvstore.Restore(snapshot.GetData())
	}
	if err != nil {
		return err
	}

	store.StateMachine = s.config.stateMachine
	meta := snapshot.GetMetadata()
	s.store = store
	s.applied = meta.GetIndex()
	s.compaction.restart(s.applied, len(snapshot.GetData())+sizeOf(blocks))
	s.members.Set(meta.GetConfState())
	s.members.RestoredAt = s.applied
	return nil
}

// apply applies a committed entry and returns its commands and their results. It calls reconfigure to make a
// configuration change take effect.
func (s *state) apply(
	e *pb.Entry, reconfigure func(pb.ConfChangeI) *pb.ConfState,
) ([]kvstore.Command, []kvstore.Result) {
	if e.GetIndex() <= s.applied {
		return nil, nil
	}
	if s.config.Bug == SnapshotWithoutLast {
		s.previous = s.store.Snapshot()
	}

	s.applied = e.GetIndex()
	s.compaction.since += len(e.GetData())
	if e.GetType() != pb.EntryNormal {
		return s.applyConfChange(e, reconfigure)
	}
	return s.store.ApplyEntry(e, kvstore.Bug(s.config.Bug))
}

// applyConfChange is like apply, for an entry that contains a configuration change.
func (s *state) applyConfChange(
	e *pb.Entry, reconfigure func(pb.ConfChangeI) *pb.ConfState,
) ([]kvstore.Command, []kvstore.Result) {
	change := &pb.ConfChangeV2{}
	err := proto.Unmarshal(e.GetData(), change)
	must(fmt.Sprintf("apply the configuration change in entry %d", e.GetIndex()), err)

	for _, c := range change.GetChanges() {
		s.members.ChangedAt[raftid.NodeIndex(c.GetNodeId())] = e.GetIndex()
	}

	var res kvstore.Result
	if s.members.Allows(change) {
		s.members.Set(reconfigure(change))
		s.compaction.due = true
	} else {
		res = kvstore.Failure(maelstrom.PreconditionFailed, "the last member cannot be removed")
	}

	var cmd kvstore.Command
	if json.Unmarshal(change.GetContext(), &cmd) != nil {
		return nil, nil // the change did not come from a client
	}
	return []kvstore.Command{cmd}, []kvstore.Result{res}
}

func must(do string, err error) {
	if err != nil {
		panic(fmt.Sprintf("kv: %s: %v", do, err))
	}
}

// restoreBlocks restores m from a snapshot, and returns the store that goes with it.
func restoreBlocks(m stateful.Machine, head []byte, blocks stateful.Blocks) (*kvstore.Store, error) {
	_, encoded := raftlog.SplitHead(head)
	s, err := kvstore.RestoreProposers(encoded)
	if err != nil {
		return nil, fmt.Errorf("cannot decode the head of a snapshot: %w", err)
	}
	return s, m.Restore(blocks)
}

func sizeOf(blocks stateful.Blocks) (bytes int) {
	for _, block := range blocks {
		bytes += len(block)
	}
	return bytes
}
