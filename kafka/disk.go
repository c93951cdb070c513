package kafka

import (
	"math"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
)

// disk owns the node's journal, with --data, and tracks which of its records are still needed. The records are items in
// the form that nodes send each other: the entries of all nodes, committed offsets, and promises.
//
// A node publishes, returns and acknowledges one of its own entries only when the record is durable. Nothing waits for
// the records of a peer's entries, because the peer has them on its disk. A peer's promise is written after the entries
// that it covers, so after a restart it determines the offset from which the peer must resend its entries.
//
// When less than half of a segment is still needed, it is cleaned in the background: the journal appends the needed
// records again and deletes the segment.
type disk struct {
	journal  *journal.Journal[message] // nil without --data
	needed   map[uint32]int64          // the bytes that are still needed, by segment
	newest   map[subject]record        // the newest record about each subject
	start    map[string]int64          // by key, the offset below which entries are not needed
	mayClean bool                      // there may be a segment to clean
	logs     logs                      // the replica's logs, which hold the positions of entries
}

// subject identifies what a record other than an entry is about. Only the newest record about a subject is needed.
type subject struct {
	typ, key, by string
	seq          int64
}

// record locates a record in the journal.
type record struct {
	at   journal.Position
	size int
}

// entry returns an entry that refers to the record.
func (r record) entry(offset int64) entry { return entry{offset: offset, at: r.at, size: r.size} }

// entryOr is like entry, but returns an entry that holds the value itself if there is no journal.
func (r record) entryOr(offset int64, value []byte) entry {
	if r.at == 0 {
		return inMemory(offset, value)
	}
	return r.entry(offset)
}

// saved is the state that was restored from the journal when the node started.
type saved struct {
	records  int
	logs     logs
	offsets  *offsets
	promises map[string]int64 // by peer; the key "" holds this node's reservation
	seen     forwarded
}

// openDisk opens the journal of a node and reads it.
func openDisk(n *node.Node, config Config) (*disk, *saved, error) {
	d := &disk{needed: make(map[uint32]int64), newest: make(map[subject]record), start: make(map[string]int64)}
	s := &saved{
		logs: make(logs), offsets: newOffsets(config.Journal.Dir != ""),
		promises: make(map[string]int64), seen: make(forwarded),
	}
	d.logs = s.logs
	if config.Journal.Dir == "" {
		return d, s, nil
	}
	o := config.Journal
	o.Holds, o.Format = "kafka --strategy "+string(config.Strategy), 1
	var err error
	d.journal, err = journal.Load[message](n, o, func(at journal.Position, text []byte) error {
		m, err := withoutValue(text)
		if err != nil {
			return err
		}
		s.records++
		d.track(&m, record{at, len(text)})
		s.add(d, &m, record{at, len(text)})
		return nil
	})
	d.journal.OnWrite(d.clean)
	return d, s, err
}

func (s *saved) add(d *disk, m *item, r record) {
	switch m.Type {
	case itemEntry:
		if had := s.logs.of(m.Key).relocate(r.entry(m.Offset)); had.at != 0 {
			d.free(had.at.Segment(), int64(had.size))
		}
		s.offsets.clock = max(s.offsets.clock, m.Offset)
		s.offsets.extend(m.Key, m.Offset)
		s.seen.add(m)
	case itemStart:
		d.drop(m.Key, s.logs.of(m.Key).drop(m.Offset, 0))
		s.offsets.extend(m.Key, m.Offset-1)
	case itemCommit:
		s.offsets.committed[m.Key] = max(s.offsets.committed[m.Key], m.Offset)
	case itemPromise:
		s.promises[m.By] = max(s.promises[m.By], m.Offset)
		s.offsets.clock = max(s.offsets.clock, m.Offset)
	case itemForwarded:
		s.seen.add(m)
	}
}

func (d *disk) save(c *actor.Context[message], m item, then func(r record, err error)) {
	if d.journal == nil {
		then(record{}, nil)
		return
	}
	text := m.encode()
	m.Value = nil
	d.journal.AppendAt(c, text, func(at journal.Position, err error) {
		r := record{at, len(text)}
		if err == nil {
			d.track(&m, r)
		}
		then(r, err)
	})
}

// track records the position of a record, which may supersede an older one.
func (d *disk) track(m *item, r record) {
	d.needed[r.at.Segment()] += int64(r.size)
	if m.Type == itemEntry {
		return
	}
	f := m.subject()
	if had := d.newest[f]; had.at != 0 {
		d.free(had.at.Segment(), int64(had.size))
	}
	d.newest[f] = r
}

func (m *item) subject() subject {
	f := subject{typ: m.Type, key: m.Key, by: m.By}
	if m.Type == itemForwarded {
		f.seq = m.Seq
	}
	return f
}

// drop records which entries a log has dropped.
func (d *disk) drop(key string, gone dropped) {
	d.start[key] = gone.start
	for segment, size := range gone.freed {
		d.free(segment, size)
	}
}

// free records that some bytes of a segment are no longer needed.
func (d *disk) free(segment uint32, size int64) {
	d.needed[segment] -= size
	d.mayClean = true
}

// clean starts cleaning a segment, if that is worthwhile for any.
func (d *disk) clean(c *actor.Context[message]) {
	if !d.mayClean {
		return
	}
	for _, s := range d.journal.Sealed() {
		if 2*d.needed[s.Segment] > s.Bytes {
			continue
		}
		begun := d.journal.Clean(c, s.Segment, func(at journal.Position, text []byte) bool {
			m := mustRead(text)
			if m.Type == itemEntry {
				return m.Offset >= d.start[m.Key]
			}
			return d.newest[m.subject()].at == at
		}, func(from, to journal.Position, text []byte) {
			m, r := mustRead(text), record{to, len(text)}
			d.needed[from.Segment()] -= int64(r.size)
			d.needed[to.Segment()] += int64(r.size)
			if m.Type == itemEntry {
				d.logs.of(m.Key).relocate(r.entry(m.Offset))
			} else if f := m.subject(); d.newest[f].at == from {
				d.newest[f] = r
			}
		})
		if begun {
			d.needed[s.Segment] = math.MaxInt64 / 4 // do not retry before a restart, even if the disk is full
		}
		return
	}
	d.mayClean = false
}

// mustRead decodes a record that has been read or written successfully before.
func mustRead(text []byte) item {
	m, err := withoutValue(text)
	if err != nil {
		panic("kafka: " + err.Error())
	}
	return m
}
