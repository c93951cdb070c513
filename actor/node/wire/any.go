package wire

import (
	"bytes"
	stdjson "encoding/json"
	"math"
	"strconv"
)

// AnyForm selects what a value of type any holds after decoding, in a field, a map or a slice.
type AnyForm uint8

const (
	// AnyRaw stores a [Raw], even for null. A field of type Raw does the same in either form.
	AnyRaw AnyForm = iota
	// AnyStandard stores what encoding/json does: nil, a bool, a string, a float64, a []any or a map[string]any. The
	// exceptions are an integer beyond ±2^53, which a float64 might round, and a number beyond the range of a float64.
	// These become a [encoding/json.Number], which is encoded again with the same digits.
	// It is the form of [Unmarshal], of a new [Shape], and of a node.
	AnyStandard
)

// maxExactInteger is the bound up to which a float64 represents every integer.
const maxExactInteger = 1 << 53

// standardNumber returns a valid JSON number in the form [AnyStandard].
func standardNumber(text []byte) any {
	if f, exact := exactFloat(text); exact {
		return f
	}
	return stdjson.Number(text)
}

// exactFloat parses a valid JSON number. It returns false if the number is out of range, or is an integer that a
// float64 might round.
func exactFloat(text []byte) (f float64, exact bool) {
	f, err := strconv.ParseFloat(string(text), 64)
	if err != nil {
		return 0, false
	}
	if math.Abs(f) < maxExactInteger || bytes.ContainsAny(text, ".eE") {
		return f, true
	}
	n, _ := parseInteger(text)
	return f, n == maxExactInteger || n == -maxExactInteger
}
