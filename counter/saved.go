package counter

import (
	"encoding/json"
	"fmt"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
)

// saved is what was added through this node, as its journal has it. Without --data there is no journal, and an add
// counts as durable at once.
//
// A record names a shard and what was added to it. So the order of records does not matter, nor does a record that
// could not be written.
type saved[M any] struct {
	journal  *journal.Journal[M]
	name     string // of the shard; empty where there was no record
	durable  shard
	inFlight shard // appended, not known to be durable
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
			return fmt.Errorf("%.80s is not one shard with its name", text)
		}
		for name, added := range record {
			if s.name != "" && name != s.name {
				return fmt.Errorf("it is of shard %q, and those before are of %q", name, s.name)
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
		panic("counter: " + err.Error()) // cannot happen: integers
	}
	return text
}

// add saves what was added. It calls then in a handler of the counter, with nil once the add is durable, or with the
// reason why it is not.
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
