package wire

import (
	"encoding/binary"
	"math/bits"
	"unicode/utf8"

	"eddy/internal/base/jsontext"
)

// MaxDepth is the maximum nesting depth of a line, including the envelope and the body. It is the limit of Jackson,
// Maelstrom's JSON parser. A line that nests deeper would make Maelstrom stop reading the node's output.
const MaxDepth = 1000

// The scanner is a set of functions that take the data and a position. Each returns either the position after the input
// that it consumed and noFault, or the position of the first invalid byte and the reason. No error value is built until
// a fault reaches the caller, so scanning a valid line does not allocate.

// skipValue reads one JSON value that starts at or after data[i], white space before it included. depth is the number
// of arrays and objects that surround it.
func skipValue(data []byte, i, depth int) (int, fault) {
	i = jsontext.SkipSpace(data, i)
	if i >= len(data) {
		return i, wantValue
	}

	switch c := data[i]; c {
	case '"':
		return skipString(data, i)
	case '{':
		return skipObject(data, i, depth)
	case '[':
		return skipArray(data, i, depth)
	case 't':
		return skipLiteral(data, i, "true", wantTrue)
	case 'f':
		return skipLiteral(data, i, "false", wantFalse)
	case 'n':
		return skipLiteral(data, i, "null", wantNull)
	default:
		if c == '-' || isDigit(c) {
			return skipNumber(data, i)
		}
		return i, wantValue
	}
}

// skipObject reads an object whose brace is data[i].
func skipObject(data []byte, i, depth int) (int, fault) {
	if depth >= MaxDepth {
		return i, tooDeep
	}
	return eachMember(data, i, func(_ []byte, start int) (int, fault) { return skipValue(data, start, depth+1) })
}

// eachMember scans the object whose opening brace is data[i]. For each member it calls value with the key, without
// quotes but still escaped, and with the start of the member's value. value returns the end of that value.
func eachMember(data []byte, i int, value func(key []byte, start int) (end int, f fault)) (int, fault) {
	i = jsontext.SkipSpace(data, i+1)
	switch {
	case i < len(data) && data[i] == '}':
		return i + 1, noFault
	case i >= len(data) || data[i] != '"':
		return i, wantKeyOrBrace
	}

	for {
		end, f := skipString(data, i)
		if f != noFault {
			return end, f
		}
		key := data[i+1 : end-1]

		i = jsontext.SkipSpace(data, end)
		if i >= len(data) || data[i] != ':' {
			return i, wantColon
		}
		i, f = value(key, jsontext.SkipSpace(data, i+1))
		if f != noFault {
			return i, f
		}

		i = jsontext.SkipSpace(data, i)
		switch {
		case i < len(data) && data[i] == '}':
			return i + 1, noFault
		case i >= len(data) || data[i] != ',':
			return i, wantCommaOrBrace
		}
		i = jsontext.SkipSpace(data, i+1)
		if i >= len(data) || data[i] != '"' {
			return i, wantKey
		}
	}
}

// skipArray reads an array whose bracket is data[i].
func skipArray(data []byte, i, depth int) (int, fault) {
	if depth >= MaxDepth {
		return i, tooDeep
	}

	i = jsontext.SkipSpace(data, i+1)
	switch {
	case i >= len(data):
		return i, wantValueOrBracket
	case data[i] == ']':
		return i + 1, noFault
	}

	for {
		var f fault
		i, f = skipValue(data, skipIntegers(data, i), depth+1)
		if f != noFault {
			return i, f
		}

		i = jsontext.SkipSpace(data, i)
		switch {
		case i < len(data) && data[i] == ']':
			return i + 1, noFault
		case i >= len(data) || data[i] != ',':
			return i, wantCommaOrBracket
		}
		i++
	}
}

