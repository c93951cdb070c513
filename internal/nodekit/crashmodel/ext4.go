package crashmodel

import "slices"

// blockBytes is the size of the blocks in which ext4 allocates space and writes data back.
const blockBytes = 4096

// writtenBack returns the greatest length up to size that ext4 may have recorded for a file that has grown: the end of
// a block, the end of a write, or the durable length.
func (f *File) writtenBack(size int64) int64 {
	length := max(f.syncedSize, size/blockBytes*blockBytes)
	if after, _ := slices.BinarySearch(f.appends, size+1); after > 0 {
		length = max(length, f.appends[after-1])
	}
	for _, s := range f.extensions {
		if s.To <= size {
			length = max(length, s.To)
		}
	}
	return length
}

// commitJournal makes the changes of names durable that a sync of f commits on ext4. The journal is committed in order,
// up to the last change of the file's own metadata. A sync that must first record a new length or a new block therefore
// commits all names, and a sync of a file without such changes commits none.
func (f *File) commitJournal() {
	d := f.disk
	if len(d.pending) == 0 {
		return
	}
	if f.size != f.syncedSize || f.shortest != f.syncedSize || f.allocates() {
		d.commitAll()
		return
	}
	concernsFile := func(e edit) bool { return e.in == f || e.before == f || e.after == f }
	for i, c := range slices.Backward(d.pending) {
		if slices.ContainsFunc(c.edits, concernsFile) {
			d.commitFirst(i + 1)
			return
		}
	}
}

// allocates reports whether the file has unsynced data in a block that was a hole at the last sync.
func (f *File) allocates() bool {
	const perBlock = blockBytes / SectorBytes
	for i := range f.dirty {
		hole := true
		for j := i / perBlock * perBlock; j < (i/perBlock+1)*perBlock; j++ {
			durable, dirty := f.dirty[j]
			hole = hole && durable == nil && (dirty || f.sectors[j] == nil)
		}
		if hole {
			return true
		}
	}
	return false
}

// commitFirst makes the oldest n pending changes of names durable.
func (d *Disk) commitFirst(n int) {
	if n == len(d.pending) {
		d.commitAll()
		return
	}
	for _, c := range d.pending[:n] {
		c.commit()
	}
	d.pending = slices.Delete(d.pending, 0, n)
}
