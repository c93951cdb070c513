package journal

import (
	"errors"
	"slices"

	"eddy/actor/node"
)

// Sealed describes a sealed segment, that is, a file of the journal to which no more records are appended.
type Sealed struct {
	Segment uint32
	Bytes   int64
}

// table tracks which segments exist. It is a state machine whose inputs are the length of the active segment and
// requests to drop or snapshot segments, and whose output is one change at a time. Records are appended to the active
// segment until the next one is ready, so no append waits for a change.
//
// Active segments have odd numbers. The even number before an active segment is reserved for a snapshot, which replaces
// all earlier segments.
type table struct {
	limit  int64 // the length at which a segment is sealed
	sealed []Sealed
	active uint32
	next   uint32 // the next active segment once it is ready, and 0 until then

	unwanted []uint32 // segments removed from sealed, which the next change deletes
	busy     bool     // a change is in progress
	later    int64    // after a failure, the length of the active segment at which to retry
	banned   bool     // a failure has left the list on the disk unknown, so no change is made until the node restarts
}

// fill adds the segments that Load has found, and returns the length of the last, which becomes the active one.
func (t *table) fill(segments []uint32, lengths []int64) (size int64) {
	last := len(segments) - 1
	t.active = segments[last]
	for i, n := range segments[:last] {
		t.sealed = append(t.sealed, Sealed{n, lengths[i]})
		if lengths[i] == 0 {
			t.drop(n) // A kill interrupted the deletion before the new list was written.
		}
	}
	return lengths[last]
}

// mayChange reports whether a change may begin. Each replaces the whole list of segments, so two must not overlap.
func (t *table) mayChange() bool { return !t.busy && !t.banned }

// change describes an update of the segment files. Its parts are applied in the order of the fields.
type change struct {
	create   uint32   // the empty segment to create; 0 for none
	snapshot uint32   // the snapshot segment to create; 0 for none
	records  [][]byte // contents of the snapshot
	list     []uint32 // the new list of all segments
	synced   []int64  // the durable length of each of them; 0 for one that the change creates
	drop     []uint32
}

// nextChange returns the next change of the files, unless none is needed or one is in progress. The caller must apply
// it, and then call finishChange. size is the length of the active segment. If rotateSoon is set, that segment is about
// to be sealed regardless of its length, because a snapshot is due.
func (t *table) nextChange(size int64, rotateSoon bool) (change, bool) {
	c := change{drop: t.unwanted}
	if t.next == 0 && (rotateSoon || size >= t.limit/2) {
		// Creating and listing a segment takes several syncs, during which the active one keeps growing. So the work
		// begins at half of the limit, and the segment is normally ready when it is needed. The even number in between
		// is left for a snapshot.
		c.create = t.active + 2
	}

	isEmpty := c.create == 0 && len(c.drop) == 0
	awaitsRetry := size < t.later
	if !t.mayChange() || awaitsRetry || isEmpty {
		return change{}, false
	}

	t.busy = true
	t.unwanted = nil // If the change fails, finishChange puts them back.
	c.list = t.list(c)
	return c, true
}

// snapshot returns the change that replaces all sealed segments with the given records. It requires that a change may
// begin, and that the active segment has no records yet.
func (t *table) snapshot(records [][]byte) change {
	t.busy = true
	// With this number, the snapshot is replayed before the records that are appended while it is being written. The
	// segments that it replaces remain sealed until it is durable.
	c := change{snapshot: t.active - 1, records: records, drop: t.unwanted}
	t.unwanted = nil
	for _, s := range t.sealed {
		c.drop = append(c.drop, s.Segment)
	}
	c.list = t.list(c)
	return c
}

// list returns the segments that exist after a change, in the order of their replay.
func (t *table) list(c change) (all []uint32) {
	for _, s := range t.sealed {
		if !slices.Contains(c.drop, s.Segment) {
			all = append(all, s.Segment)
		}
	}
	for _, n := range []uint32{c.snapshot, t.active, t.next, c.create} {
		if n != 0 {
			all = append(all, n)
		}
	}
	return all
}

// lengths returns the length of each segment in a list from the method list. size is the length of the active segment.
func (t *table) lengths(list []uint32, size int64) []int64 {
	known := map[uint32]int64{t.active: size}
	for _, s := range t.sealed {
		known[s.Segment] = s.Bytes
	}

	lengths := make([]int64, len(list))
	for i, n := range list {
		lengths[i] = known[n]
	}
	return lengths
}

// finishChange handles the result of a change. bytes is the length of the snapshot, and size is the length of the
// active segment.
func (t *table) finishChange(c change, bytes, size int64, err error) {
	t.busy = false
	t.later = 0
	if err != nil {
		// An immediate retry would probably find the disk still full. If the active segment grows, there may be space
		// again.
		t.later = size + t.limit/4
		t.banned = !errors.Is(err, node.ErrDiskFull)

		// The segments that a failed snapshot was to replace are still sealed, and their records are still needed.
		for _, n := range c.drop {
			if !t.isSealed(n) {
				t.unwanted = append(t.unwanted, n)
			}
		}
		return
	}

	if c.create != 0 {
		t.next = c.create
	}
	t.sealed = slices.DeleteFunc(t.sealed, func(s Sealed) bool { return slices.Contains(c.drop, s.Segment) })
	if c.snapshot != 0 { // The snapshot precedes any segment that is still sealed.
		t.sealed = slices.Insert(t.sealed, 0, Sealed{c.snapshot, bytes})
	}
}

// rotate seals the active segment and makes the next one active. It returns false if the next one is not ready.
func (t *table) rotate(size int64) bool {
	if t.next == 0 {
		return false
	}

	t.sealed = append(t.sealed, Sealed{t.active, size})
	t.active = t.next
	t.next = 0
	return true
}

// drop schedules a sealed segment for deletion in the next change.
func (t *table) drop(segment uint32) {
	if t.isSealed(segment) { // It leaves sealed immediately, so that it is not cleaned or dropped twice.
		t.sealed = slices.DeleteFunc(t.sealed, func(s Sealed) bool { return s.Segment == segment })
		t.unwanted = append(t.unwanted, segment)
	}
}

func (t *table) isSealed(segment uint32) bool {
	_, found := t.find(segment)
	return found
}

// find returns a sealed segment.
func (t *table) find(segment uint32) (s Sealed, found bool) {
	i := slices.IndexFunc(t.sealed, func(s Sealed) bool { return s.Segment == segment })
	if i < 0 {
		return s, false
	}
	return t.sealed[i], true
}

// size returns the length of all segments.
func (t *table) size(active int64) int64 {
	for _, s := range t.sealed {
		active += s.Bytes
	}
	return active
}
