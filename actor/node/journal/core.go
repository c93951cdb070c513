package journal

import (
	"errors"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor/node"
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
}

// entry is a record together with its completion callback.
type entry struct {
	record []byte
	then   then
	at     Position // set when the record's write begins
}

// then is a completion callback. It receives the position of a record, or an error.
type then func(at Position, err error)

type write struct {
	data    []byte
	segment uint32 // the segment to append to
	size    int64  // length of the segment before the write
}

func (s *core) add(record []byte, then then) {
	switch {
	case s.failed != nil:
		then(0, node.Errorf(maelstrom.TemporarilyUnavailable, "%s failed (%v): writes are rejected until the node restarts", s.name, s.failed))
	case len(s.waiting) >= s.waitingMax:
		then(0, node.Errorf(maelstrom.TemporarilyUnavailable, "%d records are already waiting to be written", len(s.waiting)))
	default:
		s.waiting = append(s.waiting, entry{record: record, then: then})
	}
}

// again queues a copy of a record that is already in the journal. It is exempt from waitingMax.
func (s *core) again(record []byte, then then) {
	s.waiting = append(s.waiting, entry{record: record, then: then})
}

// after calls then once all records added so far are durable, or with the error of the last one.
func (s *core) after(then func(error)) {
	last := s.waiting
	if len(last) == 0 {
		last = s.writing
	}
	switch {
	case len(last) > 0:
		e := &last[len(last)-1]
		first := e.then
		e.then = func(at Position, err error) {
			first(at, err)
			then(err)
		}
	case s.failed != nil:
		then(s.failed)
	default:
		then(nil)
	}
}

// next returns the next write, unless there is none or one is in progress.
func (s *core) next() (write, bool) {
	if s.busy || s.failed != nil || len(s.waiting) == 0 {
		return write{}, false
	}
	s.busy = true
	s.writing, s.waiting = s.batch()
	var records [][]byte
	at := s.size + headBytes
	for i, e := range s.writing {
		s.writing[i].at = positionOf(s.segment, at)
		at += int64(lengthBytes(len(e.record)) + len(e.record))
		records = append(records, e.record)
	}
	w := write{AppendBatch(nil, s.size, records), s.segment, s.size}
	s.end = s.size + int64(len(w.data))
	return w, true
}

// batch splits the waiting records into those of the next write and the rest.
func (s *core) batch() (next, rest []entry) {
	bytes := 0
	for i, e := range s.waiting {
		if bytes += len(e.record); bytes > batchBytes && i > 0 {
			return s.waiting[:i:i], s.waiting[i:]
		}
	}
	return s.waiting, nil
}

// done handles the result of the write in progress, and calls the callbacks of its records.
func (s *core) done(err error) {
	writing := s.writing
	s.busy, s.writing = false, nil
	switch {
	case err == nil:
		s.size = s.end
		finish(writing, nil)
	case errors.Is(err, node.ErrDiskFull):
		// Queued records may depend on the ones that were not written, so they fail too.
		waiting := s.waiting
		s.waiting = nil
		finish(append(writing, waiting...), node.Errorf(maelstrom.TemporarilyUnavailable, "%v: nothing was written. Free some disk space", err))
	default:
		waiting := s.waiting
		s.failed, s.waiting = err, nil
		finish(writing, node.Errorf(maelstrom.Crash, "%v: the pending write may or may not survive a restart", err))
		finish(waiting, node.Errorf(maelstrom.TemporarilyUnavailable, "%v: nothing was written", err))
	}
}

func finish(entries []entry, err error) {
	for _, e := range entries {
		e.then(e.at, err)
	}
}
