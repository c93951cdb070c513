package gossip

import (
	"eddy/actor/node/wire"
	"eddy/gossip/internal/set"
	"eddy/internal/nodekit/limits"
)

// replica is a node's copy of the set. It is a [journaledSet], unless the strategy stores more than the values.
type replica interface {
	storedLog
	values() *set.Set
	// recall adds the values of a journal record when the node starts.
	recall(r record)
	// add adds a client's new value, and calls done when it may be acknowledged: with --data, once it is durable.
	add(v set.Value, done func(error))
	// adopt adds the values of a stopping peer as if they came from clients, and calls done when the whole set is
	// durable.
	adopt(values []wire.Raw, done func(error))
	view() string
}

// journaledSet is the replica that the store provides to a strategy.
type journaledSet struct {
	set.Set
	store    *store `eddy:"-"`
	restored int    // number of values that came from the journal
}

var fromClient = set.Origin{Link: set.FromClient}

// learn adds a peer's values, and reports whether any was new. The log records the origin for the strategy's own use.
//
// It calls saved when the whole set is durable or a write has failed, and immediately without --data. Clients and other
// nodes may see the values earlier, because the node that received them from a client has them on its own disk.
func (s *journaledSet) learn(values []wire.Raw, origin set.Origin, saved func(error)) (grown bool) {
	for _, text := range values {
		v, err := set.ValueOf(text)
		if err != nil {
			continue
		}
		isNew := s.Learn(v, origin)
		if isNew {
			traceLearned(s.store.c, s.Last())
			grown = true
		}
	}

	s.store.storage.save(saved)
	return grown
}

func (s *journaledSet) values() *set.Set { return &s.Set }
func (s *journaledSet) logLen() int      { return s.Len() }
func (s *journaledSet) view() string     { return viewOf(&s.Set) }

func (s *journaledSet) recall(r record) {
	for _, text := range r.Values {
		v, _ := set.ValueOf(text) // cannot fail: the record is valid JSON
		s.Learn(v, fromClient)
	}
	s.restored = s.Len()
}

func (s *journaledSet) add(v set.Value, done func(error)) {
	s.store.storage.saveFromClient(record{Values: []wire.Raw{v.Text}}, func(err error) {
		done(err)
		if err != nil {
			return
		}

		isNew := s.Learn(v, fromClient)
		if isNew {
			traceLearned(s.store.c, s.Last())
			s.store.strategy.spread()
		}
	})
}

func (s *journaledSet) adopt(values []wire.Raw, done func(error)) {
	grown := s.learn(values, fromClient, done)
	if grown {
		s.store.strategy.spread()
	}
}

func (s *journaledSet) records(first int) (records [][]byte) {
	for first < s.Len() {
		var values []wire.Raw
		for bytes := 0; first < s.Len() && bytes < limits.GossipRecordBytes.Get(); first++ {
			values = append(values, s.At(first))
			bytes += len(s.At(first))
		}
		records = append(records, record{Values: values}.encode())
	}
	return records
}

// batchEnd returns the end of the longest part of a log that begins at first and fits into a number of bytes. A longer
// value forms a batch of its own.
func batchEnd(log set.Log, first, bytes int) int {
	for end := first; end < log.Len(); end++ {
		bytes -= len(log.At(end)) + len(",")
		if bytes < 0 {
			return max(end, first+1)
		}
	}
	return log.Len()
}
