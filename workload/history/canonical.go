package history

import (
	"cmp"
	"encoding/json"
	"strconv"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/internal/nodekit/canonical"
)

// Canonical returns the canonical form of a JSON value. Two values are equal if and only if their canonical forms are.
// The form is JSON without white space, with sorted keys and minimal escaping. If a key is repeated, its last value
// wins. Integers are exact at any size, and never equal a number with a decimal point or an exponent. Such numbers are
// compared by their decimal value, so 1e2 equals 100.0 but not 100.
//
// Empty input is treated as null. Input that is not JSON is returned unchanged.
func Canonical(raw json.RawMessage) string { return canonical.Of(raw) }

// Compare defines a total order on values in canonical form: null, booleans, numbers, strings, arrays, objects. Within
// a kind it follows Clojure: false before true, numbers by value (an integer before an equal number with a decimal
// point), strings by UTF-16 code unit, and arrays by length and then by element. Objects are ordered by their text.
func Compare(a, b string) int {
	if a == b {
		return 0
	}
	if n, ok := smallInteger(a); ok {
		if m, ok := smallInteger(b); ok {
			return cmp.Compare(n, m)
		}
	}

	kind := kindOf(a)
	if other := kindOf(b); kind != other {
		return kind - other
	}
	switch kind {
	case kindNumber:
		return compareNumbers(a, b)
	case kindString:
		return compareStrings(jsontext.Unquote([]byte(a)), jsontext.Unquote([]byte(b)))
	case kindArray:
		return compareArrays(a, b)
	}
	return strings.Compare(a, b)
}

const (
	kindNull = iota
	kindBoolean
	kindNumber
	kindString
	kindArray
	kindObject
)

func kindOf(canonical string) int {
	if canonical == "" {
		return kindNull
	}
	switch canonical[0] {
	case 'n':
		return kindNull
	case 't', 'f':
		return kindBoolean
	case '"':
		return kindString
	case '[':
		return kindArray
	case '{':
		return kindObject
	}
	return kindNumber
}

func compareNumbers(a, b string) int {
	if order := jsontext.ParseNumber(a).Compare(jsontext.ParseNumber(b)); order != 0 {
		return order
	}
	if jsontext.IsInteger(a) {
		return -1
	}
	return 1
}

// compareStrings orders strings by UTF-16 code unit, as Java does. This differs from code point order in one way:
// characters outside the Basic Multilingual Plane are encoded as surrogates, and so sort before U+E000 to U+FFFF.
func compareStrings(a, b string) int {
	ra := []rune(a)
	rb := []rune(b)
	for i := 0; i < len(ra) && i < len(rb); i++ {
		if ra[i] == rb[i] {
			continue
		}
		aIsSurrogate := ra[i] > 0xffff
		bIsSurrogate := rb[i] > 0xffff
		switch {
		case aIsSurrogate == bIsSurrogate:
			return cmp.Compare(ra[i], rb[i])
		case aIsSurrogate:
			return cmp.Compare(0xd800, rb[i])
		default:
			return cmp.Compare(ra[i], 0xd800)
		}
	}

	if len(ra) != len(rb) {
		return cmp.Compare(len(ra), len(rb))
	}
	return strings.Compare(a, b) // the strings differ only in unpaired surrogates
}

func compareArrays(a, b string) int {
	as := elements(a)
	bs := elements(b)
	if len(as) != len(bs) {
		return cmp.Compare(len(as), len(bs))
	}

	for i := range as {
		if order := Compare(as[i], bs[i]); order != 0 {
			return order
		}
	}
	return 0
}

// smallInteger parses an integer of at most 18 digits.
func smallInteger(text string) (n int64, ok bool) {
	if len(text) > 18 || !jsontext.IsInteger(text) {
		return 0, false
	}
	n, err := strconv.ParseInt(text, 10, 64)
	return n, err == nil
}
