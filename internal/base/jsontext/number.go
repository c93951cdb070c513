package jsontext

import (
	"bytes"
	"math/big"
	"strings"
)

// Number is the exact value of a JSON number: 0.digits × 10^exponent. The exponent is a big.Int, since a node may write
// 1e99999999999999999999.
type Number struct {
	negative bool
	digits   string // without leading or trailing zeros; empty is zero
	exponent *big.Int
}

// ParseNumber parses a valid JSON number.
func ParseNumber(text string) Number {
	var n Number
	text, n.negative = strings.CutPrefix(text, "-")
	exponent := new(big.Int)
	if i := strings.IndexAny(text, "eE"); i >= 0 {
		exponent.SetString(strings.TrimPrefix(text[i+1:], "+"), 10)
		text = text[:i]
	}

	whole, fraction, _ := strings.Cut(text, ".")
	digits := whole + fraction
	exponent.Add(exponent, big.NewInt(int64(len(whole))))
	trimmed := strings.TrimLeft(digits, "0")
	exponent.Sub(exponent, big.NewInt(int64(len(digits)-len(trimmed))))

	n.digits = strings.TrimRight(trimmed, "0")
	n.exponent = exponent
	if n.digits == "" {
		return Number{exponent: new(big.Int)} // one zero: -0.0 = 0.0
	}
	return n
}

// IsInteger reports whether a number has neither point nor exponent. As in Clojure, 1.0 is not an integer.
func IsInteger(number string) bool { return !strings.ContainsAny(number, ".eE") }

// Numbers beyond these powers of ten have an exponent.
const (
	plainExponentMin = -6
	plainExponentMax = 21
)

// String returns the canonical form of a number that is not an integer. It always has a point, to distinguish 100.0
// from 100.
func (n Number) String() string {
	if n.digits == "" {
		return "0.0"
	}

	sign := ""
	if n.negative {
		sign = "-"
	}

	if !n.exponent.IsInt64() || n.exponent.Int64() < plainExponentMin || n.exponent.Int64() > plainExponentMax {
		fraction := n.digits[1:]
		if fraction == "" {
			fraction = "0"
		}
		power := new(big.Int).Sub(n.exponent, big.NewInt(1))
		return sign + n.digits[:1] + "." + fraction + "e" + power.String()
	}

	point := int(n.exponent.Int64())
	switch {
	case point <= 0:
		return sign + "0." + strings.Repeat("0", -point) + n.digits
	case point >= len(n.digits):
		return sign + n.digits + strings.Repeat("0", point-len(n.digits)) + ".0"
	}
	return sign + n.digits[:point] + "." + n.digits[point:]
}

// Compare orders numbers by their exact value.
func (n Number) Compare(m Number) int {
	sign := n.sign()
	if other := m.sign(); sign != other || sign == 0 {
		return sign - other
	}

	order := n.exponent.Cmp(m.exponent)
	if order == 0 {
		// Both are 0.digits: the text order of the digits is their order.
		order = strings.Compare(n.digits, m.digits)
	}
	if n.negative {
		return -order
	}
	return order
}

func (n Number) sign() int {
	switch {
	case n.digits == "":
		return 0
	case n.negative:
		return -1
	}
	return 1
}

func appendCanonicalNumber(dst, number []byte) []byte {
	switch {
	case string(number) == "-0":
		return append(dst, '0')
	case IsPlainInteger(number) || isPlainDecimal(number):
		return append(dst, number...)
	}
	return append(dst, ParseNumber(string(number)).String()...)
}

// isPlainDecimal reports whether a number is a short one such as 1.5 in canonical form.
func isPlainDecimal(number []byte) bool {
	whole, fraction, _ := bytes.Cut(number, []byte{'.'})
	if len(whole) >= plainExponentMax || !IsPlainInteger(whole) || string(whole) == "0" {
		return false
	}
	if len(fraction) == 0 || bytes.ContainsAny(fraction, "eE") {
		return false
	}
	return fraction[len(fraction)-1] != '0' || len(fraction) == 1
}
