package journal

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
)

// Batch is the records that one sync covered.
type Batch struct {
	Offset  int // in its file
	Records [][]byte
}

// Contents are the contents of a file.
type Contents struct {
	Header Header
	// Segments are the numbers of the files that hold the records, if this one lists them: its name and .1, and so on.
	Segments []uint32
	Batches  []Batch
	End      int // of the last batch
	Torn     int // bytes after it, of a batch that a kill tore
}

// Read returns the contents of the file with this path and these bytes. If it is the file that lists the segments of a
// journal, Read also reads the segments beside it, and Batches has the batches of all of them. If a file is damaged,
// Read returns the contents before the damage and an error that names the file and the byte.
func Read(file string, all []byte) (Contents, error) {
	c, err := Parse(file, all)
	if _, missing := os.Stat(file); err != nil || missing != nil {
		return c, err // the bytes may come from a simulated disk
	}
	for _, number := range c.Segments {
		path := fmt.Sprintf("%s.%d", file, number)
		data, err := os.ReadFile(path)
		if err != nil {
			return c, err
		}
		if len(data) == 0 {
			continue // the node was about to delete it
		}
		segment, err := Parse(path, data)
		if c.Batches = append(c.Batches, segment.Batches...); err != nil {
			return c, err
		}
	}
	return c, nil
}

// Parse is like [Read], but it parses only the given bytes, and leaves the segments to the caller.
func Parse(file string, all []byte) (Contents, error) {
	l, begin, err := parseListing(file, all)
	if err != nil {
		return Contents{}, err
	}
	batches, end, err := readBatches(file, all, begin, "")
	return Contents{Header: l.Header, Segments: l.Segments, Batches: batches, End: end, Torn: len(all) - end}, err
}

// readBatches returns the batches from an offset on and the end of the last whole one. Bytes after that belong to a
// torn batch.
func readBatches(file string, all []byte, at int, bug Bug) (batches []Batch, end int, err error) {
	r := &reader{file: file, size: int64(len(all)), at: int64(at), window: all, bug: bug}
	for {
		err := r.next()
		if err != nil {
			return batches, int(r.at), finished(err)
		}
		b := Batch{Offset: int(r.last)}
		for r.more() {
			_, record, err := r.nextRecord()
			if err != nil {
				r.at = r.last
				return batches, int(r.at), err
			}
			b.Records = append(b.Records, record)
		}
		batches = append(batches, b)
	}
}

// reader reads the records of a file, batch by batch. It keeps only a part of the file in memory, however long a batch
// is.
type reader struct {
	file   string
	suffix string // of a segment
	from   io.ReaderAt
	size   int64
	begin  int64 // the end of the header
	at     int64 // the end of the last batch
	bug    Bug

	batches  int
	last     int64  // where the last batch begins; 0 for none
	record   int64  // where its next record begins
	records  int    // that were read of it
	window   []byte // a part of the file
	windowAt int64
}

// windowBytes is the least that a reader reads at once.
const windowBytes = 1 << 20

// bytes returns n bytes at an offset. They are valid until the next call.
func (r *reader) bytes(at, n int64) ([]byte, error) {
	if at < r.windowAt || at+n > r.windowAt+int64(len(r.window)) {
		size := min(max(n, windowBytes), r.size-at)
		if int64(cap(r.window)) < size {
			r.window = make([]byte, size)
		}
		r.window, r.windowAt = r.window[:size], at
		if _, err := r.from.ReadAt(r.window, at); err != nil {
			return nil, err
		}
	}
	return r.window[at-r.windowAt:][:n], nil
}

