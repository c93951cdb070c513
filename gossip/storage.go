package gossip

import (
	"maps"
	"time"

	"eddy/actor"
	"eddy/actor/node/journal"
	"eddy/actor/node/wire"
	"eddy/gossip/internal/relay"
	"eddy/gossip/set"
)

// storage keeps a relayer's set in the journal, together with how much of it each peer has. Without --data it stores
// nothing, and calls all callbacks immediately.
//
// A peer's position is an index into this node's log, so a restarted node must rebuild the log in the same order.
type storage struct {
	c       *actor.Context[message]
	journal *journal.Journal[message] // nil without --data
	set     *set.Set
	diskID  int64      // identifies this node's disk; stored in the journal, and 0 without one
	unsaved []wire.Raw // values from peers that could not be written; the next record includes them

	positions   map[string]relay.Position // how much of the log each peer has; persisted by timerSavePositions
	savePending bool                      // timerSavePositions is set
	// frozen is set once a write has failed. The journal then has later values in a different order than the log, so
	// positions must not advance until the next restart.
	frozen bool
}

// positionsEvery is the minimum time between journal writes that record how much of the log each peer has.
const positionsEvery = time.Second

// openStorage returns the storage of a relayer, and loads the saved records into values, which must be empty. It
// initializes the journal if the journal is new.
func openStorage(c *actor.Context[message], saved savedState, values *set.Set) *storage {
	s := &storage{c: c, journal: saved.journal, set: values}
	if s.journal == nil {
		return s
	}
	s.positions = make(map[string]relay.Position)
	for _, r := range saved.records {
		s.diskID = max(s.diskID, r.DiskID)
		maps.Copy(s.positions, r.Positions)
	}
	s.restore(saved.records)
	for peer, p := range s.positions {
		s.positions[peer] = relay.Position{DiskID: p.DiskID, UpTo: min(p.UpTo, values.Len())}
	}
	if s.diskID == 0 {
		s.diskID = 1 + c.Rand().Int64N(relay.MaxDiskID)
		// If this write fails, the next start treats the disk as a new one, which is safe.
		s.journal.Append(c, record{DiskID: s.diskID}.encode(), func(error) {})
	}
	s.journal.SnapshotBy(s.snapshot)
	return s
}

// restore rebuilds the log in its original order. Values from peers have their position in their record. Values from
// clients fill the positions in between, in the order of their records.
func (s *storage) restore(records []record) {
	var fromClients []wire.Raw // client values that have not been added to the set yet
	learn := func(values []wire.Raw) {
		for _, value := range values {
			v, _ := set.ValueOf(value) // cannot fail: the value was validated before it was written
			s.set.Learn(v, set.Origin{Link: set.FromClient})
		}
	}
	for _, r := range records {
		if r.At == 0 {
			fromClients = append(fromClients, r.Values...)
			continue
		}
		for len(fromClients) > 0 && s.set.Len() < r.At-1 {
			learn(fromClients[:1])
			fromClients = fromClients[1:]
		}
		learn(r.Values)
	}
	learn(fromClients)
}

func (s *storage) snapshot() [][]byte {
	records := [][]byte{record{DiskID: s.diskID, Positions: s.positions}.encode()}
	var r record
	bytes := 0
	for i := range s.set.Len() {
		value := s.set.At(i)
		r.Values = append(r.Values, value)
		if bytes += len(value); bytes > snapshotBytes || i == s.set.Len()-1 {
			records = append(records, r.encode())
			r.Values, bytes = nil, 0
		}
	}
	return records
}

// saveFromClient writes a value that is not in the set yet, and calls done when it is durable.
func (s *storage) saveFromClient(value wire.Raw, done func(error)) {
	s.journal.AppendBy(s.c, record{Values: []wire.Raw{value}}.encode, done)
}

// saveReceived writes values received from a peer to the journal, starting at log index first. It calls done when they
// and all earlier values are durable.
func (s *storage) saveReceived(first int, done func(error)) {
	if s.journal == nil {
		done(nil)
		return
	}
	r := record{Values: s.unsaved, At: first + 1}
	s.unsaved = nil
	for i := first; i < s.set.Len(); i++ {
		r.Values = append(r.Values, s.set.At(i))
	}
	if len(r.Values) == 0 {
		s.journal.After(done)
		return
	}
	s.journal.Append(s.c, r.encode(), func(err error) {
		if err != nil {
			s.unsaved = append(s.unsaved, r.Values...)
			s.freeze(first)
		}
		done(err)
	})
}

// freeze caps every peer's position at upTo, because the journal matches the order of the log only up to that index.
func (s *storage) freeze(upTo int) {
	s.frozen = true
	for peer, p := range s.positions {
		s.positions[peer] = relay.Position{DiskID: p.DiskID, UpTo: min(p.UpTo, upTo)}
	}
}

// position returns how much of the log a peer is known to have.
func (s *storage) position(peer string) relay.Position { return s.positions[peer] }

// setPosition records how much of the log a peer has. The positions of all peers are written to the journal later, in
// one record.
func (s *storage) setPosition(peer string, p relay.Position) {
	if s.frozen {
		return
	}
	s.positions[peer] = p
	if !s.savePending {
		s.savePending = true
		s.c.After(positionsEvery, timerSavePositions{})
	}
}

func (s *storage) savePositions() {
	s.savePending = false
	s.journal.Append(s.c, record{Positions: s.positions}.encode(), func(error) {})
}
