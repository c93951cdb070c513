package wire

import (
	"bytes"

	"eddy/internal/base/jsontext"
)

// Member returns the raw value of one key of an object. It skips the other values without decoding them. If the key is
// duplicated, the last value wins. The case of the key must match. The error is a *SyntaxError, or a *FieldError if the
// JSON value is not an object.
func Member(object Raw, key string) (value Raw, found bool, err error) {
	return new(Decoder).Member(object, key)
}

// Member is like the function [Member], but skips a long value that d has already validated; see [Decoder.Repeats].
func (d *Decoder) Member(object Raw, key string) (value Raw, found bool, err error) {
	i := jsontext.SkipSpace(object, 0)
	if i >= len(object) || object[i] != '{' {
		whole, err := validate(object)
		if err == nil {
			err = fieldError("", whole, "an object")
		}
		return nil, false, err
	}

	i, f := eachMember(object, i, func(name []byte, start int) (int, fault) {
		end, f := d.skipField(object, start, 1)
		if f == noFault && isKey(name, key) {
			value = Raw(object[start:end:end])
			found = true
		}
		return end, f
	})

	i, f = atEnd(object, i, f)
	if f != noFault {
		return nil, false, syntaxError(object, i, f)
	}
	return value, found, nil
}

// isKey reports whether name, a JSON key without its quotes, equals key once it is unescaped.
func isKey(name []byte, key string) bool {
	if bytes.IndexByte(name, '\\') < 0 {
		return string(name) == key
	}
	plain, _ := unescapeKey(name)
	return string(plain) == key
}
