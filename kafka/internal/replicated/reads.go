package replicated

import (
	"errors"
	"fmt"
	"slices"

	"eddy/actor"
	"eddy/actor/node/journal"
	"eddy/internal/nodekit/limits"
	"eddy/kafka/internal/exchange"
	"eddy/kafka/internal/mailbox"
	"eddy/kafka/internal/msglog"
)

// This file holds how a [replica] reads the values of entries from the journal.

// read calls done with the entries of l that have offsets in [from, bound], either immediately or when the journal has
// read their values. The values alias the log.
func (r *replica) read(
	c *mailbox.Context, l *log, from, bound int64, limit msglog.Budget, done func([]msglog.Entry, error),
) {
	entries := l.Read(from, bound, limit)
	if slices.ContainsFunc(entries, msglog.Entry.InJournal) {
		r.fetch(c, pendingRead{log: l, from: from, bound: bound, limit: limit, entries: entries, done: done})
	} else {
		done(entries, nil)
	}
}

// fetch asks the journal for the values that the entries of q are missing. A poll may name more keys than the mailbox
// of the journal's reader holds, so further reads wait here.
func (r *replica) fetch(c *mailbox.Context, q pendingRead) {
	if len(r.reads) >= limits.JournalReads.Get() {
		r.queuedReads = append(r.queuedReads, q)
		return
	}

	var at []journal.Position
	for _, e := range q.entries {
		if e.InJournal() {
			at = append(at, e.At)
		}
	}

	q.alone = len(r.reads) == 0
	r.lastReadID++
	id := r.lastReadID
	r.reads[id] = q
	journal.Fetch(c, r.disk.journal.Records(), at, func(records [][]byte, err error) mailbox.Message {
		return fetched{id, records, err}
	})
}

// pendingRead is a read that waits for values from the journal.
type pendingRead struct {
	log         *log
	from, bound int64
	limit       msglog.Budget
	entries     []msglog.Entry
	done        func([]msglog.Entry, error)
	alone       bool // no other read was in flight when it was sent
}

// hasMoved reports whether the log has other entries or positions by now.
func (q *pendingRead) hasMoved() bool {
	now := q.log.Read(q.from, q.bound, q.limit)
	return !slices.EqualFunc(now, q.entries, func(a, b msglog.Entry) bool { return a.At == b.At })
}

// fetched delivers the journal records for a pendingRead.
type fetched struct {
	id      int64
	records [][]byte
	err     error
}

func (fetched) MessageType() string { return "kafka.fetched" }
func (fetched) ForBroker()          {}

// finishRead completes a pendingRead with the records that the journal returned.
func (r *replica) finishRead(c *mailbox.Context, m fetched) {
	q := r.reads[m.id]
	delete(r.reads, m.id)

	if errors.Is(m.err, actor.ErrFull) { // --actor may have made the reader's mailbox smaller.
		switch {
		case len(r.reads) > 0:
			r.queuedReads = append(r.queuedReads, q)
			return
		case !q.alone:
			r.fetch(c, q)
			return
		}
	}

	if len(r.queuedReads) > 0 {
		next := r.queuedReads[0]
		r.queuedReads[0] = pendingRead{}
		r.queuedReads = r.queuedReads[1:]
		r.fetch(c, next)
	}

	// Journal compaction may have moved an entry during the read. Otherwise the segment is lost, and a retry would fail
	// in the same way.
	if errors.Is(m.err, journal.ErrGone) && q.hasMoved() {
		r.read(c, q.log, q.from, q.bound, q.limit, q.done)
		return
	}
	q.done(q.entries, fillValues(q.entries, m.records, m.err))
}

// fillValues decodes records into the values of the entries that are stored in the journal. If err is not nil, it
// returns err. It also fails if a record is damaged.
func fillValues(entries []msglog.Entry, records [][]byte, err error) error {
	for i := range entries {
		if err != nil || entries[i].At == 0 {
			continue
		}
		if e := entries[i]; recordOf(e.At, records[0]).sum != e.Sum {
			return fmt.Errorf("the record of offset %d in segment %d of the journal is damaged: "+
				"its checksum has changed since it was written", e.Offset, e.At.Segment())
		}

		var s item
		s, err = exchange.DecodeItem(records[0])
		entries[i].Value = s.Value
		records = records[1:]
	}
	return err
}
