package node

import (
	"bytes"
	"fmt"
	"io"
)

// This file splits the input of a node into lines of a limited length.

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
	BlockBytes    = 64 << 10 // minimum size of a block
	maxEmptyReads = 100      // consecutive reads without data or error before fill gives up
)

// newLineReader returns a reader for lines of at most limit bytes.
func newLineReader(from io.Reader, limit int) *lineReader {
	return &lineReader{src: from, limit: limit, block: make([]byte, 0, BlockBytes)}
}

// lineTooLongError is the error for a line that exceeds the limit. It keeps the beginning of the line, which may name
// the sender.
type lineTooLongError struct {
	Prefix []byte // the beginning of the line
	Length int    // length of the whole line, in bytes
	Limit  int
}

func (e *lineTooLongError) Error() string {
	return fmt.Sprintf("line of %d bytes exceeds the limit of %d", e.Length, e.Limit)
}

// Next returns the next line without its line feed. After a *lineTooLongError, it continues with the next line. The
// last line needs no line feed.
func (r *lineReader) Next() ([]byte, error) {
	searched := 0 // A long line takes many reads, and is searched only once.
	for {
		pending := r.block[r.consumed:]
		if i := bytes.IndexByte(pending[searched:], '\n'); i >= 0 {
			// The capacity ends with the line, so that an append to it cannot overwrite the next one.
			line := pending[: searched+i : searched+i]
			r.consumed += searched + i + 1
			return r.checkLength(line)
		}
		searched = len(pending)

		if r.err != nil {
			return r.lastLine(pending)
		}
		if len(pending) > r.limit {
			// The limit applies before the end of the line is known, so that it bounds the memory.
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
		return nil, &lineTooLongError{Prefix: line, Length: len(line), Limit: r.limit}
	}
	return line, nil
}

// fill reads more input. If the block is full, it copies the unfinished line to a new, possibly larger block.
func (r *lineReader) fill(pending []byte) {
	if len(r.block) == cap(r.block) {
		// Earlier lines still alias the old block, so it cannot be reused. Doubling bounds the copying of a long line.
		size := BlockBytes
		for size < 2*len(pending) {
			size *= 2
		}
		r.block = append(make([]byte, 0, size), pending...)
		r.consumed = 0
	}

	// An io.Reader may return neither data nor an error.
	for range maxEmptyReads {
		n, err := r.src.Read(r.block[len(r.block):cap(r.block)])
		r.block = r.block[:len(r.block)+n]
		r.err = err
		if n > 0 || err != nil {
			return
		}
	}
	r.err = io.ErrNoProgress
}

// skipLine skips the rest of a line that is too long.
func (r *lineReader) skipLine(pending []byte) error {
	tooLong := &lineTooLongError{
		Prefix: bytes.Clone(pending[:min(len(pending), BlockBytes)]),
		Length: len(pending),
		Limit:  r.limit,
	}

	r.block = make([]byte, 0, BlockBytes) // Earlier lines may still alias the old block.
	r.consumed = 0
	for {
		r.block = r.block[:0] // Reuse is safe: no line was returned from this block.
		r.fill(nil)

		i := bytes.IndexByte(r.block, '\n')
		if i >= 0 {
			tooLong.Length += i
			r.consumed = i + 1
			return tooLong
		}

		tooLong.Length += len(r.block)
		if r.err != nil { // The input has ended within the line. The next call of Next returns that error.
			r.consumed = len(r.block)
			return tooLong
		}
	}
}
