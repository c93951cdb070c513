package replicated

import (
	"math"

	"eddy/actor/node/journal"
	"eddy/internal/servicekit/durable"
	"eddy/kafka/internal/history"
	"eddy/kafka/internal/mailbox"
	"eddy/kafka/internal/msglog"
)

// disk owns the node's journal, which exists only with --data, and tracks which of its records are still needed. The
// records are items in the form that nodes send each other: the entries of all nodes, committed offsets, and promises.
//
// A node publishes, returns and acknowledges one of its own entries only when the record is durable. Nothing waits for
// the records of a peer's entries, because the peer has them on its disk; see [saver].
//
// When less than half of a segment is still needed, it is cleaned in the background: the journal appends the needed
// records again and deletes the segment.
type disk struct {
	journal   *journal.Journal[mailbox.Message] // nil without --data
	writer    *durable.Writer[mailbox.Message]
	liveBytes map[uint32]int64         // number of bytes still needed, by segment
	newest    map[recordID]stateRecord // the record with the highest offset for each ID
	start     map[string]int64         // by key, the offset below which entries have been dropped
	mayClean  bool                     // there may be a segment to clean
	logs      logs                     // the replica's logs, which hold the positions of entries

	// The history is restored from its last record and the stamps of entries and commits. Cleaning discards stamps, so
	// the history is written first.
	history        history.History // nil without a journal, and with the strategy local
	loadedWrites   map[int64]int64 // by incarnation, the highest stamp that the journal had at the start
	historyVersion int64           // the Offset of the last itemHistory
	historyCovers  uint32          // the journal's history includes the stamps of the segments below this one
	cleaningWaits  bool            // the history is being written for that purpose
}

// recordID identifies the state that a non-entry record sets, such as the committed offset of one key. Of the
// records with one ID, only the one with the highest offset is needed.
type recordID struct {
	typ, key, by string
	seq          int64
}

// record locates a record in the journal.
type record struct {
	at   journal.Position
	size int
	sum  byte
}

// stateRecord locates a record that is not an entry, and holds its offset.
type stateRecord struct {
	record
	offset int64
}

// recordOf describes a record with the given position and text.
//
// The journal's own checksums cover whole batches, which are verified at a start and during cleaning. A poll reads
// single records, so each is verified against a checksum that is kept in memory. It is the sum of the
// bytes, which changes whenever a single byte does, and misses one in 256 larger faults.
func recordOf(at journal.Position, text []byte) record {
	r := record{at: at, size: len(text)}
	for _, b := range text {
		r.sum += b
	}
	return r
}

// entry returns an entry that refers to the record.
func (r record) entry(offset int64) msglog.Entry {
	return msglog.Entry{Offset: offset, At: r.at, Size: r.size, Sum: r.sum}
}

// entryOr is like entry, but returns an entry that holds the value itself if there is no journal.
func (r record) entryOr(offset int64, value []byte) msglog.Entry {
	if r.at == 0 {
		return msglog.MemoryEntry(offset, value)
	}
	return r.entry(offset)
}

// save appends m to the journal and calls done when the write completes. Without a journal, it calls done immediately.
func (d *disk) save(c *mailbox.Context, m item, done func(r record, err error)) {
	if d.journal == nil {
		done(record{}, nil)
		return
	}

	text := m.Encode()
	m.Value = nil
	d.writer.Append(c, text, func(at journal.Position, err error) {
		r := recordOf(at, text)
		if err == nil {
			d.track(&m, r)
		}
		done(r, err)
	})
}

// saveAll is like save for several items, and has one result for all; see [durable.Writer.AppendAll].
func (d *disk) saveAll(c *mailbox.Context, items []item, done func(error)) {
	if d.journal == nil {
		done(nil)
		return
	}

	texts := make([][]byte, len(items))
	for i := range items {
		texts[i] = items[i].Encode()
	}
	d.writer.AppendAll(c, texts, func(i int, at journal.Position) { d.track(&items[i], recordOf(at, texts[i])) }, done)
}

