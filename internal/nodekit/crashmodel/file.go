package crashmodel

import (
	"io"
	"io/fs"
	"maps"
	"math"
	"slices"
	"time"
)

// File is a regular file, a symbolic link or a directory. Files are sparse: sectors that were never written take no
// memory.
type File struct {
	Mode     fs.FileMode
	Modified time.Duration // modification time, maintained by the caller; the model ignores it

	disk   *Disk
	id     uint64
	parent *File // the directory in which the file last received a name
	name   string
	dir    *directory // nil unless the file is a directory

	sectors map[int64]*sector // what reads return, by index; a missing sector holds zeros
	size    int64

	dirty      map[int64]*sector // durable contents of the sectors that the next sync writes; nil means zeros
	abandoned  map[int64]*sector // durable contents of the sectors that a failed sync did not write
	syncedSize int64
	shortest   int64   // smallest size since the last sync
	extensions []Span  // ranges that Truncate has added since the last sync, each of them atomically
	appends    []int64 // under [Ext4], the lengths that writes have given the file since the last sync, ascending
}

type sector [SectorBytes]byte

var zeros sector

// orZeros returns s, or a sector of zeros that must not be modified if s is nil.
func orZeros(s *sector) *sector {
	if s == nil {
		return &zeros
	}
	return s
}

// Span is the range of bytes from From up to, but not including, To.
type Span struct{ From, To int64 }

// ID returns a number that identifies the file on its disk, like an inode number.
func (f *File) ID() uint64 { return f.id }

// Size returns the length of the file.
func (f *File) Size() int64 { return f.size }

// SyncedSize returns the minimum length that the file can have after a power cut.
func (f *File) SyncedSize() int64 { return f.shortest }

// Allocated returns the number of bytes in the sectors that have been written.
func (f *File) Allocated() int64 { return int64(len(f.sectors)) * SectorBytes }

// Unsynced reports whether a power cut can change the contents of the file.
func (f *File) Unsynced() bool {
	return len(f.dirty)+len(f.abandoned) > 0 || f.size != f.syncedSize || f.shortest != f.syncedSize
}

// ReadAt implements [io.ReaderAt].
func (f *File) ReadAt(p []byte, at int64) (n int, err error) {
	if rest := max(0, f.size-at); rest < int64(len(p)) {
		p = p[:rest]
		err = io.EOF
	}

	for n < len(p) {
		from := at + int64(n)
		n += copy(p[n:], orZeros(f.sectors[from/SectorBytes])[from%SectorBytes:])
	}
	return n, err
}

// Write writes p at an offset. A gap before the offset reads as zeros.
func (f *File) Write(p []byte, at int64) {
	if end := at + int64(len(p)); f.disk.Model == Ext4 && len(p) > 0 && end > f.size {
		f.appends = append(f.appends, end)
	}

	for len(p) > 0 {
		n := copy(f.modify(at / SectorBytes)[at%SectorBytes:], p)
		p = p[n:]
		at += int64(n)
		f.size = max(f.size, at)
	}
}

// Update is like Write for a range within the file that starts at a sector, but it skips unchanged sectors.
func (f *File) Update(p []byte, at int64) {
	for part := range slices.Chunk(p, SectorBytes) {
		if string(part) != string(orZeros(f.sectors[at/SectorBytes])[:len(part)]) {
			f.Write(part, at)
		}
		at += SectorBytes
	}
}

// modify marks a sector as dirty and returns it for writing.
func (f *File) modify(i int64) *sector {
	if f.sectors == nil {
		f.sectors = make(map[int64]*sector)
	}

	current := f.sectors[i]
	if _, dirty := f.dirty[i]; dirty && current != nil {
		return current
	}

	f.markDirty(i)
	next := *orZeros(current)
	f.sectors[i] = &next
	return &next
}

// markDirty saves the durable contents of a sector, which the caller then replaces or removes.
func (f *File) markDirty(i int64) {
	if _, dirty := f.dirty[i]; dirty {
		return
	}
	if f.dirty == nil {
		f.dirty = make(map[int64]*sector)
	}

	durable, abandoned := f.abandoned[i]
	if !abandoned {
		durable = f.sectors[i]
	}
	delete(f.abandoned, i)
	f.dirty[i] = durable
}

// Truncate sets the length of the file.
func (f *File) Truncate(size int64) {
	if size >= f.size {
		if size > f.size {
			f.extensions = append(f.extensions, Span{f.size, size})
		}
		f.size = size
		return
	}

	for _, i := range f.indexes(size, f.size) {
		if i*SectorBytes < size {
			clear(f.modify(i)[size%SectorBytes:])
			continue
		}
		f.markDirty(i)
		delete(f.sectors, i)
	}

	f.size = size
	f.shortest = min(f.shortest, size)
	f.extensions = slices.DeleteFunc(f.extensions, func(s Span) bool { return s.From >= size })
	f.appends = slices.DeleteFunc(f.appends, func(end int64) bool { return end > size })
}

