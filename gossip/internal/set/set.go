// Package set provides a set of values that only grows, and keeps the order in which they were added. Values are any
// JSON, compared by canonical form. Adding a value takes constant time, and reading all values copies their bytes.
package set

import (
	"bytes"
	"fmt"
	"hash/maphash"

	"eddy/actor/node/wire"
)

// Set is a set of values. It belongs to one actor. The zero value is an empty set.
//
// A simulated cluster holds the whole set once per node. A value therefore takes little more memory than its own bytes,
// and needs no pointer that the garbage collector would have to follow.
type Set struct {
	Log
	// index finds a value by its canonical form. It is a hash table with open addressing and linear probing, whose size
	// is a power of two. An empty slot is 0. Otherwise the low bits hold the value's position in the log plus one, and
	// the remaining bits hold part of its hash.
	// States omit the index, because its order depends on the hash seed of the process.
	index []uint32 `eddy:"-"`
}

// Log holds the values of a set in the order in which they were learned. It is append-only, so a copy is a snapshot
// that another goroutine may read.
type Log struct {
	encoded   []byte // the values as first received, without white space, separated by commas
	locations []location
}

// location packs where a value ends in the encoding (40 bits), which link it came from (23 bits), and whether it passed
// from one hub to another (1 bit).
type location uint64

// Origin records where a value came from.
type Origin struct {
	Link int32 // a number chosen by the caller, up to 2^23-2, or [FromClient]
	Hub  bool  // the value passed from one hub to another
}

// FromClient is the Link of values that came from clients.
const FromClient = -1

func newLocation(end int, o Origin) location {
	p := location(end)<<24 | location(o.Link+1)<<1
	if o.Hub {
		p |= 1
	}
	return p
}

func (p location) end() int       { return int(p >> 24) }
func (p location) origin() Origin { return Origin{Link: int32(p>>1&(1<<23-1)) - 1, Hub: p&1 != 0} }

// Len returns the number of values.
func (l *Log) Len() int { return len(l.locations) }

// Origin returns where the value at a position came from.
func (l *Log) Origin(position int) Origin { return l.locations[position].origin() }

// At returns the value at a position. Its bytes never change.
func (l *Log) At(position int) []byte {
	start := 0
	if position > 0 {
		start = l.locations[position-1].end() + len(",")
	}
	end := l.locations[position].end()
	return l.encoded[start:end:end]
}

// Last returns the most recently learned value.
func (s *Set) Last() []byte { return s.At(s.Len() - 1) }

// Value is a JSON value together with its canonical form, which a set uses for comparisons: 1 and "1" differ, but
// {"a":1,"b":2} and {"b":2,"a":1} are equal.
type Value struct {
	Text      wire.Raw
	canonical []byte
}

// ValueOf parses a value. It returns an error if the text is not valid JSON.
func ValueOf(text wire.Raw) (Value, error) {
	canonical, err := wire.Canonical(text)
	return Value{text, canonical}, err
}

// Learn adds v to the set and reports whether it was new.
func (s *Set) Learn(v Value, from Origin) bool {
	if 4*(s.Len()+1) > 3*len(s.index) {
		s.growIndex()
	}
	slot, tag, known := s.find(v.canonical)
	if known {
		return false
	}

	if len(s.encoded) > 0 {
		s.encoded = append(s.encoded, ',')
	}
	text := v.Text
	if !bytes.Equal(text, v.canonical) { // canonical text is already compact
		text = wire.Compact(text)
	}
	s.encoded = append(s.encoded, text...) // copied, so that the input line can be freed

	s.locations = append(s.locations, newLocation(len(s.encoded), from))
	s.index[slot] = tag | uint32(s.Len())
	return true
}

// Knows reports whether the set contains v.
func (s *Set) Knows(v Value) bool {
	if s.Len() == 0 {
		return false
	}
	_, _, known := s.find(v.canonical)
	return known
}

var hashSeed = maphash.MakeSeed()

// find returns the slot of the value with a canonical form, or the free slot where it belongs. tag is the part of the
// value's hash that the slot stores.
func (s *Set) find(canonical []byte) (slot int, tag uint32, known bool) {
	positions := uint32(len(s.index) - 1) // mask of the bits that hold a position
	hash := maphash.Bytes(hashSeed, canonical)
	tag = uint32(hash>>32) &^ positions

	for slot = int(uint32(hash) & positions); s.index[slot] != 0; slot = (slot + 1) & int(positions) {
		if s.index[slot]&^positions != tag {
			continue
		}
		// Canonical cannot fail, because every value in the log is valid JSON.
		if same, _ := wire.Canonical(s.At(int(s.index[slot]&positions) - 1)); bytes.Equal(same, canonical) {
			return slot, tag, true
		}
	}
	return slot, tag, false
}

func (s *Set) growIndex() {
	s.index = make([]uint32, max(8, 2*len(s.index)))
	for i := range s.Len() {
		canonical, _ := wire.Canonical(s.At(i))
		slot, tag, _ := s.find(canonical)
		s.index[slot] = tag | uint32(i+1)
	}
}

// Reply is the body of a read reply. It holds all values of the set in one JSON field.
type Reply struct {
	field   string
	encoded []byte
}

// Reply returns a reply that holds the set in the named field.
func (s *Set) Reply(field string) Reply { return Reply{field, s.encoded} }

// AppendFields appends "field":[...].
func (r Reply) AppendFields(dst []byte) []byte {
	dst = append(dst, '"')
	dst = append(dst, r.field...)
	dst = append(dst, `":[`...)
	dst = append(dst, r.encoded...)
	return append(dst, ']')
}

// List implements [wire.Lister].
func (r Reply) List() (field string, elements []byte) { return r.field, r.encoded }

// viewed is the maximum number of values that String lists.
const viewed = 20

// String returns the number of values, and lists the most recent ones.
func (s *Set) String() string {
	n := s.Len()
	if n == 0 {
		return "no values"
	}

	var latest [][]byte
	for i := max(0, n-viewed); i < n; i++ {
		latest = append(latest, s.At(i))
	}
	more := ""
	if n > viewed {
		more = "… "
	}
	return fmt.Sprintf("%d values: %s%s", n, more, bytes.Join(latest, []byte(" ")))
}
