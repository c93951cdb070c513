package crashmodel

import (
	"maps"
	"math/rand/v2"
	"slices"
)

// survivalPattern is the pattern in which the unsynced changes of a file, or those of all names, survive. Drawing a
// pattern first makes the extreme outcomes likely however many changes there are.
type survivalPattern int

const (
	keepAll survivalPattern = iota
	keepNone
	keepPrefix
	keepSome // one change is lost, and each of the others survives independently
)

func drawPattern(rng *rand.Rand) survivalPattern {
	patterns := [...]survivalPattern{
		keepAll, keepNone, keepNone, keepPrefix, keepPrefix, keepPrefix, keepSome, keepSome, keepSome,
	}
	return patterns[rng.IntN(len(patterns))]
}

// survivors returns a function that reports whether the i-th of n changes survives.
func (f survivalPattern) survivors(rng *rand.Rand, n int) func(i int) bool {
	prefix := rng.IntN(n + 1)
	victim := rng.IntN(max(n, 1))

	return func(i int) bool {
		switch f {
		case keepPrefix:
			return i < prefix
		case keepSome:
			return i != victim && rng.IntN(2) == 0
		}
		return f == keepAll
	}
}

// PowerCut discards a random part of the changes that are not durable, as the disk's model allows, and stores the
// losses in d.Lost. The rest becomes durable. It draws no random numbers if everything is durable.
func (d *Disk) PowerCut(rng *rand.Rand) {
	d.Lost = d.cutNames(rng)
	for at, f := range d.All() {
		if !f.Unsynced() {
			continue
		}

		loss := Loss{Path: at, File: f, SizeBefore: f.size}
		loss.Reverted = f.cut(rng)
		loss.SizeAfter = f.size
		if loss.SizeAfter != loss.SizeBefore || len(loss.Reverted) > 0 {
			d.Lost = append(d.Lost, loss)
		}
	}
}

// cutNames applies a power cut to the pending changes of names, and returns those that it has undone.
func (d *Disk) cutNames(rng *rand.Rand) (lost []Loss) {
	d.pending = slices.DeleteFunc(d.pending, func(c *change) bool { return c.durable })
	if len(d.pending) == 0 {
		return nil
	}

	pattern := drawPattern(rng)
	if pattern == keepSome && d.Model == Ext4 {
		pattern = keepPrefix
	}
	survives := pattern.survivors(rng, len(d.pending))

	var undone []*change
	for i, c := range d.pending {
		if survives(i) && !slices.ContainsFunc(c.needs, func(earlier *change) bool { return !earlier.durable }) {
			c.commit()
			continue
		}
		undone = append(undone, c)
		lost = append(lost, c.loss())
	}

	for _, c := range slices.Backward(undone) {
		for _, e := range c.edits {
			e.in.set(e.name, e.before)
		}
		c.flushes = nil
	}
	d.commitAll()
	return lost
}

// cut applies a power cut to the contents of a file, and returns the ranges that it has reverted.
func (f *File) cut(rng *rand.Rand) (reverted []Span) {
	pattern := drawPattern(rng)
	lost := maps.Clone(f.abandoned)
	size := f.syncedSize
	if pattern == keepNone {
		lost = merged(lost, f.dirty)
	} else {
		f.syncTruncation()
		size = f.drawSize(rng, pattern)
		lost = merged(lost, f.drawSectors(rng, pattern, size))
	}

	reverted = f.revert(lost, size)
	f.dirty = nil
	f.abandoned = nil

	f.Truncate(size)
	f.markSizeSynced()
	f.dirty = nil // the truncation is durable too
	return reverted
}

func merged(a, b map[int64]*sector) map[int64]*sector {
	if a == nil {
		return b
	}
	maps.Copy(a, b)
	return a
}

// drawSize returns a length between the durable one and the current one.
func (f *File) drawSize(rng *rand.Rand, pattern survivalPattern) int64 {
	switch {
	case pattern == keepAll, pattern == keepSome && rng.IntN(4) > 0:
		return f.size
	case rng.IntN(4) == 0:
		return f.syncedSize
	}

	size := f.syncedSize + rng.Int64N(f.size-f.syncedSize+1)
	for _, s := range f.extensions {
		if s.From < size && size < min(s.To, f.size) {
			return s.From
		}
	}
	if f.disk.Model == Ext4 {
		return f.writtenBack(size)
	}
	return size
}

// drawSectors returns the durable contents of the dirty sectors that do not survive if the file keeps the given size.
func (f *File) drawSectors(rng *rand.Rand, pattern survivalPattern, size int64) map[int64]*sector {
	indexes := slices.Sorted(maps.Keys(f.dirty))
	if size > f.syncedSize && (pattern != keepSome || f.disk.Model == Ext4) {
		// The appended data reached the disk before the length did.
		indexes = slices.DeleteFunc(indexes, Span{f.syncedSize, f.size}.overlaps)
	}

	if rng.IntN(2) == 0 { // A disk need not write sectors in ascending order.
		slices.Reverse(indexes)
	}

	lost := make(map[int64]*sector)
	survives := pattern.survivors(rng, len(indexes))
	for n, i := range indexes {
		if !survives(n) {
			lost[i] = f.dirty[i]
		}
	}
	return lost
}
