package node

import (
	"bytes"
	"fmt"
	"io"
)

// LineMaxDefault is the default maximum length of an input line, in bytes, excluding the line feed.
const LineMaxDefault = 64 << 20

// lineReader splits a stream into lines. It never reuses its blocks, so messages can alias their lines, and most lines
// need no allocation.
type lineReader struct {
	from  io.Reader
	block []byte // the current block
	taken int    // bytes of block that were returned as lines
	max   int    // maximum length of a line, in bytes
	err   error
}

const (
	blockBytes = 64 << 10
	readsMax   = 100 // consecutive reads without data or error before fill gives up
)

func newLineReader(from io.Reader, lineMax int) *lineReader {
	return &lineReader{from: from, max: lineMax, block: make([]byte, 0, blockBytes)}
}

// tooLong is the error for a line that exceeds the limit. It keeps the beginning of the line, which may name the
// sender.
type tooLong struct {
	begin []byte
	bytes int
	max   int
}

func (e *tooLong) Error() string {
	return fmt.Sprintf("line of %d bytes exceeds the limit of %d", e.bytes, e.max)
}

// next returns the next line without its line feed. After a *tooLong, it continues with the next line. The last line
// needs no line feed.
func (r *lineReader) next() ([]byte, error) {
	searched := 0
	for {
		pending := r.block[r.taken:]
		if i := bytes.IndexByte(pending[searched:], '\n'); i >= 0 {
			line := pending[: searched+i : searched+i]
			r.taken += searched + i + 1
			return r.checked(line)
		}
		searched = len(pending)
		if r.err != nil {
			return r.last(pending)
		}
		if len(pending) > r.max {
			return nil, r.skip(pending)
		}
		r.fill(pending)
	}
}

func (r *lineReader) last(pending []byte) ([]byte, error) {
	if len(pending) == 0 {
		return nil, r.err
	}
	r.taken = len(r.block)
	return r.checked(pending)
}

// checked returns the line, or an error if it is too long.
func (r *lineReader) checked(line []byte) ([]byte, error) {
	if len(line) > r.max {
		return nil, &tooLong{begin: line, bytes: len(line), max: r.max}
	}
	return line, nil
}

// fill reads more input. If the block is full, it copies the unfinished line to a new, perhaps larger block.
func (r *lineReader) fill(pending []byte) {
	if len(r.block) == cap(r.block) {
		size := blockBytes
		for size < 2*len(pending) {
			size *= 2
		}
		r.block = append(make([]byte, 0, size), pending...)
		r.taken = 0
	}
	for range readsMax {
		n, err := r.from.Read(r.block[len(r.block):cap(r.block)])
		r.block = r.block[:len(r.block)+n]
		if r.err = err; n > 0 || err != nil {
			return
		}
	}
	r.err = io.ErrNoProgress
}

// skip skips the rest of a line that is too long.
func (r *lineReader) skip(pending []byte) error {
	fault := &tooLong{begin: bytes.Clone(pending[:min(len(pending), blockBytes)]), bytes: len(pending), max: r.max}
	r.block, r.taken = make([]byte, 0, blockBytes), 0
	for {
		r.block = r.block[:0] // No line aliases this block.
		r.fill(nil)
		i := bytes.IndexByte(r.block, '\n')
		if i >= 0 {
			fault.bytes += i
			r.taken = i + 1
			return fault
		}
		fault.bytes += len(r.block)
		if r.err != nil {
			r.taken = len(r.block)
			return fault
		}
	}
}
