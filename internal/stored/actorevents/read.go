package actorevents

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/actor"
	"eddy/internal/base/jsontext"
	"eddy/internal/base/textfile"
	"eddy/internal/logformat/logline"
	"eddy/internal/stored/model"
	"eddy/trace"
)

// Evidence is everything in the logs of a run that bears on its verdict and its report. Its zero value is empty.
type Evidence struct {
	Log
	// RaceReports holds the lines that may belong to reports of Go's race detector.
	RaceReports []byte

	waits    Waits
	warnings Warnings
}

// Lines returns the [Waits.Lines], [Log.Lines] and [Warnings.Lines] of the run.
func (e *Evidence) Lines() []string {
	return slices.Concat(e.waits.Lines(), e.Log.Lines(), e.warnings.Lines())
}

// Read reads each log of the stored run in dir once. A log contributes nothing from the point where it cannot be read.
// The times of the run are relative to started, or to the start that its files show if that is zero.
func Read(dir string, started time.Time) *Evidence {
	e := new(Evidence)
	m := model.Open(dir)
	if m.Err() != nil {
		return e
	}

	run := m.Files()
	began := run.Start()
	if !started.IsZero() {
		began = started.UnixNano()
	}
	for _, path := range run.Logs {
		node, _, _ := strings.Cut(filepath.Base(path), ".log")
		r := logReader{evidence: e, node: node, began: began, totals: make(map[key]int64)}
		r.read(path)
		r.finish()
	}
	return e
}

// logReader adds the log of one node to the evidence of a run.
type logReader struct {
	evidence *Evidence
	node     string
	began    int64 // the start of the run, in nanoseconds since 1970

	totals    map[key]int64 // the restarts and the rejected messages that the metrics have counted
	raceBytes int           // how much more text may belong to the current report of a race; 0 outside of one
	// printed holds the panics in plain text and in records. They repeat the runtime's log lines, if there are any.
	printed Log
}

const (
	bufferBytes = 256 << 10
	// lineEndBytes is the number of bytes that are examined at each end of a long line. A line with a panic names the
	// actor before the panic's value, and has the stack after it.
	lineEndBytes = 1 << 20

	// These limit the text that is kept from one report of the race detector, and from all its reports in a run.
	raceBytesMax     = 64 << 10
	allRacesBytesMax = 16 << 20
)

// read adds the lines of the file at path.
func (r *logReader) read(path string) {
	file, err := textfile.Open(path, math.MaxInt64-1)
	if err != nil {
		return
	}
	defer file.Close()

	in := textfile.NewReaderSize(file, bufferBytes)
	var long []byte // the first and last parts of a line that is longer than the buffer
	for {
		line, err := in.ReadSlice('\n')
		if errors.Is(err, bufio.ErrBufferFull) {
			long = withoutMiddle(append(long, line...))
			continue
		}
		if long != nil {
			line = append(long, line...)
			long = nil
		}

		r.add(bytes.TrimRight(line, " \r\n"))
		if err != nil {
			return
		}
	}
}

// withoutMiddle shortens a line that is much longer than its two ends. A JSON object remains valid if both cuts are
// inside strings.
func withoutMiddle(line []byte) []byte {
	if len(line) < 3*lineEndBytes {
		return line
	}
	return slices.Delete(line, afterEscape(line, lineEndBytes), afterEscape(line, len(line)-lineEndBytes))
}

// afterEscape returns the first index, from the given one on, that is not inside an escape sequence of JSON.
func afterEscape(line []byte, from int) int {
	i := 0
	for i < from {
		switch {
		case line[i] != '\\':
			i++
		case line[i+1] == 'u':
			i += len(`\u0000`)
		default:
			i += len(`\n`)
		}
	}
	return i
}

