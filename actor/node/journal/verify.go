package journal

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"eddy/internal/nodekit/disk"
)

// Verify returns the error with which [Load] would reject a journal because its files are damaged, missing or mixed up.
// The argument is the file that lists the segments, such as data/n1.journal. Verify changes nothing, and does not check
// which node or service the journal belongs to.
func Verify(file string) error {
	d, err := disk.OpenReadOnly(file)
	if err != nil {
		return err
	}
	defer d.Close()

	v := verifier{
		volume:  d,
		options: Options{OldestFormat: math.MinInt},
		replay:  func(Position, []byte) error { return nil },
	}
	list, err := v.readList()
	if err != nil {
		return err
	}

	v.header = list.Header
	if _, err := v.leftovers(list.Segments); err != nil {
		return err
	}
	switch {
	case list.Segments != nil:
		_, _, err = v.segments(list.listing)
	case d.Size() > 0: // The file is a whole journal in the older format.
		_, err = v.replayFile(d, max(list.Segment, 1))
	}
	return err
}

// verifier reads and verifies the files of a journal, and changes none of them.
type verifier struct {
	volume  volume
	header  Header
	options Options
	replay  func(at Position, record []byte) error
	records int // number of records that have been read
}

// readList reads the first file. Segments is nil if the file is empty, or is a whole journal in the older format.
func (v *verifier) readList() (f listFile, err error) {
	size := v.volume.Size()
	if size == 0 {
		return f, nil
	}

	begin := make([]byte, min(size, windowBytes))
	if _, err := v.volume.ReadAt(begin, 0); err != nil {
		return f, err
	}
	if size > windowBytes && isListing(begin) {
		if begin, err = v.volume.Read(); err != nil {
			return f, err
		}
	}

	l, lineBytes, err := parseListing(v.volume.Name(), begin)
	return listFile{listing: l, lineBytes: int64(lineBytes)}, err
}

// segments replays the listed segments, and returns their valid lengths. newest is the reader of the segment with the
// last batch, which may be torn, or nil if there is no batch.
func (v *verifier) segments(l listing) (lengths []int64, newest *reader, err error) {
	for i, n := range l.Segments {
		r, err := v.segment(n)
		switch {
		case err != nil:
			return nil, nil, err
		case r.size == 0 && i == len(l.Segments)-1:
			// This is no deletion, but a bad copy: the active segment had its header before it was listed, and it is
			// never deleted.
			return nil, nil, fmt.Errorf("%s is empty, but it is the newest segment of a journal. "+
				"Restore all files of the node as they were when it stopped", r.file)
		case r.at < l.syncedAt(i):
			return nil, nil, r.cut(l.syncedAt(i))
		case r.last > 0 && newest != nil && newest.at < newest.size:
			// Only the last batch of the whole journal can be torn, so this is corruption.
			return nil, nil, newest.damage("it is incomplete, but later batches exist")
		}

		// A segment is listed before it gets records, so the last one may have only its header.
		if r.at < r.size || r.last > 0 { // The segment has a torn batch or a complete one.
			newest = r
		}
		lengths = append(lengths, r.at)
	}
	return lengths, newest, nil
}

// segment replays the records of a segment.
func (v *verifier) segment(n uint32) (*reader, error) {
	f, err := v.volume.Beside(suffixOf(n))
	if err != nil {
		return nil, fmt.Errorf("a segment that %s lists is missing: %w. "+
			"Restore all files of the node as they were when it stopped", v.volume.Name(), err)
	}
	defer f.Close()
	return v.replayFile(f, n)
}

func (v *verifier) replayFile(f *disk.File, n uint32) (*reader, error) {
	r, err := readSegment(f, n, v.header, v.options)
	for err == nil {
		var at int64
		var record []byte
		at, record, err = r.read()
		if err == nil {
			v.records++
			err = v.replay(positionOf(n, at), record)
		}
	}
	return r, ignoreEOF(err) // A torn batch also ends with io.EOF. Only the caller can decide whether it may be torn.
}

// readSegment returns a reader that is positioned at the first batch of a segment. Unless want is zero, it checks the
// segment's header against want.
func readSegment(f *disk.File, n uint32, want Header, o Options) (*reader, error) {
	r := &reader{file: f.Name(), suffix: suffixOf(n), from: f, size: f.Size(), bug: o.Bug}
	if r.size == 0 { // The keeper truncates a segment to delete it, so an empty one needs no header.
		return r, nil
	}

	begin, err := r.bytes(0, min(r.size, windowBytes))
	if err != nil {
		return r, err
	}
	l, size, err := parseListing(r.file, begin)
	isThisSegment := l.Segment == n || (l.Segment == 0 && n == 1) // A single-file journal has become segment 1.
	switch {
	case err != nil:
	case l.Segments != nil || !isThisSegment: // Files have been mixed up, so the order of the records would be wrong.
		err = fmt.Errorf("%s is not segment %d of a journal. "+
			"Restore all files of the node as they were when it stopped", r.file, n)
	case want != Header{}:
		err = l.check(r.file, want, o.oldestFormat())
	}

	r.begin = int64(size)
	r.at = r.begin
	return r, err
}

// leftovers returns the suffixes of the unlisted segments that a kill has left behind. It returns an error for an
// unlisted segment that no kill explains.
func (v *verifier) leftovers(list []uint32) ([]string, error) {
	suffixes, err := v.volume.Suffixes()
	if err != nil {
		return nil, err
	}

	var left []string
	for _, suffix := range suffixes {
		n := segmentOf(suffix)
		if n == 0 || slices.Contains(list, n) {
			continue
		}
		f, err := v.volume.Beside(suffix)
		if err != nil {
			return nil, err
		}
		if err := errors.Join(v.checkUnlisted(f, n, list), f.Close()); err != nil {
			return nil, err
		}
		left = append(left, suffix)
	}
	return left, nil
}

// checkUnlisted returns an error if an unlisted segment shows that the list is out of date or lost.
func (v *verifier) checkUnlisted(f *disk.File, n uint32, list []uint32) error {
	const remedy = "restore all files of the node as they were when it stopped, or move them to another directory"

	if v.volume.Size() == 0 {
		// The first file gets its contents before any segment exists. Earlier releases began with the header of
		// segment 1 instead.
		r, err := readSegment(f, n, Header{}, Options{})
		if n == 1 && err == nil && r.size > 0 && r.at == r.size {
			return nil
		}
		return fmt.Errorf("%s is a segment of a journal, but %s is empty, and does not list it: %s",
			f.Name(), v.volume.Name(), remedy)
	}

	// An older segment has been dropped, or is a snapshot that was never listed. A newer one with only its header was
	// created just before a kill, because a segment receives records only after it has been listed.
	newer := len(list) == 0 || n > list[len(list)-1]
	// An interrupted migration may have left a link to the single file.
	linked := len(list) == 0 && n == 1
	if newer && !linked && f.Size() > int64(len(v.header.segment(n))) {
		return fmt.Errorf("%s has records, but %s does not list it: %s", f.Name(), v.volume.Name(), remedy)
	}
	return nil
}
