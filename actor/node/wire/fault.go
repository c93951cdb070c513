package wire

import (
	"fmt"
	"reflect"
	"unicode"
	"unicode/utf8"
)

// fault is the reason why the scanner stopped, phrased as what it expected.
type fault string

const (
	noFault            fault = ""
	wantMessage        fault = "a message, which is a JSON object and starts with '{'"
	wantValue          fault = "a JSON value"
	wantKey            fault = "a key in double quotes"
	wantKeyOrBrace     fault = "a key in double quotes or '}'"
	wantColon          fault = "':' after the key"
	wantCommaOrBrace   fault = "',' or '}' after a member of an object"
	wantValueOrBracket fault = "a JSON value or ']'"
	wantCommaOrBracket fault = "',' or ']' after an element of an array"
	wantQuote          fault = "the double quote that ends the string"
	wantEscape         fault = `one of " \ / b f n r t u after the backslash`
	wantHex            fault = `four hexadecimal digits after \u`
	wantDigit          fault = "a digit"
	wantTrue           fault = "the word true"
	wantFalse          fault = "the word false"
	wantNull           fault = "the word null"
	wantEnd            fault = "nothing after the end of the value"
	wantObject         fault = "a JSON object, which starts with '{'"
	digitAfterZero     fault = "no digit after a leading 0"
	notUTF8            fault = "UTF-8 text"
	tooDeep            fault = "at most 1000 levels of nested arrays and objects" // MaxDepth

	controlInString fault = `it to be escaped: a string cannot contain control characters (a line feed is written \n)`
)

// SyntaxError describes input that is not valid JSON, or a line that is not an object.
type SyntaxError struct {
	Offset   int64  // offset of the first invalid byte, counted from 0
	Found    string // description of the input at Offset, such as "'}'", "the byte 0xff" or "the end"
	Expected string // description of the input that was expected
	Near     string // a few dozen bytes around Offset, escaped for a log line
}

// Error returns a one-line description of the error.
func (e *SyntaxError) Error() string {
	return fmt.Sprintf("found %s at byte %d, expected %s, near `%s`", e.Found, e.Offset, e.Expected, e.Near)
}

// syntaxError returns the error for a fault that the scanner found at data[at].
func syntaxError(data []byte, at int, f fault) *SyntaxError {
	return &SyntaxError{
		Offset:   int64(at),
		Found:    describeByte(data, at),
		Expected: string(f),
		Near:     near(data, at),
	}
}

// describeByte names the character that starts at data[at].
func describeByte(data []byte, at int) string {
	if at >= len(data) {
		return "the end"
	}

	r, size := utf8.DecodeRune(data[at:])
	switch {
	case r == utf8.RuneError && size <= 1:
		return fmt.Sprintf("the byte 0x%02x", data[at])
	case !unicode.IsPrint(r):
		return fmt.Sprintf("the character U+%04X", r)
	default:
		return "'" + string(r) + "'"
	}
}

// nearBytes is the number of bytes that an error quotes on either side of a fault.
const nearBytes = 24

// near quotes the bytes around data[at] on one line. Unprintable bytes are written as \xNN.
func near(data []byte, at int) string {
	from := max(at-nearBytes, 0)
	to := min(at+nearBytes, len(data))
	for back := 0; from > 0 && back < utf8.UTFMax-1 && !utf8.RuneStart(data[from]); back++ {
		from--
	}

	var out []byte
	if from > 0 {
		out = append(out, "..."...)
	}
	for i := from; i < to; {
		r, size := utf8.DecodeRune(data[i:])
		if (r == utf8.RuneError && size <= 1) || !unicode.IsPrint(r) {
			for _, b := range data[i : i+size] {
				out = fmt.Appendf(out, `\x%02x`, b)
			}
		} else {
			out = append(out, data[i:i+size]...)
		}
		i += size
	}
	if to < len(data) {
		out = append(out, "..."...)
	}
	return string(out)
}

// FieldError describes a field of a message or a body that is missing or has an invalid value.
type FieldError struct {
	Field    string // the field's name, with dots for nested fields ("messages.3"); "" for the whole value
	Found    string // description of the field's value; "" if the field is missing
	Expected string // description of the value that was expected
}

// Error returns a one-line description of the error.
func (e *FieldError) Error() string {
	if e.Field == "" {
		return fmt.Sprintf("the value is %s, expected %s", e.Found, e.Expected)
	}
	if e.Found == "" {
		return fmt.Sprintf("field %q is missing, expected %s", e.Field, e.Expected)
	}
	return fmt.Sprintf("field %q is %s, expected %s", e.Field, e.Found, e.Expected)
}

// describeValue describes a JSON value for an error. It gives the kind and, for a scalar, the beginning of the value.
func describeValue(value []byte) string {
	kind := "a number"
	switch value[0] {
	case '"':
		kind = "the string"
	case '{':
		kind = "an object"
	case '[':
		kind = "an array"
	case 't', 'f', 'n':
		return string(value)
	default:
		kind = "the number"
	}

	switch {
	case value[0] == '{' || value[0] == '[':
		return kind
	case len(value) > 2*nearBytes:
		return fmt.Sprintf("%s %s", kind, near(value, 0))
	default:
		return fmt.Sprintf("%s %s", kind, near(value, nearBytes))
	}
}

// expectedFor describes the JSON values that can be decoded into a Go type, in which [flawOf] finds no flaw.
func expectedFor(t reflect.Type) string {
	switch {
	case t == rawType:
		return "a JSON value"
	case t == numberType:
		return "a number"
	case decodesItself(t):
		return valueFor(t, nil)
	}

	switch t.Kind() {
	case reflect.Bool:
		return "true or false"
	case reflect.String:
		return "a string"
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return fmt.Sprintf("an integer that fits in %d bits, without a fraction or an exponent", t.Bits())
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64, reflect.Uintptr:
		return fmt.Sprintf("a non-negative integer that fits in %d bits, without a fraction or an exponent", t.Bits())
	case reflect.Float32, reflect.Float64:
		return fmt.Sprintf("a number that fits in a float%d", t.Bits())
	case reflect.Slice:
		if t.Elem().Kind() == reflect.Uint8 {
			return "bytes in base64 or in an array"
		}
		return "an array"
	case reflect.Array:
		if t.Elem().Kind() == reflect.Uint8 {
			return counted(t.Len(), "byte") + " in base64 or in an array"
		}
		return "an array of " + counted(t.Len(), "element")
	case reflect.Map, reflect.Struct:
		return "an object"
	case reflect.Pointer:
		return expectedFor(t.Elem())
	default:
		return "a JSON value"
	}
}

// counted returns a number followed by a noun in the singular or the plural.
func counted(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
