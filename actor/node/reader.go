package node

import (
	"bytes"
	"fmt"
	"io"
)

// LineMaxDefault is the default maximum length of an input line, in bytes, excluding the line feed.
const LineMaxDefault = 64 << 20

// lineReader splits a stream into lines. It reads into large buffers (blocks) that it never reuses, so messages can
// alias their lines, and most lines need no allocation.
type lineReader struct {
	src      io.Reader
	block    []byte // the current read buffer
	consumed int    // bytes of block that were returned as lines
	limit    int    // maximum length of a line, in bytes
	err      error  // the error of the last read; returned once the buffered lines are consumed
}

const (
	blockBytes    = 64 << 10 // minimum size of a block
	maxEmptyReads = 100      // consecutive reads without data or error before fill gives up
)

func newLineReader(from io.Reader, limit int) *lineReader {
	return &lineReader{src: from, limit: limit, block: make([]byte, 0, blockBytes)}
}

// lineTooLongError is the error for a line that exceeds the limit. It keeps the beginning of the line, which may name
// the sender.
type lineTooLongError struct {
	prefix []byte // the beginning of the line
	length int    // length of the whole line, in bytes
	limit  int
}

func (e *lineTooLongError) Error() string {
	return fmt.Sprintf("line of %d bytes exceeds the limit of %d", e.length, e.limit)
}

// next returns the next line without its line feed. After a *lineTooLongError, it continues with the next line. The
// last line needs no line feed.
func (r *lineReader) next() ([]byte, error) {
	searched := 0
	for {
		pending := r.block[r.consumed:]
		if i := bytes.IndexByte(pending[searched:], '\n'); i >= 0 {
			line := pending[: searched+i : searched+i]
			r.consumed += searched + i + 1
			return r.checkLength(line)
		}
		searched = len(pending)
		if r.err != nil {
			return r.lastLine(pending)
		}
		if len(pending) > r.limit {
			return nil, r.skipLine(pending)
		}
		r.fill(pending)
	}
}

// lastLine returns the final line of an input that has no trailing line feed, or the read error if no bytes are
// pending.
func (r *lineReader) lastLine(pending []byte) ([]byte, error) {
	if len(pending) == 0 {
		return nil, r.err
	}
	r.consumed = len(r.block)
	return r.checkLength(pending)
}

// checkLength returns the line, or an error if it is too long.
func (r *lineReader) checkLength(line []byte) ([]byte, error) {
	if len(line) > r.limit {
		return nil, &lineTooLongError{prefix: line, length: len(line), limit: r.limit}
	}
	return line, nil
}

// fill reads more input. If the block is full, it copies the unfinished line to a new, possibly larger block.
func (r *lineReader) fill(pending []byte) {
	if len(r.block) == cap(r.block) {
		size := blockBytes
		for size < 2*len(pending) {
			size *= 2
		}
		r.block = append(make([]byte, 0, size), pending...)
		r.consumed = 0
	}
	for range maxEmptyReads {
		n, err := r.src.Read(r.block[len(r.block):cap(r.block)])
		r.block = r.block[:len(r.block)+n]
		if r.err = err; n > 0 || err != nil {
			return
		}
	}
	r.err = io.ErrNoProgress
}

// skipLine skips the rest of a line that is too long.
func (r *lineReader) skipLine(pending []byte) error {
	tooLong := &lineTooLongError{prefix: bytes.Clone(pending[:min(len(pending), blockBytes)]), length: len(pending), limit: r.limit}
	r.block, r.consumed = make([]byte, 0, blockBytes), 0
	for {
		r.block = r.block[:0] // Reuse is safe: no line was returned from this block.
		r.fill(nil)
		i := bytes.IndexByte(r.block, '\n')
		if i >= 0 {
			tooLong.length += i
			r.consumed = i + 1
			return tooLong
		}
		tooLong.length += len(r.block)
		if r.err != nil {
			r.consumed = len(r.block)
			return tooLong
		}
	}
}
