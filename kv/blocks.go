package kv

import (
	"fmt"
	"slices"

	"eddy/internal/stateful"
)

// The snapshot of a [stateful.Machine] has two parts. The Raft library sees only the head, which consists of
// stateful.Mark, the number of blocks as a varint, and the proposers. The blocks share their memory with the machine.
// In a journal, each block is a record, and a snapshot owns the blocks that were written last before its head. Between
// nodes, the blocks travel separately; see download.go.

// snapshotBlocks holds the blocks that belong to a log.
type snapshotBlocks struct {
	current stateful.Blocks // the blocks of the log's snapshot
	staged  stateful.Blocks // blocks that are in the journal, but whose head is not yet
}

func isBlock(record []byte) bool { return len(record) > 0 && record[0] == stateful.Mark }

// splitHead returns the number of blocks that a snapshot's data refers to, and the encoded proposers. Other kinds of
// snapshots have neither.
func splitHead(data []byte) (blocks int, proposers []byte) {
	if !isBlock(data) {
		return 0, nil
	}
	in := varintReader{rest: data[1:]}
	blocks = int(in.number())
	return blocks, in.rest
}

// install makes the staged blocks of a snapshot current. It discards any that an abandoned download left before them.
func (b *snapshotBlocks) install(head []byte) error {
	count, _ := splitHead(head)
	if count < 0 || count > len(b.staged) {
		return fmt.Errorf("the snapshot has %d blocks, but only %d precede it", count, len(b.staged))
	}
	*b = snapshotBlocks{current: slices.Clone(b.staged[len(b.staged)-count:])}
	return nil
}

// around returns the records of a compacted journal, given those that are not blocks.
func (b *snapshotBlocks) around(records [][]byte) [][]byte {
	return slices.Concat([][]byte(b.current), records, [][]byte(b.staged))
}

func sizeOf(blocks stateful.Blocks) (bytes int) {
	for _, block := range blocks {
		bytes += len(block)
	}
	return bytes
}

// statefulMachine returns the state machine if it keeps its own state, and nil otherwise.
func (c *Config) statefulMachine() stateful.Machine {
	m, _ := c.stateMachine.(stateful.Machine)
	return m
}

// restoreBlocks restores m from a snapshot, and returns the store that goes with it.
func restoreBlocks(m stateful.Machine, head []byte, blocks stateful.Blocks) (*store, error) {
	_, encoded := splitHead(head)
	proposers, err := decodeProposers(encoded)
	if err != nil {
		return nil, fmt.Errorf("cannot decode the head of a snapshot: %w", err)
	}
	s := newStore()
	s.proposers = proposers
	return s, m.Restore(blocks)
}

// compactBlocks takes a snapshot of m. The entries since the previous snapshot stay in the log, so that a follower has
// to download the whole state only if it has missed a fixed fraction of it.
func (s *state) compactBlocks(m stateful.Machine, log raftLog) {
	blocks, previous := m.Snapshot(), s.compaction.at
	head := appendProposers(appendVarints([]byte{stateful.Mark}, uint64(len(blocks))), s.store.proposers)
	must("make a snapshot", log.CreateSnapshot(s.applied, s.members.conf, head))
	log.blocks().current = blocks
	s.compaction.restart(s.applied, len(head)+sizeOf(blocks))
	s.discardLog(log, previous)
}
