package play

import (
	"path/filepath"
	"slices"
	"strings"

	"eddy/internal/logformat/logline"
	"eddy/internal/stored/model"
	"eddy/trace"
)

// untimed is the time of a [LogLine] that has none. Such a line is shown at every moment.
const untimed = -1

// storedLog holds the log lines of one node of a stored run. The page requests them for one moment after another, and
// reading them may take a pass over the network's journal.
type storedLog struct {
	node  string
	lines []LogLine
	note  string // see [NodeView.LogNote]
}

// readLog reads a node's log, with its stack traces. It omits the metrics, and the lines that only repeat a message.
// Times are limited to the period from 0 to end, so that every line can be reached.
func readLog(files *trace.Run, node string, end int64) *storedLog {
	ofNode := *files
	ofNode.Logs = slices.DeleteFunc(slices.Clone(files.Logs), func(path string) bool {
		return strings.TrimSuffix(filepath.Base(path), ".gz") != node+".log"
	})

	log := &storedLog{node: node}
	_, err := ofNode.Visit(trace.Visitor{Line: func(e *trace.Record) error {
		if e.Log.Kind == logline.Metrics || e.Log.Repeats {
			return nil
		}

		line := storedLine(e)
		hasUnknownOrigin := e.Log.Kind == logline.Structured && files.Start() == 0
		switch {
		case e.Log.Timing != logline.Untimed && !hasUnknownOrigin:
			line.At = max(0, min(int64(e.At), end))
		case !e.Log.IsListed() && len(log.lines) > 0: // A stack trace appears with the line that precedes it.
			line.At = log.lines[len(log.lines)-1].At
		}
		log.lines = append(log.lines, line)

		if e.Log.Timing == logline.Inferred {
			log.note = model.InferredTimes
		}
		return nil
	}})
	if err != nil {
		log.note = "The log is incomplete: " + err.Error() + "."
	}
	return log
}

// storedLine returns the level and the text of a line.
func storedLine(e *trace.Record) LogLine {
	line := LogLine{At: untimed, Level: e.Log.Level.String(), Text: string(e.Log.Text)}

	fields := logFields(e.Log.Text)
	switch {
	case e.Log.Kind == logline.Plain:
		fields = map[string]any{"event": string(e.Log.Message)}
	case e.Log.Kind != logline.Structured || fields == nil:
		return line
	case e.Log.Level == logline.NoLevel:
		line.Level = e.Level
	}

	if e.Actor != "" {
		fields["actor"] = e.Actor
	}
	if len(e.Cause) > 0 {
		fields["cause"] = string(e.Cause)
	}
	line.Text = logText(fields)
	return line
}

// upTo returns the last lines that had been written at a time.
func (l *storedLog) upTo(at int64) []LogLine {
	shown := []LogLine{}
	for _, line := range slices.Backward(l.lines) {
		if line.At <= at {
			shown = append(shown, line)
		}
		if len(shown) == logLinesShown {
			break
		}
	}
	slices.Reverse(shown)
	return shown
}
