package journal

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"eddy/actor"
	"eddy/internal/nodekit/disk"
	"eddy/internal/nodekit/limits"
)

// Records is a handle through which [Fetch] reads the durable records of a [Journal].
type Records struct{ actors actors }

// Records returns a handle that any actor of the node may pass to [Fetch] to read the journal's records.
func (j *Journal[M]) Records() Records {
	if j == nil {
		return Records{}
	}
	return Records{j.bare.actors}
}

// ErrGone means that the segment that held a record has been deleted.
var ErrGone = errors.New("the segment of this record was dropped")

// Fetch reads the records at the given positions. When the read completes, Fetch passes the result to wrap, and
// delivers the returned message to the calling actor. Reads do not wait for writes.
//
// Checksums cover whole batches, so Fetch does not verify them. A caller that must notice damage between two starts
// keeps a checksum of each record beside its position.
func Fetch[M any](c *actor.Context[M], from Records, at []Position, wrap func(records [][]byte, err error) M) {
	from.fetch(actor.ToMessage(c, func(a actor.Answer[[][]byte]) M { return wrap(a.Value, a.Err) }), at)
}

func (r Records) fetch(by actor.Asker[[][]byte], at []Position) {
	if r.actors == nil {
		r.actors = stopped
	}
	r.actors.fetch(by, at)
}

var stopped actors = refs{}

type reading interface{ read(*recordReader) }

type (
	fetching struct {
		at   []Position
		done actor.Reply[[][]byte]
	}
	scanning struct {
		from *scan
		done actor.Reply[piece]
	}
)

// recordReader is the actor that reads records, concurrently with the writer.
type recordReader struct {
	volume volume
	users  users
	open   map[uint32]*disk.File
}

func (r *recordReader) Receive(_ *actor.Context[reading], m reading) { m.read(r) }

// file returns the open file of a segment, which stays open for later reads.
func (r *recordReader) file(segment uint32) (*disk.File, error) {
	if f := r.open[segment]; f != nil {
		return f, nil
	}

	// A journal may have more segments than a process may open. close also creates the map for the first file.
	if len(r.open) >= limits.JournalOpenFiles.Get() || r.open == nil {
		r.close()
	}
	f, err := r.volume.Beside(suffixOf(segment))
	if errors.Is(err, fs.ErrNotExist) { // The segment was deleted after the caller had looked up the position.
		return nil, ErrGone
	}
	if err == nil {
		r.open[segment] = f
	}
	return f, err
}

func (r *recordReader) close() {
	for _, f := range r.open {
		_ = f.Close() // The file was only read.
	}
	r.open = make(map[uint32]*disk.File)
}

func (f fetching) read(r *recordReader) {
	records := make([][]byte, len(f.at))
	for i, at := range f.at {
		var err error
		records[i], err = r.record(at)
		if err != nil {
			f.done.Fail(err)
			return
		}
	}
	f.done.Send(records)
}

// guessBytes is the size of the first read for a record, whose length is not known yet. A longer record needs a second
// read.
const guessBytes = 4 << 10

// record reads the record whose length prefix is at the given position.
func (r *recordReader) record(at Position) ([]byte, error) {
	f, err := r.file(at.Segment())
	if err != nil {
		return nil, err
	}

	begin := make([]byte, guessBytes)
	n, err := f.ReadAt(begin, at.offset())
	if err != nil && !errors.Is(err, io.EOF) { // The guess may reach beyond the end of the segment.
		return nil, err
	}

	// No checksum has verified the prefix, so it may be damaged. No segment has offsets of more than offsetBits.
	size, length := binary.Uvarint(begin[:n])
	if length <= 0 || size >= 1<<offsetBits {
		return nil, noRecord(f, at)
	}
	if uint64(n-length) >= size { // The first read has covered the whole record.
		return begin[length : length+int(size) : length+int(size)], nil
	}

	// The length is compared with the file before it is allocated.
	if end := at.offset() + int64(length) + int64(size); end > f.Size() && !hasByte(f, end-1) {
		return nil, noRecord(f, at)
	}
	record := make([]byte, size)
	have := copy(record, begin[length:n])
	_, err = f.ReadAt(record[have:], at.offset()+int64(length+have))
	return record, err
}

// noRecord returns the error for a position at which a segment has no complete record.
func noRecord(f *disk.File, at Position) error {
	if _, err := f.ReadAt(make([]byte, 1), 0); errors.Is(err, io.EOF) {
		return ErrGone // A segment is emptied before it is removed.
	}
	return fmt.Errorf("%s is damaged: it has no record at byte %d", f.Name(), at.offset())
}

// hasByte reports whether the byte at an offset can be read. Unlike the size of f, it reflects the writes since f was
// opened.
func hasByte(f *disk.File, offset int64) bool {
	_, err := f.ReadAt(make([]byte, 1), offset)
	return err == nil
}

// scan is the state of a sequential read of a segment. Its ownership passes back and forth between the journal's owner
// and the recordReader.
type scan struct {
	segment uint32
	size    int64 // the length at which the segment was sealed
	reader  *reader
}

// piece is a run of consecutive records from a segment.
type piece struct {
	records []placedRecord
	last    bool // this is the segment's last piece
}

type placedRecord struct {
	at     Position
	record []byte
}

func (s scanning) read(r *recordReader) {
	p, err := s.from.next(r)
	if err != nil {
		s.done.Fail(err)
		return
	}
	s.done.Send(p)
}

// next reads the next piece of the segment. Pieces are bounded, so that a segment need not fit into memory.
func (s *scan) next(r *recordReader) (p piece, err error) {
	// The file is opened for each piece, because the owner may abandon the scan after any of them.
	f, err := r.volume.Beside(suffixOf(s.segment))
	if err != nil {
		return p, err
	}
	defer f.Close()

	if s.reader == nil {
		// This is the first piece. Load has already checked whose segment this is, so no header is required.
		s.reader, err = readSegment(f, s.segment, Header{}, Options{})
		if err != nil {
			return p, err
		}
	}
	s.reader.from = f

	for bytes := 0; bytes < limits.JournalPieceBytes.Get(); {
		at, record, err := s.reader.read()
		if errors.Is(err, io.EOF) && s.reader.at < s.size {
			return p, s.reader.cut(s.size)
		}
		if err != nil {
			p.last = errors.Is(err, io.EOF) // After any other error, the segment must not be taken for cleaned.
			return p, ignoreEOF(err)
		}
		// The next read may overwrite the record, so the piece gets a copy. Even an empty record counts towards the
		// bound.
		p.records = append(p.records, placedRecord{positionOf(s.segment, at), append([]byte(nil), record...)})
		bytes += len(record) + 1
	}
	return p, nil
}

// Stopped releases the disk.
func (r *recordReader) Stopped() {
	r.close()
	_ = r.users.leave() // The keeper logs errors from closing the disk.
}
