// Package durable handles the failures of journal writes for all services.
//
// A write fails if the journal's queue is full, if the disk is full, or if a sync has failed. The first two are
// temporary, and the last is permanent. A [Writer] has one operation for each way to handle them:
//
//   - A record that a client waits for is written with [Writer.Append] or [Writer.AppendAll]. A failure is reported,
//     and the service passes it to the client.
//   - A record whose effect the service has already applied, such as a copy from a peer, is written with
//     [Writer.Background]. It is retried until it is durable, and never overtakes an earlier background record.
//
// A Writer belongs to the actor that owns the journal, and all of that actor's records must go through it.
package durable

import (
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/internal/servicekit/rtt"
)

// The delay before a retry doubles from minRetryDelay to maxRetryDelay.
const (
	minRetryDelay = 10 * time.Millisecond
	maxRetryDelay = 250 * time.Millisecond
)

// Writer appends to the journal of an actor whose messages have type M. If the journal is nil, [Writer.Background]
// and [Writer.Sync] succeed immediately, and the other writes must not be called.
type Writer[M any] struct {
	journal *journal.Journal[M]
	retry   M

	// The first sent records of the backlog are in the journal's queue, and the others wait for capacity or a retry.
	backlog []record `eddy:"-"` // the background records that are not durable, oldest first
	sent    int
	err     error // the last failure, until the journal has accepted the whole backlog and a write has succeeded

	epoch    int  // number of failed writes, each of which has emptied the journal's queue
	diskFull bool // the last write of the backlog found the disk full
	timerSet bool // the message retry is pending
	failures int  // number of retries since the last success
}

// record is a background record.
type record struct {
	data    []byte
	done    func(journal.Position, error)
	waiters []func(error) // the callbacks of Sync for which this is the last record
}

// NewWriter returns a writer for j. When the actor receives the message retry, it must call [Writer.Retry]. That
// message is never sent to an actor that calls only [Writer.Append].
func NewWriter[M any](j *journal.Journal[M], retry M) *Writer[M] {
	return &Writer[M]{journal: j, retry: retry}
}

// Append is like [journal.Journal.AppendAt]. Background records that wait for capacity go first, so that clients cannot
// starve them.
func (w *Writer[M]) Append(c *actor.Context[M], data []byte, done func(journal.Position, error)) {
	w.submit(c)
	if err := w.enqueue(c, data, done); err != nil {
		done(0, err)
	}
}

// AppendAll writes a group of records of any size, in no particular order. It calls stored for each record that becomes
// durable, and done once for the group.
//
// After error 11, none of the records has been written. Once the first is durable, the others are therefore retried in
// the background, and only a permanent failure is reported, with the indefinite error 13.
func (w *Writer[M]) AppendAll(
	c *actor.Context[M], records [][]byte, stored func(i int, at journal.Position), done func(error),
) {
	if len(records) == 0 {
		done(nil)
		return
	}

	w.submit(c)
	g := &group[M]{writer: w, c: c, records: records, stored: stored, done: done}
	for i, data := range records {
		err := w.enqueue(c, data, func(at journal.Position, err error) { g.written(i, at, err) })
		if err != nil && i == 0 {
			done(err)
		}
		if err != nil {
			return
		}
		g.queued++
	}
}

// group is the state of a call of [Writer.AppendAll].
type group[M any] struct {
	writer  *Writer[M]
	c       *actor.Context[M]
	records [][]byte
	stored  func(int, journal.Position)
	done    func(error)

	queued  int  // number of records that the journal accepted immediately
	durable int  // number of records that are durable
	failed  bool // done has been called with an error
}

// written handles the result of a record. The first result is that of record 0. If that has failed, so have all others,
// because a failed write fails the whole queue.
func (g *group[M]) written(i int, at journal.Position, err error) {
	switch {
	case g.failed:
	case err == nil:
		g.stored(i, at)
		g.durable++
		if g.durable == len(g.records) {
			g.done(nil)
		}
		for rest := g.queued; i == 0 && rest < len(g.records); rest++ {
			g.retry(rest)
		}
	case i == 0:
		g.failed = true
		g.done(err)
	case g.writer.journal.Failed() != nil:
		g.failed = true
		g.done(node.Errorf(maelstrom.Crash, "%v: a part of the request has been written", g.writer.journal.Failed()))
	default:
		g.retry(i)
	}
}

