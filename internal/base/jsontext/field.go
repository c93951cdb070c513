package jsontext

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"unicode/utf8"
)

// Field returns the JSON of a field of an object, nil if there is none. It works on the beginning of an object, too.
func Field(object []byte, name string) []byte {
	for field := In(object); field.Next(); {
		if string(field.Name) == name {
			return field.Value
		}
	}
	return nil
}

// NonNull is like [Field], but also returns nil if the field is null. Many programs encode an absent msg_id or
// in_reply_to that way.
func NonNull(object []byte, name string) []byte {
	if value := Field(object, name); string(value) != "null" {
		return value
	}
	return nil
}

// EachField calls f for each field of a valid JSON object, with the decoded name and the raw value. It returns false,
// without calling f, if the text is not an object.
func EachField(object []byte, f func(name string, value []byte)) bool {
	return Fields(object, func(quoted, value []byte) bool {
		f(fieldName(quoted), value)
		return true
	})
}

// fieldName decodes the name of a field. The names that most messages have cost no allocation.
func fieldName(text []byte) string {
	switch string(text) {
	case `"type"`:
		return "type"
	case `"msg_id"`:
		return "msg_id"
	case `"in_reply_to"`:
		return "in_reply_to"
	case `"src"`:
		return "src"
	case `"dest"`:
		return "dest"
	case `"body"`:
		return "body"
	}
	name, _ := Text(text)
	return name
}

// Text decodes a JSON string, and reports false for another kind of value.
func Text(value []byte) (string, bool) {
	if len(value) < 2 || value[0] != '"' {
		return "", false
	}
	return Unquote(value), true
}

// Abbreviate returns text as valid UTF-8, for use in a message to the user. If text is longer than limit bytes, it is
// truncated to that many, and its full length is appended.
func Abbreviate(text []byte, limit int) string {
	if len(text) <= limit {
		return string(bytes.ToValidUTF8(text, []byte("\uFFFD")))
	}
	return fmt.Sprintf("%s... (%d bytes)", bytes.ToValidUTF8(text[:limit], []byte("\uFFFD")), len(text))
}

// IsWhole reports whether a JSON value is a number without fraction and exponent.
func IsWhole(value []byte) bool {
	digits := bytes.TrimPrefix(value, []byte("-"))
	for _, c := range digits {
		if c < '0' || c > '9' {
			return false
		}
	}
	return len(digits) > 0
}

// IsOneLine reports whether b is valid JSON without a line break. It recognises plain strings and integers by
// itself, because json.Valid would take a third of the time of a typical message.
func IsOneLine(b []byte) bool {
	needsCare := func(c byte) bool { return c < ' ' || c >= utf8.RuneSelf || c == '"' || c == '\\' }
	if last := len(b) - 1; last > 0 && b[0] == '"' && b[last] == '"' && !slices.ContainsFunc(b[1:last], needsCare) {
		return true
	}
	if IsPlainInteger(b) {
		return true
	}
	return json.Valid(b) && utf8.Valid(b) && !slices.Contains(b, '\n') && !slices.Contains(b, '\r')
}
