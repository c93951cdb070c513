package model

import (
	"cmp"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/lazy"
	"eddy/workload/history"
)

// Outcome is the result of an operation or a request, as its client saw it.
type Outcome string

// These are the outcomes, in the words of the manual.
const (
	OK      Outcome = "ok"
	Failed  Outcome = "failed"  // it certainly had no effect
	Unknown Outcome = "unknown" // it may have had an effect
)

// These are the names of the errors that a client finds itself. All others are Maelstrom's names for error codes.
const (
	Timeout    = "net-timeout"
	Reset      = "connection-reset"
	Malformed  = "malformed-reply"
	Unfinished = "unfinished" // the run, or its traced prefix, ended while the client was waiting
)

// Operation is an invocation in the history, together with its completion.
type Operation struct {
	Invocation  *history.Op
	Completion  *history.Op // nil if the operation never completed
	First, Last int         // the positions of the two in the history; equal if the operation never completed
	Node        string      // empty if it is unknown

	Began, Ended time.Duration // Ended is [Forever] if the operation never completed
	Outcome      Outcome
	Error        string // the name of the error; empty if the outcome is OK
	Final        bool   // the operation belongs to the final phase

	// These are set by [Run.Requests]. They remain nil if the operation needs no request.
	FirstRequest, LastRequest *Request

	inPrefix bool // the history is a prefix, so the operation may have completed after its end
}

// Unserved reports whether the client did not get a result. An error that follows from the data, such as a missing key,
// counts as a result. A client of kafka that crashes on purpose needs no result.
func (op *Operation) Unserved() bool {
	if op.Completion == nil {
		return !op.inPrefix
	}
	return op.Completion.Requested() && !op.Completion.Served()
}

// Operations returns the operations of the clients, in the order in which they began.
func (m *Run) Operations() []Operation {
	if m.operations != nil {
		return m.operations
	}

	h := m.History()
	nodeOf := m.NodeOf()
	finals := len(h)
	if !m.Manifest().Interrupted {
		finals = h.UnmarkedFinals()
	}

	m.operations = make([]Operation, 0, len(h)/2+1)
	open := make(map[int]int) // the index of each process's open operation
	for i := range h {
		switch entry := &h[i]; {
		case entry.Process == history.Nemesis:
		case entry.Type == history.Invoke:
			op := Operation{
				Invocation: entry,
				First:      i,
				Last:       i,
				Began:      entry.Time,
				Ended:      Forever,
				Outcome:    Unknown,
				Error:      Unfinished,
				Final:      entry.Final || i >= finals,
				inPrefix:   m.Manifest().Prefix,
			}
			if nodeOf != nil {
				op.Node = nodeOf(entry.Process)
			}
			open[entry.Process] = len(m.operations)
			m.operations = append(m.operations, op)
		default:
			if at, found := open[entry.Process]; found {
				m.operations[at].complete(entry, i)
				delete(open, entry.Process)
			}
		}
	}
	return m.operations
}

func (op *Operation) complete(entry *history.Op, position int) {
	op.Completion = entry
	op.Last = position
	op.Ended = entry.Time
	op.Error = ErrorName(entry.Error)

	switch entry.Type {
	case history.OK:
		op.Outcome = OK
		op.Error = ""
	case history.Fail:
		op.Outcome = Failed
	}
}

// Period is a part of a run, including both of its ends.
type Period struct{ From, Until time.Duration }

// Holds reports whether a time lies in the period.
func (p Period) Holds(at time.Duration) bool { return p.From <= at && at <= p.Until }

// Overlap returns how much of the time from one moment to another lies in the period.
func (p Period) Overlap(from, until time.Duration) time.Duration {
	return max(0, min(until, p.Until)-max(from, p.From))
}

// Load returns the period under load. It lasts from the first operation until the last one before the final phase has
// begun, or has succeeded; a client that waits for its timeout is no load. Without such operations, it has no bounds.
func (m *Run) Load() Period {
	load := Period{Forever, -Forever}
	for i := range m.Operations() {
		if op := &m.operations[i]; !op.Final {
			load = Period{min(load.From, op.Began), max(load.Until, op.Began)}
			if op.Outcome == OK {
				load.Until = max(load.Until, op.Ended)
			}
		}
	}

	if load.From >= load.Until {
		return Period{-Forever, Forever}
	}
	return load
}

// codeName matches the name of an error code in the text of an indeterminate error, in Eddy's and in Jepsen's spelling.
var codeName = lazy.Regexp(`^indeterminate: error [^(]*\(([a-z-]+)\)|:name :([a-z-]+)`)

// ErrorName returns the name of an error in a history. That is a name, a list that begins with one, or a sentence.
func ErrorName(value []byte) string {
	if list := jsontext.In(value); list.Next() {
		value = list.Value
	}
	text, _ := jsontext.Text(value)
	if !strings.Contains(text, " ") {
		return text
	}

	switch name := codeName().FindStringSubmatch(text); {
	case name != nil:
		return cmp.Or(name[1], name[2])
	case strings.HasPrefix(text, "indeterminate: no reply"),
		strings.HasPrefix(text, "indeterminate: Client read timeout"):
		return Timeout
	case strings.HasPrefix(text, "indeterminate: connection reset"):
		return Reset
	}
	return Malformed
}