func (g *group[M]) retry(i int) {
	g.writer.Background(g.c, g.records[i], func(at journal.Position, err error) { g.written(i, at, err) })
}

// Background writes a record after all earlier background records, and retries until it is durable. It then calls done,
// which may be nil. done receives an error only if the journal has failed permanently.
//
// The records wait in memory. A caller whose records can outgrow its state must merge them while [Writer.Err] is set.
func (w *Writer[M]) Background(c *actor.Context[M], data []byte, done func(journal.Position, error)) {
	if done == nil {
		done = func(journal.Position, error) {}
	}
	if w.journal == nil {
		done(0, nil)
		return
	}

	w.backlog = append(w.backlog, record{data: data, done: done})
	w.submit(c)
}

// Sync calls done with nil once all background records so far are durable, or with an error as soon as one of them has
// to be retried.
func (w *Writer[M]) Sync(done func(error)) {
	if w.err != nil || len(w.backlog) == 0 {
		done(w.err)
		return
	}
	last := &w.backlog[len(w.backlog)-1]
	last.waiters = append(last.waiters, done)
}

// Err returns the reason for which background records are being retried or have been given up, or nil.
func (w *Writer[M]) Err() error { return w.err }

// DiskFull reports whether background records are waiting for space on the disk.
func (w *Writer[M]) DiskFull() bool { return w.diskFull }

// Retry handles the message that was passed to [NewWriter].
func (w *Writer[M]) Retry(c *actor.Context[M]) {
	w.timerSet = false
	w.submit(c)
}

// enqueue passes a record to the journal. If the journal rejects it, enqueue returns the error and never calls done.
func (w *Writer[M]) enqueue(c *actor.Context[M], data []byte, done func(journal.Position, error)) error {
	var result struct {
		returned  bool
		rejection error
	}

	epoch := w.epoch
	w.journal.AppendAt(c, data, func(at journal.Position, err error) {
		if !result.returned {
			result.rejection = err
			return
		}

		// A failed write fails the whole queue. That is recorded first, because done may add a background record.
		if err != nil && epoch == w.epoch {
			w.epoch++
			if w.sent > 0 {
				w.sent = 0
				w.diskFull = w.journal.Failed() == nil
				w.fail(c, err)
			}
		}
		done(at, err)
	})

	result.returned = true
	return result.rejection
}

// submit passes as much of the backlog to the journal as it accepts.
func (w *Writer[M]) submit(c *actor.Context[M]) {
	for w.sent < len(w.backlog) && !(w.diskFull && w.timerSet) {
		err := w.enqueue(c, w.backlog[w.sent].data, func(at journal.Position, err error) {
			if err == nil {
				w.succeed(c, at)
			}
		})
		if err != nil {
			w.fail(c, err)
			return
		}
		w.sent++
	}
}

// succeed records that the first record of the backlog is durable.
func (w *Writer[M]) succeed(c *actor.Context[M], at journal.Position) {
	first := w.backlog[0]
	w.backlog[0] = record{}
	w.backlog = w.backlog[1:]
	w.sent--
	w.diskFull = false
	w.failures = 0

	w.submit(c)
	if w.sent == len(w.backlog) {
		w.err = nil
	}

	first.done(at, nil)
	for _, done := range first.waiters {
		done(nil)
	}
}

// fail records that the records after the first sent ones have failed, and arranges for a retry if one can succeed.
func (w *Writer[M]) fail(c *actor.Context[M], err error) {
	var waiters []func(error)
	if w.err == nil { // Otherwise Sync has added none.
		for i := range w.backlog {
			waiters = append(waiters, w.backlog[i].waiters...)
			w.backlog[i].waiters = nil
		}
	}
	w.err = err

	var lost []record
	switch {
	case w.journal.Failed() != nil:
		lost = w.backlog
		w.backlog = nil
		w.sent = 0
		w.diskFull = false
	case w.sent == 0 && !w.timerSet: // Otherwise the next success continues with the backlog.
		w.timerSet = true
		c.After(rtt.Backoff(minRetryDelay, w.failures, maxRetryDelay), w.retry)
		w.failures++
	}

	for _, done := range waiters {
		done(err)
	}
	for _, r := range lost {
		r.done(0, err)
	}
}
