package history

import (
	"bytes"
	"encoding/json"
	"math"
	"slices"
	"sort"

	"eddy/internal/base/jsontext"
)

// List is a long JSON list that shares a prefix with other lists. A read of a grow-only set returns all of its
// elements, so the total size of the reads in a run is quadratic in the run's length. Stored as a List, each read takes
// only the space for the elements that it adds to an earlier one. The zero value represents no list.
type List struct {
	of *Piece // the list's last piece
	n  int    // number of elements in the list, over all pieces
}

// A Piece is a chunk of elements that is shared by lists from the same source. Pieces form a chain: a list consists of
// all elements that precede its last piece, followed by a prefix of that piece.
type Piece struct {
	source int
	before List   // the elements that precede this piece
	depth  int    // number of pieces that precede this one
	text   []byte // the elements as the node sent them, separated by commas
	ends   []uint32
}

// ListBytesMin is the minimum size in bytes at which a value is worth storing as a [List]. Shorter values take little
// space in total.
const ListBytesMin = 16 << 10

// listDepthMax limits the number of pieces in a list. A new piece starts wherever a list diverges from the previous
// one.
const listDepthMax = 100

// Len returns the number of elements.
func (l List) Len() int { return l.n }

// IsZero reports whether l is the zero value, which represents no list.
func (l List) IsZero() bool { return l.of == nil }

// own returns the comma-separated elements of l that are in its last piece. There is at least one.
func (l List) own() []byte { return l.of.text[:l.of.ends[l.n-l.of.before.n-1]] }

// bytes returns the total size of the list's elements, including the commas between them.
func (l List) bytes() int {
	if l.of == nil {
		return 0
	}
	return l.of.before.bytes() + len(l.own())
}

// AppendJSON appends the list as JSON, as the node sent it.
func (l List) AppendJSON(dst []byte) []byte {
	dst = append(dst, '[')
	dst = l.appendElements(dst)
	return append(dst, ']')
}

func (l List) appendElements(dst []byte) []byte {
	if l.of == nil {
		return dst
	}
	dst = l.of.before.appendElements(dst)
	if l.of.before.n > 0 {
		dst = append(dst, ',')
	}
	return append(dst, l.own()...)
}

// first returns the list of the first n elements of l.
func (l List) first(n int) List {
	l.n = min(l.n, n)
	for l.of != nil && l.n <= l.of.before.n {
		l.of = l.of.before.of
	}
	return l
}

// End returns the last piece of l and the list that precedes that piece. The piece and the length together identify l.
func (l List) End() (piece *Piece, before List) { return l.of, l.of.before }

// Each calls f for each element of l, starting at index from. That index must lie within the last piece.
func (l List) Each(from int, f func(element json.RawMessage)) {
	ends := l.of.ends[:l.n-l.of.before.n]
	from -= l.of.before.n
	var start uint32
	if from > 0 {
		start = ends[from-1] + 1
	}

	for _, end := range ends[from:] {
		f(bytes.TrimSpace(l.of.text[start:end:end]))
		start = end + 1
	}
}

// extended returns l followed by the comma-separated elements in more. The result shares storage with l, and with any
// other list that continues l with the same elements.
func (l List) extended(source int, more []byte) List {
	if l.of != nil {
		n, end := l.of.begins(l.n-l.of.before.n, len(l.of.ends), more)
		l.n += n
		if n > 0 {
			more = more[min(len(more), end+1):]
		}
	}

	switch {
	case len(bytes.TrimSpace(more)) == 0:
		return l
	case l.of == nil:
		l.of = &Piece{source: source}
	case l.n < l.of.before.n+len(l.of.ends) || int64(len(l.of.text))+int64(len(more)) >= math.MaxUint32:
		depth := l.of.depth + 1
		if depth > listDepthMax {
			whole := append(l.appendElements(nil), ',')
			return List{}.extended(source, append(whole, more...))
		}
		l.of = &Piece{source: source, before: l, depth: depth}
	}

	l.of.add(more)
	return List{l.of, l.of.before.n + len(l.of.ends)}
}

