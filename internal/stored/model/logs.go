package model

import (
	"time"

	"eddy/internal/logformat/logline"
	"eddy/trace"
)

// InferredTimes is the sentence with which a view explains the times that are [logline.Inferred].
const InferredTimes = "The times of plain log lines are inferred: " +
	"each has that of the last message or stamped line in its log."

// LogLine is a line of a node's log that is not a trace record.
type LogLine struct {
	Node   string
	Number int           // its position in the log, from 1
	At     time.Duration // [Forever] if it is unknown
	Level  string        // as a line in JSON spells it, and otherwise the name of a [logline.Level]; may be empty
	Text   []byte        // valid only during the call that gets the line
}

// LogLines calls each for the lines of all logs, one log at a time. It includes those that listings leave out.
func (m *Run) LogLines(each func(LogLine) error) error {
	_, err := m.Files().Visit(trace.Visitor{Line: func(e *trace.Record) error {
		line := LogLine{Node: e.Node, Number: e.Log.Number, At: e.At, Text: e.Log.Text}
		if e.Log.Timing == logline.Untimed {
			line.At = Forever
		}
		m.inferredTimes = m.inferredTimes || e.Log.Timing == logline.Inferred

		line.Level = e.Log.Level.String()
		if e.Log.Kind == logline.Structured {
			line.Level = e.Level
		}
		return each(line)
	}})
	return err
}

// HasInferredTimes reports whether [Run.LogLines] has inferred the time of any line.
func (m *Run) HasInferredTimes() bool { return m.inferredTimes }
