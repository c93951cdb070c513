package trace

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/internal/actorkit/panicsite"
	"eddy/internal/text/jsontext"
	"eddy/workload/report"
)

// EachLogLine calls each for every log line that is not a trace record. Services and the runtime write such lines even
// if tracing is off. In these records, Kind holds the log message, and Text holds the error, if any.
func (r *Run) EachLogLine(each func(e *Record) error) error {
	p := newParser()
	for _, path := range r.Logs {
		node := strings.TrimSuffix(filepath.Base(path), ".log")
		err := r.eachLine(path, func(line []byte, _ bool) error {
			if p.parse(line) != lineLog {
				return nil
			}
			p.record.At = time.Duration(p.record.Time - r.began)
			p.record.Node = cmp.Or(p.record.Node, node)
			return each(&p.record)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// Failure describes an actor's panic, as recorded in its node's log.
type Failure struct {
	At    time.Duration `json:"at_ns"`
	Node  string        `json:"node"`
	Actor string        `json:"actor"`
	Type  string        `json:"type,omitempty"`  // the type of the message that caused the panic
	Text  string        `json:"text"`            // the error message, with the source line
	Count int           `json:"count,omitempty"` // how often this actor panicked with this error

	earliest bool // the time is unknown, and At is the earliest that is possible
}

// String describes the panic in a sentence without a trailing period.
func (f *Failure) String() string {
	when := "at"
	if f.earliest {
		when = "some time after"
	}
	text := fmt.Sprintf("%s %s %s: %s", f.Node, when, report.Seconds(f.At), jsontext.Abbreviate([]byte(f.Text), loggedBytesMax))
	if f.Type != "" {
		text += ", while handling " + f.Type
	}
	if f.Count > 1 {
		text += fmt.Sprintf(" (%d times)", f.Count)
	}
	return text
}

// loggedBytesMax is how much of a line of the log is shown.
const loggedBytesMax = 300

// failuresMax bounds the different panics that are kept.
const failuresMax = 100

// Panics returns the actors' panics in chronological order. Identical panics of one actor are merged and counted.
func (r *Run) Panics() ([]Failure, error) {
	return r.failures(r.EachLogLine)
}

// RecordedPanics is like [Run.Panics], but reads the records of the trace. A program that uses actors without a
// Maelstrom node reports its panics only in the trace.
func (r *Run) RecordedPanics() ([]Failure, error) { return r.failures(r.Merged) }

func (r *Run) failures(read func(each func(e *Record) error) error) ([]Failure, error) {
	var all []Failure
	err := read(func(e *Record) error {
		if e.Kind != Panic {
			return nil
		}
		f := Failure{At: e.At, Node: e.Node, Actor: e.Actor, Type: e.Type, Count: 1}
		f.Text = panicsite.Insert(unescaped(e.Text), panicsite.InLogLine(e.Raw))
		i := slices.IndexFunc(all, func(o Failure) bool { return o.Node == f.Node && o.Actor == f.Actor && o.Text == f.Text })
		switch {
		case i >= 0:
			all[i].Count++
		case len(all) < failuresMax:
			all = append(all, f)
		}
		return nil
	})
	slices.SortStableFunc(all, func(a, b Failure) int { return cmp.Compare(a.At, b.At) })
	return all, err
}

// LogText returns the level and the message of a log line that is not a trace record, followed by the fields that the
// service added.
func (e *Record) LogText() string {
	text := e.Level + ": " + e.Kind
	for field := jsontext.In(e.Raw); field.Next(); {
		switch string(field.Name) {
		case "level", "time", "event", "ts", "msg", "L", "T", "M", "node", "actor", "cause", "stack":
		default:
			text += fmt.Sprintf(" %s=%s", field.Name, field.Value)
		}
	}
	return text
}
