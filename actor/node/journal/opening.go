package journal

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"eddy/actor"
	"eddy/internal/disk"
)

// suffixOf returns the suffix that is added to the first file's name to form the name of a segment's file.
func suffixOf(segment uint32) string { return "." + strconv.FormatUint(uint64(segment), 10) }

// segmentOf is the inverse of suffixOf. It returns 0 if the suffix does not belong to a segment.
func segmentOf(suffix string) uint32 {
	n, err := strconv.ParseUint(strings.TrimPrefix(suffix, "."), 10, 32)
	if err != nil || suffixOf(uint32(n)) != suffix { // A suffix such as .01 is not the journal's.
		return 0
	}
	return uint32(n)
}

// segment returns the first line of a segment.
func (h Header) segment(number uint32) []byte {
	h.Segment = number
	return h.line()
}

func (l listing) line() []byte { return firstLine(versionList, l) }

// opening holds the state of Load while it replays a journal.
type opening struct {
	scope   actor.Scope
	volume  volume
	header  Header
	options Options
	nodes   []string // the nodes to record in the listing, or nil
	// compatible reports whether records that were written with one list of nodes are valid with another.
	compatible func(a, b []string) bool
	real       bool // the files are in a real directory, which may hold earlier data
	replay     func(at Position, record []byte) error

	outdated bool         // the listing has an older format, or other nodes
	any      bool         // at least one record has been read
	held     func() error // replays the record that the bug SkipLast is holding back
}

// open replays all records and fills the table. It returns the length of the active segment.
func (o *opening) open(t *table) (size int64, err error) {
	list, err := o.list()
	if err != nil {
		return 0, err
	}

	// A segment is listed before it gets records, so the last one may have only its header. newest is the reader of the
	// segment that holds the last batch, which may therefore be an earlier one.
	t.active = list[len(list)-1]
	newest := new(reader)
	var end int64
	for _, n := range list {
		r, err := o.segment(n)
		if err != nil {
			return 0, err
		}
		if n == t.active && r.size == 0 {
			// This is no deletion, but a bad copy: the active segment had its header before it was listed, and it is
			// never deleted.
			return 0, fmt.Errorf("%s is empty, but it is the newest segment of a journal. "+
				"Restore all files of the node as they were when it stopped", r.file)
		}
		if r.last > 0 && newest.at < newest.size {
			// Only the last batch of the whole journal can be torn, so this is corruption.
			return 0, newest.damage("it is incomplete, but later batches exist")
		}
		if r.at < r.size || r.last > 0 { // The segment has a torn batch or a complete one.
			newest = r
		}

		end = r.at
		t.sealed = append(t.sealed, Sealed{n, r.at})
		if r.size == 0 {
			t.drop(n) // A kill interrupted the deletion before the new list was written.
		}
	}
	t.sealed = t.sealed[:len(t.sealed)-1] // The last one is the active segment.

	// A torn batch is truncated only now that all segments are verified, because Load must not modify a file that it
	// rejects.
	if newest.file != "" {
		if err := o.settle(newest); err != nil {
			return 0, err
		}
	}
	if !o.any && o.real {
		// The imported data become records, so they are imported only once. A simulated disk has no earlier data.
		end, err = o.earlier(t.active, end)
		if err != nil {
			return 0, err
		}
	}

	if o.outdated {
		// The list must name the format and the nodes of the records that follow, so that a version that cannot read
		// them rejects the journal.
		return end, o.volume.Replace(listing{o.header, list, o.nodes}.line())
	}
	return end, nil
}

// settle makes the newest records durable, and truncates a torn batch at the end. The last batch may not be durable
// yet, because the node was killed before its sync or the sync failed.
func (o *opening) settle(r *reader) error {
	f, err := o.volume.Beside(r.suffix)
	if err != nil {
		return err
	}

	if r.at < r.size {
		err = f.Truncate(r.at)
	}
	if err == nil { // A sync alone is not enough after a failed one; see [disk.File.Renew].
		err = f.Renew(max(r.last, r.begin))
	}
	return errors.Join(err, f.Close())
}

// segment replays the records of a segment.
func (o *opening) segment(n uint32) (*reader, error) {
	f, err := o.volume.Beside(suffixOf(n))
	if err != nil {
		return nil, fmt.Errorf("a segment that %s lists is missing: %w. "+
			"Restore all files of the node as they were when it stopped", o.volume.Name(), err)
	}
	defer f.Close()

	r, err := readSegment(f, n, o.header, o.options)
	for err == nil {
		var at int64
		var record []byte
		at, record, err = r.read()
		if err == nil {
			err = o.replayRecord(positionOf(n, at), record)
		}
	}
	return r, ignoreEOF(err) // A torn batch also ends with io.EOF. Only open can decide whether it is the last one.
}

