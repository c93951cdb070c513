package txn

import (
	"maps"

	"eddy/actor"
	"eddy/actor/node/journal"
	"eddy/internal/servicekit/durable"
)

// saver is the part of a [store] that writes to the journal.
//
// Writes from peers are saved in the background. While the disk does not keep up, they are not queued, because they
// could outgrow the registers. One record later holds all registers that have changed in the meantime.
type saver struct {
	writer *durable.Writer[message]
	// queued holds the transactions that had been passed to writer when it fell behind. It is nil while no write is
	// left out.
	queued versions
	open   int // number of client transactions that are being written
}

// timerRetrySave fires when failed writes are to be retried.
type timerRetrySave struct{}

func (timerRetrySave) handle(s *store, c *actor.Context[message]) { s.saver.writer.Retry(c) }

// noteBacklog must be called with the replica's vector before writes from a peer are applied.
func (s *saver) noteBacklog(have versions) {
	if s.queued == nil && s.writer.Err() != nil {
		s.queued = maps.Clone(have)
	}
}

// saveOwn saves a client's transaction, and calls done with the result.
func (s *store) saveOwn(c *actor.Context[message], groups []group, done func(error)) {
	if s.journal == nil {
		done(nil)
		return
	}

	s.saver.open++
	s.saver.writer.Append(c, record{groups: groups}.encode(), func(_ journal.Position, err error) {
		s.saver.open--
		done(err)
	})
}

// saveCopies saves writes from peers, which have been applied.
func (s *store) saveCopies(c *actor.Context[message], r record) {
	if s.journal == nil || s.saver.queued != nil || len(r.groups)+len(r.have) == 0 {
		return
	}

	s.serial++
	r.serial = s.serial
	s.saver.writer.Background(c, r.encode(), func(_ journal.Position, err error) {
		if queued := s.saver.queued; err == nil && queued != nil && s.saver.writer.Err() == nil {
			s.saver.queued = nil
			s.saveCopies(c, record{groups: s.registers.groups(queued), have: s.have.list(len(s.have))})
		}
	})
}
