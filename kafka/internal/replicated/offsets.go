package replicated

import (
	"maps"
	"slices"

	"eddy/kafka/internal/exchange"
)

// offsets holds a node's clock, the end of each log, and the committed offsets. It does no I/O.
//
// The clock is a Lamport clock: the highest offset that the node has assigned or received, over all keys. A node
// therefore sends its own entries in the order of their offsets, and a single offset, called a promise, identifies the
// entries that a peer has.
type offsets struct {
	clock     int64
	end       map[string]int64 // by key, one more than the highest offset
	committed map[string]int64 // by key

	// With a journal, the node reserves offsets in advance by writing an upper limit to the disk, and its promises (see
	// [offsets.promise]) never exceed that reservation. A restarted node continues from the reservation, so it never
	// assigns an offset below one of its earlier promises.
	durable  bool    // the node has a journal
	reserved int64   // the highest reservation in the journal
	unsynced []int64 // offsets of entries that are being written

	// After a start, the node may be missing some of its own entries; see [recovery].
	recovering bool  // a peer may still return such entries
	complete   int64 // none are missing at or below this offset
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

// highest returns the highest offset in any log, or 0.
func (o *offsets) highest() (offset int64) {
	for _, end := range o.end {
		offset = max(offset, end-1)
	}
	return offset
}

// keysAbove returns the sorted keys whose logs have entries above an offset.
func (o *offsets) keysAbove(offset int64) (keys []string) {
	for _, key := range slices.Sorted(maps.Keys(o.end)) {
		if o.end[key] > offset+1 {
			keys = append(keys, key)
		}
	}
	return keys
}

// keyCount returns the number of keys that have a log or a committed offset.
func (o *offsets) keyCount() int {
	count := len(o.end)
	for key := range o.committed {
		if _, found := o.end[key]; !found {
			count++
		}
	}
	return count
}

// digest returns a checksum of the ends of the logs and the committed offsets.
func (o *offsets) digest() int64 {
	var sum uint64
	for key, end := range o.end {
		sum += exchange.Hash("end", key) * uint64(end)
	}
	for key, offset := range o.committed {
		sum += exchange.Hash("committed", key) * uint64(offset+1)
	}
	return int64(sum >> 12) // Every JSON parser represents 52 bits exactly.
}

// advancesCommit reports whether committing offset would advance the committed offset of key.
func (o *offsets) advancesCommit(key string, offset int64) bool {
	last, found := o.committed[key]
	return !found || last < offset
}

// beginWrite records that the entry at offset is being written to the journal.
func (o *offsets) beginWrite(offset int64) { o.unsynced = append(o.unsynced, offset) }

// endWrite records that the journal write of the entry at offset has finished.
func (o *offsets) endWrite(offset int64) {
	o.unsynced = slices.DeleteFunc(o.unsynced, func(other int64) bool { return other == offset })
}

// promise returns the highest offset that this node can promise: it has published its entries up to that offset, and
// will assign no more offsets at or below it.
func (o *offsets) promise() int64 {
	if o.recovering {
		return o.complete
	}

	upTo := o.clock
	if len(o.unsynced) > 0 {
		upTo = min(upTo, o.unsynced[0]-1)
	}
	if o.durable {
		upTo = min(upTo, o.reserved)
	}
	return max(upTo, o.complete)
}

// reserveAhead is the number of offsets beyond the clock that a node reserves in its journal. A restart skips at most
// that many offsets.
const reserveAhead = 1 << 14

// reservation returns the next reservation, and whether it is due. It is due once the clock has used up half of the
// current reservation.
func (o *offsets) reservation() (upTo int64, due bool) {
	return o.clock + reserveAhead, o.durable && o.clock+reserveAhead/2 >= o.reserved
}