// next verifies the next batch, whose records nextRecord returns. At the end it returns io.EOF: bytes after the last
// batch belong to a torn one.
func (r *reader) next() error {
	if r.size-r.at < headBytes {
		return io.EOF
	}
	head, err := r.bytes(r.at, headBytes)
	if err != nil {
		return err
	}
	if sum, want := binary.LittleEndian.Uint32(head[9:]), headSum(head, r.at); sum != want && r.bug != NoChecksum {
		rest, err := r.bytes(r.at, r.size-r.at)
		switch {
		case err != nil:
			return err
		case tornHead(rest, r.at) && !anyHead(rest[1:], r.at+1):
			return io.EOF
		}
		return r.damage(fmt.Sprintf("the checksum of its header is %08x, expected %08x", sum, want))
	}
	size, want := int64(binary.LittleEndian.Uint32(head[1:])), binary.LittleEndian.Uint32(head[5:])
	body, next := r.at+headBytes, r.at+headBytes+size
	if next > r.size {
		return io.EOF
	}
	if size == 0 {
		return r.damage("it has no end")
	}
	sum := uint32(0)
	for at := body; at < next; at += windowBytes {
		part, err := r.bytes(at, min(windowBytes, next-at))
		if err != nil {
			return err
		}
		sum = crc32.Update(sum, crc32.MakeTable(crc32.Castagnoli), part)
	}
	if sum != want && r.bug != NoChecksum {
		if next == r.size {
			if whole, err := r.bytes(r.at, next-r.at); err != nil || torn(whole, r.at) {
				return cmp.Or(err, io.EOF)
			}
		}
		return r.damage(fmt.Sprintf("its checksum is %08x, expected %08x", sum, want))
	}
	r.batches, r.records = r.batches+1, 0
	r.last, r.record, r.at = r.at, body, next
	return nil
}

// read returns the next record of the file as nextRecord does, and io.EOF after the last one.
func (r *reader) read() (at int64, record []byte, err error) {
	for !r.more() {
		if err := r.next(); err != nil {
			return 0, nil, err
		}
	}
	return r.nextRecord()
}

// more reports whether the batch has another record, before the mark at its end.
func (r *reader) more() bool { return r.batches > 0 && r.record < r.at-1 }

// nextRecord returns the next record of the batch and its offset, where its length is. It is
// valid until the next call.
func (r *reader) nextRecord() (at int64, record []byte, err error) {
	at, end := r.record, r.at-1
	r.records++
	length, err := r.bytes(at, min(binary.MaxVarintLen64, end-at))
	if err != nil {
		return 0, nil, err
	}
	size, n := binary.Uvarint(length)
	if n <= 0 || uint64(end-at)-uint64(n) < size {
		r.batches--
		return 0, nil, damaged(r.file, r.last, fmt.Sprintf("batch %d: record %d has no sound length", r.batches+1, r.records))
	}
	r.record = at + int64(n) + int64(size)
	record, err = r.bytes(at+int64(n), int64(size))
	return at, record, err
}

func (r *reader) damage(what string) error {
	return damaged(r.file, r.at, fmt.Sprintf("batch %d: %s", r.batches+1, what))
}

// finished is the error of a reader that has read all batches: nil after an ordinary end.
func finished(err error) error {
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// torn reports whether a sector of the bytes at an offset was never written and reads as zeros: a file system may make a
// file longer before it writes the data.
func torn(part []byte, at int64) bool {
	for len(part) > 0 {
		n := min(int64(len(part)), sectorAfter(at)-at)
		if len(bytes.Trim(part[:n], "\x00")) == 0 {
			return true
		}
		part, at = part[n:], at+n
	}
	return false
}

func sectorAfter(at int64) int64 { return at - at%sectorBytes + sectorBytes }

// tornHead is torn for a batch of unknown length: it looks at the sectors of the batch's head.
func tornHead(rest []byte, at int64) bool {
	return torn(rest[:min(int64(len(rest)), sectorAfter(at+headBytes-1)-at)], at)
}

// anyHead reports whether a batch begins anywhere in the bytes at an offset.
func anyHead(rest []byte, at int64) bool {
	for ; len(rest) >= headBytes; rest, at = rest[1:], at+1 {
		if rest[0] == mark && binary.LittleEndian.Uint32(rest[9:]) == headSum(rest, at) {
			return true
		}
	}
	return false
}
