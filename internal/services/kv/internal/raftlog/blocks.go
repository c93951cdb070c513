package raftlog

import (
	"fmt"
	"slices"

	"eddy/internal/servicekit/stateful"
	"eddy/internal/services/kv/internal/varint"
)

// The snapshot of a [stateful.Machine] has two parts. The Raft library sees only the head, which consists of
// stateful.Mark, the number of blocks as a varint, and the proposers. The blocks share their memory with the machine.
// In a journal, each block is a record, and a snapshot owns the blocks that were written last before its head. Between
// nodes, the blocks travel separately; see download.go in package kv.

// Blocks holds the blocks that belong to a log.
type Blocks struct {
	Current stateful.Blocks // the blocks of the log's snapshot
	Staged  stateful.Blocks // blocks that are in the journal, but whose head is not yet
}

// IsBlock reports whether a journal record is a block.
func IsBlock(record []byte) bool { return len(record) > 0 && record[0] == stateful.Mark }

// SplitHead returns the number of blocks that a snapshot's data refers to, and the encoded proposers. Other kinds of
// snapshots have neither.
func SplitHead(data []byte) (blocks int, proposers []byte) {
	if !IsBlock(data) {
		return 0, nil
	}
	in := varint.Reader{Rest: data[1:]}
	blocks = int(in.Number())
	return blocks, in.Rest
}

// install makes the staged blocks of a snapshot current. It discards any that an abandoned download left before them.
func (b *Blocks) install(head []byte) error {
	count, _ := SplitHead(head)
	if count < 0 || count > len(b.Staged) {
		return fmt.Errorf("the snapshot has %d blocks, but only %d precede it", count, len(b.Staged))
	}
	*b = Blocks{Current: slices.Clone(b.Staged[len(b.Staged)-count:])}
	return nil
}

// around returns the records of a compacted journal, given those that are not blocks.
func (b *Blocks) around(records [][]byte) [][]byte {
	return slices.Concat([][]byte(b.Current), records, [][]byte(b.Staged))
}
