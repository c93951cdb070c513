// Package logtimes stores when the lines of a node's log were written. The log stays as the node wrote it, so the times
// are in a file of their own. Each of its lines has a time, in ns since the start of the run, and the number of lines
// of the log that ended then. The time -1 stands for lines whose time was not noted. The simulator adds a third number,
// the rank of the lines among the node's messages of that instant, as package logline defines it, and for a
// program on Eddy's runtime a fourth: by how many ns its clock was ahead of the simulator's.
//
// The file stops at 32 MiB.
package logtimes

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"eddy/internal/base/textfile"
	"eddy/internal/logformat/loggap"
)

const (
	bufferBytes = 16 << 10
	bytesMax    = 32 << 20 // the size of one file; later lines have no time
	unknown     = -1       // the time of lines that were skipped
)

// Path returns the path of the file with the times of a node.
func Path(runDir, node string) string { return filepath.Join(runDir, "log-times", node+".txt") }

// Written says when a line was written.
type Written struct {
	At    time.Duration
	Rank  int           // 0 if unknown
	Ahead time.Duration // a traced program's records of that moment have the time At+Ahead
}

// Writer appends to the times of one node. It ignores errors, because a run must continue when the disk is full.
type Writer struct {
	path    string
	now     func() time.Duration
	buffer  []byte
	skipped int  // the number of lines without a time since the last entry
	broken  bool // the file is missing some times, so further ones would belong to the wrong lines
}

// NewWriter returns a Writer for a node of the run in runDir. It creates the file only if a line gets a time. The
// function now is needed only by [Writer.Write].
func NewWriter(runDir, node string, now func() time.Duration) *Writer {
	return &Writer{path: Path(runDir, node), now: now}
}

// Write notes that the node has just written text to its log.
func (w *Writer) Write(text []byte) (int, error) {
	if lines := bytes.Count(text, []byte{'\n'}); lines > 0 {
		w.Add(lines, Written{At: w.now()})
	}
	return len(text), nil
}

// Add notes when the next lines of the log were written.
func (w *Writer) Add(lines int, when Written) {
	if lines == 0 || w.broken {
		return
	}

	if w.skipped > 0 {
		w.appendEntry(w.skipped, Written{At: unknown})
		w.skipped = 0
	}
	w.appendEntry(lines, when)

	if len(w.buffer) >= bufferBytes {
		w.Flush()
	}
}

// Skip notes that the next lines of the log get no time.
func (w *Writer) Skip(lines int) { w.skipped += lines }

func (w *Writer) appendEntry(lines int, when Written) {
	w.buffer = strconv.AppendInt(w.buffer, int64(when.At), 10)
	w.buffer = append(w.buffer, ' ')
	w.buffer = strconv.AppendInt(w.buffer, int64(lines), 10)
	if when.Rank > 0 {
		w.buffer = append(w.buffer, ' ')
		w.buffer = strconv.AppendInt(w.buffer, int64(when.Rank), 10)
	}
	if when.Rank > 0 && when.Ahead > 0 {
		w.buffer = append(w.buffer, ' ')
		w.buffer = strconv.AppendInt(w.buffer, int64(when.Ahead), 10)
	}
	w.buffer = append(w.buffer, '\n')
}

// Flush writes the times that have been noted.
func (w *Writer) Flush() {
	if len(w.buffer) == 0 {
		return
	}
	text := w.buffer
	w.buffer = w.buffer[:0]
	w.broken = true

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
	path    string // empty if no further line has a time
	offset  int64  // the position of rest in the file
	rest    []byte
	atEnd   bool // the file has no further entry, unless it grows
	current Written
	last    int // the number of the last line that has the current time
}

// Open returns a Reader for a node of the run in runDir. If the run has no times for the node, no line has one.
func Open(runDir, node string) *Reader {
	if runDir == "" {
		return &Reader{}
	}
	return &Reader{path: Path(runDir, node)}
}

// Refresh lets the reader find the times that have been written since it reached the end of the file.
func (r *Reader) Refresh() { r.atEnd = false }

// Observe must be called for every line of the log that is not a trace record. Once the log has been shortened to its
// limit, its lines can no longer be counted.
func (r *Reader) Observe(line []byte) {
	if loggap.MarksLimit(line) {
		*r = Reader{}
	}
}

// Time returns when the line with a number was written, counting from 1. The numbers must not decrease.
func (r *Reader) Time(number int) (when Written, known bool) {
	for r.last < number {
		if !r.advance() {
			return Written{}, false
		}
	}
	return r.current, r.current.At != unknown
}

// advance reads the next entry, and reports whether there is one.
func (r *Reader) advance() bool {
	if r.path == "" || r.atEnd {
		return false
	}
	if bytes.IndexByte(r.rest, '\n') < 0 {
		r.fill()
	}
	entry, rest, whole := bytes.Cut(r.rest, []byte{'\n'})
	if !whole {
		r.atEnd = true
		return false
	}

	var numbers [4]int64 // the time, the number of lines, the rank, and the lead of the clock
	fields := bytes.TrimSpace(entry)
	for i := 0; i < len(numbers) && len(fields) > 0; i++ {
		var field []byte
		field, fields, _ = bytes.Cut(fields, []byte{' '})
		n, err := strconv.ParseInt(string(field), 10, 64)
		if err != nil || n < unknown {
			numbers[1] = 0
			break
		}
		numbers[i] = n
	}
	if numbers[1] <= 0 { // The file is damaged.
		r.path = ""
		return false
	}

	r.offset += int64(len(entry)) + 1
	r.rest = rest
	r.last += int(numbers[1])
	r.current = Written{At: time.Duration(numbers[0]), Rank: int(numbers[2]), Ahead: time.Duration(numbers[3])}
	return true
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

// Rewriter makes the times for a log that is being rewritten without some of its lines.
type Rewriter struct {
	path   string
	old    *Reader
	times  *Writer
	number int // the number of the last line of the old log
}

// NewRewriter returns a Rewriter for a node of the run in runDir.
func NewRewriter(runDir, node string) *Rewriter {
	path := Path(runDir, node)
	_ = os.Remove(path + ".new") // An interrupted command may have left it.
	return &Rewriter{path: path, old: Open(runDir, node), times: &Writer{path: path + ".new"}}
}

// Add takes the next line of the old log, and whether the new log has it too.
func (r *Rewriter) Add(line []byte, kept bool) {
	r.number++
	r.old.Observe(bytes.TrimRight(line, "\r\n"))
	if !kept {
		return
	}

	if when, known := r.old.Time(r.number); known {
		r.times.Add(1, when)
	} else {
		r.times.Skip(1)
	}
}

// Replace removes the old times, calls replaceLog, and stores the new times if that succeeds. In this order, no failure
// leaves a log with the times of another.
func (r *Rewriter) Replace(replaceLog func() error) error {
	r.times.Flush()
	defer os.Remove(r.times.path)

	if err := os.Remove(r.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := replaceLog(); err != nil {
		return err
	}

	if err := os.Rename(r.times.path, r.path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
