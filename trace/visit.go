package trace

import (
	"errors"
	"path/filepath"
	"strings"

	"eddy/internal/logformat/logline"
)

// Tally holds statistics about the log lines that [Run.Records] read.
type Tally struct {
	Bytes    int64    `json:"bytes"`
	Records  int64    `json:"records"`
	LogLines int64    `json:"log_lines"` // log lines that are not trace records
	Foreign  int64    `json:"foreign"`   // lines that are neither trace records nor log lines
	Cut      int      `json:"cut"`       // number of files whose last line is truncated
	Silent   []string `json:"silent"`    // nodes that logged no trace records
}

// errStop stops an iteration early. It is not returned to the caller.
var errStop = errors.New("stop")

// Visitor holds the functions to which [Run.Visit] passes the lines of the logs. Any of them may be nil.
type Visitor struct {
	Record  func(e *Record) error      // see [Run.Records]
	LogLine func(e *Record) error      // see [Run.EachLogLine]
	Metrics func(m *MetricsLine) error // see [Run.EachMetricsLine]
	// Line gets every line that is neither a record nor empty, as [Record.Log] describes it. It is intended for Eddy's
	// own analyses.
	Line func(e *Record) error
	// PlaceFrom is the lowest level of the lines for which Line needs a position among the messages. Finding one may
	// take a pass over the network's journal.
	PlaceFrom logline.Level
	// Text gets every line that is not a record, as it was written, with its number in the log of a node. e is nil
	// unless the line is a log line or has metrics.
	Text func(node string, number int, text []byte, e *Record) error
}

// Visit reads the logs once, one file at a time, and passes each line to the function for its kind. It also finds the
// result of [Run.Incomplete], which then reads nothing. Unlike the other methods, it is not safe for concurrent use.
func (r *Run) Visit(v Visitor) (Tally, error) {
	incomplete := make(map[string]bool)
	t, err := r.visit(v, incomplete)
	if err == nil {
		r.incomplete = incomplete
	}
	return t, err
}

// Records calls each for every record, one log file at a time, in the order written. If the callback returns an error,
// Records stops and returns it.
func (r *Run) Records(each func(e *Record) error) (Tally, error) {
	if r.untraced {
		return r.recordsOfJournal(nil, each)
	}
	t, err := r.visit(Visitor{Record: each}, nil)
	if errors.Is(err, errStop) {
		err = nil
	}
	return t, err
}

// visit reads the logs, and then makes the records that they are missing from the network's journal.
func (r *Run) visit(v Visitor, incomplete map[string]bool) (t Tally, err error) {
	inLogs := v
	if r.untraced {
		inLogs.Record = nil
	}

	p := newParser()
	var journal *crossings
	if v.Line != nil {
		journal = r.newCrossings()
	}
	for _, path := range r.Logs {
		before := t.Records
		if err := r.readLog(r.newLogReader(path, p, journal), &t, inLogs, incomplete); err != nil {
			return t, err
		}
		if t.Records == before {
			t.Silent = append(t.Silent, strings.TrimSuffix(filepath.Base(path), ".log"))
		}
	}
	if !r.Inferred() || v.Record == nil {
		return t, nil
	}

	derived, err := r.recordsOfJournal(nil, v.Record)
	t.Records += derived.Records
	if r.untraced {
		t = Tally{Bytes: derived.Bytes, Records: derived.Records, Foreign: t.Foreign}
	}
	return t, err
}

// LogRecords reads the log at path and passes every record to the callback.
func (r *Run) LogRecords(path string, each func(e *Record) error) error {
	return r.readLog(r.newLogReader(path, newParser(), nil), &Tally{}, Visitor{Record: each}, nil)
}

// readLog visits one log. If records are missing from it and incomplete is not nil, it adds the path to incomplete.
func (r *Run) readLog(reader *logReader, t *Tally, v Visitor, incomplete map[string]bool) error {
	reader.skipsPlain = v.Line == nil
	reader.assigner.from = v.PlaceFrom
	ids := make(numbering)
	e := &reader.parser.record

	return r.eachLogLine(reader.path, func(line, following []byte, whole bool) error {
		kind := reader.read(line, following)
		t.add(kind, line, whole)

		if incomplete != nil {
			skipsID := kind == lineRecord && ids.skips(e)
			if skipsID || (kind == lineLog && marksGap(e.Raw)) {
				incomplete[reader.path] = true
			}
		}
		return v.pass(reader, kind, line)
	})
}

func (t *Tally) add(kind lineKind, line []byte, whole bool) {
	t.Bytes += int64(len(line)) + 1
	switch {
	case kind == lineRecord:
		t.Records++
	case kind == lineLog:
		t.LogLines++
	case kind == lineMetrics:
	case !whole:
		t.Cut++
	case len(line) > 0:
		t.Foreign++
	}
}

// pass calls the functions for the line that reader has just read.
func (v *Visitor) pass(reader *logReader, kind lineKind, line []byte) (err error) {
	e := &reader.parser.record
	switch {
	case kind == lineRecord && v.Record != nil:
		return v.Record(e)
	case kind == lineRecord || len(line) == 0:
		return nil
	case kind == lineLog && v.LogLine != nil:
		err = v.LogLine(e)
	case kind == lineMetrics && v.Metrics != nil:
		if m := reader.parser.metrics(reader.path, reader.began); m != nil {
			err = v.Metrics(m)
		}
	}

	if err == nil && v.Line != nil {
		err = v.Line(e)
	}
	if err != nil || v.Text == nil {
		return err
	}
	if kind == lineForeign {
		e = nil
	}
	return v.Text(reader.node, reader.number, line, e)
}
