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

// Batch holds the records that were written with one sync.
type Batch struct {
	Offset  int // offset of the batch in its file
	Records [][]byte
}

// Contents is the parsed contents of a journal file.
type Contents struct {
	Header Header
	// Segments lists the segment numbers if the file is a journal's index. Each segment's file name is the name of the
	// index, followed by a dot and the segment number.
	Segments []uint32
	Batches  []Batch
	End      int // offset of the end of the last complete batch
	Torn     int // number of bytes after End, which belong to a partially written (torn) batch
}

// Read parses a journal file, given its name and its entire contents. If the file is the index that lists a journal's
// segments, Read also reads the segments from the same directory, and Batches holds the batches of all of them. If a
// file is corrupt or cut short, Read returns the contents up to that point and an error that names the file and the
// offset.
func Read(file string, all []byte) (Contents, error) {
	c, err := Parse(file, all)
	if _, missing := os.Stat(file); err != nil || missing != nil {
		return c, err // The bytes may come from a simulated disk.
	}

	for _, number := range c.Segments {
		path := fmt.Sprintf("%s.%d", file, number)
		data, err := os.ReadFile(path)
		if err != nil {
			return c, err
		}
		if len(data) == 0 {
			continue // The node was about to delete this segment.
		}

		segment, err := Parse(path, data)
		c.Batches = append(c.Batches, segment.Batches...) // The batches before any damage are returned too.
		if err != nil {
			return c, err
		}
	}

	if c.Segments == nil {
		return c, nil
	}
	return c, Verify(file)
}

// Parse is like [Read], but it parses only the given bytes, and does not read the segment files that they list.
func Parse(file string, all []byte) (Contents, error) {
	l, begin, err := parseListing(file, all)
	if err != nil {
		return Contents{}, err
	}
	if l.Segments != nil {
		return Contents{Header: l.Header, Segments: l.Segments, End: len(all)}, nil
	}
	batches, end, err := readBatches(file, all, begin, "")
	return Contents{Header: l.Header, Batches: batches, End: end, Torn: len(all) - end}, err
}