// add adds one line.
func (r *logReader) add(line []byte) {
	if isRoutineRecord(line) {
		return
	}

	e := r.evidence
	object := runtimeObject(line)
	if object == nil {
		r.addToRace(line)
		if panicked := r.printed.panicInOtherLine(r.node, line); panicked != nil {
			event := actor.Record{Kind: actor.RecordPanic, Path: panicked.Path, Err: panicked}
			r.printed.add(r.node, r.timeOf(line), &event)
		}
		return
	}

	if fieldText(object, "event") == "metrics" {
		r.addMetrics(object)
		return
	}
	e.warnings.Add(r.node, object)
	e.waits.Add(r.node, object)
	e.addObject(r.node, r.timeOf(object), object)
}

// isRoutineRecord reports whether a line is the record of a message or a tick. Those make up nearly all of a trace and
// hold no evidence, so their beginning spares a search of the whole line.
func isRoutineRecord(line []byte) bool {
	rest, isRecord := bytes.CutPrefix(line, []byte(`{"time":`))
	if !isRecord || !bytes.HasSuffix(line, []byte("}")) {
		return false
	}

	_, rest, _ = bytes.Cut(rest, []byte(`,"event":"`))
	kind, rest, _ := bytes.Cut(rest, []byte(`"`))
	switch actor.RecordKind(kind) {
	case actor.RecordReceive, actor.RecordSend, actor.RecordTick:
		return bytes.HasPrefix(rest, []byte(`,"node":"`))
	}
	return false
}

// timeOf returns the time in a line, or [anyTime] if it has none.
func (r *logReader) timeOf(line []byte) span {
	for field := jsontext.In(line); field.Next(); {
		if logline.Canonical(string(field.Name)) != "time" {
			continue
		}
		if nanos := logline.ParseTime(field.Value); nanos != 0 {
			at := time.Duration(nanos - r.began)
			return span{at, at}
		}
	}
	return anyTime
}

// These lines begin and end a report of the race detector.
var (
	raceHeading = []byte("WARNING: DATA RACE")
	raceEnd     = []byte("==================")
)

// addToRace keeps a line if it may belong to a report of the race detector.
func (r *logReader) addToRace(line []byte) {
	if bytes.HasSuffix(line, raceHeading) {
		line = raceHeading
		r.raceBytes = raceBytesMax
	}

	reports := &r.evidence.RaceReports
	if len(line) >= r.raceBytes || len(*reports) > allRacesBytesMax {
		return
	}
	*reports = append(append(*reports, line...), '\n')
	r.raceBytes -= len(line) + 1
	if bytes.Equal(line, raceEnd) {
		r.raceBytes = 0
	}
}

// addMetrics adds the restarts and the rejected messages in a line with metrics.
func (r *logReader) addMetrics(object []byte) {
	// Most lines have neither, because the metrics omit a count of zero.
	if !bytes.Contains(object, []byte(`restarts":`)) && !bytes.Contains(object, []byte(`rejected":`)) {
		return
	}
	var line trace.MetricsLine
	if json.Unmarshal(object, &line) != nil || line.Interval <= 0 {
		return
	}

	interval := r.timeOf(object)
	if interval != anyTime {
		interval.from = max(0, interval.to-line.Interval)
	}
	for _, m := range line.Actors {
		if m.Rejected > 0 {
			r.totals[key{kind: actor.RecordRejected, node: r.node, path: m.Path}] += m.Rejected
		}
		if m.Restarts > 0 {
			k := key{kind: actor.RecordRestart, node: r.node, path: m.Path}
			r.totals[k] += m.Restarts
			r.evidence.tally(k).addTime(interval)
		}
	}
}

// finish adds what only counts if the runtime's log lines have not shown it.
func (r *logReader) finish() {
	e := r.evidence
	byPath := func(a, b key) int { return cmp.Or(cmp.Compare(a.path, b.path), cmp.Compare(a.kind, b.kind)) }
	for _, k := range slices.SortedFunc(maps.Keys(r.totals), byPath) {
		e.addTotal(k, r.totals[k])
	}

	isLoggedPanic := func(t *tally) bool { return t.kind == actor.RecordPanic && t.node == r.node }
	if slices.ContainsFunc(e.tallies, isLoggedPanic) {
		return
	}
	for _, printed := range r.printed.tallies {
		t := e.tally(printed.key)
		*t = *printed
		t.inexact = true // A node prints only its first panic.
	}
}
