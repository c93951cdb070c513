package gossip

import (
	"eddy/actor"
	"eddy/actor/node/journal"
	"eddy/internal/servicekit/durable"
)

// storage keeps a replica's log in the journal. Without --data it stores nothing, and calls all callbacks immediately.
//
// A client's value is written before it enters the log, so that a failed write has no effect. A peer's values are
// written afterwards, and a failed write is retried.
type storage struct {
	c       *actor.Context[message]
	journal *journal.Journal[message] // nil without --data
	writer  *durable.Writer[message]
	log     storedLog `eddy:"-"`
	written int       // the values before this position are durable, or have been passed to writer
}

// storedLog is an append-only sequence of values.
type storedLog interface {
	logLen() int
	// records returns the values from position first on, encoded for the journal.
	records(first int) [][]byte
}

// timerRetrySave fires when failed writes are to be retried.
type timerRetrySave struct{}

func (timerRetrySave) isMessage() {}

// newStorage returns the storage of a log that holds exactly the values in the journal.
func newStorage(c *actor.Context[message], j *journal.Journal[message], log storedLog) *storage {
	j.SnapshotBy(func() [][]byte { return log.records(0) })
	return &storage{
		c:       c,
		journal: j,
		writer:  durable.NewWriter[message](j, timerRetrySave{}),
		log:     log,
		written: log.logLen(),
	}
}

// saveFromClient writes a value that is not in the log yet. Unless done gets an error, it must add the value.
func (s *storage) saveFromClient(r record, done func(error)) {
	if s.journal == nil {
		done(nil)
		return
	}
	s.writer.Append(s.c, r.encode(), func(_ journal.Position, err error) {
		complete := s.written == s.log.logLen()
		done(err)
		if complete {
			s.written = s.log.logLen()
		}
	})
}

// save writes the new values in the log. It calls done when the whole log is durable, or when a write has failed.
func (s *storage) save(done func(error)) {
	if s.journal != nil {
		first := s.written
		s.written = s.log.logLen()
		for _, r := range s.log.records(first) {
			s.writer.Background(s.c, r, nil)
		}
	}
	s.writer.Sync(done)
}

// hasJournal reports whether the log survives a restart.
func (s *storage) hasJournal() bool { return s.journal != nil }

func (s *storage) retry() { s.writer.Retry(s.c) }
