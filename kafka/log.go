package kafka

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strconv"

	"eddy/actor/node/journal"
	"eddy/kafka/internal/protocol"
)

// log holds the entries of one key, ordered by offset. Entries may be added in any order.
//
// An entry holds its value or, with a journal, the position of its record. Entries are packed into pointer-free blocks
// with a few bytes of overhead each, so a million entries are only a few thousand objects for the garbage collector.
type log struct {
	blocks    []block // ordered by offset
	unsaved   []entry // entries that are being written to the journal, ordered by offset
	start     int64   // all entries below this offset have been dropped
	count     int     // number of entries in blocks
	maxPolled int64   // the highest offset that a poll has returned; later polls may always read this far
}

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
	minBlockBytes       = 256
	maxBlockBytes       = 8 << 10                   // small enough that a half-empty block wastes little
	maxIndexBlockBytes  = 1 << 10                   // limit for blocks of journal positions; small, because lookups scan a block
	maxEntryHeaderBytes = 3 * binary.MaxVarintLen64 // A size is far shorter, which leaves room for the checksum.
)

// logs holds the logs of a node, by key.
type logs map[string]*log

// getOrCreate returns the log of a key, and creates it if necessary.
func (l logs) getOrCreate(key string) *log {
	found := l[key]
	if found == nil {
		found = new(log)
		l[key] = found
	}
	return found
}

// entry is a message in a log.
type entry struct {
	offset int64
	value  []byte           // compact JSON; nil if it is in the journal
	at     journal.Position // position of its record in the journal; 0 if value is set
	size   int              // size of the value or of the record
	sum    byte             // checksum of the record
}

// memoryEntry returns an entry that holds its value in memory.
func memoryEntry(offset int64, value []byte) entry {
	return entry{offset: offset, value: value, size: len(value)}
}

// inJournal reports whether the entry's value is in the journal.
func (e entry) inJournal() bool { return e.at != 0 }

func compareOffset(e entry, offset int64) int { return cmp.Compare(e.offset, offset) }

// encode appends the encoding of e to dst. e.offset must be at least b.origin.
func (b *block) encode(dst []byte, e entry) []byte {
	dst = binary.AppendUvarint(dst, uint64(e.offset-b.origin))
	if e.at != 0 {
		dst = binary.AppendVarint(binary.AppendUvarint(dst, uint64(e.size)<<1|1), int64(e.at-b.base))
		return append(dst, e.sum)
	}
	return append(binary.AppendUvarint(dst, uint64(len(e.value))<<1), e.value...)
}

// decode returns the entry that starts at b.data[at], and the index of the next one. The value aliases the block.
func (b *block) decode(at int) (e entry, next int) {
	distance, n := binary.Uvarint(b.data[at:])
	at += n
	size, n := binary.Uvarint(b.data[at:])
	at += n
	e.offset, e.size = b.origin+int64(distance), int(size>>1)
	if size&1 != 0 {
		back, n := binary.Varint(b.data[at:])
		e.at = b.base + journal.Position(back)
		e.sum = b.data[at+n]
		return e, at + n + 1
	}
	next = at + e.size
	e.value = b.data[at:next:next]
	return e, next
}

// find returns the index in data of the first entry at or above an offset, and the number of entries before it.
func (b *block) find(offset int64) (at, before int) {
	for at < len(b.data) {
		e, next := b.decode(at)
		if e.offset >= offset {
			break
		}
		at = next
		before++
	}
	return at, before
}

// blockOf returns the index of the last block that begins at or below offset, or -1 if there is none.
func (l *log) blockOf(offset int64) int {
	i, exact := slices.BinarySearchFunc(l.blocks, offset, func(b block, o int64) int { return cmp.Compare(b.first, o) })
	if exact {
		return i
	}
	return i - 1
}

// reaches reports whether the log may have an entry at or above an offset.
func (l *log) reaches(offset int64) bool {
	return len(l.unsaved) > 0 || len(l.blocks) > 0 && l.blocks[len(l.blocks)-1].last >= offset
}

// put adds an entry. It reports false if the log already has an entry at that offset, or has dropped the offset.
func (l *log) put(e entry) bool {
	if e.offset < l.start {
		return false
	}
	i := l.blockOf(e.offset)
	if i >= 0 && e.offset <= l.blocks[i].last {
		b := &l.blocks[i]
		at, before := b.find(e.offset)
		if at < len(b.data) {
			next, _ := b.decode(at)
			if next.offset == e.offset {
				return false
			}
			if len(b.data)+maxEntryHeaderBytes+len(e.value) <= cap(b.data) {
				b.data = slices.Insert(b.data, at, b.encode(nil, e)...)
				b.count++
				l.count++
				return true
			}
			if before > 0 {
				l.split(i, at, before)
				l.blocks[i].last = e.offset - 1
			} else {
				b.first = next.offset
				i--
			}
		}
	}
	l.blocks = slices.Grow(l.blocks, 1)
	if i < 0 || cap(l.blocks[i].data)-len(l.blocks[i].data) < maxEntryHeaderBytes+len(e.value) {
		size := minBlockBytes
		if i >= 0 && e.at != 0 {
			size = min(2*cap(l.blocks[i].data), maxIndexBlockBytes)
		} else if i >= 0 {
			size = min(2*cap(l.blocks[i].data), maxBlockBytes)
		}
		if i >= 0 {
			l.blocks[i].last = min(l.blocks[i].last, e.offset-1) // The bounds of blocks must not overlap.
		}
		i++
		data := make([]byte, 0, max(size, maxEntryHeaderBytes+len(e.value)))
		l.blocks = slices.Insert(l.blocks, i, block{first: e.offset, origin: e.offset, base: e.at, data: data})
	}
	b := &l.blocks[i]
	b.data = b.encode(b.data, e)
	b.last = e.offset
	b.count++
	l.count++
	return true
}