// add appends the comma-separated elements in more to the piece, and records where each of them ends.
func (p *Piece) add(more []byte) {
	if len(p.text) > 0 {
		p.text = append(p.text, ',')
	}
	at := len(p.text)
	p.text = append(p.text, more...)

	for at < len(p.text) {
		at = jsontext.SkipSpace(p.text, at)
		at = jsontext.SkipValue(p.text, at)
		at = jsontext.SkipSpace(p.text, at)
		p.ends = append(p.ends, uint32(at))
		at++ // skip the comma
	}
}

// begins returns how many elements of l form a prefix of text, which holds comma-separated elements, and the offset at
// which that prefix ends.
func (l List) begins(text []byte) (n, end int) {
	if l.of == nil {
		return 0, 0
	}
	if before := l.of.before; before.n > 0 {
		n, end = before.begins(text)
		if n < before.n || end == len(text) || text[end] != ',' {
			return n, end
		}
		end++
	}

	own, length := l.of.begins(0, l.n-l.of.before.n, text[end:])
	if own == 0 {
		return n, max(0, end-1)
	}
	return n + own, end + length
}

// begins returns how many of the piece's elements in the range [from, to) form a prefix of text, and the offset at
// which that prefix ends.
func (p *Piece) begins(from, to int, text []byte) (n, end int) {
	if from == to {
		return 0, 0
	}

	start := 0
	if from > 0 {
		start = int(p.ends[from-1]) + 1
	}
	same := start + commonLength(p.text[start:p.ends[to-1]], text)
	n = sort.Search(to-from, func(i int) bool { return int(p.ends[from+i]) > same })
	if n > 0 { // the last element may match only partly: 12 is a prefix of 123
		next := int(p.ends[from+n-1]) - start
		if next < len(text) && text[next] != ',' && text[next] != ']' {
			n--
		}
	}

	if n == 0 {
		return 0, 0
	}
	return n, int(p.ends[from+n-1]) - start
}

// Lists remembers the last list from each source, such as a node, so that the next one can be stored as a difference.
type Lists struct {
	BytesMin int            // size in bytes below which callers should store a list in full
	numbers  map[string]int // number of each source, by name
	sources  []source       // indexed by source number
}

// source holds the last list from one source. Many sources never return two lists with a common prefix, for example a
// node that keeps its values in a hash map. A list is therefore split into elements only once another list shares its
// prefix.
type source struct {
	last   List
	whole  []byte // the elements of the last list until they have been split into last; then nil
	bytes  int    // size of the last list's elements
	memory *byte  // address of those elements, if they are known to be immutable
}

// beginsLast returns how many elements of the last list form a prefix of text, and the offset at which that prefix
// ends. It returns zeros unless the prefix covers at least half of the last list.
func (s *source) beginsLast(number int, text []byte) (n, end int) {
	if s.whole != nil && 2*commonLength(s.whole, text) >= s.bytes {
		s.last = List{}.extended(number, s.whole)
		s.whole = nil
	}

	n, end = s.last.begins(text)
	if 2*end < s.bytes {
		return 0, 0
	}
	return n, end
}

// Shortened is JSON text in which a prefix of the first list has been removed, because an earlier list already holds
// those elements.
type Shortened struct {
	Text  []byte
	First List // the removed elements
	Bytes int  // size of the removed elements
	at    int  // offset of the list in Text
}

// listWithin limits how far into a text Shorten looks for the start of a list.
const listWithin = 1 << 10

// Shorten removes from the first list in text the prefix that it shares with the source's last list. The text need not
// be valid JSON; the result is valid if and only if the text is.
func (s *Lists) Shorten(source string, text []byte) Shortened {
	whole := Shortened{Text: text}
	number, known := s.numbers[source]
	if !known {
		return whole
	}
	at := bytes.IndexByte(text[:min(len(text), listWithin)], '[')
	if at < 0 {
		return whole
	}

	list := text[at+1:]
	n, end := s.sources[number].beginsLast(number, list)
	if n == 0 || end >= len(list) {
		return whole
	}
	if list[end] == ',' {
		if next := jsontext.SkipSpace(list, end+1); next < len(list) && list[next] == ']' {
			return whole // a trailing comma is invalid JSON, and must stay invalid
		}
		end++
	}

	return Shortened{
		Text:  slices.Concat(text[:at+1], list[end:]),
		First: s.sources[number].last.first(n),
		Bytes: end,
		at:    at,
	}
}

