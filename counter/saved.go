package counter

import (
	"bytes"
	"encoding/json"
	"fmt"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/internal/servicekit/durable"
)

// saved keeps the adds that this node has accepted in the journal, and with CRDT its copies of the other shards.
// Without --data there is no journal, and an add counts as durable immediately.
//
// There are three kinds of records. A failed write of any does not affect later records.
//
//	{"n0-00000000075bcd15":[5,0]}     an amount that was added to this node's shard
//	[{"n1-000000003ade68b1":[70,2]}]  states of any number of shards; since format 2
//	["3w5e11264sgsf"]                 with Store, the marks of the history (history.go); since format 2
type saved[M any] struct {
	journal  *journal.Journal[M]
	writer   *durable.Writer[M]
	name     string           // name of the shard that takes this node's adds
	durable  shard            // total of the adds that are durable
	inFlight shard            // total of the adds that are being written to the journal
	others   map[string]shard // the other shards in the journal, by name
	marks    []string         // the last record of marks
}

// timerRetrySave fires when failed writes are to be retried.
type timerRetrySave struct{}

func (timerRetrySave) applyToCRDT(r *crdtCounter, c *actor.Context[crdtMessage]) {
	r.saved.writer.Retry(c)
}

// openSaved opens the journal of a node's service.
func openSaved[M any](n *node.Node, config Config) (*saved[M], error) {
	o := config.Journal
	o.Holds = config.journalLabel()
	o.OldestFormat = 1
	o.Format = 2

	s := &saved[M]{others: make(map[string]shard)}
	var err error
	if config.Strategy != Store || config.Write == Behind { // Otherwise seq-kv has every acknowledged add.
		s.journal, err = journal.Load[M](n, o, s.replay)
	}

	retry, _ := any(timerRetrySave{}).(M) // Only CRDT writes in the background.
	s.writer = durable.NewWriter(s.journal, retry)
	s.journal.SnapshotBy(s.snapshot)
	return s, err
}

func (s *saved[M]) replay(_ journal.Position, text []byte) error {
	if bytes.HasPrefix(text, []byte(`["`)) {
		if err := json.Unmarshal(text, &s.marks); err != nil {
			return fmt.Errorf("invalid record %.80s: expected a list of strings", text)
		}
		return nil
	}

	if bytes.HasPrefix(text, []byte("[")) {
		var record []map[string]shard
		if err := json.Unmarshal(text, &record); err != nil || len(record) != 1 {
			return fmt.Errorf("invalid record %.80s: expected a list with one object of shards", text)
		}
		s.join(record[0])
		return nil
	}

	var record map[string]shard
	if err := json.Unmarshal(text, &record); err != nil || len(record) != 1 {
		return fmt.Errorf("invalid record %.80s: expected an object with exactly one shard", text)
	}
	for name, added := range record {
		s.others[name] = s.others[name].plus(added)
	}
	return nil
}

func (s *saved[M]) join(states map[string]shard) {
	for name, state := range states {
		s.others[name] = s.others[name].join(state)
	}
}

func (s *saved[M]) snapshot() (records [][]byte) {
	if len(s.marks) > 0 {
		records = append(records, encodeRecord(s.marks))
	}
	if len(s.others) > 0 {
		records = append(records, encodeRecord([]map[string]shard{s.others}))
	}
	return append(records, encodeRecord(map[string]shard{s.name: s.durable}))
}

func encodeRecord(record any) []byte {
	text, err := json.Marshal(record)
	if err != nil {
		panic("counter: " + err.Error()) // cannot happen with integers and strings
	}
	return text
}

// own selects the shard that takes this node's adds. It must be called once, before anything is saved.
func (s *saved[M]) own(name string) {
	s.name = name
	s.durable = s.others[name]
	delete(s.others, name)
}

// saveCopies saves the states of other shards in the background. It requires a journal, and calls done once they are
// durable.
func (s *saved[M]) saveCopies(c *actor.Context[M], states map[string]shard, done func()) {
	s.writer.Background(c, encodeRecord([]map[string]shard{states}), func(_ journal.Position, err error) {
		if err == nil {
			s.join(states)
			done()
		}
	})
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
	s.writer.Append(c, encodeRecord(map[string]shard{s.name: added}), func(_ journal.Position, err error) {
		s.inFlight = s.inFlight.minus(added)
		if err == nil {
			s.durable = s.durable.plus(added)
		}
		done(err)
	})
}
