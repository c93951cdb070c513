package journal

import (
	"bytes"
	"encoding/json"
	"slices"
)

// listing is the contents of a segmented journal's first file. Its first line lists the segments. A batch with one
// record may follow, which has their synced lengths.
//
// Those lengths distinguish a segment that has been cut from one with a torn write. They are written with each change
// of the list, and when the node stops. A segment only grows, so they remain true as lower bounds, even if the node is
// killed later, or runs an earlier release, which reads only the line. The exception is a segment that is emptied to be
// deleted. The batch is removed before that, and it is not part of the line so that this needs no space on the disk.
type listing struct {
	Header
	Segments []uint32 `json:"segments"`        // segment numbers, in ascending order
	Nodes    []string `json:"nodes,omitempty"` // the nodes of the cluster, if the records depend on them
	Synced   []int64  `json:"-"`               // the synced length of each segment; nil if there is no batch
}

// syncedRecord is the record in the batch of a listing.
type syncedRecord struct {
	Synced []int64 `json:"synced"`
}

func (l listing) line() []byte { return firstLine(versionList, l) }

// encode returns the contents of the file.
func (l listing) encode() []byte {
	line := l.line()
	if l.Synced == nil {
		return line
	}

	record, err := json.Marshal(syncedRecord{l.Synced})
	if err != nil {
		panic("journal: " + err.Error()) // cannot happen: the record has only numbers
	}
	return AppendBatch(line, int64(len(line)), [][]byte{record})
}

// parseSynced reads the synced lengths from the whole file, whose first line has the given length.
func (l *listing) parseSynced(file string, all []byte, lineBytes int) error {
	if len(l.Segments) == 0 {
		return damaged(file, 0, "it lists no segment")
	}
	if len(all) == lineBytes {
		return nil
	}

	batches, end, err := readBatches(file, all, lineBytes, "")
	if err != nil {
		return err
	}

	// The file is replaced atomically, so its batch is never torn.
	var r syncedRecord
	isOneRecord := end == len(all) && len(batches) == 1 && len(batches[0].Records) == 1
	if !isOneRecord || json.Unmarshal(batches[0].Records[0], &r) != nil || len(r.Synced) != len(l.Segments) {
		return damaged(file, int64(lineBytes), "the lengths of the segments cannot be read")
	}
	l.Synced = r.Synced
	return nil
}

// syncedAt returns the synced length of the segment with the given index, or 0 if that is unknown.
func (l listing) syncedAt(i int) int64 {
	if l.Synced == nil {
		return 0
	}
	return l.Synced[i]
}

// isListing reports whether a file that begins with the given bytes lists segments.
func isListing(begin []byte) bool { return bytes.HasPrefix(begin, []byte(magic+"2 ")) }

// listFile describes the first file as it is on the disk. It is plain data, so that a recording can store it.
type listFile struct {
	listing         // Synced is never nil
	lineBytes int64 // length of the first line
	isStale   bool  // the file does not have the lengths in Synced
}

// extend notes that a segment has been synced up to its length, unless it is no longer listed.
func (f *listFile) extend(s Sealed) {
	i := slices.Index(f.Segments, s.Segment)
	if i >= 0 && s.Bytes > f.Synced[i] {
		f.Synced[i] = s.Bytes
		f.isStale = true
	}
}

// replace writes a new listing. The next start finds either the old one or the new one.
func (f *listFile) replace(d volume, l listing) error {
	if err := d.Replace(l.encode()); err != nil {
		return err
	}
	*f = listFile{listing: l, lineBytes: int64(len(l.line()))}
	return nil
}

// release allows a listed segment to be emptied, by removing the synced lengths from the file.
func (f *listFile) release(d volume, segment uint32) error {
	if d.Size() > f.lineBytes {
		if err := d.Truncate(f.lineBytes); err != nil {
			return err
		}
	}

	f.isStale = true
	if i := slices.Index(f.Segments, segment); i >= 0 {
		f.Segments = slices.Concat(f.Segments[:i], f.Segments[i+1:])
		f.Synced = slices.Concat(f.Synced[:i], f.Synced[i+1:])
	}
	return nil
}
