package journal

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"math/bits"
	"strings"
)

// A file consists of a header line followed by batches. A batch holds the records that were written with one sync:
//
//	1 byte   mark
//	4 bytes  length of the body
//	4 bytes  CRC-32C of the body
//	4 bytes  CRC-32C of the preceding nine bytes and of the batch's offset as 8 bytes
//	body     the records, each preceded by its length as a uvarint, and then a mark
//
// Numbers are little-endian. A batch is written only after the previous one has been synced, so only the last batch can
// be torn: either the file ends inside it, or one of its sectors was never written and reads as zeros. Anything else is
// corruption, and so is a torn batch within the length that the [listing] has for its segment.
//
// The head of a batch has its own checksum, so that a flipped bit in the length is not mistaken for a torn write. The
// marks are not zero, and no single flipped bit makes them zero, so a sector that holds only the first or the last byte
// of a batch is not mistaken for an unwritten one. One ambiguity remains: a flipped bit in the last batch looks like a
// torn write if a record in that batch fills a sector with zeros.

// Header is the metadata in the first line of a journal file.
type Header struct {
	Node string `json:"node"`
	// Holds identifies the kind of records in the file. It is the name of the service that wrote them, and includes the
	// service's strategy if the record format depends on it.
	Holds string `json:"holds"`
	// Format is the version of the record format. Each service defines its own versions.
	Format int `json:"format"`
	// Segment is the number of the segment. It is 0 in the older format, in which a journal is a single file.
	Segment uint32 `json:"segment,omitempty"`
}

const (
	magic       = "eddy journal "
	version     = 1 // format version of a file that holds records
	versionList = 2 // format version of the file that lists the segments
	mark        = 0xa5
	headBytes   = 13
	sectorBytes = 512 // a disk writes a sector atomically
)

func (h Header) line() []byte { return firstLine(version, h) }

func firstLine(version int, header any) []byte {
	text, err := json.Marshal(header)
	if err != nil {
		panic("journal: " + err.Error()) // cannot happen: the header has only strings and numbers
	}
	line := fmt.Appendf(nil, "%s%d %s", magic, version, text)
	return fmt.Appendf(line, " %08x\n", crc32.Checksum(line, crc32.MakeTable(crc32.Castagnoli)))
}

// parseListing parses the first line of a file and also returns its length. For a file that holds records, Segments is
// nil, and all may be only its beginning.
func parseListing(file string, all []byte) (l listing, size int, err error) {
	if !bytes.HasPrefix(all, []byte(magic)) {
		return l, 0, fmt.Errorf("%s is not an eddy journal: it does not begin with %q. Name another file or directory",
			file, magic)
	}
	end := bytes.IndexByte(all, '\n')
	if end < 0 {
		return l, 0, damaged(file, 0, "its first line is not terminated")
	}
	line := string(all[:end])

	// The version is checked before the checksum, so that a file of a later version is not reported as damaged.
	var v int
	if _, err := fmt.Sscanf(line[len(magic):], "%d ", &v); err == nil && v > versionList {
		return l, 0, fmt.Errorf("%s is a journal of version %d, but this eddy reads versions up to %d: "+
			"use the version of eddy that wrote it", file, v, versionList)
	}

	// The checksum is the last word of the line, and covers everything before it.
	text, sum, _ := strings.CutLast(line, " ")
	want := fmt.Sprintf("%08x", crc32.Checksum([]byte(text), crc32.MakeTable(crc32.Castagnoli)))
	if sum != want {
		return l, 0, damaged(file, 0, fmt.Sprintf("the checksum of the first line is %q, expected %s", sum, want))
	}

	header := strings.TrimPrefix(text, fmt.Sprintf("%s%d ", magic, v))
	if err := json.Unmarshal([]byte(header), &l); err != nil {
		return l, 0, damaged(file, 0, "the first line cannot be read: "+err.Error())
	}
	if l.Segments != nil {
		err = l.parseSynced(file, all, end+1)
	}
	return l, end + 1, err
}

// check returns an error for a file that belongs to another node, service or format. It accepts the formats from
// oldest to want.Format.
func (h Header) check(file string, want Header, oldest int) error {
	switch {
	case h.Node != want.Node:
		return fmt.Errorf("%s holds the data of node %s, and this is %s: use the directory of %s",
			file, h.Node, want.Node, want.Node)
	case h.Holds != want.Holds:
		return fmt.Errorf("%s holds the data of %s, and this is %s: start that, or use another directory",
			file, h.Holds, want.Holds)
	case h.Format < oldest || h.Format > want.Format:
		return fmt.Errorf("%s has records of %s in format %d, but this eddy reads format %d: "+
			"use the version of eddy that wrote them", file, h.Holds, h.Format, want.Format)
	}
	return nil
}

func damaged(file string, at int64, what string) error {
	return fmt.Errorf("%s is damaged at byte %d: %s. "+
		"Restore all files of the node from a backup, or move them to another directory. "+
		"Either loses what only this node held; Eddy's services copy the rest from the other nodes", file, at, what)
}

// AppendBatch appends a batch of records to dst. at is the batch's offset in the file, which its checksum covers.
func AppendBatch(dst []byte, at int64, records [][]byte) []byte {
	begin := len(dst)
	dst = append(dst, make([]byte, headBytes)...) // The head depends on the body, so it is filled in last.
	for _, r := range records {
		dst = binary.AppendUvarint(dst, uint64(len(r)))
		dst = append(dst, r...)
	}
	dst = append(dst, mark)

	head := dst[begin : begin+headBytes]
	body := dst[begin+headBytes:]
	head[0] = mark
	binary.LittleEndian.PutUint32(head[1:], uint32(len(body)))
	binary.LittleEndian.PutUint32(head[5:], crc32.Checksum(body, crc32.MakeTable(crc32.Castagnoli)))
	binary.LittleEndian.PutUint32(head[9:], headSum(head, at))
	return dst
}

// lengthBytes returns the size of the length prefix for a record of the given length.
func lengthBytes(record int) int { return (bits.Len64(uint64(record)|1) + 6) / 7 }

func headSum(head []byte, at int64) uint32 {
	covered := append([]byte(nil), head[:9]...)
	covered = binary.LittleEndian.AppendUint64(covered, uint64(at))
	return crc32.Checksum(covered, crc32.MakeTable(crc32.Castagnoli))
}
