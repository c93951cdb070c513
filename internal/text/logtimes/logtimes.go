// Package logtimes stores when the lines of a node's log were written. The log stays as the node wrote it, so the times
// are in a file of their own. Each of its lines has a time, in ns since the start of the run, and the number of lines
// of the log that ended then.
//
// The file stops at 32 MiB.
package logtimes

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"eddy/internal/text/loggap"
	"eddy/internal/text/textfile"
)

const (
	bufferBytes = 16 << 10
	bytesMax    = 32 << 20 // of one file; later lines have no time
)

func pathOf(runDir, node string) string { return filepath.Join(runDir, "log-times", node+".txt") }

// Writer appends to the times of one node. It ignores errors, because a run must continue when the disk is full.
type Writer struct {
	path   string
	now    func() time.Duration
	buffer []byte
	broken bool // the file is missing some times, so further ones would belong to the wrong lines
}

// NewWriter returns a Writer for a node of the run in runDir. It creates the file only if the node logs something.
func NewWriter(runDir, node string, now func() time.Duration) *Writer {
	return &Writer{path: pathOf(runDir, node), now: now}
}

// Write notes that the node has just written text to its log.
func (w *Writer) Write(text []byte) (int, error) {
	if lines := bytes.Count(text, []byte{'\n'}); lines > 0 && !w.broken {
		if w.buffer = fmt.Appendf(w.buffer, "%d %d\n", w.now(), lines); len(w.buffer) >= bufferBytes {
			w.Flush()
		}
	}
	return len(text), nil
}

// Flush writes the times that have been noted.
func (w *Writer) Flush() {
	if len(w.buffer) == 0 {
		return
	}
	text := w.buffer
	w.buffer, w.broken = w.buffer[:0], true
	_ = os.Mkdir(filepath.Dir(w.path), 0o755) // Another node may have created it.
	file, err := os.OpenFile(w.path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return
	}
	defer file.Close()
	if info, err := file.Stat(); err == nil && info.Size() < bytesMax {
		_, err = file.Write(text)
		w.broken = err != nil
	}
}

// Reader finds the times of the lines of one log.
type Reader struct {
	path   string // empty if no further line has a time
	offset int64  // the position of rest in the file
	rest   []byte
	at     time.Duration
	last   int // the number of the last line that has this time
}

// Open returns a Reader for a node of the run in runDir. If the run has no times for the node, no line has one.
func Open(runDir, node string) *Reader {
	if runDir == "" {
		return &Reader{}
	}
	return &Reader{path: pathOf(runDir, node)}
}

// fill reads the next part of the file. It keeps no file open, because a listing reads the times of all nodes together.
func (r *Reader) fill() {
	file, err := textfile.OpenBinary(r.path)
	if err != nil {
		return
	}
	defer file.Close()
	buffer := make([]byte, bufferBytes)
	n, _ := file.ReadAt(buffer, r.offset) // An error leaves the later lines without a time.
	r.rest = buffer[:n]
}

// Time returns the time of the line with a number, counting from 1. It must be called for every line that is not a
// trace record, in order. Once the log has been shortened to its limit, its lines can no longer be counted.
func (r *Reader) Time(number int, line []byte) (at time.Duration, known bool) {
	if loggap.MarksLimit(line) {
		*r = Reader{}
	}
	for r.last < number {
		if r.path == "" {
			return 0, false
		}
		if bytes.IndexByte(r.rest, '\n') < 0 {
			r.fill()
		}
		entry, rest, whole := bytes.Cut(r.rest, []byte{'\n'})
		first, second, _ := bytes.Cut(bytes.TrimSpace(entry), []byte{' '})
		ns, err := strconv.ParseInt(string(first), 10, 64)
		lines, _ := strconv.Atoi(string(second))
		if !whole || err != nil || lines <= 0 {
			r.path = ""
			return 0, false
		}
		*r = Reader{r.path, r.offset + int64(len(entry)) + 1, rest, time.Duration(ns), r.last + lines}
	}
	return r.at, true
}
