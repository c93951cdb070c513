package replicated

import (
	"errors"
	"maps"
	"slices"
	"strings"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/nodekit/limits"
	"eddy/kafka/internal/history"
	"eddy/kafka/internal/mailbox"
	"eddy/kafka/internal/msglog"
	"eddy/kafka/internal/protocol"
)

// replica is this node's copy of every log and every committed offset. It serves polls and lists.
type replica struct {
	config    Config      `eddy:"-"`
	logger    *zap.Logger `eddy:"-"`
	logs      logs
	offsets   *offsets
	disk      *disk
	forwarded forwardedSeqs  // sequence numbers of forwarded messages; kept after their entries are dropped
	late      map[string]int // by key, entries received at or below the committed offset since the last drop

	// These fields serve the invariants.
	commits int           `eddy:"-"` // number of changes of committed offsets
	skipped *skippedEntry `eddy:"-"` // the latest entry that came too late for a poll, or nil

	lastReadID  int64                 // ID of the most recent journal read
	reads       map[int64]pendingRead // journal reads in flight, by ID
	queuedReads []pendingRead         // reads that wait for capacity, oldest first

	// Each poll reuses the memory of these slices.
	polled []polledLog    `eddy:"-"`
	page   []msglog.Entry `eddy:"-"`
}

// log is this node's copy of one log.
type log struct {
	msglog.Log
	maxPolled int64 // the highest offset that a poll has returned; later polls may always read this far
}

// logs holds the logs of a node, by key.
type logs map[string]*log

// getOrCreate returns the log of a key, and creates it if necessary.
func (l logs) getOrCreate(key string) *log {
	found := l[key]
	if found == nil {
		found = new(log)
		l[key] = found
	}
	return found
}

func newReplica(config Config, logger *zap.Logger, d *disk, restored *restoredState) *replica {
	return &replica{
		config:    config,
		logger:    logger,
		logs:      restored.logs,
		offsets:   restored.offsets,
		disk:      d,
		forwarded: restored.seen,
		late:      make(map[string]int),
		reads:     make(map[int64]pendingRead),
	}
}

// insert adds an entry to the log of key, and reports whether it is new. With retention, it may also drop old committed
// entries.
func (r *replica) insert(c *mailbox.Context, key string, e msglog.Entry) bool {
	l := r.logs.getOrCreate(key)
	var isNew bool
	if r.disk.journal != nil && e.At == 0 {
		isNew = l.PutUnsaved(e)
	} else {
		isNew = l.Put(e)
	}
	if !isNew {
		return false
	}

	if e.Offset < l.maxPolled {
		if r.skipped == nil {
			r.logger.Error("an entry arrived after a poll had returned a later one, "+
				"because only an unreachable node had it: readers must poll again from the beginning",
				zap.String("key", key), zap.Int64("offset", e.Offset))
		}
		r.skipped = &skippedEntry{key, e.Offset, l.maxPolled}
	}
	protocol.TraceEntry(c, key, e.Offset)
	r.offsets.extend(key, e.Offset)

	keep := r.config.Retention
	if committed, found := r.offsets.committed[key]; keep == 0 || !found || e.Offset > committed {
		return true
	}
	r.late[key]++
	if r.late[key] >= keep {
		r.late[key] = 0
		r.drop(c, key, r.offsets.committed[key]+1, keep)
	}
	return true
}

// drop removes the entries of a log below an offset, except for the newest keep entries, and saves where the log now
// starts.
func (r *replica) drop(c *mailbox.Context, key string, below int64, keep int) {
	gone := r.logs.getOrCreate(key).Drop(below, keep)
	if gone.Start <= r.disk.start[key] {
		return
	}
	r.disk.drop(key, gone)

	// Once the start is durable, cleaning discards the entries, and with them their sequence numbers.
	for _, m := range r.forwarded.records(key) {
		r.disk.saveLater(c, m, nil)
	}
	r.disk.saveLater(c, item{Type: itemStart, Key: key, Offset: gone.Start}, nil)
}

