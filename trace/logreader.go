package trace

import (
	"bytes"
	"path/filepath"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/logline"
	"eddy/internal/logformat/logtimes"
	"eddy/trace/internal/plaintext"
)

// logReader reads the lines of one log, in order. It is the only place that decides what a line is: its kind, node,
// level, text and position. The result is the record of its parser, with [Record.Log].
type logReader struct {
	parser *parser
	path   string
	node   string // the name of the file
	began  int64  // see [Run.Start]

	// skipsPlain saves the work for lines of plain text, which then remain [lineForeign].
	skipsPlain bool
	// mayBeUnmarked is set if the log may come from a simulation by release 6d4801d9, which did not mark stamped text.
	mayBeUnmarked bool

	number     int // the number of the current line
	classifier plaintext.Classifier
	assigner   timeAssigner

	// These buffers hold the current line without its stamp, and with one.
	unstamped []byte
	stamped   []byte
}

// newLogReader returns a reader for a log of the run. The readers of one pass share the journal, which may be nil.
func (r *Run) newLogReader(path string, p *parser, journal *crossings) *logReader {
	node := nodeOfLog(path)
	return &logReader{
		parser:        p,
		path:          path,
		node:          node,
		began:         r.began,
		mayBeUnmarked: !r.maelstrom,
		assigner: timeAssigner{
			path:    path,
			node:    node,
			journal: journal,
			times:   logtimes.Open(r.Dir, node),
			traced:  !r.Inferred(),
		},
	}
}

func nodeOfLog(path string) string {
	return strings.TrimSuffix(strings.TrimSuffix(filepath.Base(path), ".gz"), ".log")
}

// skip takes a line that is known to be a record, without parsing it.
func (l *logReader) skip() { l.number++ }

// read takes the next line, and the start of the text that follows it. It returns how the line is written, which
// decides how a [Tally] counts it.
func (l *logReader) read(line, following []byte) lineKind {
	l.number++
	object, stamp := logline.CutStamp(l.unstamped[:0], line)
	if stamp != nil {
		l.unstamped = object
		line = object
	}

	kind := l.parser.parse(line)
	e := &l.parser.record
	e.At = time.Duration(e.Time - l.began)
	if kind == lineRecord && stamp == nil {
		return kind
	}
	l.assigner.times.Observe(line)

	switch {
	case stamp != nil:
		l.takeStampedObject(kind, line, stamp, following)
		return lineLog
	case kind == lineLog:
		l.takeLogLine(line, following)
	case kind == lineMetrics:
		e.Log = logline.Line{Kind: logline.Metrics, Number: l.number, Level: logline.ParseLevel(e.Level), Text: line}
		l.setNode(e)
	case !l.skipsPlain:
		l.takePlain(line, following)
	}
	return kind
}

// takeLogLine completes a log line in JSON, which may wrap plain text.
func (l *logReader) takeLogLine(line, following []byte) {
	e := &l.parser.record
	e.Log = logline.Line{Kind: logline.Structured, Number: l.number, Level: logline.ParseLevel(e.Level), Text: line}
	l.setNode(e)

	isStamped := l.isStampedText(e.Raw)
	if isStamped {
		l.unstamped = append(l.unstamped[:0], jsontext.Unescape([]byte(e.Kind))...)
		e.Log.Kind = logline.Plain
		e.Log.Text = l.unstamped

		stated, message := plaintext.LevelOf(e.Log.Text)
		e.Log.Message = message
		if e.Log.Level == logline.Info { // A stamp has this level if the call had none.
			e.Log.Level = stated
		}
	}

	l.noteRepeat(e, following)
	l.assigner.assignTimed(e, isStamped)
}

// isStampedText reports whether a log line in JSON wraps plain text. The releases that mark stamped text also note the
// time of every log line in a simulation, so an unmarked line counts only if no time was noted for it.
func (l *logReader) isStampedText(line []byte) bool {
	if logline.IsStampedText(line) {
		return true
	}
	if !l.mayBeUnmarked || !logline.ResemblesStampedText(line) {
		return false
	}
	_, noted := l.assigner.times.Time(l.number)
	return !noted
}

// takeStampedObject completes a JSON object that the program has logged through package log. It has the kind that it
// would have without its stamp.
func (l *logReader) takeStampedObject(kind lineKind, object, stamp, following []byte) {
	e := &l.parser.record
	if kind == lineLog {
		level := logline.ParseLevel(e.Level)
		e.Log = logline.Line{Kind: logline.Structured, Number: l.number, Level: level, Text: object}
	} else {
		*e = Record{Log: logline.Line{Kind: logline.Plain, Number: l.number, Text: object}}
		e.Log.Level, e.Log.Message = plaintext.LevelOf(object)
	}

	for field := jsontext.In(stamp); field.Next(); {
		l.parser.take(field.Name, field.Value)
	}
	e.At = time.Duration(e.Time - l.began)
	if e.Node == "" {
		e.Node = l.node
	}

	if kind != lineLog {
		l.wrap(e)
	}
	l.noteRepeat(e, following)
}

// noteRepeat finds out whether the message of a log line in JSON only repeats a message of the node.
func (l *logReader) noteRepeat(e *Record, following []byte) {
	if !strings.Contains(e.Kind, " {") {
		return
	}

	repeated, found := l.classifier.ClassifyMessage(&e.Log, []byte(e.Kind), following)
	if found {
		l.assigner.add(repeated)
	}
}

// takePlain makes a record of a line of plain text.
func (l *logReader) takePlain(line, following []byte) {
	e := &l.parser.record
	*e = Record{Node: l.node, Log: logline.Line{Number: l.number, Text: line}}
	if repeated, complete := l.classifier.Classify(&e.Log, following); complete {
		l.assigner.add(repeated)
	}

	l.assigner.assignPlain(e, l.began)
	e.Time = l.began + int64(e.At)
	if e.Log.IsListed() {
		l.wrap(e)
	}
}

// wrap gives a plain line the level, the message and the JSON that it would have as stamped text.
func (l *logReader) wrap(e *Record) {
	text := jsontext.Abbreviate(e.Log.Text, logline.PlainBytesMax)
	l.stamped = logline.AppendPlain(l.stamped[:0], logline.Stamp{Level: e.Log.Level, Time: e.Time}, text)
	e.Raw = l.stamped
	e.Level = e.Log.Level.OrInfo().String()

	e.Kind = text
	if bytes.IndexByte(e.Raw, '\\') >= 0 { // The message of a record keeps its escapes.
		e.Kind = string(inside(jsontext.Field(e.Raw, "event")))
	}
}

// setNode sets the node of a log line from the path of its file, if the line names none. In the directory of a run the
// path always decides, because a program with its own logger may use the key node for a peer.
func (l *logReader) setNode(e *Record) {
	if e.Node == l.node {
		return
	}
	isLogOfRun := filepath.Base(filepath.Dir(l.path)) == LogDir && wire.IsNode(l.node)
	if e.Node == "" || (isLogOfRun && !logline.FromRuntime(e.Raw)) {
		e.Node = l.node
	}
}