// indexes returns the sorted indexes of the written sectors that overlap a range of bytes.
func (f *File) indexes(from, to int64) (all []int64) {
	first := from / SectorBytes
	last := (to - 1) / SectorBytes
	if last-first > int64(len(f.sectors)) {
		isOutside := func(i int64) bool { return i < first || i > last }
		return slices.DeleteFunc(slices.Sorted(maps.Keys(f.sectors)), isOutside)
	}

	for i := first; i <= last; i++ {
		if f.sectors[i] != nil {
			all = append(all, i)
		}
	}
	return all
}

// Sync makes the contents of a file durable, or the entries of a directory.
func (f *File) Sync() { f.SyncRange(Span{0, math.MaxInt64}) }

// SyncRange makes the length of a file durable, and the sectors that overlap a range.
func (f *File) SyncRange(s Span) {
	if f.disk.Model == Ext4 {
		f.commitJournal()
	}
	if f.IsDir() {
		f.syncEntries()
		return
	}
	f.syncData(s)
}

func (f *File) syncData(s Span) {
	f.syncSize()
	maps.DeleteFunc(f.dirty, func(i int64, _ *sector) bool { return s.overlaps(i) })
	if len(f.dirty) == 0 {
		f.dirty = nil // A map never shrinks, and each sync would iterate over its empty slots.
	}
}

// overlaps reports whether the span includes a byte of the sector with index i.
func (s Span) overlaps(i int64) bool { return i*SectorBytes < s.To && (i+1)*SectorBytes > s.From }

// syncSize makes the length durable, and with it any truncation.
func (f *File) syncSize() {
	f.syncTruncation()
	f.markSizeSynced()
}

// markSizeSynced records that the current length is durable.
func (f *File) markSizeSynced() {
	f.syncedSize = f.size
	f.shortest = f.size
	f.extensions = nil
	f.appends = nil
}

// syncTruncation removes the durable data beyond the smallest size that the file has had.
func (f *File) syncTruncation() {
	if f.shortest == f.syncedSize {
		return
	}

	for i, durable := range f.dirty {
		if kept := f.shortest - i*SectorBytes; kept <= 0 {
			f.dirty[i] = nil
		} else if kept < SectorBytes && durable != nil {
			clear(durable[kept:])
		}
	}
	f.syncedSize = f.shortest
}

// FailSync is a [File.SyncRange] that fails. The length becomes durable, but the dirty sectors of the range are
// abandoned: no later sync writes them unless they are modified again.
func (f *File) FailSync(s Span) {
	f.syncSize()
	for i, durable := range f.dirty {
		if !s.overlaps(i) {
			continue
		}
		if f.abandoned == nil {
			f.abandoned = make(map[int64]*sector)
		}
		if f.sectors[i] != nil {
			f.abandoned[i] = durable
		}
		delete(f.dirty, i)
	}
}

// Evict drops the abandoned sectors from the cache, so that reads return their durable contents. It returns the ranges
// that have changed.
func (f *File) Evict() []Span {
	changed := f.revert(f.abandoned, f.size)
	f.abandoned = nil
	return changed
}

// revert replaces sectors with earlier contents, and returns the ranges below size in which that changes bytes.
func (f *File) revert(earlier map[int64]*sector, size int64) (changed []Span) {
	previous := int64(-2) // the last sector that changed
	for _, i := range slices.Sorted(maps.Keys(earlier)) {
		was := orZeros(f.sectors[i])
		is := orZeros(earlier[i])
		f.sectors[i] = earlier[i]
		if earlier[i] == nil {
			delete(f.sectors, i)
		}

		from := int64(0)
		to := min(SectorBytes, size-i*SectorBytes)
		for from < to && was[from] == is[from] {
			from++
		}
		for from < to && was[to-1] == is[to-1] {
			to--
		}

		if from >= to {
			continue
		}
		if i != previous+1 {
			changed = append(changed, Span{From: i*SectorBytes + from})
		}
		changed[len(changed)-1].To = i*SectorBytes + to
		previous = i
	}
	return changed
}

// Flip inverts a bit of a byte, in the cache and on the disk.
func (f *File) Flip(at int64, bit int) {
	i := at / SectorBytes
	if f.sectors == nil {
		f.sectors = make(map[int64]*sector)
	}
	for n, copies := range []map[int64]*sector{f.sectors, f.dirty, f.abandoned} {
		if s, has := copies[i]; has || n == 0 {
			flipped := *orZeros(s)
			flipped[at%SectorBytes] ^= 1 << bit
			copies[i] = &flipped
		}
	}
}
