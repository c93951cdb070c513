package gossip

import (
	"time"

	"eddy/actor"
	"eddy/actor/node/journal"
)

// storage keeps a strategy's log in the journal. Without --data it stores nothing, and calls all callbacks immediately.
//
// A client's value is written before it enters the log, so that a failed write has no effect. A peer's values are
// written afterwards, and a failed write is retried.
type storage struct {
	c       *actor.Context[message]
	journal *journal.Journal[message] // nil without --data
	log     storedLog                 `eddy:"-"`
	written int                       // the values before this position are durable, or are being written
	err     error                     // why a peer's values could not be written; nil again after timerRetrySave
}

// storedLog is an append-only sequence of values.
type storedLog interface {
	logLen() int
	// records returns the values from position first on, encoded for the journal.
	records(first int) [][]byte
}

// timerRetrySave fires saveRetry after a write has failed.
type timerRetrySave struct{}

func (timerRetrySave) isMessage() {}

const saveRetry = 250 * time.Millisecond

// newStorage returns the storage of a log that holds exactly the values in the journal.
func newStorage(c *actor.Context[message], j *journal.Journal[message], log storedLog) *storage {
	j.SnapshotBy(func() [][]byte { return log.records(0) })
	return &storage{c: c, journal: j, log: log, written: log.logLen()}
}

// saveFromClient writes a value that is not in the log yet. Unless done gets an error, it must add the value.
func (s *storage) saveFromClient(r record, done func(error)) {
	s.journal.AppendBy(s.c, r.encode, func(err error) {
		complete := s.written == s.log.logLen()
		done(err)
		if complete {
			s.written = s.log.logLen()
		}
	})
}

// save writes the new values in the log, and calls done when the whole log is durable.
func (s *storage) save(done func(error)) {
	if s.journal == nil || s.err != nil {
		done(s.err)
		return
	}
	first := s.written
	s.written = s.log.logLen()
	for _, r := range s.log.records(first) {
		s.journal.Append(s.c, r, func(err error) {
			if err != nil {
				s.fail(first, err)
			}
		})
	}
	end := s.log.logLen()
	s.journal.After(func(err error) {
		if err == nil && s.written < end {
			err = s.err
		}
		done(err)
	})
}

// fail records that the values from position first on must be written again.
func (s *storage) fail(first int, err error) {
	if s.err == nil && s.journal.Failed() == nil {
		s.c.After(saveRetry, timerRetrySave{})
	}
	s.written, s.err = min(s.written, first), err
}

func (s *storage) retry() {
	s.err = nil
	s.save(func(error) {})
}