// split moves the entries of block i that start at or after byte index at to a new block. The caller must update
// l.blocks[i].last.
func (l *log) split(i, at, before int) {
	b := &l.blocks[i]
	next := *b
	first, _ := b.decode(at)
	next.first, next.count, next.data = first.offset, b.count-before, slices.Clone(b.data[at:])
	b.count, b.data = before, b.data[:at]
	l.blocks = slices.Insert(l.blocks, i+1, next)
}

// putUnsaved adds an entry that is being written to the journal. It reports false if the log already has an entry at
// that offset.
func (l *log) putUnsaved(e entry) bool {
	i, found := slices.BinarySearchFunc(l.unsaved, e.offset, compareOffset)
	if found || e.offset < l.start || l.has(e.offset) {
		return false
	}
	l.unsaved = slices.Insert(l.unsaved, i, e)
	return true
}

func (l *log) has(offset int64) (found bool) {
	l.scan(offset, func(e entry) bool {
		found = e.offset == offset
		return false
	})
	return found
}

// relocate adds an entry that is in the journal, replacing any entry at its offset. It returns the entry that is no
// longer needed: the replaced one, or the new one if its offset has been dropped.
func (l *log) relocate(e entry) (old entry) {
	if i, found := slices.BinarySearchFunc(l.unsaved, e.offset, compareOffset); found {
		l.unsaved = slices.Delete(l.unsaved, i, i+1)
	} else if i := l.blockOf(e.offset); i >= 0 && e.offset <= l.blocks[i].last {
		b := &l.blocks[i]
		if at, _ := b.find(e.offset); at < len(b.data) {
			if same, next := b.decode(at); same.offset == e.offset {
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
	if !l.put(e) {
		return e
	}
	return old
}

// scan calls yield for each entry at or above offset from, in order, until yield returns false. The values alias the
// log.
func (l *log) scan(from int64, yield func(entry) bool) {
	from = max(from, l.start)
	i, _ := slices.BinarySearchFunc(l.unsaved, from, compareOffset)
	unsaved := l.unsaved[i:]
	for i := max(l.blockOf(from), 0); i < len(l.blocks); i++ {
		for at := 0; at < len(l.blocks[i].data); {
			var e entry
			e, at = l.blocks[i].decode(at)
			if e.offset < from {
				continue
			}
			for len(unsaved) > 0 && unsaved[0].offset < e.offset {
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

// budget limits the size of a read. A read always returns its first entry, even if it exceeds the limit.
type budget struct{ count, bytes int }

// usualPageEntries is the number of entries for which a read allocates memory in advance.
const usualPageEntries = 16

// read returns the entries with offsets in [from, bound], as many as limit allows.
func (l *log) read(from, bound int64, limit budget) []entry {
	return l.readInto(make([]entry, 0, min(l.count, limit.count, usualPageEntries)), from, bound, limit)
}

// readInto is like [log.read], but uses the memory of entries, which must be empty.
func (l *log) readInto(entries []entry, from, bound int64, limit budget) []entry {
	var digits [20]byte
	l.scan(from, func(e entry) bool {
		if e.offset > bound || len(entries) > 0 && (len(entries) >= limit.count || e.size > limit.bytes) {
			return false
		}
		entries = append(entries, e)
		limit.bytes -= e.size + len(strconv.AppendInt(digits[:0], e.offset, 10)) + len("[,],")
		return true
	})
	return entries
}

// encodePage encodes entries as [[offset,value],...].
func encodePage(entries []entry) (page []byte) {
	size := 0
	for _, e := range entries {
		size += len("[123456,],") + len(e.value)
	}
	page = slices.Grow(page, size)
	for i, e := range entries {
		page = protocol.AppendEntry(page, i, e.offset, e.value)
	}
	if len(entries) > 0 {
		page = append(page, ']')
	}
	return page
}

// dropResult describes the entries that [log.drop] removed.
type dropResult struct {
	start int64            // the new start of the log
	freed map[uint32]int64 // bytes of the journal that are no longer needed, by segment
}

// drop removes the entries below an offset, except for the newest keep entries. To amortize its cost, it does nothing
// until the log has twice that many.
func (l *log) drop(below int64, keep int) dropResult {
	left, freed := l.count+len(l.unsaved), make(map[uint32]int64)
	if left < 2*keep {
		return dropResult{l.start, nil}
	}
	l.scan(l.start, func(e entry) bool {
		if left <= keep || e.offset >= below {
			return false
		}
		left--
		l.start = e.offset + 1
		if e.at != 0 {
			freed[e.at.Segment()] += int64(e.size)
		}
		return true
	})
	if keep == 0 {
		l.start = max(l.start, below)
	}
	i, _ := slices.BinarySearchFunc(l.unsaved, l.start, compareOffset)
	l.unsaved = slices.Delete(l.unsaved, 0, i)
	n := 0
	for n < len(l.blocks) && l.blocks[n].last < l.start {
		l.count -= l.blocks[n].count
		n++
	}
	l.blocks = slices.Delete(l.blocks, 0, n)
	if len(l.blocks) > 0 {
		b := &l.blocks[0]
		at, before := b.find(l.start)
		b.data, b.count = b.data[at:], b.count-before
		l.count -= before
	}
	return dropResult{l.start, freed}
}
