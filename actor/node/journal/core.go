package journal

import (
	"cmp"
	"errors"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor/node"
	"eddy/internal/nodekit/limits"
)

// core decides which records are written, and when. It is a state machine whose inputs are records and the results of
// writes, and whose output is one write at a time. The caller must call done once for each write that next returned.
type core struct {
	name       string // name of the disk, for errors
	segment    uint32 // the segment that is being appended to
	size       int64  // durable length of that segment
	waitingMax int    // maximum length of waiting; further records are rejected

	waiting []entry // records that are queued for a later write
	writing []entry // records of the write in progress
	busy    bool    // a write is in progress
	end     int64   // length of the segment after the write in progress
	failed  error   // the permanent error of a failed write or sync

	added    int   // number of calls of add
	lastErr  error // the error of the record that was added last, once it has been rejected or its write has failed
	rejected int   // number of records that add has rejected
}

// entry is a record together with its completion callback.
type entry struct {
	record []byte
	then   then
	number int      // the value of core.added after the record was added; 0 for a copy
	at     Position // set when the record's write begins
}

// then is a completion callback. It receives the position of a record, or an error.
type then func(at Position, err error)

type write struct {
	data    []byte
	segment uint32 // the segment to append to
	size    int64  // length of the segment before the write
}

// add queues a record for a later write. If it rejects the record, it calls then immediately.
func (s *core) add(record []byte, then then) {
	s.added++
	var err error
	switch {
	case s.failed != nil:
		// The contents of the disk are unknown. This record is certainly not written, so it gets the definite error 11.
		err = node.Errorf(maelstrom.TemporarilyUnavailable,
			"%s failed (%v): writes are rejected until the node restarts", s.name, s.failed)
	case len(s.waiting) >= s.waitingMax:
		// The owner never blocks on the disk, so only a rejection can bound the queue.
		err = node.Errorf(maelstrom.TemporarilyUnavailable,
			"%d records are already waiting to be written", len(s.waiting))
	default:
		s.waiting = append(s.waiting, entry{record: record, then: then, number: s.added})
	}

	// The callback may call after, so the state must be complete before it runs.
	s.lastErr = err
	if err != nil {
		s.rejected++
		then(0, err)
	}
}

// again queues a copy of a record that is already in the journal. It is exempt from waitingMax.
func (s *core) again(record []byte, then then) {
	s.waiting = append(s.waiting, entry{record: record, then: then})
}

// after calls then once no record that was added so far is pending, with the error of the last one.
func (s *core) after(then func(error)) {
	// The copies that cleaning makes are not the owner's records, so their results must not be reported to it.
	e := s.lastPending(func(e *entry) bool { return e.number != 0 })
	switch known := s.lastErr; {
	case e == nil: // Nothing is pending, so the result is already known.
		then(cmp.Or(s.failed, known))
	case e.number == s.added: // The last record is pending, and its callback runs after all others.
		e.chain(then)
	default: // The last record was rejected, but earlier ones are pending.
		e.chain(func(error) { then(known) })
	}
}

// drained calls then once all pending records and copies have been written. It receives an error if any of them has
// failed, because a failed write fails all later ones in the queue.
func (s *core) drained(then func(error)) {
	if e := s.lastPending(func(*entry) bool { return true }); e != nil {
		e.chain(then)
	} else {
		then(s.failed)
	}
}

// lastPending returns the last matching entry whose callback has not been called, or nil.
func (s *core) lastPending(matches func(*entry) bool) *entry {
	for _, entries := range [][]entry{s.waiting, s.writing} {
		for i := len(entries) - 1; i >= 0; i-- {
			if matches(&entries[i]) {
				return &entries[i]
			}
		}
	}
	return nil
}

// chain adds a callback that runs after the entry's own.
func (e *entry) chain(then func(error)) {
	first := e.then
	e.then = func(at Position, err error) {
		first(at, err)
		then(err)
	}
}

// next returns the next write, unless there is none or one is in progress.
func (s *core) next() (write, bool) {
	// A batch is written only after the previous one has been synced, so that only the last one can be torn.
	if s.busy || s.failed != nil || len(s.waiting) == 0 {
		return write{}, false
	}
	s.busy = true
	s.writing, s.waiting = s.batch()

	// The positions follow the layout that AppendBatch produces.
	records := make([][]byte, 0, len(s.writing))
	at := s.size + headBytes
	for i, e := range s.writing {
		s.writing[i].at = positionOf(s.segment, at)
		at += int64(lengthBytes(len(e.record)) + len(e.record))
		records = append(records, e.record)
	}

	const markBytes = 1
	buffer := make([]byte, 0, at+markBytes-s.size)
	w := write{data: AppendBatch(buffer, s.size, records), segment: s.segment, size: s.size}
	s.end = s.size + int64(len(w.data))
	return w, true
}

// batch splits the waiting records into those of the next write and the rest.
func (s *core) batch() (next, rest []entry) {
	bytes := 0
	for i, e := range s.waiting {
		bytes += len(e.record)
		if bytes > limits.JournalBatchBytes.Get() && i > 0 { // A larger record is written alone.
			return s.waiting[:i:i], s.waiting[i:]
		}
	}
	return s.waiting, nil
}

// done handles the result of the write in progress, and calls the callbacks of its records.
//
// The core stays busy until all of them have run. A callback may append a record, and a snapshot that was taken at that
// moment would be missing the records whose callbacks come later.
func (s *core) done(err error) {
	written := len(s.writing)
	var writtenErr, queuedErr error
	switch {
	case err == nil:
		s.size = s.end
	case errors.Is(err, node.ErrDiskFull):
		// The writer has truncated the partial write, so the failure is definite, and later records may succeed.
		writtenErr = node.Errorf(maelstrom.TemporarilyUnavailable, "%v: nothing was written. Free some disk space", err)
		queuedErr = writtenErr
	default:
		// The batch may have reached the disk, so its records get the indefinite error 13. The queued ones have not.
		s.failed = err
		writtenErr = node.Errorf(maelstrom.Crash, "%v: the pending write may or may not survive a restart", err)
		queuedErr = node.Errorf(maelstrom.TemporarilyUnavailable, "%v: nothing was written", err)
	}

	if err != nil { // Queued records may depend on the ones that were not written, so they fail too.
		s.writing = append(s.writing, s.waiting...)
		s.waiting = nil
	}

	// Each entry leaves writing before its callback runs. A callback may call after or drained, which must find exactly
	// the entries whose callbacks are still to come.
	for i := 0; len(s.writing) > 0; i++ {
		e := s.writing[0]
		s.writing = s.writing[1:]

		result := writtenErr
		if i >= written {
			result = queuedErr
		}

		if e.number != 0 && e.number == s.added { // The method after reports this until another record is added.
			s.lastErr = result
		}
		e.then(e.at, result)
	}

	s.busy = false
	s.writing = nil
}
