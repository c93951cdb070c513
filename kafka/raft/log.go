package raft

import (
	"bytes"
	"slices"
	"sort"
	"strconv"

	"eddy/internal/nodekit/limits"
	"eddy/internal/servicekit/stateful"
	"eddy/kafka/internal/protocol"
)

// log holds the entries and the committed offset of one key. It has an entry at every offset in [start, end).
type log struct {
	key        string
	start, end int64
	committed  int64   // noCommit before the first commit
	blocks     []block // ordered by offset; the first may begin with entries that have been dropped
	header     []byte  `eddy:"-"` // the log's header in the last snapshot; nil if the log has changed since
}

const noCommit = -1

// block holds consecutive entries in the form that they have in a snapshot: stateful.Mark, the first offset in decimal,
// and each value preceded by a separator. Bytes are only ever appended to it, so snapshots can share its memory.
type block struct {
	first int64
	data  []byte
}

const (
	separator = "\n" // does not occur in compact JSON

	// This and [limits.KafkaBlockEntries] bound the scan for an offset. A longer value gets a block of its own.
	blockBytesMax = 64 << 10
)

// append adds a copy of a value, which is compact JSON, and returns its offset.
func (l *log) append(value []byte) int64 {
	if !l.fits(value) {
		l.startBlock()
	}
	last := &l.blocks[len(l.blocks)-1]
	last.data = append(last.data, separator...)
	last.data = append(last.data, value...)

	l.header = nil
	l.end++
	return l.end - 1
}

// fits reports whether the last block has space for a value.
func (l *log) fits(value []byte) bool {
	if len(l.blocks) == 0 {
		return false
	}
	last := l.blocks[len(l.blocks)-1]
	return l.end-last.first < int64(limits.KafkaBlockEntries.Get()) && len(last.data)+len(value) < blockBytesMax
}

func (l *log) startBlock() {
	if n := len(l.blocks); n > 0 && len(l.blocks[n-1].data) < blockBytesMax {
		l.blocks[n-1].data = slices.Clone(l.blocks[n-1].data) // release the spare capacity
	}
	l.blocks = append(l.blocks, block{l.end, strconv.AppendInt([]byte{stateful.Mark}, l.end, 10)})
}

// commit raises the committed offset, and reports whether it has changed.
func (l *log) commit(offset int64) bool {
	if offset <= l.committed {
		return false
	}
	l.committed = offset
	l.header = nil
	return true
}

// trim drops the committed entries other than the newest keep entries, once the log has twice that many. It does
// nothing if keep is 0.
func (l *log) trim(keep int64) {
	if keep == 0 || (l.end-l.start)/2 < keep {
		return
	}

	l.start = max(l.start, min(l.committed, l.end-keep-1)+1)
	l.header = nil

	dropped := l.blockOf(l.start)
	clear(l.blocks[:dropped])
	l.blocks = l.blocks[dropped:]
}

// blockOf returns the index of the block that holds an offset in [start, end).
func (l *log) blockOf(offset int64) int {
	return sort.Search(len(l.blocks), func(i int) bool { return l.blocks[i].first > offset }) - 1
}

// appendPage appends the entries from an offset below end, as many as the limits allow, but at least one.
func (l *log) appendPage(dst []byte, from int64, countMax, bytesMax int) []byte {
	from = max(from, l.start)
	begin := len(dst)
	count := 0

	for _, b := range l.blocks[l.blockOf(from):] {
		_, values, _ := bytes.Cut(b.data, []byte(separator))
		for offset := b.first; len(values) > 0; offset++ {
			var value []byte
			value, values, _ = bytes.Cut(values, []byte(separator))
			if offset < from {
				continue
			}

			if count > 0 && (count >= countMax || len(dst)-begin+len(value) > bytesMax) {
				return append(dst, ']')
			}
			dst = protocol.AppendEntry(dst, count, offset, value)
			count++
		}
	}
	return append(dst, ']')
}
