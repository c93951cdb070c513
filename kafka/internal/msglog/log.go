package msglog

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strconv"

	"eddy/actor/node/journal"
	"eddy/kafka/internal/protocol"
)

// Log holds the entries of one key, ordered by offset. Entries may be added in any order. The zero Log is empty.
//
// An entry holds its value or, with a journal, the position of its record. Entries are packed into pointer-free blocks
// with a few bytes of overhead each, so a million entries are only a few thousand objects for the garbage collector.
type Log struct {
	blocks  []block // ordered by offset
	unsaved []Entry // entries that are being written to the journal, ordered by offset
	start   int64   // all entries below this offset have been dropped
	count   int     // number of entries in blocks
}

// StartingAt returns an empty log whose entries below an offset count as dropped.
func StartingAt(offset int64) Log { return Log{start: offset} }

// Start returns the offset below which all entries have been dropped.
func (l *Log) Start() int64 { return l.start }

// block holds encoded entries. Each consists of its offset relative to origin, its size with a bit that is set if the
// value is in the journal, and then either the value, or the position of its record relative to base and
// the record's checksum.
type block struct {
	first, last int64            // lower and upper bound of the entries' offsets, inclusive
	origin      int64            // offsets are encoded relative to origin
	base        journal.Position // journal positions are encoded relative to base
	count       int              // number of entries in data
	data        []byte
}

const (
	minBlockBytes = 256
	// maxBlockBytes is small enough that a half-empty block wastes little.
	maxBlockBytes = 8 << 10
	// maxIndexBlockBytes limits the blocks of journal positions. It is small, because a lookup scans a block.
	maxIndexBlockBytes = 1 << 10
	// maxEntryHeaderBytes allows for three numbers. A size is far shorter, which leaves space for the checksum.
	maxEntryHeaderBytes = 3 * binary.MaxVarintLen64
)

// Entry is a message in a log.
type Entry struct {
	Offset int64
	Value  []byte           // compact JSON; nil if it is in the journal
	At     journal.Position // position of its record in the journal; 0 if Value is set
	Size   int              // size of the value or of the record
	Sum    byte             // checksum of the record
}

// MemoryEntry returns an entry that holds its value in memory.
func MemoryEntry(offset int64, value []byte) Entry {
	return Entry{Offset: offset, Value: value, Size: len(value)}
}

// InJournal reports whether the entry's value is in the journal.
func (e Entry) InJournal() bool { return e.At != 0 }

func compareOffset(e Entry, offset int64) int { return cmp.Compare(e.Offset, offset) }

// encode appends the encoding of e to dst. e.Offset must be at least b.origin.
func (b *block) encode(dst []byte, e Entry) []byte {
	dst = binary.AppendUvarint(dst, uint64(e.Offset-b.origin))
	if e.At != 0 {
		dst = binary.AppendUvarint(dst, uint64(e.Size)<<1|1)
		dst = binary.AppendVarint(dst, int64(e.At-b.base))
		return append(dst, e.Sum)
	}
	dst = binary.AppendUvarint(dst, uint64(len(e.Value))<<1)
	return append(dst, e.Value...)
}

// decode returns the entry that starts at b.data[at], and the index of the next one. The value aliases the block.
func (b *block) decode(at int) (e Entry, next int) {
	distance, n := binary.Uvarint(b.data[at:])
	at += n
	e.Offset = b.origin + int64(distance)

	size, n := binary.Uvarint(b.data[at:])
	at += n
	e.Size = int(size >> 1)

	if size&1 != 0 {
		back, n := binary.Varint(b.data[at:])
		e.At = b.base + journal.Position(back)
		e.Sum = b.data[at+n]
		return e, at + n + 1
	}
	next = at + e.Size
	e.Value = b.data[at:next:next]
	return e, next
}

// find returns the index in data of the first entry at or above an offset, and the number of entries before it.
func (b *block) find(offset int64) (at, before int) {
	for at < len(b.data) {
		e, next := b.decode(at)
		if e.Offset >= offset {
			break
		}
		at = next
		before++
	}
	return at, before
}

// blockOf returns the index of the last block that begins at or below offset, or -1 if there is none.
func (l *Log) blockOf(offset int64) int {
	i, exact := slices.BinarySearchFunc(l.blocks, offset, func(b block, o int64) int { return cmp.Compare(b.first, o) })
	if exact {
		return i
	}
	return i - 1
}