// skipString reads a string whose quote is data[i].
func skipString(data []byte, i int) (next int, f fault) {
	i++

	// Examine eight bytes at a time, for as long as that many remain.
	for i+8 <= len(data) {
		special := specialBytes(binary.LittleEndian.Uint64(data[i:]))
		if special == 0 {
			i += 8
			continue
		}
		i += bits.TrailingZeros64(special) >> 3
		if data[i] == '"' {
			return i + 1, noFault
		}
		i, f = skipSpecial(data, i)
		if f != noFault {
			return i, f
		}
	}

	for i < len(data) {
		switch {
		case data[i] == '"':
			return i + 1, noFault
		case plain[data[i]]:
			i++
		default:
			i, f = skipSpecial(data, i)
			if f != noFault {
				return i, f
			}
		}
	}
	return i, wantQuote
}

// skipSpecial reads one character inside a string that is not plain and not the quote.
func skipSpecial(data []byte, i int) (int, fault) {
	switch c := data[i]; {
	case c == '\\':
		return skipEscape(data, i)
	case c < 0x20:
		return i, controlInString
	default:
		r, size := utf8.DecodeRune(data[i:])
		if r == utf8.RuneError && size <= 1 {
			return i, notUTF8
		}
		return i + size, noFault
	}
}

// plain marks the bytes that need no special handling inside a string.
var plain = func() (t [256]bool) {
	for c := 0x20; c < utf8.RuneSelf; c++ {
		t[c] = c != '"' && c != '\\'
	}
	return t
}()

// skipEscape reads the escape whose backslash is data[i]. It accepts an unpaired surrogate, because the grammar allows
// it.
func skipEscape(data []byte, i int) (int, fault) {
	i++
	if i >= len(data) {
		return i, wantEscape
	}

	switch data[i] {
	case '"', '\\', '/', 'b', 'f', 'n', 'r', 't':
		return i + 1, noFault
	case 'u':
		for range 4 {
			i++
			if i >= len(data) || hexValue(data[i]) < 0 {
				return i, wantHex
			}
		}
		return i + 1, noFault
	default:
		return i, wantEscape
	}
}

// skipNumber reads the number that starts at data[i], a digit or a minus sign.
func skipNumber(data []byte, i int) (int, fault) {
	if data[i] == '-' {
		i++
		if i >= len(data) || !isDigit(data[i]) {
			return i, wantDigit
		}
	}

	leadingZero := data[i] == '0'
	i++
	if leadingZero && i < len(data) && isDigit(data[i]) {
		return i, digitAfterZero
	}
	i = skipDigits(data, i)

	if i < len(data) && data[i] == '.' {
		start := i + 1
		i = skipDigits(data, start)
		if i == start {
			return i, wantDigit
		}
	}

	if i < len(data) && (data[i] == 'e' || data[i] == 'E') {
		i++
		if i < len(data) && (data[i] == '+' || data[i] == '-') {
			i++
		}
		start := i
		i = skipDigits(data, start)
		if i == start {
			return i, wantDigit
		}
	}
	return i, noFault
}

func skipDigits(data []byte, i int) int {
	for i < len(data) && isDigit(data[i]) {
		i++
	}
	return i
}

// skipLiteral reads true, false or null.
func skipLiteral(data []byte, i int, word string, otherwise fault) (int, fault) {
	if len(data)-i < len(word) || string(data[i:i+len(word)]) != word {
		return i, otherwise
	}
	return i + len(word), noFault
}

// atEnd checks that only white space remains from data[i] on. If f is already a fault, atEnd returns it.
func atEnd(data []byte, i int, f fault) (int, fault) {
	if f != noFault {
		return i, f
	}
	i = jsontext.SkipSpace(data, i)
	if i < len(data) {
		return i, wantEnd
	}
	return i, noFault
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// hexValue returns the value of a hexadecimal digit, or -1.
func hexValue(c byte) int {
	switch {
	case '0' <= c && c <= '9':
		return int(c - '0')
	case 'a' <= c && c <= 'f':
		return int(c-'a') + 10
	case 'A' <= c && c <= 'F':
		return int(c-'A') + 10
	default:
		return -1
	}
}
