package kafka

import (
	"maps"
	"slices"
)

// offsets owns what this node knows of offsets: its clock, where each log ends, and what is committed. It is a state
// machine without I/O.
//
// The clock is a Lamport clock: the highest offset that the node has assigned or received, over all keys. So a node
// sends its own entries in the order of their offsets, and a single number, a promise, says which of them a peer has.
type offsets struct {
	clock     int64
	end       map[string]int64 // by key: above the offset of every entry
	committed map[string]int64 // by key

	// With a journal, the clock stays at or below a reservation. A restarted node continues there, so that it assigns no
	// offset below a promise that it made before.
	durable  bool
	reserved int64
	unsynced []int64 // assigned, and on their way to the disk
}

func newOffsets(durable bool) *offsets {
	return &offsets{durable: durable, end: make(map[string]int64), committed: make(map[string]int64)}
}

// observe advances the clock to an offset or a clock that a peer has sent.
func (o *offsets) observe(offset int64) { o.clock = max(o.clock, offset) }

// extend records that a log has an entry at an offset.
func (o *offsets) extend(key string, offset int64) {
	o.end[key] = max(o.end[key], offset+1)
}

// after returns the keys, sorted, whose logs have entries above an offset.
func (o *offsets) keysAbove(offset int64) (keys []string) {
	for _, key := range slices.Sorted(maps.Keys(o.end)) {
		if o.end[key] > offset+1 {
			keys = append(keys, key)
		}
	}
	return keys
}

// grows reports whether a commit is above the last one.
func (o *offsets) grows(key string, offset int64) bool {
	last, found := o.committed[key]
	return !found || last < offset
}

// saving notes that the entry at an offset goes to the disk, and saved that it is there.
func (o *offsets) saving(offset int64) { o.unsynced = append(o.unsynced, offset) }

func (o *offsets) saved(offset int64) {
	o.unsynced = slices.DeleteFunc(o.unsynced, func(other int64) bool { return other == offset })
}

// promise is what this node can promise its peers: it has published its entries up to there, and assigns no offset at
// or below it any more.
func (o *offsets) promise() int64 {
	upTo := o.clock
	if len(o.unsynced) > 0 {
		upTo = min(upTo, o.unsynced[0]-1)
	}
	if o.durable {
		upTo = min(upTo, o.reserved)
	}
	return upTo
}

// reserveAhead is how far a reservation is ahead of the clock, in offsets. A restart skips at most as many.
const reserveAhead = 1 << 14

// reservation returns the next reservation, if it is time to make one: the clock has come half way to the last.
func (o *offsets) reservation() (upTo int64, due bool) {
	return o.clock + reserveAhead, o.durable && o.clock+reserveAhead/2 >= o.reserved
}
