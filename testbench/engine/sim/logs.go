package sim

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/mattn/go-isatty"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/internal/loggap"
	"eddy/workload/report"
)

// Logs are the logs of a simulated cluster: a file for each node, stderr, or both. Logs have the simulator's time and
// are written in its goroutine, so they replay with the seed.
type Logs struct {
	dir    string // empty for no files
	stderr bool
	level  zapcore.Level
	limit  loggap.Limit                  // the initial limit of each file
	to     func(id string, lines []byte) // in place of files; nil for none
	byID   map[string]*nodeLog
	all    []*nodeLog // in the order in which nodes began
}

// LogsIn returns logs of a level and above in an existing directory, none if dir is empty, and on stderr if that is
// true.
func LogsIn(dir string, stderr bool, level zapcore.Level) *Logs {
	return &Logs{dir: dir, stderr: stderr, level: level, byID: make(map[string]*nodeLog)}
}

// LogsTo returns logs that call to with whole lines.
func LogsTo(to func(id string, lines []byte), level zapcore.Level) *Logs {
	return &Logs{to: to, level: level, byID: make(map[string]*nodeLog)}
}

// of returns a node's log, which all its incarnations share.
func (l *Logs) of(id string) *nodeLog {
	log := l.byID[id]
	if log == nil {
		log = &nodeLog{logs: l, id: id, limit: l.limit}
		if l.dir != "" {
			log.path = filepath.Join(l.dir, id+".log")
			_ = os.WriteFile(log.path, nil, 0o644) // an error here does not stop the run
		}
		l.byID[id] = log
		l.all = append(l.all, log)
	}
	return log
}

// Records returns the function that appends whole lines to a node's log.
func (l *Logs) Records(id string) func(lines []byte) { return l.of(id).records }

// logger returns a logger that writes to a node's log, nil if logs are off.
func (l *Logs) logger(id string) *zap.Logger {
	if l.dir == "" && !l.stderr && l.to == nil {
		return nil
	}
	config := zap.NewProductionEncoderConfig()
	config.TimeKey, config.EncodeTime, config.MessageKey = "time", zapcore.EpochNanosTimeEncoder, "event"
	return zap.New(zapcore.NewCore(zapcore.NewJSONEncoder(config), l.of(id), l.level))
}

// Close writes the buffered lines.
func (l *Logs) Close() {
	for _, log := range l.all {
		if len(log.begun) > 0 {
			log.show(string(log.begun))
			log.begun = nil
		}
		_ = log.flush()
		log.limit.Traced, log.buffer = false, log.limit.Rest()
		_ = log.flush()
	}
}

// warnings returns a warning for each file that its limit has shortened. Call it after Close.
func (l *Logs) warnings() (all []string) {
	for _, log := range l.all {
		all = append(all, log.limit.Warnings(log.id)...)
	}
	return all
}

// nodeLog appends to a node's log. It opens the file for each block, because a cluster may have more nodes than a
// process may have open files.
type nodeLog struct {
	logs   *Logs
	id     string
	path   string // empty for no file
	buffer []byte
	limit  loggap.Limit
	begun  []byte // a line that is still to be shown on standard error: programs print a trace in pieces
}

// nodeLogBytes is the size at which buffered lines are written.
const nodeLogBytes = 256 << 10

// records takes lines of a trace, or parts of lines that a program prints.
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

// Write takes a line of zap's.
func (l *nodeLog) Write(line []byte) (int, error) {
	l.records(line)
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
