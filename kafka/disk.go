package kafka

import (
	"math"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
)

// disk owns the node's journal, with --data, and knows which of its records are still needed. The records are items, as
// nodes send them to each other: the entries of all nodes, the offsets that clients committed, and promises.
//
// A node publishes, shows and acknowledges its own entry when the record is durable. Nothing waits for the records of
// peers' entries, since the peers have them on their disks. A peer's promise follows the entries that it covers. After
// a restart it says from where on the peer must send its entries again.
//
// A segment of the journal in which less than half is still needed is cleaned: the journal appends the needed records
// again and deletes the segment, while the work continues.
type disk struct {
	journal *journal.Journal[message] // nil: in memory only
	needed  map[uint32]int64          // bytes by segment
	newest  map[fact]record           // an older record of the same fact is not needed
	start   map[string]int64          // by key: entries below it are not needed
	search  bool                      // there may be a segment to clean
	logs    logs                      // the replica's logs, which hold the positions of entries
}

// fact is what a record says that is no entry.
type fact struct {
	typ, key, by string
	seq          int64
}

// record is the place of a record in the journal.
type record struct {
	at   journal.Position
	size int
}

// entry is the entry that a record has.
func (r record) entry(offset int64) entry { return entry{offset: offset, at: r.at, size: r.size} }

// entryOr is like entry, but returns an entry that holds the value itself if there is no journal.
func (r record) entryOr(offset int64, value []byte) entry {
	if r.at == 0 {
		return inMemory(offset, value)
	}
	return r.entry(offset)
}

// saved is what the journal had when the node started.
type saved struct {
	records  int
	logs     logs
	offsets  *offsets
	promises map[string]int64 // by node; of this node, the reservation
	seen     forwarded
}

// openDisk opens the journal of a node and reads it.
func openDisk(n *node.Node, config Config) (*disk, *saved, error) {
	d := &disk{needed: make(map[uint32]int64), newest: make(map[fact]record), start: make(map[string]int64)}
	s := &saved{logs: make(logs), offsets: newOffsets(config.Journal.Dir != ""), promises: make(map[string]int64), seen: make(forwarded)}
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
		d.note(&m, record{at, len(text)})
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
			d.note(&m, r)
		}
		then(r, err)
	})
}

// note notes where a record is. It replaces an older one of the same fact.
func (d *disk) note(m *item, r record) {
	d.needed[r.at.Segment()] += int64(r.size)
	if m.Type == itemEntry {
		return
	}
	f := m.fact()
	if had := d.newest[f]; had.at != 0 {
		d.free(had.at.Segment(), int64(had.size))
	}
	d.newest[f] = r
}

func (m *item) fact() fact {
	f := fact{typ: m.Type, key: m.Key, by: m.By}
	if m.Type == itemForwarded {
		f.seq = m.Seq
	}
	return f
}

// drop notes what a log has dropped.
func (d *disk) drop(key string, gone dropped) {
	d.start[key] = gone.start
	for segment, size := range gone.freed {
		d.free(segment, size)
	}
}

// free notes that records are not needed any more.
func (d *disk) free(segment uint32, size int64) {
	d.needed[segment] -= size
	d.search = true
}

// clean begins to clean a segment if that gains something.
func (d *disk) clean(c *actor.Context[message]) {
	if !d.search {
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
			return d.newest[m.fact()].at == at
		}, func(from, to journal.Position, text []byte) {
			m, r := mustRead(text), record{to, len(text)}
			d.needed[from.Segment()] -= int64(r.size)
			d.needed[to.Segment()] += int64(r.size)
			if m.Type == itemEntry {
				d.logs.of(m.Key).relocate(r.entry(m.Offset))
			} else if f := m.fact(); d.newest[f].at == from {
				d.newest[f] = r
			}
		})
		if begun {
			d.needed[s.Segment] = math.MaxInt64 / 4 // not again before a restart, even if the disk is full
		}
		return
	}
	d.search = false
}

// mustRead reads a record that was read or written before.
func mustRead(text []byte) item {
	m, err := withoutValue(text)
	if err != nil {
		panic("kafka: " + err.Error())
	}
	return m
}
