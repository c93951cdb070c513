package wire

import (
	"bytes"
	"fmt"
	"strconv"

	"eddy/internal/base/jsontext"
)

// Appender is implemented by values that hold a body's fields in encoded form, so that sending them costs only a copy.
type Appender interface {
	// AppendFields appends the fields as members of a JSON object, without braces and without a leading or trailing
	// comma, as in "messages":[1,2,3]. It may append nothing. The output is trusted to be valid JSON without reserved
	// fields. It is only checked for raw line feeds and carriage returns, which are rejected because Maelstrom would
	// split the line there.
	AppendFields(dst []byte) []byte
}

// Lister is an Appender with a single field, which is an append-only list. Nodes pass its elements to
// their output without copying them, and another goroutine may read them later.
type Lister interface {
	Appender
	// List returns the field's name and its comma-separated elements. The returned bytes must never change.
	List() (field string, elements []byte)
}

// AppendMessage appends one message to dst, as a single line without a line feed, and returns the extended slice.
//
// fields holds the body's payload fields, which are written after the fields from h. It is one of:
//
//   - nil or a nil Raw, for no fields;
//   - an [Appender];
//   - a Raw that holds one JSON object;
//   - a struct or a map that encodes as a JSON object.
//
// Objects are validated and their white space is removed; all other bytes are preserved. The fields must not include
// type, msg_id or in_reply_to, which the header provides. A struct or a map is encoded as by encoding/json, with these
// differences:
//
//   - A nil slice or map is encoded as an empty one. A nil Raw inside a struct is null.
//   - A byte array is encoded in base64, and a slice of a named byte type as a list of numbers.
//   - A MarshalJSON or MarshalText method with a pointer receiver is called even if the value is not addressable.
//   - The characters of HTML are not escaped.
//
// On error, AppendMessage returns dst unchanged.
func AppendMessage(dst []byte, h Header, fields any) ([]byte, error) {
	start := len(dst)
	dst = appendHeader(dst, h)
	dst, err := appendFields(dst, fields)
	if err != nil {
		return dst[:start], fmt.Errorf("message of type %q cannot be encoded: %w", h.Type, err)
	}
	return append(dst, '}', '}'), nil
}

// appendHeader appends the envelope and the reserved fields, and leaves both objects open.
func appendHeader(dst []byte, h Header) []byte {
	dst = append(dst, `{"src":`...)
	dst = jsontext.AppendString(dst, h.Src)
	dst = append(dst, `,"dest":`...)
	dst = jsontext.AppendString(dst, h.Dest)
	dst = append(dst, `,"body":{"type":`...)
	dst = jsontext.AppendString(dst, h.Type)

	if h.HasMsgID {
		dst = append(dst, `,"msg_id":`...)
		dst = strconv.AppendInt(dst, h.MsgID, 10)
	}
	if h.HasInReplyTo {
		dst = append(dst, `,"in_reply_to":`...)
		dst = strconv.AppendInt(dst, h.InReplyTo, 10)
	}
	return dst
}

func appendFields(dst []byte, fields any) ([]byte, error) {
	switch f := fields.(type) {
	case nil:
		return dst, nil
	case Appender:
		return appendEncoded(dst, f)
	case Raw:
		if f == nil {
			return dst, nil
		}
		return appendObject(dst, f)
	default:
		encoded, err := AnyStandard.Marshal(fields)
		if err != nil {
			return dst, err
		}
		return appendObject(dst, encoded)
	}
}

func appendEncoded(dst []byte, fields Appender) ([]byte, error) {
	comma := len(dst)
	dst = fields.AppendFields(append(dst, ','))
	if len(dst) == comma+1 {
		return dst[:comma], nil
	}

	for _, lineEnd := range []byte{'\n', '\r'} {
		if at := bytes.IndexByte(dst[comma:], lineEnd); at >= 0 {
			return dst, fmt.Errorf("the fields of %T have %s near `%s`, expected a single line",
				fields, describeByte(dst, comma+at), near(dst, comma+at))
		}
	}
	return dst, nil
}

// appendObject validates and compacts an object, and appends its members without the braces.
func appendObject(dst, object []byte) ([]byte, error) {
	i := jsontext.SkipSpace(object, 0)
	if i >= len(object) || object[i] != '{' {
		return dst, syntaxError(object, i, wantObject)
	}

	var reserved []byte
	i, f := eachMember(object, i, func(key []byte, start int) (end int, f fault) {
		if isReserved(key) {
			reserved = key
		}
		dst = append(dst, ',', '"')
		dst = append(dst, key...)
		dst = append(dst, '"', ':')
		dst, end, f = appendCompact(dst, object, start, 2)
		return end, f
	})
	if reserved != nil {
		return dst, fmt.Errorf("the fields include %q, which is reserved for the header", reserved)
	}

	i, f = atEnd(object, i, f)
	if f != noFault {
		return dst, syntaxError(object, i, f)
	}
	return dst, nil
}
