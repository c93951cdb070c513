package trace

import (
	"bytes"
	"cmp"
	"fmt"
	"iter"
	"slices"
	"time"

	"eddy/actor"
	"eddy/internal/base/jsontext"
	"eddy/internal/base/panicsite"
	"eddy/internal/base/prose"
	"eddy/internal/logformat/logline"
	"eddy/workload/report"
)

// EachLogLine calls each for every log line that is not a trace record. Services and the runtime write such lines even
// if tracing is off. In these records, Kind holds the log message, and Text holds the error, if any.
func (r *Run) EachLogLine(each func(e *Record) error) error {
	_, err := r.visit(Visitor{LogLine: each}, nil)
	return err
}

// LogTally counts the lines of the log at path.
func (r *Run) LogTally(path string) (t Tally, err error) {
	err = r.readLog(r.newLogReader(path, newParser(), nil), &t, Visitor{}, nil)
	return t, err
}

// MergedWithLogLines is like [Run.Merged], but also passes the log lines, as [Run.EachLogLine] does. It omits those in
// which the runtime reports an event that the trace also records, such as a panic.
//
// A plain line is passed as a log line with the field "logger":"log" and the text as its message, if its time is known
// or can be inferred. Its level is info unless it states one. Stack traces and plain lines that only repeat a message
// are omitted.
func (r *Run) MergedWithLogLines(each func(e *Record) error) error {
	return r.mergeWithLines(r.newLineMerge(), func(e *Record) error {
		if e.Log.Doubles {
			return nil
		}
		return each(e)
	})
}

// MergedWithAllLines is like [Run.MergedWithLogLines], but includes the lines for which the trace also has a record,
// and ends with the plain lines that have no time, one log after another. It is intended for Eddy's own analyses.
func (r *Run) MergedWithAllLines(each func(e *Record) error) error {
	merge := r.newLineMerge()
	if err := r.mergeWithLines(merge, each); err != nil {
		return err
	}

	untimed := Visitor{Line: func(e *Record) error {
		if !e.Log.IsListed() || e.Log.Timing != logline.Untimed {
			return nil
		}
		return each(e)
	}}
	for _, path := range r.Logs {
		if !merge.untimed[path] {
			continue
		}
		if err := r.readLog(r.newLogReader(path, newParser(), merge.journal), &Tally{}, untimed, nil); err != nil {
			return err
		}
	}
	return nil
}

func (r *Run) newLineMerge() *lineMerge {
	return &lineMerge{journal: r.newCrossings(), untimed: make(map[string]bool)}
}

// mergeWithLines merges the records with the log lines that have a time.
func (r *Run) mergeWithLines(merge *lineMerge, each func(e *Record) error) error {
	// Records are written in batches and log lines immediately, so their order within a file means nothing.
	var failed error
	next, stop := iter.Pull(func(yield func(*Record) bool) {
		failed = r.mergeLines(merge, func(e *Record) error {
			if !yield(e) {
				return errStop
			}
			return nil
		})
	})
	defer stop()

	line, more := next()
	passLines := func(while func() bool) error {
		for ; more && while(); line, more = next() {
			if err := each(line); err != nil {
				return err
			}
		}
		return nil
	}

	err := r.Merged(func(e *Record) error {
		if err := passLines(func() bool { return line.At < e.At }); err != nil {
			return err
		}
		if err := each(e); err != nil {
			return err
		}
		// In virtual time, many records have the same time as a line. The line follows the record of its handler.
		return passLines(func() bool {
			return line.At == e.At && line.Node == e.Node && line.Actor == e.Actor && bytes.Equal(line.Cause, e.ID)
		})
	})
	if err == nil {
		err = passLines(func() bool { return true })
	}
	return cmp.Or(err, failed)
}

// mergeLines calls each for the log lines, merged by time. It marks those for which the trace also has a record.
func (r *Run) mergeLines(merge *lineMerge, each func(e *Record) error) error {
	type event struct{ node, actor, kind string }
	var recorded map[event]bool // It is filled on demand, because most runs have no line that needs it.
	note := func(e *Record) error {
		recorded[event{e.Node, e.Actor, e.Kind}] = true
		return nil
	}

	return r.mergeLogs(merge, func(line *Record) error {
		isStructured := line.Log.Kind == logline.Structured
		hasKindOfRecord := isStructured && slices.Contains(actor.RecordKinds, actor.RecordKind(line.Kind))
		if !hasKindOfRecord || !logline.FromRuntime(line.Raw) {
			return each(line)
		}

		if recorded == nil {
			recorded = make(map[event]bool)
			if _, err := r.Records(note); err != nil {
				return err
			}
		}
		line.Log.Doubles = recorded[event{line.Node, line.Actor, line.Kind}]
		return each(line)
	})
}

// Failure describes an actor's panic, as recorded in its node's log.
type Failure struct {
	At    time.Duration `json:"at_ns"`
	Node  string        `json:"node"`
	Actor string        `json:"actor"`
	Type  string        `json:"type,omitempty"`  // the type of the message that caused the panic
	Text  string        `json:"text"`            // the error message, with the source line
	Count int           `json:"count,omitempty"` // how often this actor panicked with this error

	// Suspected is set for the crash of a node that no engine has seen, and that only the node's log shows.
	Suspected bool `json:"suspected,omitempty"`

	earliest bool // the time is unknown, and At is the earliest that is possible
}

// String describes the panic in a sentence without a trailing period.
func (f *Failure) String() string {
	when := "at"
	if f.earliest {
		when = "some time after"
	}

	reason := jsontext.Abbreviate([]byte(f.Text), loggedBytesMax)
	text := fmt.Sprintf("%s %s %s: %s", f.Node, when, report.Seconds(f.At), reason)
	if f.Type != "" {
		text += ", while handling " + prose.ShortName(f.Type)
	}
	if f.Count > 1 {
		text += fmt.Sprintf(" (%d times)", f.Count)
	}
	return text
}

// loggedBytesMax limits the number of bytes that are shown from a line of a log.
const loggedBytesMax = 300

// failuresMax limits the number of distinct panics that are kept.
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
		if e.Level != "" && !logline.FromRuntime(e.Raw) { // The program has logged this line, not the runtime.
			return nil
		}

		f := Failure{At: e.At, Node: e.Node, Actor: e.Actor, Type: e.Type, Count: 1}
		f.Text = panicsite.Insert(unescaped(e.Text), panicsite.InLogLine(e.Raw))
		i := slices.IndexFunc(all, func(o Failure) bool {
			return o.Node == f.Node && o.Actor == f.Actor && o.Text == f.Text
		})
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
// service added. For a plain line, it returns the text as it was written, up to 4 KiB.
func (e *Record) LogText() string {
	if e.Log.Kind == logline.Plain {
		return jsontext.Abbreviate(e.Log.Text, logline.PlainBytesMax)
	}

	text := e.Level + ": " + e.Kind
	var head logHead
	for field := jsontext.In(e.Raw); field.Next(); {
		_, first := head.add(field.Name)
		name := string(field.Name)
		value := string(field.Value)
		switch {
		case first && (name != "node" || value == `"`+e.Node+`"`):
		case name == logline.Key && (value == "true" || value == "false"):
		case name == "stack" && logline.FromRuntime(e.Raw):
		default:
			text += fmt.Sprintf(" %s=%s", field.Name, field.Value)
		}
	}
	return text
}