// readBatches returns the batches that start at offset at, and the end of the last complete one. Any bytes after that
// belong to a torn batch.
func readBatches(file string, all []byte, at int, bug Bug) (batches []Batch, end int, err error) {
	r := &reader{file: file, size: int64(len(all)), at: int64(at), window: all, bug: bug}
	for {
		err := r.next()
		if err != nil {
			return batches, int(r.at), ignoreEOF(err)
		}

		b := Batch{Offset: int(r.last)}
		for r.more() {
			_, record, err := r.nextRecord()
			if err != nil {
				r.at = r.last // A batch counts only as a whole, so the valid part ends before it.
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
	suffix string // the segment's file name suffix
	from   io.ReaderAt
	size   int64
	begin  int64 // the end of the header
	at     int64 // the end of the last batch
	bug    Bug

	batches  int
	last     int64  // offset of the last batch; 0 if there is none
	record   int64  // offset of the next record in that batch
	records  int    // number of records read from that batch
	window   []byte // the buffered part of the file, which starts at windowAt
	windowAt int64
}

// windowBytes is the minimum size of a reader's reads.
const windowBytes = 1 << 20

// bytes returns n bytes at an offset. They are valid until the next call.
func (r *reader) bytes(at, n int64) ([]byte, error) {
	if at < r.windowAt || at+n > r.windowAt+int64(len(r.window)) {
		// Reading ahead lets many small records share one read. A larger record needs a larger window.
		size := min(max(n, windowBytes), r.size-at)
		if int64(cap(r.window)) < size {
			r.window = make([]byte, size)
		}
		r.window = r.window[:size]
		r.windowAt = at
		if _, err := r.from.ReadAt(r.window, at); err != nil {
			return nil, err
		}
	}
	return r.window[at-r.windowAt:][:n], nil
}

// next verifies the next batch, whose records nextRecord then returns. It returns io.EOF at the end of the file, and
// also if the remaining bytes are a torn batch.
func (r *reader) next() error {
	if r.size-r.at < headBytes { // The file ends here, or within a torn head.
		return io.EOF
	}

	// Verify the head.
	head, err := r.bytes(r.at, headBytes)
	if err != nil {
		return err
	}
	sum := binary.LittleEndian.Uint32(head[9:])
	want := headSum(head, r.at)
	if sum != want && r.bug != NoChecksum {
		// The batch is torn only if a sector of its head was never written, and no other batch follows. Its length
		// cannot be trusted, so that takes a search. A failed read must not pass for a torn batch, which Load would
		// truncate.
		rest, err := r.bytes(r.at, r.size-r.at)
		switch {
		case err != nil:
			return err
		case tornHead(rest, r.at) && !anyHead(rest[1:], r.at+1):
			return io.EOF
		}
		return r.damage(fmt.Sprintf("the checksum of its header is %08x, expected %08x", sum, want))
	}

	size := int64(binary.LittleEndian.Uint32(head[1:]))
	body := r.at + headBytes
	next := body + size
	if next > r.size { // The length is verified, so the file ends within a torn batch.
		return io.EOF
	}
	if size == 0 { // Every body has at least its mark.
		return r.damage("its length is 0")
	}

	// Verify the body, in parts, because it may be larger than the window. Reading it invalidates head.
	want = binary.LittleEndian.Uint32(head[5:])
	sum = 0
	for at := body; at < next; at += windowBytes {
		part, err := r.bytes(at, min(windowBytes, next-at))
		if err != nil {
			return err
		}
		sum = crc32.Update(sum, crc32.MakeTable(crc32.Castagnoli), part)
	}
	if sum != want && r.bug != NoChecksum {
		// Only the last batch can be torn, and only if one of its sectors was never written. Any other mismatch is
		// damage to records that may have been acknowledged.
		if next == r.size {
			if whole, err := r.bytes(r.at, next-r.at); err != nil || torn(whole, r.at) {
				return cmp.Or(err, io.EOF)
			}
		}
		return r.damage(fmt.Sprintf("its checksum is %08x, expected %08x", sum, want))
	}

	r.batches++
	r.records = 0
	r.last = r.at
	r.record = body
	r.at = next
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

// nextRecord returns the next record of the batch and the offset of its length prefix. The record is valid until the
// next call.
func (r *reader) nextRecord() (at int64, record []byte, err error) {
	at = r.record
	end := r.at - 1 // The mark follows the last record.
	r.records++

	length, err := r.bytes(at, min(binary.MaxVarintLen64, end-at))
	if err != nil {
		return 0, nil, err
	}
	size, n := binary.Uvarint(length)
	if n <= 0 || uint64(end-at)-uint64(n) < size {
		// The record would extend beyond its batch, which therefore no longer counts as read.
		r.batches--
		what := fmt.Sprintf("batch %d: record %d has an invalid length", r.batches+1, r.records)
		return 0, nil, damaged(r.file, r.last, what)
	}

	r.record = at + int64(n) + int64(size)
	record, err = r.bytes(at+int64(n), int64(size))
	return at, record, err
}

func (r *reader) damage(what string) error {
	return damaged(r.file, r.at, fmt.Sprintf("batch %d: %s", r.batches+1, what))
}

// cut returns the error for a file whose batches end before the length that has been synced.
func (r *reader) cut(synced int64) error {
	if r.size < synced {
		return damaged(r.file, r.at, fmt.Sprintf("it has only %d of the %d bytes that were synced", r.size, synced))
	}
	return r.damage("it is incomplete, although it was synced")
}

// ignoreEOF returns nil if err is io.EOF, and otherwise err.
func ignoreEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// torn reports whether part, which starts at offset at, contains a sector that reads as zeros because it was never
// written. A file system may extend a file before it writes the data.
func torn(part []byte, at int64) bool {
	for len(part) > 0 {
		n := min(int64(len(part)), sectorAfter(at)-at)
		if len(bytes.Trim(part[:n], "\x00")) == 0 {
			return true
		}
		part = part[n:]
		at += n
	}
	return false
}

func sectorAfter(at int64) int64 { return at - at%sectorBytes + sectorBytes }

// tornHead is like torn for a batch of unknown length. It examines only the sectors of the batch's head.
func tornHead(rest []byte, at int64) bool {
	return torn(rest[:min(int64(len(rest)), sectorAfter(at+headBytes-1)-at)], at)
}

// anyHead reports whether a valid batch head occurs anywhere in rest, which starts at offset at.
func anyHead(rest []byte, at int64) bool {
	for len(rest) >= headBytes {
		if rest[0] == mark && binary.LittleEndian.Uint32(rest[9:]) == headSum(rest, at) {
			return true
		}
		rest = rest[1:]
		at++
	}
	return false
}