// saveLater writes an item that no client waits for, after all earlier such items. Failed writes are retried. The
// function stored, which may be nil, is called once the item is durable. Without a journal, saveLater does nothing.
func (d *disk) saveLater(c *mailbox.Context, m item, stored func()) {
	if d.journal == nil {
		return
	}

	text := m.Encode()
	m.Value = nil
	d.writer.Background(c, text, func(at journal.Position, err error) {
		if err != nil {
			return
		}

		r := recordOf(at, text)
		d.track(&m, r)
		if m.Type == itemEntry {
			d.logs.getOrCreate(m.Key).Relocate(r.entry(m.Offset))
		}
		if stored != nil {
			stored()
		}
	})
}

// saveHistory is like saveLater for the current history.
func (d *disk) saveHistory(c *mailbox.Context, stored func()) {
	d.historyVersion++
	d.saveLater(c, item{Type: itemHistory, Offset: d.historyVersion, Value: d.history.Encode()}, stored)
}

// track records the position of a record, which may supersede an older one.
func (d *disk) track(m *item, r record) {
	d.liveBytes[r.at.Segment()] += int64(r.size)
	if m.Type == itemEntry {
		return
	}

	id := recordIDOf(m)
	unneeded := r
	if old := d.newest[id]; m.Offset >= old.offset {
		unneeded = old.record
		d.newest[id] = stateRecord{r, m.Offset}
	}
	if unneeded.at != 0 {
		d.free(unneeded.at.Segment(), int64(unneeded.size))
	}
}

// recordIDOf returns the ID under which a later record supersedes m.
func recordIDOf(m *item) recordID {
	id := recordID{typ: m.Type, key: m.Key, by: m.By}
	if m.Type == itemForwarded {
		id.seq = m.Seq
	}
	return id
}

// drop records that the journal no longer needs the entries that were dropped from the log of key.
func (d *disk) drop(key string, gone msglog.Dropped) {
	d.start[key] = gone.Start
	for segment, size := range gone.Freed {
		d.free(segment, size)
	}
}

// free records that some bytes of a segment are no longer needed.
func (d *disk) free(segment uint32, size int64) {
	d.liveBytes[segment] -= size
	d.mayClean = true
}

// clean starts cleaning the first sealed segment of which at most half is still needed.
func (d *disk) clean(c *mailbox.Context) {
	if !d.mayClean || d.cleaningWaits || d.writer.Err() != nil {
		return
	}

	sealed := d.journal.Sealed()
	for _, s := range sealed {
		if 2*d.liveBytes[s.Segment] > s.Bytes {
			continue
		}

		if d.history != nil && s.Segment >= d.historyCovers {
			covers := sealed[len(sealed)-1].Segment + 1
			d.cleaningWaits = true
			d.saveHistory(c, func() {
				d.historyCovers = covers
				d.cleaningWaits = false
			})
			return
		}

		started := d.journal.Clean(c, s.Segment, d.isNeeded, d.trackMove)
		if started {
			d.liveBytes[s.Segment] = math.MaxInt64 / 4 // do not retry before a restart, even if the disk is full
		}
		return
	}
	d.mayClean = false
}

// isNeeded reports whether cleaning must keep a record.
func (d *disk) isNeeded(at journal.Position, text []byte) bool {
	m := mustDecodeHeader(text)
	if m.Type == itemEntry {
		// After a restart, the log would have a gap if its start were not durable.
		return m.Offset >= d.newest[recordID{typ: itemStart, key: m.Key}].offset
	}
	return d.newest[recordIDOf(&m)].at == at
}

// trackMove records the new position of a record that cleaning has kept.
func (d *disk) trackMove(from, to journal.Position, text []byte) {
	m := mustDecodeHeader(text)
	r := recordOf(to, text)
	d.liveBytes[from.Segment()] -= int64(r.size)
	d.liveBytes[to.Segment()] += int64(r.size)

	if m.Type == itemEntry {
		d.logs.getOrCreate(m.Key).Relocate(r.entry(m.Offset))
	} else if id := recordIDOf(&m); d.newest[id].at == from {
		d.newest[id] = stateRecord{r, m.Offset}
	}
}

// mustDecodeHeader decodes a record that has been read or written successfully before.
func mustDecodeHeader(text []byte) item {
	m, err := decodeItemHeader(text)
	if err != nil {
		panic("kafka: " + err.Error())
	}
	return m
}