// Reaches reports whether the log may have an entry at or above an offset.
func (l *Log) Reaches(offset int64) bool {
	if len(l.unsaved) > 0 {
		return true
	}
	return len(l.blocks) > 0 && l.blocks[len(l.blocks)-1].last >= offset
}

// Put adds an entry. It reports false if the log already has an entry at that offset, or has dropped the offset.
func (l *Log) Put(e Entry) bool {
	if e.Offset < l.start {
		return false
	}
	needed := maxEntryHeaderBytes + len(e.Value)

	// If the entry precedes others in its block, insert it there. Without space for that, split the block, so that the
	// entry belongs at the end of block i.
	i := l.blockOf(e.Offset)
	if i >= 0 && e.Offset <= l.blocks[i].last {
		b := &l.blocks[i]
		at, before := b.find(e.Offset)
		if at < len(b.data) {
			next, _ := b.decode(at)
			if next.Offset == e.Offset {
				return false
			}
			if len(b.data)+needed <= cap(b.data) {
				b.data = slices.Insert(b.data, at, b.encode(nil, e)...)
				b.count++
				l.count++
				return true
			}

			if before > 0 {
				l.split(i, at, before)
				l.blocks[i].last = e.Offset - 1
			} else {
				b.first = next.Offset
				i--
			}
		}
	}

	// Start a new block, unless block i has space.
	l.blocks = slices.Grow(l.blocks, 1)
	if i < 0 || cap(l.blocks[i].data)-len(l.blocks[i].data) < needed {
		size := minBlockBytes
		if i >= 0 && e.At != 0 {
			size = min(2*cap(l.blocks[i].data), maxIndexBlockBytes)
		} else if i >= 0 {
			size = min(2*cap(l.blocks[i].data), maxBlockBytes)
		}
		if i >= 0 {
			l.blocks[i].last = min(l.blocks[i].last, e.Offset-1) // The bounds of blocks must not overlap.
		}

		i++
		data := make([]byte, 0, max(size, needed))
		l.blocks = slices.Insert(l.blocks, i, block{first: e.Offset, origin: e.Offset, base: e.At, data: data})
	}

	b := &l.blocks[i]
	b.data = b.encode(b.data, e)
	b.last = e.Offset
	b.count++
	l.count++
	return true
}

// split moves the entries of block i that start at or after byte index at to a new block. The caller must update
// l.blocks[i].last.
func (l *Log) split(i, at, before int) {
	b := &l.blocks[i]
	first, _ := b.decode(at)

	next := *b
	next.first = first.Offset
	next.count = b.count - before
	next.data = slices.Clone(b.data[at:])

	b.count = before
	b.data = b.data[:at]
	l.blocks = slices.Insert(l.blocks, i+1, next)
}

// PutUnsaved adds an entry that is being written to the journal. It reports false if the log already has an entry at
// that offset.
func (l *Log) PutUnsaved(e Entry) bool {
	i, found := slices.BinarySearchFunc(l.unsaved, e.Offset, compareOffset)
	if found || e.Offset < l.start || l.has(e.Offset) {
		return false
	}
	l.unsaved = slices.Insert(l.unsaved, i, e)
	return true
}

func (l *Log) has(offset int64) (found bool) {
	l.scan(offset, func(e Entry) bool {
		found = e.Offset == offset
		return false
	})
	return found
}

// Relocate adds an entry that is in the journal, replacing any entry at its offset. It returns the entry that is no
// longer needed: the replaced one, or the new one if its offset has been dropped.
func (l *Log) Relocate(e Entry) (old Entry) {
	if i, found := slices.BinarySearchFunc(l.unsaved, e.Offset, compareOffset); found {
		l.unsaved = slices.Delete(l.unsaved, i, i+1)
	} else if i := l.blockOf(e.Offset); i >= 0 && e.Offset <= l.blocks[i].last {
		b := &l.blocks[i]
		if at, _ := b.find(e.Offset); at < len(b.data) {
			if same, next := b.decode(at); same.Offset == e.Offset {
				old = same
				b.data = slices.Delete(b.data, at, next)
				b.count--
				l.count--
				if b.count == 0 {
					l.blocks = slices.Delete(l.blocks, i, i+1)
				}
			}
		}
	}

	added := l.Put(e)
	if !added {
		return e
	}
	return old
}

