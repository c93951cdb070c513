package trace

import (
	"cmp"
	"errors"
	"math"

	"eddy/internal/base/jsontext"
	"eddy/trace/internal/plaintext"
)

// These constants limit the number of lines of each log, and the number of messages of the journal, that are read to
// find the start of a run. They can be small, because a node's init comes first.
const (
	startLinesMax    = 64
	startMessagesMax = 100_000
)

// findStart determines when the run began. The times in the network's journal are relative to that moment, but the logs
// have the time of day. The start is taken from run.json if possible, and is otherwise inferred from the nodes' inits.
func (r *Run) findStart() error {
	inits, first, firstMetrics, err := r.initTimes()
	if err != nil {
		return err
	}

	if first == math.MaxInt64 {
		r.untraced = r.Messages != "" // there are no records
		r.began = cmp.Or(r.started, firstMetrics)
		if r.began == 0 && r.Messages == "" {
			r.began = r.firstLogTime()
		}
		return nil
	}

	if len(inits) == 0 && r.Messages != "" {
		found, err := r.recordsMessages()
		if err != nil {
			return err
		}
		r.actorsOnly = !found
	}

	if r.started != 0 {
		r.began = r.started
		return nil
	}
	r.began = first
	return r.alignInits(inits)
}

// alignInits sets the start of the run by comparing the times at which the nodes recorded their inits with the times
// in the journal. A log has the init later than the journal, by the time that the process took to start, so the
// smallest difference counts. If no init is found, the start is unchanged. alignInits modifies inits.
func (r *Run) alignInits(inits map[string]int64) error {
	least := int64(math.MaxInt64)
	messages := 0
	sent := make(map[int64]bool) // the network's sequence numbers of the inits
	err := r.EachMessage(func(m *Message) error {
		messages++
		if len(inits) == 0 || messages > startMessagesMax {
			return errStop
		}

		if m.Kind == MessageSent && string(jsontext.Field(m.Body, "type")) == `"init"` {
			sent[m.ID] = true
		}
		if at, known := inits[m.Dest]; known && m.Kind == MessageReceived && sent[m.ID] {
			least = min(least, at-int64(m.At))
			delete(inits, m.Dest)
		}
		return nil
	})

	if least != math.MaxInt64 {
		r.began = least
	}
	return err
}

// firstLogTime returns the earliest time with which one of the logs begins, or 0 if their first lines have none.
func (r *Run) firstLogTime() (first int64) {
	p := newParser()
	for _, path := range r.Logs {
		lines := 0
		_ = r.eachLine(path, func(line []byte, _ bool) error { // initTimes has reported a log that cannot be read.
			lines++
			at, isTimed := timeOfLine(p, line)
			if isTimed && (first == 0 || at < first) {
				first = at
			}
			if isTimed || lines == startLinesMax {
				return errStop
			}
			return nil
		})
	}
	return first
}

// timeOfLine returns the time that a log line states, in JSON or in plain text.
func timeOfLine(p *parser, line []byte) (ns int64, found bool) {
	if p.parse(line) == lineLog {
		return p.record.Time, true
	}
	t, found := plaintext.TimeOf(line)
	return t.UnixNano(), found
}

// recordsMessages reports whether one of the first records describes a message that entered or left a node.
func (r *Run) recordsMessages() (found bool, err error) {
	records := 0
	_, err = r.Records(func(e *Record) error {
		records++
		found = e.Src != "" || e.Dest != ""
		if found || records == startMessagesMax {
			return errStop
		}
		return nil
	})
	return found, err
}

// initTimes reads the head of each log. It returns the time at which each node recorded its init, the time of the first
// record or math.MaxInt64, and the start of the first interval with metrics or 0.
func (r *Run) initTimes() (inits map[string]int64, first, firstMetrics int64, err error) {
	inits = make(map[string]int64)
	first = math.MaxInt64
	p := newParser()
	e := &p.record

	for _, path := range r.Logs {
		lines := 0
		err := r.eachLine(path, func(line []byte, _ bool) error {
			kind := p.parse(line)
			mayPrecedeTrace := kind == lineForeign && r.traceFlag
			if kind == lineLog || mayPrecedeTrace {
				return nil // Records are written in batches, so any number of log lines may precede the first.
			}
			lines++
			if lines > startLinesMax {
				return errStop
			}

			if kind == lineMetrics {
				began := e.Time - int64(p.interval)
				if firstMetrics == 0 || began < firstMetrics {
					firstMetrics = began
				}
			}
			if kind != lineRecord {
				return nil
			}
			first = min(first, e.Time)
			if _, known := inits[e.Node]; !known && e.Actor == Stdin && e.Type == "init" {
				inits[e.Node] = e.Time
			}
			return nil
		})
		if err != nil && !errors.Is(err, errStop) {
			return nil, 0, 0, err
		}
	}
	return inits, first, firstMetrics, nil
}
