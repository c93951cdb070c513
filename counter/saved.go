package counter

import (
	"encoding/json"
	"fmt"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
)

// saved tracks the adds that this node has accepted, and keeps them in the journal. Without --data there is no journal,
// and an add counts as durable immediately.
//
// A record holds the name of a shard and an amount that was added to it. Records are therefore independent: their order
// does not matter, and a failed write does not affect later records.
type saved[M any] struct {
	journal  *journal.Journal[M]
	name     string // the shard's name; empty if the journal has no records
	durable  shard  // total of the adds that are durable
	inFlight shard  // total of the adds that are being written to the journal
}

// openSaved opens the journal of a node's service.
func openSaved[M any](n *node.Node, config Config) (*saved[M], error) {
	o := config.Journal
	o.Holds, o.Format = config.journalLabel(), 1
	s := &saved[M]{}
	var err error
	s.journal, err = journal.Load[M](n, o, func(_ journal.Position, text []byte) error {
		var record map[string]shard
		if err := json.Unmarshal(text, &record); err != nil || len(record) != 1 {
			return fmt.Errorf("invalid record %.80s: expected an object with exactly one shard", text)
		}
		for name, added := range record {
			if s.name != "" && name != s.name {
				return fmt.Errorf("record belongs to shard %q, but earlier records belong to %q", name, s.name)
			}
			s.name, s.durable = name, s.durable.plus(added)
		}
		return nil
	})
	s.journal.SnapshotBy(func() [][]byte { return [][]byte{s.encodeRecord(s.durable)} })
	return s, err
}

// encodeRecord returns the journal record for an amount added to the shard.
func (s *saved[M]) encodeRecord(added shard) []byte {
	text, err := json.Marshal(map[string]shard{s.name: added})
	if err != nil {
		panic("counter: " + err.Error()) // cannot happen with integers
	}
	return text
}

// add saves an amount. It calls done on the counter's goroutine, with nil once the amount is durable, or with an
// error.
func (s *saved[M]) add(c *actor.Context[M], added shard, done func(error)) {
	if s.journal == nil {
		s.durable = s.durable.plus(added)
		done(nil)
		return
	}
	s.inFlight = s.inFlight.plus(added)
	s.journal.Append(c, s.encodeRecord(added), func(err error) {
		s.inFlight = s.inFlight.minus(added)
		if err == nil {
			s.durable = s.durable.plus(added)
		}
		done(err)
	})
}
