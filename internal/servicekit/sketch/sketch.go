// Package sketch finds the difference between two nodes' sets with a message whose size depends only on the size of
// that difference. A [Sketch] is an invertible Bloom lookup table (Eppstein, Goodrich, Uyeda and Varghese: What's the
// Difference? Efficient Set Reconciliation without Prior Context, 2011).
//
// One node toggles the keys of its elements in a new sketch, and sends it. The other toggles its own keys in the same
// sketch. The keys that both have cancel out, and [Sketch.Decode] returns the rest.
//
// The hash functions and the encoding are part of the protocols between nodes, so they must not change.
package sketch

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
)

// Key returns the key of an element.
func Key(element []byte) uint64 {
	sum := sha256.Sum256(element)
	return binary.BigEndian.Uint64(sum[:])
}

// Sketch is a table of cells. It can usually be decoded if it has two cells for each key in it.
type Sketch []cell

// cell holds the exclusive or of some keys, and the exclusive or of their checksums.
type cell struct {
	keys      uint64
	checksums uint32
}

const (
	parts = 4 // the table has this many equal parts, and each key is in one cell of each
	// CellBytes is the length of a cell in the result of [Sketch.String].
	CellBytes    = 16
	rawCellBytes = 12
)

// New returns an empty sketch. It rounds the number of cells down to a positive multiple of 4.
func New(cells int) Sketch { return make(Sketch, max(cells/parts, 1)*parts) }

// Toggle adds a key, or removes it if it is present.
func (s Sketch) Toggle(key uint64) {
	sum := checksum(key)
	for part := range parts {
		c := &s[s.index(key, part)]
		c.keys ^= key
		c.checksums ^= sum
	}
}

// Decode removes the keys from s and returns them. It returns nil and false if there are too many for its size.
func (s Sketch) Decode() (keys map[uint64]bool, ok bool) {
	keys = make(map[uint64]bool)
	unvisited := make([]int, len(s))
	for i := range unvisited {
		unvisited[i] = i
	}

	for len(unvisited) > 0 {
		c := s[unvisited[0]]
		unvisited = unvisited[1:]
		if c.checksums != checksum(c.keys) { // the cell does not hold exactly one key
			continue
		}
		if keys[c.keys] || len(keys) == len(s) { // Toggle cannot have built this table
			return nil, false
		}

		keys[c.keys] = true
		s.Toggle(c.keys)
		for part := range parts {
			unvisited = append(unvisited, s.index(c.keys, part))
		}
	}

	if slices.ContainsFunc(s, func(c cell) bool { return c != cell{} }) {
		return nil, false
	}
	return keys, true
}

func (s Sketch) index(key uint64, part int) int {
	size := len(s) / parts
	return part*size + int(hash(key, part)%uint64(size))
}

func checksum(key uint64) uint32 { return uint32(hash(key, parts)) }

// hash returns output number i of the generator SplitMix64, seeded with key.
func hash(key uint64, i int) uint64 {
	z := key + uint64(i+1)*0x9e3779b97f4a7c15
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// String encodes the sketch in base64.
func (s Sketch) String() string {
	raw := make([]byte, 0, len(s)*rawCellBytes)
	for _, c := range s {
		raw = binary.BigEndian.AppendUint64(raw, c.keys)
		raw = binary.BigEndian.AppendUint32(raw, c.checksums)
	}
	return base64.URLEncoding.EncodeToString(raw)
}

// Parse decodes the result of [Sketch.String].
func Parse(text string) (Sketch, error) {
	raw, err := base64.URLEncoding.DecodeString(text)
	if err != nil || len(raw) == 0 || len(raw)%(parts*rawCellBytes) != 0 {
		return nil, fmt.Errorf("invalid sketch %.40q: expected a multiple of %d base64 digits", text, parts*CellBytes)
	}
	s := make(Sketch, 0, len(raw)/rawCellBytes)
	for c := range slices.Chunk(raw, rawCellBytes) {
		s = append(s, cell{binary.BigEndian.Uint64(c), binary.BigEndian.Uint32(c[8:])})
	}
	return s, nil
}
