package wire

import (
	"bytes"

	"eddy/internal/base/jsontext"
)

// Canonical returns the canonical form of a JSON value. Two values are equal if and only if their canonical forms are;
// [AppendCanonical] defines that equality. A plain integer or string is returned without being copied.
func Canonical(value []byte) ([]byte, error) {
	if isCanonicalScalar(value) {
		return value, nil
	}
	return AppendCanonical(make([]byte, 0, len(value)+8), value)
}

// AppendCanonical appends the canonical form of a value to dst. The form is JSON without white space and with the
// fewest escapes:
//
//   - The keys of an object are sorted. If a key is duplicated, the last value wins, as in Maelstrom's parser.
//   - An unpaired surrogate, which is not a character, equals only itself.
//   - Integers are exact at any size, and -0 equals 0.
//   - An integer never equals a number with a decimal point or an exponent. This matches Clojure, in which Maelstrom
//     compares values. Such numbers are compared by their decimal value, so 1e2 equals 100.0 but not 100.
//
// If value is not valid JSON, AppendCanonical returns dst unchanged and a *SyntaxError.
func AppendCanonical(dst, value []byte) ([]byte, error) {
	value, err := validate(value)
	if err != nil {
		return dst, err
	}
	return jsontext.AppendCanonical(dst, value), nil
}

// isCanonicalScalar reports whether a value is an integer or a string in canonical form.
func isCanonicalScalar(value []byte) bool {
	if len(value) > 0 && value[0] == '"' {
		end, f := skipString(value, 0)
		return f == noFault && end == len(value) && bytes.IndexByte(value, '\\') < 0
	}
	return jsontext.IsPlainInteger(value)
}
