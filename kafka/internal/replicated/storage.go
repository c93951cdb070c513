package replicated

import (
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/internal/nodekit/nodestate"
	"eddy/internal/servicekit/durable"
	"eddy/kafka/internal/exchange"
	"eddy/kafka/internal/history"
	"eddy/kafka/internal/mailbox"
)

// The formats of the journal's records. Format 2 adds the history and the stamps. A journal in format 1 opens with an
// empty history, which conflicts with no other; see sample.go.
const (
	oldestFormat  = 1
	currentFormat = 2
)

// Storage is a node's journal, if it has one, and the state that was restored from it. A service opens it before it
// spawns the broker, so that an unusable journal fails init.
type Storage struct {
	config   Config
	disk     *disk
	restored *restoredState
}

// restoredState is the state that was restored from the journal when the node started.
type restoredState struct {
	logs     logs
	offsets  *offsets
	promises promiseRecords
	seen     forwardedSeqs // sequence numbers of the forwarded messages that were appended
}

// NewStorage returns the storage of a node that has stored nothing.
func NewStorage(config Config) *Storage {
	s := &restoredState{
		logs:     make(logs),
		offsets:  newOffsets(config.Journal.Dir != ""),
		promises: make(promiseRecords),
		seen:     make(forwardedSeqs),
	}
	d := &disk{
		writer:    durable.NewWriter[mailbox.Message](nil, nil),
		liveBytes: make(map[uint32]int64),
		newest:    make(map[recordID]stateRecord),
		start:     make(map[string]int64),
		logs:      s.logs,
	}
	return &Storage{config, d, s}
}

// Open opens the journal of a node and reads it, if the configuration names a directory.
func Open(n *node.Node, config Config) (*Storage, error) {
	storage := NewStorage(config)
	if config.Journal.Dir == "" {
		return storage, nil
	}

	o := config.Journal
	o.Holds = "kafka --strategy " + string(config.Strategy)
	o.Format = currentFormat
	o.OldestFormat = oldestFormat

	d := storage.disk
	if config.Strategy != Local {
		d.history = make(history.History)
	}
	d.loadedWrites = make(map[int64]int64)
	var err error
	nodestate.Of(n).RetriesReads = true // See [replica.finishRead].
	d.journal, err = journal.Load[mailbox.Message](n, o, func(at journal.Position, text []byte) error {
		m, err := decodeItemHeader(text)
		if err != nil {
			return err
		}

		r := recordOf(at, text)
		d.track(&m, r)
		storage.restored.apply(d, &m, r)

		if m.Writer != 0 {
			d.loadedWrites[m.Writer] = max(d.loadedWrites[m.Writer], m.Stamp().Writes)
		}
		if m.Type == itemHistory && m.Offset > d.historyVersion {
			return d.restoreHistory(text)
		}
		return nil
	})

	d.history.ObserveAll(d.loadedWrites)

	d.writer = durable.NewWriter[mailbox.Message](d.journal, timerRetrySave{})
	d.journal.OnWrite(d.clean)
	return storage, err
}

// restoreHistory replaces the history by the one in a record.
func (d *disk) restoreHistory(text []byte) error {
	m, err := exchange.DecodeItem(text)
	if err != nil {
		return err
	}
	d.history = make(history.History)
	d.historyVersion = m.Offset
	return d.history.Decode(m.Value)
}

// Empty reports whether the storage holds no promise, and so no evidence that the node has run before.
func (s *Storage) Empty() bool { return len(s.restored.promises) == 0 }

// apply applies one journal record to the restored state.
func (s *restoredState) apply(d *disk, m *item, r record) {
	switch m.Type {
	case itemEntry:
		old := s.logs.getOrCreate(m.Key).Relocate(r.entry(m.Offset))
		if old.InJournal() {
			d.free(old.At.Segment(), int64(old.Size))
		}
		s.offsets.clock = max(s.offsets.clock, m.Offset)
		s.offsets.extend(m.Key, m.Offset)
		s.seen.add(m)
	case itemStart:
		gone := s.logs.getOrCreate(m.Key).Drop(m.Offset, 0)
		d.drop(m.Key, gone)
		s.offsets.extend(m.Key, m.Offset-1)
	case itemCommit:
		s.offsets.committed[m.Key] = max(s.offsets.committed[m.Key], m.Offset)
	case itemPromise:
		s.promises.add(m)
		s.offsets.clock = max(s.offsets.clock, m.Offset)
	case itemForwarded:
		s.seen.add(m)
	}
}