// replayRecord replays a record. With the bug SkipLast, it replays the previous record instead.
func (o *opening) replayRecord(at Position, record []byte) error {
	o.any = true
	if o.options.Bug != SkipLast {
		return o.replay(at, record)
	}

	before := o.held
	record = append([]byte(nil), record...)
	o.held = func() error { return o.replay(at, record) }
	if before == nil {
		return nil
	}
	return before()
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

// list returns the segments that the first file lists. It initialises a new journal, and migrates a single-file journal
// by making that file the first segment.
func (o *opening) list() (list []uint32, err error) {
	size := o.volume.Size()
	if size > 0 { // The first file is either the list of segments, or a whole journal in the older format.
		begin := make([]byte, min(size, windowBytes))
		if _, err := o.volume.ReadAt(begin, 0); err != nil {
			return nil, err
		}
		l, _, err := parseListing(o.volume.Name(), begin)
		if err == nil {
			err = o.check(l)
		}
		if err != nil {
			return nil, err
		}
		if l.Segments != nil {
			o.outdated = l.Format != o.header.Format || !slices.Equal(l.Nodes, o.nodes)
			return l.Segments, o.removeUnlisted(l.Segments)
		}
	}

	// The journal is new, or is a single file. Segment 1 must be durable before the list names it. The link keeps the
	// records of the single file when the list replaces it, and a kill before that only makes this start over.
	list = []uint32{1}
	if err := o.removeUnlisted(nil); err != nil {
		return nil, err
	}
	if size > 0 {
		err = o.volume.Link(suffixOf(1))
	} else {
		err = o.volume.Create(suffixOf(1), o.header.segment(1))
	}
	if err == nil {
		err = o.volume.Replace(listing{o.header, list, o.nodes}.line())
	}
	return list, err
}

// check returns an error if the journal with this listing must not be opened.
func (o *opening) check(l listing) error {
	if err := l.check(o.volume.Name(), o.header, o.options.oldestFormat()); err != nil {
		return err
	}
	if l.Nodes != nil && o.nodes != nil && !o.compatible(l.Nodes, o.nodes) {
		return fmt.Errorf("%s was written with the node list %s, and this node has %s: keep the nodes in their order, "+
			"and add new ones at the end", o.volume.Name(), strings.Join(l.Nodes, ","), strings.Join(o.nodes, ","))
	}
	return nil
}

// removeUnlisted removes the unlisted segment files that a kill has left behind. A new segment receives records only
// after it has been listed, so an unlisted newer segment with records means that the list is out of date, which is an
// error.
func (o *opening) removeUnlisted(list []uint32) error {
	suffixes, err := o.volume.Suffixes()
	if err != nil {
		return err
	}

	for _, suffix := range suffixes {
		n := segmentOf(suffix)
		if n == 0 || slices.Contains(list, n) {
			continue
		}
		f, err := o.volume.Beside(suffix)
		if err != nil {
			return err
		}

		// An older segment has been dropped, or is a snapshot that was never listed. A newer one with only its header
		// was created just before a kill. None of them holds a record that the journal needs.
		newer := len(list) == 0 || n > list[len(list)-1]
		// An interrupted migration may have left a link to the single file.
		linked := len(list) == 0 && n == 1 && o.volume.Size() > 0
		if newer && !linked && f.Size() > int64(len(o.header.segment(n))) {
			err := fmt.Errorf("%s has records, but %s does not list it: "+
				"restore all files of the node as they were when it stopped, or move them to another directory",
				f.Name(), o.volume.Name())
			return errors.Join(err, f.Close())
		}

		if err := errors.Join(f.Close(), o.volume.Remove(suffix)); err != nil {
			return err
		}
	}
	return nil
}

// earlier imports the data of an earlier version into the active segment, and replays it. It returns the segment's new
// length.
func (o *opening) earlier(active uint32, size int64) (int64, error) {
	// The earlier files are not on the node's disk, so a recording must store what was read from them.
	records, err := actor.External(o.scope, func() ([][]byte, error) {
		return o.options.Earlier.read(o.options.Dir, o.header.Node)
	})
	if err != nil || len(records) == 0 {
		return size, err
	}

	f, err := o.volume.Beside(suffixOf(active))
	if err != nil {
		return 0, err
	}
	// One batch makes the import atomic. If a kill tears it, the journal still has no records, so the next start
	// repeats the import.
	batch := AppendBatch(nil, size, records)
	err = f.Append(batch)
	if err == nil {
		err = f.Sync()
	}

	// The owner sees the records only once they are durable, at the positions that AppendBatch has given them.
	at := size + headBytes
	for _, r := range records {
		if err == nil {
			err = o.replay(positionOf(active, at), r)
		}
		at += int64(lengthBytes(len(r)) + len(r))
	}
	return size + int64(len(batch)), errors.Join(err, f.Close())
}
