package trace

import (
	"cmp"
	"errors"
	"math"

	"eddy/internal/text/jsontext"
	"eddy/trace/internal/plaintext"
)

// Of each log so many lines, and of the journal so many messages, are read to find the start: a node's init comes
// first.
const (
	startLinesMax    = 64
	startMessagesMax = 100_000
)

// findStart finds out when the run began. The network's journal counts from there, and the logs have the time of day.
// run.json has it. Otherwise, both have the init of each node. A log has it later, by the start of the process, so the
// least difference counts.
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
	least, messages := int64(math.MaxInt64), 0
	sent := make(map[int64]bool) // inits, by the network's number
	err = r.EachMessage(func(m *Message) error {
		if messages++; len(inits) == 0 || messages > startMessagesMax {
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

// recordsMessages reports whether one of the first records is of a message that entered or left a node.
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

// initTimes reads the head of each log: when each node recorded its init, the time of the first record, and the
// start of the first interval with metrics, or 0.
func (r *Run) initTimes() (inits map[string]int64, first, firstMetrics int64, err error) {
	inits, first = make(map[string]int64), math.MaxInt64
	p := newParser()
	for _, path := range r.Logs {
		lines := 0
		err := r.eachLine(path, func(line []byte, _ bool) error {
			kind, e := p.parse(line), &p.record
			if kind == lineLog || kind == lineForeign && r.traceFlag {
				return nil // Records are written in batches, so any number of log lines may precede the first.
			}
			if lines++; lines > startLinesMax {
				return errStop
			}
			if kind == lineMetrics && (firstMetrics == 0 || e.Time-int64(p.interval) < firstMetrics) {
				firstMetrics = e.Time - int64(p.interval)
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
