package history

import (
	"bytes"
	"cmp"
	"fmt"
	"math/big"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/lazy"
)

// These patterns match EDN's numbers, and two more kinds that Clojure prints: ratios, and the hexadecimal hash codes
// inside #object.
var (
	ednInteger = lazy.Regexp(`^[+-]?(0|[1-9][0-9]*)N?$`)
	ednFloat   = lazy.Regexp(`^[+-]?(0|[1-9][0-9]*)(\.[0-9]*)?([eE][+-]?[0-9]+)?M?$`)
	ednRatio   = lazy.Regexp(`^[+-]?[0-9]+/[0-9]+$`)
	ednHex     = lazy.Regexp(`^[+-]?0[xX][0-9a-fA-F]+N?$`)
)

// appendAtom converts an atom to JSON and appends it to dst. An atom is nil, a boolean, a number, a keyword or a
// symbol.
func appendAtom(dst, token []byte) ([]byte, error) {
	if jsontext.IsPlainInteger(token) { // fast path for the most common token
		return append(dst, token...), nil
	}

	switch text := string(token); {
	case text == "nil":
		return append(dst, "null"...), nil
	case text == "true" || text == "false":
		return append(dst, token...), nil
	case token[0] == ':':
		if len(token) == 1 {
			return dst, fmt.Errorf("unexpected lone colon: expected a keyword")
		}
		return jsontext.Requote(dst, text[1:]), nil
	case startsNumber(token):
		return appendNumber(dst, text)
	case bytes.IndexByte([]byte("'`~@^"), token[0]) >= 0:
		return dst, fmt.Errorf("%s is code, not data: expected a value", excerpt(token))
	default:
		return jsontext.Requote(dst, text), nil
	}
}

func startsNumber(token []byte) bool {
	c := token[0]
	if (c == '+' || c == '-') && len(token) > 1 {
		c = token[1]
	}
	return c >= '0' && c <= '9'
}

func appendNumber(dst []byte, text string) ([]byte, error) {
	unsigned := strings.TrimPrefix(text, "+")
	switch {
	case ednInteger().MatchString(text):
		return jsontext.AppendCanonical(dst, []byte(strings.TrimSuffix(unsigned, "N"))), nil
	case ednFloat().MatchString(text):
		return append(dst, jsonFloat(strings.TrimSuffix(unsigned, "M"))...), nil
	case ednRatio().MatchString(text):
		return jsontext.Requote(dst, unsigned), nil
	case ednHex().MatchString(text):
		n, ok := new(big.Int).SetString(strings.TrimSuffix(text, "N"), 0)
		if ok {
			return n.Append(dst, 10), nil
		}
	}
	return dst, fmt.Errorf("%s is not a valid number: expected a form such as 1, 1N, 1.5, 1.5M or 1/2",
		excerpt([]byte(text)))
}

// jsonFloat converts a floating-point number to JSON syntax. It always keeps the decimal point, which distinguishes 1.0
// from 1.
func jsonFloat(text string) string {
	mantissa := text
	exponent := ""
	if i := strings.IndexAny(text, "eE"); i >= 0 {
		mantissa = text[:i]
		exponent = text[i:]
	}

	whole, fraction, _ := strings.Cut(mantissa, ".")
	return whole + "." + cmp.Or(fraction, "0") + exponent
}
