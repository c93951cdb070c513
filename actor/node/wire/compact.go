package wire

import (
	"bytes"

	"eddy/internal/base/jsontext"
)

// AppendCompact appends a JSON value to dst with the white space between its tokens removed. All other bytes are kept.
// If value is not valid JSON, AppendCompact returns dst unchanged and a *SyntaxError.
func AppendCompact(dst, value []byte) ([]byte, error) {
	value, err := validate(value)
	if err != nil {
		return dst, err
	}
	return appendWithoutSpace(dst, value), nil
}

// Compact returns a JSON value with the white space between its tokens removed. If value has no such white space or is
// not valid JSON, Compact returns it unchanged.
func Compact(value []byte) []byte {
	if hasSpace(value) {
		if short, err := AppendCompact(nil, value); err == nil {
			return short
		}
	}
	return value
}

// Valid reports whether data is a single JSON value that this package accepts: valid UTF-8, nested no deeper than
// [MaxDepth].
func Valid(data []byte) bool {
	_, err := validate(data)
	return err == nil
}

// validate checks that data is a single JSON value, and returns it without the surrounding white space.
func validate(data []byte) ([]byte, error) {
	start := jsontext.SkipSpace(data, 0)
	end, f := skipValue(data, start, 0)
	if at, f := atEnd(data, end, f); f != noFault {
		return nil, syntaxError(data, at, f)
	}
	return data[start:end], nil
}

// appendCompact compacts and appends the value that starts at or after data[i]. depth is the number of arrays and
// objects that enclose it.
func appendCompact(dst, data []byte, i, depth int) ([]byte, int, fault) {
	i = jsontext.SkipSpace(data, i)
	end, f := skipValue(data, i, depth)
	if f != noFault {
		return dst, end, f
	}
	return appendWithoutSpace(dst, data[i:end]), end, noFault
}

// appendWithoutSpace compacts and appends a value that has already been validated. Most values have no white space and
// need only one copy.
func appendWithoutSpace(dst, value []byte) []byte {
	if !hasSpace(value) {
		return append(dst, value...)
	}

	start := 0
	for i := 0; i < len(value); {
		switch value[i] {
		case '"':
			i, _ = skipString(value, i)
		case ' ', '\t', '\n', '\r':
			dst = append(dst, value[start:i]...)
			i = jsontext.SkipSpace(value, i)
			start = i
		default:
			i++
		}
	}
	return append(dst, value[start:]...)
}

// hasSpace reports whether value contains any white space, even inside a string.
func hasSpace(value []byte) bool {
	return bytes.IndexByte(value, ' ') >= 0 || bytes.IndexByte(value, '\n') >= 0 ||
		bytes.IndexByte(value, '\r') >= 0 || bytes.IndexByte(value, '\t') >= 0
}
