package counter

import (
	"encoding/json"
	"fmt"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
)

// saved tracks what was added through this node, and keeps it in the journal. Without --data there is no journal, and
// an add counts as durable immediately.
//
// A record holds the name of a shard and an amount that was added to it. The order of records therefore does not
// matter, and neither does a record that could not be written.
type saved[M any] struct {
	journal  *journal.Journal[M]
	name     string // the shard's name; empty if the journal has no records
	durable  shard
	inFlight shard // appended, but not yet durable
}

// openSaved opens the journal of a node's service.
func openSaved[M any](n *node.Node, config Config) (*saved[M], error) {
	o := config.Journal
	o.Holds, o.Format = config.holds(), 1
	s := &saved[M]{}
	var err error
	s.journal, err = journal.Load[M](n, o, func(_ journal.Position, text []byte) error {
		var record map[string]shard
		if err := json.Unmarshal(text, &record); err != nil || len(record) != 1 {
			return fmt.Errorf("%.80s is not a single named shard", text)
		}
		for name, added := range record {
			if s.name != "" && name != s.name {
				return fmt.Errorf("it belongs to shard %q, but earlier records belong to %q", name, s.name)
			}
			s.name, s.durable = name, s.durable.plus(added)
		}
		return nil
	})
	s.journal.SnapshotBy(func() [][]byte { return [][]byte{s.record(s.durable)} })
	return s, err
}

func (s *saved[M]) record(added shard) []byte {
	text, err := json.Marshal(map[string]shard{s.name: added})
	if err != nil {
		panic("counter: " + err.Error()) // cannot happen with integers
	}
	return text
}

// add saves an amount. It calls then in a handler of the counter, with nil once the amount is durable, or with an
// error.
func (s *saved[M]) add(c *actor.Context[M], added shard, then func(error)) {
	if s.journal == nil {
		s.durable = s.durable.plus(added)
		then(nil)
		return
	}
	s.inFlight = s.inFlight.plus(added)
	s.journal.Append(c, s.record(added), func(err error) {
		s.inFlight = s.inFlight.minus(added)
		if err == nil {
			s.durable = s.durable.plus(added)
		}
		then(err)
	})
}
