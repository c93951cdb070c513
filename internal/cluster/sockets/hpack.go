package sockets

import "slices"

// headers decodes the HPACK-compressed header fields that one side of an HTTP/2
// connection sends (RFC 7541). It does not use a library, because the modules
// that users build against a clone of Eddy would have to require that library
// too.
type headers struct {
	recent     []field // the dynamic table, oldest first; the newest entry has the lowest index
	recentMax  int
	characters [huffmanMax + 1][]byte // characters grouped by code length, in order of their codes
}

type field struct{ name, value string }

// fixedFields is the start of HPACK's static table, whose indices run from 1 to
// fixed. The remaining entries are omitted because [names] does not need them.
var fixedFields = []field{
	{},
	{":method", "GET"}, {":method", "POST"},
	{":path", "/"}, {":path", "/index.html"},
	{}, {},
	{":status", "200"}, {":status", "204"}, {":status", "206"}, {":status", "304"},
	{":status", "400"}, {":status", "404"}, {":status", "500"},
}

const (
	fixed         = 61
	fieldBytesMin = 32   // minimum size of an entry in the dynamic table
	tableBytes    = 4096 // size of the dynamic table, unless the peer allows more
)

func newHeaders() *headers {
	h := &headers{recentMax: tableBytes / fieldBytesMin}
	for character, length := range []byte(huffmanLengths) {
		length -= 'a' - huffmanMin
		h.characters[length] = append(h.characters[length], byte(character))
	}
	return h
}

// decode calls f for each field in a header block. It stops at the first field
// that it cannot read.
func (h *headers) decode(block []byte, f func(name, value string)) {
	r := reader{block, h}
	for len(r.rest) > 0 {
		var found field
		switch first := r.rest[0]; {
		case first&0x80 != 0:
			found = h.numbered(r.number(7))
		case first&0x40 != 0:
			found = r.literal(6)
			h.recent = append(h.recent, found)
			h.recent = slices.Delete(h.recent, 0, max(0, len(h.recent)-h.recentMax))
		case first&0x20 != 0: // dynamic table size update
			h.recentMax = max(h.recentMax, r.number(5)/fieldBytesMin)
			continue
		default:
			found = r.literal(4)
		}
		f(found.name, found.value)
	}
}

// numbered returns the field at index n of the static or dynamic table.
func (h *headers) numbered(n int) field {
	last := len(h.recent) + fixed
	switch {
	case n > fixed && n <= last:
		return h.recent[last-n]
	case n > 0 && n <= len(fixedFields):
		return fixedFields[n-1]
	}
	return field{}
}

// reader reads values from a header block. After the end of the block or a
// truncated value, rest is empty.
type reader struct {
	rest    []byte
	headers *headers
}

// number reads an HPACK integer whose prefix occupies the given number of low
// bits of the first byte.
func (r *reader) number(bits int) int {
	if len(r.rest) == 0 {
		return 0
	}

	most := 1<<bits - 1
	n := int(r.rest[0]) & most
	r.rest = r.rest[1:]
	if n < most {
		return n
	}

	for shift := 0; len(r.rest) > 0 && shift < 28; shift += 7 {
		next := r.rest[0]
		r.rest = r.rest[1:]
		n += int(next&0x7f) << shift
		if next < 0x80 {
			return n
		}
	}
	r.rest = nil
	return 0
}

func (r *reader) literal(bits int) field {
	number := r.number(bits)
	name := r.headers.numbered(number).name
	if number == 0 {
		name = r.text()
	}
	return field{name, r.text()}
}

func (r *reader) text() string {
	compressed := len(r.rest) > 0 && r.rest[0]&0x80 != 0
	length := r.number(7)
	if length > len(r.rest) {
		r.rest = nil
		return ""
	}

	text := r.rest[:length]
	r.rest = r.rest[length:]
	if compressed {
		text = r.headers.expand(text)
	}
	return string(text)
}

// huffmanLengths encodes the bit length of each character's Huffman code as a
// letter, from a for 5 to z for 30. The code is canonical: codes are assigned
// consecutively, ordered by length and then by character.
const (
	huffmanMin, huffmanMax = 5, 30
	huffmanLengths         = "isxxxxxxxtzxxzxxxxxxxxzxxxxxxxxxbffhibdgffdgdbbbaaabbbbbbbcdkbhf" +
		"ibccccccccccccccccccccccdcdioijbkabababbbaccbbbabcbaabccccckgjix" +
		"prpprrrsrssssststtrstssssqrsrsstrqprrssqsrrtqrssqqrqsrssprrrsrrs" +
		"vvporsruvvvwwvtuoqvwwvwtqqvvxwwwptpqrqqsrruuttvsvwvvwwwwwxwwwwwv"
)

// expand decodes Huffman-coded text. The bits after the last character are
// padding and consist of ones.
func (h *headers) expand(text []byte) (expanded []byte) {
	var code, length int
	var first int // the lowest code of this length
	for _, b := range text {
		for bit := 7; bit >= 0; bit-- {
			code = code<<1 | int(b>>bit)&1
			first <<= 1
			length++
			if length > huffmanMax {
				return nil
			}

			characters := h.characters[length]
			if code-first >= len(characters) {
				first += len(characters)
				continue
			}

			expanded = append(expanded, characters[code-first])
			code = 0
			first = 0
			length = 0
		}
	}
	return expanded
}