// poll replies to a poll. bound returns the highest offset of a log that it may include. A log whose records are
// damaged is omitted, so that the others stay readable. If a read is rejected, the whole poll fails.
func (r *replica) poll(c *mailbox.Context, m mailbox.Poll, bound func(key string) int64) {
	if len(r.queuedReads) >= limits.JournalReads.Get() {
		m.Fail(errReadsQueued)
		return
	}

	polled := r.polled[:0]
	for key, from := range m.Body.Offsets {
		if l := r.logs[key]; l != nil && l.Reaches(from) { // Most logs have nothing new.
			polled = append(polled, polledLog{key, l, from})
		}
	}
	r.polled = polled
	if len(polled) == 0 {
		m.Finish(nil, r.config.Poll.Bytes)
		return
	}
	slices.SortFunc(polled, func(a, b polledLog) int { return strings.Compare(a.key, b.key) })

	p := &pollReply{
		request:  m,
		bytesMax: r.config.Poll.Bytes,
		logger:   r.logger,
		pages:    make([]mailbox.KeyValue, len(polled)),
		left:     len(polled),
	}
	limit := r.config.Poll.Share(len(m.Body.Offsets))
	for i, each := range polled {
		p.pages[i].Key = each.key
		l := each.log
		upTo := max(bound(each.key), l.maxPolled)
		r.page = l.ReadInto(r.page[:0], each.from, upTo, limit)
		if !slices.ContainsFunc(r.page, msglog.Entry.InJournal) {
			p.add(i, l, r.page, nil)
			continue
		}

		r.fetch(c, pendingRead{
			log:     l,
			from:    each.from,
			bound:   upTo,
			limit:   limit,
			entries: slices.Clone(r.page),
			done:    func(entries []msglog.Entry, err error) { p.add(i, l, entries, err) },
		})
	}
}

var errReadsQueued = node.Errorf(maelstrom.TemporarilyUnavailable, "too many polls are waiting for the disk")

// polledLog is a log that may have entries for a poll.
type polledLog struct {
	key  string
	log  *log
	from int64
}

// pollReply collects the pages of a poll, and replies when it has them all.
type pollReply struct {
	request  mailbox.Poll
	bytesMax int
	logger   *zap.Logger        `eddy:"-"`
	pages    []mailbox.KeyValue // ordered by key
	left     int                // the number of pages that have not been read yet
	rejected bool               // the mailbox of the journal's reader has rejected or dropped a read
}

// add sets page i to the entries that were read from l.
func (p *pollReply) add(i int, l *log, entries []msglog.Entry, err error) {
	if errors.Is(err, actor.ErrFull) {
		p.rejected = true
	} else if err != nil {
		p.logger.Warn("cannot read entries for a poll", zap.String("key", p.pages[i].Key), zap.Error(err))
	} else if len(entries) > 0 {
		l.maxPolled = max(l.maxPolled, entries[len(entries)-1].Offset)
		p.pages[i].Value = msglog.EncodePage(entries)
	}

	p.left--
	switch {
	case p.left > 0:
	case p.rejected:
		p.request.Fail(errReadsQueued)
	default:
		pages := slices.DeleteFunc(p.pages, func(page mailbox.KeyValue) bool { return page.Value == nil })
		p.request.Finish(pages, p.bytesMax)
	}
}

// commit commits the offsets that are higher than the current ones. When they are durable, it calls done with their
// sorted keys, and with whether it has written a record. A peer may have sent higher offsets during the write.
func (r *replica) commit(
	c *mailbox.Context, offsets map[string]int64, stamp history.Stamp,
	done func(advanced []string, written bool, err error),
) {
	keys := slices.Sorted(maps.Keys(offsets))
	var items []item
	for _, key := range keys {
		if r.disk.journal != nil && r.offsets.advancesCommit(key, offsets[key]) {
			items = append(items, item{Type: itemCommit, Key: key, Offset: offsets[key]}.WithStamp(stamp))
		}
	}

	r.disk.saveAll(c, items, func(err error) {
		if err != nil {
			done(nil, false, err)
			return
		}
		advanced := slices.DeleteFunc(keys, func(key string) bool { return !r.advanceCommitted(c, key, offsets[key]) })
		done(advanced, len(items) > 0, nil)
	})
}

// advanceCommitted commits an offset and reports whether it is higher than the previous one.
func (r *replica) advanceCommitted(c *mailbox.Context, key string, offset int64) bool {
	last, found := r.offsets.committed[key]
	outdated := found && offset <= last
	if r.config.Bugs.CommitGoesBack {
		outdated = found && offset == last
	}
	if outdated {
		return false
	}

	r.offsets.committed[key] = offset
	r.commits++
	protocol.TraceCommitted(c, key, offset)

	if r.config.Retention > 0 && r.logs[key] != nil {
		r.drop(c, key, offset+1, r.config.Retention)
	}
	return true
}

func (r *replica) list(m mailbox.List) {
	var pairs []mailbox.KeyValue
	for _, key := range slices.Compact(slices.Sorted(slices.Values(m.Body.Keys))) {
		if offset, found := r.offsets.committed[key]; found {
			pairs = append(pairs, mailbox.KeyOffset(key, offset))
		}
	}
	m.Finish(pairs, nil)
}
