package trace

import (
	"bytes"
	"cmp"
	"container/heap"
	"errors"
	"fmt"
	"io"
	"iter"
	"time"

	"eddy/internal/logformat/logline"
)

// mergeBytes limits the size of the buffers of all logs together.
const mergeBytes = 32 << 20

// Merged calls each for the records of all logs, merged by time and then by Lamport clock. It preserves the order
// within each log, and reads all logs concurrently.
func (r *Run) Merged(each func(e *Record) error) error {
	if r.Inferred() {
		return r.Together(func(*Message) error { return nil }, each)
	}
	return r.mergeLogs(nil, each)
}

// mergeLogs is like Merged, but makes no records from the network's journal. If lines is not nil, it reads the log
// lines that have a time instead of the records.
func (r *Run) mergeLogs(lines *lineMerge, each func(e *Record) error) error {
	var open []*cursor
	defer func() {
		for _, c := range open {
			c.file.Close()
		}
	}()

	buffer := min(max(mergeBytes/max(len(r.Logs), 1), 4<<10), readBytes)
	names := newParser().names
	var next cursors
	for i, path := range r.Logs {
		c, err := r.openCursor(path, buffer)
		if err != nil {
			return err
		}
		open = append(open, c)
		c.parser.names = names
		c.log = i
		if lines != nil {
			c.merge = lines
			c.reader = r.newLogReader(path, c.parser, lines.journal)
		}

		more, err := c.advance()
		if err != nil {
			return err
		}
		if more {
			next = append(next, c)
		}
	}
	return next.drain(each)
}

// drain calls each for the remaining records of all cursors, in order.
func (h cursors) drain(each func(e *Record) error) error {
	heap.Init(&h)
	for len(h) > 0 {
		c := h[0]
		if err := each(&c.parser.record); err != nil {
			if errors.Is(err, errStop) {
				return nil
			}
			return err
		}

		more, err := c.advance()
		switch {
		case err != nil:
			return err
		case more:
			heap.Fix(&h, 0)
		default:
			heap.Pop(&h)
		}
	}
	return nil
}

// Together iterates over the network's journal and the node logs in time order. It calls the message callback for each
// journal line, and the record callback for each log record.
func (r *Run) Together(message func(m *Message) error, record func(e *Record) error) error {
	if r.untraced {
		_, err := r.recordsOfJournal(message, record)
		return err
	}

	var failed error
	next, stop := iter.Pull(func(yield func(*Record) bool) {
		failed = r.mergeLogs(nil, func(e *Record) error {
			if !yield(e) {
				return errStop
			}
			return nil
		})
	})
	defer stop()

	each, err := r.journalSource(record)
	if err != nil {
		return err
	}

	e, more := next()
	err = each(func(m *Message) error {
		for ; more && e.At < m.At; e, more = next() {
			if err := record(e); err != nil {
				return err
			}
		}
		return message(m)
	})
	for ; err == nil && more; e, more = next() {
		err = record(e)
	}
	return cmp.Or(err, failed)
}

// journalSource returns a function that iterates over the network's journal. That function also passes to record the
// records that are missing from the logs and can be derived from the journal.
func (r *Run) journalSource(record func(e *Record) error) (each func(func(*Message) error) error, err error) {
	if r.actorsOnly {
		return func(message func(*Message) error) error {
			_, err := r.recordsOfJournal(message, record)
			return err
		}, nil
	}

	recorded, err := r.recordsLearned()
	if err != nil {
		return nil, err
	}
	if recorded {
		return r.EachMessage, nil
	}
	return func(message func(*Message) error) error { return r.LearnedByMessages(message, record) }, nil
}

// recordsLearned reports whether any node recorded the values that it learned. Eddy's own services do.
func (r *Run) recordsLearned() (records bool, err error) {
	_, err = r.Records(func(e *Record) error {
		_, records = e.Learned()
		if records {
			return errStop
		}
		return nil
	})
	return records, err
}

// lineMerge holds what the cursors of a merge of log lines share.
type lineMerge struct {
	journal *crossings
	untimed map[string]bool // the paths of the logs in which a line has been skipped, because it has no time
}

// cursor is a position in one log. Its parser holds the record at that position.
type cursor struct {
	file   io.Closer
	lines  *lines
	parser *parser
	log    int // its index among the logs
	began  int64

	// These are set if the cursor stops at log lines instead of records.
	reader *logReader
	merge  *lineMerge
}

func (r *Run) openCursor(path string, buffer int) (*cursor, error) {
	file, err := r.open(path)
	if err != nil {
		return nil, fmt.Errorf("read a trace: %w", err)
	}
	return &cursor{
		file:   file,
		lines:  newLines(interruptible{r.ctx, file}, buffer),
		parser: newParser(),
		began:  r.began,
	}, nil
}

// advance moves to the next record or log line.
func (c *cursor) advance() (more bool, err error) {
	for {
		line, _, err := c.lines.next()
		switch {
		case errors.Is(err, io.EOF):
			return false, nil
		case err != nil:
			return false, err
		}

		if c.reader != nil {
			if c.takeLogLine(line) {
				return true, nil
			}
		} else if c.parser.parse(line) == lineRecord {
			c.parser.record.At = time.Duration(c.parser.record.Time - c.began)
			return true, nil
		}
	}
}

// takeLogLine reads a line, and reports whether it belongs in a merge.
func (c *cursor) takeLogLine(line []byte) bool {
	if isSurelyRecord(line) {
		c.reader.skip()
		return false
	}

	kind := c.reader.read(c.lines.lookAhead(line))
	log := &c.parser.record.Log
	if log.IsListed() && log.Timing == logline.Untimed {
		c.merge.untimed[c.reader.path] = true
		return false
	}
	return log.IsListed() || kind == lineLog
}

// isSurelyRecord returns true for most trace records, and is much faster than parsing them.
func isSurelyRecord(line []byte) bool {
	mayHaveLevel := bytes.Contains(line, []byte("level")) || bytes.IndexByte(line, 'L') >= 0
	if mayHaveLevel || !bytes.HasPrefix(line, []byte(`{"time":`)) {
		return false
	}
	return bytes.Contains(line, []byte(`,"actor":"`)) && !bytes.Contains(line, []byte(`"`+logline.StampKey+`":{`))
}

// cursors is a heap of logs, ordered by their next records.
type cursors []*cursor

func (h cursors) Len() int { return len(h) }

func (h cursors) Less(i, j int) bool {
	a := &h[i].parser.record
	b := &h[j].parser.record
	switch {
	case a.Time != b.Time:
		return a.Time < b.Time
	case a.Clock != b.Clock:
		return a.Clock < b.Clock
	}
	return h[i].log < h[j].log
}

func (h cursors) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *cursors) Push(x any)   { *h = append(*h, x.(*cursor)) }
func (h *cursors) Pop() any {
	old := *h
	last := old[len(old)-1]
	*h = old[:len(old)-1]
	return last
}
