package trace

import (
	"errors"
	"path/filepath"
	"strings"
	"time"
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

// errStop ends a reading early. The caller does not see it.
var errStop = errors.New("stop")

// Visitor holds the functions to which [Run.Visit] passes the lines of the logs. Any of them may be nil.
type Visitor struct {
	Record  func(e *Record) error      // see [Run.Records]
	LogLine func(e *Record) error      // see [Run.EachLogLine]
	Metrics func(m *MetricsLine) error // see [Run.EachMetricsLine]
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
	inLogs, p := v, newParser()
	if r.untraced {
		inLogs.Record = nil
	}
	for _, path := range r.Logs {
		before := t.Records
		if err := r.readLog(path, p, &t, inLogs, incomplete); err != nil {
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
	if t.Records += derived.Records; r.untraced {
		t = Tally{Bytes: derived.Bytes, Records: derived.Records, Foreign: t.Foreign}
	}
	return t, err
}

// LogRecords reads the log at path and passes every record to the callback.
func (r *Run) LogRecords(path string, each func(e *Record) error) error {
	return r.readLog(path, newParser(), &Tally{}, Visitor{Record: each}, nil)
}

// readLog visits one log. If that is missing records, it adds the path to incomplete, unless that is nil.
func (r *Run) readLog(path string, p *parser, t *Tally, v Visitor, incomplete map[string]bool) error {
	clock, ids := logClock{dir: r.Dir, node: nodeOfLog(path)}, make(numbering)
	return r.eachLine(path, func(line []byte, whole bool) (err error) {
		t.Bytes += int64(len(line)) + 1
		clock.count(line)
		kind, e := p.parse(line), &p.record
		e.At = time.Duration(e.Time - r.began)
		if incomplete != nil && (kind == lineRecord && ids.skips(e) || kind != lineRecord && marksGap(e.Raw)) {
			incomplete[path] = true
		}
		switch {
		case kind == lineRecord:
			if t.Records++; v.Record == nil {
				return nil
			}
			return v.Record(e)
		case kind == lineLog:
			t.LogLines++
			clock.refine(e)
			if v.LogLine != nil {
				e.setLogNode(path)
				err = v.LogLine(e)
			}
		case kind == lineMetrics && v.Metrics != nil:
			if m := p.metrics(path, r.began); m != nil {
				err = v.Metrics(m)
			}
		case kind == lineMetrics:
		case !whole:
			t.Cut, e = t.Cut+1, nil
		case len(line) > 0:
			t.Foreign, e = t.Foreign+1, nil
		}
		if err != nil || v.Text == nil || len(line) == 0 {
			return err
		}
		return v.Text(clock.node, clock.number, line, e)
	})
}

func nodeOfLog(path string) string {
	return strings.TrimSuffix(strings.TrimSuffix(filepath.Base(path), ".gz"), ".log")
}
