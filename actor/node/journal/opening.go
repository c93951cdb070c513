package journal

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/internal/logcore"
	"eddy/actor/node"
	"eddy/internal/nodekit/nodestate"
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

// opening holds the state of Load while it replays a journal.
type opening struct {
	verifier
	node  *node.Node
	nodes []string // the nodes to record in the listing, or nil
}

// open replays all records. It returns the list of the segments, with their lengths.
func (o *opening) open() (listFile, error) {
	list, err := o.readList()
	if err == nil && o.volume.Size() > 0 {
		err = o.check(list.listing)
	}
	if err != nil {
		return list, err
	}

	leftovers, err := o.leftovers(list.Segments)
	if err == nil && list.Segments == nil {
		list, err = o.createList(leftovers)
		leftovers = nil
	}
	if err != nil {
		return list, err
	}

	lengths, newest, err := o.segments(list.listing)
	if err != nil {
		return list, err
	}

	// The files are changed only now that all segments are verified, because Load must not modify a journal that it
	// rejects.
	if err := o.remove(leftovers); err != nil {
		return list, err
	}
	if newest != nil {
		if err := o.settle(newest); err != nil {
			return list, err
		}
	}

	if o.records == 0 && o.node.Disk() == nil {
		// The imported data become records, so they are imported only once. A simulated disk has no earlier data.
		active := len(lengths) - 1
		lengths[active], err = o.earlier(list.Segments[active], lengths[active])
		if err != nil {
			return list, err
		}
	}

	current := listing{o.header, list.Segments, o.nodes, lengths}
	if list.Format != o.header.Format || !slices.Equal(list.Nodes, o.nodes) {
		// The list must name the format and the nodes of the records that follow, so that a version that cannot read
		// them rejects the journal.
		err := list.replace(o.volume, current)
		return list, err
	}
	return listFile{current, list.lineBytes, !slices.Equal(list.Synced, lengths)}, nil
}

// settle makes the newest records durable, and truncates a torn batch at the end. The last batch may not be durable
// yet, because the node was killed before its sync or the sync failed.
func (o *opening) settle(r *reader) error {
	f, err := o.volume.Beside(r.suffix)
	if err != nil {
		return err
	}

	if r.at < r.size {
		// After a kill, a copy of the file that was cut short looks the same.
		logcore.Runtime(o.node.Log()).Warn("discarded an incomplete write that a kill has left in the journal",
			zap.String("file", r.file), zap.Int64("offset", r.at), zap.Int64("bytes", r.size-r.at))
		err = f.Truncate(r.at)
	}
	if err == nil { // A sync alone is not enough after a failed one; see [eddy/internal/nodekit/disk.File.Renew].
		err = f.Renew(max(r.last, r.begin))
	}
	return errors.Join(err, f.Close())
}

// withoutLast returns a replay function with the bug SkipLast: for each record, it replays the previous one instead.
func withoutLast(replay func(Position, []byte) error) func(Position, []byte) error {
	held := func() error { return nil }
	return func(at Position, record []byte) error {
		before := held
		record = bytes.Clone(record)
		held = func() error { return replay(at, record) }
		return before()
	}
}

// createList migrates a single-file journal, by making that file the first segment. A new journal begins as a single
// file too, so that a segment next to an empty first file is a sign of damage.
func (o *opening) createList(leftovers []string) (list listFile, err error) {
	if err := o.remove(leftovers); err != nil {
		return list, err
	}
	if o.volume.Size() == 0 {
		if err := o.volume.Replace(o.header.segment(1)); err != nil {
			return list, err
		}
	}

	// Segment 1 must be durable before the list names it. The link keeps the records of the single file when the list
	// replaces it, and a kill before that only makes this start over.
	if err := o.volume.Link(suffixOf(1)); err != nil {
		return list, err
	}
	err = list.replace(o.volume, listing{Header: o.header, Segments: []uint32{1}, Nodes: o.nodes})
	return list, err
}

func (o *opening) remove(suffixes []string) error {
	for _, suffix := range suffixes {
		if err := o.volume.Remove(suffix); err != nil {
			return err
		}
	}
	return nil
}

// check returns an error if the journal with this listing must not be opened.
func (o *opening) check(l listing) error {
	if err := l.check(o.volume.Name(), o.header, o.options.oldestFormat()); err != nil {
		return err
	}
	if l.Nodes != nil && o.nodes != nil && !nodestate.Of(o.node).Terms.Compatible(l.Nodes, o.nodes) {
		return fmt.Errorf("%s was written with the node list %s, and this node has %s: keep the nodes in their order, "+
			"and add new ones at the end", o.volume.Name(), strings.Join(l.Nodes, ","), strings.Join(o.nodes, ","))
	}
	return nil
}

// earlier imports the data of an earlier version into the active segment, and replays it. It returns the segment's new
// length.
func (o *opening) earlier(active uint32, size int64) (int64, error) {
	// The earlier files are not on the node's disk, so a recording must store what was read from them.
	records, err := actor.External(o.node, func() ([][]byte, error) {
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
