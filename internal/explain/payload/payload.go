// Package payload finds clients' values in JSON text whose structure is
// unknown.
package payload

import (
	"bytes"
	"encoding/json"
	"math/big"

	"eddy/internal/base/jsontext"
	"eddy/trace"
)

// EachScalar calls f for each number, string and literal in the body of a message, at any depth, and for the names of
// nested fields. It skips the fields of Maelstrom's protocol.
func EachScalar(body []byte, f func(value []byte)) {
	for field := jsontext.In(body); field.Next(); {
		if !trace.IsProtocolField(field.Name) {
			walk(field.Value, true, f)
		}
	}
}

// Scalars returns the numbers, strings and literals in a JSON value, at any depth.
func Scalars(value []byte) (all []string) {
	walk(value, false, func(scalar []byte) { all = append(all, string(scalar)) })
	return all
}

// walk calls f for each scalar in a JSON value, and also for the name of each field if names is set.
func walk(value []byte, names bool, f func([]byte)) {
	if len(value) == 0 {
		return
	}
	if !IsContainer(value) {
		f(value)
		return
	}

	for part := jsontext.In(value); part.Next(); {
		if names && part.Name != nil {
			f(part.Name)
		}
		walk(part.Value, names, f)
	}
}

// IsContainer reports whether a JSON value is a list or an object.
func IsContainer[T string | []byte](value T) bool {
	return len(value) > 0 && (value[0] == '[' || value[0] == '{')
}

// Lists reports whether value is an element of the JSON list.
func Lists(list, value []byte) bool {
	if !bytes.Contains(list, value) {
		return false
	}
	for item := jsontext.In(list); item.Next(); {
		if bytes.Equal(item.Value, value) {
			return true
		}
	}
	return false
}

// Contains reports whether a JSON value has the given one at any depth, either as it is or as the text of a string.
func Contains(outer []byte, value string) bool {
	for part := jsontext.In(outer); part.Next(); {
		if string(part.Value) == value || Contains(part.Value, value) {
			return true
		}
	}
	text, isText := jsontext.Text(outer)
	return isText && text == value
}

// Amount returns what a stored value would contribute to a sum: 0 for a missing key, an integer itself, or the total of
// the integers in a list or an object. The value may also be encoded as a JSON string. Amount does not know whether the
// key is part of a sum, so callers must check that.
func Amount(value string) (*big.Int, bool) {
	if value == "" || value == "null" {
		return new(big.Int), true
	}

	if text, isText := jsontext.Text([]byte(value)); isText {
		value = text
		if IsContainer(value) && !json.Valid([]byte(value)) {
			return nil, false
		}
	}
	if !IsContainer(value) {
		return new(big.Int).SetString(value, 10)
	}

	total := new(big.Int)
	for _, scalar := range Scalars([]byte(value)) {
		if n, ok := new(big.Int).SetString(scalar, 10); ok {
			total.Add(total, n)
		}
	}
	return total, true
}