// scan calls yield for each entry at or above offset from, in order, until yield returns false. The values alias the
// log.
func (l *Log) scan(from int64, yield func(Entry) bool) {
	from = max(from, l.start)
	i, _ := slices.BinarySearchFunc(l.unsaved, from, compareOffset)
	unsaved := l.unsaved[i:]

	for i := max(l.blockOf(from), 0); i < len(l.blocks); i++ {
		for at := 0; at < len(l.blocks[i].data); {
			var e Entry
			e, at = l.blocks[i].decode(at)
			if e.Offset < from {
				continue
			}

			for len(unsaved) > 0 && unsaved[0].Offset < e.Offset {
				if !yield(unsaved[0]) {
					return
				}
				unsaved = unsaved[1:]
			}
			if !yield(e) {
				return
			}
		}
	}

	for _, e := range unsaved {
		if !yield(e) {
			return
		}
	}
}

// Budget limits the size of a read. A read always returns its first entry, even if it exceeds the limit.
type Budget struct{ Count, Bytes int }

// Share returns each key's equal share of a poll's budget.
func (b Budget) Share(keys int) Budget {
	return Budget{protocol.Share(b.Count, keys), protocol.Share(b.Bytes, keys)}
}

// usualPageEntries is the number of entries for which a read allocates memory in advance.
const usualPageEntries = 16

// Read returns the entries with offsets in [from, bound], as many as limit allows.
func (l *Log) Read(from, bound int64, limit Budget) []Entry {
	return l.ReadInto(make([]Entry, 0, min(l.count, limit.Count, usualPageEntries)), from, bound, limit)
}

// ReadInto is like [Log.Read], but uses the memory of entries, which must be empty.
func (l *Log) ReadInto(entries []Entry, from, bound int64, limit Budget) []Entry {
	var digits [20]byte
	l.scan(from, func(e Entry) bool {
		exceedsLimit := len(entries) > 0 && (len(entries) >= limit.Count || e.Size > limit.Bytes)
		if e.Offset > bound || exceedsLimit {
			return false
		}
		entries = append(entries, e)
		limit.Bytes -= e.Size + len(strconv.AppendInt(digits[:0], e.Offset, 10)) + len("[,],")
		return true
	})
	return entries
}

// EncodePage encodes entries as [[offset,value],...].
func EncodePage(entries []Entry) (page []byte) {
	size := 0
	for _, e := range entries {
		size += len("[123456,],") + len(e.Value)
	}
	page = slices.Grow(page, size)

	for i, e := range entries {
		page = protocol.AppendEntry(page, i, e.Offset, e.Value)
	}
	if len(entries) > 0 {
		page = append(page, ']')
	}
	return page
}

// Dropped describes the entries that [Log.Drop] removed.
type Dropped struct {
	Start int64            // the new start of the log
	Freed map[uint32]int64 // bytes of the journal that are no longer needed, by segment
}

// Drop removes the entries below an offset, except for the newest keep entries. To amortize its cost, it does nothing
// until the log has twice that many.
func (l *Log) Drop(below int64, keep int) Dropped {
	left := l.count + len(l.unsaved)
	if left < 2*keep {
		return Dropped{l.start, nil}
	}

	// Advance the start.
	freed := make(map[uint32]int64)
	l.scan(l.start, func(e Entry) bool {
		if left <= keep || e.Offset >= below {
			return false
		}
		left--
		l.start = e.Offset + 1
		if e.At != 0 {
			freed[e.At.Segment()] += int64(e.Size)
		}
		return true
	})
	if keep == 0 {
		l.start = max(l.start, below)
	}

	// Remove the unsaved entries and the whole blocks before it.
	i, _ := slices.BinarySearchFunc(l.unsaved, l.start, compareOffset)
	l.unsaved = slices.Delete(l.unsaved, 0, i)
	n := 0
	for n < len(l.blocks) && l.blocks[n].last < l.start {
		l.count -= l.blocks[n].count
		n++
	}
	l.blocks = slices.Delete(l.blocks, 0, n)

	// The first of the remaining blocks may begin before it too.
	if len(l.blocks) > 0 {
		b := &l.blocks[0]
		at, before := b.find(l.start)
		b.data = b.data[at:]
		b.count -= before
		l.count -= before
	}
	return Dropped{l.start, freed}
}
