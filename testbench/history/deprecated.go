// Package history forwards the names that earlier releases exported from this path to package eddy/workload/history.
//
// Deprecated: use eddy/workload/history.
package history

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"

	"eddy/workload/history"
)

// These types represent a history.
//
// Deprecated: use eddy/workload/history.
type (
	History        = history.History
	Op             = history.Op
	Pairing        = history.Pairing
	TruncatedError = history.TruncatedError
	Type           = history.Type
)

// These are the operation types, and the process ID of the nemesis.
//
// Deprecated: use eddy/workload/history.
const (
	Invoke  = history.Invoke
	OK      = history.OK
	Fail    = history.Fail
	Info    = history.Info
	Nemesis = history.Nemesis
)

// Canonical returns the canonical form of a JSON value.
//
// Deprecated: use eddy/workload/history.
func Canonical(raw json.RawMessage) string { return history.Canonical(raw) }

// Compare defines a total order on values in canonical form.
//
// Deprecated: use eddy/workload/history.
func Compare(a, b string) int { return history.Compare(a, b) }

// EachElement calls f with each element of a JSON list.
//
// Deprecated: use eddy/workload/history.
func EachElement(raw json.RawMessage, f func(element json.RawMessage) bool) bool {
	return history.EachElement(raw, f)
}

// Read reads a history in any supported format.
//
// Deprecated: use eddy/workload/history.
func Read(src io.Reader, name string) (History, error) { return history.Read(src, name) }

// ReadFile is like [Read], but reads the file at path.
//
// Deprecated: use eddy/workload/history.
func ReadFile(path string) (History, error) { return history.ReadFile(path) }

// ReadFileAssuming is like [ReadFile], but also returns the assumptions that it made while reading.
//
// Deprecated: use eddy/workload/history.
func ReadFileAssuming(path string) (h History, assumed []string, err error) {
	return history.ReadFileAssuming(path)
}

// ReadResults converts Maelstrom's results.edn to JSON.
//
// Deprecated: use eddy/workload/history.
func ReadResults(src io.Reader, name string) (json.RawMessage, error) {
	return history.ReadResults(src, name)
}

// ReadResultsFile is like [ReadResults], but reads the file at path.
//
// Deprecated: use eddy/workload/history.
func ReadResultsFile(path string) (json.RawMessage, error) { return history.ReadResultsFile(path) }

// Reader reads history.jsonl one operation at a time.
//
// Deprecated: use [Read], which accepts every history format.
type Reader struct {
	src   *bufio.Reader
	name  string
	line  int
	lines *history.Decoder
}

// NewReader returns a Reader that reads from src. Error messages mention name, which is usually a path.
//
// Deprecated: use [Read].
func NewReader(src io.Reader, name string) *Reader {
	return &Reader{src: bufio.NewReader(src), name: name, lines: new(history.Decoder)}
}

// Next returns the next operation, or io.EOF after the last one.
func (r *Reader) Next() (op Op, err error) {
	for {
		line, err := r.src.ReadBytes('\n')
		if err == io.EOF && len(line) == 0 {
			return op, err
		}
		r.line++
		line = bytes.TrimSpace(line)
		if len(line) == 0 && err == nil {
			continue
		}

		if err == nil || err == io.EOF {
			var found bool
			op, found, err = r.lines.Decode(line)
			if err == nil && !found {
				continue
			}
		}
		if err != nil {
			return Op{}, fmt.Errorf("%s, line %d: %w", r.name, r.line, err)
		}
		return op, nil
	}
}

// Writer writes history.jsonl one operation at a time.
//
// Deprecated: format each line with [eddy/workload/history.Op.AppendJSON].
type Writer struct{ to *bufio.Writer }

// NewWriter returns a Writer that writes to dst. The caller must call Flush after the last operation.
//
// Deprecated: format each line with [eddy/workload/history.Op.AppendJSON].
func NewWriter(dst io.Writer) *Writer { return &Writer{bufio.NewWriterSize(dst, 1<<16)} }

// Write writes an operation. Its Value and Error must be valid JSON.
func (w *Writer) Write(op Op) error {
	for _, raw := range []*json.RawMessage{&op.Value, &op.Error} {
		if bytes.ContainsAny(*raw, "\n\r") {
			var compact bytes.Buffer
			if err := json.Compact(&compact, *raw); err != nil {
				return fmt.Errorf("write operation %d: its value or error is not JSON: %w", op.Index, err)
			}
			*raw = compact.Bytes()
		}
	}
	if _, err := w.to.Write(append(op.AppendJSON(nil), '\n')); err != nil {
		return fmt.Errorf("write operation %d: %w", op.Index, err)
	}
	return nil
}

// Flush writes any buffered data.
func (w *Writer) Flush() error {
	if err := w.to.Flush(); err != nil {
		return fmt.Errorf("write history: %w", err)
	}
	return nil
}
