package wire

import (
	"bytes"
	stdjson "encoding/json"
	"strconv"
)

// AnyForm selects what a value of type any holds after decoding, in a field, a map or a slice.
type AnyForm uint8

const (
	// AnyRaw stores a [Raw], even for null. It is the form of [Unmarshal] and of a new [Shape].
	AnyRaw AnyForm = iota
	// AnyStandard stores what encoding/json does: nil, a bool, a string, a float64, a []any or a map[string]any. The
	// exceptions are an integer beyond ±2^53, which a float64 might round, and a number beyond the range of a float64.
	// These become a [encoding/json.Number], which is encoded again with the same digits.
	AnyStandard
)

// maxExactInteger is the bound up to which a float64 represents every integer.
const maxExactInteger = 1 << 53

// standardNumber returns a valid JSON number in the form [AnyStandard].
func standardNumber(text []byte) any {
	if !bytes.ContainsAny(text, ".eE") {
		if n, fits := parseInteger(text); !fits || n > maxExactInteger || n < -maxExactInteger {
			return stdjson.Number(text)
		}
	}
	if f, err := strconv.ParseFloat(string(text), 64); err == nil {
		return f
	}
	return stdjson.Number(text)
}