// Insert is like [Lists.Shorten], but the elements of the first list are passed separately; they belong in text at the
// given offset. The caller must never modify elements, because Insert does not compare a prefix that it has seen
// before.
func (s *Lists) Insert(name string, text []byte, at int, elements []byte) Shortened {
	number, known := s.numbers[name]
	var n, end int
	if known {
		from := &s.sources[number]
		if from.memory == &elements[0] && from.bytes <= len(elements) {
			n = from.last.n
			end = from.bytes
		} else {
			n, end = from.beginsLast(number, elements)
		}
	}
	if n == 0 {
		return Shortened{Text: slices.Concat(text[:at], elements, text[at:])}
	}

	end = min(len(elements), end+len(","))
	first := s.sources[number].last.first(n)
	s.sources[number] = source{
		last:   first.extended(number, elements[end:]),
		bytes:  len(elements),
		memory: &elements[0],
	}
	return Shortened{Text: slices.Concat(text[:at], elements[end:], text[at:]), First: first, Bytes: end, at: at - 1}
}

// Whole returns the text with the removed elements restored.
func (s Shortened) Whole() []byte {
	if s.Bytes == 0 {
		return s.Text
	}

	whole := make([]byte, 0, len(s.Text)+s.Bytes)
	whole = append(whole, s.Text[:s.at+1]...)
	whole = s.First.appendElements(whole)
	if len(whole) < s.at+1+s.Bytes {
		whole = append(whole, ',')
	}
	return append(whole, s.Text[s.at+1:]...)
}

// Misses reports whether value is the list whose leading elements were removed. The value must be a subslice of s.Text.
func (s Shortened) Misses(value []byte) bool {
	return s.Bytes > 0 && len(value) > 0 && &value[0] == &s.Text[s.at]
}

// Add returns the list that consists of first, as found by [Lists.Shorten], followed by the elements of the JSON list
// value. That list becomes the last list of the named source. If first is empty, there is nothing to share, and Add
// returns the zero List.
func (s *Lists) Add(name string, first List, value json.RawMessage) List {
	number, known := s.numbers[name]
	if !known {
		if s.numbers == nil {
			s.numbers = make(map[string]int)
		}
		number = len(s.sources)
		s.numbers[name] = number
		s.sources = append(s.sources, source{})
	}

	value = bytes.TrimSpace(value)
	value = value[1 : len(value)-1]
	if first.IsZero() {
		s.sources[number] = source{whole: value, bytes: len(value)}
		return List{}
	}

	last := first.extended(number, value)
	if newest := s.sources[number].last; newest.of == last.of && newest.n >= last.n {
		return last // keep the longer list that Insert has already recorded
	}
	s.sources[number] = source{last: last, bytes: last.bytes()}
	return last
}

// commonLength returns the length of the longest common prefix of a and b.
func commonLength(a, b []byte) int {
	n := min(len(a), len(b))
	i := 0
	for step := 4 << 10; step > 0; step /= 8 {
		for i+step <= n && bytes.Equal(a[i:i+step], b[i:i+step]) {
			i += step
		}
	}
	return i
}

// difference returns the number of leading elements that l shares with an earlier list, and the remaining elements,
// separated by commas.
func (l List) difference(earlier List) (shared int, more []byte) {
	shared = l.shares(earlier)
	if shared == l.n {
		return shared, nil
	}

	own := shared - l.of.before.n
	switch {
	case own > 0:
		return shared, l.own()[l.of.ends[own-1]+1:]
	case own == 0:
		return shared, l.own()
	}

	more = l.appendElements(nil)
	if shared > 0 {
		more = more[len(l.first(shared).appendElements(nil))+1:]
	}
	return shared, more
}

// shares returns the length of the prefix that two lists store in the same pieces.
func (l List) shares(other List) int {
	for a := l; a.of != nil; a = a.of.before {
		for b := other; b.of != nil; b = b.of.before {
			if a.of == b.of {
				return min(a.n, b.n)
			}
		}
	}
	return 0
}
