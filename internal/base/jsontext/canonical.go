package jsontext

import (
	"bytes"
	"slices"
	"unicode/utf8"
)

// AppendCanonical appends the canonical form of a JSON value. Two values are equal if and only if their forms are. The
// functions Canonical of the packages history and wire define equality.
func AppendCanonical(dst, value []byte) []byte {
	c := canonicalizer{text: value}
	dst, _ = c.appendValue(dst, SkipSpace(value, 0))
	return dst
}

// IsPlainInteger reports whether a value is an integer in canonical form, as most values are.
func IsPlainInteger(value []byte) bool {
	digits := value
	if len(digits) > 0 && digits[0] == '-' {
		digits = digits[1:]
	}
	if len(digits) == 0 || (digits[0] == '0' && len(value) > 1) {
		return false
	}

	for _, c := range digits {
		if c < '0' || c > '9' {
			return false
		}
	}
	return true
}

type canonicalizer struct {
	text    []byte
	members []member // the fields of the open objects, those of the innermost last
	scratch []byte
}

// member is the position of an object's field in the output. The field occupies [start, end), and its name without the
// quotes occupies [start+1, nameEnd).
type member struct{ start, nameEnd, end int }

// appendValue appends the form of the value at text[i], and returns the position after it.
func (c *canonicalizer) appendValue(dst []byte, i int) ([]byte, int) {
	switch c.text[i] {
	case '{':
		return c.appendObject(dst, i)
	case '[':
		return c.appendList(dst, i)
	}

	end := SkipValue(c.text, i)
	value := c.text[i:end]
	switch value[0] {
	case '"':
		return appendCanonicalString(dst, value), end
	case 't', 'f', 'n':
		return append(dst, value...), end
	}
	return appendCanonicalNumber(dst, value), end
}

func (c *canonicalizer) appendList(dst []byte, i int) ([]byte, int) {
	dst = append(dst, '[')
	for i = SkipSpace(c.text, i+1); c.text[i] != ']'; {
		dst, i = c.appendValue(dst, i)
		dst, i = c.appendComma(dst, i)
	}
	return append(dst, ']'), i + 1
}

func (c *canonicalizer) appendObject(dst []byte, i int) ([]byte, int) {
	outer := len(c.members)
	dst = append(dst, '{')
	first := len(dst)
	sorted := true

	for i = SkipSpace(c.text, i+1); c.text[i] != '}'; {
		m := member{start: len(dst)}
		end := SkipString(c.text, i)
		dst = appendCanonicalString(dst, c.text[i:end])
		m.nameEnd = len(dst) - 1

		i = SkipSpace(c.text, SkipSpace(c.text, end)+1) // after the colon
		dst, i = c.appendValue(append(dst, ':'), i)
		m.end = len(dst)

		if len(c.members) > outer {
			sorted = sorted && compareNames(dst, c.members[len(c.members)-1], m) < 0
		}
		c.members = append(c.members, m)
		dst, i = c.appendComma(dst, i)
	}

	if !sorted {
		dst = c.sort(dst, first, c.members[outer:])
	}
	c.members = c.members[:outer]
	return append(dst, '}'), i + 1
}

// appendComma moves past an element, and appends a comma if another follows.
func (c *canonicalizer) appendComma(dst []byte, i int) ([]byte, int) {
	i = SkipSpace(c.text, i)
	if c.text[i] != ',' {
		return dst, i
	}
	return append(dst, ','), SkipSpace(c.text, i+1)
}

// sort sorts the members that start at dst[first]. Of those with the same name only the last stays.
func (c *canonicalizer) sort(dst []byte, first int, members []member) []byte {
	slices.SortStableFunc(members, func(a, b member) int { return compareNames(dst, a, b) })
	c.scratch = c.scratch[:0]
	for i, m := range members {
		if i+1 < len(members) && compareNames(dst, m, members[i+1]) == 0 {
			continue
		}
		if len(c.scratch) > 0 {
			c.scratch = append(c.scratch, ',')
		}
		c.scratch = append(c.scratch, dst[m.start:m.end]...)
	}
	return append(dst[:first], c.scratch...)
}

func compareNames(dst []byte, a, b member) int {
	return bytes.Compare(dst[a.start+1:a.nameEnd], dst[b.start+1:b.nameEnd])
}

func appendCanonicalString(dst, quoted []byte) []byte {
	if bytes.IndexByte(quoted, '\\') < 0 && utf8.Valid(quoted) {
		return append(dst, quoted...)
	}
	return Requote(dst, Unquote(quoted))
}
