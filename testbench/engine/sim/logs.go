package sim

import (
	"bytes"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/mattn/go-isatty"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/internal/actorkit/schedule"
	"eddy/internal/logformat/loggap"
	"eddy/internal/logformat/logtimes"
	"eddy/internal/stored"
	"eddy/internal/stored/actorevents"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// Logs writes the logs of a simulated cluster to a file for each node, to stderr, or to both. The logs use virtual
// time and are written on the simulator's goroutine, so the same seed reproduces them.
type Logs struct {
	dir    string // if empty, no files are written
	stderr bool
	level  zapcore.Level
	limit  loggap.Limit                  // initial size limit for each file
	to     func(id string, lines []byte) // if not nil, receives the lines instead of files
	now    func() time.Duration          // the simulator's clock; nil until a run begins
	byID   map[string]*nodeLog
	all    []*nodeLog // in the order in which the nodes started
	waits  actorevents.Waits
	warned actorevents.Warnings

	// A handler takes no time, so only the number of earlier messages shows where in an instant a line was written.
	instant  time.Duration    // the time of the last message
	messages map[string]int   // by node, the messages that it has received or sent at that time
	next     logtimes.Written // what a program has added to the position of its next line; see [host.Logs]
}

// LogsIn returns Logs that record entries at or above the given level. They are written to files in the existing
// directory dir, unless dir is empty, and to standard error if stderr is true.
func LogsIn(dir string, stderr bool, level zapcore.Level) *Logs {
	return &Logs{
		dir:      dir,
		stderr:   stderr,
		level:    level,
		byID:     make(map[string]*nodeLog),
		messages: make(map[string]int),
	}
}

// LogsTo returns Logs that pass complete lines to the given function.
func LogsTo(to func(id string, lines []byte), level zapcore.Level) *Logs {
	return &Logs{to: to, level: level, byID: make(map[string]*nodeLog)}
}

// of returns a node's log, which all its incarnations share.
func (l *Logs) of(id string) *nodeLog {
	log := l.byID[id]
	if log != nil {
		return log
	}

	log = &nodeLog{logs: l, id: id, limit: l.limit}
	if l.dir != "" {
		log.path = filepath.Join(l.dir, id+".log")
		_ = os.WriteFile(log.path, nil, 0o644) // An error here must not stop the run.
	}
	if l.now != nil && filepath.Base(l.dir) == stored.LogDir {
		_ = os.Remove(logtimes.Path(filepath.Dir(l.dir), id)) // It would describe an earlier log.
		log.times = logtimes.NewWriter(filepath.Dir(l.dir), id, nil)
	}

	l.byID[id] = log
	l.all = append(l.all, log)
	return log
}

// Records returns a function that appends complete lines to a node's log.
func (l *Logs) Records(id string) func(lines []byte) {
	log := l.of(id)
	return func(lines []byte) {
		log.records(lines)
		if log.times != nil {
			log.times.Skip(bytes.Count(lines, []byte("\n"))) // These lines have their own times and clocks.
		}
	}
}

// countMessage notes that a node has just received or sent a message. The logs may be nil.
func (l *Logs) countMessage(id string) {
	if l == nil || l.dir == "" {
		return
	}

	now := l.now()
	if now != l.instant {
		l.instant = now
		clear(l.messages)
	}
	l.messages[id]++
}

// lastLines returns the last lines of a node's zap logger. The logs may be nil.
func (l *Logs) lastLines(id string) []string {
	if l == nil || l.byID[id] == nil {
		return nil
	}
	return l.byID[id].last.Lines(math.MaxInt)
}

// noteTime notes that a node has just written text to its log, and after which of its messages.
func (l *Logs) noteTime(log *nodeLog, text []byte) {
	if log.times == nil {
		return
	}

	when := l.next
	l.next = logtimes.Written{}

	when.At = l.now()
	when.Rank++
	if when.At == l.instant {
		when.Rank += l.messages[log.id]
	}
	log.times.Add(bytes.Count(text, []byte("\n")), when)
}

// addOutput appends what a program has written to its log.
func (l *Logs) addOutput(id string, text []byte) {
	for line := range bytes.Lines(text) { // The runtime writes whole lines.
		l.note(id, line)
	}
	log := l.of(id)
	log.records(text)
	l.noteTime(log, text)
}

// logger returns a logger that writes to a node's log.
func (l *Logs) logger(id string, control schedule.Control) *zap.Logger {
	level := l.level
	if l.dir == "" && !l.stderr && l.to == nil {
		level = max(level, zapcore.WarnLevel) // Only the report reads these lines.
	}

	config := zap.NewProductionEncoderConfig()
	config.TimeKey = "time"
	config.EncodeTime = zapcore.EpochNanosTimeEncoder
	config.MessageKey = "event"
	return zap.New(zapcore.NewCore(zapcore.NewJSONEncoder(config), confinedLog{l.of(id), control}, level))
}

// confinedLog lets the simulator write the lines of the goroutines that a node has started.
type confinedLog struct {
	*nodeLog
	control schedule.Control
}

func (l confinedLog) Write(line []byte) (int, error) {
	if !l.control.IsStray() {
		return l.nodeLog.Write(line)
	}
	copied := bytes.Clone(line)
	l.control.Relay(func() { _, _ = l.nodeLog.Write(copied) })
	return len(line), nil
}

// note collects the warnings and the waits in a line of a node's log, for the report.
func (l *Logs) note(id string, line []byte) {
	l.waits.Add(id, line)
	l.warned.Add(id, line)
}

// around returns the report's lines about actors: those that the run has counted, and those from the logs. The
// report has the blocked handlers elsewhere.
func (l *Logs) around(counted []string, blocked []checker.Problem) []string {
	if len(blocked) > 0 {
		l.warned.DropBlocked()
	}
	if len(counted) > 0 {
		l.warned.DropCounted()
	}
	return slices.Concat(l.waits.Lines(), counted, l.warned.Lines())
}

// Close flushes any buffered lines.
func (l *Logs) Close() {
	for _, log := range l.all {
		if len(log.begun) > 0 {
			log.show(string(log.begun))
			log.begun = nil
		}

		_ = log.flush()
		log.limit.Traced = false
		log.buffer = log.limit.Rest()
		_ = log.flush()

		if log.times != nil {
			log.times.Flush()
		}
	}
}

// warnings returns a warning for each file that was truncated at its size limit. Call it after Close.
func (l *Logs) warnings() (all []string) {
	for _, log := range l.all {
		all = append(all, log.limit.Warnings(log.id)...)
	}
	return all
}

// nodeLog appends to a node's log. It reopens the file for each block that it writes, because the number of nodes
// may exceed the process's limit on open files.
type nodeLog struct {
	logs   *Logs
	id     string
	path   string // empty if there is no file
	buffer []byte
	limit  loggap.Limit
	times  *logtimes.Writer // nil unless the file belongs to a stored run
	begun  []byte           // partial line not yet shown on standard error; programs print a stack trace in pieces
	last   report.Tail      // the last lines of the zap logger
}

// nodeLogBytes is the buffer size at which lines are flushed to the file.
const nodeLogBytes = 256 << 10

// records appends trace lines, or a program's output, which may contain partial lines.
func (l *nodeLog) records(lines []byte) {
	if l.logs.stderr {
		l.begun = append(l.begun, lines...)
		end := bytes.LastIndexByte(l.begun, '\n') + 1
		for line := range strings.Lines(string(l.begun[:end])) {
			l.show(line)
		}
		l.begun = append(l.begun[:0], l.begun[end:]...)
	}
	if l.logs.to != nil {
		l.logs.to(l.id, lines)
	}

	if l.path == "" {
		return
	}
	l.buffer = append(l.buffer, lines...)
	if len(l.buffer) >= nodeLogBytes {
		_ = l.flush()
	}
}

// show prints a line on standard error.
func (l *nodeLog) show(line string) {
	colours := isatty.IsTerminal(os.Stderr.Fd()) && report.Colours()
	fmt.Fprintf(os.Stderr, "%s: %s\n", l.id, report.NodeLine(strings.TrimRight(line, "\r\n"), colours))
}

// Write appends a line from the zap logger, and flushes it immediately.
func (l *nodeLog) Write(line []byte) (int, error) {
	_, _ = l.last.Write(line)
	l.logs.note(l.id, line)
	l.records(line)
	l.logs.noteTime(l, line)
	return len(line), l.flush()
}

func (l *nodeLog) flush() error {
	if len(l.buffer) == 0 {
		return nil
	}

	file, err := os.OpenFile(l.path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer file.Close()

	err = l.limit.Append(file, l.limit.Filter(l.buffer))
	l.buffer = l.buffer[:0]
	return err
}

func (l *nodeLog) Sync() error { return nil }
